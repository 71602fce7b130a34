package brake

import (
	"math"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/agent/volume/filesystem"
)

func TestPlan(t *testing.T) {
	const gibibyte = 1 << 30
	now := time.Unix(1_800_000_000, 0)
	renewed, fresh := now.Add(lease), now.Add(lease-time.Minute)
	small := func(free, pages float64) filesystem.Space {
		return filesystem.Space{Size: 1000, Free: free, FreePages: pages}
	}
	large := func(free float64) filesystem.Space {
		return filesystem.Space{Size: 100 * gibibyte, Free: free * gibibyte}
	}
	cases := map[string]struct {
		in   Situation
		want Budget
		full bool
	}{
		"Room":           {in: Situation{Disk: small(500, 0)}, want: Budget{Bytes: 450, Until: renewed}},
		"UnsavedIndex":   {in: Situation{Disk: small(500, 0), Unsaved: 300}, want: Budget{Bytes: 150, Until: renewed}},
		"NewPagesInWAL":  {in: Situation{Disk: filesystem.Space{Size: 1000, Free: 500, NewPages: 300}}, want: Budget{Bytes: 150, Until: renewed}},
		"RunningRequest": {in: Situation{Disk: small(500, 0), Unapplied: 300}, want: Budget{Bytes: 150, Until: renewed}},
		"RunningRequestIsPaid": {
			in: Situation{Disk: small(500, 0), Unapplied: 300, Stored: Budget{Bytes: 200, Until: fresh}}, want: Budget{Bytes: 200, Until: fresh},
		},
		"Full":               {in: Situation{Disk: small(100, 0)}, want: Budget{Until: renewed}, full: true},
		"FullAfterSave":      {in: Situation{Disk: small(500, 0), Unsaved: 400}, want: Budget{Until: renewed}, full: true},
		"OnlyPagesAreFree":   {in: Situation{Disk: small(40, 600)}, want: Budget{Until: renewed}, full: true},
		"PagesHelp":          {in: Situation{Disk: small(90, 600)}, want: Budget{Bytes: 135, Until: renewed}},
		"WALOfOneRequest":    {in: Situation{Disk: small(300, 600)}, want: Budget{Bytes: 450, Until: renewed}},
		"DocumentsDeleted":   {in: Situation{Disk: small(75, 125), WasFull: true}, want: Budget{Bytes: 112, Until: renewed}},
		"HardlyAnyRoomAgain": {in: Situation{Disk: small(110, 0), WasFull: true}, want: Budget{Until: renewed}, full: true},
		"RoomAgain":          {in: Situation{Disk: small(200, 0), WasFull: true}, want: Budget{Bytes: 150, Until: renewed}},
		"StoredIsClose": {
			in: Situation{Disk: small(500, 0), Stored: Budget{Bytes: 400, Until: fresh}}, want: Budget{Bytes: 400, Until: fresh},
		},
		"OnlyNewOneSuffices": {
			in:   Situation{Disk: small(500, 0), Stored: Budget{Bytes: 400, Until: fresh}, Waiting: Demand{Bytes: 420}},
			want: Budget{Bytes: 450, Until: renewed},
		},
		"NeitherSuffices": {
			in:   Situation{Disk: small(500, 0), Stored: Budget{Bytes: 400, Until: fresh}, Waiting: Demand{Bytes: 460}},
			want: Budget{Bytes: 400, Until: fresh},
		},
		"StoredIsBelowMargin": {
			in: Situation{Disk: small(105, 0), Stored: Budget{Bytes: 45, Until: fresh}}, want: Budget{Bytes: 55, Until: renewed},
		},
		"StoredIsTooLarge": {
			in: Situation{Disk: small(500, 0), Stored: Budget{Bytes: 500, Until: fresh}}, want: Budget{Bytes: 450, Until: renewed},
		},
		"StoredEndsSoon": {
			in:   Situation{Disk: small(500, 0), Stored: Budget{Bytes: 450, Until: now.Add(time.Minute)}},
			want: Budget{Bytes: 450, Until: renewed},
		},
		"ClockWentBack": {
			in:   Situation{Disk: small(500, 0), Stored: Budget{Bytes: 450, Until: now.Add(time.Hour)}},
			want: Budget{Bytes: 450, Until: renewed},
		},
		"FarFromFull": {in: Situation{Disk: large(9), Stored: Budget{Bytes: 1, Until: fresh}}},
		"NotYetNear":  {in: Situation{Disk: large(7)}},
		"StaysNear": {
			in: Situation{Disk: large(7), Stored: Budget{Bytes: 1, Until: fresh}}, want: Budget{Bytes: 5 * gibibyte, Until: renewed},
		},
		"LargestReserve": {in: Situation{Disk: large(5)}, want: Budget{Bytes: 3 * gibibyte, Until: renewed}},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			tc.in.Now = now
			if !tc.want.Until.IsZero() {
				tc.in.Stored.Batch, tc.want.Batch = math.MaxInt32, math.MaxInt32
			}
			got, full := Plan(tc.in)
			if diff := cmp.Diff(tc.want, got) + cmp.Diff(tc.full, full); diff != "" {
				t.Errorf("-want, +got:\n%s", diff)
			}
		})
	}
}

func TestLargestBatch(t *testing.T) {
	const megabyte = 1 << 20
	documents := Tables{Size: 7000 * megabyte, Records: 500_000, Rows: 6}
	with := func(lists Lists) Tables {
		tables := documents
		tables.Lists = lists
		return tables
	}
	cases := map[string]struct {
		tables Tables
		free   float64
		want   int64
	}{
		"AllFit":      {documents, 12_000 * megabyte, math.MaxInt32},
		"FullVolume":  {documents, 750 * megabyte, 7583},
		"ManyLists":   {with(Lists{Size: 3000 * megabyte, Rows: 300}), 750 * megabyte, 307},
		"OneLongList": {with(Lists{Size: megabyte / 2, Rows: 5000}), 750 * megabyte, 7578},
		"NothingFree": {documents, 0, 1},
		"NoRecords":   {Tables{Size: megabyte}, 0, math.MaxInt32},
	}
	for name, tc := range cases {
		if diff := cmp.Diff(tc.want, tc.tables.largestBatch(tc.free)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestPlanOfBatch(t *testing.T) {
	const megabyte = 1 << 20
	now := time.Unix(1_800_000_000, 0)
	// One record takes three pages of the WAL and a little more.
	tables := Tables{Size: 900 * megabyte, Records: 1 << 30, Rows: 1}
	for name, tc := range map[string]struct {
		free, wal, stored int64
		paused            bool
		want              int64
	}{
		"EmptyWAL":       {free: 90 * megabyte, want: 3839},
		"WALWithinShare": {free: 75 * megabyte, wal: 15 * megabyte, want: 3199},
		"WALBeyondShare": {free: 10 * megabyte, wal: 80 * megabyte, want: 2559},
		"Pause":          {free: 90 * megabyte, stored: 3839, paused: true},
		"AfterPause":     {free: 0, want: 1},
	} {
		got, _ := Plan(Situation{
			Disk: filesystem.Space{Size: 1000 * megabyte, Free: float64(tc.free)}, WAL: tc.wal, Tables: tables,
			Stored: Budget{Batch: tc.stored, Until: now.Add(lease)}, Paused: tc.paused, Now: now,
		})
		if diff := cmp.Diff(tc.want, got.Batch); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestShareOfWAL(t *testing.T) {
	const megabyte = 1 << 20
	for name, tc := range map[string]struct {
		free, wal, unsaved int64
		want               Share
		interval           time.Duration
	}{
		"Room":         {free: 500, wal: 4, want: Share{404 * megabyte, 100 * megabyte}, interval: longestInterval},
		"Full":         {free: 64, wal: 26, want: Share{30 * megabyte, 60 * megabyte}, interval: longestInterval / 4},
		"UnsavedIndex": {free: 94, wal: 26, unsaved: 30, want: Share{30 * megabyte, 60 * megabyte}, interval: longestInterval / 4},
		"NothingLeft":  {free: 10, unsaved: 30, want: Share{Largest: 256 << 10}, interval: shortestInterval},
	} {
		disk := filesystem.Space{Size: 1000 * megabyte, Free: float64(tc.free * megabyte)}
		got := ShareOfWAL(disk, tc.wal*megabyte, tc.unsaved*megabyte)
		if diff := cmp.Diff(tc.want, got) + cmp.Diff(tc.interval, got.interval(tc.wal*megabyte)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestRemedy(t *testing.T) {
	const megabyte = 1 << 20
	for name, tc := range map[string]struct {
		bytes, records, unapplied int64
		paused                    bool
		want                      Remedy
	}{
		"FitsNextBudget":     {bytes: 150, want: Repeat},
		"FitsAfterOthers":    {bytes: 150, unapplied: 1, want: AwaitOthers},
		"FitsWithoutWAL":     {bytes: 160, want: EmptyWAL},
		"FitsWithoutHistory": {bytes: 260, want: GiveUpHistory},
		"NeverFits":          {bytes: 261, want: NoRemedy},
		"TooManyRecords":     {bytes: 200, records: 50_000, want: NoRemedy},
		"Pause":              {bytes: 1, paused: true, want: NoRemedy},
	} {
		got := Situation{
			Disk: filesystem.Space{Size: 1000 * megabyte, Free: 200 * megabyte}, WAL: 10 * megabyte, Paused: tc.paused,
			Unapplied: tc.unapplied,
			Tables:    Tables{Size: 400 * megabyte, Records: 50_000, History: 100 * megabyte},
			Waiting:   Demand{Bytes: tc.bytes * megabyte, Records: tc.records}, Now: time.Unix(1_800_000_000, 0),
		}.Remedy()
		if diff := cmp.Diff(tc.want, got); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func TestLessSpent(t *testing.T) {
	of := func(bytes int64) Budget { return Budget{Bytes: bytes, Batch: 5, Until: time.Unix(1, 0)} }
	for name, tc := range map[string]struct{ before, now, want Budget }{
		"NoWrite":       {of(50), of(50), of(100)},
		"Writes":        {of(50), of(20), of(70)},
		"MoreThanIsNew": {of(500), of(20), of(0)},
		"FirstBudget":   {Budget{}, Budget{}, of(100)},
		"EndedByStart":  {of(50), Budget{}, of(100)},
	} {
		if diff := cmp.Diff(tc.want, of(100).LessSpent(tc.before, tc.now)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
