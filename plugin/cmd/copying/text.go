package copying

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"github.com/dustin/go-humanize/english"

	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/words"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// text of a report: a table, the details of each collection, what was covered, and the result.
func text(report transfer.Report, result v1.CopyResult, asked transfer.Options, known knownTenants) string {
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
	for _, line := range slices.Concat(report.Refusals, report.Changes(), coverage(report, asked.Selection, known),
		outcome(report, result, asked, known), backlog(report), warnings(report)) {
		out.WriteString(printable(line) + "\n")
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
			row = append(row, words.Number(count))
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
	add("suspect", c.Suspect)
	if c.OtherMetadata && !applied {
		add("differs", "the metadata of the collection")
	}
	if !applied {
		add("missing", transfer.Quoted(c.Examples.Missing, c.Missing))
		add("different", transfer.Quoted(c.Examples.Different, c.Different))
		add("surplus", transfer.Quoted(c.Examples.Surplus, c.Surplus))
	}
	for _, failure := range c.Failures {
		add("failed", strconv.Quote(failure.ID)+": "+failure.Cause)
	}
	if more := c.Failed - len(c.Failures); more > 0 {
		add("failed", words.Count(more, "more record"))
	}
	add("error", c.Error)
	return lines
}

// warnings come last, because they limit what a verified copy means.
func warnings(report transfer.Report) []string {
	lines := report.Warnings()
	changed := slices.Clone(report.Late)
	for _, c := range report.Collections {
		if c.SourceChanged {
			changed = append(changed, c.Source.Short())
		}
	}
	if len(changed) > 0 {
		advice := "Pause them, and copy again before you switch."
		if _, writes := longestBacklog(report); writes >= shortBacklog {
			advice = "Copy again before you switch."
		}
		lines = append(lines, fmt.Sprintf("Clients have changed %s meanwhile. %s", transfer.Quoted(changed, len(changed)), advice))
	}
	for i := range lines {
		lines[i] = "warning: " + lines[i]
	}
	return lines
}

// coverage says what was read.
func coverage(report transfer.Report, chosen transfer.Selection, known knownTenants) []string {
	tenants := "no tenant"
	if len(report.Tenants) > 0 {
		tenants = "the " + english.PluralWord(len(report.Tenants), "tenant", "") + " " + printable(strings.Join(report.Tenants, ", "))
	}
	line := fmt.Sprintf("Compared %s in %s of %s.", words.Count(report.Total().Records, "record"), words.Count(len(report.Collections), "collection"), tenants)
	if len(report.Tenants) == 0 && len(report.Collections) > 0 { // Only Vald has records without a tenant.
		line = fmt.Sprintf("Compared %s.", words.Count(report.Total().Records, "record"))
	} else if report.AllTenants && len(report.Tenants) >= len(known.all) {
		line += " The source has no other tenants."
	}
	lines := []string{line}
	switch {
	case !known.mayMissSome(chosen.Tenants, report):
	case known.err != nil:
		lines = append(lines, "If the source has other tenants, name them with --tenant. The plugin "+known.err.Error())
	default:
		lines = append(lines, "Chroma cannot list its tenants. If the source has others, name them with --tenant.")
	}
	for _, gap := range report.Gaps {
		lines = append(lines, "Not compared: "+printable(gap))
	}
	return lines
}

// outcome says what differed, and what was done about it.
func outcome(report transfer.Report, result v1.CopyResult, asked transfer.Options, known knownTenants) (lines []string) {
	sum := report.Total()
	switch {
	case report.FoundDifference() && result == v1.CopyVerified: // The line about the writes says what has differed.
	case report.FoundDifference():
		lines = append(lines, "This run found differences.")
	case report.Complete():
		lines = append(lines, "This run found no difference.")
	default:
		lines = append(lines, "This run found no difference in what it could compare.")
	}
	if asked.OnlyMissing && sum.Different > 0 {
		lines = append(lines, fmt.Sprintf("--only-missing keeps %s in the target.", words.Count(sum.Different, "different record")))
	}
	suspect := len(report.Suspects()) > 0
	if suspect {
		lines = append(lines, "A suspect collection overwrites and deletes nothing in the target.")
	}
	if !asked.Delete && sum.Surplus > 0 && !suspect {
		lines = append(lines, fmt.Sprintf("The target keeps %s that the source lacks.", words.Count(sum.Surplus, "record")))
	}
	if asked.Delete && report.Applied && sum.Deleted < sum.Surplus && report.HasFailure() {
		lines = append(lines, "--delete deletes nothing in a collection with a failure.")
	}
	if sum.Gone > 0 {
		lines = append(lines, fmt.Sprintf("Clients have deleted %s in the source meanwhile.", words.Count(sum.Gone, "record")))
	}
	done := fmt.Sprintf("Wrote %s and deleted %s.", words.Count(sum.Written, "record"), words.Number(sum.Deleted))
	verified := "The copy is verified."
	if known.mayMissSome(asked.Selection.Tenants, report) {
		verified = "The copy is verified, but only for the tenant " + transfer.DefaultTenant + "."
	}
	switch {
	case !report.Applied:
		return append(lines, "Nothing was written.")
	case result == v1.CopyVerified && !report.FoundDifference():
		return append(lines, verified)
	case result == v1.CopyVerified:
		return append(lines, done+" "+verified)
	}
	return append(lines, done+" The copy is not verified.")
}

// endangered names the collections in which a copy overwrites or deletes records, for the user who must confirm it.
func endangered(report transfer.Report, asked transfer.Options) string {
	var out strings.Builder
	for _, c := range report.Collections {
		if c.Error != "" || c.Suspect != "" {
			continue
		}
		if c.Different > 0 && !asked.OnlyMissing {
			fmt.Fprintf(&out, "to overwrite in %s: %s\n", name(c.Target), transfer.Quoted(c.Examples.Different, c.Different))
		}
		if c.Surplus > 0 && asked.Delete {
			fmt.Fprintf(&out, "to delete in %s: %s\n", name(c.Target), transfer.Quoted(c.Examples.Surplus, c.Surplus))
		}
	}
	return out.String()
}

func question(losses transfer.Losses, target fmt.Stringer) string {
	var parts []string
	if losses.Overwritten > 0 {
		parts = append(parts, "overwrite "+words.Count(losses.Overwritten, "record"))
	}
	if losses.Metadata > 0 {
		parts = append(parts, "overwrite the metadata of "+words.Count(losses.Metadata, "collection"))
	}
	if losses.Deleted > 0 {
		parts = append(parts, "delete "+words.Count(losses.Deleted, "record"))
	}
	asked := fmt.Sprintf("In %s, %s?", target, english.WordSeries(parts, "and"))
	if losses.LengthOnly == 0 {
		return asked
	}
	return fmt.Sprintf("%s would change only in length, which a client or a damaged index can cause. %s",
		words.Count(losses.LengthOnly, "vector"), asked)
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
