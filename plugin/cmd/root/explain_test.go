package root_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestExplain(t *testing.T) {
	cases := map[string]struct {
		reason string
		state  string
		args   []string
		code   exit.Code
		want   []string
	}{
		"Reason": {
			reason: "A reason needs no cluster.", args: []string{"DowngradeChangesFormat"}, want: []string{"Downgrade refused", "kubectl chroma allow format-downgrade"},
		},
		"LowerCase": {
			reason: "Reasons are found in lower case too, if no object has the name.",
			state:  "ready", args: []string{"downgrade"}, want: []string{"kubectl chroma allow downgrade"},
		},
		"Unknown": {reason: "An unknown reason is a usage error that names those near it.", args: []string{"PVCLoss"}, code: exit.Usage, want: []string{"PVCLost"}},
		"Condition": {
			reason: "The type of a condition has its reasons.", args: []string{"UpgradeBlocked"}, want: []string{"refuses or delays a change", "DowngradeChangesFormat"},
		},
		"Crossplane": {reason: "Users ask about Crossplane's conditions too.", args: []string{"Ready"}, want: []string{"Crossplane sets this condition"}},
		"Both": {
			reason: "Completed is a reason and the type of a condition.",
			args:   []string{"Completed"}, want: []string{"exited with code 0", "deployed every ValdRelease"},
		},
		"Object": {
			reason: "The reasons that a Chroma has are explained with their messages.",
			state:  "pvc-lost", args: []string{"demo"}, want: []string{"PVCLost", "    kubectl chroma volume accept demo -n default --new\n"},
		},
		"Good": {reason: "Conditions without a problem are one line.", state: "ready", args: []string{"demo"}, want: []string{"Good: "}},
		"Fresh": {
			reason: "A Chroma without conditions has nothing to explain.",
			state:  "no-status", args: []string{"demo"}, code: exit.Error, want: []string{"no conditions", "kubectl describe chroma demo -n default"},
		},
		"Empty": {reason: "Nothing is neither a reason nor a name.", args: []string{""}, code: exit.Usage, want: []string{"name a reason"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var server *fixture.Server
			args := append([]string{"explain"}, tc.args...)
			if tc.state != "" {
				server = fixture.Serve(t, fixture.Load(t, tc.state)...)
				args = append(args, "-n", "default")
			}
			got := fixture.Run(t, server, "", args...)
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(got.Out+got.Err, want) {
					t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, tc.code, want, got)
				}
			}
		})
	}
}

// A distributed Chroma has a version instead of an image.
func TestFixesMatchMode(t *testing.T) {
	skip.Below(t, level.Merge)
	for state, single := range map[string]bool{"crash-loop": true, "distributed-sysdb": false} {
		objects := fixture.Load(t, state)
		for _, object := range objects {
			if object.GetKind() == "Chroma" {
				_ = unstructured.SetNestedSlice(object.Object,
					[]any{map[string]any{"type": "ServerReady", "status": "False", "reason": "CrashLoopBackOff", "message": "It exits."}}, "status", "conditions")
			}
		}
		got := fixture.Run(t, fixture.Serve(t, objects...), "", "explain", "demo", "-n", "default")
		if strings.Contains(got.Out, "upgrade apply demo") != single || strings.Contains(got.Out, "kubectl logs <pod>") {
			t.Errorf("%s: want only the fixes for this mode, got:\n%s", state, got)
		}
	}
}

func TestExplainCountsCommandInMessageAsFix(t *testing.T) {
	const otherBackups = "To restore another one: kubectl chroma restore latest --of old --into demo -n default"
	for message, wantsNothing := range map[string]bool{"The repository is new.": true, otherBackups: false} {
		objects := fixture.Load(t, "distributed-sysdb") // The plugin takes these conditions as they are.
		for _, object := range objects {
			if object.GetKind() == "Chroma" {
				condition := map[string]any{"type": "DataRestored", "status": "True", "reason": "StartedEmpty", "message": message}
				_ = unstructured.SetNestedSlice(object.Object, []any{condition}, "status", "conditions")
			}
		}
		got := fixture.Run(t, fixture.Serve(t, objects...), "", "explain", "demo", "-n", "default")
		if !strings.Contains(got.Out, "StartedEmpty") || strings.Contains(got.Out, "Nothing needs to be done") != wantsNothing {
			t.Errorf("%s: want no fix: %t, got:\n%s", message, wantsNothing, got)
		}
	}
}

func TestSharedReasonIsExplainedOnce(t *testing.T) {
	got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, "vald-manager-crashes")...), "", "explain", "vor/demo", "-n", "default")
	for _, want := range []string{"The phase is complete.", "WaitingClusterCreate: ", "WaitingCreateVrs: ", "Completed: "} {
		if strings.Count(got.Out, want) != 1 {
			t.Errorf("want %q once, got:\n%s", want, got)
		}
	}
}

// TestVorExplainsCause: the conditions of a ValdOperatorRelease always have the reason Failed.
func TestVorExplainsCause(t *testing.T) {
	skip.Below(t, level.Merge)
	cases := map[string][]string{
		"vald-conflict":           {"NameConflict", "kubectl get valdrelease/default-blue -n default -o yaml"},
		"vald-not-deployed":       {"ReleaseFailed", "ValdRelease default-blue", "kubectl get valdrelease default-blue -n default -o yaml"},
		"vald-no-node":            {"NoNodeWithLabels", "Pod vald-agent-0 needs: namespace=default type=general"},
		"vald-no-class":           {"NoSuchStorageClass", "StorageClass fast"},
		"vald-manager-crashes":    {"ValdPodFailing", "kubectl logs vald-manager-index-0 -c vald-manager-index"},
		"vald-held-dimension":     {"dimension from 768 to 256", "kubectl chroma allow change vor/demo"},
		"vald-outdated":           {"StatefulSet of ValdRelease default-blue", "kubectl delete statefulset vald-agent"},
		"vald-operator-forbidden": {"HelmOperatorForbidden", "valdreleases/finalizers"},
		"vald-switch":             {"SwitchUnconfirmed", "cannot see whether the new Vald has all vectors"},
	}
	for state, want := range cases {
		got := fixture.Run(t, fixture.Serve(t, fixture.Load(t, state)...), "", "explain", "vor/demo", "-n", "default")
		if strings.Contains(got.Out, "<") || strings.Contains(got.Out, "VERSION") {
			t.Errorf("%s: want no placeholder, got:\n%s", state, got)
		}
		for _, text := range want {
			if !strings.Contains(strings.Join(strings.Fields(got.Out), " "), text) {
				t.Errorf("%s: want %q, got:\n%s", state, text, got)
			}
		}
	}
}

func TestExplainPrintsNoInternals(t *testing.T) {
	for _, entry := range finding.Table() {
		got := fixture.Run(t, nil, "", "explain", string(entry.Reason))
		if internal := regexp.MustCompile(`<[a-z/-]+>`).FindString(got.Out); internal != "" || got.Code != exit.Fine {
			t.Errorf("%s: want words instead of %q in plugin/cmd/explain/general.go, got:\n%s", entry.Reason, internal, got)
		}
		commands := regexp.MustCompile(`(?m)^ +kubectl .*$`).FindAllString(got.Out, -1)
		if slices.Sort(commands); len(slices.Compact(slices.Clone(commands))) < len(commands) {
			t.Errorf("%s: want each command once, got:\n%s", entry.Reason, got)
		}
	}
}

func TestExplainKnowsNamesInDocs(t *testing.T) {
	// These look like reasons: kinds, values of fields, names in code, and errors of Chroma.
	other := regexp.MustCompile(`^(Test|Benchmark|ReadWrite)|(Client|Config|Name|DocumentStore|(Connection|Forbidden|RateLimit|SizeExceeded)Error)$|` +
		`^(VectorStore|LargeCollection|DaemonSet|StatefulSet|StorageClass|NodePort|LoadBalancer|` +
		`GitOps|CompositeResourceDefinition|Vald(Operator)?Releases?|MemberLists?|IfNotPresent|CrossNamespacePodAffinity|` +
		`OwnerReferencesPermissionEnforcement|RoleLedger|AllowFrom|OtherPolicies|UnknownClients|ColumnNotFound|NotFound)$`)
	names := regexp.MustCompile("(?m)(?:`|^#+ |alert: )([A-Z]+[a-z]+(?:[A-Z][a-z]+)+)(?:`|$)")
	pages, err := filepath.Glob(docs + "/../*/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("cannot find the pages: %v", err)
	}
	pageOf := map[string]string{}
	for _, page := range append(pages, "../../../examples/monitoring/alerts.yaml") {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		// These pages name Go types.
		if strings.Contains(page, "/development/") || slices.Contains([]string{"fields.md", "output.md"}, filepath.Base(page)) {
			continue
		}
		for _, match := range names.FindAllStringSubmatch(string(text), -1) {
			if !other.MatchString(match[1]) {
				pageOf[match[1]] = page
			}
		}
	}
	for name, page := range pageOf {
		if got := fixture.Run(t, nil, "", "explain", name); got.Code != exit.Fine || !strings.Contains(got.Out, "Meaning") {
			t.Errorf("%s names %s: add it to plugin/cmd/explain/others.go, or here if it is no reason and no alert. Got:\n%s", page, name, got)
		}
	}
}

func TestExplainDoesNotTakeFrontendForStore(t *testing.T) {
	for reason, want := range map[string]bool{"CheckPassed": false, "BucketNotFound": false, "GatewayStopping": true} {
		server := fixture.Serve(t, fixture.Load(t, "distributed-ready")...)
		condition := "type: " + string(finding.Lookup(finding.Reason(reason)).Conditions[0]) + ", reason: " + reason
		set("Chroma", "demo", `{status: {conditions: [{status: "False", `+condition+`}]}}`)(server)
		got := fixture.Run(t, server, "", "explain", "demo", "-n", "default")
		containing(t, got.Out, reason)
		if strings.Contains(got.Out, "rust-frontend-service") != want {
			t.Errorf("%s: want the name of the frontend: %t, got:\n%s", reason, want, got)
		}
	}
}
