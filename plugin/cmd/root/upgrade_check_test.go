package root_test

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const repository = "docker.io/chromadb/chroma:"

func TestCheckAndPlan(t *testing.T) {
	cases := map[string]struct{ state, image string }{
		"check/newer":           {"ready", repository + "1.5.10"},
		"check/same":            {"ready", repository + "1.5.9"},
		"check/older":           {"ready", repository + "1.5.8"},
		"check/older-format":    {"ready", repository + "1.4.1"},
		"check/vecturadb":       {"ready", "ghcr.io/vecturadb/vecturadb:1.0.0-preview.3"},
		"check/not-allowed":     {"ready", "example.org/chroma:1.5.9"},
		"check/without-version": {"ready", repository + "latest"},
		"check/incident":        {"incident", repository + "1.5.9"},
		"check/pvc-lost":        {"pvc-lost", repository + "1.5.9"},
		"check/claim-backed":    {"claim-backed", repository + "1.5.8"},
		"check/corrected-tag":   {"pull", repository + "1.5.9"},
		"plan/corrected-tag":    {"pull", repository + "1.5.9"},
		"plan/hibernated":       {"hibernated", repository + "1.5.10"},
		"plan/newer":            {"ready", repository + "1.5.10"},
		"plan/older":            {"ready", repository + "1.5.8"},
		"plan/same":             {"ready", repository + "1.5.9"},
		"plan/again":            {"allowed-downgrade", repository + "1.5.9"},
		"plan/claim-backed":     {"claim-backed", repository + "1.5.10"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if name != "check/newer" && name != "check/older" && name != "plan/newer" {
				skip.Below(t, level.Merge)
			}
			command, _, _ := strings.Cut(name, "/")
			server := fixture.Serve(t, fixture.Load(t, tc.state)...)
			got := fixture.Run(t, server, "", "upgrade", command, "demo", "-n", "default", "--image", tc.image)
			golden.Compare(t, "upgrade/"+name+".txt", got.String())
			if writes := server.Writes(); len(writes) > 0 {
				t.Errorf("the command writes nothing, and wrote %v", writes)
			}
			for _, request := range server.Requests() {
				if strings.HasSuffix(request, "/events") {
					t.Errorf("the command reads no events: %s", request)
				}
			}
		})
	}
}

func TestQuotaRefusesCheckAndPlan(t *testing.T) {
	limits := map[string]any{"limits.cpu": "1m"}
	server := fixture.Serve(t, append(fixture.Load(t, "ready"), &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "v1", "kind": "ResourceQuota", "metadata": map[string]any{"name": "cpu", "namespace": "default"},
		"spec": map[string]any{"hard": limits}, "status": map[string]any{"hard": limits, "used": limits},
	}})...)
	for _, command := range []string{"check", "plan"} {
		got := fixture.Run(t, server, "", "upgrade", command, "demo", "-n", "default", "--image", "1.5.10")
		if got.Code != exit.Refused || !strings.Contains(got.Out, "resourcequota/cpu") {
			t.Errorf("%s: want a refusal that names the quota, got:\n%s", command, got)
		}
	}
}

func TestVersionMeansCurrentRepository(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, command := range [][]string{{"check"}, {"plan"}, {"apply", "--check-registry=false", "--dry-run=client"}} {
		got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "ready")...), "",
			append([]string{"upgrade", command[0], "demo", "-n", "default", "--image", "1.5.10"}, command[1:]...)...)
		if !strings.Contains(got.Out+got.Err, repository+"1.5.10") || got.Code != exit.Fine {
			t.Errorf("%s: want %s1.5.10, got:\n%s", command[0], repository, got)
		}
	}
}

func TestAllowedImageHasNoFirstStep(t *testing.T) {
	got := answers(t, fixture.Run(t, fixture.Serve(t, fixture.Load(t, "ready")...), "", "upgrade", "check", "--image", "1.5.10", "-n", "default", "-o", "json"))
	if got.Items[0].Reason != "VersionAllowed" || !got.Items[0].Allowed {
		t.Errorf("want VersionAllowed, got %+v", got.Items[0])
	}
}

// After an upgrade that crashes, the last image that was ready is older than the data.
func TestRefusedImageIsNotRecommended(t *testing.T) {
	got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "crash-loop")...), "", "upgrade", "check", "demo", "-n", "default", "--image", repository+"1.5.9")
	if !strings.Contains(got.Out, "allow downgrade demo") || strings.Contains(got.Out, "upgrade apply") {
		t.Errorf("want only the command that allows the image, got:\n%s", got)
	}
}

func TestCheckOfDistributedChroma(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
	got := fixture.Run(t, server, "", "upgrade", "check", "demo", "-n", "default", "--image", repository+"1.5.9")
	golden.Compare(t, "upgrade/check/distributed.txt", got.String())
	if got.Code != exit.Usage || strings.Count(got.Err, "default/demo") != 1 || !strings.Contains(got.Err, "spec.distributed.version") {
		t.Errorf("want it named once, and its version, got:\n%s", got)
	}
}

// answers of a check as a program reads them.
func answers(t *testing.T, got fixture.Result) v1.UpgradeCheckList {
	t.Helper()
	var list v1.UpgradeCheckList
	if err := json.Unmarshal([]byte(got.Out), &list); err != nil {
		t.Fatalf("%v: %s", err, got)
	}
	return list
}

func TestCheckHasSameContentInJSON(t *testing.T) {
	for name, image := range map[string]string{"older": repository + "1.5.8", "newer": repository + "1.5.10"} {
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		golden.Compare(t, "upgrade/check/"+name+".json", fixture.Run(t, server, "", "upgrade", "check", "demo", "-n", "default", "--image", image, "-o", "json").Out)
	}
}

// inNamespace is the Chroma of the cluster once more, in another namespace.
func inNamespace(t *testing.T, objects []*unstructured.Unstructured, namespace string, change func(spec map[string]any)) *unstructured.Unstructured {
	t.Helper()
	for _, object := range objects {
		if object.GetKind() == "Chroma" {
			out := object.DeepCopy()
			out.SetNamespace(namespace)
			spec, _ := out.Object["spec"].(map[string]any)
			change(spec)
			return out
		}
	}
	t.Fatal("there is no Chroma")
	return nil
}

func TestFailedCheckDoesNotStopOthers(t *testing.T) {
	same := func(map[string]any) {}
	cases := map[string]struct {
		reason string
		change func(map[string]any)
		fault  fixture.Fault
		want   string
	}{
		"Forbidden": {
			reason: "A namespace that cannot be read.",
			change: same, fault: fixture.Forbid("/namespaces/other/persistentvolumeclaims"), want: `cannot get resource "persistentvolumeclaims"`,
		},
		"Broken": {reason: "A read that fails.", change: same, fault: fixture.Break("/namespaces/other/persistentvolumeclaims"), want: "etcd has no leader"},
		"Undecodable": {
			reason: "A spec that is of another version.", change: func(spec map[string]any) { spec["storage"] = "10Gi" }, want: "cannot read Chroma demo",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			objects := fixture.Load(t, "ready")
			server := fixture.Serve(t, append(objects, inNamespace(t, objects, "other", tc.change))...)
			server.Fault = tc.fault
			got := fixture.Run(t, server, "", "upgrade", "check", "-A", "--image", repository+"1.5.8")
			for _, want := range []string{"chroma:1.5.9   no        Downgrade", "other       demo   chroma:1.5.9   unknown"} {
				if !strings.Contains(got.Out, want) {
					t.Errorf("\n%s\nwant a row %q, got:\n%s", tc.reason, want, got)
				}
			}
			if got.Code != exit.Error || !strings.Contains(got.Err, "cannot check chroma other/demo: ") || !strings.Contains(got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, exit.Error, tc.want, got)
			}
			list := answers(t, fixture.Run(t, server, "", "upgrade", "check", "-A", "--image", repository+"1.5.9", "-o", "json"))
			if len(list.Items) != 2 || !list.Items[0].Allowed || list.Items[1].Allowed || !strings.Contains(list.Items[1].Error, tc.want) {
				t.Errorf("\n%s\nthe document says which is not known, got %+v", tc.reason, list.Items)
			}
		})
	}
}

const (
	header      = "apiVersion: chroma.chromadotnet.org/v1alpha1\nkind: Chroma\n"
	distributed = header + "metadata: {name: vectors, namespace: default}\nspec: {mode: distributed, distributed: {version: 1.5.9}}\n"
)

func TestCheckOfFiles(t *testing.T) {
	type verdict struct {
		allowed    bool
		reason, to string
	}
	demo := func(annotations, spec string) string {
		return header + "metadata: {name: demo, namespace: default, annotations: {" + annotations + "}}\nspec: {" + spec + "}\n"
	}
	const downgrade, format = `chroma.chromadotnet.org/allow-downgrade: "true"`, `chroma.chromadotnet.org/allow-format-downgrade: "1.4.1"`
	cases := map[string]struct {
		reason string
		state  string
		files  []string
		args   []string
		code   exit.Code
		want   map[string]verdict
		note   string
	}{
		"Image": {
			reason: "The image of the file counts.", files: []string{demo("", "image: '"+repository+"1.4.1'")}, code: exit.Refused,
			want: map[string]verdict{"demo": {false, "DowngradeChangesFormat", repository + "1.4.1"}},
		},
		"Annotations": {
			reason: "So do the annotations of the file, which come with the image in one request.",
			files:  []string{demo(downgrade+", "+format, "image: '"+repository+"1.4.1'")},
			want:   map[string]verdict{"demo": {true, "DowngradeAllowed", repository + "1.4.1"}},
		},
		"Claim": {
			reason: "Behind a claim they count too: Crossplane copies them.", state: "claim-backed", files: []string{demo(downgrade, "image: '"+repository+"1.5.8'")},
			want: map[string]verdict{"demo": {true, "DowngradeAllowed", repository + "1.5.8"}},
		},
		"Product": {
			reason: "So does the product of the file.", files: []string{demo("", "product: vecturadb, image: '"+repository+"1.5.9'")},
			code: exit.Refused, want: map[string]verdict{"demo": {false, "ProductMismatch", repository + "1.5.9"}},
		},
		"NoImage": {
			reason: "A file without an image asks for the default that the Chroma keeps.",
			files:  []string{demo("", "storage: {size: 10Gi}")}, want: map[string]verdict{"demo": {true, "NotBlocked", repository + "1.5.9"}},
		},
		"New": {
			reason: "One that is not there yet has no data.", files: []string{header + "metadata: {name: next}\nspec: {storage: {size: 1Gi}}\n"},
			want: map[string]verdict{"next": {true, "NotBlocked", repository + "1.5.9"}},
		},
		"Flag": {
			reason: "The flag goes before the files.", files: []string{demo("", "image: '"+repository+"1.5.9'")}, args: []string{"--image", repository + "1.5.8"},
			code: exit.Refused, want: map[string]verdict{"demo": {false, "Downgrade", repository + "1.5.8"}},
		},
		"Distributed": {
			reason: "A distributed Chroma in the folder is left out, and the others are checked.",
			files:  []string{distributed, demo("", "image: '"+repository+"1.5.9'")},
			want:   map[string]verdict{"demo": {true, "NotBlocked", repository + "1.5.9"}}, note: "default/vectors is not checked",
		},
		"OnlyThat": {
			reason: "A folder of distributed ones has nothing to check, which is no error.",
			files:  []string{distributed}, want: map[string]verdict{}, note: "default/vectors is not checked",
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			state := "ready"
			if tc.state != "" {
				state = tc.state
			}
			server := fixture.Serve(t, fixture.Load(t, state)...)
			folder := t.TempDir()
			for i, text := range tc.files {
				if err := os.WriteFile(filepath.Join(folder, string(rune('a'+i))+".yaml"), []byte(text), 0o600); err != nil {
					t.Fatal(err)
				}
			}
			args := append([]string{"upgrade", "check", "-n", "default", "-f", folder}, tc.args...)
			text := fixture.Run(t, server, "", args...)
			if text.Code != tc.code || !strings.Contains(text.Err, tc.note) {
				t.Errorf("\n%s\nwant exit code %d and the note %q, got:\n%s", tc.reason, tc.code, tc.note, text)
			}
			list := answers(t, fixture.Run(t, server, "", append(args, "-o", "json")...))
			got := map[string]verdict{}
			for _, item := range list.Items {
				got[item.Name] = verdict{item.Allowed, item.Reason, item.To}
			}
			if diff := cmp.Diff(tc.want, got, cmp.AllowUnexported(verdict{})); diff != "" {
				t.Errorf("\n%s\nverdicts: -want, +got:\n%s\n%s", tc.reason, diff, text)
			}
			if tc.note != "" && !slices.ContainsFunc(list.Notes, func(note string) bool { return strings.Contains(note, tc.note) }) {
				t.Errorf("\n%s\nwant the note %q in the document, got %v", tc.reason, tc.note, list.Notes)
			}
			if changes := server.Changes(); len(changes) > 0 {
				t.Errorf("a check changes nothing, and wrote %v", changes)
			}
		})
	}
}

func TestCheckOfManyAsATable(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	golden.Compare(t, "upgrade/check/table.txt", fixture.Run(t, server, "", "upgrade", "check", "-A", "--image", repository+"1.5.8").String())
	file := header + "metadata: {name: demo, namespace: default}\nspec: {image: '" + repository + "1.4.1', storage: {size: 10Gi}}\n"
	golden.Compare(t, "upgrade/check/distributed-table.txt",
		fixture.Run(t, fixture.Serve(t, fixture.Load(t, "distributed-ready")...), "", "upgrade", "check", "-A", "--image", repository+"1.5.8").String())
	golden.Compare(t, "upgrade/check/file.txt", fixture.Run(t, server, file, "upgrade", "check", "-f", "-").String())
}

func TestCommonNoteIsWrittenOnce(t *testing.T) {
	objects := fixture.Load(t, "ready")
	for _, namespace := range []string{"b", "c"} {
		objects = append(objects, inNamespace(t, objects, namespace, func(map[string]any) {}))
	}
	server := fixture.Serve(t, objects...)
	server.Fault = fixture.Forbid("/compositionrevisions/")
	got := fixture.Run(t, server, "", "upgrade", "check", "-A", "--image", repository+"1.5.8")
	if count := strings.Count(got.Err, "assumes the default settings"); count != 1 {
		t.Errorf("want one note for all three, got %d:\n%s", count, got)
	}
}

// The simulated kubelet starts every image. The plan has to know that the real one could not.
func TestPlanKnowsFailingImage(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, state := range []string{"crash-loop", "pull"} {
		got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, state)...), "", "upgrade", "plan", "demo", "-n", "default", "--image", "1.5.9")
		if strings.Contains(got.Out, "DowngradeChangesFormat") {
			t.Errorf("%s: data that 1.5.10 has never opened needs no second permission, got:\n%s", state, got)
		}
	}
}

func TestPVCSizeBlocksNoImage(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, command := range []string{"check", "plan"} {
		for _, version := range []string{"1.5.9", "1.5.10"} {
			got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "not-shrunk")...), "", "upgrade", command, "demo", "-n", "default", "--image", version)
			if got.Code != exit.Fine {
				t.Errorf("%s %s: the image is allowed, got:\n%s", command, version, got)
			}
		}
	}
}

func TestPlanWithTrace(t *testing.T) {
	got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "ready")...), "", "upgrade", "plan", "demo", "-n", "default", "--image", "1.5.10", "--trace")
	golden.Compare(t, "upgrade/plan/trace.txt", got.String())
	if plan, steps := strings.Index(got.Out, "There is no server for"), strings.Index(got.Out, "reconciliation 1 of"); plan < 0 || steps < plan {
		t.Errorf("want the plan and then each reconciliation, got:\n%s", got)
	}
}

func TestPlanAsADocument(t *testing.T) {
	skip.Below(t, level.Merge)
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	got := fixture.Run(t, server, "", "upgrade", "plan", "demo", "-n", "default", "--image", repository+"1.5.10", "-o", "yaml")
	golden.Compare(t, "upgrade/plan/newer.yaml", got.Out)
	got = fixture.Run(t, server, "", "upgrade", "plan", "demo", "-n", "default", "--image", repository+"1.5.8", "-o", "json")
	var plan v1.UpgradePlan
	if err := json.Unmarshal([]byte(got.Out), &plan); err != nil {
		t.Fatalf("%v: %s", err, got)
	}
	if got.Code != exit.Refused || plan.Refused != "Downgrade" || plan.Replaced {
		t.Errorf("the document says that it is refused, and so does the exit code: %s", got)
	}
}

func TestWayBackRestoresWithOldImage(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, command := range []string{"check", "plan", "apply --check-registry=false --dry-run client"} {
		got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "backup")...), "", strings.Fields("upgrade "+command+" demo --image 1.5.10")...)
		containing(t, got.Shown, "set spec.image to", "kubectl chroma restore ID --into demo --replace -n default")
	}
}
