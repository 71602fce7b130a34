package buffer

import (
	"bufio"
	"context"
	"io"
	"os"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sync/semaphore"
)

// longestWait for a share is longer than the longestStall, after which the agent ends an answer that its client has stopped reading.
const longestWait, longestStall = 30 * time.Second, 20 * time.Second

// Memory limits the bytes of large items. Unlike a Budget, it lets a request wait for its share.
type Memory struct {
	free *semaphore.Weighted
	// Most bytes of all items, and so of one.
	Most int64
}

// NewMemory has less than these bytes in a small container.
func NewMemory(most int64) Memory {
	most = Scaled(most)
	return Memory{free: semaphore.NewWeighted(most), Most: most}
}

// Take some bytes. A second release does nothing. An item up to LargestPart needs no share, so no other client can keep it waiting.
// Its connection already uses more memory.
func (m Memory) Take(ctx context.Context, size int64) (release func(), isTaken bool) {
	if size < 0 || size > m.Most {
		return func() {}, false
	}
	if size <= LargestPart {
		return func() {}, true
	}
	ctx, cancel := context.WithTimeout(ctx, longestWait)
	defer cancel()
	if m.free.Acquire(ctx, size) != nil {
		return func() {}, false
	}
	return sync.OnceFunc(func() { m.free.Release(size) }), true
}

// ReadText of a known size without a second copy. The garbage collector would otherwise double the time of a search.
func ReadText(from io.Reader, size int64) (string, error) {
	text := make([]byte, size)
	_, err := io.ReadFull(from, text)
	return unsafe.String(unsafe.SliceData(text), len(text)), err //nolint:gosec // Nothing changes the bytes.
}

// Streamed writes an answer while the client reads it, so that it needs no copy. It then releases the memory of the pieces.
func Streamed(write func(put func(string)), release func()) io.ReadCloser {
	body, pipe := io.Pipe()
	go func() {
		defer release()
		stall := time.AfterFunc(longestStall, func() { pipe.CloseWithError(os.ErrDeadlineExceeded) })
		defer stall.Stop()
		buffered := bufio.NewWriterSize(pipe, 16<<10)
		write(func(piece string) {
			if len(piece) > buffered.Available() {
				stall.Reset(longestStall)
			}
			_, _ = buffered.WriteString(piece) // Flush returns the error.
		})
		pipe.CloseWithError(buffered.Flush())
	}()
	return body
}
