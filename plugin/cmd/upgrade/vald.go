package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/lint"
	"github.com/function-chroma/function-chroma/plugin/manifest"
	"github.com/function-chroma/function-chroma/plugin/render"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// valdOptions say what to compare.
type valdOptions struct {
	Files render.Files
	// Offline compares with the earlier files instead of the cluster.
	Offline bool
	Output  string
}

// planVald prints a plan for each ValdOperatorRelease of the files.
func planVald(ctx context.Context, f factory.Factory, o valdOptions) (err error) {
	o.Files.Stdin, o.Files.Namespace = f.Streams.In, f.NamespaceFlag()
	compare := withPrevious
	if !o.Offline {
		var client *cluster.Client
		client, o.Files.Namespace, err = f.ClientAndNamespace()
		if err != nil {
			return err
		}
		compare = func(change render.ValdChange) (v1.ChangePlan, error) {
			return withCluster(ctx, client, change, f.Now())
		}
	}
	files, err := o.Files.Read()
	if err != nil {
		return err
	}
	if files.IsReal = !o.Offline; o.Offline {
		files.AllowAnyNodes()
	}
	if err := lint.Validate(ctx, files, f.Streams.ErrOut); err != nil {
		return err
	}
	changes := slices.DeleteFunc(slices.Clone(files.Composites), func(object manifest.Object) bool { return object.GetKind() != valdv1.Kind })
	if len(changes) == 0 {
		return exit.Errorf(exit.Usage, "the files contain no ValdOperatorRelease. For a Chroma: kubectl chroma upgrade check -f FILE")
	}
	list := v1.ChangePlanList{Header: v1.HeaderOf(v1.KindChangePlanList)}
	for _, change := range changes {
		plan, err := compare(files.ChangeTo(change))
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		plan.Namespace, plan.Name = change.GetNamespace(), change.GetName()
		list.Items = append(list.Items, plan)
	}
	if err := printValdPlans(f, o.Output, list); err != nil || !slices.ContainsFunc(list.Items, isBlocked) {
		return err
	}
	return exit.Silent(exit.Refused)
}

func isBlocked(plan v1.ChangePlan) bool {
	return plan.Verdict == v1.VerdictHeld || plan.Verdict == v1.VerdictRefused
}

func printValdPlans(f factory.Factory, output string, list v1.ChangePlanList) error {
	if output != "" {
		return terminal.Document(f.Streams.Out, output, list)
	}
	palette := f.Palette()
	var texts []string
	for _, plan := range list.Items {
		verdict := map[v1.Verdict]string{
			v1.VerdictApplied: palette.Good("can be applied"), v1.VerdictAllowed: palette.Warn("allowed by an annotation"),
			v1.VerdictHeld: palette.Bad("held"), v1.VerdictRefused: palette.Bad("refused"),
		}[plan.Verdict]
		title := palette.Strong(valdv1.Kind + " " + plan.Namespace + "/" + plan.Name)
		text := strings.TrimSpace(title+"  "+verdict+"  "+plan.Reason) + "\n" +
			palette.Fields("Why", plan.Message, "Notes", strings.Join(plan.Notes, "\n"))
		if key, ids, found := strings.Cut(plan.Annotation, "="); found {
			// Without quotes, YAML reads some ids as numbers.
			step := v1.NextStep{Why: "To allow this change, add this annotation to the file", Command: fmt.Sprintf("%s: %q", key, ids)}
			text += palette.Steps([]v1.NextStep{step}, terminal.DefaultWidth)
		}
		texts = append(texts, text)
	}
	_, err := fmt.Fprint(f.Streams.Out, strings.Join(texts, "\n"))
	return err
}
