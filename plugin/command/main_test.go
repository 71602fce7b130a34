package command

import (
	"strings"
	"testing"
	"time"
)

func TestOnlyCheckOfServerGetsTimeToCleanUp(t *testing.T) {
	for args, want := range map[string]time.Duration{
		"check demo --deep": cleanUp, "-n team check demo": cleanUp, "check -f -": lastWords, "upgrade check demo": lastWords, "status check": lastWords, "": lastWords,
	} {
		if got := patience(strings.Fields(args)); got != want {
			t.Errorf("%q: want %s, got %s", args, want, got)
		}
	}
}
