// Package restore runs the restores of a Chroma or a Vald. status.restore has all their state, so they outlast the
// plugin, a Pod and the function.
//
// A decider calls Observe, Begin and Decide. The status always comes first: a Pod starts, and a volume is given up,
// only in a reconciliation that has read this step from the status.
package restore

import (
	"encoding/json"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/nodes"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// A Memory is what the status keeps.
type Memory struct {
	// Status is nil if there never was a restore.
	Status *chroma.RestoreStatus
	NextID string
	// Hibernated says that the server runs only for a restore. It is not stored.
	Hibernated bool
	// Alarm is a backup of this object that was just restored, and that reports a loss. It is stored as the last backup.
	Alarm *chroma.BackupStatus
}

// HoldsBackups says whether a backup could save half of the data, or delete the backup that is restored.
func (m Memory) HoldsBackups() bool { return m.Status.Runs() || m.Status.LacksData() }

// KeepsUnready says whether the object must not be Ready.
func (m Memory) KeepsUnready() bool {
	if !m.Status.Runs() || m.Status.LacksData() {
		return m.Status.LacksData()
	}
	request, _ := parseRequest(m.Status.Request)
	return !request.Repairs()
}

// KeepsClientsOut says whether clients could find a new server without its data. A filled volume needs only its server.
func (m Memory) KeepsClientsOut() bool {
	s := m.Status
	return s != nil && s.Data == chroma.DataNew && !s.AwaitsServer() || m.ReplacesHibernated()
}

// A Restore is what a user wants, and after Observe also what exists.
type Restore struct {
	Kind backup.Kind
	// Object has the name and namespace that users know, and the other metadata of the composite.
	Object metav1.ObjectMeta
	// Backup and Source are those of the spec. Both can be nil.
	Backup     *chroma.Backup
	Source     *chroma.BackupSource
	Hibernated bool
	// ServerSelector selects the Pods that answer the clients of a Chroma.
	ServerSelector map[string]string
	Agent          settings.Agent
	Security       settings.Security
	Remembered     Memory
	Now            time.Time
	// Unserved says that the object has had no server yet, so its data can be that of a deleted object.
	Unserved bool
	// Answers are those of Crossplane.
	Answers map[string]reconcile.Found

	// status and nextID follow the steps of this reconciliation. Without an ID, there never was a restore.
	status chroma.RestoreStatus
	nextID string
	alarm  *chroma.BackupStatus
	// pods by role.
	pods map[string]corev1.Pod
	// composedMark is the ConfigMap with the mark, if this object has it.
	composedMark *unstructured.Unstructured

	// Begin sets the rest. mark is the one that the stores have, and wantedMark the one that they need. Both can be nil.
	origin           Origin
	stores           Stores
	mark, wantedMark *mark
}

// Composes says whether a role is one of a restore.
func Composes(role string) bool {
	return role == chroma.RoleRestoreService || role == chroma.RoleRestoreMark || strings.HasPrefix(role, chroma.RoleRestorePod)
}

// Observe returns the restore with the objects that exist.
func (r Restore) Observe(observed map[string]*unstructured.Unstructured) (_ Restore, err error) {
	r.pods, r.composedMark = map[string]corev1.Pod{}, observed[chroma.RoleRestoreMark]
	for role, object := range observed {
		if strings.HasPrefix(role, chroma.RoleRestorePod) {
			var pod corev1.Pod
			err = errors.Join(err, reconcile.Decode(object, &pod))
			r.pods[role] = pod
		}
	}
	if r.Remembered.Status == nil {
		r.Remembered.Status = r.statusOnPods(observed[chroma.RolePod])
	}
	if r.Remembered.Status != nil {
		r.status = *r.Remembered.Status
	}
	if r.nextID = r.Remembered.NextID; r.nextID == "" {
		// After a lost status, the resourceVersion keeps an old request from taking effect again.
		r.nextID = shortHash(r.Object.UID, r.Object.ResourceVersion)
	}
	return r, err
}

// statusOnPods returns the restore that a lost status has interrupted, or nil.
func (r Restore) statusOnPods(server *unstructured.Unstructured) *chroma.RestoreStatus {
	var copies []string
	for _, role := range slices.Sorted(maps.Keys(r.pods)) {
		if pod := r.pods[role]; !succeeded(pod) {
			copies = append(copies, pod.Annotations[chroma.AnnotationRestoreStatus])
		}
	}
	if server != nil && server.GetAnnotations()[chroma.AnnotationRestoreStatus] != "" && neverRan(server) {
		copies = append(copies, server.GetAnnotations()[chroma.AnnotationRestoreStatus])
	}
	for _, text := range copies {
		if status := (&chroma.RestoreStatus{}); json.Unmarshal([]byte(text), status) == nil && status.LacksData() {
			return status
		}
	}
	return nil
}

// neverRan says whether a Pod has not got beyond its init containers.
func neverRan(object *unstructured.Unstructured) bool {
	var pod corev1.Pod
	return reconcile.Decode(object, &pod) == nil &&
		!slices.ContainsFunc(pod.Status.ContainerStatuses, func(status corev1.ContainerStatus) bool {
			return status.State.Running != nil || protocol.Terminated(status) != nil
		})
}

// statusCopy is the value of the annotation restore-status.
func (r Restore) statusCopy() string {
	text, _ := json.Marshal(r.status) //nolint:errchkjson // It has only texts, numbers and a time.
	return string(text)
}

// Memory returns what the status must keep after the steps so far.
func (r Restore) Memory() Memory {
	switch {
	case r.status.ID != "":
		return Memory{Status: &r.status, NextID: r.nextID, Hibernated: r.Hibernated, Alarm: r.alarm}
	case r.Backup != nil && r.origin == Unknown: // With its first ID, the object would no longer be new.
		return Memory{NextID: r.Remembered.NextID}
	}
	return Memory{NextID: r.nextID}
}

// Table declares the composed resources that the status asks for.
func (r Restore) Table() feature.Table {
	s := r.Remembered.Status
	if !needsPod(s) {
		return feature.Table{r.markRow()}
	}
	return feature.Table{r.markRow(), {
		Role: chroma.RoleRestoreService, APIVersion: "v1", Kind: "Service", Name: chroma.RestoreName(r.Object.Name),
		Wanted: r.Kind != backup.Vald && s.Data == chroma.DataNew, Refusal: finding.RestoreBlocked,
	}, {
		Role: roleOf(s.Pod), APIVersion: "v1", Kind: "Pod", Name: s.Pod,
		Wanted: s.Pod != "", Refusal: finding.RestoreBlocked,
	}}
}

// Contents identifies what the API server can refuse, by role. The name of a Pod has a hash of its content.
func (r Restore) Contents() map[string]string {
	contents := map[string]string{}
	for _, row := range r.Table() {
		if row.Wanted {
			contents[row.Role] = row.Name
		}
	}
	return contents
}

// OwnLabels returns the labels of the Pods by role. With those of the server, its Services would select them.
func (r Restore) OwnLabels() map[string]map[string]string {
	labels := map[string]map[string]string{}
	for role := range r.pods {
		labels[role] = r.labels()
	}
	return labels
}

// MarkQuestions asks for the mark of a deleted object. Begin needs the answer.
func (r Restore) MarkQuestions(state protocol.State) map[string]reconcile.Requirement {
	row := r.markRow()
	row.Wanted = r.Unserved && r.Object.Namespace != ""
	return feature.Table{row}.NameQuestions(state, r.Object.Namespace)
}

// questions depend only on the status and the composed resources, so all calls of a reconciliation ask the same.
func (r Restore) questions(state protocol.State) map[string]reconcile.Requirement {
	questions := r.Table().NameQuestions(state, r.Object.Namespace)
	maps.Copy(questions, r.MarkQuestions(state))
	if s := r.Remembered.Status; needsPod(s) {
		maps.Copy(questions, workload.AgentQuestions(r.Agent))
		maps.Copy(questions, nodes.Questions(r.pods[roleOf(s.Pod)]))
	}
	return questions
}

func needsPod(s *chroma.RestoreStatus) bool { return s.Runs() && s.Phase != chroma.RestoreFilling }

// enter returns the restore in another phase.
func (r Restore) enter(phase chroma.RestorePhase, message string) Restore {
	r.status.Phase, r.status.Message, r.status.Failures, r.status.Time = phase, message, 0, r.second()
	r.status.Replacement = replacementIn(r.status)
	return r
}

// release ends the restore, and lets the object use its data.
func (r Restore) release(phase chroma.RestorePhase, message string) Restore {
	r.status.Data = chroma.DataInUse
	return r.enter(phase, message)
}

func (r Restore) second() metav1.Time { return metav1.NewTime(r.Now.UTC().Truncate(time.Second)) }

const hashLength = 8

func shortHash(values ...any) string { return protocol.Hash(values)[:hashLength] }
