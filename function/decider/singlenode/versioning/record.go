package versioning

import (
	"slices"

	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// A Record says which versions have opened the data.
type Record struct {
	ledger.Record

	// Attempt is pending while no server has started since it began.
	Attempt ledger.Attempt
	// Agreed says that the status and the PVC both have this record.
	Agreed bool
	// Ignored says why a declaration of the version was ignored.
	Ignored string
}

// declaredRecord returns the stored record and its readiness, with the version that a user has declared.
func (in Input) declaredRecord() (Record, ledger.Readiness) {
	r := Record{Record: in.Stored.Record, Agreed: in.Stored.Agreed}
	if in.Stored.OnPVC == nil {
		return r, in.Stored.Readiness
	}
	declared, err := r.Declare(in.Declaration)
	if err != nil && r.Unknown {
		r.Ignored = "Annotation ignored: " + err.Error()
	}
	readiness := in.Stored.Readiness.With(declared.DeclaredReady(in.Declaration, *in.Stored.OnPVC))
	if r.Lost() && !declared.Unknown && in.Pod != nil && !in.Pod.refusedByAgent() && !in.Pod.Version.IsZero() {
		declared = declared.Raise(in.Pod.Version) // The agent may just have let it open the data.
	}
	return r.with(declared), readiness
}

// seen adds what ran in the Pod.
func (r Record) seen(e Edit) Record {
	if r.PVCUID == "" {
		return r
	}
	if e.Seen != nil {
		r = r.with(r.Observe(*e.Seen))
		if e.Allowed && !r.Unknown {
			r = r.recoverWith(e.Seen.Image, e.Seen.Version)
			if e.EditedImageReady && r.RecoversBetterWith(e.Seen.Version) {
				r = r.with(r.WithRecoveryImage(e.Seen.Image))
			}
		}
	}
	if !e.Opened.IsZero() {
		r = r.with(r.Opened(e.Opened))
	}
	return r
}

// WithoutAttempt has only the versions that may have opened the data, without those of a pending attempt.
func (r Record) WithoutAttempt() ledger.Record {
	if r.Attempt.Pending() {
		return r.Attempt.Opened
	}
	return r.Record
}

// RaisedFor adds the version of an image before it runs. An unknown version protects the data as well.
func (r Record) RaisedFor(next Candidate) Record {
	if r.Unknown {
		return r
	}
	if next.Verdict.Permitted {
		// The image does not become the recovery image, which starts without a verdict and would outlast its permission.
		return r.with(r.RaiseWithPermission(next.Release.Version))
	}
	return r.with(r.Raise(next.Release.Version)).recoverWith(next.Image, next.Release.Version)
}

// recoverWith an image that was not ready yet, if no image was ready on the data in its format.
func (r Record) recoverWith(image string, version compatibility.Version) Record {
	if r.RecoveryImage != "" || !version.Equal(r.Versions[r.Last]) {
		return r
	}
	return r.with(r.WithRecoveryImage(image))
}

// podImageIsRecoveryImage is true if the ready Pod runs the wanted version, or a version that can read the data.
// The Pod's image then replaces the image from the agent's report, which may have crashed.
func (r Record) podImageIsRecoveryImage(e Edit, wanted compatibility.Version) bool {
	if e.ReadyImage == "" || e.Opened.Product != r.Last {
		return false
	}
	noChangePending := e.Seen == nil && !r.Unknown && !slices.Contains(r.Ahead, r.Last)
	return e.Opened.Equal(wanted) || noChangePending && e.Opened.Reads(r.Versions[r.Last])
}

// with another content, which the status and the PVC do not have yet.
func (r Record) with(next ledger.Record) Record {
	r.Agreed = r.Agreed && next.Equal(r.Record)
	r.Record = next
	return r
}

// IsStoredFor says whether the status and the PVC both say that an image may have run. Only then its Pod is created.
func (r Record) IsStoredFor(next Candidate) bool {
	return r.Agreed && (r.Covers(next.Release.Version) || r.Lost())
}
