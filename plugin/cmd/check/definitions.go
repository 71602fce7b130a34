package check

import (
	"context"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/package/setup"
)

// definitions have to be applied in their current version. reading is the error of a request for a Chroma.
func (c *checker) definitions(ctx context.Context, reading error) {
	const name = "Definitions"
	// Without the kind, the check fails even if the cause is unknown.
	unapplied, missing := warning, ""
	if cluster.NoKind(reading) {
		unapplied, missing = failed, "the kind Chroma does not exist: "
	}
	definitions, err := setup.Definitions(ctx, c.client)
	before := len(c.results)
	for _, definition := range definitions {
		if definition.Applied() {
			continue
		}
		remark := ""
		if err := definition.Try(ctx, c.client); exit.CodeOf(err) == exit.Refused {
			c.addf(name, failed, "%s%v", missing, err)
			continue
		} else if err != nil {
			remark = ", and its dry run failed: " + describeDenial(err)
		}
		c.addf(name, unapplied, "%sCrossplane has not applied the definition %s%s. To see why: kubectl describe xrd %[2]s", missing, definition.Name(), remark)
	}
	switch {
	case len(c.results) > before:
	case err != nil && missing != "":
		c.addf(name, failed, "%san administrator has to run this check to see why (%v)", missing, err)
	case missing != "":
		c.addf(name, failed, "%sfunction-chroma is not installed, or its Configuration is not healthy. To install it: %s", missing, installCommand)
	case err != nil:
		c.addf(name, skipped, "%v", err)
	case reading != nil:
		c.addf(name, skipped, "%v", reading)
	default:
		c.addf(name, passed, "the kind Chroma exists, and no definition is refused")
	}
}
