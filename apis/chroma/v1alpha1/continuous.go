package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DefaultContinuousInterval is the time between two steps of a continuous backup.
const DefaultContinuousInterval = 10 * time.Second

// LongestContinuousInterval that spec.backup.continuous.interval can have.
const LongestContinuousInterval = 10 * time.Minute

const (
	// RoleContinuous is the Deployment of a continuous backup.
	RoleContinuous = "continuous"
	// LabelContinuous has the name of the Chroma on the Pods of its continuous backup. They also have the labels of other
	// backups, so that the same NetworkPolicies select them.
	LabelContinuous = Group + "/continuous"
	// ContainerContinuous saves the steps. It is ready while they are not delayed.
	ContainerContinuous = "continuous"
	// ContainerAnnounce ends to report a full backup or a problem.
	ContainerAnnounce = "announce"
)

// ContinuousBackup saves the new writes of a single node in small steps, between its full backups.
type ContinuousBackup struct {
	// Interval between two steps, from 1s to 10m. A lost volume loses the writes of about this time. Default: 10s.
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:MaxLength=32
	// +kubebuilder:validation:XValidation:rule=`type(self) == string && self.matches(r'^([0-9]{1,4}([.][0-9]{1,3})?[ms]){1,2}$') && duration(self) >= duration('1s') && duration(self) <= duration('10m')`,message="interval must be a duration from 1s to 10m with the units m or s, like 10s"
	Interval *metav1.Duration `json:"interval,omitempty"`
}

// IntervalOrDefault is the time between two steps.
func (c ContinuousBackup) IntervalOrDefault() time.Duration {
	if c.Interval == nil {
		return DefaultContinuousInterval
	}
	return c.Interval.Duration
}

// ContinuousName of the Deployment that saves the steps.
func ContinuousName(chroma string) string { return shortened(chroma, "-continuous", 63) }
