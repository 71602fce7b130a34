package v1alpha1

import (
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// DefaultContinuousInterval is the time between two steps of a continuous backup.
const DefaultContinuousInterval = 10 * time.Second

// ContinuousBackup saves the new writes of a single node in small steps, between its full backups.
type ContinuousBackup struct {
	// Interval between two steps, from 1s to 10m. A lost volume loses the writes of about this time. Default: 10s.
	// +optional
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
