package catalog

import (
	"cmp"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/coverage"
	"github.com/function-chroma/function-chroma/internal/receipt"
)

// A Snapshot as restic stores it. Its host and its tags are a stored format: see docs/development/backups.md.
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
}

// A series of snapshots has its own end of the host, and its own tag for the UID. No name of a Chroma has a colon, so
// plain restic takes only complete full backups for the latest one.
type series string

const (
	seriesComplete   series = ""
	seriesIncomplete series = "incomplete"
	seriesSteps      series = "steps"
)

func (s series) host(of string) string { return strings.TrimSuffix(of+":"+string(s), ":") }

func (s series) uidTag() string { return strings.TrimPrefix(string(s)+"-uid", "-") }

// series of a snapshot, and the NAMESPACE/NAME of its object.
func (s Snapshot) series() (of string, _ series) {
	for _, one := range []series{seriesIncomplete, seriesSteps} {
		// The host of a Vald with the name steps has the same end.
		of, found := strings.CutSuffix(s.Host, one.host(""))
		if found && s.text(seriesComplete.uidTag()) == "" {
			return of, one
		}
	}
	return s.Host, seriesComplete
}

// Tags of a snapshot, as restic shows them.
const (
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
	tagPosition    = "position"
	tagInterim     = "interim"
	tagLostAgent   = "lost-agent"
	tagConfirmed   = "confirmed"
	tagMeantEmpty  = "meant-empty"
	// tagIncomplete appears once for each incomplete collection.
	tagIncomplete = "incomplete"
	// tagAgent appears once for each agent of Vald, with NAME:COUNT.
	tagAgent = "agent"
	// tagSample appears once for each of Contents.Samples, with NAME:SAMPLE.
	tagSample = "sample"
	// tagLoss appears once for each loss.
	tagLoss = "loss"
)

func tag(name string, value any) string { return fmt.Sprintf("%s=%v", name, value) }

func exactly(t time.Time) string { return t.UTC().Format(time.RFC3339Nano) }

// snapshot returns a full backup as restic stores it, without an ID.
func (b Backup) snapshot() Snapshot {
	in := seriesComplete
	if !b.isComplete() {
		in = seriesIncomplete
	}
	tags := slices.Concat([]string{tag(in.uidTag(), b.UID)}, b.tags(), b.place.tags(), b.branch.tags())
	if b.origin.Choice != "" {
		tags = append(tags, tag(tagOrigin, b.origin))
	}
	if b.isDeclared {
		tags = append(tags, tagDeclared)
	}
	if b.isMeantEmpty {
		tags = append(tags, tagMeantEmpty)
	}
	for _, earlier := range b.before {
		tags = append(tags, tag(tagBefore, earlier))
	}
	for _, loss := range b.recordedLosses {
		tags = append(tags, tag(tagLoss, loss))
	}
	if b.confirmed != "" {
		tags = append(tags, tag(tagConfirmed, b.confirmed))
	}
	return Snapshot{Time: b.Time, Host: in.host(b.Of), Tags: tags}
}

// tags escape the names of users, because restic splits a tag at a comma.
func (c Contents) tags() []string {
	tags := []string{
		tag(tagImage, c.Image), tag(tagProduct, c.Product), tag(tagFormat, c.Format),
		tag(tagCollections, c.Collections), tag(tagRecords, c.Records),
	}
	if !c.History.Empty() {
		tags = append(tags, tag(tagCoversFrom, coverage.Text(c.History.From)), tag(tagCoversTo, coverage.Text(c.History.To)))
	}
	if !c.Copied.IsZero() {
		tags = append(tags, tag(tagCopied, exactly(c.Copied)))
	}
	if c.Lineage != "" {
		tags = append(tags, tag(tagLineage, c.Lineage), tag(tagPosition, c.Position))
	}
	if !c.Receipt.IsZero() {
		tags = append(tags, tag(tagReceipt, c.Receipt))
	}
	if c.Behind != "" {
		tags = append(tags, tag(tagBehind, c.Behind))
	}
	if c.Interim {
		tags = append(tags, tagInterim)
	}
	if c.Set != "" {
		tags = append(tags, tag(tagSet, c.Set))
	}
	if c.LostAgent != "" {
		tags = append(tags, tag(tagLostAgent, url.QueryEscape(c.LostAgent)))
	}
	for _, name := range c.Incomplete {
		tags = append(tags, tag(tagIncomplete, url.QueryEscape(name)))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Agents)) {
		tags = append(tags, tag(tagAgent, fmt.Sprintf("%s:%d", url.QueryEscape(name), c.Agents[name])))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Samples)) {
		tags = append(tags, tag(tagSample, url.QueryEscape(name)+":"+url.QueryEscape(c.Samples[name])))
	}
	return tags
}

// backup reads the tags of a snapshot. A value that it cannot read counts as missing.
func (s Snapshot) backup() Backup {
	of, in := s.series()
	b := Backup{
		Contents: s.contents(), ID: s.ID, Of: of, UID: s.text(in.uidTag()), Size: s.Summary.Size,
		chain: cmp.Or(s.Original, s.ID), hasCount: s.text(tagRecords) != "",
		recordedLosses: s.values(tagLoss), confirmed: s.text(tagConfirmed),
		branch: s.branch(), isDeclared: slices.Contains(s.Tags, tagDeclared),
		origin: arguments.ParseOrigin(s.text(tagOrigin)), before: parseSizes(s.values(tagBefore)),
	}
	b.isMeantEmpty = b.Records == 0 && (slices.Contains(s.Tags, tagMeantEmpty) || b.impliesMeantEmpty())
	b.Time = cmp.Or(b.Copied, s.Time)
	b.place = s.place(b.Time)
	if in == seriesIncomplete && b.isComplete() {
		b.Incomplete = []string{"…"}
	}
	return b
}

func (s Snapshot) contents() Contents {
	c := Contents{
		Image: s.text(tagImage), Product: s.text(tagProduct), Format: s.text(tagFormat),
		Collections: number(s.text(tagCollections)), Records: number(s.text(tagRecords)),
		History: coverage.Span{From: moment(s.text(tagCoversFrom)), To: moment(s.text(tagCoversTo))},
		Copied:  moment(s.text(tagCopied)), Lineage: s.text(tagLineage), Position: int64(number(s.text(tagPosition))),
		Interim: slices.Contains(s.Tags, tagInterim), Set: s.text(tagSet),
		Agents: parseAgents(s.values(tagAgent)), LostAgent: unescaped(s.text(tagLostAgent)),
		Samples: parseSamples(s.values(tagSample)), Receipt: receipt.Parse(s.text(tagReceipt)), Behind: s.text(tagBehind),
	}
	for _, name := range s.values(tagIncomplete) {
		c.Incomplete = append(c.Incomplete, unescaped(name))
	}
	return c
}

// values of a tag that can appear several times.
func (s Snapshot) values(of string) (values []string) {
	for _, tag := range s.Tags {
		if value, found := strings.CutPrefix(tag, of); found && strings.HasPrefix(value, "=") {
			values = append(values, value[1:])
		}
	}
	return values
}

func (s Snapshot) text(of string) string { return cmp.Or(s.values(of)...) }

func number(text string) int {
	n, _ := strconv.Atoi(text)
	return n
}

func moment(text string) time.Time {
	t, _ := time.Parse(time.RFC3339, text)
	return t
}

func unescaped(text string) string {
	plain, _ := url.QueryUnescape(text)
	return plain
}

func parseAgents(values []string) map[string]int64 {
	if len(values) == 0 {
		return nil
	}
	agents := map[string]int64{}
	for _, value := range values {
		escaped, digits, _ := strings.Cut(value, ":")
		if count, err := strconv.ParseInt(digits, 10, 64); err == nil {
			agents[unescaped(escaped)] = count
		}
	}
	return agents
}

func parseSamples(values []string) map[string]string {
	if len(values) == 0 {
		return nil
	}
	samples := map[string]string{}
	for _, value := range values {
		name, sample, _ := strings.Cut(value, ":")
		samples[unescaped(name)] = unescaped(sample)
	}
	return samples
}
