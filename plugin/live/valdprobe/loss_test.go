package valdprobe

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/vald/values"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/internal/valdclient"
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
	backup := func(at int, had int64) Past {
		counts := map[string]int64{"vald-agent-0": had}
		return Past{Backup: &chroma.BackupStatus{Snapshot: "1a", Time: hour(at), Agents: &counts}}
	}
	restored := func(at int, phase chroma.RestorePhase) Past {
		return Past{Restore: &chroma.RestoreStatus{Time: hour(at), Phase: phase}}
	}
	pvcs := func(hours ...int) Past {
		all := make([]*unstructured.Unstructured, len(hours))
		for i, at := range hours {
			all[i] = &unstructured.Unstructured{}
			all[i].SetName(fmt.Sprint("vald-agent-pvc-vald-agent-", i))
			all[i].SetCreationTimestamp(hour(at))
		}
		return Past{Replaced: ReplacedPVCs(values.Values{}.Agents(), all)}
	}
	shrank := backup(6, 0)
	shrank.Backup.Loss = &chroma.BackupLoss{Snapshot: "2b"}
	const (
		annotate = "kubectl annotate valdoperatorrelease v -n n --overwrite vald.vdaas.org/loss-handled=2026-01-01T05:00:00Z"
		restore  = "kubectl chroma restore 1a --into vor/v -n n --only-missing"
	)
	// The agent has started at hour 5.
	for name, tc := range map[string]struct {
		past  Past
		found loading
		has   int64
		want  string
	}{
		"New":               {Past{}, nothing, 0, ""},
		"AlwaysEmpty":       {backup(4, 0), nothing, 0, ""},
		"RemovedThenStart":  {backup(4, 100), intact, 0, ""},
		"StartThenRemoved":  {backup(6, 100), nothing, 0, ""},
		"Damaged":           {Past{}, damaged, 500, annotate},
		"EarlierSave":       {backup(4, 100), earlierSave, 100, restore},
		"EmptyVolume":       {backup(4, 100), nothing, 50, restore},
		"Refilled":          {backup(4, 100), nothing, 95, ""},
		"NoLog":             {backup(4, 100), unknown, 5, restore},
		"NoLogHalfRemoved":  {backup(4, 100), unknown, 50, ""},
		"LaterBackup":       {backup(6, 0), damaged, 0, "kubectl chroma backup list vor/v -n n"},
		"LaterBackupShrank": {shrank, damaged, 0, strings.Replace(restore, "1a", "2b", 1)},
		"Restored":          {restored(6, chroma.RestoreSucceeded), damaged, 0, ""},
		"RestoredBefore":    {restored(4, chroma.RestoreSucceeded), damaged, 0, annotate},
		"RestoreFailed":     {restored(6, chroma.RestoreFailed), damaged, 0, annotate},
		"Handled":           {Past{Handled: hour(5).Time}, damaged, 0, ""},
		"HandledBefore":     {Past{Handled: hour(4).Time}, damaged, 0, annotate},
		"ReplacedPVC":       {pvcs(5, 1), nothing, 0, annotate},
		"RefilledPVC":       {pvcs(5, 1), nothing, 80, ""},
		"AddedPVC":          {pvcs(1, 5), nothing, 0, ""},
	} {
		t.Run(name, func(t *testing.T) {
			tc.past.Name = "v"
			start := Start{Time: hour(5).Time, found: tc.found}
			found := tc.past.LostIndex([]Agent{
				{Name: "vald-agent-0", Count: valdclient.Count{Stored: tc.has}, Start: start},
				{Name: "vald-agent-1", Count: valdclient.Count{Stored: 100}},
			})
			got := ""
			if !found.None() {
				got = found.With(finding.Facts{"namespace": "n"}).Fixes()[0].Line()
			}
			if diff := cmp.Diff(tc.want, got); diff != "" {
				t.Errorf("the next command: -want, +got:\n%s", diff)
			}
		})
	}
}
