//go:build e2e && linux

package e2e

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/server/client"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// books in the Chroma of TestHistory. Chroma writes its index after 1,000 writes, and the agent compacts only the writes in an index.
const books = 2000

// A book is a record.
type book struct {
	Document  string
	Metadata  map[string]any
	Embedding []float32
}

// Texts that only drafts, and only the other books have.
const draftText, finalText = "unpublishable", "printable"

func isDraft(i int) bool { return i%2 == 1 }

func allBooks() (numbers []int) {
	for i := range books {
		numbers = append(numbers, i)
	}
	return numbers
}

func finalBooks() []int { return slices.DeleteFunc(allBooks(), isDraft) }

func bookOf(i int) book {
	text := finalText
	if isDraft(i) {
		text = draftText
	}
	return book{
		Document: fmt.Sprintf("%s book %d.", text, i), Metadata: map[string]any{"state": text, "page": json.Number(strconv.Itoa(i))}, Embedding: embedding(i),
	}
}

// TestHistory finds and undoes a mistake with the plugin. Then it shortens the history, and erases the deleted records.
func TestHistory(t *testing.T) {
	overlap(t, &nodePorts)
	s := newScene(t, 2)
	if s.node == nil {
		skip.CannotRunf(t, "the store for the backups runs on the node, and the test reads the volume")
	}
	s.startStore()
	s.createBackupSecret()
	s.apply(withHistory("48h"))
	s.waitReady("demo", "1.5.9")
	s.wait("a history", patience, func() (string, bool) { return "none", s.volumeOf("demo").HistorySince != "" })
	if _, err := s.server("demo").CreateCollection(t.Context(), client.Collection{Name: "books"}); err != nil {
		t.Fatal(err)
	}
	s.upsertBooks("demo", allBooks()...)
	time.Sleep(time.Second) // The log has only whole seconds.
	s.deleteDrafts("demo")

	s.restoreDrafts()
	s.refuseBadTimes()
	s.shrinkLog()
	s.eraseDrafts()
	s.compactByAnnotation()
	s.hasBooks("demo", finalBooks())
}

// dailyLater is a schedule that starts no backup during the test.
var dailyLater = fmt.Sprintf("0 %d * * *", (time.Now().Hour()+12)%24)

func withHistory(history string) map[string]any {
	return manifest("demo", "1.5.9", func(spec map[string]any) {
		spec["storage"] = map[string]any{"size": "1Gi", "history": history}
		spec["backup"] = map[string]any{"schedule": dailyLater, "repositorySecret": map[string]any{"name": "demo-backup"}}
	})
}

// restoreDrafts with the time that history prints. There is no backup yet.
func (s *scene) restoreDrafts() {
	source := s.pod("demo").UID
	history := s.shown(fine, "history", "demo")
	s.says(history, "The deletion of 1,000 records of books")
	found := regexp.MustCompile(`kubectl chroma restore --at (\S+)`).FindStringSubmatch(history)
	if found == nil {
		s.Fatal("history prints no command that restores")
	}
	at := found[1]
	s.says(s.shown(fine, "restore", "--of=demo", "--at="+at, "--name=demo-restored", "--wait"),
		"is backed up first", "as it was at "+at, "later writes to 1,000 records")
	s.hasBooks("demo-restored", allBooks())
	s.finds("demo-restored", books)
	s.hasBooks("demo", finalBooks())
	if s.pod("demo").UID != source {
		s.Error("the restore has restarted the server of the source")
	}

	since := s.volumeOf("demo").HistorySince
	s.says(s.shown(fine, "status", "demo", "--verbose"), "since "+since, "would free", "for all indexes")
	s.says(s.shown(fine, "backup", "list", "demo"), "COVERS", "1,000 records in 1 collection", since+" to ")
	s.says(s.shown(refused, "restore", "--of", "demo", "--at", "1h", "--name", "too-early"), "no backup of", "The nearest time that works is "+since)
	if s.chroma("too-early") != nil {
		s.Error("a time that no backup covers has created a Chroma")
	}
	s.kubectl("delete", "chroma", "demo-restored", "--wait=false")
}

// refuseBadTimes in manifests.
func (s *scene) refuseBadTimes() {
	restored := func(at string) map[string]any {
		return manifest("bad", "1.5.9", func(spec map[string]any) {
			source := map[string]any{"repositorySecret": map[string]any{"name": "demo-backup"}, "of": "demo", "at": at}
			spec["storage"] = map[string]any{"size": "1Gi", "source": map[string]any{"backup": source}}
		})
	}
	before := s.chroma("demo").Spec.Storage
	for _, bad := range []struct {
		manifest map[string]any
		want     string
	}{
		{withHistory("2d"), "history must be a duration"},
		{withHistory("-1h"), "history must be a duration"},
		{restored("2025-12-18T09:41:07.5Z"), "at must be a time in whole seconds"},
		{restored("2025-12-18 09:41"), "at must be a time in whole seconds"},
	} {
		s.says(fmt.Sprint(s.tryApply(bad.manifest)), bad.want)
	}
	if !cmp.Equal(before, s.chroma("demo").Spec.Storage) || s.chroma("bad") != nil {
		s.Error("a refused manifest has changed or created a Chroma")
	}
}

// shrinkLog with a history of 0s, while the server runs and gets the same records again.
func (s *scene) shrinkLog() {
	whole, old := s.volumeOf("demo").LogSize, s.pod("demo").UID
	s.apply(withHistory("0s"))
	s.waitState("a new Pod", patience, func() (string, bool) {
		pod := s.pod("demo")
		return "the old Pod", pod != nil && pod.UID != old
	})
	s.waitReady("demo", "1.5.9")
	s.hasBooks("demo", finalBooks())
	running := s.pod("demo").UID
	for range 3 {
		s.upsertBooks("demo", finalBooks()...)
	}
	s.wait("a smaller log", 2*patience, func() (string, bool) {
		size := s.volumeOf("demo").LogSize
		return fmt.Sprintf("%d bytes, and %d before the writes", size, whole), size > 0 && size < whole
	})
	if pod := s.pod("demo"); pod.UID != running || pod.Status.ContainerStatuses[0].RestartCount > 0 {
		s.Error("the compaction has restarted the server")
	}
	s.waitCondition("demo", "HistoryKept", "False", "HistoryTooShort")
}

// eraseDrafts with the command compact.
func (s *scene) eraseDrafts() {
	// New drafts are too few for the next index, so the log keeps them until compact.
	s.upsertBooks("demo", 1, 3, 5)
	s.deleteDrafts("demo")
	if len(s.filesWith("demo", draftText)) == 0 {
		s.Fatal("the search finds no deleted text before compact")
	}
	before, starts := s.sizeOf("demo"), s.serversStarted("demo")
	s.says(s.shown(fine, "compact", "demo", "--yes"), "This frees about", "The server is down for about", "Earlier backups keep")
	s.settledNow("demo", "1.5.9")
	if result := s.chroma("demo").Status.Compact; result == nil || result.State != chroma.CompactErased || result.Freed <= 0 {
		s.Errorf("want an erasure that frees space, got %+v", result)
	}
	if after := s.sizeOf("demo"); after >= before {
		s.Errorf("the files had %d bytes, and have %d after compact", before, after)
	}
	if files := s.filesWith("demo", draftText); len(files) > 0 {
		s.Errorf("deleted documents or metadata are still in %v", files)
	}
	if len(s.filesWith("demo", finalText)) == 0 {
		s.Error("the search does not find the remaining documents")
	}
	s.hasBooks("demo", finalBooks())
	if got := s.serversStarted("demo") - starts; got != 1 {
		s.Errorf("compact: want 1 start of the server, got %d", got)
	}
}

// compactByAnnotation in the manifest, as a GitOps controller does. The history returns with the same restart.
// The annotation stays, and a later restart erases nothing.
func (s *scene) compactByAnnotation() {
	const request = "from-git"
	starts, object := s.serversStarted("demo"), withHistory("48h")
	object["metadata"] = map[string]any{"name": "demo", "annotations": map[string]any{chroma.AnnotationCompact: request}}
	s.apply(object)
	s.wait("the result of the request", 2*patience, func() (string, bool) {
		result := s.chroma("demo").Status.Compact
		return fmt.Sprintf("%+v", result), result != nil && result.Request == request
	})
	s.waitCondition("demo", "Compacted", "True", "CompactErased")
	s.waitReady("demo", "1.5.9")
	s.hasBooks("demo", finalBooks())
	result, since := s.chroma("demo").Status.Compact, s.volumeOf("demo").HistorySince

	s.upsertBooks("demo", 1)
	s.deleteDrafts("demo")
	s.apply(object)
	s.shown(fine, "restart", "demo", "--yes", "--wait")
	s.waitReady("demo", "1.5.9")
	if diff := cmp.Diff(result, s.chroma("demo").Status.Compact); diff != "" {
		s.Errorf("status.compact: -before, +after the restart:\n%s", diff)
	}
	if got := s.volumeOf("demo").HistorySince; got != since || len(s.filesWith("demo", draftText)) == 0 {
		s.Errorf("the restart has compacted the volume again: the history began at %s, and now at %s", since, got)
	}
	if got := s.serversStarted("demo") - starts; got != 2 {
		s.Errorf("the annotation and the restart: want 2 starts of the server, got %d", got)
	}
}

// shown runs kubectl chroma, and logs its output.
func (s *scene) shown(code int, arguments ...string) string {
	s.Helper()
	output := s.chromaCommand(code, arguments...)
	s.Logf("$ kubectl chroma %s\n%s", strings.Join(arguments, " "), output)
	return output
}

// volumeOf a Chroma, as status shows it. It waits until the agent answers.
func (s *scene) volumeOf(name string) v1.Volume {
	s.Helper()
	status := v1.Status{}
	s.wait("an answer of the agent", patience, func() (string, bool) {
		program, err := s.pluginProgram(s.Context())
		if err != nil {
			s.Fatal(err)
		}
		output, _ := s.command(s.Context(), program, "status", name, "-n", s.namespace, "-o", "json").Output() // The document has each problem.
		return string(output), json.Unmarshal(output, &status) == nil && status.Volume != nil
	})
	return *status.Volume
}

// serversStarted in all Pods of a Chroma, by the events of the kubelet.
func (s *scene) serversStarted(name string) int {
	s.Helper()
	selector := "reason=Started,involvedObject.fieldPath=spec.containers{" + objects.Container + "},involvedObject.name=" + chroma.PodName(name)
	starts := 0
	for count := range strings.FieldsSeq(s.kubectl("get", "events", "--field-selector", selector, "-o", "jsonpath={.items[*].count}")) {
		number, err := strconv.Atoi(count)
		if err != nil {
			s.Fatal(err)
		}
		starts += number
	}
	return starts
}

// booksOf a Chroma returns its server and the ID of the collection.
func (s *scene) booksOf(name string) (server *client.Client, id string) {
	s.Helper()
	server = s.server(name)
	s.wait("the books of "+name, patience, func() (string, bool) { // The Service notices a new Pod late.
		collection, err := server.Collection(s.Context(), "books")
		id = collection.ID
		return fmt.Sprint(err), err == nil
	})
	return server, id
}

func (s *scene) upsertBooks(name string, numbers ...int) {
	s.Helper()
	server, id := s.booksOf(name)
	for some := range slices.Chunk(numbers, 250) {
		batch := client.Records{}
		for _, i := range some {
			one := bookOf(i)
			batch.IDs, batch.Embeddings = append(batch.IDs, fmt.Sprintf("id-%d", i)), append(batch.Embeddings, one.Embedding)
			batch.Documents, batch.Metadatas = append(batch.Documents, &one.Document), append(batch.Metadatas, one.Metadata)
		}
		if err := server.Upsert(s.Context(), id, batch); err != nil {
			s.Fatalf("cannot write data: %v", err)
		}
	}
}

func (s *scene) deleteDrafts(name string) {
	s.Helper()
	server, id := s.booksOf(name)
	if err := server.Delete(s.Context(), id, client.Selection{Where: map[string]any{"state": draftText}}); err != nil {
		s.Fatalf("cannot delete data: %v", err)
	}
}

// hasBooks compares all records, and searches the last ones by their text and their vector.
func (s *scene) hasBooks(name string, numbers []int) {
	s.Helper()
	server, id := s.booksOf(name)
	all, err := server.Get(s.Context(), id, client.Selection{Include: []string{"documents", "metadatas", "embeddings"}})
	if err != nil {
		s.Fatalf("cannot read the records of %s: %v", name, err)
	}
	want, got := map[string]book{}, map[string]book{}
	for _, i := range numbers {
		want[fmt.Sprintf("id-%d", i)] = bookOf(i)
	}
	for i, id := range all.IDs {
		got[id] = book{Document: ptr.Deref(all.Documents[i], ""), Metadata: all.Metadatas[i], Embedding: all.Embeddings[i]}
	}
	if diff := cmp.Diff(want, got); diff != "" {
		s.Fatalf("the records of %s: -want, +got:\n%.3000s", name, diff)
	}
	for _, i := range numbers[len(numbers)-2:] {
		want := []string{fmt.Sprintf("id-%d", i)}
		byText, err := server.Get(s.Context(), id, client.Selection{WhereDocument: map[string]any{"$contains": bookOf(i).Document}})
		if err != nil || !slices.Equal(want, byText.IDs) {
			s.Errorf("the search of %s by text: want %v, got %v, %v", name, want, byText.IDs, err)
		}
		byVector, err := server.Query(s.Context(), id, client.Query{Embeddings: [][]float32{embedding(i)}, Results: 1})
		if err != nil || !slices.Equal(want, slices.Concat(byVector.IDs...)) {
			s.Errorf("the search of %s by vector: want %v, got %v, %v", name, want, byVector.IDs, err)
		}
	}
}

// filesOf the volume of a Chroma, by their path.
func (s *scene) filesOf(name string) map[string][]byte {
	s.Helper()
	volume, files := os.DirFS(s.folderOf(name)), map[string][]byte{}
	if err := fs.WalkDir(volume, ".", func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files[path], err = fs.ReadFile(volume, path)
		}
		if errors.Is(err, fs.ErrNotExist) { // The agent has renamed a temporary file.
			return nil
		}
		return err
	}); err != nil {
		s.Fatal(err)
	}
	return files
}

// sizeOf the files of a Chroma, without the WAL of SQLite: each restart can shrink that.
func (s *scene) sizeOf(name string) (size int) {
	s.Helper()
	for path, content := range s.filesOf(name) {
		if !strings.HasSuffix(path, "-wal") {
			size += len(content)
		}
	}
	return size
}

func (s *scene) filesWith(name, text string) (paths []string) {
	s.Helper()
	for path, content := range s.filesOf(name) {
		if bytes.Contains(content, []byte(text)) {
			paths = append(paths, path)
		}
	}
	return paths
}
