package restic

import (
	"bytes"
	"encoding/json"

	"github.com/function-chroma/function-chroma/internal/report"
)

// A download reads the progress from the output of restic restore.
type download struct {
	progress func(report.Progress)
	// rest of the output, which is no whole line yet.
	rest []byte
}

func (d *download) Write(part []byte) (int, error) {
	d.rest = append(d.rest, part...)
	for {
		line, rest, whole := bytes.Cut(d.rest, []byte("\n"))
		if !whole {
			return len(part), nil
		}
		d.rest = rest
		status := struct {
			Done  int64 `json:"bytes_restored"`
			Total int64 `json:"total_bytes"`
		}{}
		if json.Unmarshal(line, &status) == nil && status.Total > 0 {
			d.progress(report.Progress{Step: report.StepDownload, Done: status.Done, Total: status.Total})
		}
	}
}
