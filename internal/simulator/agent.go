package simulator

import (
	"encoding/json"
	"slices"
	"strconv"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/untyped"
	"github.com/function-chroma/function-chroma/internal/versions"
)

// runAgent plays the commands restore and prepare of the agent: it returns the exit code and the termination message. It judges with the
// agent's own rules. Other init containers do nothing.
func (c *kubelet) runAgent(pod *unstructured.Unstructured, pvcs, written []string) (code int32, message string) {
	needsData := untyped.Text(pod, "metadata", "annotations", chroma.AnnotationNeedsData) != ""
	switch {
	case len(pvcs) == 0:
		return 0, ""
	case c.Agent != nil:
		return c.Agent(types.UID(pvcs[0]), written)
	case slices.Contains(written, arguments.CommandRestore) && needsData && c.volume(pvcs[0]).Empty():
		return found(report.FoundData, "The restore of this Pod has ended.")
	case slices.Contains(written, arguments.CommandRestore):
		return c.restore(pvcs[0], written)
	case !slices.Contains(written, arguments.CommandPrepare):
		return 0, ""
	}
	told, err := arguments.Parse[arguments.Prepare](written)
	if err != nil {
		return arguments.CodeOfParser, ""
	}
	volume := c.volume(pvcs[0])
	var status chroma.VolumeStatus
	if needsData && volume.Empty() {
		status = report.Emptied()
	} else {
		status = volume.prepare(told.Request(), told.KeepLog, memoryLimit(pod))
		status.HistoryShortened, status.Compact = volume.HistoryShortened, volume.compact(told, status.State, c.Now())
	}
	volume.Answers = append(volume.Answers, status.State)
	if status.Unwritable = volume.Unwritable; !volume.Receipt.IsZero() && status.State != chroma.VolumeRefused {
		volume.Receipt.Start, volume.Receipt.Contents = strconv.Itoa(len(volume.Answers)), strconv.Itoa(volume.Writes)
		status.Receipt = volume.Receipt.String()
	}
	if status.State == chroma.VolumeRefused {
		code = 1
	}
	text, err := json.Marshal(status)
	if err != nil {
		return 2, err.Error()
	}
	return code, string(text)
}

// prepare the volume for the next server. If the agent knows the data format no more, it still records the versions. The real agent checks a
// version outside the table again when its server answers. Here, such a version stays NotChecked.
func (v *Volume) prepare(request versions.Request, keepLog bool, memory int64) chroma.VolumeStatus {
	if v.Unreadable && request.Unknown { // Only the volume could decide.
		return request.Failed("")
	}
	unknown, unkept := report.UnknownFormat(request.Wanted), report.UnkeptLog(keepLog)
	if v.Empty() {
		v.Record, v.LogKept = versions.Record{}.Allow(request.Wanted), keepLog
		return report.UnlessAtRisk(chroma.VolumeStatus{State: chroma.VolumeEmpty, SparseReady: request.Wanted.Format().Migrations.Sparse}, unknown, unkept)
	}
	record := v.Record.After(len(v.Openings)).With(request)
	if verdict := record.Judge(request); !verdict.Allowed {
		return record.Refused(verdict)
	}
	if limits := request.Wanted.LimitsAfter(record.Last); len(limits.Outside(v.Settings)) > 0 {
		return record.RefusedSettings(limits, limits.Outside(v.Settings))
	}
	if len(v.Unfinished) > 0 && record.LeavesSparse(request.Wanted) {
		return record.RefusedWrites(v.Unfinished)
	}
	v.Record = record.Allow(request.Wanted)
	if v.Unreadable {
		return record.Report(chroma.VolumeStatus{State: chroma.VolumeNotChecked})
	}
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
		status = report.UnlessAtRisk(status, unknown, unkept)
	}
	if !v.Damaged { // Otherwise, only the log can have the vectors.
		v.LogKept, status = keepLog, report.UnlessAtRisk(status, unknown)
	}
	if v.Memory > memory {
		status.Needs = &chroma.Needs{Memory: v.Memory}
	}
	return record.Report(status)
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
