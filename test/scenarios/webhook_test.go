package scenarios

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// mirrored image, as a webhook of a company makes it. The mirror is on no allow-list.
func mirrored(image string) string {
	return strings.Replace(image, "docker.io/", "mirror.example.org/", 1)
}

// pinned image: whatever digest it had, it has this one.
func pinned(digit string) func(string) string {
	return func(image string) string {
		tagged, _, _ := strings.Cut(image, "@")
		return tagged + "@sha256:" + strings.Repeat(digit, 64)
	}
}

// podsCreated so far.
func (w *world) podsCreated() int {
	created := 0
	for _, c := range w.changes {
		if c.Key.GVK == kindPod && c.Outcome == store.OutcomeCreated {
			created++
		}
	}
	return created
}

// If a webhook changes the image, the function checks the repository of the wanted image, and the version of the admitted image.
func TestAllowListChecksWantedImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageWebhook(mirrored, false)
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
	of := w.chroma("demo")
	if of.Status.Image != mirrored(image158) || of.Status.DataVersion != "1.5.8" || of.Status.DataProduct != chroma.ProductChroma {
		t.Errorf("status: want the mirror's image and version 1.5.8, got %+v", of.Status)
	}
	w.apply(chromaOf("demo", mirrored(image158), nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.ImageNotAllowed)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	if got := w.running("demo"); got != mirrored(image159) {
		t.Errorf("running: want %s, got %q", mirrored(image159), got)
	}
	w.apply(chromaOf("demo", image158, nil))
	w.settle()
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.Downgrade)
}

// The recovery image is the image that the user wanted, not the image that a webhook made of it.
func TestRecoveryImageIsWantedImage(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageWebhook(mirrored, false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.wantRecovery("a webhook rewrote it", image159)
	w.apply(chromaOf("demo", image158, nil))
	w.losePod()
	if got := w.running("demo"); got != mirrored(image159) {
		t.Errorf("the recovery image, rewritten again: want %s, got %q", mirrored(image159), got)
	}
	w.wantRecovery("it was started again", image159)
}

func TestWebhookOnCreateKeepsPod(t *testing.T) {
	skip.Below(t, level.All)
	for name, rewrite := range map[string]func(string) string{"Mirror": mirrored, "Digest": pinned("a")} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, nil)
			w.SetImageWebhook(rewrite, false)
			w.apply(chromaOf("demo", image159, nil))
			w.settle()
			w.Advance(time.Hour)
			if got := w.podsCreated(); got != 1 {
				t.Errorf("want one Pod made, got %d", got)
			}
			if got := w.pod("demo").GetAnnotations()[chroma.AnnotationAdmittedImage]; got != rewrite(image159) {
				t.Errorf("admitted-image: want %s, got %q", rewrite(image159), got)
			}
		})
	}
}

// A webhook can also change the image of an existing Pod. The function records it, and the Pod stays.
func TestWebhookOnUpdateIsRecorded(t *testing.T) {
	skip.Below(t, level.Merge)
	w := newWorld(t, nil)
	w.SetImageWebhook(pinned("a"), false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	before := w.pod("demo").GetUID()
	w.must(w.Annotate(kindPod, namespace, "demo-1", "note", "of a user")) // It starts a reconciliation, which applies the Pod.
	w.SetImageWebhook(pinned("b"), true)
	w.settle()
	if got := w.running("demo"); got != pinned("b")(image159) {
		t.Fatalf("the webhook rewrites what we apply: want %s, got %q", pinned("b")(image159), got)
	}
	if got := w.pod("demo").GetAnnotations()[chroma.AnnotationAdmittedImage]; got != pinned("b")(image159) {
		t.Errorf("admitted-image: want the newer one, got %q", got)
	}
	if w.pod("demo").GetUID() != before || w.podsCreated() != 1 {
		t.Errorf("the Pod was replaced")
	}
	w.want("demo", finding.ServerReady, metav1.ConditionTrue, finding.PodReady)
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionFalse, finding.NotBlocked)
}

func TestForeignImageIsNotAdmitted(t *testing.T) {
	w := newWorld(t, nil)
	w.SetImageWebhook(pinned("a"), false)
	w.apply(chromaOf("demo", image159, nil))
	w.settle()
	w.edit(chromas + ":latest")
	w.want("demo", finding.UpgradeBlocked, metav1.ConditionTrue, finding.DataVersionUnknown)
	if got := w.pod("demo").GetAnnotations()[chroma.AnnotationAdmittedImage]; got != pinned("a")(image159) {
		t.Errorf("admitted-image: want what a webhook made of ours, got %q", got)
	}
}
