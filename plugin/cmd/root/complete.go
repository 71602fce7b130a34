package root

import (
	"context"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/plugin/cmd/token"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// complete arguments and flags of all commands with names from the cluster.
func complete(root *cobra.Command, f factory.Factory) {
	name := func(object *unstructured.Unstructured) string { return object.GetName() }
	chromas := objects(f, cluster.Chroma(), name)
	releases := objects(f, cluster.ValdOperatorRelease(), func(object *unstructured.Unstructured) string { return "vor/" + object.GetName() })
	incidents := objects(f, cluster.Chroma(), func(object *unstructured.Unstructured) string {
		if code := live.Text(object, "status", "dataVersionUnknownIncident"); code != "" {
			return cobra.CompletionWithDesc(object.GetName(), "incident "+code)
		}
		return ""
	})
	images := objects(f, cluster.Chroma(), func(object *unstructured.Unstructured) string { return live.Text(object, "status", "image") })
	either := func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		if strings.HasPrefix(typed, "vor/") {
			return releases(c, args, typed)
		}
		return chromas(c, args, typed)
	}
	for _, command := range below(root) {
		argument, arguments := cobra.NoFileCompletions, 1
		switch use := command.Use; {
		case command.Name() == "restore":
			argument = cobra.FixedCompletions([]string{"latest"}, cobra.ShellCompDirectiveNoFileComp)
			_ = command.RegisterFlagCompletionFunc("of", either)
			_ = command.RegisterFlagCompletionFunc("into", either)
		case strings.HasSuffix(use, "SOURCE TARGET"):
			argument, arguments = either, 2
		case strings.Contains(use, "PVC"):
			argument = objects(f, cluster.PersistentVolumeClaim(), name)
		case strings.Contains(use, "NAME") && command.Parent().Name() == "incident":
			argument = incidents
		case use == command.Name()+" vor/NAME":
			argument = releases
		case strings.Contains(use, "vor/NAME"):
			argument = either
		case strings.Contains(use, "NAME"):
			argument = chromas
		}
		if command.ValidArgsFunction == nil && len(command.ValidArgs) == 0 {
			command.ValidArgsFunction = func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
				if len(args) == 1 && command.Name() == "revoke" {
					return clients(f)(c, args, typed)
				}
				if len(args) >= arguments {
					return nil, cobra.ShellCompDirectiveNoFileComp
				}
				return argument(c, args, typed)
			}
		}
		if flag := command.Flags().Lookup("image"); flag != nil && flag.Usage != job.ImageUsage {
			_ = command.RegisterFlagCompletionFunc("image", func(c *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
				running, directive := images(c, args, typed)
				if !slices.Contains(running, settings.DefaultImage) {
					running = append(running, settings.DefaultImage)
				}
				return running, directive
			})
		}
	}
	_ = root.RegisterFlagCompletionFunc("namespace", objects(f, corev1.SchemeGroupVersion.WithKind("Namespace"), name))
}

// patienceOfCompletion keeps a shell responsive.
const patienceOfCompletion = 2 * time.Second

// clients of the Chroma in the first argument.
func clients(f factory.Factory) cobra.CompletionFunc {
	return func(command *cobra.Command, args []string, typed string) ([]string, cobra.ShellCompDirective) {
		ctx, cancel := context.WithTimeout(command.Context(), patienceOfCompletion)
		defer cancel()
		return slices.DeleteFunc(token.Clients(ctx, f, args[0]),
			func(name string) bool { return !strings.HasPrefix(name, typed) }), cobra.ShellCompDirectiveNoFileComp
	}
}

// objects of a kind complete to their text, unless it is empty. An error completes nothing.
func objects(f factory.Factory, kind schema.GroupVersionKind, text func(*unstructured.Unstructured) string) cobra.CompletionFunc {
	return func(command *cobra.Command, _ []string, typed string) ([]string, cobra.ShellCompDirective) {
		const directive = cobra.ShellCompDirectiveNoFileComp
		client, namespace, err := f.ClientAndNamespace()
		if err != nil {
			return nil, directive
		}
		if kind.Kind == "Namespace" {
			namespace = ""
		}
		ctx, cancel := context.WithTimeout(command.Context(), patienceOfCompletion)
		defer cancel()
		found, _ := client.List(ctx, kind, namespace, "")
		var out []string
		for _, object := range found {
			if completion := text(object); completion != "" && strings.HasPrefix(completion, typed) {
				out = append(out, completion)
			}
		}
		return out, directive
	}
}
