package needs

import "time"

const (
	// sampleInterval is the least time between two samples, and sampleLife is how long a trend lasts without a new one.
	sampleInterval, sampleLife = time.Second, 5 * time.Second
	// horizon is how long the function can need to replace the Pod.
	horizon = 15 * time.Second
)

// A Trend says how fast the data adds to the memory of the server. It follows the estimate of the indexes instead of the memory itself,
// which also rises while the server loads an index or answers a large request.
type Trend struct {
	at             time.Time
	used, estimate int64
	// last is the rise in bytes per second since the sample before. lasting is the smaller of the last two, so one large batch is no trend.
	last, lasting float64
}

// IsDue says whether the memory has changed enough for a new sample.
func (t Trend) IsDue(used, limit int64, now time.Time) bool {
	return limit > 0 && now.Sub(t.at) >= sampleInterval && max(used-t.used, t.used-used) > limit/100
}

// With returns the trend after a sample.
func (t Trend) With(used, estimate int64, now time.Time) Trend {
	rise := float64(estimate-t.estimate) / now.Sub(t.at).Seconds()
	return Trend{at: now, used: used, estimate: estimate, last: rise, lasting: min(rise, t.last)}
}

// Reaches says whether the server would be at its limit before a larger Pod could replace it. Below a third of the limit, a short burst is more likely.
func (t Trend) Reaches(used, limit int64, now time.Time) bool {
	return now.Sub(t.at) < sampleLife && used > limit/3 && float64(used)+t.lasting*horizon.Seconds() > float64(limit)
}
