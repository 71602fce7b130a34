package main

import (
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/cmd/prepare"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

func TestCommandLine(t *testing.T) {
	const backup = "backup --agent=a --folder=f --uid=u --namespace=n --name=d"
	cases := map[string]struct {
		given, err, warning string
	}{
		"NewerFlagOfBackup":   {given: backup + " --newer=secret --keep=daily=7", warning: "ignoring --newer, which this release does not have\n"},
		"NewerFlagOfAnnounce": {given: "announce --newer --folder f", warning: "ignoring --newer, which this release does not have\n"},
		"NewerFlagOfRestore":  {given: "restore --folder=f --of=d --newer=1", err: "unknown flag: --newer"},
		"NewerFlagOfPrepare":  {given: "prepare --folder=f --version=chroma=1.5.9 --newer", err: "unknown flag: --newer"},
		"Operand":             {given: backup + " more", err: "unexpected argument more"},
		"MissingFlag":         {given: "restore --folder=f", err: "--of is missing"},
		"EmptyRequiredFlag":   {given: "watch --folder="},
		"NoPair":              {given: backup + " --keep=7", err: `invalid argument "7" for "--keep" flag: it needs the form KEY=VALUE`},
		"OtherChoice":         {given: "inspect f -o yaml", err: `--output must be one of ["text" "json"], not "yaml"`},
		"MissingOperand":      {given: "inspect", err: "name one folder"},
		"Hold":                {given: "hold --termination-log=l " + backup + " --newer --help"},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			given, all := strings.Fields(tc.given), commands()
			var warning strings.Builder
			var got string
			if err := all[slices.IndexFunc(all, func(c command) bool { return c.name == given[0] })].parse(given[1:], io.Discard, &warning); err != nil {
				got = err.Error()
			}
			if diff := cmp.Diff([]string{tc.err, tc.warning}, []string{got, warning.String()}); diff != "" {
				t.Errorf("the error and the warning: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestFlagsMayFollowOperand(t *testing.T) {
	var got prepare.Inspect
	err := command{runner: &got}.parse([]string{"/data", "-o", "json"}, io.Discard, io.Discard)
	if diff := cmp.Diff(prepare.Inspect{Folder: "/data", Output: "json"}, got); diff != "" || err != nil {
		t.Errorf("error %v, -want, +got:\n%s", err, diff)
	}
}

func TestEachCommandHasHelp(t *testing.T) {
	var list strings.Builder
	run(t.Context(), commands(), []string{"--help"}, &list, io.Discard)
	for _, c := range commands() {
		for _, flag := range []string{"--help", "-h"} {
			var help strings.Builder
			code := run(t.Context(), commands(), []string{c.name, flag}, &help, io.Discard)
			if code != exit.Fine || !strings.Contains(help.String(), c.help+"\n\nFlags:\n  ") || !strings.Contains(list.String(), c.help) {
				t.Errorf("%s %s: want its help and its line in the list, got the code %d and:\n%s", c.name, flag, code, &help)
			}
		}
	}
}

type failing struct{ err error }

func (f *failing) Run(context.Context, io.Writer) error { return f.err }

func TestExitCodes(t *testing.T) {
	type end struct {
		Code    exit.Code
		Printed string
	}
	cause := errors.New("cause")
	cases := map[string]struct {
		given string
		err   error
		want  end
	}{
		"Success":        {given: "try"},
		"Refused":        {"try", exit.With(exit.Refused, cause), end{Code: exit.Refused}},
		"Unhealthy":      {"try", exit.With(exit.Unhealthy, cause), end{Code: exit.Unhealthy}},
		"Error":          {"try", cause, end{exit.Error, "agent: error: cause\n"}},
		"OtherCode":      {"try", exit.With(exit.TimedOut, cause), end{exit.Error, "agent: error: cause\n"}},
		"NoCommand":      {want: end{arguments.CodeOfParser, "agent: error: the command is missing: see --help\n"}},
		"UnknownCommand": {given: "other", want: end{arguments.CodeOfParser, "agent: error: unexpected argument other: see --help\n"}},
		"UnknownFlag":    {given: "try --other", want: end{arguments.CodeOfParser, "agent: error: unknown flag: --other\n"}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			var printed strings.Builder
			code := run(t.Context(), []command{{name: "try", runner: &failing{tc.err}}}, strings.Fields(tc.given), io.Discard, &printed)
			if diff := cmp.Diff(tc.want, end{code, printed.String()}); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
