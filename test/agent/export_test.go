package agent

import (
	"crypto/rand"
	"encoding/json"
	"net/http"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// VecturaDB has forks too. TestDistributedBackup uses distributed Chroma and Postgres.
func TestExportReadsForks(t *testing.T) {
	skip.Below(t, level.All)
	running := server.Start(t, server.Require(t, server.VecturaDB), server.Options{Volume: t.TempDir()})
	chroma, data := client.New(running.URL), dataset.Generate(1, 100, dataset.Abilities{})
	must(t, data.Load(t.Context(), chroma))
	path, err := dataset.Path(t.Context(), chroma, dataset.Default("plain"))
	must(t, err)
	const ofUser = chromaapi.ForkPrefix + "of-a-user"
	for _, name := range []string{chromaapi.ForkPrefix + rand.Text(), ofUser} {
		must(t, chroma.Call(t.Context(), http.MethodPost, path+"/fork", map[string]string{"new_name": name}, nil))
	}

	// Another backup reads a fork meanwhile, which no later write reaches.
	other := chromaapi.Forks{Server: chromaapi.New(chromaapi.Config{URL: running.URL}), Warn: func(err error) { t.Error(err) }}
	catalog, err := other.Server.Catalog(t.Context(), transfer.Selection{Collections: []string{"plain"}})
	must(t, err)
	fork, err := other.Read(t.Context(), catalog.Collections[0])
	must(t, err)
	must(t, dataset.Write(t.Context(), chroma, dataset.Default("plain"), "add", map[string]dataset.Record{"later": {Vector: make([]float32, 8)}}))

	store := startStore(t)
	store.create("demo")
	message, succeeded := run(t, append(store.secret("demo", password), "SYSDB_USERNAME=n4me", "SYSDB_PASSWORD=pa55"), "export", "--server="+running.URL,
		"--postgres=postgres://"+server.FreeAddress(t)+"/sysdb", "--folder="+t.TempDir(), "--uid=demo", "--namespace=apps", "--name=demo")
	var status v1alpha1.BackupStatus
	if json.Unmarshal([]byte(message), &status) != nil || succeeded || status.Records != 201 || !strings.Contains(message, chromaapi.GapTenants) {
		t.Errorf("without Postgres, want an incomplete backup of the default tenant, got %s", message)
	}

	listed := 0
	must(t, fork.IDs(t.Context(), func(ids []string) error { listed += len(ids); return nil }), fork.Close(t.Context()))
	if listed != 100 {
		t.Errorf("want the 100 records from before the fork, got %d", listed)
	}
	left, err := chroma.Collections(t.Context())
	must(t, err)
	got := map[string]bool{}
	for _, collection := range left {
		got[collection.Name] = true
	}
	if diff := cmp.Diff(map[string]bool{"plain": true, "empty": true, ofUser: true}, got); diff != "" {
		t.Errorf("the collections: -want, +got:\n%s", diff)
	}
}
