package distributed

import (
	"strconv"

	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/function/distributed/profile"
)

// backlog returns the gateway's limit for large records that are not indexed. Only the profile has one.
func (f frontDoor) backlog(desired plan) string {
	switch {
	case !desired.refused.None():
		return f.gateway.RunningBacklog()
	case desired.values.Production == nil:
		return ""
	}
	memory := func(component string) int64 { return new(desired.values.Components[component].Limits).Memory().Value() }
	bytes := profile.Backlog(memory(chart.CompactionService), memory(chart.QueryService), memory(chart.LogService))
	return strconv.FormatInt(bytes, 10)
}
