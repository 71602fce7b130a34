package job_test

import (
	"fmt"
	"io"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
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

// attempts serves a Job whose first Pod is alone for some seconds. Each Pod logs its number.
func attempts(condition string, codes []exit.Code) http.HandlerFunc {
	began := time.Now()
	return func(w http.ResponseWriter, r *http.Request) {
		condition, codes := condition, codes
		if time.Since(began) < 5*time.Second {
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
			for i, code := range codes {
				state := fmt.Sprintf(`{"terminated":{"exitCode":%d}}`, code)
				if code == lost {
					state = `{"running":{}}`
				}
				pods = append(pods, fmt.Sprintf(
					`{"metadata":{"name":"%d"},"status":{"containerStatuses":[{"name":"copy","state":%s}]}}`, i, state))
			}
			fmt.Fprintf(w, `{"apiVersion":"v1","kind":"PodList","items":[%s]}`, strings.Join(pods, ","))
		default:
			fmt.Fprintf(w, `{"kind":"Job","status":{"conditions":[{"type":%q,"status":"True"}]}}`, condition)
		}
	}
}

func transfer() *unstructured.Unstructured {
	of := job.NewTransfer("copy")
	of.Namespace, of.Name = "default", "demo"
	return of.Object(&arguments.Copy{}, fixture.Now())
}

func TestPodOfLostNodeIsReplaced(t *testing.T) {
	spec, _, _ := unstructured.NestedMap(transfer().Object, "spec")
	delete(spec, "template")
	const week = int64(7 * 24 * 3600)
	want := map[string]any{"backoffLimit": int64(3), "activeDeadlineSeconds": week, "ttlSecondsAfterFinished": week}
	if diff := cmp.Diff(want, spec); diff != "" {
		t.Errorf("With a podFailurePolicy, Kubernetes waits for the end of the Pod. -want, +got:\n%s", diff)
	}
}

func TestRunReportsDecidingAttempt(t *testing.T) {
	type result struct {
		Code      exit.Code
		Document  string
		Cancelled bool
	}
	fixture.Connect("jobs.invalid", nil)() // The first call may not belong to the clock of one test.
	for name, tc := range map[string]struct {
		condition string
		codes     []exit.Code
		want      result
	}{
		"SucceedsElsewhere":  {"SuccessCriteriaMet", []exit.Code{lost, exit.Fine}, result{exit.Fine, "{1}", false}},
		"FailsElsewhere":     {"FailureTarget", []exit.Code{lost, exit.Error}, result{exit.Error, "{1}", false}},
		"LastPodIsLost":      {"FailureTarget", []exit.Code{exit.Error, lost}, result{exit.Error, "", false}},
		"Refused":            {"Failed", []exit.Code{exit.Refused, exit.Refused}, result{exit.Refused, "{1}", true}},
		"RefusedAfterWrites": {"Failed", []exit.Code{exit.Unhealthy, exit.Refused}, result{exit.Unhealthy, "{0}", true}},
		"VerifiedLater":      {"Complete", []exit.Code{exit.Unhealthy, exit.Fine}, result{exit.Fine, "{1}", true}},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				serve, cancelled := attempts(tc.condition, tc.codes), atomic.Bool{}
				defer fixture.Connect("jobs.invalid", http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
					cancelled.CompareAndSwap(false, r.Method == http.MethodPatch)
					serve(w, r)
				}))()
				client, err := cluster.New(&rest.Config{Host: "http://jobs.invalid"})
				if err != nil {
					t.Fatal(err)
				}
				o := &change.Options{Cluster: client, Timeout: 15 * time.Minute}
				o.Streams.ErrOut = io.Discard
				end, document, err := job.Run(t.Context(), o, io.Discard, transfer(), "copy")
				if diff := cmp.Diff(tc.want, result{end.Code, document, cancelled.Load()}); diff != "" || err != nil {
					t.Errorf("%v: -want, +got:\n%s", err, diff)
				}
			})
		})
	}
}
