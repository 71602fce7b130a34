package prepare

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/chromadb"
	"github.com/function-chroma/function-chroma/agent/volume/sqlite"
	"github.com/function-chroma/function-chroma/internal/compatibility"
)

// Inspect a volume.
type Inspect struct {
	Folder string
	Output string `default:"text" enum:"text,json" help:"Output format: text or json." short:"o"`
}

// Operands has the folder with chroma.sqlite3.
func (*Inspect) Operands() string { return "FOLDER" }

// SetOperands takes the folder.
func (i *Inspect) SetOperands(given []string) error {
	if len(given) != 1 {
		return errors.New("name one folder")
	}
	i.Folder = given[0]
	return nil
}

// Run prints what the volume has.
func (i *Inspect) Run(ctx context.Context, out io.Writer) (err error) {
	data, err := chromadb.Open(ctx, i.Folder, sqlite.OpenStopped)
	if err != nil {
		return fmt.Errorf("cannot inspect %s: %w", i.Folder, err)
	}
	defer func() { err = errors.Join(err, data.Close()) }()
	found, err := volume.Inspect(ctx, data)
	if err != nil {
		return fmt.Errorf("cannot inspect %s: %w", i.Folder, err)
	}
	if i.Output == "json" {
		encoder := json.NewEncoder(out)
		encoder.SetIndent("", "  ")
		return encoder.Encode(found)
	}
	return write(out, found)
}

func write(out io.Writer, found *volume.Inspection) error {
	fmt.Fprintf(out, "Format of: %s\nOpened by: %s\nServer starts: %d\n\n",
		writers(found.Formats), record(found), found.Starts)
	if found.Migrations != "" {
		fmt.Fprintf(out, "Migrations: %s\n\n", found.Migrations)
	}
	table := tabwriter.NewWriter(out, 0, 0, 3, ' ', 0)
	fmt.Fprintln(table, "COLLECTION\tRECORDS\tINDEX\tLOG\tPROBLEM")
	for _, c := range found.Collections {
		log := "Complete"
		if c.MissingInLog > 0 {
			log = fmt.Sprintf("Lacks %d records", c.MissingInLog)
		}
		fmt.Fprintf(table, "%s\t%d\t%s\t%s\t%s\n", c.Name, c.Records, c.Index, log, c.Damage)
	}
	if err := table.Flush(); err != nil {
		return fmt.Errorf("cannot print: %w", err)
	}
	return nil
}

// record of the versions that opened the data.
func record(found *volume.Inspection) string {
	if len(found.Versions) == 0 {
		return "not recorded"
	}
	titles := []string{}
	for _, version := range found.Versions {
		titles = append(titles, version.Title())
	}
	if !found.Last.IsZero() {
		titles = append(titles, "last "+found.Last.Title())
	}
	return strings.Join(titles, ", ")
}

// writers are the versions that write these data formats.
func writers(names []string) string {
	if len(names) == 0 {
		return "Chroma 0.4 to 0.6"
	}
	if slices.Contains(names, compatibility.FormatUnknown) {
		return "a later release than the agent knows"
	}
	spans := []string{}
	for _, format := range compatibility.Formats() {
		if !slices.Contains(names, format.Name) {
			continue
		}
		if versions := format.Versions(); len(format.Spans) == 0 {
			return fmt.Sprintf("%s to %s", versions[0].Title(), versions[len(versions)-1])
		}
		for _, span := range format.Spans {
			versions := span.Versions()
			spans = append(spans, fmt.Sprintf("%s to %s", versions[0], versions[len(versions)-1]))
		}
	}
	return "Chroma " + strings.Join(spans, ", ")
}
