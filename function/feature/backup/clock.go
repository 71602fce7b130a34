package backup

import (
	"cmp"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
)

// clockTolerance is how far the time of a backup, which is from the clock of a node, may differ from another clock.
const clockTolerance = 15 * time.Minute

// plausibleTime replaces a time that is far from when the Pod got its node, which the API server has recorded. That is
// also safe after a slow start, because the backup has all earlier writes.
func plausibleTime(reported metav1.Time, pod corev1.Pod) metav1.Time {
	scheduled := scheduledAt(pod)
	if scheduled.IsZero() || reported.Sub(scheduled.Time).Abs() <= clockTolerance {
		return reported
	}
	return scheduled
}

func scheduledAt(pod corev1.Pod) metav1.Time {
	return cmp.Or(protocol.PodCondition(&pod, corev1.PodScheduled).LastTransitionTime, pod.CreationTimestamp)
}

// isAhead says whether a backup is dated in the future. The Pod of a continuous backup runs for weeks, so plausibleTime
// cannot correct its reports.
func isAhead(saved *chroma.BackupStatus, now time.Time) bool {
	return saved.Time.Sub(now) > clockTolerance
}

// laterBackup returns the later of two backups, which can be nil. With the same time, it is the first one. A backup
// from the future counts as the earlier one, because it would hide all others until then.
func laterBackup(a, b *chroma.BackupStatus, now time.Time) *chroma.BackupStatus {
	switch {
	case a == nil:
		return b
	case b == nil, isAhead(b, now) && !isAhead(a, now):
		return a
	case a.Time.Before(&b.Time), isAhead(a, now) && !isAhead(b, now):
		return b
	}
	return a
}
