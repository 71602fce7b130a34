package root_test

import (
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestRestoreReplacesLostPVC(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRestoring(t, "pvc-lost")
	r.run(intoDemo, exit.Usage, "", "backup 1a2b3c4d, which has 5,000 records", "after 2026-01-01T01:00:05Z are lost")
	r.run("restore cccc --into demo", exit.Usage, "", "Warning: the backup lacks", "Writes during that backup can be lost")
	r.run("restore ffff --into demo --yes", exit.Refused, "", "0 backups")
	r.run(intoDemo+"--collection a --yes", exit.Refused, "", "needs a whole backup")
	good := r.fill
	r.fill = ending{code: 1, message: "connection refused"}
	r.run(intoDemo+"--yes", exit.Unhealthy, "chromas", "keeps trying")
	r.run("restore aaaa --into demo --yes", exit.Unhealthy, "chromas", "keeps trying")
	r.wantTold("--snapshot=aaaa", true)
	r.fill = good
	r.run("restore aaaa --into demo", exit.Fine, "", "runs already", good.message)
}

// onNode is a PersistentVolume for the PVC of demo.
func onNode(pvc *unstructured.Unstructured, node string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolume, metadata: {name: %s}, spec: {claimRef: {uid: %q}, `+
		`persistentVolumeReclaimPolicy: Delete, nodeAffinity: {required: {nodeSelectorTerms: [{matchFields: `+
		`[{key: metadata.name, operator: In, values: [%s]}]}]}}}}`, live.Text(pvc, "spec", "volumeName"), pvc.GetUID(), node)
}

// stranded has a server that cannot start on its first PVC, whose volume is on the Node far.
func stranded(t *testing.T) *restoring {
	t.Helper()
	r := newRestoring(t, "backup")
	r.CatchUp()
	pvc := r.Get(cluster.PersistentVolumeClaim(), "default", "demo-1")
	r.SetUnschedulable(true)
	err := errors.Join(r.Apply(parsed(onNode(pvc, "far"))), r.Delete(cluster.Pod(), "default", "demo-1", "Background"))
	if err != nil {
		t.Fatal(err)
	}
	r.Advance(2 * time.Minute)
	r.EachSecond = func() { r.SetUnschedulable(r.Store().ByUID(pvc.GetUID()) != nil) }
	return r
}

func TestRestoreKeepsStrandedVolume(t *testing.T) {
	skip.Below(t, level.Merge)
	const line = intoDemo + "--yes"
	r := stranded(t)
	r.run(intoDemo, exit.Usage, "", "deletes PVC demo-1", "stays with its data")
	r.fault = fixture.Forbid("/persistentvolumes/")
	r.run(line, exit.Refused, "", "administrator", "restore latest --into demo -n default --replace")
	r.fault = fixture.Writing(fixture.Forbid("/persistentvolumes/"))
	r.run(line, exit.Refused, "", "kubectl patch pv pvc-")
	r.fault = fixture.Writing(func(w http.ResponseWriter, request *http.Request) bool { // A webhook undoes the patch.
		if !strings.Contains(request.URL.Path, "/persistentvolumes/") {
			return false
		}
		w.Header().Set("Content-Type", "application/json")
		_, _ = io.WriteString(w, `{"apiVersion":"v1","kind":"PersistentVolume"}`)
		return true
	})
	r.run(line, exit.Refused, "", "still not Retain")

	// Each run gets one step further.
	r.fault = fixture.Writing(fixture.Forbid("/chromas/"))
	r.run(line, exit.Error, "persistentvolumes")
	r.fault = nil
	r.SetCrossplaneDown(true)
	r.run(line+" --timeout 5s", exit.TimedOut, "chromas", "to accept the request")
	r.SetCrossplaneDown(false)
	r.fault = fixture.Writing(fixture.Forbid("/persistentvolumeclaims/"))
	r.run(line, exit.Error, "", "run the same command")
	r.fault = nil
	r.run(line+" --timeout 500ms", exit.TimedOut, "persistentvolumeclaims")
	r.run(intoDemo, exit.Fine, "", "Restored the files.")
	r.wantTold("1a2b3c4d5e6f", true)
}

func TestRestoreKeepsPVCIfNodeReturns(t *testing.T) {
	skip.Below(t, level.Merge)
	r := stranded(t)
	r.EachSecond = func() { _ = r.Apply(parsed(`{apiVersion: v1, kind: Node, metadata: {name: far}}`)) }
	r.run(intoDemo+"--yes", exit.Refused, "persistentvolumes chromas", "no longer seems lost")
	r.run(intoDemo+"--yes", exit.Refused, "", "no longer seems lost")
	r.run("restore --cancel --into demo", exit.Fine, "chromas")
}

func TestOnlyLostVolumeIsReplaced(t *testing.T) {
	const kept, replaced = "chromas", "persistentvolumes chromas persistentvolumeclaims"
	node := func(taints string) func(*fixture.Server) {
		return with(`{apiVersion: v1, kind: Node, metadata: {name: far}, spec: {taints: [` + taints + `]}}`)
	}
	objects := fixture.Load(t, "backup")
	pvc := objects[slices.IndexFunc(objects, func(o *unstructured.Unstructured) bool {
		return o.GroupVersionKind() == cluster.PersistentVolumeClaim()
	})]
	ofPVC := func(fields string) func(*fixture.Server) { return set("PersistentVolumeClaim", "demo-1", fields) }
	ofPV := func(fields string) func(*fixture.Server) {
		return set("PersistentVolume", live.Text(pvc, "spec", "volumeName"), fields)
	}
	onlyWith := func(label string) func(*fixture.Server) {
		return ofPV(`{spec: {nodeAffinity: {required: {nodeSelectorTerms: [{matchExpressions: [{key: ` + label + `, operator: In, values: [a]}]}]}}}}`)
	}
	lost := ofPVC(`{status: {phase: Lost}}`)
	for name, tc := range map[string]struct {
		before func(*fixture.Server)
		want   string
	}{
		"DeletedNode":  {nil, replaced},
		"OutOfService": {node(`{key: node.kubernetes.io/out-of-service}`), replaced},
		"NotReady":     {node(`{key: node.kubernetes.io/unreachable}`), kept},
		"AnyNode":      {ofPV(`{spec: {nodeAffinity: null}}`), kept},
		"EmptyZone":    {onlyWith("topology.kubernetes.io/zone"), kept},
		"EmptyPool":    {onlyWith("karpenter.sh/nodepool"), kept},
		"Hostname":     {onlyWith("kubernetes.io/hostname"), replaced},
		"LocalDriver":  {onlyWith("topology.topolvm.io/node"), replaced},
		"PhaseLost":    {inTurn(lost, node("")), replaced},
		"VolumeGone":   {inTurn(lost, ofPV(`{metadata: {name: other}}`)), "chromas persistentvolumeclaims"},
		"OthersVolume": {inTurn(lost, ofPV(`{spec: {claimRef: {uid: other}}}`)), "chromas persistentvolumeclaims"},
		"StillServes":  {inTurn(lost, set("Pod", "demo-1", `{status: {conditions: [{type: Ready, status: "True"}]}}`)), kept},
		"ForeignPVC":   {inTurn(lost, ofPVC(`{metadata: {uid: other}}`)), ""},
		"NoBackup":     {set("Chroma", "demo", `{status: {backup: null}}`), ""},
	} {
		server := fixture.Serve(t, fixture.Load(t, "backup")...)
		inTurn(with(onNode(pvc, "far")), set("Pod", "demo-1", `{status: null}`),
			set("Chroma", "demo", `{status: {backup: `+result+`}}`), tc.before)(server)
		got := fixture.Run(t, server, "", strings.Fields(intoDemo+"--dry-run server")...)
		var tried []string
		for _, write := range server.Writes() {
			tried = append(tried, asked(write.Method+" "+write.Path).Resource)
		}
		if diff := cmp.Diff(tc.want, strings.Join(tried, " ")); diff != "" || len(server.Changes()) > 0 {
			t.Errorf("%s: want only dry runs. -want, +got:\n%s\n%s", name, diff, got)
		}
	}
}
