package distributed

import (
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A course says how far one reconciliation goes, and why no further.
type course struct {
	// reached is the last tier whose objects may be created and changed. Objects of later tiers are kept.
	reached chart.Tier
	// waiting says what the next tier waits for. None in a system that runs while its spec is held back: then its
	// components say whether it is ready.
	waiting finding.Finding
	// blocked says what of the spec is held back, or allowed although it is a downgrade.
	blocked finding.Finding
}

// done says whether all tiers run as the spec wants them.
func (c course) done() bool { return c.reached == chart.TierFrontend && c.waiting.None() }

// course of this reconciliation. The first rule that has something to say decides.
func (s system) course() course {
	why := finding.First(s.refused, s.data.dataFinding(s.failedCheck()), s.data.historyFinding())
	if !why.None() && why.Reason != finding.DowngradeAllowed {
		return course{waiting: s.unlessStarted(why), blocked: why}
	}
	if held := finding.First(s.checkFinding(), s.nameFinding(), s.withoutProxy, s.withoutTokens()); !held.None() {
		if s.started() {
			return course{blocked: held}
		}
		return course{waiting: held}
	}
	if s.live(namespaceRole()) == nil {
		account := finding.New(finding.FoundationPending, nil).On(chart.KindServiceAccount, chart.NamespaceAccount)
		return course{reached: chart.TierNamespace, waiting: s.unlessStarted(account), blocked: why}
	}
	for tier := chart.TierFoundation; tier <= chart.TierFrontend; tier++ {
		if waiting := s.tierFinding(tier); !waiting.None() {
			return course{reached: tier, waiting: waiting, blocked: why}
		}
	}
	return course{reached: chart.TierFrontend, blocked: why}
}

// unlessStarted: a system that runs is ready as long as its components are.
func (s system) unlessStarted(why finding.Finding) finding.Finding {
	if s.started() {
		return finding.Finding{}
	}
	return why
}

// checkFinding says that Postgres or the bucket cannot be used yet. It matters before anything is created, and before
// another database or bucket is used. A check that fails later only delays a new migration.
func (s system) checkFinding() finding.Finding {
	if s.chroma.Status.DatabaseIdentity != "" && !s.postgres.works() && s.data.job() == nil && !s.data.migrated() {
		return s.failedCheck() // Another server may have the address, and a migration cannot be undone.
	}
	if s.started() && s.data.sameBucket() && (len(s.data.history()) > 0 || s.data.migrates(s.data.job())) {
		return finding.Finding{}
	}
	return s.failedCheck()
}

// failedCheck says what Postgres or the bucket lacks. None: both can be used.
func (s system) failedCheck() finding.Finding {
	if s.postgres.works() && s.bucket.works() {
		return finding.Finding{}
	}
	waiting := finding.New(finding.WaitingForChecks, nil)
	for _, of := range []service{s.postgres, s.bucket} {
		if !of.works() && !of.pending() {
			waiting.Detail = of.check.Text()
			break
		}
	}
	return waiting
}

// tierFinding says what a tier waits for. None: it runs as the spec wants it, and is ready.
func (s system) tierFinding(tier chart.Tier) finding.Finding {
	if tier == chart.TierMigration {
		return s.migrationFinding()
	}
	var slow finding.Finding
	for _, object := range s.objects {
		if object.Tier != tier {
			continue
		}
		found := s.objectFinding(object)
		if found.Level() == finding.Problem && !found.None() {
			return found // It comes before objects that only take their time.
		}
		slow = finding.First(slow, found)
	}
	if tier == chart.TierSysDB {
		return finding.First(slow, s.leaseFinding())
	}
	return slow
}

// leaseTime is how long a new sysdb may need to take over the lease of the old one, which lasts 15 s.
const leaseTime = 20 * time.Second

// leaseFinding holds back the next tier until a new sysdb updates the MemberLists. If a Pod ends while it is listed, the
// requests that wait for it in a frontend hang for good.
func (s system) leaseFinding() finding.Finding {
	replacesMember := slices.ContainsFunc(s.version.Components, func(component chart.Component) bool {
		observed, exists := s.workloads[component.Name]
		return exists && component.MemberList != "" &&
			observed.Annotations[v1alpha1.AnnotationUserHash] != s.wanted[workloadRole(component)].UserHash
	})
	sysdb, _ := s.version.Component(chart.SysDB)
	var deployment appsv1.Deployment
	if observed := s.Observed[workloadRole(sysdb)]; !replacesMember || observed == nil || reconcile.Decode(observed, &deployment) != nil {
		return finding.Finding{}
	}
	for _, condition := range deployment.Status.Conditions {
		if condition.Type == appsv1.DeploymentProgressing && s.Now.Sub(condition.LastUpdateTime.Time) < leaseTime {
			return finding.New(finding.ComponentsStarting, nil).On(sysdb.Kind, sysdb.Workload).Adding("It takes over the MemberLists.")
		}
	}
	return finding.Finding{}
}

func (s system) objectFinding(object chart.Object) finding.Finding {
	component, _ := s.version.Component(object.Component)
	exists := s.live(object.Role) != nil
	switch {
	case object.Tier < chart.TierMigration && !exists:
		return finding.New(finding.FoundationPending, nil).On(object.Kind, object.Name)
	case object.Kind == chart.KindMemberList && s.Required[askList(component.Name)].Object() == nil:
		return finding.New(finding.MemberListPending, nil).On(object.Kind, object.Name)
	case !exists, object.UserHash != "" && !s.settled(component):
		return s.componentFinding(component)
	case object.UserHash != "":
		return s.unlistedFinding(component)
	}
	return finding.Finding{}
}

// settled says whether a component runs as the spec wants it, and is ready.
func (s system) settled(component chart.Component) bool {
	observed := s.workloads[component.Name]
	commit, pinned := observed.commit()
	return observed.Annotations[v1alpha1.AnnotationUserHash] == s.wanted[workloadRole(component)].UserHash &&
		(commit == s.version.Commit || pinned) &&
		observed.replicas() == s.values.Components[component.Name].Replicas &&
		observed.rolledOut()
}

// componentsFinding says why the components are not ready, whatever the spec wants of them.
func (s system) componentsFinding() finding.Finding {
	for tier := chart.TierSysDB; tier <= chart.TierFrontend; tier++ {
		for _, component := range s.layout.Components {
			if component.Tier != tier {
				continue
			}
			if observed, exists := s.workloads[component.Name]; !exists || !observed.rolledOut() {
				return s.componentFinding(component)
			}
			if unlisted := s.unlistedFinding(component); !unlisted.None() {
				return unlisted
			}
		}
	}
	return finding.Finding{}
}
