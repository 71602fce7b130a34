package sqlite

import (
	"encoding/binary"
	"errors"
	"fmt"
	"time"

	"golang.org/x/sys/unix"
)

// Readers that overlap share their read marks, so the marks never become free by themselves. But a new transaction takes the mark with the
// highest value, and waits while another program has locked that mark. https://sqlite.org/walformat.html describes the locks and the file.

// The offsets of some numbers in chroma.sqlite3-shm, which have four bytes in the order of the machine.
const (
	// offsetPages has mxFrame, the number of pages in the WAL. offsetCopied has nBackfill, the number of those that the database has too.
	offsetPages, offsetCopied = 16, 96
	// offsetMarks has the values of the read marks.
	offsetMarks = 100
)

// drainPoll is how often drain looks for marks that have become free.
const drainPoll = time.Millisecond

// drain lets the open transactions end, while new ones wait. It then has all read marks, until the caller calls admit.
// It fails with errReaders if a transaction outlasts the deadline.
func (r *Running) drain(deadline time.Time) error {
	if err := r.openLocks(); err != nil {
		return err
	}
	var locked [lastMark - firstMark + 1]bool
	for ; ; time.Sleep(drainPoll) {
		all, err := r.takeFreeMarks(locked[:])
		switch {
		case err == nil && all:
			return nil
		case err == nil && time.Now().After(deadline):
			return errors.Join(errReaders, r.admit())
		case err != nil:
			return errors.Join(err, r.admit())
		}
	}
}

// takeFreeMarks locks each free mark, and sets it to the length of the WAL, so that new readers choose it and wait. SQLite lets the holder of
// a lock change the mark.
func (r *Running) takeFreeMarks(locked []bool) (all bool, _ error) {
	var header [offsetMarks]byte
	if _, err := r.locks.ReadAt(header[:], 0); err != nil {
		return false, fmt.Errorf("cannot read the locks of the database: %w", err)
	}
	pages, copied := header[offsetPages:offsetPages+4], header[offsetCopied:offsetCopied+4]
	all = true
	for i := range locked {
		mark := int64(firstMark + i)
		locked[i] = locked[i] || r.lock(lockOpenFile, unix.F_WRLCK, mark, mark) == nil
		all = all && locked[i]
		switch {
		case i == 0 && !locked[i] && binary.NativeEndian.Uint32(pages) == binary.NativeEndian.Uint32(copied):
			return false, nil // New readers take the first mark, so the other marks would only stop the writes.
		case i > 0 && locked[i]:
			if _, err := r.locks.WriteAt(pages, int64(offsetMarks+len(pages)*i)); err != nil {
				return false, fmt.Errorf("cannot change a read mark of the database: %w", err)
			}
		}
	}
	return all, nil
}

// admit the transactions that drain has kept waiting.
func (r *Running) admit() error { return r.lock(lockOpenFile, unix.F_UNLCK, firstMark, lastMark) }

// makeGap waits until no transaction is open, and reports success. The transactions that had to wait are still asleep afterwards, so the
// caller can write first.
func (r *Running) makeGap(deadline time.Time) bool {
	defer connections.exclude(r.file)()
	return r.drain(deadline) == nil && r.admit() == nil
}
