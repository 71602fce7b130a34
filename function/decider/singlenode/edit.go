package singlenode

import (
	"cmp"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/versioning"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// An edit of the image of our Pod by others: by a webhook when the Pod was created, or manually later.
type edit struct {
	versioning.Edit

	// admitted is the image after a webhook changed it, if the Pod's annotation does not have it yet.
	admitted string
	// rewritten says that a webhook changed the version.
	rewritten finding.Finding
	// cause says who changed the image and when. It helps a user to find the version that ran.
	cause string
}

// findEdit of the image with managedFields. If the function no longer manages the image, a user changed it. If the
// image differs from the one that the function applied, a webhook changed it.
func (p *serverPod) findEdit(product chroma.Product, inStatus *ledger.Record) edit {
	if p == nil || p.intent == nil {
		return edit{} // Offline there are no managedFields.
	}
	e := edit{}
	sent, observed := p.sentImage(), p.serverImage()
	switch {
	case ownImage(p.intent) == "":
		e = p.manualEdit(observed, sent, inStatus)
		if e.Seen != nil && !e.Seen.Unstarted {
			e.Opened = e.Seen.Version
			e.EditedImageReady = p.isReady() && p.server() != nil && p.versionOf(p.server().Image).Equal(e.Opened)
		}
	case sent != "" && observed != sent:
		e = p.webhookEdit(observed, sent)
	default:
		e.Opened = p.versionOf(observed)
	}
	if !p.isReady() {
		e.Opened = compatibility.Version{}
	}
	if asked := cmp.Or(sent, observed); !e.Manual && !e.Opened.IsZero() && p.versionOf(asked).Equal(e.Opened) {
		e.ReadyImage = asked
	}
	if e.Seen != nil {
		_, refused := image.Resolve(e.Seen.Image, product, p.repositories)
		e.Allowed = refused.None()
	}
	return e
}

// webhookEdit is a change of the image by a webhook. If only the digest is left, the version is unknown.
func (p *serverPod) webhookEdit(observed, sent string) edit {
	ran := p.versionOf(observed)
	e := edit{Seen: p.foreignImage(observed, ran)}
	e.cause = fmt.Sprintf(
		"A webhook changed the image to %s at %s.",
		observed,
		p.GetCreationTimestamp().UTC().Format(time.RFC3339),
	)
	if p.GetAnnotations()[chroma.AnnotationAdmittedImage] != observed {
		e.admitted = observed
	} else {
		e.Opened = ran // An earlier reconciliation saw this image, so the ready Pod runs it.
	}
	switch {
	case ran.IsZero():
	case ran.Equal(p.versionOf(sent)):
		e.Seen = nil // A mirror or a digest: the function has recorded this version already.
	default:
		e.rewritten = finding.New(
			finding.ImageRewritten,
			finding.Facts{"image": sent, "rewritten": observed, "version": ran.Title()},
		)
	}
	return e
}

func (p *serverPod) manualEdit(observed, sent string, inStatus *ledger.Record) edit {
	same := observed == sent || observed == p.GetAnnotations()[chroma.AnnotationAdmittedImage]
	restarted := p.mayHaveRestarted() // The kubelet restarts the container after each change of the image.
	if same && !restarted && (inStatus == nil || len(inStatus.Settled) == 0) {
		return edit{} // The image was changed and set back before the kubelet acted.
	}
	e := edit{Manual: !same || restarted, Seen: p.foreignImage(observed, p.versionOf(observed))}
	e.Seen.Unstarted = e.Seen.Unstarted || !restarted && p.GetDeletionTimestamp() != nil
	for _, editor := range p.editors {
		e.cause = fmt.Sprintf("The field manager %s changed the image to %s at %s.", editor.Manager, observed, editor.Since)
	}
	if same {
		e.Seen.Unwitnessed = restarted // Otherwise the version counts: a declaration was about another image.
		return e
	}
	// The image can have run, so the record needs its version, even if its repository is not allowed.
	if parsed, err := image.Parse(observed); err == nil {
		e.Seen.Product, _ = p.repositories.Product(parsed, "")
		e.Seen.Version, _ = image.ExactVersion(parsed, e.Seen.Product)
	}
	return e
}

func (p *serverPod) foreignImage(observed string, version compatibility.Version) *ledger.ForeignImage {
	status := cmp.Or(p.server(), &corev1.ContainerStatus{})
	unstarted := status.ContainerID == "" && status.LastTerminationState.Terminated == nil && !p.mayHaveRestarted()
	return &ledger.ForeignImage{PodUID: string(p.GetUID()), Image: observed, Version: version, Unstarted: unstarted}
}

func (p *serverPod) version() compatibility.Version { return p.versionOf(p.serverImage()) }

// versionOf an image on the Pod, zero when it is not known. A mirror changes neither product nor version, so the
// product is the one that the Pod was created with, unless the repository is known to contain the other one.
func (p *serverPod) versionOf(text string) compatibility.Version {
	product := chroma.Product(p.GetAnnotations()[chroma.AnnotationWantedProduct])
	if product == "" {
		asked, err := image.Parse(p.sentImage())
		if err != nil {
			return compatibility.Version{}
		}
		product, _ = p.repositories.Product(asked, p.defaultProduct)
	}
	got, err := image.Parse(text)
	if err != nil {
		return compatibility.Version{}
	}
	if _, other := p.repositories.Product(got, product); !other.None() {
		return compatibility.Version{}
	}
	version, _ := image.ExactVersion(got, product)
	return version
}

// ownImage is the image in our previous intent, empty when another manager owns it.
func ownImage(intent map[string]any) string {
	own, _ := containerIn(intent)["image"].(string)
	return own
}

// containerIn the intent of a Pod: that of the server.
func containerIn(intent map[string]any) map[string]any {
	for container := range untyped.Items(&unstructured.Unstructured{Object: intent}, "spec", "containers") {
		if container["name"] == objects.Container {
			return container
		}
	}
	return nil
}

// serverImage returns the image of the server's container.
func (p *serverPod) serverImage() string { return protocol.Container(p.Spec, objects.Container).Image }

// corrected Pod with another image. The API server refuses the write if a container has started meanwhile.
func corrected(intent map[string]any, spec *chroma.ChromaSpec, next versioning.Candidate) map[string]any {
	pod := &unstructured.Unstructured{Object: runtime.DeepCopyJSON(intent)}
	container := containerIn(pod.Object)
	if container == nil {
		return intent // Another manager owns the whole container.
	}
	container["image"] = next.Image
	before := pod.GetAnnotations()
	annotations := labels.Merge(before, labels.Set{
		chroma.AnnotationWantedImage: next.Image, chroma.AnnotationWantedProduct: string(next.Release.Product),
	})
	// If the user has changed more than the image, the hash stays, so that the Pod is replaced later.
	if before[chroma.AnnotationUserHash] == objects.UserHash(spec, before[chroma.AnnotationWantedImage]) {
		annotations[chroma.AnnotationUserHash] = objects.UserHash(spec, next.Image)
	}
	pod.SetAnnotations(annotations)
	return pod.Object
}
