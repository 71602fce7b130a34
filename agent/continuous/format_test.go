package continuous

import (
	"bytes"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/util/sets"
	"pgregory.net/rapid"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
)

func encoded(previous string) []byte {
	text := &bytes.Buffer{}
	to := newEncoder(text)
	_ = errors.Join(to.json(kindHeader, header{Version: Version, Previous: previous}),
		to.frame(kindRow, appendValues(nil, "tenants", int64(1), "a")), to.frame(kindRowRemoved, make([]byte, 16)),
		to.json(kindPosition, position{Collection: "c", Entry: 1}), to.frame(kindEntry, appendValues(nil, logTable)),
		to.json(kindCounts, counts{Records: 1}), to.end())
	return text.Bytes()
}

func TestEachDamageIsNoticed(t *testing.T) {
	verify := func(text []byte) error {
		_, err := newDecoder(bytes.NewReader(text)).verify("origin")
		return err
	}
	whole := encoded("origin")
	if err := verify(whole); err != nil {
		t.Fatal(err)
	}
	if verify(encoded("another step")) == nil {
		t.Error("want an error for a step that follows another one")
	}
	newer := bytes.Replace(whole, []byte(`"version":1`), []byte(`"version":2`), 1)
	if err := verify(newer); !strings.Contains(fmt.Sprint(err), "upgrade") {
		t.Errorf("a newer format: want the advice to upgrade, got %v", err)
	}
	for bit := range 8 * len(whole) {
		changed := bytes.Clone(whole)
		changed[bit/8] ^= 1 << (bit % 8)
		if verify(changed) == nil || verify(whole[:bit/8]) == nil {
			t.Errorf("want errors for a change and a cut at bit %d", bit)
		}
	}
}

func FuzzStep(f *testing.F) {
	f.Add(encoded(""))
	f.Fuzz(func(t *testing.T, text []byte) {
		s, err := newDecoder(bytes.NewReader(text)).verify("")
		if sum, _ := hex.DecodeString(s.checksum); err == nil && (len(sum) == 0 || !bytes.Contains(text, sum)) {
			t.Errorf("a step without its checksum was accepted: %+v", s)
		}
	})
}

func FuzzValues(f *testing.F) {
	f.Add(appendValues(nil, nil, int64(-1), 0.1, "\xff\x00", []byte{}))
	f.Fuzz(func(t *testing.T, text []byte) {
		values, _ := parseValues(text)
		again, err := parseValues(appendValues(nil, values...))
		if diff := cmp.Diff(values, again, cmpopts.EquateNaNs()); diff != "" || err != nil {
			t.Errorf("%v, -want, +got:\n%s", err, diff)
		}
	})
}

func must(t testing.TB, errs ...error) {
	t.Helper()
	if err := errors.Join(errs...); err != nil {
		t.Fatal(err)
	}
}

func TestRowsKeepTheirValues(t *testing.T) {
	ctx := t.Context()
	db, err := sqlite.Create(ctx, t.TempDir())
	must(t, err)
	defer db.Close()
	must(t, db.Exec(ctx, `CREATE TABLE tenants (value, at TIMESTAMP DEFAULT '2026-01-02 03:04:05');
		INSERT INTO tenants (rowid, value) VALUES (2, NULL), (3, ''), (5, x''), (7, CAST(x'ff0061' AS TEXT)), (8, x'00'),
			(9, 1.0), (10, 1), (11, 9e999), (12, -9223372036854775807), (13, 0.1 + 0.2);
		CREATE TABLE original AS SELECT rowid AS id, value, at FROM tenants`))
	rows, catalog, err := readRows(ctx, db)
	must(t, err, (&replay{db: db, rows: rows, catalog: catalog}).writeCatalog(ctx))
	changed, err := db.Number(ctx, `SELECT id FROM (SELECT id, typeof(value), value, at FROM original
		EXCEPT SELECT rowid, typeof(value), value, at FROM tenants)`)
	if must(t, err); changed != 0 || len(rows) != 10 {
		t.Errorf("row %d of %d has changed", changed, len(rows))
	}
}

func TestJoinKeepsOrder(t *testing.T) {
	f, want := folder(t.TempDir()), []byte{}
	must(t, f.reset())
	for i, size := range []int{1, 2, smallFile, 3, 4, 5, 6, 7} {
		content := bytes.Repeat([]byte{byte(i)}, size)
		want = append(want, content...)
		if must(t, os.WriteFile(f.path(folderRecent, strconv.Itoa(i)), content, 0o600)); i == 4 || i == 6 {
			must(t, f.join())
		}
	}
	got, err := io.ReadAll(f.open())
	if must(t, err); !bytes.Equal(want, got) || len(f.files(folderEarlier)) != 4 {
		t.Errorf("want the same content with 4 earlier files, got %v", f.files(folderEarlier))
	}
}

func TestChangedListEqualsSet(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		draw := func(name string) sets.Set[int] {
			return sets.New(rapid.SliceOf(rapid.IntRange(0, 20)).Draw(t, name)...)
		}
		had, removed := draw("had"), draw("removed")
		added := draw("added").Difference(had.Difference(removed))
		got := changed(sets.List(had), removed.UnsortedList(), added.UnsortedList(), func(a, b int) int { return a - b })
		if diff := cmp.Diff(sets.List(had.Difference(removed).Union(added)), got); diff != "" {
			t.Errorf("-want, +got:\n%s", diff)
		}
	})
}
