package share

import (
	"maps"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// TestNoClientKeepsAnotherOut takes, uses and releases places at random, beside a model of who has which place.
func TestNoClientKeepsAnotherOut(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		const most = 6
		pool, clients := NewPool(most), rapid.SampledFrom([]string{"a", "b", "c"})
		var all []*Place
		owners, idle := map[*Place]string{}, map[*Place]bool{}
		counts := func() map[string]int {
			counted := map[string]int{}
			for _, client := range owners {
				counted[client]++
			}
			return counted
		}
		onAny := func(act func(*Place)) func(*rapid.T) {
			return func(t *rapid.T) {
				if len(all) > 0 {
					act(all[rapid.IntRange(0, len(all)-1).Draw(t, "place")])
				}
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"Take": func(t *rapid.T) {
				client, before := clients.Draw(t, "client"), counts()
				largest := slices.Max(append(slices.Collect(maps.Values(before)), 0))
				var place *Place
				place, taken := pool.Take(client, func() {
					if now := counts(); !idle[place] && now[owners[place]] != slices.Max(slices.Collect(maps.Values(now))) {
						t.Errorf("a busy place of %s gave way, but the clients have %v", owners[place], now)
					}
					delete(owners, place)
				})
				if taken {
					all, owners[place] = append(all, place), client
				} else if len(owners) < most || before[client]+1 < largest {
					t.Fatalf("%s got no place, but the clients have %v", client, before)
				}
			},
			"Use": onAny(func(place *Place) {
				client := clients.Draw(t, "client")
				if _, has := owners[place]; place.Use(client) != has {
					t.Fatalf("want %t from Use", has)
				} else if has {
					owners[place], idle[place] = client, false
				}
			}),
			"MarkIdle": onAny(func(place *Place) { place.MarkIdle(); idle[place] = true }),
			"Release":  onAny(func(place *Place) { place.Release(); delete(owners, place) }),
			"": func(t *rapid.T) {
				if diff := cmp.Diff(counts(), pool.counts); diff != "" || len(owners) > most || pool.Taken() != int64(len(owners)) {
					t.Fatalf("%d places are taken: -model, +pool:\n%s", pool.Taken(), diff)
				}
			},
		})
	})
}
