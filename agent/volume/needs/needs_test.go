package needs

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
)

func TestNext(t *testing.T) {
	type needs = v1alpha1.Needs
	disk := func(size, free float64) filesystem.Space { return filesystem.Space{Size: size, Free: free} }
	roomy, short := disk(1000, 900), needs{Size: 2000, FileSystem: 1000}
	cases := map[string]struct {
		last needs
		now  Observation
		want needs
	}{
		"Nothing":        {now: Observation{Disk: disk(1000, 400), Memory: 700, Limit: 1000}},
		"TwoThirdsUsed":  {now: Observation{Disk: disk(1000, 300)}, want: short},
		"UnsavedIndex":   {now: Observation{Disk: disk(1000, 400), Unsaved: 100}, want: short},
		"FreePages":      {now: Observation{Disk: filesystem.Space{Size: 1000, Free: 300, FreePages: 300}}},
		"OnlyFreePages":  {now: Observation{Disk: filesystem.Space{Size: 1000, Free: 100, FreePages: 600}}, want: short},
		"SlightlyBetter": {last: short, now: Observation{Disk: disk(1000, 400)}, want: short},
		"SizeWavers":     {last: short, now: Observation{Disk: disk(1010, 300)}, want: short},
		"Deleted":        {last: short, now: Observation{Disk: roomy}},
		"Grown":          {last: short, now: Observation{Disk: disk(2000, 1300)}, want: short},
		"GrownALittle":   {last: short, now: Observation{Disk: disk(1200, 500)}},
		"DeletedLater": {
			last: needs{Memory: 850}, now: Observation{Disk: roomy, Memory: 900, Limit: 1000, DeletedMemory: 300},
			want: needs{Memory: 850, RestartFreesMemory: true},
		},
		"GrownAndShort":    {last: short, now: Observation{Disk: disk(2000, 600)}, want: needs{Size: 4000, FileSystem: 2000}},
		"Full":             {last: short, now: Observation{Disk: disk(1000, 90), Full: true}, want: needs{Size: 2000, FileSystem: 1000, Full: true}},
		"NearLimit":        {now: Observation{Disk: roomy, Memory: 850, Limit: 1000, DeletedMemory: 100}, want: needs{Memory: 850}},
		"NoLimit":          {now: Observation{Disk: roomy, Memory: 850}},
		"StillNear":        {last: needs{Memory: 850}, now: Observation{Disk: roomy, Memory: 700, Limit: 1000}, want: needs{Memory: 850}},
		"ServerNotSeen":    {last: needs{Memory: 850}, now: Observation{Disk: roomy, Limit: 1000}, want: needs{Memory: 850}},
		"MemoryFreed":      {last: needs{Memory: 850, RestartFreesMemory: true}, now: Observation{Disk: roomy, Memory: 300, Limit: 1000}},
		"DeletedHoldsMuch": {now: Observation{Disk: roomy, Memory: 850, Limit: 1000, DeletedMemory: 300}, want: needs{Memory: 850, RestartFreesMemory: true}},
		"FullOfDeleted": {
			last: short, now: Observation{Disk: disk(1000, 90), Full: true, DeletedSpace: 200},
			want: needs{Size: 2000, FileSystem: 1000, Full: true, RestartFreesSpace: true},
		},
		"IndexStillLacksRoom": {
			last: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true}, now: Observation{Disk: disk(1000, 200), FreeForIndexes: 250},
			want: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true},
		},
		"NeighbourFreesRoomForIndex": {
			last: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true}, now: Observation{Disk: disk(1000, 250), FreeForIndexes: 250},
			want: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true, RestartBuildsIndex: true},
		},
		"IndexGetsRoom": {
			last: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true}, now: Observation{Disk: disk(2000, 1500)},
			want: needs{Size: 2000, FileSystem: 1000, IndexLacksRoom: true, RestartBuildsIndex: true},
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			if diff := cmp.Diff(tc.want, Next(tc.last, tc.now)); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}
