package copying

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	applycorev1 "k8s.io/client-go/applyconfigurations/core/v1"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
)

const container = "copy"

// fitsJob returns an error if a Job in the current namespace cannot reach the side.
func (s *side) fitsJob(f factory.Factory) error {
	namespace, err := f.Namespace()
	switch {
	case err != nil:
		return err
	case s.context != "":
		return exit.Errorf(exit.Usage, "--job cannot use --%s. Choose the cluster of the Job with --context, and give the other side as a URL", s.flag(flagContext))
	case s.namespace != "" && s.namespace != namespace:
		return exit.Errorf(exit.Usage, "the Job runs in namespace %s, and cannot read the Secrets of the %s %s. Run it with -n %s, or give the %[2]s as the URL "+
			"in its status.endpoint, with --%[5]s if it needs a token", namespace, s.role, s, s.namespace, s.flag(flagTokenSecret))
	case s.token.file != "" || s.authority.file != "":
		return exit.Errorf(exit.Usage, "the Job cannot read your files. Create a Secret in namespace %s, and use --%s or --%s",
			namespace, s.flag(flagTokenSecret), s.flag(flagCASecret))
	case s.token.secret == "" && f.Getenv(s.variable()) != "":
		return exit.Errorf(exit.Usage, "the Job does not get the variable %s. Unset it, or create a Secret in namespace %s and use --%s",
			s.variable(), namespace, s.flag(flagTokenSecret))
	case s.url != nil && s.isLoopback():
		return exit.Errorf(exit.Usage, "the %s %s would be the Job itself. Use an address that Pods can reach, or omit --job", s.role, s)
	}
	return nil
}

// inCluster runs the engine in a Job, and prints its report.
func (o *options) inCluster(ctx context.Context) error {
	client, namespace, err := o.ClientAndNamespace()
	if err != nil {
		return err
	}
	o.Cluster = client
	object, err := o.job(ctx, namespace)
	if err == nil {
		err = o.warnOfMemory(ctx, 0)
	}
	if err != nil {
		return err
	}
	end, document, err := job.Run(ctx, &o.Options, o.Streams.ErrOut, object, container)
	if err != nil {
		return err
	}
	var report transfer.Report
	if json.Unmarshal([]byte(document), &report) != nil || report.Collections == nil {
		switch {
		case report.Unchosen != nil:
			return o.refuseUnchosen(report.Unchosen)
		case end.Succeeded:
			return errors.New("the Job has succeeded, but its log has no report")
		case end.Code == exit.Refused && document != "": // Before a comparison, the agent refuses only its flags.
			end.Code = exit.Usage
		case end.Code == exit.Error:
			return errors.Join(o.unready(ctx), fmt.Errorf("the Job failed: %s", end.Message))
		}
		return exit.Errorf(end.Code, "the Job failed: %s", end.Message)
	}
	switch err = report.Err(); {
	case end.Code == exit.Refused && !report.Refused():
		fmt.Fprint(o.Streams.ErrOut, endangered(report, o.engine()))
		err = exit.Errorf(exit.Usage, "the Job would overwrite or delete data, and cannot ask you. To confirm it, use --yes")
	case end.Code == exit.Error:
		err = fmt.Errorf("the Job failed: %s", end.Message)
	case end.Code == exit.Unhealthy && err == nil: // A later agent can have a cause that this plugin does not know.
		err = exit.Errorf(exit.Unhealthy, "the Job failed: %s", end.Message)
	}
	return o.conclude(report, err)
}

func (o *options) job(ctx context.Context, namespace string) (*unstructured.Unstructured, error) {
	t := job.NewTransfer(container)
	t.Namespace, t.Name = namespace, "chroma-copy"
	t.Labels = workload.TransferSelector()
	suspicion := o.engine().Suspicion
	command := &arguments.Copy{
		Choice: o.choice.Choice, OnlyMissing: o.onlyMissing, Delete: o.deleteSurplus, DryRun: o.compareOnly, Yes: o.Yes,
		Suspect: suspicion.Cause, SuspectCollections: suspicion.Collections, KnownTenants: o.tenants.toChoose(o.choice.Tenants),
	}
	reach := o.chromaJob
	if o.source.vald != nil {
		reach = o.valdJob
	}
	if err := reach(ctx, t, command); err != nil {
		return nil, err
	}
	return t.Object(command, o.Now()), nil
}

func (o *options) chromaJob(ctx context.Context, t *job.Transfer, command *arguments.Copy) (err error) {
	var views []*live.View
	for _, s := range o.sides() {
		if err := s.checkSecrets(ctx); err != nil {
			return err
		}
		if v := s.view; v != nil { // The target comes last, so it names the Job.
			v.ReadFrontend(ctx, o.Cluster)
			views = append(views, v)
			t.Name, t.Nodes = chroma.CronJobName(v.Name(), "-copy"), workload.NodesOf(v.Chroma.Spec)
			t.Labels = workload.ComponentLabels(v.Name(), chroma.ComponentTransfer)
		}
	}
	if t.Agent, err = job.FindAgent(ctx, o.Cluster, o.agentImage, views...); err != nil {
		return err
	}
	command.Source, command.Target = o.source.mount(t), o.target.mount(t)
	if v := o.target.view; v != nil {
		command.Compactors = arguments.Compactors{Backlog: distributed.Backlog(v.Chroma.Spec), Memory: distributed.CompactorMemory(v.Chroma.Spec)}
	}
	t.WarnOfPolicies(ctx, o.Cluster, o.Streams.ErrOut, command.Source.Server, command.Target.Server)
	return nil
}

// checkSecrets that the user has named, because the Pod would wait for a missing one. The Job also works if the user cannot read them.
func (s *side) checkSecrets(ctx context.Context) error {
	for _, from := range []origin{s.token, s.authority} {
		if _, err := from.read(ctx, s.cluster, s.namespace); err != nil && !apierrors.IsForbidden(err) {
			return fmt.Errorf("the Job could not reach the %s: %w", s.role, err)
		}
	}
	return nil
}

// mount what the Job needs to reach the side.
func (s *side) mount(t *job.Transfer) (server arguments.Chroma) {
	if s.view == nil {
		server.Server = s.url.String()
	} else {
		of := s.view.Chroma.DeepCopy()
		if access := of.EffectiveAccess(); access != nil && s.token.isSet() { // The Job gets only the user's token.
			of.Spec.Access = &chroma.Access{TLSSecret: access.TLSSecret, AllowAnonymous: true}
		}
		server = t.Reach(s.role+"-", of)
	}
	one := func(from origin, name, file string) string {
		name = s.flag(name)
		t.Pod.WithVolumes(applycorev1.Volume().WithName(name).WithSecret(
			applycorev1.SecretVolumeSource().WithSecretName(from.secret).WithItems(applycorev1.KeyToPath().WithKey(from.key).WithPath(file))))
		t.Container.WithVolumeMounts(applycorev1.VolumeMount().WithName(name).WithMountPath("/" + name).WithReadOnly(true))
		return "/" + name
	}
	if s.token.isSet() {
		server.Tokens = one(s.token, "tokens", "token")
	}
	if s.authority.isSet() {
		server.Certificate = one(s.authority, "certificate", "ca.crt")
	}
	return server
}
