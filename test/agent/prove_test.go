package agent

import (
	"encoding/json"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestListingReadsChosenBackup(t *testing.T) {
	skip.Below(t, level.All)
	r := newSmallRepository(t)
	read := func(secret []string, id string) (string, bool) {
		command := agent(t, "snapshots", "--of=apps/demo", "--restic="+restic(t), "--termination-log="+os.DevNull)
		command.Env = slices.Concat(command.Env, secret, []string{arguments.VariableReadSnapshot + "=" + id})
		text, err := command.CombinedOutput() // The plugin reads both from the log.
		return string(text), err == nil
	}
	var list []v1alpha1.BackupStatus
	must(t, json.Unmarshal([]byte(listEndingAt(t, r.secret, "apps/demo", "")), &list))
	full, withSteps := list[0].Snapshot, list[1].Snapshot
	message, _ := read(r.secret, withSteps)
	if json.Unmarshal([]byte(message), &list) != nil || list[0].ProvenAt != nil || list[1].ProvenAt == nil {
		t.Errorf("want a proof of only %s, got: %s", withSteps, message)
	}
	for origin, want := range map[string]string{"full": "No earlier backup is whole", "step 1": "restore " + full[:8] + " by its ID"} {
		packs := slices.DeleteFunc(slices.Clone(r.files[origin]), func(file string) bool { return !strings.HasPrefix(file, "data/") })
		message, succeeded := read(r.damaged(t, os.Remove, packs...), withSteps)
		if succeeded || !strings.Contains(message, want) {
			t.Errorf("without the data of %s: want a failure with %q, got: %s", origin, want, message)
		}
	}
}
