package root_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/test/support/fixture"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// requestNow is the value that compact gives the annotation.
const requestNow = "2026-01-01T01:00:00Z"

// estimated gives the agent an estimate, and then applies more changes.
func estimated(more ...func(*fixture.Server)) func(*fixture.Server) {
	return func(s *fixture.Server) {
		twoDays(s)
		s.Agent.Compact = &report.CompactEstimate{Frees: 3 << 29, Needs: 1 << 30, Database: 600 << 20}
		for _, change := range more {
			change(s)
		}
	}
}

func withFolders(s *fixture.Server) { s.Agent.Compact.Folders = []string{"0a1b.damaged", "lost-0a1b"} }

func withoutInput(s *fixture.Server) {
	s.Edit("CompositionRevision", "chromas."+chroma.Group+"-0000001", func(u *unstructured.Unstructured) {
		steps, _, _ := unstructured.NestedSlice(u.Object, "spec", "pipeline")
		delete(steps[0].(map[string]any), "input")
		_ = unstructured.SetNestedSlice(u.Object, steps, "spec", "pipeline")
	})
}

func requested(request string) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
			u.SetAnnotations(map[string]string{chroma.AnnotationCompact: request})
		})
	}
}

func compacted(result map[string]any) func(*fixture.Server) {
	return func(s *fixture.Server) {
		s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
			_ = unstructured.SetNestedMap(u.Object, result, "status", "compact")
		})
	}
}

func TestCompact(t *testing.T) {
	args := func(more ...string) []string { return append([]string{"compact", "demo", "--wait=false"}, more...) }
	writtenBy := func(manager string) func(*fixture.Server) {
		return estimated(requested("1"), compacted(map[string]any{"request": "1", "state": "Erased"}), func(s *fixture.Server) {
			s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
				fields := metav1.NewFieldsV1(`{"f:metadata":{"f:annotations":{"f:` + chroma.AnnotationCompact + `":{}}}}`)
				u.SetManagedFields([]metav1.ManagedFieldsEntry{{Manager: manager, Operation: "Apply", FieldsType: "FieldsV1", FieldsV1: fields}})
			})
		})
	}
	running := func(product chroma.Product, version string) func(*fixture.Server) {
		return func(s *fixture.Server) { s.Agent.Product, s.Agent.Version = product, version }
	}
	cases := map[string]fixture.Change{
		"Server":   {Reason: "The function restarts the server, not the plugin.", Args: args("--yes"), Writes: 1, Want: "This frees about 1.5 GiB"},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", Args: args(), Code: exit.Usage},
		"Client":   {Reason: "A dry run prints the estimate.", Args: args("--dry-run", "client"), Want: "The history since 2025-12-30T01:00:00Z ends"},
		"Folders":  {Reason: "The folders stay without the flag.", Before: estimated(withFolders), Args: args("--yes"), Writes: 1, Want: "the erasure is incomplete"},
		"RemoveFolders": {
			Reason: "The permission is for this request only.",
			Before: estimated(withFolders), Args: args("--yes", "--remove-folders"), Writes: 1, Want: "compact-remove-folders to " + requestNow,
		},
		"NoSpace": {
			Reason: "The copy of the database cannot use free pages.", Args: args("--yes"), Code: exit.Refused, Want: `"size":"13Gi"`,
			Before: estimated(func(s *fixture.Server) { s.Agent.Free, s.Agent.FreePages, s.Agent.Compact.Needs = 1<<30, 5<<30, 3<<30 }),
		},
		"NoEstimate": {
			Reason: "The next Pod can still compact the volume.",
			Before: running(chroma.ProductChroma, "1.5.9"), Args: args("--yes"), Writes: 1, Want: "gives no estimate",
		},
		"VecturaDB": {
			Reason: "No agent would compact it.", Before: running(chroma.ProductVecturaDB, "1.0.0"), Args: args("--yes"), Code: exit.Refused, Want: "VecturaDB 1.0.0",
		},
		"UnknownVersion": {
			Reason: "The version is outside the table.", Before: running(chroma.ProductChroma, "1.99.0"), Args: args("--yes"), Code: exit.Refused, Want: "Chroma 1.99.0",
		},
		"NotPrepared": {
			Reason: "The agent says why it has no estimate.", Before: func(s *fixture.Server) { s.Agent.NotCompacted = "The agent has not prepared the volume." },
			Args: args("--yes"), Code: exit.Refused, Want: "has not prepared",
		},
		"Damaged": {
			Reason: "The agent does not write to a damaged database.",
			Before: estimated(func(s *fixture.Server) { s.Agent.Prepared.State = chroma.VolumeDatabaseDamaged }),
			Args:   args("--yes"), Code: exit.Refused, Want: "The database is damaged",
		},
		"Blocked": {
			Reason: "The request would wait for the Secret, and restart the server at an unknown time.",
			State:  "access", Args: args("--yes"), Code: exit.Refused, Want: "demo-tokens",
		},
		"BlockedWithDefaultAgent": {
			Reason: "Usually, the Composition names no image of the agent.", State: "access", Args: args("--yes"), Code: exit.Refused, Want: "demo-tokens",
			Before: estimated(withoutInput),
		},
		"SameSecond": {
			Reason: "The function takes a value only once.",
			Before: estimated(compacted(map[string]any{"request": requestNow, "state": "Failed"})), Args: args("--yes"), Writes: 1, Want: requestNow + "-2",
		},
		"Pending": {Reason: "A second request would restart the server again.", Before: estimated(requested("1")), Args: args("--yes"), Want: "makes no new one"},
		"PendingFolders": {
			Reason: "The flag must not be ignored.",
			Before: estimated(requested("1")), Args: args("--yes", "--remove-folders"), Code: exit.Refused, Want: "removes no folders",
		},
		"GitOps": {
			Reason: "The controller would restore its value.",
			Before: writtenBy("argocd-controller"), Args: args("--yes"), Code: exit.Refused, Want: "argocd-controller will undo",
		},
		"Forced": {Reason: "The user overrides the controller.", Before: writtenBy("argocd-controller"), Args: args("--yes", "--force-conflicts"), Writes: 1},
		"File": {
			Reason: "A file is applied only by a user.", Before: writtenBy("kubectl"), Args: args("--yes"), Writes: 1, Want: "the next apply of the manifest",
		},
		"NoBackup":    {Reason: "No backup keeps the history.", State: "restored", Args: args("--dry-run", "client"), Want: "has no spec.backup"},
		"NoAnswer":    {Reason: "The agent does not answer.", Args: args("--yes"), Fault: fixture.Break("/proxy/"), Code: exit.Error},
		"NoAgent":     {Reason: "Nothing compacts the volume.", State: "ready", Args: args("--yes"), Code: exit.Unhealthy, Want: "has no agent"},
		"Incident":    {Reason: "The function would not start the server again.", State: "incident", Args: args("--yes"), Code: exit.Refused},
		"Hibernated":  {Reason: "There is no Pod.", State: "hibernated", Args: args("--yes"), Code: exit.Unhealthy, Want: "kubectl chroma wake"},
		"Distributed": {Reason: "Only single-node Chromas have an agent.", State: "distributed-ready", Args: args("--yes"), Code: exit.Usage},
	}
	for name, tc := range cases {
		if tc.State == "" {
			tc.State = "backup"
		}
		if tc.Before == nil {
			tc.Before = estimated()
		}
		t.Run(name, tc.Test)
	}
}

func TestCompactWaitsForItsResult(t *testing.T) {
	skip.Below(t, level.Merge)
	result := func(state chroma.CompactState, key string, value any) func(*fixture.Server) {
		return compacted(map[string]any{"request": requestNow, "state": string(state), "freed": int64(5e8), key: value})
	}
	cases := map[string]struct {
		reason string
		// after 3 seconds, this happens.
		after func(*fixture.Server)
		code  exit.Code
		want  []string
	}{
		"Erased": {
			reason: "The user learns what remains.", after: result(chroma.CompactErased, "message", ""), want: []string{"freed 477 MiB", "Earlier backups keep"},
		},
		"Incomplete": {
			reason: "A script must notice the folders.", after: result(chroma.CompactIncomplete, "folders", int64(2)), code: exit.Unhealthy,
			want: []string{"incomplete", "- lost-0a1b err To also remove", "compact demo --remove-folders"},
		},
		"NoSpace": {
			reason: "The estimate was too low.",
			after:  result(chroma.CompactNoSpace, "needed", int64(9<<30)), code: exit.Refused, want: []string{"needs about 9.0 GiB", `"size":"12Gi"`},
		},
		"Unsupported": {
			reason: "The next agent is too old as well.",
			after:  result(chroma.CompactUnsupported, "message", "The agent is too old."), code: exit.Refused, want: []string{"The agent is too old."},
		},
		"Failed": {
			reason: "The agent says why.", after: result(chroma.CompactFailed, "message", "disk I/O error"), code: exit.Error, want: []string{"disk I/O error"},
		},
		"InStatus": {
			reason: "The error does not repeat the status.",
			code:   exit.Error, want: []string{"disk I/O error", "error: the erasure has not succeeded. The status above"},
			after: func(s *fixture.Server) {
				result(chroma.CompactFailed, "message", "disk I/O error")(s)
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					conditions, _, _ := unstructured.NestedSlice(u.Object, "status", "conditions")
					failed := map[string]any{"type": "Compacted", "status": "False", "reason": "CompactFailed", "message": "disk I/O error"}
					_ = unstructured.SetNestedSlice(u.Object, append(conditions, failed), "status", "conditions")
				})
			},
		},
		"BlockedImage": {
			reason: "The erasure is complete, although the function refuses the image of the spec.", want: []string{"blocked: Downgrade", "freed 477 MiB"},
			after: func(s *fixture.Server) {
				result(chroma.CompactErased, "message", "")(s)
				s.Edit("Chroma", "demo", func(u *unstructured.Unstructured) {
					_ = unstructured.SetNestedField(u.Object, "docker.io/chromadb/chroma:1.5.8", "spec", "image")
				})
			},
		},
		"Withdrawn": {reason: "A controller has restored its value.", after: requested("1"), code: exit.Refused, want: []string{"was withdrawn"}},
		"Ignored":   {reason: "The result of an earlier request does not count.", after: func(*fixture.Server) {}, code: exit.TimedOut, want: []string{"timed out"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "backup")...)
			estimated(withFolders, compacted(map[string]any{"request": "1", "state": "Erased"}))(server)
			began, end := sync.OnceValue(time.Now), sync.OnceFunc(func() { tc.after(server) })
			server.Fault = func(http.ResponseWriter, *http.Request) bool {
				if time.Since(began()) >= 3*time.Second {
					end()
				}
				return false
			}
			got := fixture.Run(t, server, "", "compact", "demo", "-n", "default", "--yes", "--timeout", "5s")
			_, shown, _ := strings.Cut(got.Shown, "changed: ")
			shown = strings.Join(strings.Fields(shown), " ")
			for _, want := range tc.want {
				if got.Code != tc.code || !strings.Contains(shown, want) || got.Took < 3*time.Second {
					t.Errorf("\n%s\nwant exit code %d and %q after 3s, got after %s:\n%s", tc.reason, tc.code, want, got.Took, got)
				}
			}
		})
	}
}
