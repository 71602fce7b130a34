package indexable

import (
	"context"
	"io"
	"net/http"
	"sync"

	"github.com/function-chroma/function-chroma/internal/intake"
)

// A write is measured while the frontend reads it.
type write struct {
	request *http.Request
	// copied gets all that the frontend gets.
	copied *io.PipeWriter
	// measured waits until all of that is measured.
	measured func() (_ intake.Write, size int64, _ error)

	mutex   sync.Mutex
	isEnded bool
	// done is nil unless the write is admitted.
	done    func(intake.Outcome)
	refusal error
}

func newWrite(original *http.Request, kind Kind) *write {
	copies, copied := io.Pipe()
	w := &write{request: original.WithContext(original.Context()), copied: copied}
	w.request.Body = struct {
		io.Reader
		io.Closer
	}{io.TeeReader(original.Body, copied), original.Body}

	var found intake.Write
	var err error
	counted := &countingReader{Reader: copies}
	var measuring sync.WaitGroup
	measuring.Go(func() {
		if kind != Description {
			found, err = intake.Measure(counted, kind == Merge)
		}
		if _, _ = io.Copy(io.Discard, counted); kind == Description && counted.size > intake.LargestDescription {
			err = intake.ErrDescription
		}
	})
	w.measured = func() (intake.Write, int64, error) {
		_ = copied.Close() // It never fails.
		measuring.Wait()
		return found, counted.size, err
	}
	return w
}

type countingReader struct {
	io.Reader

	size int64
}

func (c *countingReader) Read(part []byte) (int, error) {
	n, err := c.Reader.Read(part)
	c.size += int64(n)
	return n, err //nolint:wrapcheck // It is the end of the body.
}

// open lets the last bytes pass if a function admits the write.
func (w *write) open(admit func() (func(intake.Outcome), error)) error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.isEnded {
		return context.Canceled
	}
	w.done, w.refusal = admit()
	return w.refusal
}

// end the write, and return why it was refused.
func (w *write) end(outcome intake.Outcome) error {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	if w.isEnded = true; w.done != nil {
		w.done(outcome)
	}
	return w.refusal
}
