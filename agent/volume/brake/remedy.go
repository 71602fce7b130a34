package brake

// A Remedy is the next step for a request that the brake has refused.
type Remedy int

// The remedies, from the cheapest one on.
const (
	// NoRemedy says that the refusal stands. The request would not fit even without history, so the history stays.
	NoRemedy Remedy = iota
	// Repeat says that the planned budget suffices. The triggers had charged earlier requests more than they took.
	Repeat
	// AwaitOthers says that the request can fit when the running ones have ended.
	AwaitOthers
	// EmptyWAL says that the request needs the space of the WAL.
	EmptyWAL
	// GiveUpHistory says that the request needs the space of old entries too.
	GiveUpHistory
)

// Remedy for the request that is waiting.
func (s Situation) Remedy() Remedy {
	if s.fits() {
		return Repeat
	}
	s.Unapplied = 0
	if s.fits() {
		return AwaitOthers
	}
	s.Disk.Free, s.WAL = s.Disk.Free+float64(s.WAL), 0
	if s.fits() {
		return EmptyWAL
	}
	s.Disk.FreePages += float64(s.Tables.History)
	if s.fits() {
		return GiveUpHistory
	}
	return NoRemedy
}

func (s Situation) fits() bool {
	next, _ := Plan(s)
	return next.Until.IsZero() || next.covers(s.Waiting)
}

// covers says whether the triggers would accept a request.
func (b Budget) covers(d Demand) bool {
	return b.Bytes >= max(1, d.Bytes) && b.Batch >= max(1, d.Records)
}
