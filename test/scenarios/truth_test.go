package scenarios

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
	"github.com/function-chroma/function-chroma/function/ledger"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/plugin/simulator"
)

// truth of a volume: the versions that really opened it, whether the records have them or not.
type truth struct {
	compatibility.Data

	// ours is the highest version per product that a Pod as we composed it has run.
	ours map[chroma.Product]compatibility.Version
	// openings that were taken in.
	openings int
	// backup has the versions of a restored backup, until the function has seen its server ready.
	backup map[chroma.Product]compatibility.Version
	// unseen are images of others that opened the data. They count from the first reconciliation that observes them.
	unseen map[sighting]bool
	// words that allowed an image to change the product, by image. A word was acted on when the record was raised ahead of the
	// Pod, and holds until a server has opened the data, even if a user takes it back meanwhile: what is recorded can have run.
	words map[string]bool
	// granted are the versions that were recorded when the rules allowed them: they may have run since.
	granted map[compatibility.Version]bool
	// served are the versions that were ready on the data and can read what has opened it since.
	served map[compatibility.Version]bool
	// latest is the version that was ready last.
	latest compatibility.Version
	// settled are the versions that a user has declared for a Pod and image, maybe before the server opened the data.
	settled map[sighting]compatibility.Version
	// erased says that a user took the versions off the PVC: when no status has them, what a user declares is all.
	erased bool
	// told says that a user has declared, erased or restored a record of the data. From then on, the function can follow only the records.
	told bool
	// overlooked says that a stale cache hid the version of a manual edit from a new Chroma. docs/install.md names this limit.
	// It excuses one start of a server.
	overlooked bool
}

func newTruth() *truth {
	return &truth{
		Data: compatibility.Data{Versions: map[chroma.Product]compatibility.Version{}},
		ours: map[chroma.Product]compatibility.Version{}, unseen: map[sighting]bool{}, settled: map[sighting]compatibility.Version{}, words: map[string]bool{},
		granted: map[compatibility.Version]bool{}, served: map[compatibility.Version]bool{},
	}
}

// truthOf a volume. No server may have opened it yet.
func (o *oracle) truthOf(uid types.UID) *truth {
	if o.truths[uid] == nil {
		o.truths[uid] = newTruth()
	}
	return o.truths[uid]
}

// sighting is an image on a Pod.
type sighting struct {
	pod   types.UID
	image string
}

func copied(data compatibility.Data) compatibility.Data {
	data.Versions, data.Ahead = maps.Clone(data.Versions), slices.Clone(data.Ahead)
	if data.Versions == nil {
		data.Versions = map[chroma.Product]compatibility.Version{}
	}
	return data
}

// openings takes in what opened a volume, and is rule 2: no image that we composed opens data that the rules forbid. And rule
// 12: no server starts without the data of its backup.
func (o *oracle) openings(uid types.UID, volume *simulator.Volume) bool {
	t := o.truthOf(uid)
	if volume.Restored && len(volume.Openings) == 0 && t.backup == nil {
		t = o.restored(uid, volume)
	}
	opened := t.openings < len(volume.Openings)
	for ; t.openings < len(volume.Openings); t.openings++ {
		opening := volume.Openings[t.openings]
		composed, ours := o.composed[opening.Pod]
		// The same image from a manual edit is not ours. The same version from a mirror is.
		ours = ours && sameVersion(composed.image, opening.Image) && composedImage(o.w.Get(kindPod, namespace, opening.PodName))
		version, product := versionOf(opening.Image)
		if !ours {
			seen := sighting{pod: opening.Pod, image: opening.Image}
			if declared, ok := t.settled[seen]; !ok {
				t.unseen[seen] = true
			} else if !declared.IsZero() {
				t.Last = declared.Product
				t.opened(declared)
			}
			continue
		}
		if composed.fromBackup && t.openings == 0 && !volume.Filled {
			o.violatef(ruleBackupFirst, "%s started without the data of the backup", opening.Image)
		}
		o.judge(uid, composed, version)
		if highest, ok := t.ours[product]; !ok || version.NewerThan(highest) {
			t.ours[product] = version
		}
		o.open(uid, opening.Pod, version, product, true)
	}
	return opened
}

// grant what is recorded ahead of its Pod when the rules allow it.
func (o *oracle) grant(before, after *unstructured.Unstructured) {
	was := chroma.ChromaStatus{}
	if before != nil {
		was = decode[chroma.Chroma](o.w.t, before).Status
	}
	of := decode[chroma.Chroma](o.w.t, after)
	if of.Status.PVCUID == "" || was.PVCUID == of.Status.PVCUID && maps.Equal(was.DataVersions, of.Status.DataVersions) {
		return
	}
	t := o.truthOf(types.UID(of.Status.PVCUID))
	for product, number := range of.Status.DataVersions {
		version, err := compatibility.ParseVersion(product, number)
		if err != nil || was.DataVersions[product] == number {
			continue
		}
		question := compatibility.Question{Data: t.Data, Wanted: version, Overrides: of.GetAnnotations()}
		if compatibility.Judge(question).Allowed {
			t.granted[version] = true
		}
	}
}

// forget what nothing tells any more: a manual edit counts from the first reconciliation that observes it, and is on the PVC when
// the provider has written it there. Until then the status and the ledger Object have it, which a successor reads while it
// waits for them to go. What our own Pods have run is on the PVC before.
func (o *oracle) forget() {
	pvc := o.w.pvc("demo")
	if pvc == nil {
		return
	}
	t, record := o.truths[pvc.GetUID()], records(nil, pvc)
	if t == nil || record.Unknown {
		return
	}
	uid := string(pvc.GetUID())
	for _, of := range o.w.xrs() {
		if told := ledger.FromStatus(of.Status); told != nil && told.PVCUID == uid && told.Serial > record.Serial {
			return
		}
	}
	if object := o.w.Get(simulatorKindObject(), namespace, chroma.LedgerObjectName("demo")); object != nil {
		manifest := protocol.Manifest(object)
		if manifest.GetUID() == pvc.GetUID() && ledger.FromAnnotations(uid, manifest.GetAnnotations()).Serial > record.Serial {
			return
		}
	}
	for product, version := range t.ours {
		if highest, ok := record.Versions[product]; !ok || version.NewerThan(highest) {
			return
		}
	}
	if slices.ContainsFunc(record.Ahead, func(product chroma.Product) bool {
		highest, opened := t.Versions[product]
		return !opened || record.Versions[product].NewerThan(highest)
	}) {
		return // The next version is recorded before it opens the data, and may never do so.
	}
	ahead := t.Ahead
	t.Data = copied(record.Data())
	t.servesRecorded(record)
	t.Ahead = slices.DeleteFunc(t.Ahead, func(product chroma.Product) bool { return !slices.Contains(ahead, product) })
}

// overlook notes whether a Chroma without a version record sees an older version on the PVC than the PVC has.
func (o *oracle) overlook() {
	status := fieldAt(o.seen.request.GetObserved().GetComposite().GetResource(), "status")
	if !o.stale || status.GetFields()["dataRecord"].GetStringValue() != "" {
		return
	}
	cached, pvc := o.seen.read().pvc, o.w.pvc("demo")
	if cached != nil && pvc != nil && cached.GetUID() == pvc.GetUID() && !covers(records(nil, cached).Versions, records(nil, pvc).Versions) {
		o.truthOf(pvc.GetUID()).overlooked = true
	}
}

// passed is called when a reconciliation came to its end: what it observed counts now.
func (o *oracle) passed() {
	for uid, t := range o.truths {
		if len(t.backup) > 0 {
			o.restoredVersions(uid, t)
		}
		if len(t.unseen) > 0 && t.unseen[o.seen.read().pod] {
			delete(t.unseen, o.seen.pod)
			version, product := versionOf(o.seen.pod.image)
			if product == o.seen.last() {
				t.Last = product // What is recorded counts as run: this is no other product.
			}
			o.open(uid, o.seen.pod.pod, version, product, false)
			t.serves(o.seen.pod.image)
		}
	}
}

// last product that the records named which the reconciliation saw.
func (p *observation) last() chroma.Product {
	if p.read().pvc == nil || p.chroma == nil {
		return ""
	}
	return records(p.chroma.DeepCopy(), p.pvc).Last
}

// declared is called when a declaration has ended an incident: a user's word on what ran.
func (o *oracle) declared(of *chroma.Chroma) {
	t, status := o.truthOf(types.UID(of.Status.PVCUID)), of.Status
	before := chroma.ChromaStatus{}
	if json.Unmarshal([]byte(status.DataBefore), &before) == nil && before.DataVersion != "" && !before.DataVersionUnknown {
		status = before // The same reconciliation has recorded the next version, too.
	}
	t.Unknown, t.Incident, t.Last, t.told = false, "", status.DataProduct, true
	declared, err := compatibility.ParseVersion(t.Last, status.DataVersion)
	if slices.Contains(status.DataAhead, t.Last) { // This is the version in the Pod: the agent may have let it start meanwhile.
		word, _, _ := strings.Cut(o.seen.read().chroma.GetAnnotations()[chroma.AnnotationDeclaredDataVersion], "/")
		product, number, _ := strings.Cut(word, ":")
		if version, invalid := compatibility.ParseVersion(chroma.Product(product), number); invalid == nil {
			t.Last, declared = version.Product, version
		}
	}
	t.settled[o.seen.read().pod] = declared
	delete(t.unseen, o.seen.pod)
	t.Ahead = slices.DeleteFunc(t.Ahead, func(ahead chroma.Product) bool { return ahead == t.Last })
	if t.erased {
		unnamed := func(product chroma.Product, _ compatibility.Version) bool {
			return status.DataVersions[product] == ""
		}
		maps.DeleteFunc(t.Versions, unnamed)
		maps.DeleteFunc(t.ours, unnamed)
		t.erased = o.lacks(of.Status.PVCUID, t.Versions) // A status that goes before the provider has written it takes it along.
	}
	if err == nil {
		t.opened(declared)
		t.served[declared] = true
	}
	for product, number := range status.DataVersions {
		version, err := compatibility.ParseVersion(product, number)
		if highest, ok := t.Versions[product]; err == nil && (!ok || version.NewerThan(highest)) {
			t.Versions[product] = version
			t.Ahead = slices.DeleteFunc(t.Ahead, func(ahead chroma.Product) bool {
				return ahead == product && !slices.Contains(status.DataAhead, ahead)
			})
		}
	}
}

// lacks tells whether the PVC does not name the versions.
func (o *oracle) lacks(uid string, versions map[chroma.Product]compatibility.Version) bool {
	pvc := o.w.pvc("demo")
	if pvc == nil || string(pvc.GetUID()) != uid {
		return false
	}
	named := records(nil, pvc).Versions
	for product := range versions {
		if _, is := named[product]; !is {
			return true
		}
	}
	return false
}

// open the data of a PVC, as far as other Pods were composed on it, too.
func (o *oracle) open(uid, pod types.UID, version compatibility.Version, product chroma.Product, ours bool) {
	open(&o.truths[uid].Data, version, product, ours)
	o.truths[uid].opened(version)
	for other, composed := range o.composed {
		if composed.pvc == uid && other != pod {
			open(&composed.data, version, product, ours)
			next, _ := versionOf(composed.image)
			composed.continues = composed.continues && next.Reads(version)
		}
	}
}

// opened by a version: others that cannot read what it has written serve the data no more.
func (t *truth) opened(version compatibility.Version) {
	maps.DeleteFunc(t.served, func(served compatibility.Version, _ bool) bool { return !version.IsZero() && !served.Reads(version) })
}

// serves says that an image was ready on the data.
func (t *truth) serves(image string) {
	if version, _ := versionOf(image); !version.IsZero() {
		t.served[version], t.latest = true, version
	}
}

// servesRecorded takes in the recovery image of a record. An image that was recorded ahead of its Pod may never have been ready.
func (t *truth) servesRecorded(record ledger.Record) {
	if version, product := versionOf(record.RecoveryImage); !slices.Contains(record.Ahead, product) || !version.Equal(record.Versions[product]) {
		t.serves(record.RecoveryImage)
	}
}

// open takes in one opening.
func open(data *compatibility.Data, version compatibility.Version, product chroma.Product, ours bool) {
	if version.IsZero() {
		data.Unknown, data.Incident = true, "truth"
		return
	}
	if !ours && product != data.Last && data.Last != "" {
		data.Unknown, data.Incident = true, "truth"
	}
	if highest, ok := data.Versions[product]; !ok || version.NewerThan(highest) {
		data.Versions[product] = version
		if ours && !slices.Contains(data.Ahead, product) {
			data.Ahead = append(data.Ahead, product)
		}
	}
	data.Last = product
}
