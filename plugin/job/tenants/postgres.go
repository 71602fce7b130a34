package tenants

import (
	"context"
	"encoding/json"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/rand"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/feature/backup"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/report"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const container = "tenants"

// fromPostgres through a Job, because most users can neither reach Postgres nor read its Secret.
func fromPostgres(ctx context.Context, client *cluster.Client, of *live.View, image string) ([]string, error) {
	sysdb, err := findSysDB(ctx, client, of)
	if err != nil {
		return nil, err
	}
	if of.Pod == nil {
		of.ReadFrontend(ctx, client) // Its proxy has the image of the agent, if the user cannot read the function.
	}
	agent, err := job.FindAgent(ctx, client, image, of)
	if err != nil {
		return nil, err
	}
	object := newJob(of, sysdb, agent)
	document, err := job.Ask(ctx, client, object, container)
	if err != nil {
		return nil, err
	}
	var answer report.Tenants
	if err := json.Unmarshal([]byte(document), &answer); err != nil {
		return nil, fmt.Errorf("cannot read the answer of Job %s: %w", object.GetName(), err)
	}
	return answer.Names, nil
}

// A sysDB is a Pod that serves the catalog, and its database.
type sysDB struct {
	pod      corev1.PodSpec
	postgres chart.Postgres
}

func findSysDB(ctx context.Context, client *cluster.Client, of *live.View) (sysDB, error) {
	pods, err := client.List(ctx, cluster.Pod(), of.Namespace(), chart.LabelApp+"="+chart.SysDB)
	if err != nil {
		return sysDB{}, err
	}
	for _, pod := range pods {
		spec := *reconcile.Convert[corev1.PodSpec](pod.Object["spec"])
		if postgres, found := chart.PostgresOf(spec); found && live.IsServing(pod) && pod.GetDeletionTimestamp() == nil {
			return sysDB{pod: spec, postgres: postgres}, nil
		}
	}
	return sysDB{}, exit.Errorf(exit.Unhealthy, "no Pod of the sysdb is ready. To see why: %s", command("status", of))
}

// newJob on the nodes of the sysdb, which can reach Postgres.
func newJob(of *live.View, sysdb sysDB, agent workload.Agent) *unstructured.Unstructured {
	t := job.NewTransfer(container)
	// Several copies can start in the same second.
	t.Namespace, t.Name = of.Namespace(), chroma.CronJobName(of.Name(), "-tenants-"+rand.String(5))
	t.Labels, t.Agent = workload.ComponentLabels(of.Name(), chroma.ComponentTransfer), agent
	t.Nodes.NodeSelector, t.Nodes.Tolerations = sysdb.pod.NodeSelector, sysdb.pod.Tolerations
	t.Nodes.Affinity = sysdb.pod.Affinity
	variable := func(name, key string) *applycorev1.EnvVarApplyConfiguration {
		return applycorev1.EnvVar().WithName(name).WithValueFrom(applycorev1.EnvVarSource().
			WithSecretKeyRef(applycorev1.SecretKeySelector().WithName(sysdb.postgres.Secret).WithKey(key)))
	}
	t.Container.WithEnv(
		variable(arguments.VariablePostgresUser, "username"), variable(arguments.VariablePostgresPassword, "password"))
	backup.TrustPostgres(t.AgentJob, sysdb.postgres.CASecret)
	return t.Object(&arguments.Tenants{Postgres: sysdb.postgres.URL()}, of.Now)
}
