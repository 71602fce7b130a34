package agent

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/server/client"
)

func TestInspect(t *testing.T) {
	folder := t.TempDir()
	prepare(t, folder, "1.5.9")
	running := server.Start(t, server.Require(t, "1.5.9"), server.Options{Volume: folder})
	chroma := client.New(running.URL)
	collection, err := chroma.CreateCollection(t.Context(), client.Collection{Name: "documents"})
	if err != nil {
		t.Fatal(err)
	}
	records := client.Records{}
	for i := range 20 {
		records.IDs, records.Embeddings = append(records.IDs, fmt.Sprint(i)), append(records.Embeddings, []float32{float32(i), 1})
	}
	if err := chroma.Add(t.Context(), collection.ID, records); err != nil {
		t.Fatal(err)
	}
	server.StopClean(t, running)

	text, err := agent(t, "inspect", folder).Output()
	must(t, err)
	want := `Format of: Chroma 1.5.0 to 1.5.9
Opened by: Chroma 1.5.9, last Chroma 1.5.9
Server starts: 1

COLLECTION   RECORDS   INDEX   LOG        PROBLEM
documents    20        None    Complete   
`
	if diff := cmp.Diff(want, string(text)); diff != "" {
		t.Errorf("inspect: -want, +got:\n%s", diff)
	}

	document, err := agent(t, "inspect", folder, "-o", "json").Output()
	must(t, err)
	found := volume.Inspection{}
	if err := json.Unmarshal(document, &found); err != nil || len(found.Collections) != 1 || found.Collections[0].Records != 20 {
		t.Errorf("inspect -o json: want one collection with 20 records, got %v:\n%s", err, document)
	}
}
