package root

import (
	"strings"
	"testing"
	"time"
)

func TestOnlyCommandsThatCleanUpGetTime(t *testing.T) {
	for args, want := range map[string]time.Duration{
		"restore --at=5m --into demo --only-missing": 2*time.Minute + lastWords, "restore --at=5m --into demo --replace": lastWords,
		"check demo --deep": cleanUp, "-n team check demo": cleanUp, "check -f -": lastWords,
		"upgrade check demo": lastWords, "status check": lastWords, "": lastWords,
		"copy a b": removeFork, "restore latest --name copy": lastWords,
	} {
		if got := patience(strings.Fields(args)); got != want {
			t.Errorf("%q: want %s, got %s", args, want, got)
		}
	}
}
