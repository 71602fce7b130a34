package job

import (
	"slices"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// A Choice has the flags with which copy and restore choose and rename collections.
type Choice struct {
	arguments.Choice

	flags *pflag.FlagSet
}

// AddFlags adds the flags to a command, and returns their names. The verb is that of the command.
func (c *Choice) AddFlags(to *pflag.FlagSet, verb string) (names []string) {
	c.flags = pflag.NewFlagSet(verb, pflag.ContinueOnError)
	c.flags.StringArrayVar(&c.Tenants, "tenant", nil, verb+" the tenant with this `name`; repeatable")
	c.flags.StringArrayVar(&c.Databases, "database", nil, verb+" only databases with this `name`; repeatable")
	c.flags.StringArrayVar(&c.Collections, "collection", nil, verb+" only collections with this `name`; repeatable")
	c.flags.StringVar(&c.ToTenant, "to-tenant", "", "`name` of the tenant in the target")
	c.flags.StringVar(&c.ToDatabase, "to-database", "", "`name` of the database in the target")
	c.flags.StringVar(&c.ToCollection, "to-collection", "", "`name` of the collection in the target")
	c.flags.StringArrayVar(&c.RenameKeys, "rename-key", nil, "rename a metadata key, as `OLD=NEW`; repeatable")
	to.AddFlagSet(c.flags)
	c.flags.VisitAll(func(flag *pflag.Flag) { names = append(names, flag.Name) })
	return names
}

// IsSet says whether the user has chosen or renamed anything.
func (c *Choice) IsSet() (is bool) {
	c.flags.VisitAll(func(flag *pflag.Flag) { is = is || flag.Changed })
	return is
}

// Validate returns an error of usage for flags that do not fit together.
func (c *Choice) Validate() error {
	if err := RefuseEmpty(c.flags); err != nil {
		return err
	}
	if c.ToCollection != "" && len(c.Collections) != 1 {
		return exit.Errorf(exit.Usage, "--to-collection needs exactly one --collection")
	}
	_, err := c.Keys()
	return exit.With(exit.Usage, err)
}

// RefuseEmpty keeps an empty variable of a script from choosing another collection, or another cluster.
func RefuseEmpty(flags *pflag.FlagSet) (err error) {
	flags.VisitAll(func(flag *pflag.Flag) {
		list, isList := flag.Value.(pflag.SliceValue)
		empty := flag.Value.Type() == "string" && flag.Value.String() == "" || isList && slices.Contains(list.GetSlice(), "")
		if empty && flag.Changed && flag.Name != "kubeconfig" {
			err = exit.Errorf(exit.Usage, "--%s is empty: give it a value, or omit it", flag.Name)
		}
	})
	return err
}
