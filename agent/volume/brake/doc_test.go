package brake

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

func TestExampleOfPackage(t *testing.T) {
	const megabyte = 1_000_000
	s := Situation{
		Disk: filesystem.Space{Size: 1000 * megabyte, Free: 300 * megabyte}, WAL: 8 * megabyte, Unsaved: 20 * megabyte,
		Tables: Tables{Size: 400 * megabyte, Records: 50_000, Rows: 3}, Now: time.Unix(1_800_000_000, 0),
	}
	costOf := func(body string) int64 {
		demand, err := DemandOf(strings.NewReader(body))
		if err != nil {
			t.Fatal(err)
		}
		return demand.Bytes
	}
	digits := func(count int) string { return "[" + strings.Repeat("1,", count-1) + "1]" }
	budget, _ := Plan(s)
	record := costOf(fmt.Sprintf(`{"ids":["0123456789"],"embeddings":[%s],"documents":[%q]}`, digits(384), strings.Repeat("x", 1000)))
	list := costOf(`{"metadatas":[{"ratings":` + digits(300) + `}]}`)

	source, err := os.ReadFile("doc.go")
	if err != nil {
		t.Fatal(err)
	}
	comment := strings.Join(strings.Fields(strings.ReplaceAll(string(source), "//", "")), " ")
	for _, want := range []string{
		fmt.Sprintf("A volume of %.0f MB has %.0f MB free", s.Disk.Size/megabyte, s.Disk.Free/megabyte),
		fmt.Sprintf("WAL has %d MB, and its indexes have yet to save %d MB", s.WAL/megabyte, s.Unsaved/megabyte),
		fmt.Sprintf("take %d MB for %d records with %d keys", s.Tables.Size/megabyte, s.Tables.Records, s.Tables.Rows),
		fmt.Sprintf("reserve is %.0f MB", reserve(s.Disk)/megabyte),
		fmt.Sprintf("room is %d MB", Room(s.Disk, s.Unsaved)/megabyte),
		fmt.Sprintf("budget is %d MB", budget.Bytes/megabyte),
		fmt.Sprintf("largest batch is %d records", budget.Batch),
		fmt.Sprintf("WAL may grow to %d MB", ShareOfWAL(s.Disk, s.WAL, s.Unsaved).Largest/megabyte),
		fmt.Sprintf("record costs %d bytes", record),
		fmt.Sprintf("costs %d bytes more", list),
		fmt.Sprintf("suffices for %d such records", budget.Bytes/(record+list)),
	} {
		if !strings.Contains(comment, want) {
			t.Errorf("want %q in the comment of the package", want)
		}
	}
}
