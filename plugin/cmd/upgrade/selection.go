package upgrade

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/pflag"
	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// A selection of Chromas by their namespace and labels.
type selection struct {
	// all of the namespace. Only apply needs the flag: a script must not upgrade them because its name is empty.
	all           bool
	allNamespaces bool
	selector      string
}

func (s *selection) addFlags(flags *pflag.FlagSet, verb string) {
	flags.BoolVar(&s.all, "all", false, verb+" all Chromas of the namespace")
	factory.AllNamespacesFlag(flags, &s.allNamespaces)
	flags.StringVarP(&s.selector, "selector", "l", "", verb+" only Chromas with these labels")
}

// joinSelectors lets a repeated --selector need all of its labels. In check, the last one counts, as in earlier releases.
func (s *selection) joinSelectors(flags *pflag.FlagSet) {
	flags.Lookup("selector").Value = &selectorFlag{text: &s.selector}
}

// lastSelector lets only the last --selector count. The function that it returns runs after parsing, and warns about the others.
func (s *selection) lastSelector(flags *pflag.FlagSet) func(warnings io.Writer) {
	given := &selectorFlag{text: &s.selector}
	flags.Lookup("selector").Value = given
	return func(warnings io.Writer) {
		if len(given.parts) > 1 {
			s.selector = given.parts[len(given.parts)-1]
			_, _ = fmt.Fprintf(warnings, "warning: only the last --selector counts in upgrade check. To need all labels, as plan and apply do, use: -l %s\n",
				finding.Quote(given.String()))
		}
	}
}

// A selectorFlag joins its values. In kubectl only the last one counts, which would upgrade more Chromas.
type selectorFlag struct {
	text  *string
	parts []string
}

func (f *selectorFlag) String() string { return strings.Join(f.parts, ",") }

func (*selectorFlag) Type() string { return "string" }

func (f *selectorFlag) Set(part string) error {
	f.parts = append(f.parts, part)
	*f.text = f.String()
	return nil
}

func (s *selection) isSet() bool { return s.all || s.allNamespaces || s.selector != "" }

func (s *selection) validate() error {
	if s.all && s.selector != "" {
		return exit.Errorf(exit.Usage, "--all cannot be used with --selector")
	}
	if _, err := labels.Parse(s.selector); err != nil {
		return exit.Errorf(exit.Usage, "--selector: %w", err)
	}
	return nil
}

func (s *selection) matches(object *unstructured.Unstructured) bool {
	selector, err := labels.Parse(s.selector)
	return err == nil && selector.Matches(labels.Set(object.GetLabels()))
}

// list the selected Chromas, sorted by namespace and name.
func (s *selection) list(ctx context.Context, client *cluster.Client, namespace string) ([]*unstructured.Unstructured, error) {
	if s.allNamespaces {
		namespace = ""
	}
	objects, err := client.List(ctx, cluster.Chroma(), namespace, s.selector)
	slices.SortFunc(objects, func(a, b *unstructured.Unstructured) int {
		return cmp.Or(cmp.Compare(a.GetNamespace(), b.GetNamespace()), cmp.Compare(a.GetName(), b.GetName()))
	})
	return objects, err
}

// nothingFound says where the command has looked.
func (s *selection) nothingFound(namespace string) string {
	text := "No Chromas found"
	if !s.allNamespaces {
		text += " in namespace " + namespace
	}
	if s.selector != "" {
		text += " with the labels " + s.selector
	}
	return text + "."
}

func isDistributed(object *unstructured.Unstructured) bool {
	return live.Text(object, "spec", "mode") == string(chroma.ModeDistributed)
}

// singleNodes among Chromas. A note says of each other one what the command omits.
func singleNodes(objects []*unstructured.Unstructured, omitted string) (out []*unstructured.Unstructured, notes []string) {
	for _, object := range objects {
		if isDistributed(object) {
			notes = append(notes, fmt.Sprintf("%s/%s %s: it is distributed, and has a version instead of an image", object.GetNamespace(), object.GetName(), omitted))
			continue
		}
		out = append(out, object)
	}
	return out, notes
}

// specImage is the image that a Chroma asks for.
func specImage(object *unstructured.Unstructured) string {
	return cmp.Or(live.Text(object, "spec", "image"), live.Text(object, "status", "defaultImage"))
}

// satisfies tells whether an image is the one of the flag. A version alone fits each repository, and an image without a digest fits
// each digest.
func satisfies(current, flag string) bool {
	has, err := image.Parse(current)
	if err != nil {
		return false
	}
	if !strings.ContainsAny(flag, "/:@") {
		return flag != "" && has.Tag == flag
	}
	wanted, err := image.Parse(flag)
	if wanted.Digest == "" {
		has.Digest = ""
	}
	return err == nil && has == wanted
}

// imageFor one of several Chromas. It keeps its spelling of the image, because another spelling would replace the server.
func imageFor(v *live.View, flag string) string {
	if current := specImage(v.Object); satisfies(current, flag) {
		return current
	}
	return change.ImageOf(v, flag)
}

// readers is how many Chromas are read at a time. Each takes a dozen requests.
const readers = 8

// forEach of some Chromas, a few at a time. If this lasts, it prints how many are done.
func forEach(to io.Writer, done string, count int, do func(i int)) {
	var finished atomic.Int64
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		var group errgroup.Group
		group.SetLimit(readers)
		for i := range count {
			group.Go(func() error {
				do(i)
				finished.Add(1)
				return nil // One failure does not stop the others.
			})
		}
		_ = group.Wait()
	}()
	progress, ticks := terminal.NewProgress(to, time.Now()), time.Tick(2*time.Second)
	for {
		select {
		case <-ended:
			return
		case now := <-ticks:
			if count > 1 {
				progress.Tell(now, fmt.Sprintf("%s %d of %d Chromas", done, finished.Load(), count))
			}
		}
	}
}
