//go:build e2e && linux

package e2e

import (
	"bufio"
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/dataset"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

// TestCopy moves a Chroma with tokens into another namespace: through forwarded ports while the target restarts, and then in a Job.
func TestCopy(t *testing.T) {
	overlap(t)
	const count, newToken = 6000, "N3w.s3cret~token"
	old, s := newScene(t, 1), newScene(t, 1)
	s.kubectl("label", "namespace", s.namespace, "pod-security.kubernetes.io/enforce=restricted")
	s.apply(tlsSecret(t, "demo-tls"))
	for side, token := range map[*scene]string{old: wholeToken, s: newToken} {
		access := map[string]any{"tokensSecret": map[string]any{"name": "demo-tokens"}}
		if side == s {
			access["tlsSecret"], access["allowFrom"] = map[string]any{"name": "demo-tls"}, onlyAPI()
		}
		side.kubectl("create", "secret", "generic", "demo-tokens", "--from-literal=app="+token)
		side.apply(manifest("demo", "1.5.9", func(spec map[string]any) { spec["access"] = access }))
	}
	old.waitReady("demo", "1.5.9")
	s.waitReady("demo", "1.5.9")
	source, target := old.clientWithToken("http", wholeToken), s.clientWithToken("https", newToken)
	var books client.Collection
	old.wait("a collection", patience, func() (_ string, done bool) {
		var err error
		books, err = source.CreateCollection(t.Context(), client.Collection{Name: "books"})
		return fmt.Sprint(err), err == nil
	})
	write := func(first, last int, edition string) {
		t.Helper()
		for ; first < last; first += 1000 {
			batch := client.Records{}
			for i := first; i < min(first+1000, last); i++ {
				batch.IDs, batch.Embeddings = append(batch.IDs, fmt.Sprintf("id-%d", i)), append(batch.Embeddings, embedding(i))
				batch.Documents, batch.Metadatas = append(batch.Documents, &edition), append(batch.Metadatas, map[string]any{"page": i})
			}
			if err := source.Upsert(t.Context(), books.ID, batch); err != nil {
				t.Fatal(err)
			}
		}
	}
	equal := func() {
		t.Helper()
		s.wait("the same records", patience, func() (string, bool) {
			want, sourceErr := booksOf(t, source)
			got, targetErr := booksOf(t, target)
			return fmt.Sprintf("%d of %d records, %v, %v", len(got), len(want), sourceErr, targetErr), len(want) > 0 && cmp.Equal(want, got)
		})
	}
	write(0, count, "first")

	t.Log("Through forwarded ports")
	progress := s.copyDuring(func() { s.kubectl("delete", "pod", "demo-1") }, old.namespace+"/demo", "demo")
	s.says(progress, "waiting for the target")
	equal()

	t.Log("In a Job")
	write(count-10, count+10, "second")
	if err := source.Delete(t.Context(), books.ID, client.Selection{IDs: []string{"id-1", "id-2"}}); err != nil {
		t.Fatal(err)
	}
	s.says(s.chromaCommand(misused, "copy", old.namespace+"/demo", "demo", "--job"), "--source-token-secret")
	s.kubectl("create", "secret", "generic", "old", "--from-literal=CHROMA_TOKEN="+wholeToken)
	inJob := []string{"copy", old.chroma("demo").Status.Endpoint, "demo", "--source-token-secret", "old", "--delete", "--job"}
	s.says(s.chromaCommand(misused, inJob...), "to overwrite in", `"id-1", "id-2"`, "use --yes")
	s.says(s.chromaCommand(fine, append(inJob, "--yes")...), "Wrote 20 records and deleted 2. The copy is verified")
	equal()
	s.says(s.chromaCommand(fine, "copy", old.namespace+"/demo", "demo"), "This run found no difference.")
	const ofJobs = "--selector=app.kubernetes.io/component=transfer"
	if pods := strings.Fields(s.kubectl("get", "pods", ofJobs, "-o", "name")); len(pods) != 2 {
		t.Errorf("want no retry of the Job that lacked --yes, got %v", pods)
	}
	public := progress + s.kubectl("logs", ofJobs, "--tail=-1") + s.kubectl("get", "jobs,pods", "-o", "yaml")
	if strings.Contains(public, wholeToken) || strings.Contains(public, newToken) {
		t.Error("a token is in a log or an object other than its Secret")
	}

	t.Log("With another tenant")
	shop := dataset.Data{{Tenant: "acme", Database: "shop", Name: "toys"}: {Space: "ip", Records: map[string]dataset.Record{
		"ball": {Vector: []float32{1, 2}, Metadata: map[string]any{"a$$b": true}},
	}}}
	if err := shop.Load(t.Context(), source); err != nil {
		t.Fatal(err)
	}
	s.says(s.chromaCommand(misused, "copy", old.namespace+"/demo", "demo", "--dry-run"), `other tenants, like "acme"`, "--all-tenants")
	s.says(s.chromaCommand(misused, append(inJob, "--collection=typo")...), `cannot select the collection "typo"`)
	s.says(s.chromaCommand(fine, append(inJob, "--tenant=acme", "--rename-key=a$$b=c")...), "Wrote 1 record")
	s.says(s.chromaCommand(fine, "copy", old.namespace+"/demo", "demo", "--all-tenants", "--rename-key=a$$b=c"),
		"The source has no other tenants.", "This run found no difference.")
}

// copyDuring an event, which happens at the first line of the progress. It returns the progress of a verified copy.
func (s *scene) copyDuring(event func(), source, target string) string {
	s.Helper()
	program, err := s.pluginProgram(s.Context())
	if err != nil {
		s.Fatal(err)
	}
	cmd, out := s.command(s.Context(), program, "copy", source, target, "-o", "json", "-n", s.namespace), &bytes.Buffer{}
	cmd.Stdout = out
	pipe, err := cmd.StderrPipe()
	if err == nil {
		err = cmd.Start()
	}
	if err != nil {
		s.Fatal(err)
	}
	lines := bufio.NewReader(pipe)
	first, _ := lines.ReadString('\n')
	_ = cmd.Process.Signal(syscall.SIGSTOP) // Otherwise a fast copy could end first. The caller notices if it has.
	event()
	_ = cmd.Process.Signal(syscall.SIGCONT)
	rest, _ := io.ReadAll(lines)
	progress, result := first+string(rest), v1.Copy{}
	if err := cmd.Wait(); err != nil || json.Unmarshal(out.Bytes(), &result) != nil || result.Result != v1.CopyVerified {
		s.Fatalf("want a verified copy, got %v:\n%s%s", err, progress, out)
	}
	s.logf("%s: the copy says:\n%s", s.Name(), progress)
	return progress
}

// booksOf a server, as one text for each ID.
func booksOf(t *testing.T, server *client.Client) (map[string]string, error) {
	t.Helper()
	collection, err := server.Collection(t.Context(), "books")
	if err != nil {
		return nil, err
	}
	all, err := server.Get(t.Context(), collection.ID, client.Selection{Include: []string{"embeddings", "documents", "metadatas"}})
	books := map[string]string{}
	for i, id := range all.IDs {
		books[id] = fmt.Sprint(all.Embeddings[i], *all.Documents[i], all.Metadatas[i])
	}
	return books, err
}
