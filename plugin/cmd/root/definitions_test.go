package root_test

import (
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/validation/field"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	manifests "github.com/function-chroma/function-chroma/package/cluster"
	"github.com/function-chroma/function-chroma/test/support/fakeapi"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// xrd of a kind in its second generation, whose revision is named current. applied has the generation of each true condition.
func xrd(t *testing.T, kind schema.GroupVersionKind, applied map[string]int64) *unstructured.Unstructured {
	t.Helper()
	claim := ""
	if kind == cluster.XChroma() {
		claim = "claimNames: {kind: Chroma, plural: chromas}, scope: LegacyCluster,"
	}
	objects, err := manifests.Objects(fmt.Appendf(nil, `
apiVersion: apiextensions.crossplane.io/v2
kind: CompositeResourceDefinition
metadata: {name: %[1]ss.%[2]s, generation: 2, ownerReferences: [{name: current, controller: true}]}
spec: {%[4]s group: %[2]s, names: {kind: %[3]s, plural: %[1]ss}, versions: [{name: v1, referenceable: true, schema: {openAPIV3Schema: {type: object}}}]}
`, strings.ToLower(kind.Kind), kind.Group, kind.Kind, claim))
	if err != nil {
		t.Fatal(err)
	}
	conditions := []any{}
	for name, generation := range applied {
		conditions = append(conditions, map[string]any{"type": name, "status": "True", "observedGeneration": generation})
	}
	objects[0].Object["status"] = map[string]any{"conditions": conditions}
	return objects[0]
}

// failing requests whose path contains a text.
func failing(part string, err apierrors.APIStatus) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		if !strings.Contains(r.URL.Path, part) {
			return false
		}
		fakeapi.Fail(w, err)
		return true
	}
}

// tooExpensive is the answer about a CRD whose name begins with a plural. test/apiserver gets it from a real API server.
func tooExpensive(plural string) fixture.Fault {
	var causes field.ErrorList
	for _, name := range []string{"a", "b", "c"} {
		causes = append(causes, field.Forbidden(field.NewPath("spec", name), "estimated rule cost exceeds budget"))
	}
	return failing("/customresourcedefinitions/"+plural, apierrors.NewInvalid(cluster.CustomResourceDefinition().GroupKind(), plural, causes))
}

func flattened(got fixture.Result) string { return strings.Join(strings.Fields(got.Out+got.Err), " ") }

func TestInstallShowsRefusedDefinition(t *testing.T) {
	skip.Below(t, level.Merge)
	const refusal = "the API server refuses the CRD chromas.chroma.chromadotnet.org: spec.a: Forbidden: estimated rule cost exceeds budget; " +
		"spec.b: Forbidden: estimated rule cost exceeds budget; and 1 more. Install another version"
	const timeout, ready = "timed out waiting for the definition chromas.chroma.chromadotnet.org", "is ready"
	upgraded := func() *unstructured.Unstructured { return xrd(t, cluster.Chroma(), map[string]int64{"Established": 1}) }
	earlier := upgraded()
	earlier.SetOwnerReferences([]metav1.OwnerReference{{Name: "refused", Controller: new(true)}, {Name: "current"}})
	denial := apierrors.NewInvalid(cluster.CustomResourceDefinition().GroupKind(), "chromas", nil)
	denial.ErrStatus.Details.Causes = []metav1.StatusCause{{Message: "only Crossplane may change CRDs"}}
	cases := map[string]struct {
		reason string
		xrd    *unstructured.Unstructured
		fault  fixture.Fault
		code   exit.Code
		want   string
	}{
		"New":     {"The kind will never exist.", xrd(t, cluster.Chroma(), nil), tooExpensive("chromas"), exit.Refused, refusal},
		"Upgrade": {"The previous CRD stays established.", upgraded(), tooExpensive("chromas"), exit.Refused, refusal},
		"Vald": {
			"Each definition counts.", xrd(t, cluster.ValdOperatorRelease(), nil), tooExpensive("vald"),
			exit.Refused, "kubectl describe xrd valdoperatorreleases.vald.vdaas.org",
		},
		"Composite": {
			"With claims, there are two CRDs.", xrd(t, cluster.XChroma(), map[string]int64{"Offered": 2}),
			tooExpensive("xchromas"), exit.Refused, "refuses the CRD xchromas.",
		},
		"Claim": {
			"With claims, there are two CRDs.", xrd(t, cluster.XChroma(), map[string]int64{"Established": 2, "Offered": 1}),
			tooExpensive("chromas"), exit.Refused, refusal,
		},
		"Applied": {
			"Crossplane has succeeded, so no dry run is needed.",
			xrd(t, cluster.Chroma(), map[string]int64{"Established": 2}), tooExpensive("chromas"), exit.Fine, ready,
		},
		"NoGeneration": {"An older Crossplane has written the condition.", xrd(t, cluster.Chroma(), map[string]int64{"Established": 0}), nil, exit.Fine, ready},
		"Accepted":     {"The new fields do not exist before Crossplane has applied the CRD.", upgraded(), nil, exit.TimedOut, timeout + "."},
		"Earlier":      {"The definition of a refused version is about to be replaced.", earlier, tooExpensive("chromas"), exit.TimedOut, timeout + "."},
		"Policy": {
			"A policy may refuse only this user.", upgraded(), failing("/customresourcedefinitions/chromas", denial), exit.TimedOut, timeout + " (its dry run failed",
		},
		"NoDryRun": {
			"Crossplane has more permissions.", upgraded(), fixture.Forbid("/customresourcedefinitions/chromas"), exit.TimedOut, timeout + " (its dry run failed",
		},
		"Unreadable": {
			"Earlier releases needed no such permission.", upgraded(), fixture.Forbid("/compositeresourcedefinitions"),
			exit.Fine, "note: the definitions are not checked",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			packages := healthyPackages("v0.1.0")
			packages[1].Object["status"].(map[string]any)["currentRevision"] = "current"
			server := fixture.Serve(t, append(packages, tc.xrd)...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", "install", "--apply", "--yes", "--version", "v0.1.0", "--timeout=5s")
			if got.Code != tc.code || !strings.Contains(flattened(got), tc.want) || got.Code == exit.Refused && got.Took > 0 {
				t.Errorf("\n%s\nwant exit code %d and %q, got after %s:\n%s", tc.reason, tc.code, tc.want, got.Took, got)
			}
			tries := slices.DeleteFunc(server.Writes(), func(write fixture.Write) bool { return !strings.Contains(write.Path, "chromadotnet") })
			if len(tries) > 1 || len(tries) == 1 && !tries[0].Dry() {
				t.Errorf("want at most one dry run that succeeds, got %v", tries)
			}
		})
	}
}

func TestCheckShowsRefusedDefinition(t *testing.T) {
	const missing, refusal = "failed Definitions the kind Chroma does not exist: ", "the API server refuses the CRD chromas.chroma.chromadotnet.org: " +
		"spec.a: Forbidden: estimated"
	const unapplied = "Crossplane has not applied the definition chromas.chroma.chromadotnet.org, and its dry run failed"
	noKind := failing("/apis/chroma.chromadotnet.org/", apierrors.NewNotFound(schema.GroupResource{}, ""))
	noDryRun, unreadable := fixture.Forbid("/customresourcedefinitions"), fixture.Forbid("/compositeresourcedefinitions")
	cases := map[string]struct {
		reason string
		// applied is the generation that Crossplane has applied, of 2. 0: there is no definition.
		applied int64
		faults  []fixture.Fault
		code    exit.Code
		want    string
	}{
		"Applied":          {"Nothing is refused.", 2, nil, exit.Fine, "passed Definitions"},
		"Upgrade":          {"The previous CRD stays established.", 1, []fixture.Fault{tooExpensive("chromas")}, exit.Unhealthy, "failed Definitions " + refusal},
		"Accepted":         {"Crossplane may be about to apply it.", 1, nil, exit.Fine, "warning Definitions Crossplane has not applied"},
		"NoDryRun":         {"Few users may change CRDs.", 1, []fixture.Fault{noDryRun}, exit.Fine, "warning Definitions " + unapplied},
		"Unreadable":       {"Few users may read XRDs.", 1, []fixture.Fault{unreadable}, exit.Fine, "skipped Definitions cannot read"},
		"NoKind":           {"No Chroma can be read.", 1, []fixture.Fault{noKind, tooExpensive("chromas")}, exit.Unhealthy, missing + refusal},
		"NoKindNoDryRun":   {"The cause is unknown.", 1, []fixture.Fault{noKind, noDryRun}, exit.Unhealthy, missing + unapplied},
		"NoKindUnreadable": {"The cause is unknown.", 1, []fixture.Fault{noKind, unreadable}, exit.Unhealthy, missing + "an administrator has to"},
		"NotInstalled":     {"Nothing was refused.", 0, []fixture.Fault{noKind}, exit.Unhealthy, missing + "function-chroma is not installed"},
	}
	const file = "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\nmetadata: {name: next}\nspec: {storage: {size: 1Gi}}\n"
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			for _, argument := range []string{"demo", "--filename=-"} {
				server := fixture.Serve(t, fixture.Load(t, "ready")...)
				if tc.applied > 0 {
					server.Add(xrd(t, cluster.Chroma(), map[string]int64{"Established": tc.applied}))
				}
				server.Fault = func(w http.ResponseWriter, r *http.Request) bool {
					return slices.ContainsFunc(tc.faults, func(fault fixture.Fault) bool { return fault(w, r) }) ||
						strings.HasSuffix(r.URL.Path, "/subjectaccessreviews") && (&world{}).fault(w, r)
				}
				got := fixture.Run(t, server, file, "check", argument, "-n", "default", "--write=false")
				if got.Code != tc.code || !strings.Contains(flattened(got), tc.want) {
					t.Errorf("\n%s\ncheck %s: want exit code %d and %q, got:\n%s", tc.reason, argument, tc.code, tc.want, got)
				}
				if requests := beyond(t, "check", server.Requests()); len(requests) > 0 {
					t.Errorf("the table of permissions does not name %q", requests)
				}
			}
		})
	}
}

func TestInstallLeavesDefinitionOfMemberLists(t *testing.T) {
	const name = "memberlists.chroma.cluster"
	other := &unstructured.Unstructured{}
	other.SetGroupVersionKind(cluster.CustomResourceDefinition())
	other.SetName(name)
	unreadable := func(write fixture.Fault) fixture.Fault {
		return func(w http.ResponseWriter, r *http.Request) bool {
			return r.Method == http.MethodGet && fixture.Forbid(name)(w, r) || write != nil && write(w, r)
		}
	}
	conflict := failing(name, apierrors.NewConflict(schema.GroupResource{}, name, errors.New("conflict with helm")))
	for reason, tc := range map[string]struct {
		objects []*unstructured.Unstructured
		fault   fixture.Fault
		want    string
		writes  []string
	}{
		"Missing":           {nil, nil, "applied", []string{"fieldManager=kubectl-chroma&force=false"}},
		"Exists":            {[]*unstructured.Unstructured{other}, nil, "exists, and is unchanged", nil},
		"MissingUnreadable": {nil, unreadable(nil), "applied", []string{"fieldManager=kubectl-chroma&force=false"}},
		"ExistsUnreadable":  {[]*unstructured.Unstructured{other}, unreadable(conflict), "exists, and is unchanged", nil},
	} {
		server := fixture.Serve(t, tc.objects...)
		server.Fault = tc.fault
		got := fixture.Run(t, server, "", "install", "--apply", "--yes")
		if got.Code != exit.Fine || !strings.Contains(got.Out, name+" "+tc.want) {
			t.Errorf("%s: want %q, got:\n%s", reason, tc.want, got)
		}
		var writes []string
		for _, write := range server.Writes() {
			if strings.HasSuffix(write.Path, name) {
				writes = append(writes, write.Query)
			}
		}
		if diff := cmp.Diff(tc.writes, writes); diff != "" {
			t.Errorf("%s: -want writes, +got:\n%s", reason, diff)
		}
	}
}
