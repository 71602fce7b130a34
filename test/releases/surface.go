package releases

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// A surface is what a tree offers to programs and manifests. Each line is one fact, and begins with its subject.
type surface map[string]bool

// requires separates a subject from what users must give it. Other lines must stay. These lines must not be added to an old subject.
const requires = " requires "

func (s surface) add(words ...any) { s.addText(fmt.Sprintln(words...)) }

func (s surface) addText(text string) {
	for line := range strings.Lines(text) {
		s[strings.TrimSpace(line)] = true
	}
}

func (s surface) lines() []string { return slices.Sorted(maps.Keys(s)) }

// broken promises of a release: its lines that are missing now, and new requirements of its subjects.
func (s surface) broken(now surface) []string {
	subjects, broken := map[string]bool{}, []string(nil)
	for line := range s {
		if !now[line] && !strings.Contains(line, requires) {
			broken = append(broken, line)
		}
		for end, letter := range line + " " {
			if letter == ' ' {
				subjects[line[:end]] = true
			}
		}
	}
	for line := range now {
		if subject, _, required := strings.Cut(line, requires); required && subjects[subject] && !s[line] {
			broken = append(broken, line)
		}
	}
	slices.Sort(broken)
	return broken
}

// surface of a tree whose programs are built. The agent has all its metrics only beside a volume with a backup.
func (t tree) surface(ctx context.Context, volume string) (surface, error) {
	found := surface{}
	extractors := []func(context.Context, surface) error{
		t.probed, t.definitions, t.declarations, t.targets, t.functionMetrics, t.stateMetrics, t.gatewayMetrics,
		func(ctx context.Context, to surface) error { return t.agentMetrics(ctx, to, volume) },
	}
	for _, extract := range extractors {
		if err := extract(ctx, found); err != nil {
			return nil, err
		}
	}
	return found, nil
}

func (t tree) probed(ctx context.Context, to surface) error {
	for _, program := range []string{programFunction, programPlugin} {
		commands, err := t.probe(ctx, program, "commands")
		if err != nil {
			return err
		}
		to.addText(commands)
	}
	reasons, err := t.probe(ctx, programFunction, "reasons")
	to.addText(reasons)
	return err
}

var ruleOfMake = regexp.MustCompile(`(?m)^([a-z][a-z0-9-]*):( |$)`)

// targets adds those of make.
func (t tree) targets(_ context.Context, to surface) error {
	included, err := filepath.Glob(filepath.Join(t.source, "*", "*.mk"))
	if err != nil {
		return err
	}
	for _, file := range append(included, filepath.Join(t.source, "Makefile")) {
		text, err := os.ReadFile(file)
		if err != nil {
			return err
		}
		for _, rule := range ruleOfMake.FindAllStringSubmatch(string(text), -1) {
			to.add("make", rule[1])
		}
	}
	return nil
}
