package compatibility

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"strconv"
	"strings"
)

// A Limit of a setting of the vector index. A server fails the requests to a collection outside it.
type Limit struct {
	// Setting, as the configuration of a collection names it.
	Setting string
	// Least and Most are allowed values.
	Least, Most float64
	// Fixed says that no request changes the setting of an existing collection.
	Fixed bool
}

// allowed values, in words.
func (l Limit) allowed() string {
	if math.IsInf(l.Most, 1) {
		return "of at least " + decimal(l.Least)
	}
	return "from " + decimal(l.Least) + " to " + decimal(l.Most)
}

// previewLimits are those of the first previews of VecturaDB. Chroma stores other values too.
func previewLimits() Limits {
	return Limits{
		{Setting: "batch_size", Least: 2, Most: math.Inf(1)},
		{Setting: "ef_construction", Least: 1, Most: 4096, Fixed: true},
		{Setting: "ef_search", Least: 1, Most: 4096},
		{Setting: "max_neighbors", Least: 2, Most: 128},
		{Setting: "resize_factor", Least: 1, Most: 10},
		{Setting: "sync_threshold", Least: 2, Most: 4096},
	}
}

// A Setting of the vector index of a collection.
type Setting struct {
	// Collection, as CollectionName gives it. Empty: the name is hidden.
	Collection string `json:"collection,omitempty"`
	// Name of the setting in the configuration of a collection.
	Name  string  `json:"name"`
	Value float64 `json:"value"`
	// Legacy says that the metadata of the segment has the value, as Chroma 0.x wrote it. No request changes this metadata.
	Legacy bool `json:"legacy,omitempty"`
}

// SettingsOf a collection, from the object hnsw of its configuration or schema.
func SettingsOf(collection string, hnsw map[string]any) (all []Setting) {
	for _, name := range slices.Sorted(maps.Keys(hnsw)) {
		if value, isNumber := hnsw[name].(float64); isNumber {
			all = append(all, Setting{Collection: collection, Name: name, Value: value})
		}
	}
	return all
}

// CollectionName for a user. Outside the default database, it has the tenant and the database.
func CollectionName(tenant, database, name string) string {
	if tenant == "default_tenant" && database == "default_database" {
		return name
	}
	return tenant + "/" + database + "/" + name
}

// Limits of a format.
type Limits []Limit

// AllLimits of the known formats. The agent beside a server does not know which version follows.
func AllLimits() (all Limits) {
	for _, format := range Formats() {
		for _, limit := range format.Limits {
			if !slices.Contains(all, limit) {
				all = append(all, limit)
			}
		}
	}
	return all
}

// Broken returns the first limit that a setting is outside of.
func (l Limits) Broken(setting Setting) (Limit, bool) {
	for _, limit := range l {
		if limit.Setting == setting.Name && (setting.Value < limit.Least || setting.Value > limit.Most) {
			return limit, true
		}
	}
	return Limit{}, false
}

// Outside returns the settings that break a limit.
func (l Limits) Outside(settings []Setting) (outside []Setting) {
	for _, setting := range settings {
		if _, broken := l.Broken(setting); broken {
			outside = append(outside, setting)
		}
	}
	return outside
}

// Explain the first settings that break a limit, each with its fix. Empty: none does.
func (l Limits) Explain(settings []Setting, most int) string {
	outside := l.Outside(settings)
	var sentences []string
	for _, setting := range outside[:min(most, len(outside))] {
		limit, _ := l.Broken(setting)
		subject, fix := "A collection", "set it to a value %s in the collection's configuration"
		if setting.Collection != "" {
			subject = "Collection " + setting.Collection
		}
		if limit.Fixed || setting.Legacy {
			fix = "copy its records into a new collection with a value %s, and delete the old one"
		}
		sentences = append(sentences, fmt.Sprintf("%s has %s %s: %s.", subject, setting.Name, decimal(setting.Value), fmt.Sprintf(fix, limit.allowed())))
	}
	if len(outside) > most {
		sentences = append(sentences, "More settings are outside the limits.")
	}
	return strings.Join(sentences, " ")
}

// LimitsAfter returns the limits that a version adds on data that another version opened last. A collection outside the limits of both
// fails already, and a refusal would stop the other collections too.
func (v Version) LimitsAfter(last Version) Limits {
	had := last.Format().Limits
	return slices.DeleteFunc(v.Format().Limits, func(limit Limit) bool { return slices.Contains(had, limit) })
}

func decimal(value float64) string { return strconv.FormatFloat(value, 'f', -1, 64) }
