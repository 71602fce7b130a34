package ledger

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

func TestJoined(t *testing.T) {
	const mirror = "mirror.example.org/chroma:"
	lostRecord := FromAnnotations(uid, nil)
	// A user set another image manually, and the record of that was lost later.
	edited := unknown(known(t, 3, "chroma 1.5.9"), "abcd2345-2")
	unreadable := FromAnnotations(uid, annotations("data-record", "?", "data-version", "1.5.9", "data-version-unknown", edited.Incident))
	conflicting := Merge(&edited, unknown(known(t, 3, "chroma 1.5.9"), "efgh2345-2")).Record
	found := func(number string) v1alpha1.VolumeStatus {
		return v1alpha1.VolumeStatus{
			State: v1alpha1.VolumeIntact, Versions: map[v1alpha1.Product]string{v1alpha1.ProductChroma: number},
			LastProduct: v1alpha1.ProductChroma, LastVersion: number,
		}
	}
	refused := found("1.5.8")
	refused.State = v1alpha1.VolumeRefused
	contradicted := digest("volume", uid, string(v1alpha1.ProductVecturaDB)) + "-4"
	vectura := known(t, 3, "chroma 1.5.8", "vecturadb 1.0.0-preview.3")
	cases := map[string]struct {
		reason  string
		record  Record
		volume  v1alpha1.VolumeStatus
		started string
		want    Record
	}{
		"Lost":        {"A cloned PVC has no annotations.", lostRecord, found("1.5.8"), "", known(t, 1, "chroma 1.5.8")},
		"LostStarted": {"The server has started since.", lostRecord, found("1.5.8"), "chroma 1.5.9", ahead(known(t, 1, "chroma 1.5.9"), v1alpha1.ProductChroma)},
		"LostEmpty":   {"No server has opened the volume.", lostRecord, v1alpha1.VolumeStatus{State: v1alpha1.VolumeEmpty}, "", known(t, 1)},
		"LostUnprotected": {
			"A new volume without protection has another state.",
			lostRecord, v1alpha1.VolumeStatus{State: v1alpha1.VolumeLogIncomplete, WasEmpty: true}, "", known(t, 1),
		},
		"NotShown":    {"The user has to declare the version.", lostRecord, v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused}, "", lostRecord},
		"NotAVersion": {"A newer agent can report what this function does not know.", lostRecord, found("?"), "", lostRecord},
		"Newer": {
			"An older backup of etcd was restored. The image that ran last starts again.",
			recovering(known(t, 3, "chroma 1.5.8"), mirror+"1.5.8"), found("1.5.9"), "", recovering(known(t, 4, "chroma 1.5.9"), mirror+"1.5.9"),
		},
		"Older": {"The agent was disabled for a time.", known(t, 3, "chroma 1.5.9"), found("1.5.8"), "", known(t, 3, "chroma 1.5.9")},
		"Refused": {
			"Both products were recorded for an empty volume, before the agent restored a backup of one of them.",
			of(known(t, 3, "chroma 1.4.1", "vecturadb 1.0.0-preview.3"), v1alpha1.ProductChroma), v1alpha1.VolumeStatus{
				State: v1alpha1.VolumeRefused, Versions: map[v1alpha1.Product]string{v1alpha1.ProductVecturaDB: "1.0.0-preview.3"},
				LastProduct: v1alpha1.ProductVecturaDB, LastVersion: "1.0.0-preview.3",
			}, "", known(t, 4, "chroma 1.4.1", "vecturadb 1.0.0-preview.3"),
		},
		"RecordedAndOnVolume": {
			"Chroma was recorded for an empty volume. The backup shows that this version has opened the data before VecturaDB.",
			ahead(known(t, 3, "chroma 1.5.9"), v1alpha1.ProductChroma), v1alpha1.VolumeStatus{
				State: v1alpha1.VolumeRefused, Versions: map[v1alpha1.Product]string{v1alpha1.ProductChroma: "1.5.9", v1alpha1.ProductVecturaDB: "1.0.0-preview.3"},
				LastProduct: v1alpha1.ProductVecturaDB, LastVersion: "1.0.0-preview.3",
			}, "", known(t, 4, "chroma 1.5.9", "vecturadb 1.0.0-preview.3"),
		},
		"Declared": {
			"The volume does not show a server that ran without the agent.", settled(vectura, "abcd2345-2"), refused, "",
			unknown(known(t, 4, "chroma 1.5.8", "vecturadb 1.0.0-preview.3"), contradicted, "abcd2345-2"),
		},
		"DeclaredAgain": {"The user has decided.", settled(vectura, "abcd2345-2", contradicted), refused, "", settled(vectura, "abcd2345-2", contradicted)},
		"ManualEdit":    {"The volume does not show what an unknown image did.", edited, found("1.5.9"), "", edited},
		"Unreadable":    {"The record had an incident.", unreadable, found("1.5.9"), "", unreadable},
		"Conflicting":   {"The status and the PVC have different incidents.", conflicting, found("1.5.9"), "", conflicting},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			started := compatibility.Version{}
			if tc.started != "" {
				started = version(t, tc.started)
			}
			if diff := cmp.Diff(tc.want, tc.record.Joined(tc.volume, started)); diff != "" {
				t.Errorf("\n%s\nJoined(%v): -want, +got:\n%s", tc.reason, tc.volume, diff)
			}
		})
	}
}
