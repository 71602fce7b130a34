// Package catalog decides about the backups in one listing of a repository: which one to restore, which ones to delete,
// and whether records were lost. It does no I/O.
package catalog

import (
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/agent/volume/log"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
)

// A Source is the Chroma whose data is in a backup.
type Source struct {
	// UID of the Chroma. Retention deletes only the snapshots of this UID: other clusters can have a Chroma with the same
	// name.
	UID string
	// Namespace and Name of the Chroma.
	Namespace, Name string
}

// A series of snapshots has its own host, which decides what is latest, and its own tag, which decides what a retention
// counts.
type series struct{ host, tag string }

// incompleteHost ends the host of incomplete snapshots. No name of a Chroma has a colon, so older agents never choose
// them either.
const incompleteHost = ":incomplete"

// complete snapshots restore all records.
func (s Source) complete() series {
	return series{host: s.Namespace + "/" + s.Name, tag: tagUID + "=" + s.UID}
}

// incomplete snapshots lack vectors of some collections.
func (s Source) incomplete() series {
	return series{host: s.complete().host + incompleteHost, tag: tagIncompleteUID + "=" + s.UID}
}

// seriesFor a snapshot with these contents.
func (s Source) seriesFor(contents Contents) series {
	if len(contents.Incomplete) > 0 {
		return s.incomplete()
	}
	return s.complete()
}

// Tags of a snapshot, as restic shows them.
const (
	tagUID         = "uid"
	tagImage       = "image"
	tagProduct     = "product"
	tagFormat      = "format"
	tagCollections = "collections"
	tagRecords     = "records"
	tagCoversFrom  = "covers-from"
	tagCoversTo    = "covers-to"
	tagSet         = "collection-set"
	tagCopied      = "copied"
	tagLineage     = "lineage"
	tagInterim     = "interim"
	// tagIncompleteUID takes the place of tagUID.
	tagIncompleteUID = "incomplete-uid"
	// tagIncomplete appears once for each incomplete collection.
	tagIncomplete = "incomplete"
	// tagAgent appears once for each agent of Vald, with NAME:COUNT.
	tagAgent = "agent"
	// tagLoss appears once for each of Losses.Tags.
	tagLoss = "loss"
)

// Contents of a snapshot.
type Contents struct {
	// Image of the server.
	Image string
	// Product of the image: chroma or vecturadb.
	Product string
	// Format of the data. A server of the same format can open it.
	Format string
	// Collections and Records are their numbers.
	Collections, Records int
	// Incomplete collections have records whose vectors the snapshot does not restore.
	Incomplete []string
	// History are the times that the snapshot restores. Empty: only a download shows them.
	History log.Span
	// Copied is a time before which the snapshot has all writes. Zero: unknown.
	Copied time.Time
	// Lineage of the volume. Empty: no steps can follow the snapshot.
	Lineage string
	// Interim says that a continuous backup has made it in the place of steps. Like those, it stays until it is replaced.
	Interim bool
	// Set is the same for snapshots with the same collections. Empty: the snapshot has no list of them.
	Set string
	// Agents of Vald with the numbers of their vectors.
	Agents map[string]int64
	// Losses are from Losses.Tags. Empty: the snapshot was not compared with the one before.
	Losses []string
}

// formatOfRecords begins the format of a backup that was made through the API. The version of the archive follows.
const formatOfRecords = "records-"

// FormatOfRecords is the format of new backups through the API.
func FormatOfRecords() string { return formatOfRecords + strconv.Itoa(archive.Version) }

// ThroughAPI says that the snapshot has an archive of records instead of the files of a volume.
func (c Contents) ThroughAPI() bool { return strings.HasPrefix(c.Format, formatOfRecords) }

// Abridged list of collections, which fits into the termination message of a Pod. A shortened list ends with "…".
func Abridged(collections []string) []string {
	room := 1000
	for i, name := range collections {
		if room -= len(name) + len(`"",`); room < 0 {
			return append(collections[:i:i], "…")
		}
	}
	return collections
}

func (c Contents) tags() []string {
	tags := []string{
		tagImage + "=" + c.Image, tagProduct + "=" + c.Product, tagFormat + "=" + c.Format,
		tagCollections + "=" + strconv.Itoa(c.Collections), tagRecords + "=" + strconv.Itoa(c.Records),
	}
	if !c.History.Empty() {
		tags = append(tags, tagCoversFrom+"="+coverage.Text(c.History.From), tagCoversTo+"="+coverage.Text(c.History.To))
	}
	if !c.Copied.IsZero() {
		tags = append(tags, tagCopied+"="+c.Copied.UTC().Format(time.RFC3339Nano))
	}
	if c.Lineage != "" {
		tags = append(tags, tagLineage+"="+c.Lineage)
	}
	if c.Interim {
		tags = append(tags, tagInterim)
	}
	if c.Set != "" {
		tags = append(tags, tagSet+"="+c.Set)
	}
	for _, name := range c.Incomplete {
		tags = append(tags, tagIncomplete+"="+url.QueryEscape(name)) // restic splits a tag at a comma.
	}
	for _, name := range slices.Sorted(maps.Keys(c.Agents)) {
		tags = append(tags, fmt.Sprintf("%s=%s:%d", tagAgent, url.QueryEscape(name), c.Agents[name]))
	}
	for _, loss := range c.Losses {
		tags = append(tags, tagLoss+"="+loss)
	}
	return tags
}

// A Snapshot as restic reports it, or a full one with its steps. Its time is that of its data, if it says so.
type Snapshot struct {
	ID   string    `json:"id"`
	Time time.Time `json:"time"`
	Host string    `json:"hostname"`
	Tags []string  `json:"tags"`
	// Original is the first ID of a snapshot that restic tag or restic copy has given another one.
	Original string `json:"original"`
	// Summary is missing if another program made the snapshot.
	Summary struct {
		Size int64 `json:"total_bytes_processed"`
	} `json:"summary"`
	// Warnings of Choose.
	Warnings []string `json:"-"`
	// Steps is nil unless they are a part of this backup. restic then does not know its ID.
	Steps *Steps `json:"-"`
}

// Of is the Chroma whose data is in the snapshot, as NAMESPACE/NAME.
func (s Snapshot) Of() string { return strings.TrimSuffix(s.Host, incompleteHost) }

func (s Snapshot) incomplete() bool { return s.Of() != s.Host }

// empty is false for a snapshot without a count. Steps cannot come from a new volume, so their deletions count.
func (s Snapshot) empty() bool {
	return slices.Contains(s.Tags, tagRecords+"=0") && (s.Steps == nil || s.Steps.Full == nil || s.Steps.Full.empty())
}

// UID of the Chroma. Empty: a user made it with restic.
func (s Snapshot) UID() string {
	for _, tag := range s.Tags {
		if name, value, _ := strings.Cut(tag, "="); name == tagUID || name == tagIncompleteUID {
			return value
		}
	}
	return ""
}

// Contents of the snapshot, from its tags.
func (s Snapshot) Contents() Contents {
	var incomplete []string
	values := map[string]string{}
	for _, tag := range s.Tags {
		name, value, _ := strings.Cut(tag, "=")
		values[name] = value
		if collection, err := url.QueryUnescape(value); name == tagIncomplete && err == nil {
			incomplete = append(incomplete, collection)
		}
	}
	collections, _ := strconv.Atoi(values[tagCollections])
	records, _ := strconv.Atoi(values[tagRecords])
	from, _ := time.Parse(time.RFC3339, values[tagCoversFrom])
	to, _ := time.Parse(time.RFC3339, values[tagCoversTo])
	copied, _ := time.Parse(time.RFC3339, values[tagCopied])
	return Contents{
		Copied: copied, Lineage: values[tagLineage], Interim: slices.Contains(s.Tags, tagInterim),
		Image: values[tagImage], Product: values[tagProduct], Format: values[tagFormat],
		Collections: collections, Records: records,
		Incomplete: incomplete, History: log.Span{From: from, To: to}, Set: values[tagSet],
		Agents: parseAgents(s.values(tagAgent)), Losses: s.values(tagLoss),
	}
}

// values of a tag that can appear several times.
func (s Snapshot) values(of string) (values []string) {
	for _, tag := range s.Tags {
		if name, value, _ := strings.Cut(tag, "="); name == of {
			values = append(values, value)
		}
	}
	return values
}

func parseAgents(values []string) map[string]int64 {
	if len(values) == 0 {
		return nil
	}
	agents := map[string]int64{}
	for _, value := range values {
		escaped, digits, _ := strings.Cut(value, ":")
		name, _ := url.QueryUnescape(escaped)
		if count, err := strconv.ParseInt(digits, 10, 64); err == nil {
			agents[name] = count
		}
	}
	return agents
}
