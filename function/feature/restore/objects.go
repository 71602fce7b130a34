package restore

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/access"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

// timeout ends a Pod that hangs. A healthy restore can take days.
const timeout = 7 * 24 * time.Hour

// podName changes with all that makes the result of a Pod useless. The next Pod need not wait for the end of one on a
// lost Node then.
func (r Restore) podName(target Target) string {
	s := r.status
	return chroma.RestoreName(r.Object.Name) + "-" +
		shortHash(r.Object.UID, s.ID, s.Phase, s.Attempts, target.Storage, r.template(target))
}

func roleOf(pod string) string { return chroma.RoleRestorePod + pod[max(0, len(pod)-hashLength):] }

func (r Restore) labels() map[string]string {
	if r.Kind != backup.Vald {
		return workload.ComponentLabels(r.Object.Name, chroma.ComponentTransfer)
	}
	labels := workload.ValdLabels(r.Object.Name, chroma.ComponentTransfer)
	labels[valdv1.LabelManagedResource] = "Pod"
	return labels
}

// pod has no Job, which would either wait for a lost Node or retry a refusal.
func (r Restore) pod(target Target) *applycorev1.PodApplyConfiguration {
	template := r.template(target)
	return applycorev1.Pod(r.status.Pod, r.Object.Namespace).
		WithLabels(template.Labels).
		WithAnnotations(template.Annotations).
		WithAnnotations(map[string]string{chroma.AnnotationRestoreStatus: r.statusCopy()}).
		WithSpec(template.Spec.WithActiveDeadlineSeconds(int64(timeout.Seconds())))
}

func (r Restore) template(target Target) *applycorev1.PodTemplateSpecApplyConfiguration {
	s, request := r.status, r.request()
	job := target.AgentJob(chroma.ContainerRestore, r.Security, chroma.Backup{
		RepositorySecret:   chroma.SecretReference{Name: request.RepositorySecret},
		ServiceAccountName: request.ServiceAccountName, PodMetadata: request.PodMetadata, Resources: request.Resources,
	})
	job.Labels = r.labels()
	command := arguments.Import{
		Choice: arguments.Choice(request.Choice), Folder: workload.JobFolder, Into: r.Object.Namespace + "/" + r.Object.Name,
		Of: request.Of, Snapshot: cmp.Or(s.Snapshot, request.Snapshot), Plan: s.Phase != chroma.RestoreWriting,
		Overwrite: request.Existing == chroma.OverwriteExisting, Secret: request.RepositorySecret,
	}
	// After the check, other data is what clients have written meanwhile.
	command.OnlyMissing = request.Existing == chroma.KeepExisting || !command.Plan && !command.Overwrite
	if command.Plan && s.ID == chroma.RestoreOnCreate {
		command.Created = new(r.created().Time)
	}
	if api := target.API; s.Phase != chroma.RestoreChoosing {
		url := api.Chroma
		if url != "" && s.Data == chroma.DataNew {
			host := fmt.Sprintf("%s.%s.svc:%d", chroma.RestoreName(r.Object.Name), r.Object.Namespace, workload.Port)
			url = access.URL("http://"+host, api.Access)
		}
		command.Chroma, command.Vald = backup.ReachChroma(job.Pod, job.Container, "", api.Name, url, api.Access), api.Vald
		command.Compactors = arguments.Compactors{Backlog: api.Backlog, Memory: api.CompactorMemory}
		if command.Created != nil {
			command.Postgres = api.ReachPostgres(job)
		}
	}
	job.Run(&command)
	return job.Template(backup.TransferResources())
}

// service leads to the server while the Service for clients is closed.
func (r Restore) service() *applycorev1.ServiceApplyConfiguration {
	port := applycorev1.ServicePort().WithName(workload.PortName).WithProtocol(corev1.ProtocolTCP).WithPort(workload.Port)
	return applycorev1.Service(chroma.RestoreName(r.Object.Name), r.Object.Namespace).
		WithLabels(workload.Labels(r.Object.Name)).
		WithSpec(applycorev1.ServiceSpec().WithSelector(r.ServerSelector).WithPorts(port))
}

// CloseServices takes the server out of the Service for clients and out of that of the gateway, if the restore keeps
// clients out. The gateway keeps its clients, and holds their requests.
func (m Memory) CloseServices(resources []protocol.Resource, forClients string) []protocol.Resource {
	if !m.KeepsClientsOut() {
		return resources
	}
	resources = slices.Clone(resources)
	for i, resource := range resources {
		if resource.Policy != protocol.Apply || resource.Role != forClients && resource.Role != chroma.RoleServerService {
			continue
		}
		manifest := *reconcile.Convert[map[string]any](resource.Manifest)
		if selector := selectorOf(manifest); selector[workload.LabelComponent] != chroma.ComponentGateway {
			selector[chroma.LabelClosed], resources[i].Manifest = chroma.AnnotationTrue, manifest
		}
	}
	return resources
}

func hasClosedService(observed map[string]*unstructured.Unstructured) bool {
	for _, object := range observed {
		if selectorOf(object.Object)[chroma.LabelClosed] != nil {
			return true
		}
	}
	return false
}

func selectorOf(service map[string]any) map[string]any {
	spec, _ := service["spec"].(map[string]any)
	selector, _ := spec["selector"].(map[string]any)
	return selector
}
