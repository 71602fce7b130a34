package report

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"
)

// A Step of the agent's work before the server starts.
type Step string

// The steps, and what their Progress counts.
const (
	// StepWaitForVolume counts nothing.
	StepWaitForVolume Step = "WaitForVolume"
	// StepDownload counts the bytes of a backup.
	StepDownload Step = "Download"
	// StepReadForCheck counts the bytes of a backup that is only compared with its target.
	StepReadForCheck Step = "ReadForCheck"
	// StepReplay counts the writes to one collection that the steps of a continuous backup add.
	StepReplay Step = "Replay"
	// StepCheckDatabase counts tables.
	StepCheckDatabase Step = "CheckDatabase"
	// StepCheckIndexes counts collections.
	StepCheckIndexes Step = "CheckIndexes"
	// StepCompleteLog counts the records of one collection.
	StepCompleteLog Step = "CompleteLog"
	// StepBuildIndex counts the records of one collection.
	StepBuildIndex Step = "BuildIndex"
	// StepCompleteHistory counts the collections whose log is compared with their records.
	StepCompleteHistory Step = "CompleteHistory"
	// StepRemoveLists counts the records of deleted collections whose lists Chroma has left.
	StepRemoveLists Step = "RemoveLists"
	// StepRewind counts the records of one collection that go back to an earlier time.
	StepRewind Step = "Rewind"
	// StepCompactLog counts collections.
	StepCompactLog Step = "CompactLog"
	// StepIndexDocuments counts nothing.
	StepIndexDocuments Step = "IndexDocuments"
	// StepShrinkDatabase counts nothing.
	StepShrinkDatabase Step = "ShrinkDatabase"
)

// Progress of a step.
type Progress struct {
	Step Step `json:"step"`
	// Collection that the step works on, if it is one.
	Collection string `json:"collection,omitempty"`
	// Done is how much of the Total is finished. A Total of 0 is unknown.
	Done  int64 `json:"done"`
	Total int64 `json:"total"`
}

// betweenLines is the least time between two lines of a log, unless a step begins for the first time.
const betweenLines = 2 * time.Second

// Log returns a function that writes the progress as lines of JSON, which the plugin reads from the log of the container. It leaves out
// most calls: a volume can have thousands of collections. One goroutine at a time may call it.
func Log(out io.Writer) func(Progress) {
	begun, last := map[Step]bool{}, time.Time{}
	return func(progress Progress) {
		if begun[progress.Step] && time.Since(last) < betweenLines {
			return
		}
		begun[progress.Step], last = true, time.Now()
		if line, err := json.Marshal(progress); err == nil {
			fmt.Fprintf(out, "%s\n", line)
		}
	}
}

// LastProgress in a log. Nil: the log has none.
func LastProgress(log string) *Progress {
	for _, line := range slices.Backward(strings.Split(log, "\n")) {
		if progress := (&Progress{}); json.Unmarshal([]byte(line), progress) == nil && progress.Step != "" {
			return progress
		}
	}
	return nil
}

type progressKey struct{}

// WithProgress returns a context whose long work calls a function, which can be nil.
func WithProgress(ctx context.Context, progress func(Progress)) context.Context {
	return context.WithValue(ctx, progressKey{}, progress)
}

// Advance reports the progress of the work of a context.
func Advance(ctx context.Context, step Step, collection string, done, total int) {
	if progress, _ := ctx.Value(progressKey{}).(func(Progress)); progress != nil {
		progress(Progress{Step: step, Collection: collection, Done: int64(done), Total: int64(total)})
	}
}
