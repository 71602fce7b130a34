package simulator

import (
	"encoding/json"
	"slices"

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
	switch {
	case len(pvcs) == 0:
		return 0, ""
	case c.Agent != nil:
		return c.Agent(types.UID(pvcs[0]), written)
	case slices.Contains(written, arguments.CommandRestore) && c.volume(pvcs[0]).LacksData(pod):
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
	status := c.Faults.Prepare(c.volume(pvcs[0]), pod, told)
	if status.State == chroma.VolumeRefused {
		code = 1
	}
	text, err := json.Marshal(status)
	if err != nil {
		return 2, err.Error()
	}
	return code, string(text)
}

// LacksData says that a Pod needs data, and finds the volume empty.
func (v *Volume) LacksData(pod *unstructured.Unstructured) bool {
	return untyped.Text(pod, "metadata", "annotations", chroma.AnnotationNeedsData) != "" && v.Empty()
}

// Prepare an intact volume for the next server. If the agent knows the data format no more, it still records the versions. The real agent
// checks a version outside the table again when its server answers. Here, such a version stays NotChecked.
func (v *Volume) Prepare(request versions.Request, keepLog bool) chroma.VolumeStatus {
	unknown, unkept := report.UnknownFormat(request.Wanted), report.UnkeptLog(keepLog)
	if v.Empty() {
		v.Record, v.LogKept = versions.Record{}.Allow(request.Wanted), keepLog
		return report.UnlessAtRisk(chroma.VolumeStatus{State: chroma.VolumeEmpty, SparseReady: request.Wanted.Format().Migrations.Sparse}, unknown, unkept)
	}
	record := v.Record.After(len(v.Openings)).With(request)
	if verdict := record.Judge(request); !verdict.Allowed {
		return record.Refused(verdict)
	}
	v.Record, v.LogKept = record.Allow(request.Wanted), keepLog
	return record.Report(report.UnlessAtRisk(chroma.VolumeStatus{State: chroma.VolumeIntact}, unknown, unkept))
}
