package deprecated

import (
	"context"
	"net"
	"slices"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/checks"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/finding"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/cmd/check"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// checkOptions are the old flags of check.
type checkOptions struct {
	factory                 factory.Factory
	flags                   *pflag.FlagSet
	probe, postgres, bucket bool
}

// newCheck is check with --probe, --postgres and --bucket.
func newCheck(f factory.Factory) *cobra.Command {
	o := &checkOptions{factory: f}
	command := check.NewWith(f, o.more)
	o.flags = command.Flags()
	o.flags.BoolVar(&o.probe, "probe", true, "write to a running single-node server")
	o.flags.BoolVar(&o.postgres, "postgres", true, "connect to the Postgres of a distributed Chroma from this machine")
	o.flags.BoolVar(&o.bucket, "bucket", true, "connect to the bucket of a distributed Chroma from this machine")
	mark(o.flags, "probe", "Use: --write")
	mark(o.flags, "postgres", "Omit it: check prints the condition PostgresReady, which the function checks inside the cluster.")
	mark(o.flags, "bucket", "Omit it: check prints the condition ObjectStorageReady, which the function checks inside the cluster.")
	command.PreRunE = func(*cobra.Command, []string) error {
		if o.probe {
			return nil
		}
		return o.flags.Set("write", "false")
	}
	return command
}

// more checks than the current ones. Only --postgres or --bucket lets the plugin read credentials and connect to other servers.
func (o *checkOptions) more(ctx context.Context, client *cluster.Client, xr *unstructured.Unstructured, input map[string]any) []v1.Check {
	switch isDistributed := live.Text(xr, "spec", "mode") == string(chroma.ModeDistributed); {
	case !isDistributed && !o.probe && !o.flags.Changed("filename"):
		return []v1.Check{{Name: "Write", Result: v1.ResultSkipped, Message: "not asked for"}}
	case isDistributed && (o.flags.Changed("postgres") || o.flags.Changed("bucket")) && (o.postgres || o.bucket):
		return o.fromHere(ctx, client, xr, input)
	}
	return nil
}

// fromHere checks Postgres and the bucket from this machine, with the function's code.
func (o *checkOptions) fromHere(ctx context.Context, client *cluster.Client, xr *unstructured.Unstructured, input map[string]any) []v1.Check {
	answer, err := live.AskWith(ctx, client, o.connect, xr, input, o.factory.Now())
	var out []v1.Check
	add := func(name string, kind finding.ConditionType) {
		if err != nil {
			out = append(out, v1.Check{Name: name, Result: v1.ResultSkipped, Message: err.Error()})
			return
		}
		out = append(out, checkOf(name, answer.Condition(string(kind))))
	}
	if o.postgres {
		add("Postgres from here", finding.PostgresReady)
	}
	if o.bucket {
		add("Bucket from here", finding.ObjectStorageReady)
	}
	return out
}

// connect to the targets that the flags name.
func (o *checkOptions) connect(ctx context.Context, request reconcile.Request, targets distributed.Targets) distributed.Checks {
	if !o.postgres {
		targets.Postgres = nil
	}
	if !o.bucket {
		targets.ObjectStorage = nil
	}
	limits := checks.DefaultLimits()
	// The call waits longer than a check may take, so no check stays pending.
	limits.Patience, limits.Bound = 5*time.Second, 4*time.Second
	return checks.New(checks.Environment{Now: time.Now, Resolver: net.DefaultResolver}, limits).Check(ctx, request, targets)
}

// checkOf a condition. A server that does not answer here is only a warning: it can answer inside the cluster.
func checkOf(name string, condition v1.Condition) v1.Check {
	out := v1.Check{Name: name, Result: v1.ResultSkipped, Message: condition.Message}
	switch condition.Status {
	case "":
		out.Message = "the function refuses the Chroma before this check. To see why: kubectl chroma lint -f FILE"
	case "True":
		out.Result = v1.ResultPassed
	case "False":
		out.Result, out.Message = v1.ResultFailed, condition.Reason+": "+condition.Message
		if slices.Contains([]finding.Reason{finding.Unreachable, finding.Timeout, finding.VirtualHostNotResolvable}, finding.Reason(condition.Reason)) {
			out.Result = v1.ResultWarning
		}
	}
	return out
}
