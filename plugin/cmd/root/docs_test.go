package root_test

import (
	"bytes"
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"
	"github.com/spf13/cobra/doc"
	"k8s.io/cli-runtime/pkg/genericiooptions"

	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/plugin/cmd/explain"
	"github.com/function-chroma/function-chroma/plugin/cmd/root"
	"github.com/function-chroma/function-chroma/test/support/golden"
	"github.com/function-chroma/function-chroma/test/support/permission"
)

const docs = "../../../docs/reference"

func newRoot() *cobra.Command {
	return root.New(genericiooptions.NewTestIOStreamsDiscard(), func(string) string { return "" }, time.Now)
}

// all commands below one that the help shows, itself included.
func all(of *cobra.Command) []*cobra.Command {
	out := []*cobra.Command{of}
	for _, below := range of.Commands() {
		if !below.Hidden {
			out = append(out, all(below)...)
		}
	}
	return out
}

// page of a command.
func page(t *testing.T, of *cobra.Command) string {
	t.Helper()
	var out bytes.Buffer
	of.InitDefaultHelpFlag()
	if err := doc.GenMarkdownCustom(of, &out, func(link string) string { return link }); err != nil {
		t.Fatal(err)
	}
	return "<!-- Generated from the command by UPDATE=1 go test ./plugin/cmd/root. -->\n\n" + out.String()
}

// generated files by their path below docs.
func generated(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{"permissions.md": permissions(), "reasons.md": reasons(t), "alerts.md": alerts(), "output.md": documents(t)}
	for _, of := range all(newRoot()) {
		out[filepath.Join("commands", strings.ReplaceAll(of.CommandPath(), " ", "_")+".md")] = page(t, of)
	}
	return out
}

func TestDocsAreGenerated(t *testing.T) {
	files := generated(t)
	for name, text := range files {
		golden.CompareFile(t, filepath.Join(docs, name), text)
	}
	pages, err := filepath.Glob(filepath.Join(docs, "commands", "*.md"))
	if err != nil {
		t.Fatal(err)
	}
	for _, path := range pages {
		if _, known := files[filepath.Join("commands", filepath.Base(path))]; !known {
			t.Errorf("%s is of no command", path)
		}
	}
}

func TestEveryCommandHasExample(t *testing.T) {
	for _, of := range all(newRoot()) {
		if of.Example == "" {
			t.Errorf("the help of %q has no example", of.CommandPath())
		}
	}
}

func TestEveryCommandHasItsPermissions(t *testing.T) {
	listed := permission.Commands()
	for _, of := range all(newRoot()) {
		name := strings.TrimPrefix(of.CommandPath(), of.Root().CommandPath()+" ")
		if of.HasSubCommands() || strings.HasPrefix(name, "allow ") {
			continue
		}
		if !slices.ContainsFunc(listed, func(c permission.Command) bool { return c.Name == name }) {
			t.Errorf("the table of permissions does not have %q", name)
		}
	}
}

func permissions() string {
	var out strings.Builder
	out.WriteString(`<!-- Generated from test/support/permission by UPDATE=1 go test ./plugin/cmd/root. -->

# Permissions of the plugin's commands

Without an optional permission, a command still works, and prints a note about what it could not read. A server-side dry run needs the
same permissions as the real change.

- ` + "`allow untested-upgrade --backup`" + ` also needs the permissions of ` + "`backup create`" + `.
- ` + "`upgrade apply`" + ` creates a Pod only in a dry run.
- ` + "`check`" + ` patches ` + "`customresourcedefinitions`" + ` only in a dry run, to show why Crossplane has not applied a definition.
  For a missing CRD, the dry run also needs ` + "`create`" + `.
- ` + "A command reaches a Pod through `pods/portforward`, which no NetworkPolicy blocks." + `
  ` + "If that fails, it uses `pods/proxy` or `services/proxy`, which the Chroma's NetworkPolicy can block." + `
- ` + "`check` writes to the server, and deletes what it has written. It also asks each Pod of a gateway." + `
- ` + "`status`, `report`, `history`, `repair` and `compact`" + ` ask the agent in the Pod of a server.
- ` + "If the Chroma has tokens, `check`, `history` and `repair` read one from its Secret. Without this permission, `history` and `repair` fail." + `
- ` + "`status`, `check` and `report`" +
		` read the Secrets with the tokens to find invalid entries. Without a token, the agent shows only totals.
- For a ValdOperatorRelease, a command needs its verbs on ` + "`valdoperatorreleases` instead of `chromas`" + `.
  ` + "`status`, `check` and `restore` reach Vald through `pods/portforward`. `upgrade plan -f`" + ` fails unless it can read what the function reads.
- ` + "`token create` and `token revoke`" + ` ask each Pod whether it accepts the token.
  They patch an annotation of the Pods, so that the kubelet updates the tokens at once.
  They list the Chromas to name those with the same Secret.
- ` + "`status`" + ` reads the progress of a check or a restore from the log of the agent, through ` + "`pods/log`" + `.
- With ` + "`spec.gateway`" + `, ` + "`restart`, `repair`, `compact` and `upgrade`" + ` need to get ` + "`deployments`" + `.
  ` + "With `spec.backup`, they need `cronjobs`." + `
- ` + "For a distributed Chroma, `restart` must patch the Chroma." + `
- ` + "`delete --wait`" + ` of a distributed Chroma also lists its Objects.
- ` + "`restore` needs `jobs` and must list `pods` for `--at`, and for a lost volume. With `--into`, it creates no Chroma." + `
  ` + "For a Vald, it must also get `valdreleases` and `statefulsets`. With `--name`, it lists `networkpolicies`, or the new Chroma gets tokens of its own." + `
- ` + "`copy` needs no permission for two URLs. For a named Chroma, it must list `pods`, create `pods/portforward`, and get the Secret with the tokens." + `
  ` + "`copy --job` needs `jobs` and `pods/log` instead of the last two. The Job itself has no permissions." + `
  ` + "To list the tenants of a single node, `copy` asks the agent with a token, also with `--job`." + `
  ` + "For a distributed Chroma, it needs `jobs` and `pods/log`. Without them, only `--all-tenants` fails." + `
- ` + "`hibernate --wait`, `wake --wait`, `restart --wait`, `repair`, `compact`, `restore --wait` and `upgrade apply --wait`" +
		` also need the permissions of ` + "`status`" + `.
- ` + "`install` and `create`" + ` need permissions only with ` + "`--apply`" + `.

The last table has the [API group](#api-groups) of each resource.
`)
	groups := map[string][]string{}
	for _, of := range permission.Commands() {
		fmt.Fprintf(&out, "\n## %s\n\n", of.Name)
		if len(of.Rules) == 0 {
			out.WriteString("None.\n")
			continue
		}
		out.WriteString("| Verb | Needed | Optional |\n|---|---|---|\n")
		var verbs []string
		for _, rule := range of.Rules {
			if !slices.Contains(verbs, rule.Verb) {
				verbs = append(verbs, rule.Verb)
				fmt.Fprintf(&out, "| %s | %s | %s |\n", rule.Verb, resourcesOf(of.Rules, rule.Verb, false), resourcesOf(of.Rules, rule.Verb, true))
			}
			if rule.Group != "" && !slices.Contains(groups[rule.Group], rule.Resource) {
				groups[rule.Group] = append(groups[rule.Group], rule.Resource)
			}
		}
	}
	out.WriteString("\n## API groups\n\nAll other resources are in the core group.\n\n| Group | Resources |\n|---|---|\n")
	for _, group := range slices.Sorted(maps.Keys(groups)) {
		fmt.Fprintf(&out, "| `%s` | %s |\n", group, strings.Join(groups[group], ", "))
	}
	return out.String()
}

// resourcesOf the needed or the optional rules with a verb: pods, services.
func resourcesOf(rules []permission.Rule, verb string, optional bool) string {
	var names []string
	for _, rule := range rules {
		if rule.Verb != verb || rule.Optional != optional {
			continue
		}
		name := rule.Resource
		if rule.Namespace != "" {
			name += " in namespace `" + rule.Namespace + "`"
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}

func alerts() string {
	var out strings.Builder
	out.WriteString(`<!-- Generated from plugin/cmd/explain by UPDATE=1 go test ./plugin/cmd/root. -->

# Alerts

What each alert of [Monitoring](../guides/monitoring.md) means, and what to do. ` + "`kubectl chroma explain ALERT`" + ` prints the same.
`)
	for _, entry := range explain.Alerts() {
		out.WriteString(strings.Replace(reasonSection(entry, nil), "###", "##", 1))
	}
	return out.String()
}

func reasons(t *testing.T) string {
	t.Helper()
	limits, err := explain.Limits()
	if err != nil {
		t.Fatal(err)
	}
	for why := range limits {
		if finding.Lookup(why).Message == "" {
			t.Errorf("limits.yaml has %s, which is no reason", why)
		}
	}
	var out strings.Builder
	out.WriteString(`<!-- Generated from internal/finding by UPDATE=1 go test ./plugin/cmd/root. -->

# Reasons

What the reasons of conditions and events mean, and how to fix them. ` + "`kubectl chroma explain REASON`" + ` prints the same.
`)
	for _, group := range []struct {
		about   string
		entries []finding.Entry
	}{
		{"Single-node Chroma", finding.SingleNode()},
		{"Volume of a single-node Chroma", finding.Volume()},
		{"Space and memory of a single-node Chroma", finding.Capacity()},
		{"Backups", finding.Backup()},
		{"Continuous backups", finding.Continuous()},
		{"Restores", finding.Restore()},
		{"The gateway of a single-node Chroma", finding.Gateway()},
		{"Clients", finding.Clients()},
		{"Images and data of a single-node Chroma", finding.Data()},
		{"Distributed Chroma", finding.Distributed()},
		{"ValdOperatorRelease", finding.Vald()},
		{"CompositeResourceDefinition", finding.Definition()},
		{"Crossplane, in `kubectl chroma status`", finding.Crossplane()},
		{"Files, in `kubectl chroma lint`", finding.Lint()},
	} {
		fmt.Fprintf(&out, "\n## %s\n", group.about)
		for _, entry := range group.entries {
			out.WriteString(reasonSection(entry.InGeneral(), limits[entry.Reason]))
		}
	}
	return out.String()
}

// reasonSection has the conditions, the meaning, and a list of the fixes.
func reasonSection(entry finding.Entry, limits []string) string {
	text := strings.NewReplacer("<", "&lt;", "*", `\*`).Replace
	paragraphs := []string{fmt.Sprintf("### `%s`", entry.Reason), text(entry.Message), text(entry.Background)}
	var conditions, fixes []string
	for _, condition := range entry.Conditions {
		conditions = append(conditions, string(condition))
	}
	if len(conditions) > 0 {
		paragraphs = slices.Insert(paragraphs, 1, "*In "+strings.Join(conditions, ", ")+".*")
	}
	for _, fix := range entry.Fixes {
		line := "- " + text(fix.Purpose)
		if len(fix.Command) > 0 {
			line += ": `" + fix.Line() + "`"
		}
		fixes = append(fixes, line)
	}
	if len(fixes) == 0 {
		fixes = []string{"Nothing needs to be done."}
	}
	paragraphs = append(paragraphs, strings.Join(fixes, "\n"))
	if len(limits) > 0 {
		paragraphs = append(paragraphs, "**Limits**", "- "+text(strings.Join(limits, "\n- ")))
	}
	return "\n" + strings.Join(slices.DeleteFunc(paragraphs, func(p string) bool { return p == "" }), "\n\n") + "\n"
}

// cell of a Markdown table. Without escapes, <placeholders> would be taken for HTML.
func cell(text string) string {
	return strings.NewReplacer("|", `\|`, "<", "&lt;", "\n", "<br>").Replace(text)
}
