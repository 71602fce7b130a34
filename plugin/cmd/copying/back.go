package copying

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// Back copies records from a restored Chroma, for the command restore. Without a choice of tenants, it reads all of them.
func Back(ctx context.Context, with change.Options, source, target string, choice arguments.Choice, overwrite bool) error {
	o := &options{
		Options: with, source: &side{role: roleSource, name: source}, target: &side{role: "target", name: target},
		onlyMissing: !overwrite, allTenants: len(choice.Tenants) == 0, restores: true,
	}
	o.choice.Choice = choice
	o.Getenv = func(string) string { return "" } // A token that the user has set for another copy would not open these servers.
	return o.run(ctx)
}

// refuseNamesakes stops a restore whose names fit the data of several teams. It would bring back what the others have deleted on purpose.
func (o *options) refuseNamesakes(ctx context.Context, source transfer.Source) error {
	if !o.restores {
		return nil
	}
	catalog, err := source.Catalog(ctx, o.engine().Selection)
	if err != nil {
		return err
	}
	var places []place
	for _, c := range catalog.Collections {
		places = append(places, place{c.Tenant, c.Database, c.Name})
	}
	typed := o.choice.Choice
	if o.allTenants { // The command has filled in the tenants that it found.
		typed.Tenants = nil
	}
	if choices := namesakes(typed, places); len(choices) > 0 {
		return exit.Errorf(exit.Usage, "nothing was written, because several teams had that name. Choose one:\n  %s", strings.Join(choices, "\n  "))
	}
	return nil
}

type place struct{ tenant, database, collection string }

// namesakes returns the flags for each place of a chosen name, if the user has left open which of several places is meant.
func namesakes(choice arguments.Choice, chosen []place) []string {
	for _, one := range chosen {
		var flags []string
		isOpen := false
		for _, other := range chosen {
			isNamesake := len(choice.Collections) > 0 && other.collection == one.collection ||
				len(choice.Collections) == 0 && len(choice.Databases) > 0 && other.database == one.database
			if !isNamesake {
				continue
			}
			isOpen = isOpen || len(choice.Tenants) == 0 && other.tenant != one.tenant || len(choice.Databases) == 0 && other.database != one.database
			flags = append(flags, fmt.Sprintf("--tenant %s --database %s", printable(other.tenant), printable(other.database)))
		}
		if isOpen {
			slices.Sort(flags)
			return slices.Compact(flags)
		}
	}
	return nil
}
