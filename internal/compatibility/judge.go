package compatibility

import (
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Judge says whether a version may open data, and which annotations allow it if not.
//
// The wanted version has to be allowed from each version on the data. So a user who returns to a product below its
// highest version needs the permission for that downgrade too, and Chroma opens data of VecturaDB only along WaysBack,
// even when Chroma ran last. The highest version of the product that ran last may always open the data again.
func Judge(q Question) Verdict {
	if q.Data.Unknown {
		return unknown(q.Data)
	}
	if q.Wanted.IsZero() {
		return Verdict{Findings: []finding.Finding{finding.New(finding.ImageWithoutVersion, nil)}}
	}
	last, ran := q.Data.Versions[q.Data.Last]
	again := ran && last.Equal(q.Wanted)
	var v Verdict
	var refused []step
	for _, highest := range q.Data.highest() {
		s := judgeStep(highest, q.Wanted, q.Data)
		v.Crossings = append(v.Crossings, s.Crossing)
		if !again && !s.refusal.None() {
			refused = append(refused, s)
		}
	}
	if i := slices.IndexFunc(refused, func(s step) bool { return len(s.needed) == 0 }); i >= 0 {
		v.Findings = []finding.Finding{refused[i].refusal}
		return v
	}
	var wanted []Annotation
	set := q.Overrides.set()
	for _, s := range refused {
		wanted = append(wanted, s.needed...)
		if len(missing(s.needed, set)) > 0 {
			v.Findings = append(v.Findings, s.refusal)
		}
	}
	v.Needed, v.Unneeded = missing(wanted, set), unneeded(wanted, set)
	v.Allowed = len(v.Needed) == 0
	if v.Allowed {
		v.Permitted = len(refused) > 0
		v.Findings = allowed(q, refused)
	}
	return v
}

// allowed says what to know while the wanted version runs. Annotations have overridden some refusals.
func allowed(q Question, overridden []step) []finding.Finding {
	var findings []finding.Finding
	if _, opened := q.Data.Versions[v1alpha1.ProductVecturaDB]; opened && q.Wanted.Product == v1alpha1.ProductChroma {
		findings = append(findings, finding.New(finding.ProductChangeAllowed, nil))
	}
	for _, s := range overridden {
		switch {
		case s.refusal.Reason == finding.ProductChange:
			continue
		case s.To.OlderThan(s.From):
			s.refusal.Reason = finding.DowngradeAllowed
		default:
			s.refusal.Reason = finding.UntestedUpgradeAllowed
		}
		findings = append(findings, s.refusal)
	}
	if len(findings) == 0 {
		findings = append(findings, finding.New(finding.VersionAllowed, finding.Facts{"version": q.Wanted.Title()}))
	}
	return findings
}

// A step from one version on the data to the wanted one.
type step struct {
	Crossing

	// refusal unless the needed annotations are set. None: allowed.
	refusal finding.Finding
	// needed annotations. Empty with a refusal: nothing allows the step.
	needed []Annotation
}

func judgeStep(from, to Version, data Data) step {
	switch {
	case from.Equal(to):
		return step{From: from, To: to, Tried: true}
	case from.Product == v1alpha1.ProductVecturaDB && to.Product == v1alpha1.ProductChroma:
		return judgeWayBack(from, to, data.Last)
	case to.OlderThan(from):
		neverReady := slices.Contains(data.Ahead, from.Product)
		if neverReady && to.OlderThan(data.Ready) && !sameFormat(data.Ready, to) && !data.Ready.NewerThan(from) {
			return judgeDowngrade(data.Ready, to, false) // The data has at least the format of the version that was ready.
		}
		return judgeDowngrade(from, to, neverReady)
	case to.Product == v1alpha1.ProductVecturaDB:
		// Once VecturaDB has followed Chroma, it no longer matters how far that Chroma had come.
		followed := from.Product != to.Product && data.Last == to.Product
		notReady := slices.Contains(data.Ahead, from.Product) || slices.Contains(data.Unproven, from.Product)
		return judgePassage(from, to, notReady && !followed)
	}
	return step{Crossing: crossing(from, to)} // Every tested upgrade of Chroma kept the data.
}

// judgePassage to a VecturaDB from an older one, or from Chroma. The permission for an untested one names the version, so it allows no later upgrade.
func judgePassage(from, to Version, ahead bool) step {
	s := step{From: from, To: to}
	passage, ok := find(Passages(), from, to)
	switch {
	case !ok:
		s.refusal = untested(Passages(), from, to)
	case ahead:
		s.refusal = untested(nil, from, to).With(finding.Facts{"first": from.Title()})
		s.refusal.Detail = from.Title() + " was not seen ready, so the data may still be of an earlier version."
	default:
		s.Tried, s.Trial = true, &passage.Trial
		return s
	}
	s.refusal = s.refusal.With(finding.Facts{"untested": to.Title()})
	s.needed = []Annotation{{Key: v1alpha1.AnnotationAllowUntestedUpgrade, Value: to.String()}}
	return s
}

// judgeWayBack from VecturaDB to Chroma. The change needs a permission. Once Chroma runs, it does not need the permission
// again, and a newer Chroma is an ordinary upgrade.
func judgeWayBack(from, to Version, last v1alpha1.Product) step {
	s := step{From: from, To: to}
	passage, ok := find(WaysBack(), from, to)
	if !ok {
		older := func(p Passage) bool { return p.From.Equal(from) && to.NewerThan(p.To) }
		if last != to.Product || !slices.ContainsFunc(WaysBack(), older) {
			s.refusal = untested(WaysBack(), from, to)
		}
		return s
	}
	s.Tried, s.Trial = true, &passage.Trial
	if last != to.Product {
		s.refusal = refuse(finding.ProductChange, from, to)
		s.needed = []Annotation{{Key: v1alpha1.AnnotationAllowProductChange, Value: v1alpha1.AnnotationTrue}}
	}
	return s
}

// judgeDowngrade within one product. A version that was never ready can be left with allow-downgrade alone.
func judgeDowngrade(from, to Version, neverReady bool) step {
	s := step{Crossing: crossing(from, to), refusal: refuse(finding.Downgrade, from, to)}
	s.needed = []Annotation{{Key: v1alpha1.AnnotationAllowDowngrade, Value: v1alpha1.AnnotationTrue}}
	if !neverReady && !sameFormat(from, to) {
		s.refusal = refuse(finding.DowngradeChangesFormat, from, to)
		s.needed = append(s.needed, Annotation{Key: v1alpha1.AnnotationAllowFormatDowngrade, Value: to.String()})
	}
	s.refusal.Detail = "Nobody has tested this downgrade: the older server may not start, or may read the data wrongly."
	if known, ok := StepBetween(from, to); ok {
		s.refusal.Detail = known.Effect
	}
	return s
}

func refuse(because finding.Reason, from, to Version) finding.Finding {
	return finding.New(because, finding.Facts{"data": from.Title(), "version": to.Title()})
}

// untested change. Its facts are what the table has instead: the tested targets for this data, or newer versions from which
// the change was tested.
func untested(table []Passage, from, to Version) finding.Finding {
	because := finding.ProductChangeNotKnown
	if from.Product == to.Product {
		because = finding.UpgradeNotKnown
	}
	var targets, sources []string
	for _, passage := range table {
		if passage.To.Product != to.Product || passage.From.Product != from.Product {
			continue
		}
		if passage.To.Equal(to) && from.OlderThan(passage.From) {
			sources = append(sources, passage.From.Title())
		}
		if passage.From.Equal(from) {
			targets = append(targets, passage.To.Title())
		}
	}
	refused := refuse(because, from, to)
	switch {
	case len(targets) > 0:
		return refused.With(finding.Facts{"allowed": strings.Join(targets, " or ")})
	case len(sources) > 0:
		return refused.With(finding.Facts{"first": strings.Join(sources, " or ")})
	}
	return refused
}

// crossing within Chroma, or to an older VecturaDB, with what is known of it.
func crossing(from, to Version) Crossing {
	c := Crossing{From: from, To: to}
	if known, ok := StepBetween(from, to); ok {
		c.Trial = &known.Trial
		c.Tried = known.Ran && from.hasRun() && to.hasRun()
	}
	return c
}

// unknown data refuses every version: there is nothing to compare it with.
func unknown(data Data) Verdict {
	placeholder, facts := "<x.y.z>", finding.Facts{"incident": data.Incident}
	if data.Last == v1alpha1.ProductVecturaDB {
		placeholder = "<product>:<x.y.z>" // x.y.z alone would be ambiguous.
		facts["other-product"] = Title(data.Last)
	}
	return Verdict{
		Findings: []finding.Finding{finding.New(finding.DataVersionUnknown, facts)},
		Needed:   []Annotation{{Key: v1alpha1.AnnotationDeclaredDataVersion, Value: placeholder + "/" + data.Incident}},
	}
}

// missing returns the wanted annotations that are not set to the wanted value, each once.
func missing(wanted, set []Annotation) []Annotation {
	var out []Annotation
	for _, w := range wanted {
		if !slices.Contains(set, w) && !slices.Contains(out, w) {
			out = append(out, w)
		}
	}
	return out
}

// unneeded returns the set annotations that are not wanted, whatever their value.
func unneeded(wanted, set []Annotation) []Annotation {
	var out []Annotation
	for _, s := range set {
		if !slices.ContainsFunc(wanted, func(w Annotation) bool { return w.Key == s.Key }) {
			out = append(out, s)
		}
	}
	return out
}
