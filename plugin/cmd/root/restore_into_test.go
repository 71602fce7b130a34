package root_test

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

const (
	foundRecords = `{"found":"Records","snapshot":"aaaa1111bbbb","message":"It has records."}`
	intoDemo     = "restore latest --into demo "
)

// A restoring cluster is simulated and has the real function. The test chooses how each command of the agent ends.
type restoring struct {
	*fixture.Running

	t                       *testing.T
	fill, plan, write, list ending
	fault                   fixture.Fault
	// told are the last arguments of the agent.
	told string
}

func newRestoring(t *testing.T, state string) *restoring {
	t.Helper()
	r := &restoring{
		Running: fixture.Continue(t, state), t: t,
		fill: ending{message: "Restored the files."}, plan: ending{message: foundRecords},
		write: ending{message: "Restored the records.", log: "writing books: 10 of 5000 records\n"},
		list:  ending{message: "3", log: "[" + apiBackup + "," + result + "," + apiPartial + "]"},
	}
	r.Repository = func(arguments []string) (int32, string) {
		end := r.write
		switch r.told = strings.Join(arguments, " "); {
		case arguments[0] == "restore":
			end = r.fill
		case strings.Contains(r.told, "--plan"):
			end = r.plan
		}
		return int32(end.code), end.message
	}
	r.Fault = r.serve
	return r
}

// serve the logs, and the Job that lists the backups.
func (r *restoring) serve(w http.ResponseWriter, request *http.Request) bool {
	switch path := request.URL.Path; {
	case r.fault != nil && r.fault(w, request):
	case request.Method == http.MethodPost && strings.HasSuffix(path, "/jobs"):
		body, _ := io.ReadAll(request.Body)
		r.Server.Add(podOfJob(parsed(string(body)), "x", r.list))
		w.Header().Set("Content-Type", "application/json")
		_, _ = w.Write(body)
	case strings.HasSuffix(path, "-x/log"):
		_, _ = io.WriteString(w, r.list.log)
	case strings.HasSuffix(path, "/log"):
		_, _ = io.WriteString(w, r.write.log)
	default:
		return backupJobOf(map[bool]string{true: "Complete", false: "Failed"}[r.list.code == 0])(w, request)
	}
	return true
}

// run a command, which must end with a code, after writes to these resources, and print some texts.
func (r *restoring) run(line string, code exit.Code, writes string, texts ...string) {
	r.t.Helper()
	arguments := strings.Fields(line + " -n default")
	if arguments[0] == "restore" && !strings.Contains(line, "--timeout") {
		arguments = append(arguments, "--timeout=5m")
	}
	changes, requests := len(r.Server.Changes()), len(r.Server.Requests())
	got := r.Command(arguments...)
	var written []string
	for _, write := range r.Server.Changes()[changes:] {
		written = append(written, asked(write.Method+" "+write.Path).Resource)
	}
	words := strings.Join(strings.Fields(got.Out+got.Err), " ")
	lacks := slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(words, text) })
	if diff := cmp.Diff(writes, strings.Join(written, " ")); diff != "" || got.Code != code || lacks {
		r.t.Fatalf("%s: want exit code %d and %q, got:\n%s\n-want, +written:\n%s", line, code, texts, got, diff)
	}
	r.t.Logf("$ %s\n%s", line, got.Shown)
	if more := beyond(r.t, "restore", r.Server.Requests()[requests:]); len(more) > 0 && strings.Contains(line, "--into") {
		r.t.Errorf("the table of permissions does not name %q", slices.Compact(slices.Sorted(slices.Values(more))))
	}
}

func (r *restoring) wantTold(part string, want bool) {
	r.t.Helper()
	if strings.Contains(r.told, part) != want {
		r.t.Errorf("want %s: %t, got the arguments %s", part, want, r.told)
	}
}

func (r *restoring) demo() *unstructured.Unstructured {
	return r.Get(cluster.Chroma(), "default", "demo")
}

func TestRefusedRestoreAdvisesReplaceOnce(t *testing.T) {
	skip.Below(t, level.Merge)
	for name, tc := range map[string]struct{ last, refusal string }{
		"Files":   {result, "the backup has the files of a volume. To replace all data: kubectl chroma restore latest --into demo --replace"},
		"Records": {apiBackup, "the target has other records"},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRestoring(t, "backup")
			r.plan = ending{code: 3, message: tc.refusal}
			r.fault = func(http.ResponseWriter, *http.Request) bool {
				set("Chroma", "demo", "{status: {backup: "+tc.last+"}}")(r.Server)
				return false
			}
			got := r.Command(strings.Fields(intoDemo + "--yes -n default --timeout=5m")...)
			if got.Code != exit.Refused || strings.Count(got.Err, "--replace") != 1 {
				t.Errorf("want a refusal that names --replace once, got:\n%s", got)
			}
		})
	}
}

func TestRestorePrintsItsResultOnce(t *testing.T) {
	skip.Below(t, level.Merge)
	const message = "Restored the records.\nCollections left out: \"a\" and 1 more."
	r := newRestoring(t, "backup")
	r.write = ending{message: message, log: "In full: Restored the records.\nCollections left out: \"a\", \"b\".\n" + message + "\n"}
	got := r.Command(strings.Fields(intoDemo + "--yes -n default --timeout=5m")...)
	if got.Code != exit.Fine || !strings.HasSuffix(got.Out, message+"\n") {
		t.Errorf("want the result at the end of the output, got:\n%s", got)
	}
	if !strings.Contains(got.Err, `"a", "b"`) || strings.Contains(got.Err, "1 more") {
		t.Errorf("want the whole list in the progress, and no line of the result, got:\n%s", got)
	}
}

func TestRestoreIntoContinuesAfterFailure(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, state := range []string{"backup", "claim-backed", "distributed-ready", "vald-completed"} {
		t.Run(state, func(t *testing.T) {
			r, name, object := newRestoring(t, state), fixture.Argument(state), "chromas"
			if name != "demo" {
				object = "valdoperatorreleases"
			}
			into, good := "restore latest --yes --into "+name, r.write
			r.write = ending{code: 4, message: "a record differs"}
			r.run(into, exit.Unhealthy, object, "failed: a record differs", "--cancel --into "+name)
			r.run("status "+name+" -o json", exit.Unhealthy, "", `"attention": "RestoreIncomplete"`, `"data": "Partial"`)
			r.run("status", exit.Fine, "", "RestoreIncomplete")
			r.run("explain "+name, exit.Fine, "", "--cancel --into "+name)
			r.run("backup create "+name, exit.Refused, "", "unfinished restore")
			r.fault = fixture.Forbid("/subjectaccessreviews")
			r.run("check "+name, exit.Unhealthy, "", "Restore RestoreIncomplete", "Write the restore is not finished")
			r.write = good
			r.run(into, exit.Fine, object, "writing books", "Restored the records.")
			r.wantTold("--overwrite", false)
			r.run("status --watch --timeout 1m "+name, exit.Fine, "", "ago: Restored the records.")
		})
	}
}

func TestRestoreIntoPassesFlags(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRestoring(t, "backup")
	r.run(intoDemo+"--overwrite", exit.Usage, "", "Overwrite the records")
	r.run(intoDemo+"--overwrite --yes", exit.Fine, "chromas")
	r.wantTold("--overwrite", true)
	r.plan = ending{code: 3, message: "it has other records"}
	r.run(intoDemo+"--only-missing --database a --to-database shop", exit.Refused, "chromas", "refused: it has other")
	r.wantTold("--only-missing", true)
	r.wantTold("--to-database=shop", true)
	r.plan = ending{code: 1, message: "wrong password"}
	r.run(intoDemo, exit.Unhealthy, "chromas", "failed: wrong password")
	r.wantTold("--only-missing", false)
	r.run("restore --cancel --into demo", exit.Fine, "", "no restore to cancel")
}

func TestBlockedRestore(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRestoring(t, "backup")
	good, broken := r.write, ending{code: 1, message: "connection refused"}
	r.write = broken
	r.run(intoDemo, exit.Unhealthy, "chromas", "keeps trying: connection refused")
	r.run("status demo", exit.Unhealthy, "", "cannot continue", "kubectl logs demo-restore-")
	r.run("copy demo --collection a demo --to-collection b", exit.Refused, "", "restore is not finished")
	r.fault = fixture.Forbid("/portforward")
	r.run("port-forward demo --port 0", exit.Error, "", "Warning: the server lacks records")
	r.write = good
	r.run(intoDemo, exit.Fine, "", "runs already", good.message)

	r.write = broken
	r.Advance(10 * time.Minute) // The first restore has opened Crossplane's circuit breaker, which would slow down the next one.
	r.run(intoDemo+"--timeout 20s", exit.TimedOut, "chromas", "The restore goes on. To see the state")
	r.run("restore bbbb --into demo", exit.Usage, "", "Stop the running restore")
	r.run("restore bbbb --into demo --yes --timeout 5s", exit.TimedOut, "chromas")
	r.run("restore --cancel --into demo", exit.Usage, "", "serves and backs up")
	r.run("restore --cancel --into demo --yes", exit.Fine, "chromas")
	r.run("status demo --watch --timeout 1m", exit.Fine, "", "records can be missing")
}

func TestRestoreNoticesOtherRequest(t *testing.T) {
	skip.Below(t, level.Merge)
	const other = `{"id":"ID","of":"old","snapshot":"bbbb","repositorySecret":"store"}`
	for name, tc := range map[string]struct {
		annotation, want string
		isAccepted       bool
		code             exit.Code
	}{
		"SameID":    {annotation: other, code: exit.Refused, want: "got another request"},
		"Removed":   {code: exit.Refused, want: "was changed before"},
		"Replaced":  {annotation: other, isAccepted: true, code: exit.Unhealthy, want: "has replaced this one"},
		"Cancelled": {annotation: `{"id":"ID","cancel":true}`, isAccepted: true, code: exit.Unhealthy, want: "was cancelled"},
	} {
		t.Run(name, func(t *testing.T) {
			r, seconds := newRestoring(t, "backup"), 0
			r.write.code = 1
			r.CatchUp()
			r.SetCrossplaneDown(!tc.isAccepted)
			r.EachSecond = func() {
				if seconds++; seconds == 5 {
					text := strings.Replace(tc.annotation, "ID", live.Text(r.demo(), "status", "nextRestoreID"), 1)
					r.Patch(cluster.Chroma(), "demo", fmt.Sprintf("metadata: {annotations: {%s: %q}}", chroma.AnnotationRestore, text))
					r.SetCrossplaneDown(false)
					r.Advance(5 * time.Second)
				}
			}
			r.run(intoDemo, tc.code, "chromas", tc.want)
		})
	}
}

func TestRestoreWaitsForNewObject(t *testing.T) {
	skip.Below(t, level.Merge)
	for _, state := range []string{"ready", "claim-backed"} {
		r := newRestoring(t, state)
		r.run("create fresh --apply", exit.Fine, "chromas")
		r.run("restore latest --into fresh", exit.Fine, "chromas", "has reconciled", "Restored the records.")
	}
}

func TestRestoreAsNewChroma(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRestoring(t, "backup")
	r.run("restore latest --name demo", exit.Refused, "", "restore latest --into demo -n default")
	r.run("restore latest --of demo --name files --wait", exit.Fine, "chromas", "Restored the files.")
	good := r.fill
	r.fill = ending{code: 1, message: "no such backup"}
	r.run("restore bbbb --of demo --name wrong --wait", exit.Unhealthy, "chromas", "no such backup")
	r.run("restore cccc --of demo --into wrong --yes", exit.Unhealthy, "chromas", "keeps trying", "no such backup")
	r.fill = good
	r.run("restore dddd --of demo --into wrong --yes", exit.Fine, "chromas", "Restored the files.")
	r.wantTold("dddd", true)

	r = newRestoring(t, "distributed-ready")
	r.fill.message = foundRecords
	r.run("restore latest --of demo --name records", exit.Fine, "chromas", "writing books", "Restored the records.")
	r.write = ending{code: 4, message: "a record differs"}
	r.run("restore latest --of demo --name half", exit.Unhealthy, "chromas", "failed: a record differs")
}

func TestBlockedRestoreIsHeadlineOfNewVald(t *testing.T) {
	skip.Below(t, level.Merge)
	r := newRestoring(t, "vald-completed")
	r.plan = ending{code: 1, message: "wrong password"}
	r.CatchUp()
	spec := r.Get(cluster.ValdOperatorRelease(), "default", "demo").Object["spec"].(map[string]any)
	clusters, _ := json.Marshal(spec["infrastructure"])
	engine, _ := json.Marshal(spec["vectorEngine"])
	r.Create("user", fmt.Sprintf(`{apiVersion: vald.vdaas.org/v1, kind: %s, metadata: {namespace: new, name: demo}, `+
		`spec: {backup: {schedule: "@daily", repositorySecret: {name: store}}, `+
		`infrastructure: %s, vectorEngine: %s}}`, vor, clusters, engine))
	r.Advance(time.Minute)
	got := r.Command("status", "vor/demo", "-n", "new", "-o", "json")
	if got.Code != exit.Unhealthy || !strings.Contains(got.Out, `"attention": "RestoreBlocked"`) {
		t.Errorf("want RestoreBlocked, got:\n%s", got)
	}
}
