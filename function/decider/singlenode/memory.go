package singlenode

import (
	"cmp"
	"encoding/json"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/growth"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/pvc"
	"github.com/function-chroma/function-chroma/function/feature"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/feature/compaction"
	"github.com/function-chroma/function-chroma/function/feature/restore"
	"github.com/function-chroma/function-chroma/function/shared/ledger"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

// A memory is what one reconciliation tells the next, through the status. Only this file knows how the status stores
// it.
type memory struct {
	// record is nil if the status has no version record.
	record  *ledger.Record
	attempt ledger.Attempt
	pvc     pvc.Memory
	// pod is the last Pod that the function has seen.
	pod rememberedPod
	// defaultImage is the default image that this Chroma keeps.
	defaultImage string
	// readyImage and readySpec are those of the last Pod that was ready.
	readyImage string
	readySpec  readySpec
	// volume is the last report of the agent. It can be nil.
	volume *chroma.VolumeStatus
	// wal is empty if no Pod with the agent is known to have used the volume.
	wal chroma.WALAtStop
	// restored is the message of the restore that has filled the volume.
	restored    string
	restore     restore.Memory
	backups     backup.Attempts
	compactions compaction.Results
	growth      growth.Remembered
	refusals    refusals
	// issuedTokens is the Secret with the tokens of the clients. Empty: the function issues none.
	issuedTokens string
	// network is nil until the function has decided who may connect.
	network *chroma.NetworkStatus

	phase      chroma.Phase
	endpoint   string
	generation int64
	// conditions are not encoded, because Crossplane writes them.
	conditions map[finding.ConditionType]feature.Condition

	// stored is the status as it was read. Fields that this file does not know stay unchanged.
	stored chroma.ChromaStatus
}

type rememberedPod struct {
	name, node string
	uid        types.UID
}

// A readySpec has the fields of a spec that go back when the API server refuses a Pod.
type readySpec struct {
	// spec is nil if there is none, or if the text is no spec.
	spec *chroma.ChromaSpec
	text string
}

// refusals are what the API server or the agent has refused. A Retry without attempts stands for none.
type refusals struct {
	// writes are those of composed resources, which package protocol tries again.
	writes []chroma.Retry
	// spec is a spec whose Pod the API server refused. Meanwhile, the server runs with the last spec that was ready.
	spec chroma.Retry
	// image is an image that cannot serve some collections.
	image chroma.Retry
	// agent says why a Pod has no agent.
	agent chroma.Retry
	// size is a size of the PVC that the API server refused.
	size chroma.Retry
}

// byRole returns the refusals that are no writes. In status.retries, each has a role that no composed resource has.
func (r *refusals) byRole() map[string]*chroma.Retry {
	return map[string]*chroma.Retry{
		"pod-spec":            &r.spec,
		"collection-settings": &r.image,
		"agent":               &r.agent,
		"pvc-size":            &r.size,
	}
}

// conditionResponsive is Crossplane's condition about its circuit breaker.
const conditionResponsive finding.ConditionType = "Responsive"

func decodeMemory(status chroma.ChromaStatus) memory {
	m := memory{
		record:  ledger.FromStatus(status),
		attempt: ledger.AttemptInStatus(status),
		pvc: pvc.Memory{
			Name: status.PVC, UID: types.UID(status.PVCUID), Accepted: status.AcceptedPVC,
			DeletionPolicy: status.PVCDeletionPolicy,
		},
		pod:          rememberedPod{name: status.Pod, node: status.Node, uid: types.UID(status.PodUID)},
		defaultImage: status.DefaultImage,
		readyImage:   status.Image,
		readySpec:    decodeReadySpec(status.LastReadySpec),
		volume:       status.Volume,
		wal:          walIn(status),
		restored:     status.Restored,
		restore:      restore.Memory{Status: status.Restore, NextID: status.NextRestoreID},
		backups: backup.Attempts{
			Complete:   status.Backup,
			Incomplete: status.IncompleteBackup,
			Failure:    status.BackupFailure,
		},
		compactions: compaction.Results{Last: status.Compact, Earlier: status.EarlierCompactRequests},
		growth: growth.Remembered{
			Sizes: ptr.Deref(status.Sizes, chroma.Sizes{}), Kill: status.LastKill, Cleanup: status.LastCleanup,
		},
		network:      status.Network,
		issuedTokens: status.IssuedTokensSecret,
		phase:        status.Phase,
		endpoint:     status.Endpoint,
		generation:   status.ObservedGeneration,
		conditions:   feature.Conditions(status.Conditions),
		stored:       status,
	}
	others := m.refusals.byRole()
	for _, retry := range status.Retries {
		if other := others[retry.Role]; other != nil {
			*other = retry
		} else {
			m.refusals.writes = append(m.refusals.writes, retry)
		}
	}
	return m
}

// encode returns the status with all fields, because Crossplane removes a field that the response leaves out.
func (m memory) encode() *chroma.ChromaStatus {
	status := m.unchangedStatus(m.record)
	m.attempt.WriteStatus(status)
	status.PVC, status.PVCUID, status.AcceptedPVC = m.pvc.Name, string(m.pvc.UID), m.pvc.Accepted
	status.PVCDeletionPolicy = m.pvc.DeletionPolicy
	status.Pod, status.PodUID, status.Node = m.pod.name, string(m.pod.uid), m.pod.node
	status.DefaultImage, status.Image = m.defaultImage, m.readyImage
	status.Volume, status.WALAtStop, status.Restored = m.volume, m.wal, m.restored
	status.Restore, status.NextRestoreID = m.restore.Status, m.restore.NextID
	status.Backup, status.IncompleteBackup = m.backups.Complete, m.backups.Incomplete
	status.BackupFailure = m.backups.Failure
	status.Compact, status.EarlierCompactRequests = m.compactions.Last, m.compactions.Earlier
	status.Phase, status.Endpoint, status.ObservedGeneration = m.phase, m.endpoint, m.generation
	status.Sizes, status.LastKill, status.LastCleanup = nil, m.growth.Kill, m.growth.Cleanup
	if m.growth.Sizes != (chroma.Sizes{}) {
		status.Sizes = &m.growth.Sizes
	}
	status.IssuedTokensSecret = m.issuedTokens
	status.Retries, status.Network = m.refusals.encode(), m.network
	return status
}

// unchangedStatus returns the status as it was read, without its conditions. A record that is not nil replaces the
// stored one.
func (m memory) unchangedStatus(record *ledger.Record) *chroma.ChromaStatus {
	status := m.stored
	status.Conditions = nil
	status.LastReadySpec = m.readySpec.text
	if record != nil {
		record.WriteStatus(&status)
	}
	return &status
}

func (r refusals) encode() []chroma.Retry {
	retries := slices.Clone(r.writes)
	for role, retry := range r.byRole() {
		if retry.Attempts > 0 {
			retry.Role = role
			retries = append(retries, *retry)
		}
	}
	slices.SortFunc(retries, func(a, b chroma.Retry) int { return cmp.Compare(a.Role, b.Role) })
	return retries
}

func decodeReadySpec(text string) readySpec {
	var plain any
	if json.Unmarshal([]byte(text), &plain) == nil && quantity.Check(plain) != nil {
		return readySpec{} // No schema checks this text, and the function never writes such a quantity.
	}
	spec := &chroma.ChromaSpec{}
	if json.Unmarshal([]byte(text), spec) != nil {
		return readySpec{text: text}
	}
	return readySpec{spec: spec, text: text}
}

// readySpecOf returns what a spec says about a Pod that is ready.
func readySpecOf(spec chroma.ChromaSpec, image string) readySpec {
	spec.Image = image
	spec = withPodFields(chroma.ChromaSpec{}, spec)
	text, _ := json.Marshal(spec) //nolint:errchkjson // A decoded spec can be encoded.
	return readySpec{spec: &spec, text: string(text)}
}

// wasReady says whether this Chroma ever had a ready server.
func (m memory) wasReady() bool { return m.readyImage != "" }

// server returns the condition ServerReady of the last reconciliation.
func (m memory) server() feature.Condition { return m.conditions[finding.ServerReady] }

// eventsDropped says whether Crossplane's circuit breaker is open, so that it drops watch events.
func (m memory) eventsDropped() bool {
	return m.conditions[conditionResponsive].Status == metav1.ConditionFalse
}
