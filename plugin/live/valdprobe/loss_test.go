package valdprobe

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	valdv1 "github.com/function-chroma/function-chroma/apis/vald/v1"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The phrases are those of an agent of Vald v1.8.0. TestValdLostIndex reads a real log.
func TestLoadingInLog(t *testing.T) {
	const (
		first    = "failed to load vald primary index from /i/origin\t error: "
		second   = "\nfailed to load vald secondary index from /i/origin and /i/backup\t error: "
		last     = "\nvald agent couldn't find any index from agent volume"
		noFiles  = "index path exists but no file does not exists in the directory"
		shortIDs = "failed to load kvsdb data from path: /i/origin/ngt-meta.kvsdb: unexpected EOF"
		metadata = "cannot read metadata from path: /i/origin\tmetadata: "
	)
	for name, tc := range map[string]struct {
		log  string
		want loading
	}{
		"Loaded":        {"", intact},
		"Rotated":       {strings.Repeat("\n", logHead), unknown},
		"New":           {first + noFiles + second + noFiles + last, nothing},
		"AllRemoved":    {first + metadata + "&{0x1b65412cd148 <nil> false}", intact},
		"ShortIDs":      {first + shortIDs + second + noFiles + last, damaged},
		"ShortMetadata": {first + metadata + "<nil>" + second + noFiles + last, damaged},
		"EarlierSave":   {first + shortIDs, earlierSave},
	} {
		if diff := cmp.Diff(tc.want, loadingIn(tc.log)); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}

func hour(n int) metav1.Time { return metav1.Date(2026, 1, 1, n, 0, 0, 0, time.UTC) }

func TestLostIndex(t *testing.T) {
	const agent = "vald-agent-0"
	type fact func(*Past, *Start)
	firstStart := func(at int) fact {
		return func(p *Past, _ *Start) { p.Status.FirstStarts = map[string]metav1.Time{agent: hour(at)} }
	}
	backup := func(at int, had int64) fact {
		return func(p *Past, _ *Start) {
			p.Status.Backup = &chroma.BackupStatus{Snapshot: "1a", Time: hour(at), Agents: &map[string]int64{agent: had}}
		}
	}
	loss := func(of string, until int) fact {
		return func(p *Past, _ *Start) {
			p.Status.Backup.Loss = &chroma.BackupLoss{Snapshot: "2b", Time: hour(1), Agent: of, WarnUntil: hour(until)}
		}
	}
	restored := func(at int) fact {
		return func(p *Past, _ *Start) {
			p.Status.Restore = &chroma.RestoreStatus{
				ID: chroma.RestoreOnCreate, Snapshot: "3c", Time: hour(at), Phase: chroma.RestoreSucceeded,
				Agents: &map[string]int64{agent: 390},
			}
		}
	}
	handled := func(at int) fact {
		return func(p *Past, _ *Start) {
			p.Annotations = map[string]string{valdv1.AnnotationLossHandled: hour(at).Format(time.RFC3339)}
		}
	}
	object := func(name string, created int) *unstructured.Unstructured {
		out := &unstructured.Unstructured{}
		out.SetName(name)
		out.SetCreationTimestamp(hour(created))
		return out
	}
	pvc := func(of string, at int) fact {
		return func(p *Past, _ *Start) { p.PVCs = append(p.PVCs, object("vald-agent-pvc-"+of, at)) }
	}
	failed := func(p *Past, _ *Start) { p.Status.Restore.Phase = chroma.RestoreFailed }
	confirmed := func(p *Past, _ *Start) { p.Status.Backup.ConfirmedLoss = "2b" }
	crashed := func(_ *Past, s *Start) { s.restarts = 1 }
	const (
		annotation = "kubectl annotate valdoperatorrelease v -n n --overwrite vald.vdaas.org/loss-handled=2026-01-01T05:00:00Z"
		doubt      = "AgentStartedEmpty: " + annotation
		annotate   = "AgentLostIndex: " + annotation
	)
	restore := func(id string) string {
		return "AgentLostIndex: kubectl chroma restore " + id + " --into vor/v -n n --only-missing"
	}
	// The agent has started at hour 5, and has 600 vectors at hour 9.
	for name, tc := range map[string]struct {
		found loading
		facts []fact
		want  string
	}{
		"FirstStart":        {nothing, []fact{firstStart(5)}, ""},
		"CrashedAtFirst":    {nothing, []fact{firstStart(5), crashed}, ""},
		"AddedAfterBackup":  {nothing, []fact{firstStart(5), backup(4, 0)}, ""},
		"RestartWithIndex":  {intact, []fact{firstStart(1), backup(4, 9000)}, ""},
		"StartThenBackup":   {nothing, []fact{backup(6, 100)}, ""},
		"NoBackup":          {nothing, []fact{firstStart(1)}, doubt},
		"EmptyAtBackup":     {nothing, []fact{firstStart(1), restored(2), backup(4, 0)}, doubt},
		"LaterFirstBackup":  {nothing, []fact{firstStart(1), backup(6, 60)}, doubt},
		"ElsewhereCrashed":  {nothing, []fact{crashed}, doubt},
		"ElsewhereNewPod":   {nothing, []fact{pvc(agent, 1)}, doubt},
		"ElsewhereAdded":    {nothing, []fact{pvc(agent, 5), pvc("vald-agent-1", 1)}, ""},
		"Damaged":           {damaged, nil, annotate},
		"EarlierSave":       {earlierSave, []fact{backup(4, 100)}, restore("1a")},
		"MoreNewThanLost":   {nothing, []fact{backup(4, 454)}, restore("1a")},
		"AfterRestore":      {nothing, []fact{restored(4)}, restore("3c")},
		"LaterBackup":       {damaged, []fact{backup(6, 0)}, "AgentLostIndex: kubectl chroma backup list vor/v -n n"},
		"LastOneRejected":   {nothing, []fact{backup(3, 60), restored(4)}, "AgentLostIndex: kubectl chroma backup list vor/v -n n"},
		"LaterBackupShrank": {damaged, []fact{backup(6, 0), loss("", 20)}, restore("2b")},
		"OpenLoss":          {intact, []fact{restored(2), backup(6, 600), loss(agent, 20)}, restore("2b")},
		"AnnotatedLoss":     {nothing, []fact{backup(6, 600), loss(agent, 20), handled(5)}, ""},
		"OnlyRemovals":      {intact, []fact{backup(6, 600), loss("", 20)}, ""},
		"ExpiredLoss":       {intact, []fact{backup(6, 600), loss(agent, 8)}, ""},
		"Confirmed":         {nothing, []fact{firstStart(1), backup(6, 600), confirmed}, ""},
		"Restored":          {damaged, []fact{backup(6, 600), restored(7)}, ""},
		"RestoredAnother":   {nothing, []fact{backup(6, 600), loss(agent, 20), restored(7)}, restore("2b")},
		"RestoreFailed":     {damaged, []fact{backup(4, 100), restored(6), failed}, restore("1a")},
		"Handled":           {damaged, []fact{handled(5)}, ""},
		"HandledBefore":     {damaged, []fact{handled(4)}, annotate},
	} {
		t.Run(name, func(t *testing.T) {
			past, start := Past{Name: "v", Now: hour(9).Time}, Start{Time: hour(5).Time, found: tc.found, pod: object(agent, 5)}
			for _, add := range tc.facts {
				add(&past, &start)
			}
			found := past.lostIndex([]Agent{{Name: agent, Stored: 600, Start: start}, {Name: "silent"}})
			got := ""
			if !found.None() {
				got = string(found.Reason) + ": " + found.With(finding.Facts{"namespace": "n"}).Fixes()[0].Line()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("the next command: -want, +got:\n%s", diff)
			}
		})
	}
}

func TestSecondRestartHidesNoLoss(t *testing.T) {
	// The second agent has restarted at the hours 3 and 5, and has loaded its index at the last start.
	for name, tc := range map[string]struct {
		// oldest has the hour of the oldest vector of each agent.
		oldest  [2]int
		counted int64
		handled int
		// restored says that the count is that of a restore, and that a backup has followed the restarts.
		restored bool
		want     finding.Reason
	}{
		"KeptItsIndex":      {oldest: [2]int{1, 1}, counted: 9},
		"OthersHaveOlder":   {oldest: [2]int{1, 4}, want: finding.AgentStartedEmpty},
		"BackupHadVectors":  {oldest: [2]int{4, 4}, counted: 9, want: finding.AgentLostIndex},
		"FilledAfterwards":  {oldest: [2]int{4, 4}},
		"RebuiltAfterwards": {oldest: [2]int{6, 6}},
		"RebuiltAndSaved":   {oldest: [2]int{6, 6}, counted: 9, restored: true},
		"Handled":           {oldest: [2]int{1, 4}, counted: 9, handled: 4},
	} {
		past := Past{Status: valdv1.ValdOperatorReleaseStatus{
			FirstStarts: map[string]metav1.Time{"0": hour(0), "1": hour(0)},
			Restarts:    map[string][]metav1.Time{"1": {hour(5), hour(3)}},
			Backup:      &chroma.BackupStatus{Time: hour(2), Agents: &map[string]int64{"1": tc.counted}},
		}}
		if tc.restored {
			past.Status.Restore = &chroma.RestoreStatus{Time: hour(2), Agents: past.Status.Backup.Agents}
			past.Status.Backup.Time = hour(7)
		}
		past.Status.LossHandledAt = new(hour(tc.handled))
		agents := []Agent{
			{Name: "0", Start: Start{Time: hour(0).Time, found: intact}}, {Name: "1", Start: Start{Time: hour(5).Time, found: intact}},
		}
		got := past.lostIndex(past.withHiddenStarts(agents, func(agent Agent, at time.Time) loading {
			if hour(tc.oldest[agent.Name[0]-'0']).Time.Before(at) {
				return intact
			}
			return nothing
		}))
		if diff := cmp.Diff(tc.want, got.Reason); diff != "" {
			t.Errorf("%s: -want, +got:\n%s", name, diff)
		}
	}
}
