package restore

import (
	"context"
	"os"
	"path/filepath"
	"time"
)

const (
	// longestOutage is shorter than the five minutes for which the function shows the error of the container's last run.
	longestOutage = 4 * time.Minute
	outagePause   = 5 * time.Second
	// fileOfOutage says that an earlier run in this Pod has ended with a fault of the store.
	fileOfOutage = "function-chroma-outage"
)

// outlastStore repeats a request while the store has a fault. The first run of a container does not, because only its end brings the error into
// the status. Later runs do, because the kubelet doubles its pause after each end. Other errors need a new container, which reads the Secret again.
func outlastStore(ctx context.Context, folder string, request func() error, isFaultOfStore func(error) bool) error {
	file, began := filepath.Join(folder, fileOfOutage), time.Now()
	isReported := os.Remove(file) == nil
	err := request()
	for isReported && isFaultOfStore(err) && time.Since(began) < longestOutage {
		select {
		case <-ctx.Done():
			return err
		case <-time.After(outagePause):
		}
		err = request()
	}
	if isFaultOfStore(err) {
		_ = os.WriteFile(file, nil, 0o600) // Without the file, the next run only ends sooner.
	}
	return err
}
