package distributed

import (
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/function/protocol"
	"github.com/function-chroma/function-chroma/function/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// A Catalog is what the table of collections in Postgres shows. The function can miss an outage, so it looks for the
// symptoms that last.
type Catalog struct {
	// Stalled are a few collections whose compaction has failed at least five times in a row.
	Stalled []v1alpha1.CollectionReference
	// HasGarbage says that a collection has old versions which the garbage collector should have deleted.
	HasGarbage bool
	// Outdated are the IDs of a few collections whose log in the bucket is further than Postgres knows.
	Outdated []string
	// Lost are the IDs of a few collections whose latest files the bucket lacks.
	Lost []string
	// Compared says whether the bucket has answered. Otherwise, Outdated and Lost say nothing.
	Compared bool
}

// confirmationTime lets a second check confirm an outage. One refused connection says little about those of Chroma.
const confirmationTime = 10 * time.Second

// outageFinding says why requests fail although the Pods may be ready.
func (s system) outageFinding() finding.Finding {
	if !s.started() {
		return finding.Finding{}
	}
	passed, now := ptr.Deref(s.chroma.Status.PassedChecks, v1alpha1.PassedChecks{}), s.currentChecks()
	previous := finding.Reason(s.writes.Condition(finding.ServerReady).Reason)
	outage := func(of service, kind finding.ConditionType, unchanged bool, reason finding.Reason) finding.Finding {
		before := s.writes.Condition(kind)
		lasts := before.Status == metav1.ConditionFalse && s.Now.Sub(before.LastTransitionTime.Time) >= confirmationTime
		// A function that has just started has no result yet.
		if unchanged && (of.fails() && lasts || (of.fails() || of.pending()) && previous == reason) {
			return finding.Finding{Reason: reason, Detail: of.check.Text()}
		}
		return finding.Finding{}
	}
	outdated, lost := s.comparedCollections()
	return finding.First(
		outage(s.postgres, finding.PostgresReady, now.Postgres != "" && now.Postgres == passed.Postgres, finding.PostgresUnavailable),
		outage(s.bucket, finding.ObjectStorageReady, now.ObjectStorage != "" && now.ObjectStorage == passed.ObjectStorage, finding.ObjectStorageUnavailable),
		collectionsFinding(finding.BucketOutdated, lost), collectionsFinding(finding.PostgresOutdated, outdated),
	)
}

func collectionsFinding(reason finding.Reason, ids []string) finding.Finding {
	if len(ids) == 0 {
		return finding.Finding{}
	}
	return finding.New(reason, finding.Facts{"collections": strings.Join(ids, ", ")})
}

// fails says whether a check has failed. A host that the function may not connect to was not checked.
func (s service) fails() bool {
	return !s.works() && !s.pending() && s.check.Reason != finding.HostNotAllowed
}

// currentChecks identifies the checks that the spec asks for. A failure with another address or other credentials says
// nothing about the running components.
func (s system) currentChecks() v1alpha1.PassedChecks {
	checksum := func(of service, address string) string {
		if !s.refused.None() || len(of.credentials) == 0 {
			return ""
		}
		return chart.CredentialsChecksum(string(s.chroma.GetUID())+address, of.secrets()...)
	}
	return v1alpha1.PassedChecks{
		Postgres:      checksum(s.postgres, database(s.values.Postgres)+"?"+s.values.Postgres.SSLMode),
		ObjectStorage: checksum(s.bucket, s.values.S3.URL()+"?"+s.values.S3.Region),
	}
}

// passedChecks returns what the status remembers of the checks. Nil: none has ever passed.
func (s system) passedChecks() *v1alpha1.PassedChecks {
	passed, now := ptr.Deref(s.chroma.Status.PassedChecks, v1alpha1.PassedChecks{}), s.currentChecks()
	if s.postgres.check.Reason == finding.CheckPassed && s.data.sameDatabase() {
		passed.Postgres = now.Postgres
	}
	if s.bucket.check.Reason == finding.CheckPassed && s.data.sameBucket() {
		passed.ObjectStorage = now.ObjectStorage
	}
	if passed == (v1alpha1.PassedChecks{}) {
		return nil
	}
	return &passed
}

// catalog returns that of the running system. Nil: it is unknown, or the spec points to other data.
func (s system) catalog() *Catalog {
	if !s.refused.None() || !s.data.inUse() {
		return nil
	}
	return s.checks.Catalog
}

// stalledCollections stay in the status until a check shows others.
func (s system) stalledCollections() []v1alpha1.CollectionReference {
	switch catalog := s.catalog(); {
	case s.Settings.Checks.Disabled:
		return nil
	case catalog != nil:
		return catalog.Stalled
	}
	return s.chroma.Status.StalledCollections
}

// comparedCollections stay in the status until a check has compared them again, or none ever will.
func (s system) comparedCollections() (outdated, lost []string) {
	switch catalog := s.catalog(); {
	case s.Settings.Checks.Disabled, s.bucket.unchecked():
		return nil, nil
	case catalog != nil && catalog.Compared:
		return catalog.Outdated, catalog.Lost
	}
	return s.chroma.Status.OutdatedCollections, s.chroma.Status.LostCollections
}

// catalogConditions say whether indexing and garbage collection work. Without a catalog, a known failure stays.
func (s system) catalogConditions(repairs map[string]repair) (out []reconcile.Condition) {
	add := func(kind finding.ConditionType, found finding.Finding) {
		status := protocol.Status(found.Level() == finding.Good)
		if found.Reason == finding.CheckDisabled || found.Level() == finding.Waiting {
			status = metav1.ConditionUnknown
		}
		out = append(out, protocol.Condition(kind, status, found.With(s.facts())))
	}
	switch catalog := s.catalog(); {
	case catalog != nil:
		indexing := indexingFinding(catalog.Stalled, s.workloads[chart.CompactionService])
		if s.values.Production == nil {
			indexing = indexing.With(finding.Facts{"profile": "Production"})
		}
		add(finding.Indexing, indexing)
		add(finding.GarbageCollected, garbageFinding(catalog.HasGarbage, repairs[chart.GarbageCollector].failed(s.Now)))
	case s.Settings.Checks.Disabled && s.writes.Condition(finding.Indexing).Type != "":
		add(finding.Indexing, finding.New(finding.CheckDisabled, nil))
		add(finding.GarbageCollected, finding.New(finding.CheckDisabled, nil))
	case (s.checks.CatalogUnread || s.postgres.fails()) && len(s.stalledCollections()) == 0 &&
		s.writes.Condition(finding.Indexing).Type != "":
		add(finding.Indexing, finding.New(finding.CatalogUnread, nil))
	}
	return out
}

func indexingFinding(stalled []v1alpha1.CollectionReference, compactor workload) finding.Finding {
	ids := make([]string, 0, len(stalled))
	for _, collection := range stalled {
		ids = append(ids, collection.ID)
	}
	facts := finding.Facts{"collections": strings.Join(ids, ", ")}
	switch {
	case len(stalled) == 0:
		return finding.New(finding.IndexingWorks, nil)
	case compactor.Name != "" && !compactor.keepsTrying():
		return finding.New(finding.IndexingAbandoned, facts)
	}
	return finding.New(finding.IndexingStalled, facts)
}

func garbageFinding(hasGarbage, repairFailed bool) finding.Finding {
	switch {
	case !hasGarbage:
		return finding.New(finding.GarbageCollectionWorks, nil)
	case repairFailed:
		return finding.New(finding.GarbageCollectionStalled, nil)
	}
	return finding.New(finding.GarbageCollectionOverdue, nil)
}

// collectorSymptom: old versions stay although the garbage collector is ready, and has all that it needs. After one
// failed call to the sysdb, Chroma's collector never runs again.
func (s system) collectorSymptom() symptom {
	collector, exists := s.workloads[chart.GarbageCollector]
	switch catalog := s.catalog(); {
	case !exists, s.Settings.Checks.Disabled, s.postgres.fails(), s.bucket.fails():
		return healthy // This ends the incident: an outage can stop the collector again, which then needs another restart.
	case catalog == nil:
		return unclear
	case !catalog.HasGarbage:
		return healthy
	case !collector.rolledOut():
		return excused
	}
	return ill
}
