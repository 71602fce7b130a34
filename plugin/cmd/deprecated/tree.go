package deprecated

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/live"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

func newTree(f factory.Factory) *cobra.Command {
	o := &watchable{factory: f}
	read := func(ctx context.Context) (v1.Tree, error) {
		v, err := live.Gather(ctx, o.client, o.target.Kind, o.namespace, o.target.Name, f.Now())
		if err != nil {
			return v1.Tree{}, err
		}
		return treeOf(v), nil
	}
	return o.command("tree", "Print the parts of an object as a tree, with the state of each part.", func(ctx context.Context) error {
		if o.watch {
			out := screen{to: f.Streams.Out}
			return poll(ctx, f, time.Second, func(seen bool) (bool, error) {
				tree, err := read(ctx)
				switch {
				case err == nil:
					out.draw(drawTree(f.Palette(), tree))
				case seen && apierrors.IsNotFound(err):
					_, _ = fmt.Fprint(f.Streams.Out, o.gone())
					return true, nil
				}
				return false, err
			})
		}
		tree, err := read(ctx)
		switch {
		case err != nil:
			return err
		case o.output != "":
			return terminal.Document(f.Streams.Out, o.output, tree)
		}
		_, err = fmt.Fprint(f.Streams.Out, drawTree(f.Palette(), tree))
		return err
	})
}

func drawTree(palette terminal.Palette, tree v1.Tree) string {
	paint := map[string]func(string) string{v1.HealthGood: palette.Good, v1.HealthWaiting: palette.Warn, v1.HealthBad: palette.Bad}
	rows := [][]terminal.Cell{terminal.Plain("OBJECT", "ROLE", "STATE")}
	for i, item := range tree.Items {
		// The roles of a distributed Chroma only repeat the kind and the name.
		if strings.HasSuffix(item.Role, "-"+item.Name) {
			item.Role = ""
		}
		row := terminal.Plain(branches(tree.Items, i)+item.Kind+" "+item.Name, item.Role, item.State)
		row[2].Paint = paint[item.Health]
		rows = append(rows, row)
	}
	return tableWith(rows, tree.Notes)
}

// branches before an item, one for each level. A branch ends at the last item of its parent.
func branches(items []v1.TreeItem, at int) string {
	out, middle, last := "", "├─ ", "└─ "
	for items[at].Parent != "" {
		parent, branch := items[at].Parent, last
		if slices.ContainsFunc(items[at+1:], func(item v1.TreeItem) bool { return item.Parent == parent }) {
			branch = middle
		}
		out, middle, last = branch+out, "│  ", "   "
		at = slices.IndexFunc(items, func(item v1.TreeItem) bool { return item.Kind+" "+item.Name == parent })
	}
	return out
}
