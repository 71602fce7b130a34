package incident

import (
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/singlenode/objects"
	"github.com/function-chroma/function-chroma/function/shared/previous"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newShow(f factory.Factory) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "show NAME",
		Short: "Show the open incident of a Chroma, and how to end it",
		Long: `Show the open incident of a Chroma: the versions that are known to have run, the versions that the volume
recorded before its last start, the running image, and how to end the incident.`,
		Example: "  kubectl chroma incident show demo",
		Args:    factory.Arguments(1, 1, "a name"),
		RunE: func(command *cobra.Command, args []string) error {
			_, view, err := live.Chroma(command.Context(), f, args[0])
			if err != nil {
				return err
			}
			incident, err := details(view)
			if err != nil {
				return err
			}
			if output == "" {
				return show(f, change.Name(view.Object), incident)
			}
			list := v1.IncidentList{Header: v1.HeaderOf(v1.KindIncidentList), Items: []v1.Incident{}}
			if incident.Code != "" {
				list.Items = append(list.Items, incident)
			}
			return terminal.Document(f.Streams.Out, output, list)
		},
	}
	factory.OutputFlag(command.Flags(), &output)
	return command
}

// details of an incident, with what the Pod runs.
func details(v *live.View) (v1.Incident, error) {
	// The status of a claim can be older than that of its composite.
	current := v.Object.DeepCopy()
	if v.XR != nil {
		current.Object["status"] = v.XR.Object["status"]
	}
	out := of(current)
	if out.Code == "" {
		return out, nil
	}
	out.Notes = v.Notes
	if volume := v.Chroma.Status.Volume; volume != nil {
		out.VolumeLast, out.VolumeVersions = strings.TrimSpace(string(volume.LastProduct)+" "+volume.LastVersion), map[string]string{}
		for product, version := range volume.Versions {
			out.VolumeVersions[string(product)] = version
		}
	}
	if err := readPod(v.Pod, &out); err != nil {
		return out, err
	}
	arguments, version := change.Arguments(v.Object), "VERSION"
	if out.Product == string(chroma.ProductVecturaDB) {
		version = out.Product + ":VERSION"
	}
	out.NextSteps = []v1.NextStep{
		{Why: "Find out the highest version that has run. The log can help:", Command: fmt.Sprintf("kubectl logs -n %s %s", v.Namespace(), chroma.PodName(v.Name()))},
		{Why: "Then declare it:", Command: "kubectl chroma incident declare " + arguments + " --version " + version},
	}
	return out, nil
}

// readPod adds what the server's container runs, if there is a Pod.
func readPod(observed *unstructured.Unstructured, out *v1.Incident) error {
	if observed == nil {
		return nil
	}
	pod := corev1.Pod{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(observed.Object, &pod); err != nil {
		return fmt.Errorf("cannot read Pod %s: %w", observed.GetName(), err)
	}
	for _, owner := range previous.Owners(observed, objects.ImageField()...) {
		if !strings.HasPrefix(owner.Manager, previous.ManagerPrefix) {
			out.ChangedBy, out.Changed = owner.Manager, owner.Since
		}
	}
	for _, container := range pod.Spec.Containers {
		if container.Name == objects.Container {
			out.Running = container.Image
		}
	}
	for _, state := range pod.Status.ContainerStatuses {
		if state.Name != objects.Container {
			continue
		}
		out.ImageID, out.Restarts = state.ImageID, int64(state.RestartCount)
		if state.State.Running != nil {
			out.Started = live.Timestamp(state.State.Running.StartedAt.Time)
		}
	}
	return nil
}

func show(f factory.Factory, name string, incident v1.Incident) error {
	palette := f.Palette()
	if incident.Code == "" {
		_, err := fmt.Fprintf(f.Streams.Out, "%s  %s\n", palette.Strong(name), palette.Good("no incident"))
		return err
	}
	changed := ""
	if incident.ChangedBy != "" {
		changed = incident.ChangedBy + " at " + incident.Changed
	}
	var volume []string
	for _, product := range slices.Sorted(maps.Keys(incident.VolumeVersions)) {
		volume = append(volume, product+" "+incident.VolumeVersions[product])
	}
	if incident.VolumeLast != "" {
		volume = append(volume, "last "+incident.VolumeLast)
	}
	if incident.LastReady == incident.Running {
		incident.LastReady = "" // The image of the incident got ready too.
	}
	_, err := fmt.Fprintf(f.Streams.Out, "%s  %s\n%s%s", palette.Strong(name), palette.Bad("incident "+incident.Code), palette.Fields(
		"Since", incident.Since, "Recorded", strings.TrimSpace(incident.Product+" "+incident.Known),
		"On volume", strings.Join(volume, ", "), "Last ready", incident.LastReady,
		"Pod runs", incident.Running, "Changed by", changed, "Image ID", incident.ImageID, "Started",
		incident.Started, "Restarts", strconv.FormatInt(incident.Restarts, 10),
		"Notes", strings.Join(incident.Notes, "\n"),
	), palette.Steps(incident.NextSteps, terminal.DefaultWidth))
	return err
}
