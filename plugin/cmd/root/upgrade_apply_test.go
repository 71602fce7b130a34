package root_test

import (
	"net/http"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// post has a fault for creations only.
func post(fault fixture.Fault) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodPost && fault(w, r)
	}
}

// patch has a fault for what is applied only.
func patch(fault fixture.Fault) fixture.Fault {
	return func(w http.ResponseWriter, r *http.Request) bool {
		return r.Method == http.MethodPatch && fault(w, r)
	}
}

// argo is a GitOps controller that writes the image.
func argo(s *fixture.Server) {
	s.Edit("Chroma", "demo", func(demo *unstructured.Unstructured) {
		entries := demo.GetManagedFields()
		for i := range entries {
			if strings.HasPrefix(entries[i].Manager, "kubectl") {
				entries[i].Manager = "argocd-controller"
			}
		}
		demo.SetManagedFields(entries)
	})
}

func TestApply(t *testing.T) {
	args := func(more ...string) []string {
		return append([]string{"upgrade", "apply", "demo", "--check-registry=false"}, more...)
	}
	newer := func(more ...string) []string { return append(args("--image", repository+"1.5.10"), more...) }
	cases := map[string]fixture.Change{
		"Allowed": {Reason: "The command applies only the image.", State: "ready", Args: newer("--yes"), Writes: 1},
		"Same":    {Reason: "The running image can be set again.", State: "ready", Args: args("--image", repository+"1.5.9", "--yes"), Writes: 1},
		"Refused": {Reason: "A refused image changes nothing.", State: "ready", Args: args("--image", repository+"1.5.8", "--yes"), Code: exit.Refused},
		"Format": {
			Reason: "An image with an older data format is refused too.", State: "ready", Args: args("--image", repository+"1.4.1", "--yes"), Code: exit.Refused,
		},
		"Incident": {Reason: "No server is replaced while the version of the data is unknown.", State: "incident", Args: newer("--yes"), Code: exit.Refused},
		"SetBack": {
			Reason: "A refused image can be changed back to the running one.", State: "blocked-downgrade", Args: args("--image", repository+"1.5.9", "--yes"), Writes: 1,
		},
		"NeverRan": {Reason: "There is no old image, and no way back.", State: "unschedulable", Args: args("--image", repository+"1.5.8", "--yes"), Writes: 1},
		"NotAsked": {Reason: "Without a terminal, --yes is required.", State: "ready", Args: newer(), Code: exit.Usage},
		"Client":   {Reason: "A client-side dry run changes nothing.", State: "ready", Args: newer("--dry-run", "client")},
		"Server":   {Reason: "A server-side dry run changes nothing.", State: "ready", Args: newer("--dry-run", "server")},
		"Notes": {
			Reason: "The command prints what it could not read before it asks.", State: "ready", Args: newer("--yes"), Fault: fixture.Forbid("/compositionrevisions/"),
			Want: "note: the plugin assumes the default settings of the function", Writes: 1,
		},
		"GitOps": {
			Reason: "A GitOps controller would restore the old image. --yes does not override that.", State: "ready", Before: argo, Args: newer("--yes"),
			Code: exit.Refused, Want: "argocd-controller will undo this change",
		},
		"GitOpsAndDowngrade": {
			Reason: "A refused image is no change to commit.", State: "ready", Before: argo, Args: args("--image", repository+"1.5.0", "--yes"),
			Code: exit.Refused, Want: "Downgrade",
		},
		"GitOpsDry": {Reason: "A dry run reports the controller too.", State: "ready", Before: argo, Args: newer("--dry-run", "server"), Code: exit.Refused},
		"Forced": {
			Reason: "--force-conflicts changes the image although a controller writes it.",
			State:  "ready", Before: argo, Args: newer("--yes", "--force-conflicts"), Writes: 1,
		},
		"Claim":     {Reason: "The command changes the claim.", State: "claim-backed", Args: newer("--yes"), Writes: 1},
		"Vectors":   {Reason: "A distributed Chroma has a version instead of an image.", State: "distributed-ready", Args: newer("--yes"), Code: exit.Usage},
		"Unwritten": {Reason: "The API server refuses the change.", State: "ready", Args: newer("--yes"), Fault: patch(fixture.Forbid("/")), Code: exit.Error},
		"NoImage":   {Reason: "An image is needed.", State: "ready", Args: args(), Code: exit.Usage},
		"BadDryRun": {Reason: "Another value of --dry-run is a usage error.", State: "ready", Args: args("--image", "x", "--dry-run", "maybe"), Code: exit.Usage},
	}
	for name, tc := range cases {
		t.Run(name, tc.Test)
	}
}

func TestApplyToItsEnd(t *testing.T) {
	server := fixture.Serve(t, fixture.Load(t, "ready")...)
	args := []string{"upgrade", "apply", "demo", "--check-registry=false", "--image", repository + "1.5.9", "--yes", "--wait", "-n", "default"}
	got := fixture.Run(t, server, "", args...)
	fixture.Told(t, server, "With --wait, the command prints the whole status at the end.", got, args...)
	if got.Code != exit.Fine {
		t.Errorf("want the end, got:\n%s", got)
	}
}
