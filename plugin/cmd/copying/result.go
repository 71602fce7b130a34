package copying

import (
	"errors"
	"io"

	"github.com/function-chroma/function-chroma/internal/transfer"
	v1 "github.com/function-chroma/function-chroma/plugin/api/v1"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// conclude prints a report, and returns the error of the command. The failure can be nil.
func (o *options) conclude(report transfer.Report, failure error) (err error) {
	if o.target.vald != nil {
		failure = o.judgeValds(report, failure)
	}
	result := resultOf(report, failure)
	report.AllTenants = report.AllTenants || o.tenants.all != nil && len(o.tenants.leftOut(o.choice.Tenants, report)) == 0
	if o.output != "" {
		err = terminal.Document(o.Streams.Out, o.output, o.document(report, result))
	} else {
		_, err = io.WriteString(o.Streams.Out, text(report, result, o.engine(), o.tenants))
	}
	return errors.Join(failure, err)
}

func resultOf(report transfer.Report, failure error) v1.CopyResult {
	switch {
	case report.Refused():
		return v1.CopyRefused
	case !report.Complete(), report.Applied && failure != nil:
		return v1.CopyNotVerified
	case report.Applied:
		return v1.CopyVerified
	}
	return v1.CopyCompared
}

func (o *options) document(report transfer.Report, result v1.CopyResult) v1.Copy {
	out := v1.Copy{
		Header: v1.HeaderOf(v1.KindCopy), Source: o.source.String(), Target: o.target.String(), Result: result, FoundDifference: report.FoundDifference(),
		Tenants: append([]string{}, report.Tenants...), AllTenants: report.AllTenants, Gaps: report.Gaps, Total: v1.CopyCounts(report.Total()),
		Collections: []v1.CopiedCollection{}, Refusals: report.Refusals, LateCollections: report.Late,
		TenantsLeftOut: o.tenants.leftOut(o.choice.Tenants, report),
	}
	for _, c := range report.Collections {
		one := v1.CopiedCollection{
			Source: v1.CollectionPath(c.Source), Target: v1.CollectionPath(c.Target), New: c.New, OtherMetadata: c.OtherMetadata, Changes: c.Changes,
			Refusal: c.Refusal, Counts: v1.CopyCounts(c.Counts), Examples: v1.CopyExamples(c.Examples), Error: c.Error,
			Warnings: c.Warnings, Searches: string(c.Searches), SourceChanged: c.SourceChanged, Suspect: c.Suspect, Backlog: c.Backlog,
		}
		for _, failure := range c.Failures {
			one.Failures = append(one.Failures, v1.CopyFailure(failure))
		}
		out.Collections = append(out.Collections, one)
	}
	return out
}
