package releases

import (
	"bytes"
	"context"
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"syscall"
	"time"

	"github.com/function-chroma/function-chroma/test/support/server"
)

// The programs, by the names of their folders.
const (
	programAgent    = "agent"
	programFunction = "function"
	programPlugin   = "plugin"
)

// A probe is one more file of a program. With PRINT_SURFACE, it prints what the program offers, also what --help hides.
//
//go:embed _probes/*.go
var probes embed.FS

// A tree is the source of a commit, or the current one.
type tree struct {
	source string
	// built is the folder of the programs.
	built string
}

func (t tree) program(name string) string { return filepath.Join(t.built, name) }

// build programs with their probes. The source stays unchanged.
func (t tree) build(ctx context.Context, programs ...string) error {
	probesOf := map[string][]string{programFunction: {"pflag.go", "reasons.go"}, programPlugin: {"cobra.go"}}
	overlay, packages := map[string]string{}, map[string]bool{}
	for _, program := range programs {
		packages["./"+program] = true
		for _, probe := range probesOf[program] {
			text, err := probes.ReadFile("_probes/" + probe)
			if err != nil {
				return err
			}
			overlay[filepath.Join(t.source, program, "probe_"+probe)] = t.program(probe)
			if err := os.WriteFile(t.program(probe), text, 0o600); err != nil {
				return err
			}
		}
	}
	if err := writeJSON(t.program("overlay.json"), map[string]any{"Replace": overlay}); err != nil {
		return err
	}
	arguments := []string{"build", "-buildvcs=false", "-ldflags=-s -w", "-overlay=" + t.program("overlay.json"), "-o", t.built}
	command := exec.CommandContext(ctx, "go", slices.AppendSeq(arguments, maps.Keys(packages))...)
	command.Dir = t.source
	_, err := output(command)
	return err
}

// probe a program for its commands or its reasons.
func (t tree) probe(ctx context.Context, program, what string) (string, error) {
	command := exec.CommandContext(ctx, t.program(program))
	command.Env = append(os.Environ(), "PRINT_SURFACE="+what)
	return output(command)
}

// start a program, and wait until it answers at a URL.
func start(ctx context.Context, url, program string, arguments ...string) (stop func() error, err error) {
	printed := &bytes.Buffer{}
	command := exec.CommandContext(ctx, program, arguments...)
	command.Stdout, command.Stderr = printed, printed
	if err := command.Start(); err != nil {
		return nil, err
	}
	stop = func() error {
		if err := errors.Join(command.Process.Signal(syscall.SIGTERM), command.Wait()); err != nil {
			return fmt.Errorf("%s: %w: %s", command, err, printed)
		}
		return nil
	}
	for deadline := time.Now().Add(time.Minute); ; time.Sleep(20 * time.Millisecond) {
		_, _, err := call(ctx, http.MethodGet, url)
		if err == nil {
			return stop, nil
		}
		if time.Now().After(deadline) || ctx.Err() != nil {
			return nil, errors.Join(err, stop())
		}
	}
}

func call(ctx context.Context, method, url string) (status int, body []byte, err error) {
	request, err := http.NewRequestWithContext(ctx, method, url, nil)
	if err != nil {
		return 0, nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0, nil, err
	}
	defer response.Body.Close()
	body, err = io.ReadAll(response.Body)
	return response.StatusCode, body, err
}

// freeAddresses of localhost, all different.
func freeAddresses(ctx context.Context, count int) ([]string, error) {
	found := map[string]bool{}
	for len(found) < count {
		port, err := server.FreePort(ctx)
		if err != nil {
			return nil, err
		}
		found["127.0.0.1:"+strconv.Itoa(port)] = true
	}
	return slices.Collect(maps.Keys(found)), nil
}

func writeJSON(file string, value any) error {
	text, err := json.Marshal(value)
	if err != nil {
		return err
	}
	return os.WriteFile(file, text, 0o644)
}

func readJSON(file string, value any) error {
	text, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber() // Like the client, because Chroma tells 1 from 1.0.
	return decoder.Decode(value)
}
