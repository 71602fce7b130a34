package valdstore

import (
	"fmt"
	"slices"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

func TestAgentsHaveTheOrderOfTheirOrdinals(t *testing.T) {
	v := newStandIn(t, 1, slices.Repeat([]standin.Config{plain}, 11)...)
	backwards := v.addresses()
	slices.Reverse(backwards)
	var want, got []string
	for i, found := range v.open(backwards...).findAgents(t.Context()).agents {
		want, got = append(want, fmt.Sprint("agent-", i)), append(got, found.name)
	}
	if diff := cmp.Diff(want, got); diff != "" || len(got) != len(backwards) {
		t.Errorf("%d agents (-want +got):\n%s", len(got), diff)
	}
}
