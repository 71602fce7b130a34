package copying

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/dustin/go-humanize"
	"github.com/dustin/go-humanize/english"

	"github.com/function-chroma/function-chroma/internal/transfer"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// text of a report: a table, the details of each collection, what was covered, and the result.
func text(report transfer.Report, result v1.CopyResult, asked transfer.Options) string {
	var out strings.Builder
	if len(report.Collections) > 0 {
		_ = terminal.Table(&out, rows(report)) // A strings.Builder takes everything.
		out.WriteString("\n")
	}
	for _, c := range report.Collections {
		if lines := details(c, report.Applied); len(lines) > 0 {
			fmt.Fprintf(&out, "%s:\n  %s\n\n", name(c.Source), strings.Join(lines, "\n  "))
		}
	}
	for _, line := range slices.Concat(changes(report), coverage(report, asked.Selection), outcome(report, result, asked)) {
		out.WriteString(line + "\n")
	}
	return out.String()
}

func rows(report transfer.Report) [][]terminal.Cell {
	header := []string{"COLLECTION", "TARGET", "RECORDS", "MISSING", "DIFFERENT", "SURPLUS"}
	if report.Applied {
		header = append(header, "WRITTEN", "DELETED", "FAILED")
	}
	all := [][]terminal.Cell{terminal.Plain(header...)}
	for _, c := range report.Collections {
		target := "exists"
		if c.New {
			target = "new"
		}
		if c.Target != c.Source {
			target = name(c.Target) + " (" + target + ")"
		}
		row := []string{name(c.Source), target}
		for _, count := range []int{c.Records, c.Missing, c.Different, c.Surplus, c.Written, c.Deleted, c.Failed} {
			row = append(row, humanize.Comma(int64(count)))
		}
		all = append(all, terminal.Plain(row[:len(header)]...))
	}
	return all
}

// details of a collection, in lines. Only a comparison shows examples: afterwards, they no longer differ.
func details(c transfer.CollectionReport, applied bool) (lines []string) {
	add := func(label, text string) {
		if text != "" {
			lines = append(lines, label+": "+printable(text))
		}
	}
	add("refused", c.Refusal)
	if c.OtherMetadata && !applied {
		add("differs", "the metadata of the collection")
	}
	if !applied {
		add("missing", examples(c.Examples.Missing, c.Missing))
		add("different", examples(c.Examples.Different, c.Different))
		add("surplus", examples(c.Examples.Surplus, c.Surplus))
	}
	for _, failure := range c.Failures {
		add("failed", strconv.Quote(failure.ID)+": "+failure.Cause)
	}
	if more := c.Failed - len(c.Failures); more > 0 {
		add("failed", number(more, "more record"))
	}
	add("error", c.Error)
	return lines
}

// changes has one line for each, with its first collections.
func changes(report transfer.Report) (lines []string) {
	var order []string
	collections := map[string][]string{}
	for _, c := range report.Collections {
		for _, change := range c.Changes {
			if collections[change] == nil {
				order = append(order, change)
			}
			collections[change] = append(collections[change], c.Source.Short())
		}
	}
	for _, change := range order {
		lines = append(lines, examples(collections[change], len(collections[change]))+": "+printable(change))
	}
	return lines
}

func examples(ids []string, all int) string {
	const most = 5
	var quoted []string
	for _, id := range ids[:min(most, len(ids))] {
		quoted = append(quoted, strconv.Quote(id))
	}
	if more := all - len(quoted); more > 0 && len(quoted) > 0 {
		return strings.Join(quoted, ", ") + " and " + humanize.Comma(int64(more)) + " more"
	}
	return strings.Join(quoted, ", ")
}

// coverage says what was read.
func coverage(report transfer.Report, chosen transfer.Selection) []string {
	tenants := "no tenant"
	if len(report.Tenants) > 0 {
		tenants = "the " + english.PluralWord(len(report.Tenants), "tenant", "") + " " + printable(strings.Join(report.Tenants, ", "))
	}
	line := fmt.Sprintf("Covered %s in %s of %s.", number(report.Total().Records, "record"), number(len(report.Collections), "collection"), tenants)
	if report.AllTenants {
		line += " The source has no other tenants."
	}
	lines := []string{line}
	if !report.AllTenants && len(chosen.Tenants) == 0 {
		lines = append(lines, "Chroma cannot list its tenants. If the source has others, name them with --tenant.")
	}
	for _, gap := range report.Gaps {
		lines = append(lines, "Not covered: "+printable(gap))
	}
	return lines
}

// outcome says what differed, and what was done about it.
func outcome(report transfer.Report, result v1.CopyResult, asked transfer.Options) (lines []string) {
	sum := report.Total()
	switch {
	case report.FoundDifference():
		lines = append(lines, "This run found differences.")
	case report.Complete():
		lines = append(lines, "This run found no difference.")
	default:
		lines = append(lines, "This run found no difference in what it could compare.")
	}
	if asked.OnlyMissing && sum.Different > 0 {
		lines = append(lines, fmt.Sprintf("--only-missing keeps %s in the target.", number(sum.Different, "different record")))
	}
	if !asked.Delete && sum.Surplus > 0 {
		lines = append(lines, fmt.Sprintf("The target keeps %s that the source lacks. To delete such records, use --delete.", number(sum.Surplus, "record")))
	}
	done := fmt.Sprintf("Wrote %s and deleted %s.", number(sum.Written, "record"), humanize.Comma(int64(sum.Deleted)))
	switch {
	case !report.Applied:
		return append(lines, "Nothing was written.")
	case result == v1.CopyVerified:
		return append(lines, done+" The copy is verified.")
	}
	return append(lines, done+" The copy is not verified.")
}

// endangered names the collections in which a copy overwrites or deletes records, for the user who must confirm it.
func endangered(report transfer.Report, asked transfer.Options) string {
	var out strings.Builder
	for _, c := range report.Collections {
		if c.Error != "" {
			continue
		}
		if c.Different > 0 && !asked.OnlyMissing {
			fmt.Fprintf(&out, "to overwrite in %s: %s\n", name(c.Target), examples(c.Examples.Different, c.Different))
		}
		if c.Surplus > 0 && asked.Delete {
			fmt.Fprintf(&out, "to delete in %s: %s\n", name(c.Target), examples(c.Examples.Surplus, c.Surplus))
		}
	}
	return out.String()
}

func question(losses transfer.Losses, target fmt.Stringer) string {
	var parts []string
	if losses.Overwritten > 0 {
		parts = append(parts, "overwrite "+number(losses.Overwritten, "record"))
	}
	if losses.Metadata > 0 {
		parts = append(parts, "overwrite the metadata of "+number(losses.Metadata, "collection"))
	}
	if losses.Deleted > 0 {
		parts = append(parts, "delete "+number(losses.Deleted, "record"))
	}
	return fmt.Sprintf("In %s, %s?", target, english.WordSeries(parts, "and"))
}

func number(count int, noun string) string {
	return humanize.Comma(int64(count)) + " " + english.PluralWord(count, noun, "")
}

func name(path transfer.Path) string { return terminal.Escape(path.Short()) }

// printable replaces the characters of a server's text that a terminal would obey.
func printable(text string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) {
			return r
		}
		return unicode.ReplacementChar
	}, text)
}
