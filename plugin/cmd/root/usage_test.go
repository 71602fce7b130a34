package root_test

import (
	"regexp"
	"strings"
	"testing"
	"unicode/utf8"

	"github.com/google/go-cmp/cmp"
	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

func TestUsageErrorsHaveTheirExitCode(t *testing.T) {
	cases := map[string]struct {
		reason string
		args   []string
		want   string
	}{
		"Argument":   {reason: "An argument too many.", args: []string{"version", "x"}, want: `unexpected argument "x": kubectl chroma version takes no arguments`},
		"Arguments":  {reason: "Several of them.", args: []string{"wake", "a", "b"}, want: "takes a name, but got 2"},
		"Timeout":    {reason: "A timeout that is none.", args: []string{"status", "--request-timeout", "soon"}, want: "--request-timeout"},
		"TimeoutAll": {reason: "Also where no namespace is read.", args: []string{"version", "--request-timeout", "soon"}, want: "--request-timeout"},
		"Slip":       {reason: "A slip of the finger is told what was meant.", args: []string{"stauts"}, want: "did you mean status?"},
		"Synonym":    {reason: "list is no slip for lint.", args: []string{"list"}, want: "did you mean status?"},
		"Duration":   {reason: "A duration needs its unit.", args: []string{"wake", "a", "--timeout", "5"}, want: `--timeout is "5": write a duration with the unit`},
		"Command":    {reason: "A command that there is not.", args: []string{"upgrade-all"}, want: "unknown command"},
		"Flag":       {reason: "A flag that there is not.", args: []string{"status", "--al"}, want: "unknown flag"},
		"Name":       {reason: "A name that is empty.", args: []string{"status", ""}, want: "has no name"},
		"Reason":     {reason: "A reason that is empty.", args: []string{"explain", ""}, want: "name a reason"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			server := fixture.Serve(t, fixture.Load(t, "ready")...)
			got := fixture.Run(t, server, "", tc.args...)
			if got.Code != exit.Usage || !strings.Contains(got.Err, tc.want) {
				t.Errorf("\n%s\nwant exit code %d and %q, got:\n%s", tc.reason, exit.Usage, tc.want, got)
			}
			if requests := server.Requests(); len(requests) > 0 {
				t.Errorf("\n%s\nnothing is asked for before that: %v", tc.reason, requests)
			}
		})
	}
}

func TestInvalidOutputFormat(t *testing.T) {
	for name, args := range map[string][]string{
		"check": {"check", "demo"}, "incident list": {"incident", "list"}, "incident show": {"incident", "show", "demo"},
		"upgrade check": {"upgrade", "check", "--image", "docker.io/chromadb/chroma:1.5.9"},
		"upgrade plan":  {"upgrade", "plan", "demo", "--image", "docker.io/chromadb/chroma:1.5.9"},
	} {
		server := fixture.Serve(t, fixture.Load(t, "incident")...)
		got := fixture.Run(t, server, "", append(args, "-n", "default", "-o", "yml")...)
		if requests := server.Requests(); got.Code != exit.Usage || len(requests) > 0 {
			t.Errorf("%s: want a usage error and no request, got %v and\n%s", name, requests, got)
		}
	}
}

func TestCommandWithoutKubeconfigSaysSo(t *testing.T) {
	t.Setenv("HOME", t.TempDir())
	t.Setenv("KUBECONFIG", "")
	for args, want := range map[string]string{
		"status demo": "", "explain slow": "troubleshooting.md", "explain demo.yaml": "name of an object",
		"upgrade check demo --image 1.5.9": "needs a cluster", "upgrade check -f chroma.yaml": "kubectl chroma lint FILE --previous",
		"check -f chroma.yaml": "kubectl chroma lint FILE",
	} {
		got := fixture.Run(t, nil, "", strings.Fields(args)...)
		if got.Code != exit.Usage || !strings.Contains(got.Err, "no kubeconfig found") || !strings.Contains(got.Err, want) {
			t.Errorf("%s: want a missing kubeconfig and %q, got:\n%s", args, want, got)
		}
	}
}

func TestHelpIsComplete(t *testing.T) {
	for _, of := range all(newRoot()) {
		args := strings.Fields(of.CommandPath())[2:]
		got := fixture.Run(t, nil, "", append(args, "--help")...)
		if diff := cmp.Diff(fixture.Run(t, nil, "", append([]string{"help"}, args...)...).Out, got.Out); diff != "" || got.Code != exit.Fine {
			t.Errorf("%s: -help COMMAND, +--help:\n%s", of.CommandPath(), diff)
		}
		for line := range strings.SplitSeq(got.Out, "\n") {
			if utf8.RuneCountInString(line) > 80 {
				t.Errorf("%s --help: want at most 80 columns, got %q", of.CommandPath(), line)
			}
		}
		if strings.Contains(got.Out, "[=true|false]") {
			t.Errorf("%s --help: want switches without values, got:\n%s", of.CommandPath(), got.Out)
		}
		want := []string{of.Long}
		of.LocalNonPersistentFlags().VisitAll(func(flag *pflag.Flag) {
			if !flag.Hidden {
				want = append(want, "--"+flag.Name+" ")
			}
		})
		for _, below := range of.Commands() {
			if !below.Hidden {
				want = append(want, below.Name()+" "+below.Short)
			}
		}
		for _, text := range want {
			containing(t, got.Out, strings.Join(strings.Fields(text), " "))
		}
		if !of.HasSubCommands() && strings.Index(got.Out, "Examples:") > strings.Index(got.Out+"Flags:", "Flags:") {
			t.Errorf("%s --help: want examples before flags, got:\n%s", of.CommandPath(), got)
		}
	}
}

func TestLongListsOfFlagsHaveSections(t *testing.T) {
	heading := regexp.MustCompile(`(?m)^(\S.*):\n +(?:-\w, )?--([a-z-]+)`)
	for command, want := range map[string][]string{
		"copy": {
			"Flags: dry-run", "What to copy: all-tenants", "Records that the target has: delete", "In the cluster: agent-image",
			"Reach the source: source-ca-file", "Reach the target: target-ca-file",
		},
		"restore": {
			"Flags: dry-run", "Which backup: at", "As a new Chroma: image", "Into a Chroma or Vald: cancel",
			"With --into, choose and rename collections: collection",
		},
	} {
		var got []string
		for _, match := range heading.FindAllStringSubmatch(fixture.Run(t, nil, "", command, "--help").Out, -1) {
			got = append(got, match[1]+": "+match[2])
		}
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s: each section with its first flag: -want, +got:\n%s", command, diff)
		}
	}
}

func TestVersionFlagNeedsNoCluster(t *testing.T) {
	got := fixture.Run(t, nil, "", "--version")
	if diff := cmp.Diff(fixture.Run(t, nil, "", "version", "--client").String(), got.String()); diff != "" {
		t.Errorf("-version --client, +--version:\n%s", diff)
	}
}

func TestOptionsListsFlagsOfConnection(t *testing.T) {
	if got := fixture.Run(t, nil, "", "upgrade", "check", "--help"); strings.Contains(got.Out, "--namespace") {
		t.Errorf("want no flags of the connection, got:\n%s", got)
	}
	got := fixture.Run(t, nil, "", "options")
	for _, want := range []string{"--client-key", "--namespace", exit.Help} {
		if !strings.Contains(got.Out, want) {
			t.Errorf("options: want %q, got:\n%s", want, got)
		}
	}
}

func TestHelpCommandPrintsDetails(t *testing.T) {
	cases := map[string]struct {
		args []string
		code exit.Code
		want string
	}{
		"All":     {args: []string{"help"}, want: "port-forward  Forward a local port to the server"},
		"Command": {args: []string{"help", "upgrade", "apply"}, want: "GitOps"},
		"Unknown": {args: []string{"help", "upgrade", "all"}, code: exit.Usage, want: `unknown command "upgrade all"`},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			got := fixture.Run(t, nil, "", tc.args...)
			if got.Code != tc.code || !strings.Contains(got.Out+got.Err, tc.want) {
				t.Errorf("want exit code %d and %q, got:\n%s", tc.code, tc.want, got)
			}
		})
	}
}

func TestDocumentFormats(t *testing.T) {
	for _, of := range all(newRoot()) {
		output := of.Flags().Lookup("output")
		if output == nil || of.HasSubCommands() {
			continue
		}
		server := fixture.Serve(t, fixture.Load(t, "ready")...)
		args := strings.Fields(strings.TrimPrefix(of.CommandPath(), of.Root().CommandPath()))
		if strings.Contains(of.Use, "NAME") && !strings.Contains(of.Use, "[NAME") {
			args = append(args, "demo")
		}
		if of.Flags().Lookup("image") != nil {
			args = append(args, "--image", "docker.io/chromadb/chroma:1.5.9")
		}
		got := fixture.Run(t, server, "", append(args, "-o", "yml")...)
		if got.Code != exit.Usage || len(server.Requests()) > 0 {
			t.Errorf("%s -o yml: want a usage error before anything is done, got %v and:\n%s", of.CommandPath(), server.Requests(), got)
		}
	}
}
