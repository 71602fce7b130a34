package ledger

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

func TestReadinessOnlyRises(t *testing.T) {
	for name, tc := range map[string]struct{ first, second, want string }{
		"Higher":       {"chroma=1.5.9", "chroma=1.5.10:assumed", "chroma=1.5.10:assumed"},
		"SeenLater":    {"chroma=1.5.9:assumed", "chroma=1.5.9", "chroma=1.5.9"},
		"BothProducts": {"vecturadb=1.0.0-preview.3", "chroma=1.5.9", "chroma=1.5.9,vecturadb=1.0.0-preview.3"},
		"Unreadable":   {"chroma=latest, other=1.0.0, =", "chroma=1.4.1", "chroma=1.4.1"},
	} {
		for _, text := range []string{tc.first + "," + tc.second, tc.second + "," + tc.first} {
			got := ReadinessIn(map[string]string{chroma.AnnotationDataReady: text}).String()
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("%s: %s: -want, +got:\n%s", name, text, diff)
			}
		}
	}
}

func TestDeclaredReady(t *testing.T) {
	after := declared(unknown(known(t, 1, "chroma 1.4.1"), "code-1"), "1.5.8/code-1")
	upgrading := after.Raise(version(t, "chroma 1.5.9"))
	for name, tc := range map[string]struct {
		record      Record
		value, want string
	}{
		"Settled":           {after, "1.5.8/code-1", "chroma=1.5.8"},
		"UpgradeAhead":      {upgrading, "chroma:1.5.8/code-1", "chroma=1.5.8"},
		"VecturaDBAhead":    {after.Raise(version(t, "vecturadb 1.0.0-preview.3")), "1.5.8/code-1", "chroma=1.5.8"},
		"Removed":           {after, "", ""},
		"OtherIncident":     {after, "1.5.8/code-2", ""},
		"NextIncident":      {unknown(after, "code-2", "code-1"), "1.5.8/code-1", ""},
		"ChangedToNewer":    {after, "1.5.9/code-1", ""},
		"ChangedToAhead":    {upgrading, "1.5.9/code-1", ""},
		"ChangedProduct":    {after, "1.0.0-preview.3/code-1", ""},
		"ChangedToNoNumber": {after, "latest/code-1", ""},
	} {
		if diff := cmp.Diff(tc.want, Readiness{}.With(tc.record.DeclaredReady(tc.value, Record{})).String()); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
		if got := (Readiness{}).With(tc.record.DeclaredReady(tc.value, after)).String(); got != "" {
			t.Errorf("%s: want no version once the PVC has the declaration, got %s", name, got)
		}
	}
}

func FuzzReadiness(f *testing.F) {
	f.Add("chroma=1.5.9:assumed,vecturadb=1.0.0-preview.3")
	f.Fuzz(func(t *testing.T, text string) {
		written := ReadinessIn(map[string]string{chroma.AnnotationDataReady: text}).String()
		if again := ReadinessIn(map[string]string{chroma.AnnotationDataReady: written}).String(); again != written {
			t.Errorf("%q is read as %q, and then as %q", text, written, again)
		}
	})
}

func TestPermissionLastsUntilServerIsReady(t *testing.T) {
	ready := func(r Record, text string) Record {
		v := version(t, text)
		return r.Raise(v).Opened(v).WithRecoveryImage("example.org/server:" + v.String())
	}
	ofChroma := ready(Record{PVCUID: "pvc", Schema: Schema}, "chroma 1.5.9")
	ofVecturaDB := ready(ofChroma, "vecturadb 1.0.0-preview.3")
	for name, tc := range map[string]struct {
		before     Record
		wanted     string
		permission compatibility.Overrides
	}{
		"Return":   {ofVecturaDB, "chroma 1.5.9", compatibility.Overrides{chroma.AnnotationAllowProductChange: "true"}},
		"Untested": {ofVecturaDB, "vecturadb 1.0.0-preview.9", compatibility.Overrides{chroma.AnnotationAllowUntestedUpgrade: "1.0.0-preview.9"}},
	} {
		request := Request{Wanted: version(t, tc.wanted), Readiness: Readiness{}.With(tc.before.NotAhead(true)...)}
		recorded := tc.before.RaiseWithPermission(request.Wanted)
		permitted := request
		permitted.Overrides = tc.permission
		got := []bool{
			tc.before.Judge(request).Allowed, recorded.Judge(request).Allowed, recorded.Judge(permitted).Allowed,
			ready(recorded, tc.wanted).Judge(request).Allowed,
		}
		if diff := cmp.Diff([]bool{false, false, true, true}, got); diff != "" {
			t.Errorf("%s: before, recorded, recorded with the permission, ready: -want, +got:\n%s", name, diff)
		}
	}
}
