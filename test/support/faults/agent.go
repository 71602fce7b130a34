package faults

import (
	"encoding/json"
	"path"
	"strconv"
	"time"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// Restore the data that BackUp has saved, unless the volume has data or is not writable.
func (f hooks) Restore(data *simulator.Volume, told arguments.Restore) (code int32, message string) {
	switch v, backup := f.extend(data), f.backups[path.Base(told.Of)]; {
	case v.Restored:
	case v.Unwritable != "":
		text, _ := json.Marshal(report.Restore{Unwritable: v.Unwritable, Message: report.TextOf(v.Unwritable)}) //nolint:errchkjson // It has only texts.
		return int32(exit.Error), string(text)
	case !v.Empty(), backup == nil:
		return data.Restore(told)
	default:
		*data = *copyOf(backup).Volume
		*v = Volume{Volume: data, Settings: backup.Settings, Restored: true}
	}
	return 0, "Restored a backup of " + told.Of + "."
}

// Prepare a volume, and report its faults.
func (f hooks) Prepare(data *simulator.Volume, pod *unstructured.Unstructured, told arguments.Prepare) chroma.VolumeStatus {
	v, status := f.extend(data), report.Emptied()
	if !v.LacksData(pod) {
		status = v.prepare(told.Request(), told.KeepLog, memoryLimit(pod))
		status.HistoryShortened, status.Compact = v.HistoryShortened, v.compact(told, status.State, f.cluster.Now())
	}
	v.Answers = append(v.Answers, status.State)
	if status.Unwritable = v.Unwritable; !v.Receipt.IsZero() && status.State != chroma.VolumeRefused {
		v.Receipt.Start, v.Receipt.Contents = strconv.Itoa(len(v.Answers)), strconv.Itoa(v.Writes)
		status.Receipt = v.Receipt.String()
	}
	return status
}

// prepare the volume for the next server. The simulator decides wherever no fault changes the answer.
func (v *Volume) prepare(request versions.Request, keepLog bool, memory int64) chroma.VolumeStatus {
	record := v.Record.After(len(v.Openings)).With(request)
	switch limits := request.Wanted.LimitsAfter(record.Last); {
	case v.Unreadable && request.Unknown: // Only the volume could decide.
		return request.Failed("")
	case v.Empty(), !record.Judge(request).Allowed:
		return v.Prepare(request, keepLog)
	case len(limits.Outside(v.Settings)) > 0:
		return record.RefusedSettings(limits, limits.Outside(v.Settings))
	case len(v.Unfinished) > 0 && record.LeavesSparse(request.Wanted):
		return record.RefusedWrites(v.Unfinished)
	case v.StaysTuned != nil && !request.Wanted.Known():
		return record.RefusedTuned(v.StaysTuned)
	case !v.Unreadable && !v.Stalled && !v.Damaged && v.Memory <= memory:
		return v.Prepare(request, keepLog)
	}
	v.Record = record.Allow(request.Wanted)
	if v.Unreadable {
		return record.Report(chroma.VolumeStatus{State: chroma.VolumeNotChecked})
	}
	return record.Report(v.repair(report.UnknownFormat(request.Wanted), keepLog, memory))
}

// repair a stalled log and damaged indexes, as far as the log and the memory allow.
func (v *Volume) repair(unknown report.Risk, keepLog bool, memory int64) chroma.VolumeStatus {
	status := chroma.VolumeStatus{State: chroma.VolumeIntact}
	if v.Stalled {
		status.Message, v.Stalled = "The agent repaired an entry of the log.", false
	}
	switch {
	case v.Damaged && v.LogKept && v.Memory > memory:
		status.State = chroma.VolumeIndexNotBuilt
	case v.Damaged && v.LogKept:
		status.State, v.Damaged = chroma.VolumeIndexRebuilt, false
	case v.Damaged:
		status.State = chroma.VolumeIndexDamaged
	default:
		status = report.UnlessAtRisk(status, unknown, report.UnkeptLog(keepLog))
	}
	if !v.Damaged { // Otherwise, only the log can have the vectors.
		v.LogKept, status = keepLog, report.UnlessAtRisk(status, unknown)
	}
	if v.Memory > memory {
		status.Needs = &chroma.Needs{Memory: v.Memory}
	}
	return status
}

// compact the volume as the simulator does, and put its faults into a new result.
func (v *Volume) compact(told arguments.Prepare, state chroma.VolumeState, now time.Time) *chroma.CompactResult {
	earlier := len(v.Compacts)
	result := v.Compact(told, state, now)
	switch {
	case len(v.Compacts) == earlier, result.State == chroma.CompactUnsupported:
	case v.Unreadable:
		result.State, result.Message = chroma.CompactFailed, "The agent cannot read the volume."
	case v.Needs > 0:
		result.State, result.Needed = chroma.CompactNoSpace, v.Needs
	default:
		if told.RemoveFolders {
			v.Folders = 0
		}
		result.Freed, result.Folders, v.Deleted = v.Deleted, v.Folders, 0
		if v.Folders > 0 {
			result.State = chroma.CompactIncomplete
		}
	}
	return result
}

// Delay is the CompactTime of the first volume, if the arguments have a new request to compact.
func (f hooks) Delay(pvcs, written []string) time.Duration {
	if len(pvcs) == 0 {
		return 0
	}
	v := f.Volume(types.UID(pvcs[0]))
	if v == nil || v.CompactTime == 0 {
		return 0
	}
	if told, _ := arguments.Parse[arguments.Prepare](written); !v.IsNew(told.Compact) {
		return 0
	}
	return v.CompactTime
}

// memoryLimit of the server. Without one, Kubernetes tells the agent the memory of the Node.
func memoryLimit(pod *unstructured.Unstructured) int64 {
	const ofNode = 16 << 30
	found, _, _ := unstructured.NestedFieldNoCopy(pod.Object, "spec", "containers")
	if containers, _ := found.([]any); len(containers) > 0 {
		server, _ := containers[0].(map[string]any)
		text, _, _ := unstructured.NestedString(server, "resources", "limits", "memory")
		if limit, err := resource.ParseQuantity(text); err == nil {
			return limit.Value()
		}
	}
	return ofNode
}
