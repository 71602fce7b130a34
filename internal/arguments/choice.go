package arguments

import (
	"fmt"
	"strings"
)

// A Choice says which collections a copy or a restore takes, and what they are called in the target.
type Choice struct {
	Tenants      []string `help:"Tenant to take." name:"tenant"`
	Databases    []string `help:"Database to take." name:"database"`
	Collections  []string `help:"Collection to take." name:"collection"`
	ToTenant     string   `help:"Name of the tenant in the target."`
	ToDatabase   string   `help:"Name of the database in the target."`
	ToCollection string   `help:"Name of the collection in the target."`
	RenameKeys   []string `help:"New name of a metadata key, as OLD=NEW." name:"rename-key"`
}

// Keys returns the new name of each key in RenameKeys. The old name can be empty, or have an equals sign.
func (c Choice) Keys() (map[string]string, error) {
	names := map[string]string{}
	for _, pair := range c.RenameKeys {
		at := strings.LastIndex(pair, "=")
		if at < 0 || at == len(pair)-1 || names[pair[:at]] != "" {
			return nil, fmt.Errorf("--rename-key needs OLD=NEW, once for each old key, not %q", pair)
		}
		if strings.HasPrefix(pair[at+1:], "chroma:") {
			return nil, fmt.Errorf("--rename-key %q would lose the value: Chroma hides keys that begin with chroma", pair)
		}
		names[pair[:at]] = pair[at+1:]
	}
	return names, nil
}
