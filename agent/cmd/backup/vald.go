package backup

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/catalog"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/transfer/archive"
	"github.com/function-chroma/function-chroma/internal/transfer/valdstore"
)

// judgeAgents adds the agents to the contents. If one has restarted without its index, it marks the filled folder as
// suspect, and returns sentences for the status. The backup stays complete, because no other has the new vectors.
func (s saver) judgeAgents(
	ctx context.Context, vald *valdstore.Store, earlier catalog.Catalog, contents *catalog.Contents,
) (suspicion string, err error) {
	var census valdstore.Census
	if len(contents.Incomplete) == 0 {
		census, err = s.takeCensus(ctx, vald, earlier)
		if err != nil {
			return "", err
		}
	}
	contents.Agents, contents.Samples, contents.LostAgent = census.Counts, census.Samples, finding.Few(census.Lost)
	complete := *contents
	complete.Incomplete = nil // An incomplete backup records no losses, but it is as suspect as the one before.
	draft := earlier.Draft(s.request, complete, time.Now())
	agent := cmp.Or(draft.LostIndex(), finding.Few(census.StartedEmpty))
	if agent == "" {
		return "", nil
	}
	cause := fmt.Sprintf("the index of %s seems to have been lost in a restart", agent)
	suspicion = fmt.Sprintf("The backup is suspect, so a restore from it only adds what is missing: %s.", cause)
	if draft.LostIndex() == "" { // A loss has its own commands.
		suspicion += " If no vectors are missing, run this and back up again: " + s.annotateCommand(census.StartedEmpty)
	}
	return suspicion, archive.MarkSuspect(s.folder, cause)
}

func (s saver) takeCensus(
	ctx context.Context, vald *valdstore.Store, earlier catalog.Catalog,
) (valdstore.Census, error) {
	before := valdstore.Baseline{Restarts: s.valdRestarts}
	previous, found := earlier.Previous(s.request.Of)
	if previous.UID == s.request.Of.UID { // The agents of an earlier Vald only had the same names.
		before.Time, before.Counts, before.Samples = previous.Time, previous.Agents, previous.Samples
	}
	census, err := vald.Census(ctx, before)
	if !found { // The restore was of another Vald, so no loss can name its backup.
		for _, agent := range census.Lost {
			delete(census.Samples, agent)
		}
		census.Lost, census.StartedEmpty = nil, append(census.Lost, census.StartedEmpty...)
	}
	return census, err
}

// annotateCommand accepts the restarts of some agents. A condition recognizes a command by the namespace at its end.
func (s saver) annotateCommand(agents []string) string {
	var last time.Time
	for agent, restart := range s.valdRestarts {
		if slices.Contains(agents, agent) && restart.Time.After(last) {
			last = restart.Time
		}
	}
	return fmt.Sprintf("kubectl annotate valdoperatorrelease %s --overwrite %s=%s -n %s",
		strings.TrimPrefix(s.request.Of.Name, arguments.ValdBackupName("")),
		valdv1.AnnotationLossHandled, last.UTC().Format(time.RFC3339), s.request.Of.Namespace)
}

// compareReplicas logs the vectors whose replicas disagree, and returns a warning. The backup is good anyway.
func compareReplicas(ctx context.Context, vald *valdstore.Store, out io.Writer) []string {
	found, err := vald.Disagreement(ctx)
	if err != nil {
		return []string{fmt.Sprintf("The replicas were not compared: %v.", err)}
	}
	for _, id := range found.Outdated {
		fmt.Fprintf(out, "outdated replica: %q\n", id)
	}
	for _, id := range found.TooFew {
		fmt.Fprintf(out, "too few replicas: %q\n", id)
	}
	return found.Warnings()
}
