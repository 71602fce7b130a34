package backups_test

import (
	"encoding/json"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/utils/ptr"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/internal/simulator"
	"github.com/function-chroma/function-chroma/internal/simulator/store"
)

// A repository plays the agent's commands with backups of records. It knows what the server has, whatever the status says.
type repository struct {
	// latest is the ID of the last backup. Empty: there is none.
	latest string
	// planEnds and writeEnds are the exit codes of the next attempts.
	planEnds, writeEnds exit.Code
	hasOtherData        bool
	// origin is that of the last backup.
	origin string
	// alarm is the last backup, if it reports a loss. With hasFiles, it has the files of a volume.
	alarm    *chroma.BackupStatus
	hasFiles bool

	// lacksData says that the server has none or a part of its data. isNew says that it has never had clients.
	lacksData, isNew bool
	// hasPart says that a write has failed, so that the server has a part of a backup.
	hasPart bool
	// chosen is the backup that the volume remembers, under the ID chosenBy.
	chosen, chosenBy string
	writes           []arguments.Import
}

func (r *repository) run(written []string) (code int32, message string) {
	told, _ := arguments.Parse[arguments.Import](written)
	fills := written[0] == arguments.CommandRestore
	fill, _ := arguments.Parse[arguments.Restore](written)
	onCreate := told.Created != nil || slices.Contains(written, "--on-create")
	found := func(what report.Found, snapshot string) (int32, string) {
		text, _ := json.Marshal(report.Restore{Found: what, Snapshot: snapshot, Message: string(what)})
		return 0, string(text)
	}
	switch snapshot := strings.Replace(told.Snapshot, "latest", r.latest, 1); {
	case fills && r.chosen != "" && path.Dir(fill.ID) != path.Dir(r.chosenBy): // The server of a deleted Chroma has left a database.
		return found(report.FoundData, "")
	case fills && r.chosen != "":
		return found(report.FoundRecords, r.chosen)
	case !fills && !told.Plan:
		r.writes, r.hasPart = append(r.writes, told), r.writeEnds != exit.Fine
		if r.writeEnds == exit.Fine && len(told.Choice.Collections) == 0 {
			r.lacksData = false
		} else if !r.hasOtherData {
			r.lacksData = true
		}
		result := report.Restore{Message: "Wrote " + snapshot + "."}
		if told.Vald.Gateway != "" {
			result.Agents = map[string]int64{"vald-agent-1": 390}
		}
		if snapshot == r.latest {
			result.Alarm = r.alarm
		}
		if r.writeEnds == exit.Fine && (result.Agents != nil || result.Alarm != nil) {
			text, _ := json.Marshal(result)
			return 0, string(text)
		}
		return int32(r.writeEnds), "Wrote " + snapshot + "."
	case onCreate && (r.hasOtherData || r.hasPart) && (fills || told.Chroma.Server+told.Vald.Gateway != ""):
		return found(report.FoundData, "")
	case r.planEnds != exit.Fine:
		return int32(r.planEnds), "the store does not answer"
	case fill.Origin != "" && fill.Origin != r.origin:
		_, message = found(report.FoundNewSource, "")
		return int32(exit.Error), message
	case onCreate && snapshot == "":
		return found(report.FoundNoBackup, "")
	case !onCreate && r.hasOtherData && !told.OnlyMissing && !told.Overwrite:
		return int32(exit.Refused), "the target has other data"
	case fills && r.hasFiles:
		text, _ := json.Marshal(report.Restore{Snapshot: snapshot, Message: "Restored the files.", Alarm: r.alarm})
		return 0, string(text)
	case fills:
		r.chosen, r.chosenBy = snapshot, fill.ID
		fallthrough
	default:
		return found(report.FoundRecords, snapshot)
	}
}

// useRepository also checks rule 17 of the simulation after each write.
func (w *world) useRepository(r *repository) {
	w.Repository = r.run
	w.Watch(func(change store.Change) {
		if broken := w.brokenRule(r, change); broken != "" && !w.t.Failed() {
			w.t.Errorf("at %s, the server lacks data, but %s: %v", w.Now(), broken, w.composite().Object["status"])
		}
	})
}

func (w *world) brokenRule(r *repository, change store.Change) string {
	if !r.lacksData || w.composite() == nil {
		return ""
	}
	if ready, _, _ := simulator.Condition(w.composite(), "Ready"); ready == "True" {
		return "it is Ready"
	}
	if job := w.job(); job != nil {
		command := job.Spec.JobTemplate.Spec.Template.Spec.Containers[0].Args[0]
		if !ptr.Deref(job.Spec.Suspend, false) || command != arguments.CommandHold {
			return "a backup can run"
		}
	}
	if kind := change.Key.GVK.Kind; r.isNew && (kind == "Service" || kind == "Pod") && w.clientsReachServer() {
		return "clients reach it"
	}
	return ""
}

// clientsReachServer says whether the Service for clients, or that of the gateway, leads to a server.
func (w *world) clientsReachServer() bool {
	for _, service := range []string{chroma.ServiceName(name), chroma.ServerServiceName(name), "rust-frontend-service"} {
		object := w.Get(store.Kind("v1", "Service"), namespace, service)
		if object == nil {
			continue
		}
		selector := labels.SelectorFromSet(reconcile.Convert[corev1.Service](object.Object).Spec.Selector)
		for _, pod := range w.Store().List(cluster.Pod(), namespace) {
			if selector.Matches(labels.Set(pod.GetLabels())) && !strings.Contains(pod.GetName(), "gateway") {
				return true
			}
		}
	}
	return false
}
