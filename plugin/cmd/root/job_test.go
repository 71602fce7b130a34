package root_test

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/rest"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// lost stands for the exit code of a Pod on a lost node. Such a Pod seems to run forever, and its log is silent.
const lost exit.Code = -1

// jobAttempts serves a Job whose first Pod is alone for some minutes. Each Pod logs its number.
func jobAttempts(condition string, codes []exit.Code) http.HandlerFunc {
	began := time.Now()
	return func(w http.ResponseWriter, r *http.Request) {
		condition, codes := condition, codes
		if time.Since(began) < 5*time.Minute {
			condition, codes = "", codes[:1]
		}
		w.Header().Set("Content-Type", "application/json")
		switch resource := path.Base(r.URL.Path); {
		case r.URL.Query().Has("follow"):
			_ = http.NewResponseController(w).Flush()
			<-r.Context().Done()
		case resource == "log":
			fmt.Fprintf(w, "{%s}", path.Base(path.Dir(r.URL.Path)))
		case resource == "pods":
			var pods []string
			ready := map[bool]string{true: "True", false: "False"}[time.Since(began) < 50*time.Second]
			for i, code := range codes {
				state := fmt.Sprintf(`{"terminated":{"exitCode":%d}}`, code)
				if code == lost {
					state = `{"running":{}}`
				}
				pods = append(pods, fmt.Sprintf(
					`{"metadata":{"name":"%d"},"spec":{"nodeName":"a"},"status":{"conditions":[{"type":"Ready","status":%q},{"type":"ContainersReady","status":%q}],`+
						`"containerStatuses":[{"name":"copy","state":%s}]}}`, i, ready, map[bool]string{true: "True", false: "False"}[code == lost], state))
			}
			fmt.Fprintf(w, `{"apiVersion":"v1","kind":"PodList","items":[%s]}`, strings.Join(pods, ","))
		default:
			reason := map[string]string{"FailureTarget": "DeadlineExceeded"}[condition]
			fmt.Fprintf(w, `{"kind":"Job","status":{"conditions":[{"type":%q,"status":"True","reason":%q}]}}`, condition, reason)
		}
	}
}

func copyJob() *unstructured.Unstructured {
	of := job.NewTransfer("copy")
	of.Namespace, of.Name = "default", "demo"
	return of.Object(&arguments.Copy{}, fixture.Now())
}

func TestRunReportsDecidingAttempt(t *testing.T) {
	type result struct {
		Code                         exit.Code
		Document                     string
		NamesLostNode, NamesDeadline bool
	}
	fixture.Connect("jobs.invalid", nil)() // The first call may not belong to the clock of one test.
	for name, tc := range map[string]struct {
		condition string
		codes     []exit.Code
		want      result
	}{
		"SucceedsElsewhere": {"SuccessCriteriaMet", []exit.Code{lost, exit.Fine}, result{exit.Fine, "{1}", true, false}},
		"FailsElsewhere":    {"Failed", []exit.Code{lost, exit.Error}, result{exit.Error, "{1}", true, false}},
		"LostUntilDeadline": {"FailureTarget", []exit.Code{lost}, result{exit.Error, "", true, true}},
		"RefusedAfterRetry": {"Failed", []exit.Code{exit.Error, exit.Refused}, result{exit.Refused, "{1}", false, false}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				defer fixture.Connect("jobs.invalid", jobAttempts(tc.condition, tc.codes))()
				client, err := cluster.New(&rest.Config{Host: "http://jobs.invalid"})
				if err != nil {
					t.Fatal(err)
				}
				o := &change.Options{Cluster: client, Timeout: 15 * time.Minute}
				var progress strings.Builder
				o.Streams.ErrOut = &progress
				end, document, err := job.Run(t.Context(), o, io.Discard, copyJob(), "copy")
				got := result{end.Code, document, strings.Contains(progress.String(), "kubectl taint node a "), strings.Contains(end.Message, "deadline")}
				if diff := cmp.Diff(tc.want, got); diff != "" || err != nil {
					t.Errorf("%v: -want, +got:\n%s", err, diff)
				}
			})
		})
	}
}
