package agent

import (
	"context"
	"io"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func emptyChroma(t *testing.T) (address string) {
	t.Helper()
	return server.Start(t, server.Require(t, version), server.Options{Volume: t.TempDir()}).URL
}

func withTenants(address string, tenants ...string) *chromaapi.Server {
	list := func(context.Context) ([]string, error) { return tenants, nil }
	return chromaapi.New(chromaapi.Config{URL: address, Tenants: list})
}

func points(values map[string]float32) map[string]dataset.Record {
	all := map[string]dataset.Record{}
	for id, value := range values {
		all[id] = dataset.Record{Vector: []float32{value, 1}}
	}
	return all
}

func TestImportIntoChromaInUse(t *testing.T) {
	skip.Below(t, level.All)
	s, source, target, docs := startStore(t), emptyChroma(t), emptyChroma(t), dataset.Default("docs")
	s.create("demo")
	secret, chroma, folder := s.secret("demo", password), client.New(target), t.TempDir()
	saved := dataset.Data{docs: {Space: "l2", Records: points(map[string]float32{"a": 1, "b": 2, "c": 3})}}
	from := withTenants(source, transfer.DefaultTenant, "acme", "bare")
	empty := []transfer.Database{{Tenant: "acme", Name: "unused"}, {Tenant: "bare"}}
	must(t, saved.Load(t.Context(), client.New(source)),
		from.CreateDatabase(t.Context(), empty[0]), from.CreateDatabase(t.Context(), empty[1]))
	_, err := archive.Save(t.Context(), from, folder, nil)
	must(t, err)
	files := saveFolder(t, secret, folder, "--host=apps/demo")[:8]
	id, work := saveFolder(t, secret, folder, "--host=apps/demo", "--tag=format=records-1"), t.TempDir()
	with := func(flags ...string) []string {
		return append([]string{"import", "--server=" + target, "--folder=" + work, "--of=demo", "--into=new/big"}, flags...)
	}
	wantPoints := func(values map[string]float32) {
		t.Helper()
		got, err := dataset.Read(t.Context(), chroma, transfer.DefaultTenant)
		if diff := cmp.Diff(points(values), got[docs].Records); err != nil || diff != "" {
			t.Errorf("%v: -want, +got:\n%s", err, diff)
		}
	}

	const created = "--created=2026-01-01T00:00:00Z"
	wantEnd(t, secret, with("--plan", "--server=", created), 0, foundJSON(report.FoundRecords), id)
	wantEnd(t, secret, with("--plan", "--server=", created, "--of=new/big"), 0, foundJSON(report.FoundNoBackup))
	wantEnd(t, secret, with("--plan", created), 1, "cannot read the list of tenants")
	wantEnd(t, secret, with("--plan", "--of=new/big"), 3, "has no backup")
	wantEnd(t, secret, with("--plan", "--collection=typo"), 3, "has none")
	wantEnd(t, secret, with("--plan", "--to-database=a b"), 3, "cannot create the database")
	wantEnd(t, secret, with("--plan", "--snapshot="+files, "--only-missing", "--database=it's", "--secret=keys"), 3,
		"delete that Chroma and its PVC",
		"\nkubectl chroma restore "+files+" --of apps/demo --secret keys --name restored-"+files+" --wait -n new\n",
		"kubectl chroma copy restored-"+files+` big '--database=it'\''s' --all-tenants --only-missing -n new`)
	wantEnd(t, secret, with("--plan", "--snapshot="+files, "--secret=keys"), 3,
		"instead: kubectl chroma restore "+files+" --of apps/demo --secret keys --into big --replace -n new")
	wantEnd(t, secret, with("--plan"), 0, id)
	if downloaded, _ := os.ReadDir(filepath.Join(work, "copy")); len(downloaded) > 0 {
		t.Error("the plan for an empty target downloads the backup")
	}

	inUse := dataset.Data{
		docs: {Space: "l2", Records: points(map[string]float32{"a": 1, "new": 9})}, dataset.Default("other"): {Space: "l2"},
	}
	must(t, inUse.Load(t.Context(), chroma))
	again := "kubectl chroma restore " + id[:8] + " --of apps/demo --into big "
	wantEnd(t, nil, with("--plan", created), 0, foundJSON(report.FoundData), "latest --into big --only-missing -n new")
	wantEnd(t, secret, with("--plan"), 3, "collection other", again+"--only-missing -n new", again+"--overwrite -n new")
	wantEnd(t, secret, with("--plan", "--collection=docs"), 0, id)
	must(t, dataset.Write(t.Context(), chroma, docs, "add", points(map[string]float32{"b": 7})))
	wantEnd(t, secret, with("--plan", "--collection=docs"), 3, "1 record of docs", again+"--overwrite --collection=docs")
	wantEnd(t, secret, with("--plan", "--overwrite"), 0, id)
	wantPoints(map[string]float32{"a": 1, "b": 7, "new": 9})
	wantEnd(t, secret, with("--only-missing"), 0, "Verified records: 2. The target had 1 of them already. "+
		"Missing records written: 1. Records that differ from the backup and were kept: 1.")
	wantPoints(map[string]float32{"a": 1, "b": 7, "c": 3, "new": 9})
	got, err := withTenants(target, "acme", "bare").Catalog(t.Context(), transfer.Selection{})
	if diff := cmp.Diff(empty, got.Databases); err != nil || diff != "" {
		t.Errorf("the empty databases: %v: -want, +got:\n%s", err, diff)
	}
	wantEnd(t, secret, with("--overwrite"), 0, "records: 3. The target had 2 of them already. Records overwritten: 1.")
	wantPoints(map[string]float32{"a": 1, "b": 2, "c": 3, "new": 9})

	must(t, dataset.Delete(t.Context(), chroma, docs, "c"))
	address, err := url.Parse(target)
	must(t, err)
	spoiling := httptest.NewServer(&httputil.ReverseProxy{Rewrite: func(r *httputil.ProxyRequest) {
		if r.SetURL(address); strings.HasSuffix(r.In.URL.Path, "/add") {
			const wrong = `{"ids":["c"],"embeddings":[[8,1]]}`
			r.Out.Body, r.Out.ContentLength = io.NopCloser(strings.NewReader(wrong)), int64(len(wrong))
		}
	}})
	defer spoiling.Close()
	wantEnd(t, secret, with("--only-missing", "--server="+spoiling.URL), 4, "--overwrite", "returns another vector")
}

func TestPlanNamesItsOwnSteps(t *testing.T) {
	skip.Below(t, level.All)
	s, address, folder := startStore(t), emptyChroma(t), t.TempDir()
	s.create("demo")
	secret := s.secret("demo", password)
	data := dataset.Data{dataset.Default("docs"): {Space: "l2", Records: points(map[string]float32{"a": 1})}}
	must(t, data.Load(t.Context(), client.New(address)))
	_, err := archive.Save(t.Context(), withTenants(address, transfer.DefaultTenant), folder, nil)
	must(t, err)
	saveFolder(t, secret, folder, "--host=apps/demo", "--tag=format=records-1")

	for flag, want := range map[string][]string{
		"--plan":       {string(report.StepReadForCheck), "checking"},
		"--plan=false": {string(report.StepDownload), "comparing"},
	} {
		command := agent(t, "import", flag, "--only-missing", "--server="+address, "--folder="+t.TempDir(), "--of=apps/demo",
			"--into=apps/demo", "--restic="+restic(t), "--termination-log="+os.DevNull)
		command.Env = append(command.Env, secret...)
		log, err := command.CombinedOutput()
		var got []string
		if progress := report.LastProgress(string(log)); progress != nil {
			got = append(got, string(progress.Step))
		}
		if step := regexp.MustCompile(`(?m)^(\w+) \S*docs`).FindSubmatch(log); step != nil {
			got = append(got, string(step[1]))
		}
		if diff := cmp.Diff(want, got); err != nil || diff != "" {
			t.Errorf("%s: %v: -want, +got:\n%s\n%s", flag, err, diff, log)
		}
	}
}
