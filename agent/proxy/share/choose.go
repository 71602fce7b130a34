package share

import (
	"cmp"
	"time"
)

// abandoned is the time after which an idle place gives way to any client. Before that, the next request can already
// be on its way.
const abandoned = time.Second

// The usage of a place.
type usage struct {
	client string
	idle   bool
	// since when the place is idle, or has its request.
	since time.Time
}

// givesWay chooses the place that a newcomer gets in a full pool. An idle place goes first. A busy place goes only if
// its client still has as many places as the newcomer afterwards.
func givesWay(places []usage, newcomer string, now time.Time) (chosen int, found bool) {
	counts := map[string]int{}
	for _, place := range places {
		counts[place.client]++
	}
	for i, place := range places {
		surplus := counts[place.client] - counts[newcomer]
		isSpare := place.idle && (surplus >= 0 || now.Sub(place.since) >= abandoned)
		if (isSpare || surplus >= 2) && (!found || goesBefore(place, places[chosen], counts)) {
			chosen, found = i, true
		}
	}
	return chosen, found
}

// goesBefore prefers the client with the most places. Of its places, it prefers the one that has been idle longest, or
// else the request that has done the least work.
func goesBefore(a, b usage, counts map[string]int) bool {
	if a.idle != b.idle {
		return a.idle
	}
	age := b.since.Compare(a.since)
	if !a.idle {
		age = -age
	}
	return cmp.Or(cmp.Compare(counts[a.client], counts[b.client]), age) > 0
}
