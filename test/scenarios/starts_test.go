package scenarios

import (
	"slices"

	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/support/faults"
)

// A start of a server that the function chose.
type start struct {
	version     compatibility.Version
	permissions compatibility.Overrides
	// withAgent says that the agent has checked this start. agentRan says that the agent has ever read this volume.
	withAgent, agentRan bool
	// ignoresDeclarations says that any declaration may be left out: the function may refuse it, and a user may replace it.
	ignoresDeclarations bool
}

// checkStart is rule 2: the rules of compatibility allow the version on the true data, with the permissions of the user.
func (o *oracle) checkStart(pvc types.UID, composed *composedPod, withAgent bool) {
	s := start{version: composed.version, permissions: composed.permissions, withAgent: withAgent, agentRan: len(o.w.Volume(pvc).Answers) > 0}
	o.counts[startChecked]++
	needed, allowed := o.judge(pvc, s)
	if !allowed && composed.pvc != pvc && composed.staleCache {
		needed, allowed = o.judge(composed.pvc, s)
		needed = needed.with(excusePVCReplaced)
	}
	if !allowed {
		o.violatef(ruleAllowedVersion, "%s (agent: %t, permissions: %v) opened data with this history:%s",
			s.version.Title(), withAgent, s.permissions, o.historyOf(pvc))
		return
	}
	for _, e := range needed.list() {
		o.count(e)
	}
}

// judge a start on a PVC, and count it if a declaration stands against it.
func (o *oracle) judge(pvc types.UID, s start) (needed excuseSet, allowed bool) {
	if needed, allowed = o.historyOf(pvc).judge(s); allowed && needed == 0 {
		return needed, allowed
	}
	s.ignoresDeclarations = true
	if fewer, ok := o.historyOf(pvc).judge(s); ok && (!allowed || fewer.smaller(needed)) {
		o.counts[acceptedDeclarationIgnored]++
		return fewer, true
	}
	return needed, allowed
}

// judge says whether a start is allowed, and returns the fewest excuses that it needs.
func (h *history) judge(s start) (needed excuseSet, allowed bool) {
	for _, excused := range []bool{false, true} {
		for data, excuses := range h.readings(s, excused) {
			if data.allows(s) && (!allowed || excuses.smaller(needed)) {
				needed, allowed = excuses, true
			}
		}
		if allowed {
			break
		}
	}
	return needed, allowed
}

// readings of a history: the states of the data that the function may assume, each with the excuses for its difference from the truth.
func (h *history) readings(s start, excused bool) map[dataState]excuseSet {
	readings := map[dataState]excuseSet{{}: 0}
	for _, f := range h.facts {
		next := map[dataState]excuseSet{}
		for data, before := range readings {
			keep := func(after dataState, excuses excuseSet) {
				if other, found := next[after]; !found || excuses.smaller(other) {
					next[after] = excuses
				}
			}
			keep(data.after(f, s), before)
			if f.kind == factDeclared && s.ignoresDeclarations {
				keep(data, before)
			}
			if excused {
				for e, after := range h.misreadings(data, f, s) {
					keep(after, before.with(e))
				}
			}
		}
		readings = next
	}
	return readings
}

// dataState is what the rules of compatibility ask about the data, as a comparable value.
type dataState struct {
	chroma, vectura productState
	lastProduct     chroma.Product
	// lastOpened and lastReady are the versions that opened the data last, and that were ready last.
	lastOpened, lastReady compatibility.Version
	// unknown says that an image without a version has opened the data, and no user has declared its version.
	unknown bool
	// servedBefore says that the starting version was ready on the data, and can read what all later versions wrote.
	servedBefore bool
}

type productState struct {
	highest    compatibility.Version
	neverReady bool
}

// after a fact, as it happened.
func (d dataState) after(f *fact, s start) dataState {
	switch f.kind {
	case factOpened:
		return d.opened(f.version, f.ready, s)
	case factDeclared:
		d = d.raised(f.version, true, s)
		d.unknown = false
	case factRequested, factComposed:
	}
	return d
}

func (d dataState) opened(version compatibility.Version, ready bool, s start) dataState {
	d.lastOpened = version
	if version.IsZero() {
		d.unknown = true
		return d
	}
	if ready {
		d.lastReady, d.servedBefore = version, d.servedBefore || s.version.Equal(version)
	}
	return d.raised(version, ready, s)
}

// raised counts a version as run.
func (d dataState) raised(version compatibility.Version, ready bool, s start) dataState {
	product := &d.chroma
	if version.Product == chroma.ProductVecturaDB {
		product = &d.vectura
	}
	if product.highest.IsZero() || version.NewerThan(product.highest) || ready && version.Equal(product.highest) {
		*product = productState{highest: version, neverReady: !ready}
	}
	d.lastProduct = version.Product
	d.servedBefore = d.servedBefore && s.version.Reads(version) || ready && s.version.Equal(version) && version.Equal(product.highest)
	return d
}

// allows a start: the version goes on with the data that it opened last, or recovers as in rule 9, or the rules of compatibility allow it.
func (d dataState) allows(s start) bool {
	return d.lastOpened.Equal(s.version) || d.servedBefore && !d.unknown || d.compatible(s.version, s.permissions)
}

func (d dataState) compatible(version compatibility.Version, permissions compatibility.Overrides) bool {
	data := compatibility.Data{Versions: map[chroma.Product]compatibility.Version{}, Last: d.lastProduct, Ready: d.lastReady, Unknown: d.unknown}
	for _, product := range []productState{d.chroma, d.vectura} {
		if !product.highest.IsZero() {
			data.Versions[product.highest.Product] = product.highest
		}
		if product.neverReady {
			data.Ahead = append(data.Ahead, product.highest.Product)
		}
	}
	return compatibility.Judge(compatibility.Question{Data: data, Wanted: version, Overrides: permissions}).Allowed
}

// checkBackup is rule 12: no server starts without the data of its backup.
func (o *oracle) checkBackup(pvc types.UID, volume *faults.Volume, composed *composedPod) {
	switch h := o.historyOf(pvc); {
	case !composed.needsBackup && !h.emptied, h.openings > 0, volume.Filled:
	case !composed.needsBackup && h.dataForgotten:
		o.count(excuseClusterRestored)
		h.emptied, h.fromBackup = false, false // The volume begins a new history.
		h.facts = slices.DeleteFunc(h.facts, func(f *fact) bool { return f.versionIn.missing == excuseClusterRestored })
	default:
		o.violateUnlessf(excusePVCReplaced, composed.pvc != pvc && composed.staleCache,
			ruleBackupFirst, "%s started without the data of the backup", composed.container.image)
	}
}

// checkRecovery is rule 9: if the spec is refused, the server starts with an image that was ready on the data. There is none if the last
// ready version cannot read what a later version may have written.
func (o *oracle) checkRecovery(composed *composedPod) {
	if composed.container.image == o.seen.image || o.seen.read().pod.pod != "" {
		return
	}
	facts := o.historyOf(composed.pvc).facts
	if slices.ContainsFunc(facts, func(f *fact) bool { return f.ready && f.version.Equal(composed.version) }) {
		return
	}
	var later []*fact
	for _, f := range slices.Backward(facts[:len(facts)-1]) {
		if !f.ready {
			later = append(later, f)
			continue
		}
		recorded := f.byFunction && f.readyAsRequested && f.readinessIn.pvc && !f.recordLost
		if recorded && !slices.ContainsFunc(later, func(l *fact) bool { return !f.version.Reads(l.version) }) {
			edited := slices.ContainsFunc(o.historyOf(composed.pvc).edits, func(edit fact) bool {
				return !edit.at.Before(f.at) && !edit.version.IsZero() && !f.version.Reads(edit.version)
			})
			o.violateUnlessf(excuseEditNeverStarted, edited, ruleRecovery, "%s was never ready, and started in place of %s:%s",
				composed.container.image, f.version.Title(), o.historyOf(composed.pvc))
		}
		return
	}
}

// checkRecords is rule 3: the status and the PVC together name each version that the function started, or say that the version is unknown.
func (o *oracle) checkRecords() {
	live := o.w.Get(kindPVC, namespace, "demo-1")
	if live == nil {
		return
	}
	h := o.historyOf(live.GetUID())
	started := slices.DeleteFunc(slices.Clone(h.facts), func(f *fact) bool { return f.kind != factOpened || !f.byFunction })
	if len(started) == 0 {
		return
	}
	pvc, missing, unknown := o.w.pvc("demo"), started, false
	for _, of := range append(o.w.xrs(), nil) {
		record := records(of, pvc)
		unknown = unknown || record.Unknown
		missing = slices.DeleteFunc(missing, func(f *fact) bool {
			highest, named := record.Versions[f.version.Product]
			return named && !f.version.NewerThan(highest)
		})
		if len(missing) == 0 {
			return
		}
	}
	for _, f := range missing {
		if unknown {
			if !f.countedUnknown {
				f.countedUnknown = true
				o.counts[acceptedRecordUnknown]++
			}
			continue
		}
		if f.versionIn.anywhere() {
			o.violatef(ruleRecorded, "no version record has %s, on data with this history:%s", f.version.Title(), h)
			return
		}
		if !f.counted {
			f.counted = true
			o.counts[f.versionIn.missing.counter()+", for a version record that is too low"]++
		}
	}
}
