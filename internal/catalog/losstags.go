package catalog

import (
	"net/url"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/internal/coverage"
)

// noLoss tells a backup without losses from one that was not compared.
const noLoss = "none"

// tags returns ID/SEEN/LEFT/STATE/AGENT for each loss.
func (l Losses) tags() (values []string) {
	if len(l) == 0 {
		return []string{noLoss}
	}
	for i := range l {
		one := &l[i]
		values = append(values, strings.Join([]string{
			one.Before.firstID(), coverage.Text(one.Seen), strconv.Itoa(one.Left), string(one.State),
			url.QueryEscape(one.Agent),
		}, "/"))
	}
	return values
}

// firstID is the same in each copy of the repository.
func (b Backup) firstID() string {
	if b.Steps != nil {
		return idWithSteps(b.chain)
	}
	return b.chain
}

// parseLosses leaves out those whose full backup no longer exists. A later release can add fields.
func parseLosses(c Catalog, at Backup) (losses Losses) {
	for _, value := range at.recordedLosses {
		fields := strings.Split(value, "/")
		if len(fields) < 5 {
			continue
		}
		full, found := lastWhere(c.byName[at.Of], func(b Backup) bool {
			return b.Steps == nil && (b.chain == fields[0] || idWithSteps(b.chain) == fields[0])
		})
		if found {
			losses = append(losses, Loss{
				Before: c.WithSteps(full), Seen: moment(fields[1]), Left: number(fields[2]),
				State: LossState(fields[3]), Agent: unescaped(fields[4]),
			})
		}
	}
	return losses
}
