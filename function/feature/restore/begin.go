package restore

import (
	"cmp"
	"reflect"
	"strings"

	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// An Origin says whether the spec of an object may start a restore.
type Origin int

const (
	// Unknown says that the function does not know yet.
	Unknown Origin = iota
	// Established objects have served clients.
	Established
	// Starting objects have had a Pod for their server, which may never have run.
	Starting
	// Created objects have never had a server. They can still have data, which only the agent sees.
	Created
	// Adopted objects take over a running server.
	Adopted
)

// A Subject is what a restore must know about an object before it begins.
type Subject struct {
	Origin Origin
	// Undeployed says that a Vald has neither agents nor volumes.
	Undeployed bool
	// Volume is that of a single node.
	Volume Volume
	// Backup is the state of the backup that ends a replacement.
	Backup chroma.ReplacementState
	Stores Stores
}

// Begin starts or ends the restore that the spec or a request asks for, and follows the filling of a volume.
func (r Restore) Begin(subject Subject) Restore {
	v := subject.Volume
	r.stores, r.mark = subject.Stores, r.markOn(subject.Stores)
	r = r.followMark().followBackup(subject.Backup).followSource(v).followSpec(subject).followEmptied(v)
	// The result of a volume comes first: it decides where a request continues.
	r = r.fill(v).endEmptied(v).accept(subject)
	r.origin, r.wantedMark = subject.Origin, r.nextMark(v)
	return r
}

// restoresOnCreate applies the default of that field only to an object that began with it. So neither an upgrade nor
// a later spec.backup lets an object restore by itself.
func (r Restore) restoresOnCreate() bool {
	return r.Backup != nil && ptr.Deref(r.Backup.RestoreIfNew, beganOnCreate(r.status))
}

// beganOnCreate also reads the ID, because the API server drops the field onCreate until the definition is upgraded too.
func beganOnCreate(s chroma.RestoreStatus) bool { return s.OnCreate || s.ID == chroma.RestoreOnCreate }

// isNew says whether this is the first decision about an object. Each earlier one has left an ID for the next request.
func (r Restore) isNew(origin Origin) bool {
	return r.beginsAgain() || r.Remembered.NextID == "" && (origin == Created || origin == Adopted)
}

// HoldsDeployment says whether a new Vald must wait. Nothing can keep its clients out later.
func (r Restore) HoldsDeployment() bool {
	return r.status.Data == chroma.DataNew &&
		(r.status.Phase == chroma.RestoreChoosing || r.status.Phase == chroma.RestoreRefused)
}

func (r Restore) followSpec(subject Subject) Restore {
	isOfOwnBackup := r.status.ID == chroma.RestoreOnCreate || r.status.ID == chroma.RestoreInterrupted
	if isOfOwnBackup && r.status.Runs() && !r.restoresOnCreate() {
		return r.withoutField()
	}
	if r.beginsAgain() {
		subject.Origin = Created
	}
	onCreate := r.Backup != nil && ptr.Deref(r.Backup.RestoreIfNew, r.isNew(subject.Origin))
	if r.status.ID != "" || subject.Origin == Unknown || subject.Origin == Established || r.Source == nil && !onCreate {
		return r
	}
	r.status = chroma.RestoreStatus{ID: chroma.RestoreOnCreate, Data: chroma.DataNew, OnCreate: onCreate}
	if r.Source != nil && (!onCreate || r.beginsWithSource(subject.Volume)) {
		r.status.ID = chroma.RestoreFromSource
	}
	switch {
	case subject.Origin == Adopted:
		return r.release(chroma.RestoreKeptData, "")
	case r.Kind == backup.SingleNode:
		return r.enter(chroma.RestoreFilling, subject.Volume.StoredResult)
	case subject.Undeployed:
		return r.enter(chroma.RestoreChoosing, "")
	}
	return r.enter(chroma.RestoreChecking, "")
}

// withoutField ends the search for a backup when restoreOnCreate is turned off. What is being written must be finished.
func (r Restore) withoutField() Restore {
	switch hasWritten := !r.isUnwritten(); {
	case hasWritten && r.Backup == nil:
		return r.enter(chroma.RestoreFailed, "The field spec.backup was removed.")
	case hasWritten, r.status.AwaitsServer(), r.defersSource():
		return r
	}
	r.status.Pod = ""
	return r.release(chroma.RestoreCancelled, "The spec no longer asks for it.")
}

// accept the request in the annotation, if it has the ID that the status offers.
func (r Restore) accept(subject Subject) Restore {
	text := r.Object.Annotations[chroma.AnnotationRestore]
	request, err := parseRequest(text)
	if request.ID == "" || request.ID != r.Remembered.NextID {
		return r
	}
	if err == nil && !request.Cancel {
		err = cmp.Or(validate(request), r.validateReplacement(request, subject.Volume))
	}
	r.nextID = shortHash(request.ID)
	isFilled := r.status.AwaitsServer() && !request.Cancel && request.LostPVC == ""
	if err != nil && r.Memory().HoldsBackups() || isFilled {
		return r // The unfinished restore must not be forgotten.
	}
	before, continues := r.status, r.isContinuedBy(request)
	sameChoice := reflect.DeepEqual(r.request().Choice, request.Choice)
	r.status = statusAfter(before, request, text)
	if continues {
		r.status.Snapshot = before.Snapshot
	}
	switch isNew := before.Data == chroma.DataNew; {
	case err != nil:
		return r.enter(chroma.RestoreRefused, "The annotation "+chroma.AnnotationRestore+" is invalid: "+err.Error())
	case request.Cancel && before.EmptiedPVC != "" && before.Phase == chroma.RestoreFilling && !before.AwaitsServer():
		// The message must remember this, because emptiedPVC ends when the server is ready.
		return r.release(chroma.RestoreCancelled, string(finding.AcceptsLoss))
	case request.Cancel:
		return r.release(chroma.RestoreCancelled, "")
	case request.LostPVC != "", request.Replace, isNew && before.Phase == chroma.RestoreFilling:
		return r.enter(chroma.RestoreFilling, "")
	case isNew && subject.Undeployed:
		return r.enter(chroma.RestoreChoosing, "")
	case continues && sameChoice && before.Phase == chroma.RestoreWriting:
		// A check would refuse what clients have written meanwhile. After Failed, it must find wrongly stored records.
		return r.enter(chroma.RestoreWriting, "")
	}
	return r.enter(chroma.RestoreChecking, "")
}

// statusAfter begins the status of a request with what an earlier restore has left unfinished.
func statusAfter(before chroma.RestoreStatus, request chroma.RestoreRequest, text string) chroma.RestoreStatus {
	status := chroma.RestoreStatus{
		ID: request.ID, Request: text, Data: cmp.Or(before.Data, chroma.DataInUse), EmptiedPVC: before.EmptiedPVC,
		OnCreate: beganOnCreate(before),
	}
	if request.Replace || status.LacksData() && (before.Replacement != "" || before.EmptiedPVC != "") {
		status.Replacement = chroma.ReplacementRestoring
	}
	return status
}

// isContinuedBy says whether a request means the backup of which the object has a part.
func (r Restore) isContinuedBy(next chroma.RestoreRequest) bool {
	if r.status.Snapshot == "" || !r.status.LacksData() || next.Cancel {
		return false
	}
	if next.Snapshot != latest {
		return strings.HasPrefix(r.status.Snapshot, next.Snapshot)
	}
	last := r.request()
	sameHost := last.Of == next.Of || strings.HasSuffix(last.Of, "/"+next.Of) || strings.HasSuffix(next.Of, "/"+last.Of)
	return last.Snapshot == latest && sameHost && last.RepositorySecret == next.RepositorySecret
}
