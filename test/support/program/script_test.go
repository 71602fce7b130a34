package program

import (
	"os/exec"
	"sync"
	"testing"
)

func TestScriptRunsWhileOtherProcessesStart(t *testing.T) {
	var writers sync.WaitGroup
	for range 16 {
		writers.Go(func() {
			for range 25 {
				if err := exec.CommandContext(t.Context(), Script(t, "script", "#!/bin/sh\n")).Run(); err != nil {
					t.Error(err)
				}
			}
		})
	}
	writers.Wait()
}
