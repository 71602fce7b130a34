package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/compatibility"
	"github.com/function-chroma/function-chroma/test/trial"
)

// A candidate is a release, and what the tests have shown about it.
type candidate struct {
	version        compatibility.Version
	date           string
	traits         trial.Traits
	reports        []trial.Report
	contradictions []string
	// histories that have passed.
	histories int
}

// neighbours of a version: each known VecturaDB, because its table lists pairs of versions, and the newest Chroma. For Chroma also the newest
// version of each older format.
func neighbours(known []compatibility.Format, of compatibility.Version) (found []compatibility.Version) {
	var chromas []compatibility.Version
	for _, format := range known {
		versions := slices.DeleteFunc(format.Versions(), of.Equal)
		if len(format.Spans) == 0 {
			found = append(found, versions...)
		} else if len(versions) > 0 {
			chromas = append(chromas, versions[len(versions)-1])
		}
	}
	if of.Product != v1alpha1.ProductChroma {
		chromas = chromas[len(chromas)-1:]
	}
	return append(chromas, found...)
}

// like says whether the probes have found the columns of a format.
func (c *candidate) like(format compatibility.Format) bool {
	found := c.traits.Format
	return found.Migrations == format.Migrations && found.NeedsIndex == format.NeedsIndex && found.ExactFloats == format.ExactFloats
}

// shares says whether the release has a known format: the probes agree, and it has exchanged data with the format's versions without a change.
func (c *candidate) shares(format compatibility.Format) bool {
	tried := false
	for _, report := range c.reports {
		if report.From.Equal(report.To) || !slices.ContainsFunc(format.Versions(), report.From.Equal) && !slices.ContainsFunc(format.Versions(), report.To.Equal) {
			continue
		}
		if tried = true; report.Opened.Result != compatibility.ResultIdentical {
			return false
		}
	}
	return tried && c.like(format) && format.Versions()[0].Product == c.version.Product
}

// row of the release in the table of formats, and the index of the row that it replaces. -1: the format is new.
func (c *candidate) row(known []compatibility.Format) (compatibility.Format, int) {
	if i := slices.IndexFunc(known, func(f compatibility.Format) bool { return slices.ContainsFunc(f.Versions(), c.version.Equal) }); i >= 0 {
		return known[i], i
	}
	row, i := c.traits.Format, slices.IndexFunc(known, c.shares)
	if i >= 0 {
		row = known[i]
	} else {
		row.Name, row.Known = freeName(known, c.version.Product), "Tests with the server."
		if c.version.Product == v1alpha1.ProductVecturaDB { // No probe finds them, so those of the newest format stay.
			row.Limits = known[len(known)-1].Limits
		}
		row.Differs = "TODO: say what is new. The last migrations: " + strings.Join(lastScripts(c.traits.Scripts), ", ") + "."
	}
	if c.version.Product != v1alpha1.ProductChroma {
		row.Previews = append(slices.Clone(row.Previews), strings.TrimPrefix(c.version.String(), "1.0.0-preview."))
		return row, i
	}
	span := compatibility.Span{}
	_, _ = fmt.Sscanf(c.version.String(), "1.%d.%d", &span.Minor, &span.First) // problems reports another version.
	span.Last, row.Spans = span.First, slices.Clone(row.Spans)
	if last := len(row.Spans) - 1; last >= 0 && row.Spans[last].Minor == span.Minor && row.Spans[last].Last+1 == span.First {
		span.First, row.Spans = row.Spans[last].First, row.Spans[:last]
	}
	row.Spans = append(row.Spans, span)
	return row, i
}

// table of formats with the release. The formats of each product stay sorted.
func (c *candidate) table(known []compatibility.Format) []compatibility.Format {
	row, i := c.row(known)
	if i >= 0 {
		return slices.Replace(slices.Clone(known), i, i+1, row)
	}
	follows := func(f compatibility.Format) bool {
		first := f.Versions()[0]
		return first.NewerThan(c.version) || first.Product != c.version.Product && c.version.Product == v1alpha1.ProductChroma
	}
	if i = slices.IndexFunc(known, follows); i < 0 {
		i = len(known)
	}
	return slices.Insert(slices.Clone(known), i, row)
}

// freeName for a format: a letter for Chroma, V and a number for VecturaDB.
func freeName(known []compatibility.Format, product v1alpha1.Product) string {
	for n := 1; ; n++ {
		name := "V" + strconv.Itoa(n)
		if product == v1alpha1.ProductChroma {
			name = string(rune('A' + n))
		}
		if !slices.ContainsFunc(known, func(f compatibility.Format) bool { return f.Name == name }) {
			return name
		}
	}
}

// lastScripts returns the last of the sorted migrations of each folder.
func lastScripts(scripts []string) []string {
	last := map[string]string{}
	for _, script := range scripts {
		folder, _, _ := strings.Cut(script, " ")
		last[folder] = script
	}
	return slices.Sorted(maps.Values(last))
}

// problems that need a change of the code before the tables can have the release, or that show an error in the tables.
func (c *candidate) problems(known []compatibility.Format) (all []error) {
	row, _ := c.row(known)
	if !c.like(row) {
		all = append(all, fmt.Errorf("format %s does not fit %s, which has:\n%s", row.Name, c.version.Title(), formatRow(c.traits.Format)))
	}
	if !slices.ContainsFunc(row.Versions(), c.version.Equal) {
		all = append(all, fmt.Errorf("the type Format cannot name %s: extend Spans or Previews", c.version.Title()))
	}
	if tables := c.traits.ForeignTables; len(tables) > 0 {
		all = append(all, fmt.Errorf("the erasure does not know the tables %s: remove their deleted data, and list them in agent/volume/erase/census.go",
			strings.Join(tables, ", ")))
	}
	for _, contradiction := range c.contradictions {
		all = append(all, fmt.Errorf("the tables are wrong: %s", contradiction))
	}
	return all
}

// text has the rows that the tables lack, as Go.
func (c *candidate) text(known []compatibility.Format) string {
	var out strings.Builder
	row, i := c.row(known)
	switch {
	case c.histories == 0:
		fmt.Fprintf(&out, "\n// Formats: DO NOT ADD THIS ROW YET. The histories failed with it.\n%s", formatRow(row))
	case i < 0:
		fmt.Fprintf(&out, "\n// Formats: add this row. %d histories passed with it.\n%s", c.histories, formatRow(row))
	case !slices.ContainsFunc(known[i].Versions(), c.version.Equal):
		fmt.Fprintf(&out, "\n// Formats: replace the row %s. %d histories passed with it.\n%s", row.Name, c.histories, formatRow(row))
	default:
		fmt.Fprintf(&out, "\n// Formats has %s already, in %s. %d histories passed.\n", c.version.Title(), row.Name, c.histories)
	}
	rows := map[string][]string{}
	for _, report := range c.reports {
		if i < 0 && report.From.Product == report.To.Product {
			rows["Steps"] = append(rows["Steps"], c.stepRow(report, row.Name, rows["Steps"])...)
		}
		if table, text := c.passageRow(report); table != "" {
			rows[table] = append(rows[table], text)
		}
	}
	for _, table := range slices.Sorted(maps.Keys(rows)) {
		fmt.Fprintf(&out, "\n// %s: add these rows, in place of untested ones for the same versions.\n%s", table, strings.Join(rows[table], ""))
	}
	return out.String()
}

func formatRow(f compatibility.Format) string {
	versions := fmt.Sprintf("Previews:   %#v", f.Previews)
	if len(f.Spans) > 0 {
		spans := make([]string, 0, len(f.Spans))
		for _, span := range f.Spans {
			spans = append(spans, fmt.Sprintf("{%d, %d, %d}", span.Minor, span.First, span.Last))
		}
		versions = "Spans:      []Span{" + strings.Join(spans, ", ") + "}"
	}
	limits := ""
	if len(f.Limits) > 0 {
		limits = " Limits: previewLimits(),"
	}
	return fmt.Sprintf(`		{
			Name:       %q,
			%s,
			Migrations: Migrations{System: %d, Metadata: %d, Queue: %d, Sparse: %t},
			NeedsIndex: %t, ExactFloats: %t,%s
			Differs: %q,
			Known:   %q,
		},
`, f.Name, versions, f.Migrations.System, f.Migrations.Metadata, f.Migrations.Queue, f.Migrations.Sparse,
		f.NeedsIndex, f.ExactFloats, limits, f.Differs, f.Known)
}

// stepRow between the new format and another one, unless an earlier row says the same. Rows that disagree are all printed.
func (c *candidate) stepRow(report trial.Report, name string, earlier []string) []string {
	formatOf := func(v compatibility.Version) string {
		if v.Equal(c.version) {
			return name
		}
		return compatibility.FormatOf(v)
	}
	result := string(report.Opened.Result)
	effect := map[compatibility.Result]string{compatibility.ResultIdentical: "identical", compatibility.ResultPanics: "panics"}[report.Opened.Result]
	begin := fmt.Sprintf("\t\t{From: %q, To: %q, Result: Result%s,", formatOf(report.From), formatOf(report.To), strings.ToUpper(result[:1])+result[1:])
	if slices.ContainsFunc(earlier, func(row string) bool { return strings.HasPrefix(row, begin) }) {
		return nil
	}
	return []string{fmt.Sprintf("%s Effect: %s, Ran: true,\n\t\t\tTrial: %s},\n", begin, cmp.Or(effect, `"TODO: say what users see."`), c.trial(report))}
}

// passageRow for a change that works, and the table that lacks it. Empty: there is no row to add.
func (c *candidate) passageRow(report trial.Report) (table, row string) {
	var passages []compatibility.Passage
	switch from, to := report.From, report.To; {
	case to.Product == v1alpha1.ProductVecturaDB && !from.Equal(to) && !to.OlderThan(from) && report.Opened.Result == compatibility.ResultIdentical:
		table, passages = "Passages", compatibility.Passages()
	case from.Product != to.Product && to.Product == v1alpha1.ProductChroma && report.Opened.KeepsDense():
		table, passages = "WaysBack", compatibility.WaysBack()
	}
	has := func(p compatibility.Passage) bool {
		return p.From.Equal(report.From) && p.To.Equal(report.To) && p.Trial.Date != ""
	}
	if table == "" || slices.ContainsFunc(passages, has) {
		return "", ""
	}
	return table, fmt.Sprintf("\t\t{From: %s, To: %s,\n\t\t\tTrial: %s},\n", literal(report.From), literal(report.To), c.trial(report))
}

func (c *candidate) trial(report trial.Report) string {
	outcome := "all records and search results were identical"
	switch opened := report.Opened; {
	case opened.Result == compatibility.ResultPanics:
		outcome = "the server crashes at startup"
	case opened.Result == compatibility.ResultDiffers && len(opened.Questions) > 0:
		outcome = "only these collections gave other answers: " + strings.Join(slices.Sorted(maps.Keys(opened.Questions)), ", ")
	case opened.Result == compatibility.ResultDiffers:
		outcome = strings.Join(opened.Details, "; ")
	}
	compared := "comparedDense"
	if report.From.Product == v1alpha1.ProductVecturaDB || report.To.Product == v1alpha1.ProductVecturaDB {
		compared = "comparedSparse"
	}
	return fmt.Sprintf("Trial{Date: %q, Compared: %s, Outcome: %q}", c.date, compared, outcome)
}

// literal of a version in package compatibility.
func literal(v compatibility.Version) string {
	if v.Product == v1alpha1.ProductChroma {
		return "chroma(" + strings.ReplaceAll(v.String(), ".", ", ") + ")"
	}
	return fmt.Sprintf("preview(%q)", strings.TrimPrefix(v.String(), "1.0.0-preview."))
}
