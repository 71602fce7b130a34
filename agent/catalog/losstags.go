package catalog

import (
	"cmp"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// noLoss tells a backup without losses from one that was not compared.
const noLoss = "none"

// Tags returns the value for Contents.Losses: ID/SEEN/LEFT/STATE/AGENT for each loss.
func (l Losses) Tags() (values []string) {
	if len(l) == 0 {
		return []string{noLoss}
	}
	for _, one := range l {
		values = append(values, strings.Join([]string{
			one.Before.firstID(), coverage.Text(one.Seen), strconv.Itoa(one.Left), string(one.State),
			url.QueryEscape(one.Agent),
		}, "/"))
	}
	return values
}

// parseLosses leaves out those whose backup no longer exists. A later release can add fields.
func parseLosses(all []Snapshot, values []string) (losses Losses) {
	for _, value := range values {
		fields := strings.Split(value, "/")
		if len(fields) < 5 {
			continue
		}
		i := slices.IndexFunc(all, func(s Snapshot) bool { return s.firstID() == fields[0] })
		seen, err := time.Parse(time.RFC3339, fields[1])
		left, _ := strconv.Atoi(fields[2])
		agent, _ := url.QueryUnescape(fields[4])
		if i >= 0 && err == nil {
			losses = append(losses, Loss{Before: all[i], Seen: seen, Left: left, State: LossState(fields[3]), Agent: agent})
		}
	}
	return losses
}

func (s Snapshot) firstID() string { return cmp.Or(s.Original, s.ID) }
