package replace

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// A scene is a ready Chroma on the PVC new, whose restore 1 has just replaced the PVC old.
type scene struct {
	chroma.Chroma

	conditions     []any
	serves, hasPVC bool
	age            time.Duration
}

func (s *scene) has(kind finding.ConditionType, reason finding.Reason) {
	s.conditions = append(s.conditions, map[string]any{"type": string(kind), "reason": string(reason), "status": "True"})
}

func viewAfter(edit func(*scene)) *live.View {
	ended, s := time.Unix(1e9, 0), &scene{serves: true, hasPVC: true}
	s.Spec.Backup, s.Spec.Image = &chroma.Backup{}, "docker.io/chromadb/chroma:1.5.0"
	s.Spec.Storage = &chroma.Storage{Size: new(resource.MustParse("1Ki"))}
	s.Status.PVCUID, s.Status.NextRestoreID = "new", "2"
	s.Status.Restore = &chroma.RestoreStatus{
		ID: "1", Phase: chroma.RestoreSucceeded, Data: chroma.DataInUse, Replacement: chroma.ReplacementBackedUp, Time: metav1.NewTime(ended),
	}
	edit(s)
	v := &live.View{Chroma: &s.Chroma, Object: &unstructured.Unstructured{Object: *reconcile.Convert[map[string]any](&s.Chroma)}, Now: ended.Add(s.age)}
	_ = unstructured.SetNestedSlice(v.Object.Object, s.conditions, "status", "conditions")
	if s.hasPVC {
		v.PVC = &unstructured.Unstructured{}
	}
	if s.serves {
		v.Pod = &unstructured.Unstructured{Object: map[string]any{"status": map[string]any{"conditions": []any{map[string]any{"type": "Ready", "status": "True"}}}}}
	}
	return v
}

func TestStageAndLastWrites(t *testing.T) {
	type result struct {
		Stage  Stage
		Writes LastWrites
	}
	fills := func(s *scene) {
		s.Status.Restore.Phase, s.Status.Restore.Replacement = chroma.RestoreFilling, chroma.ReplacementRestoring
	}
	sent := func(request string) func(*scene) {
		return func(s *scene) { s.Annotations = map[string]string{chroma.AnnotationRestore: request} }
	}
	steps := func(s *scene) { s.has(finding.ContinuousBackupReady, finding.ContinuousCurrent) }
	for name, tc := range map[string]struct {
		edit func(*scene)
		want result
	}{
		"Ended":        {steps, result{NotBegun, SavedByStep}},
		"DelayedSteps": {func(s *scene) { s.has(finding.ContinuousBackupReady, finding.ContinuousDelayed) }, result{NotBegun, SavedByBackup}},
		"Hibernated": {func(s *scene) {
			s.Spec.Hibernate, s.serves = true, false
			s.has(finding.ContinuousBackupReady, finding.ContinuousPaused)
		}, result{NotBegun, SavedAlready}},
		"NextDay":      {func(s *scene) { s.age = intentLifetime }, result{NotBegun, SavedByBackup}},
		"StuckSince":   {func(s *scene) { s.serves = false }, result{NotBegun, NoServer}},
		"DamagedSince": {func(s *scene) { steps(s); s.has(finding.DataIntact, finding.DatabaseDamaged) }, result{NotBegun, Damaged}},
		"OtherRestore": {func(s *scene) { fills(s); s.Status.Restore.ID = chroma.RestoreEmptied }, result{NotBegun, HeldByRestore}},
		"Accepted":     {func(s *scene) { fills(s); s.Status.PVCUID = "old" }, result{Chosen, HeldByRestore}},
		"Sent":         {sent(`{"id":"2"}`), result{NotBegun, HeldByRestore}},
		"CancelSent":   {sent(`{"id":"2","cancel":true}`), result{NotBegun, SavedByBackup}},
		"BetweenPVCs":  {func(s *scene) { fills(s); s.Status.PVCUID, s.hasPVC, s.serves = "", false, false }, result{PVCDeleted, NoServer}},
		"NewVolumeFails": {func(s *scene) {
			fills(s)
			s.serves = false
			s.has(finding.ServerReady, finding.VolumeNotMounted)
		}, result{Chosen, NoServer}},
		"NewPVCLost": {func(s *scene) { fills(s); s.hasPVC, s.serves = false, false }, result{NotBegun, NoServer}},
	} {
		v := viewAfter(tc.edit)
		got := result{Intent{Command: "same", ID: "1", LostPVC: "old"}.Stage("same", v), LastWritesOf(v)}
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestPodWithoutLastStepIsBackedUp(t *testing.T) {
	for variable, want := range map[string]LastWrites{report.VariablePodUID: SavedByStep, "OTHER": SavedByBackup} {
		v := viewAfter(func(s *scene) { s.has(finding.ContinuousBackupReady, finding.ContinuousCurrent) })
		v.Pod.Object["spec"] = *reconcile.Convert[map[string]any](corev1.PodSpec{Containers: []corev1.Container{{
			Name: "watch", Args: arguments.Write(&arguments.Watch{Folder: "/data", Continuous: true}), Env: []corev1.EnvVar{{Name: variable}},
		}}})
		if diff := cmp.Diff(want, LastWritesOf(v)); diff != "" {
			t.Errorf("with %s: -want, +got:\n%s", variable, diff)
		}
	}
}

func TestTargetCountsGrowth(t *testing.T) {
	for name, tc := range map[string]struct {
		grown, ceiling string
		want           string
	}{
		"Grown": {grown: "8Ki", ceiling: "16Ki"},
		"WillGrow": {ceiling: "16Ki", want: "Warning: the backup has 4.0 KiB, and the new volume starts with 1Ki. " +
			"It may have to grow, so its StorageClass must allow expansion."},
		"Tight": {ceiling: "5Ki", want: "Warning: the backup has 4.0 KiB, and spec.storage.maxSize is 5Ki. The indexes may not fit."},
		"AboveCeiling": {ceiling: "2Ki", want: "the backup has 4.0 KiB, and spec.storage.maxSize is 2Ki. " +
			"Raise spec.storage.maxSize first, with room for the indexes"},
		"CeilingRemoved": {grown: "8Ki"},
		"AboveGrownSize": {grown: "2Ki", want: "the backup has 4.0 KiB, and the size of the volume is 2Ki. " +
			"Raise spec.storage.size first, with room for the indexes"},
	} {
		texts, err := TargetOf(viewAfter(func(s *scene) {
			if tc.grown != "" {
				s.Status.Sizes = &chroma.Sizes{Storage: new(resource.MustParse(tc.grown))}
			}
			if tc.ceiling != "" {
				s.Spec.Storage.MaxSize = new(resource.MustParse(tc.ceiling))
			}
		})).Check(chroma.BackupStatus{Size: 4096, Method: chroma.BackupThroughAPI})
		if err != nil {
			texts = []string{err.Error()}
		}
		if diff := cmp.Diff(tc.want, strings.Join(texts, " ")); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestTargetChecksBackup(t *testing.T) {
	const of = "docker.io/chromadb/chroma:"
	for name, tc := range map[string]struct {
		backup  chroma.BackupStatus
		blocked finding.Reason
		want    string
		refused bool
	}{
		"BeforeUpgrade": {backup: chroma.BackupStatus{Image: of + "1.5.0", Size: 512}, blocked: finding.Downgrade},
		"Older":         {backup: chroma.BackupStatus{Image: of + "1.4.1"}, want: "upgrades the restored data again"},
		"Newer":         {backup: chroma.BackupStatus{Image: of + "1.5.9"}, want: "set spec.image to " + of + "1.5.9", refused: true},
		"NewerRecords":  {backup: chroma.BackupStatus{Image: of + "1.5.9", Method: chroma.BackupThroughAPI}},
		"OfUser":        {want: "a version is unknown"},
		"Tight":         {backup: chroma.BackupStatus{Image: of + "1.5.0", Size: 1024}, want: "may not fit"},
		"TooLarge":      {backup: chroma.BackupStatus{Size: 1025}, want: "spec.storage.size is 1Ki", refused: true},
		"BadImage":      {blocked: finding.ImageNotAllowed, want: "no new server can start", refused: true},
	} {
		texts, err := TargetOf(viewAfter(func(s *scene) { s.has(finding.UpgradeBlocked, tc.blocked) })).Check(tc.backup)
		if err != nil {
			texts = []string{err.Error()}
		}
		got := strings.Join(texts, " ")
		if (err != nil) != tc.refused || !strings.Contains(got, tc.want) || tc.want == "" && got != "" {
			t.Errorf("%s: want %q and a refusal: %t, got %q, %v", name, tc.want, tc.refused, got, err)
		}
	}
}

func TestAbandonedIsLastOwnBackupOfOldVolume(t *testing.T) {
	all := []chroma.BackupStatus{
		{OwnerUID: "own", Time: metav1.Unix(1, 0)}, {OwnerUID: "own", Time: metav1.Unix(2, 0)},
		{OwnerUID: "other", Time: metav1.Unix(2, 0)}, {OwnerUID: "own", Time: metav1.Unix(3, 0)},
	}
	if diff := cmp.Diff(&all[1], Abandoned(all, "own", time.Unix(2, 0))); diff != "" {
		t.Errorf("-want, +got:\n%s", diff)
	}
}
