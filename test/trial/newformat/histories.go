package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/internal/compatibility"
)

const (
	formatsFile   = "internal/compatibility/format.go"
	formatsHeader = "func Formats() []Format {"
)

// histories runs the histories with an agent that has another table of formats. Only this build has the table, so that no flag of the
// product can make an agent trust a format that nobody has tested.
func histories(ctx context.Context, table []compatibility.Format, server string, count int, folder string) error {
	source, err := os.ReadFile(formatsFile)
	if err != nil {
		return fmt.Errorf("cannot read the table of formats: %w", err)
	}
	changed, err := withTable(string(source), table)
	if err != nil {
		return err
	}
	file, overlay := filepath.Join(folder, "format.go"), filepath.Join(folder, "overlay.json")
	replace, err := json.Marshal(map[string]any{"Replace": map[string]string{formatsFile: file}})
	if err := errors.Join(err, os.WriteFile(file, []byte(changed), 0o600), os.WriteFile(overlay, replace, 0o600)); err != nil {
		return fmt.Errorf("cannot write the overlay: %w", err)
	}
	command := exec.CommandContext(ctx, "go", "test", "-vet=off", "-count=1", "-timeout=180m", "-overlay="+overlay,
		"-run=^(TestHistories|TestTimelines|TestBrakeRefusesAdditions|TestRoutes)$", "./test/history", "./agent/proxy")
	// With CI set, a test that cannot run fails instead of being skipped.
	command.Env = append(os.Environ(), "CI=true", "HISTORIES="+strconv.Itoa(count), "HISTORY_SERVER="+server)
	command.Stdout, command.Stderr = os.Stderr, os.Stderr
	if err := command.Run(); err != nil {
		return fmt.Errorf("the histories failed, so do not add the format yet: %w", err)
	}
	return nil
}

// withTable returns the source of the formats with another table.
func withTable(source string, table []compatibility.Format) (string, error) {
	if !strings.Contains(source, formatsHeader) {
		return "", fmt.Errorf("cannot find %q in %s", formatsHeader, formatsFile)
	}
	rows := make([]string, 0, len(table))
	for _, format := range table {
		rows = append(rows, formatRow(format))
	}
	replaced := formatsHeader + "\n\treturn []Format{\n" + strings.Join(rows, "") + "\t}\n}\n\nfunc _() []Format {"
	return strings.Replace(source, formatsHeader, replaced, 1), nil
}
