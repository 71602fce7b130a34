package agent

import (
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func wantDefaultTenant(t *testing.T, address string, want dataset.Data) {
	t.Helper()
	got, err := dataset.Read(t.Context(), client.New(address), transfer.DefaultTenant)
	if diff := dataset.Diff(want, got); err != nil || diff != "" {
		t.Errorf("%v: -want, +got:\n%s", err, diff)
	}
}

func TestSuspectBackupOnlyAdds(t *testing.T) {
	skip.Below(t, level.Merge)
	values := map[string]float32{}
	for i := range 1000 { // The server then saves its index.
		values[strconv.Itoa(i)] = float32(i)
	}
	data := dataset.Data{dataset.Default("docs"): {Space: "cosine", Records: points(values)}}
	options, good, folder := server.Options{Volume: t.TempDir()}, emptyChroma(t), t.TempDir()
	source := server.Start(t, server.Require(t, version), options)
	must(t, data.Load(t.Context(), client.New(source.URL)), data.Load(t.Context(), client.New(good)))
	server.StopClean(t, source)
	lengths, _ := filepath.Glob(filepath.Join(options.Volume, "*", "length.bin"))
	must(t, os.WriteFile(lengths[0], transfer.VectorBytes(slices.Repeat([]float32{-0.3}, 1000)), 0o600))
	source = server.Start(t, server.Require(t, version), options)
	_, err := archive.Save(t.Context(), withTenants(source.URL, transfer.DefaultTenant), folder, nil)
	must(t, err)
	s := startStore(t)
	s.create("demo")
	secret := s.secret("demo", password)
	id := saveFolder(t, secret, folder, "--host=apps/demo", "--tag=format=records-1")
	with := func(flags ...string) []string {
		return append([]string{"import", "--server=" + good, "--folder=" + t.TempDir(), "--of=demo", "--into=new/big", "--snapshot=" + id}, flags...)
	}

	const cause = "suspect, because its vectors contradict its searches"
	wantEnd(t, secret, with("--overwrite", "--plan"), 3, cause, "--into big --only-missing -n new")
	wantEnd(t, secret, with("--overwrite"), 4, cause)
	wantEnd(t, secret, with("--only-missing"), 0, cause, "were kept: 1,000")
	wantDefaultTenant(t, good, data)
	wantEnd(t, secret, with("--collection=docs", "--to-collection=rescued"), 0, cause, "Records restored from a suspect backup: 1,000.")
}

func TestCopyObeysSuspicionOfPlugin(t *testing.T) {
	skip.Below(t, level.All)
	docs := func(version string, values map[string]float32) dataset.Data {
		return dataset.Data{dataset.Default("docs"): {Space: "l2", Metadata: map[string]any{"version": version}, Records: points(values)}}
	}
	source, target := emptyChroma(t), emptyChroma(t)
	must(t, docs("new", map[string]float32{"a": 1, "b": 2}).Load(t.Context(), client.New(source)),
		docs("old", map[string]float32{"b": 7, "c": 3}).Load(t.Context(), client.New(target)))
	command := agent(t, "copy", "--source-server="+source, "--target-server="+target, "--delete", "--yes",
		"--suspect=it is damaged", "--suspect-collection=docs", "--termination-log="+filepath.Join(t.TempDir(), "log"))
	output, err := command.CombinedOutput()
	if command.ProcessState.ExitCode() != 4 || !strings.Contains(string(output), `"suspect":"it is damaged"`) {
		t.Errorf("want the exit code 4, and the cause in the report, got %v:\n%s", err, output)
	}
	wantDefaultTenant(t, target, docs("old", map[string]float32{"a": 1, "b": 7, "c": 3}))
}

func TestCopyRefusesUnchosenTenants(t *testing.T) {
	skip.Below(t, level.Merge)
	source, target := emptyChroma(t), emptyChroma(t)
	one := dataset.Collection{Space: "l2", Records: points(map[string]float32{"a": 1})}
	must(t, dataset.Data{dataset.Default("docs"): one, {Tenant: "acme", Database: "shop", Name: "toys"}: one}.Load(t.Context(), client.New(source)))
	command := agent(t, "copy", "--source-server="+source, "--target-server="+target, "--known-tenant=gone", "--known-tenant=acme",
		"--termination-log="+filepath.Join(t.TempDir(), "log"))
	output, err := command.CombinedOutput()
	if command.ProcessState.ExitCode() != 3 || !strings.Contains(string(output), `"unchosen":["acme"]`) {
		t.Errorf("want the exit code 3, and the tenant in the report, got %v:\n%s", err, output)
	}
	wantDefaultTenant(t, target, dataset.Data{})
}
