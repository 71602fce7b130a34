package docs

import (
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/settings"
	"github.com/function-chroma/function-chroma/test/support/fixture"
)

// pages that are written manually, by path.
func pages(t *testing.T) map[string]string {
	t.Helper()
	out := map[string]string{}
	for _, pattern := range []string{"*.md", "docs/*.md", "docs/*/*.md"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range found {
			text, err := os.ReadFile(path)
			if err != nil {
				t.Fatal(err)
			}
			if !strings.HasPrefix(string(text), "<!-- Generated") {
				out[path] = string(text)
			}
		}
	}
	return out
}

// TestPluginCommandsRun runs each command of the pages against a Chroma that is ready. Some are refused then, but none is a wrong command.
func TestPluginCommandsRun(t *testing.T) {
	t.Chdir("..")
	command := regexp.MustCompile("(?m)(?:^ *|`)kubectl chroma ([^`|>#&\n]*)")
	examples := strings.NewReplacer("NAMESPACE", "default", "NAME", "demo", "REASON", "PodReady", "COMMAND", "status", "chroma.yaml", "examples/single-node.yaml",
		"$REGISTRY", "registry.example.com/chroma", "$GOOD", "10m", "settings.yaml", "package/chart/values.yaml",
		"--for-crossplane out", "--for-crossplane '"+t.TempDir()+"'")
	// Some pages only name a command, and there is no terminal to confirm a change.
	expected := regexp.MustCompile("but got 0|required|no terminal")
	server, ran := fixture.Serve(t, fixture.Load(t, "ready")...), map[string]bool{}
	server.Fault = func(http.ResponseWriter, *http.Request) bool {
		time.AfterFunc(time.Second, server.Interrupt) // Some commands have no end.
		return false
	}
	for path, text := range pages(t) {
		for _, match := range command.FindAllStringSubmatch(text, -1) {
			line := strings.TrimSpace(examples.Replace(match[1]))
			if ran[line] {
				continue
			}
			ran[line] = true
			words := regexp.MustCompile(`'[^']*'|\S+`).FindAllString(line, -1)
			for i := range words {
				words[i] = strings.Trim(words[i], "'")
			}
			if got := fixture.Run(t, server, "", words...); got.Code == exit.Usage && !expected.MatchString(got.Err) {
				t.Errorf("%s: kubectl chroma %s\n%s", path, line, got)
			}
		}
	}
	if len(ran) < 20 {
		t.Errorf("only %d commands were found", len(ran))
	}
}

// TestMakeTargetsExist looks up the targets that the pages name.
func TestMakeTargetsExist(t *testing.T) {
	t.Chdir("..")
	var makefile []byte
	for _, path := range []string{"Makefile", "package/release.mk"} {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		makefile = append(makefile, text...)
	}
	target := regexp.MustCompile("(?m)(?:^ {4}|`|=\\S+ )make ([a-z][a-z0-9-]*)")
	for path, text := range pages(t) {
		for _, match := range target.FindAllStringSubmatch(text, -1) {
			if !strings.Contains(string(makefile), "\n"+match[1]+":") {
				t.Errorf("%s: there is no target %s", path, match[1])
			}
		}
	}
}

// TestReleaseIsTheSameEverywhere compares the pages, examples and packages with the module, with VERSION and REGISTRY of the Makefile, and with
// the default image.
func TestReleaseIsTheSameEverywhere(t *testing.T) {
	t.Chdir("..")
	read := func(path string) string {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		return string(text)
	}
	makefile := read("Makefile")
	set := regexp.MustCompile(`(?m)^(VERSION|REGISTRY) \?= (\S+)$`).FindAllStringSubmatch(makefile, -1)
	if len(set) != 2 {
		t.Fatalf("want VERSION and REGISTRY in the Makefile, got %q", set)
	}
	module, _, _ := strings.Cut(strings.TrimPrefix(read("go.mod"), "module "), "\n")
	_, image, _ := strings.Cut(settings.DefaultImage, "/")
	of := []struct{ pattern, want string }{
		{`(?:releases/download/|--version |(?:function|configuration)-chroma(?:-claims)?:|RELEASE:-)(v[\d.]+\d)`, set[0][2]},
		{`(ghcr\.io/\w+-chroma)\b`, set[1][2]},
		{`(github\.com/[\w-]+/function-chroma)\b`, module},
		{`(chromadb/chroma:[\d.]+\d)`, image},
	}
	texts := pages(t)
	for _, pattern := range []string{"examples/*.yaml", "examples/monitoring/*", "package/*.*", "package/cluster/*.yaml", "function/shared/workload/agent.go"} {
		found, err := filepath.Glob(pattern)
		if err != nil {
			t.Fatal(err)
		}
		for _, path := range found {
			texts[path] = read(path)
		}
	}
	for _, each := range of {
		pattern, used := regexp.MustCompile(each.pattern), false
		for path, text := range texts {
			for _, match := range pattern.FindAllStringSubmatch(text, -1) {
				used = true
				if match[1] != each.want {
					t.Errorf("%s: %q is not %s", path, match[0], each.want)
				}
			}
		}
		if !used {
			t.Errorf("nothing has %s", each.want)
		}
	}
}
