package distributed

import (
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/words"
)

// A Catalog is what the table of collections in Postgres shows. The function can miss an outage, so it looks for the
// symptoms that last.
type Catalog struct {
	// Stalled are a few collections whose backlog stands still, or whose compaction keeps failing.
	Stalled []v1alpha1.CollectionReference
	// Backlogs are a few large ones, the largest first.
	Backlogs []CollectionBacklog
	// HasGarbage says that a collection has old versions which the garbage collector should have deleted.
	HasGarbage bool
	// Outdated are the IDs of a few collections whose log in the bucket is further than Postgres knows.
	Outdated []string
	// Lost are the IDs of a few collections whose latest files the bucket lacks.
	Lost []string
	// Compared says whether the bucket has answered. Otherwise, Outdated and Lost say nothing.
	Compared bool
	// BacklogsUnread says that the logs in the bucket could not be read. Stalled then has only failing compactions.
	BacklogsUnread bool
}

// A CollectionBacklog counts the writes to a collection that are not indexed.
type CollectionBacklog struct {
	v1alpha1.CollectionReference

	Writes int64
}

// A health says what the checks of Postgres and the bucket mean for the components that run.
type health struct {
	now       time.Time
	status    *v1alpha1.ChromaStatus
	workloads map[string]workload
	// started says that the system was created, and hasProfile that the compactors run with the profile Production.
	started, hasProfile bool

	// disabled says that the settings turn off all checks.
	disabled         bool
	postgres, bucket service
	// current identifies the checks that the spec asks for.
	current v1alpha1.PassedChecks
	// sameDatabase and sameBucket say that the spec points to the data.
	sameDatabase, sameBucket bool
	// catalog is that of the running system. Nil: it is unknown, or the spec points to other data.
	catalog       *Catalog
	catalogUnread bool
}

func (s system) observeHealth() *health {
	h := &health{
		now: s.Now, status: &s.chroma.Status, workloads: s.workloads,
		started: s.started(), hasProfile: s.values.Production != nil && (s.values.Profile != "" || !s.keepsTemplate(chart.CompactionService)),
		disabled: s.Settings.Checks.Disabled, postgres: s.postgres, bucket: s.bucket, current: s.currentChecks(),
		sameDatabase: s.data.sameDatabase(), sameBucket: s.data.sameBucket(), catalogUnread: s.checks.CatalogUnread,
	}
	if s.refused.None() && s.data.inUse() {
		h.catalog = s.checks.Catalog
	}
	return h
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

// condition returns one of the last reconciliation. Its type is empty if there was none.
func (h health) condition(kind finding.ConditionType) metav1.Condition {
	return ptr.Deref(meta.FindStatusCondition(h.status.Conditions, string(kind)), metav1.Condition{})
}

// confirmationTime lets a second check confirm an outage. One refused connection says little about those of Chroma.
const confirmationTime = 10 * time.Second

// outageFinding says why requests fail although the Pods may be ready.
func (h health) outageFinding() finding.Finding {
	if !h.started {
		return finding.Finding{}
	}
	passed := ptr.Deref(h.status.PassedChecks, v1alpha1.PassedChecks{})
	previous := finding.Reason(h.condition(finding.ServerReady).Reason)
	outage := func(of service, kind finding.ConditionType, unchanged bool, reason finding.Reason) finding.Finding {
		before := h.condition(kind)
		lasts := before.Status == metav1.ConditionFalse && h.now.Sub(before.LastTransitionTime.Time) >= confirmationTime
		// A function that has just started has no result yet.
		if unchanged && (of.fails() && lasts || (of.fails() || of.pending()) && previous == reason) {
			return finding.Finding{Reason: reason, Detail: of.check.Text()}
		}
		return finding.Finding{}
	}
	outdated, lost := h.comparedCollections()
	postgresPassed := h.current.Postgres != "" && h.current.Postgres == passed.Postgres
	bucketPassed := h.current.ObjectStorage != "" && h.current.ObjectStorage == passed.ObjectStorage
	return finding.First(
		outage(h.postgres, finding.PostgresReady, postgresPassed, finding.PostgresUnavailable),
		outage(h.bucket, finding.ObjectStorageReady, bucketPassed, finding.ObjectStorageUnavailable),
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

// passedChecks returns what the status remembers of the checks. Nil: none has ever passed.
func (h health) passedChecks() *v1alpha1.PassedChecks {
	passed := ptr.Deref(h.status.PassedChecks, v1alpha1.PassedChecks{})
	if h.postgres.check.Reason == finding.CheckPassed && h.sameDatabase {
		passed.Postgres = h.current.Postgres
	}
	if h.bucket.check.Reason == finding.CheckPassed && h.sameBucket {
		passed.ObjectStorage = h.current.ObjectStorage
	}
	if passed == (v1alpha1.PassedChecks{}) {
		return nil
	}
	return &passed
}

// stalledCollections stay in the status until a check shows others.
func (h health) stalledCollections() []v1alpha1.CollectionReference {
	switch {
	case h.disabled:
		return nil
	case h.catalog != nil && (!h.catalog.BacklogsUnread || len(h.catalog.Stalled) > 0):
		return h.catalog.Stalled
	}
	return h.status.StalledCollections
}

// comparedCollections stay in the status until a check has compared them again, or none ever will.
func (h health) comparedCollections() (outdated, lost []string) {
	switch {
	case h.disabled, h.bucket.unchecked():
		return nil, nil
	case h.catalog != nil && h.catalog.Compared:
		return h.catalog.Outdated, h.catalog.Lost
	}
	return h.status.OutdatedCollections, h.status.LostCollections
}

// catalogConditions say whether indexing and garbage collection work. Without a catalog, a known failure stays.
func (h health) catalogConditions(facts, ofCompactors finding.Facts, collector repair) (out []reconcile.Condition) {
	add := func(kind finding.ConditionType, found finding.Finding) {
		status := protocol.Status(found.Level() == finding.Good)
		if found.Reason == finding.CheckDisabled || found.Level() == finding.Waiting {
			status = metav1.ConditionUnknown
		}
		out = append(out, protocol.Condition(kind, status, found.With(facts)))
	}
	switch {
	case h.catalog != nil:
		indexing := indexingFinding(h.stalledCollections(), h.workloads[chart.CompactionService])
		if indexing.Reason == finding.IndexingWorks && len(h.catalog.Backlogs) > 0 {
			indexing = backlogFinding(h.catalog.Backlogs)
		}
		if h.catalog.BacklogsUnread && indexing.Reason == finding.IndexingWorks {
			indexing = finding.New(finding.CatalogUnread, nil)
		}
		if !h.hasProfile {
			indexing = indexing.In(finding.NoProfile)
		}
		add(finding.Indexing, indexing.With(ofCompactors))
		add(finding.GarbageCollected, garbageFinding(h.catalog.HasGarbage, collector.failed(h.now)))
	case h.disabled && h.condition(finding.Indexing).Type != "":
		add(finding.Indexing, finding.New(finding.CheckDisabled, nil))
		add(finding.GarbageCollected, finding.New(finding.CheckDisabled, nil))
	case (h.catalogUnread || h.postgres.fails()) && len(h.stalledCollections()) == 0 &&
		h.condition(finding.Indexing).Type != "":
		add(finding.Indexing, finding.New(finding.CatalogUnread, nil))
	}
	return out
}

func indexingFinding(stalled []v1alpha1.CollectionReference, compactor workload) finding.Finding {
	ids := make([]string, 0, len(stalled))
	for _, collection := range stalled {
		ids = append(ids, nameOf(collection))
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

func nameOf(collection v1alpha1.CollectionReference) string {
	if collection.Name == "" {
		return collection.ID
	}
	return collection.Name + " (" + collection.ID + ")"
}

// backlogFinding rounds, so that the condition does not change with each write.
func backlogFinding(backlogs []CollectionBacklog) finding.Finding {
	const step = 5000
	texts := make([]string, 0, len(backlogs))
	for _, one := range backlogs {
		texts = append(texts, "at least "+words.Number(one.Writes/step*step)+" in "+nameOf(one.CollectionReference))
	}
	return finding.New(finding.BacklogLarge, finding.Facts{"backlogs": strings.Join(texts, ", ")})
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
func (h health) collectorSymptom() symptom {
	collector, exists := h.workloads[chart.GarbageCollector]
	switch {
	case !exists, h.disabled, h.postgres.fails(), h.bucket.fails():
		return healthy // This ends the incident: an outage can stop the collector again, which then needs another restart.
	case h.catalog == nil:
		return unclear
	case !h.catalog.HasGarbage:
		return healthy
	case !collector.rolledOut():
		return excused
	}
	return ill
}
