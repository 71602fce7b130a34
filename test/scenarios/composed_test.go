package scenarios

import (
	"cmp"
	"slices"

	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
)

// composedPod is what was the case when we composed a Pod. It may start later, when a user has declared what he found
// meanwhile, or has taken a record away: that stops no Pod which is there.
type composedPod struct {
	image     string
	overrides compatibility.Overrides
	// ahead are the products whose version was never seen ready, as the function knew it.
	ahead []chroma.Product
	// known is what the records said.
	known compatibility.Data
	// PVC that it was composed on, and what had truly run on it.
	pvc  types.UID
	data compatibility.Data
	// restored with a snapshot of the cluster, or created again on another PVC, and not composed on the current data.
	restored bool
	// fromBackup says that the server needs the data of a backup.
	fromBackup bool
	// continues says that the version record was lost, but this version was ready last and can still read the data.
	continues bool
}

// compose notes a Pod that we have created.
func (o *oracle) compose(pod types.UID, image string, overrides compatibility.Overrides) {
	of := &composedPod{image: image, overrides: overrides}
	if seen := o.seen.read(); seen.pvc != nil {
		record := records(seen.chroma.DeepCopy(), seen.pvc)
		of.ahead, of.known = record.Ahead, record.Data()
	}
	of.fromBackup = o.seen.chroma.Spec.Storage.Source != nil && o.seen.chroma.Status.Image == "" && !o.stale
	o.composed[pod] = of
	pvc := o.w.pvc("demo")
	if pvc == nil {
		return
	}
	of.pvc, of.data = pvc.GetUID(), copied(compatibility.Data{})
	if t := o.truths[of.pvc]; t != nil {
		version, _ := versionOf(image)
		of.data = copied(t.Data)
		of.continues = of.known.Unknown && t.served[version] && t.latest == version
		if ready, _ := versionOf(o.seen.chroma.Status.Image); t.served[ready] {
			of.data.Ready = ready
		}
	}
	if o.stale && o.seen.pvc != nil && o.seen.pvc.GetUID() != of.pvc {
		// An old cache still has the earlier PVC: the function can judge only that one. Later, the agent says what the volume shows.
		of.data, o.truthOf(of.pvc).told = copied(of.known), true
	}
	// With an old cache, Crossplane creates a deleted Pod again. If a user has replaced the PVC meanwhile, the agent in this Pod writes
	// the versions of the old PVC to the new one.
	again, lost := o.seen.pod.pod != "" && o.seen.pod.pod != pod, o.seen.chroma.Status.PVCUID
	if o.stale && again && lost != "" && lost != string(of.pvc) {
		of.restored, o.truthOf(of.pvc).told = true, true
	}
}

// judge an image that we composed and that has opened the data of a PVC.
func (o *oracle) judge(uid types.UID, composed *composedPod, version compatibility.Version) {
	t := o.truths[uid]
	data, overrides := t.Data, composed.overrides
	if composed.pvc == uid {
		data = composed.data
	}
	if t.words[composed.image] {
		overrides = compatibility.Overrides(labels.Merge(labels.Set(overrides), labels.Set{chroma.AnnotationAllowProductChange: chroma.AnnotationTrue}))
	}
	clear(t.words)
	if t.granted[version] {
		data.Ahead = nil // What is recorded counts as run, whether its Pod came to it or not.
	}
	verdict := compatibility.Judge(compatibility.Question{Data: data, Wanted: version, Overrides: overrides})
	if !verdict.Allowed {
		data.Ahead = slices.Concat(data.Ahead, composed.ahead)
		verdict = compatibility.Judge(compatibility.Question{Data: data, Wanted: version, Overrides: overrides})
	}
	wasReady := t.served[version] || composed.continues && composed.pvc == uid
	if verdict.Allowed || composed.restored || !data.Unknown && wasReady {
		return
	}
	known := compatibility.Question{Data: composed.known, Wanted: version, Overrides: overrides}
	excused := t.told && o.complete(uid, composed.known) || t.overlooked && covers(composed.known.Versions, t.ours)
	if excused && compatibility.Judge(known).Allowed {
		t.Data, t.overlooked = copied(composed.known), false
		return
	}
	o.violatef(ruleAllowedVersion, "we composed %s on data of %v: %s", composed.image, data.Versions, verdict.Finding().Text())
}

// recovered is rule 9: when the spec is refused, the server starts with the last image that was ready on the data, unless
// that image cannot read what may have opened the data since.
func (o *oracle) recovered(image string) {
	of := o.seen.read().chroma
	t := o.truths[types.UID(of.Status.PVCUID)]
	if version, _ := versionOf(image); o.stale || t == nil || t.served[version] || image == cmp.Or(of.Spec.Image, of.Status.DefaultImage, image) {
		return
	}
	recorded, _ := compatibility.ParseVersion(of.Status.DataProduct, of.Status.DataVersion)
	if t.served[t.latest] && t.latest.Reads(recorded) {
		o.violatef(ruleRecovery, "%s was started, which was never ready, in place of %s", image, t.latest.Title())
	}
}
