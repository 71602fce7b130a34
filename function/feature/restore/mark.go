package restore

import (
	"cmp"
	"encoding/json"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"
	applymetav1 "k8s.io/client-go/applyconfigurations/meta/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/untyped"
)

// The data outlasts its object, and the status does not. So a ConfigMap marks an unfinished restore. It has further
// owners that stay with the data, and Kubernetes deletes an object only when all its owners are gone.

// Stores say where an object has its data. The zero value means that the data ends with the object.
type Stores struct {
	// Names tell the stores from those of another object with the same name.
	Names []string
	// Owners keep the mark when the object is deleted.
	Owners []metav1.OwnerReference
}

// OnVolumes returns the stores of an object whose data is on PVCs.
func OnVolumes(pvcs ...*corev1.PersistentVolumeClaim) (stores Stores) {
	for _, pvc := range pvcs {
		stores.Names = append(stores.Names, string(pvc.UID))
		stores.Owners = append(stores.Owners,
			metav1.OwnerReference{APIVersion: "v1", Kind: "PersistentVolumeClaim", Name: pvc.Name, UID: pvc.UID})
	}
	return stores
}

// A remainder says what the next object does about an unfinished restore.
type remainder string

const (
	// beginAgain is for a restore of the spec that has written no record through the API.
	beginAgain remainder = "BeginAgain"
	// finish is for a part of the object's own backup.
	finish remainder = "Finish"
	// askUser is for a backup that a user has chosen. Admission checks who may choose one, but not who writes a ConfigMap.
	askUser remainder = "AskUser"
)

// A mark is the content of that ConfigMap.
type mark struct {
	Stores    []string  `json:"stores"`
	Remainder remainder `json:"remainder"`
	// Backup names what is being restored. It has no identity for a Pod.
	Backup chroma.RestoreRequest `json:"backup,omitzero"`
	// Created is when the first object was created. A Vald has had only clients' vectors since then.
	Created metav1.Time `json:"created,omitzero"`
	// FillID is the ID under which a volume remembers the choice of the agent.
	FillID string `json:"fillID,omitempty"`
}

const keyOfMark = "restore.json"

func textOfMark(configMap *unstructured.Unstructured) string {
	return untyped.Text(configMap, "data", keyOfMark)
}

func (m mark) text() string {
	text, _ := json.Marshal(m) //nolint:errchkjson // It has only texts and times.
	return string(text)
}

// markOn some stores, or nil. Anyone can have written the ConfigMap, so the backup is checked like a request.
func (r Restore) markOn(stores Stores) *mark {
	var found mark
	if json.Unmarshal([]byte(textOfMark(cmp.Or(r.composedMark, r.Answers[chroma.RoleRestoreMark].Object()))), &found) != nil ||
		!slices.ContainsFunc(found.Stores, func(name string) bool { return slices.Contains(stores.Names, name) }) {
		return nil
	}
	if found.Remainder != beginAgain && validate(found.Backup) != nil {
		found.Remainder, found.Backup = askUser, chroma.RestoreRequest{}
	}
	return &found
}

// isUnwritten says whether the restore is that of the spec, and has written no record through the API.
func (r Restore) isUnwritten() bool {
	s := r.status
	return s.Runs() && s.Request == "" && s.ID != chroma.RestoreInterrupted && s.Phase != chroma.RestoreWriting
}

// beginsAgain says whether the stores have nothing but what an unwritten restore has left there.
func (r Restore) beginsAgain() bool { return r.mark != nil && r.mark.Remainder == beginAgain }

// followMark takes over the restore that has left a part of a backup in the stores.
func (r Restore) followMark() Restore {
	if r.mark == nil || r.beginsAgain() || r.status.ID != "" && (!r.isUnwritten() || r.composedMark != nil) {
		return r
	}
	r.status = chroma.RestoreStatus{ID: chroma.RestoreInterrupted, Data: chroma.DataNew, OnCreate: r.Backup != nil}
	if r.mark.Remainder == finish && r.restoresOnCreate() {
		// The check refuses all other data, for example a database that was recovered meanwhile.
		r.status.Snapshot = r.mark.Backup.Snapshot
		return r.enter(chroma.RestoreChecking, "")
	}
	message := "A restore into this data was interrupted, for example because an earlier object with this name was deleted."
	if from := r.mark.Backup; from.Snapshot != "" {
		message += " To finish it: " + r.restoreCommand(from)
	}
	return r.enter(chroma.RestoreFailed, message)
}

// nextMark returns the mark that the stores need, or nil.
func (r Restore) nextMark(v Volume) *mark {
	s := r.status
	if s.ID == "" || !s.LacksData() || s.AwaitsServer() || s.Phase == chroma.RestoreFilling && r.keepsVolume(v) {
		return nil
	}
	if s.ID == chroma.RestoreInterrupted && r.mark != nil {
		return r.mark
	}
	next := &mark{Stores: r.stores.Names, Remainder: askUser}
	switch {
	case r.isUnwritten() && r.Kind == backup.Distributed: // Its Service is closed, so its stores are unchanged.
		return nil
	case r.isUnwritten():
		next.Remainder, next.Created, next.FillID = beginAgain, r.created(), r.fillID()
		return next
	case s.Request == "" && s.ID != chroma.RestoreFromSource && s.Snapshot != "":
		next.Remainder = finish
	}
	from := r.request()
	next.Backup = chroma.RestoreRequest{
		Of: from.Of, Snapshot: cmp.Or(s.Snapshot, from.Snapshot), RepositorySecret: from.RepositorySecret, At: from.At,
	}
	return next
}

// created returns the time before which data in the stores is not from this restore or its clients.
func (r Restore) created() metav1.Time {
	if r.beginsAgain() && !r.mark.Created.IsZero() {
		return r.mark.Created
	}
	return r.Object.CreationTimestamp
}

// fillID stays that of a deleted object. Its server can have created a database before the records were due, and with
// another ID the agent would take that database for data.
func (r Restore) fillID() string {
	own := string(r.Object.UID) + "/"
	isOfSpec := r.status.ID == chroma.RestoreOnCreate || r.status.ID == chroma.RestoreFromSource
	if isOfSpec && r.beginsAgain() && r.mark.FillID != "" && !strings.HasPrefix(r.mark.FillID, own) {
		return r.mark.FillID
	}
	return own + r.idOfFilling()
}

func (r Restore) markRow() feature.Row {
	name := r.Object.Name
	if r.Kind == backup.Vald {
		name += "-vald"
	}
	return feature.Row{
		Role: chroma.RoleRestoreMark, APIVersion: "v1", Kind: "ConfigMap", Name: chroma.RestoreMarkName(name),
		Wanted: r.Remembered.Status.LacksData() && !r.awaitsUser(), Refusal: finding.RestoreBlocked,
	}
}

// isMarked says whether a Pod may write: the next object would learn of it, or the data ends with this object.
func (r Restore) isMarked() bool {
	return r.wantedMark == nil || r.stores.endWithObject() || textOfMark(r.composedMark) == r.wantedMark.text()
}

func (s Stores) endWithObject() bool { return len(s.Owners) == 0 }

// markResources writes the mark after the status, and deletes it with the end of the restore.
func (r Restore) markResources() []protocol.Resource {
	named := r.Answers[chroma.RoleRestoreMark].Object()
	switch lacksData := r.Memory().Status.LacksData(); {
	case r.composedMark != nil && (!lacksData || r.wantedMark == nil):
		return []protocol.Resource{{Role: chroma.RoleRestoreMark, Policy: protocol.Delete}}
	case r.stores.endWithObject():
	case lacksData && r.wantedMark != nil && r.Remembered.Status.LacksData():
		return []protocol.Resource{protocol.Applied(chroma.RoleRestoreMark, r.configMap(*r.wantedMark))}
	case r.mark != nil && r.composedMark == nil && metav1.GetControllerOfNoCopy(named) == nil:
		// Only an adopted mark can be deleted. A mark that stayed would mislead the object after this one.
		return []protocol.Resource{protocol.Applied(chroma.RoleRestoreMark, r.configMap(*r.mark))}
	}
	return nil
}

func (r Restore) configMap(content mark) *applycorev1.ConfigMapApplyConfiguration {
	labels := workload.Labels(r.Object.Name)
	if r.Kind == backup.Vald {
		labels = workload.ValdLabels(r.Object.Name, chroma.ComponentTransfer)
		labels[valdv1.LabelManagedResource] = "ConfigMap"
	}
	configMap := applycorev1.ConfigMap(r.markRow().Name, r.Object.Namespace).
		WithLabels(labels).WithData(map[string]string{keyOfMark: content.text()})
	for _, owner := range r.stores.Owners {
		configMap.WithOwnerReferences(applymetav1.OwnerReference().
			WithAPIVersion(owner.APIVersion).WithKind(owner.Kind).WithName(owner.Name).WithUID(owner.UID))
	}
	return configMap
}
