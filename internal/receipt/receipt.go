// Package receipt tells whether a volume has gone back in time. A volume numbers the backups and steps that it gives,
// and stores each number before the data leaves. So a backup with a higher number is from a state that the volume has
// lost. No clock takes part, and no number of records.
package receipt

import (
	"crypto/rand"
	"fmt"
	"strconv"
	"strings"
)

// A Receipt is that of a backup, or the last one of a volume. The zero value is from an earlier release, and proves
// nothing.
type Receipt struct {
	// Volume is random. A restore begins another one, but a snapshot or a clone of the disk keeps it.
	Volume string
	Number int64
	// Start is random for each start of the Pod.
	Start string
	// Content is a digest of the records: those of a backup, or those of the volume at its start. Empty: unknown.
	Content string
}

// Parse the text of a receipt. Any other text gives the zero value. A later release can add fields.
func Parse(text string) Receipt {
	fields := strings.Split(text, "/")
	if len(fields) < 4 || fields[0] == "" {
		return Receipt{}
	}
	number, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil {
		return Receipt{}
	}
	return Receipt{Volume: fields[0], Number: number, Start: fields[2], Content: fields[3]}
}

// IsZero says that there is no receipt.
func (r Receipt) IsZero() bool { return r.Volume == "" }

// String is a stored format: VOLUME/NUMBER/START/CONTENT.
func (r Receipt) String() string {
	if r.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s/%d/%s/%s", r.Volume, r.Number, r.Start, r.Content)
}

// MarshalText writes the receipt as its String.
func (r Receipt) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText never fails, because the file around a receipt must stay readable.
func (r *Receipt) UnmarshalText(text []byte) error {
	*r = Parse(string(text))
	return nil
}

// AtStart returns the receipt of a volume for a new start with some content.
func (r Receipt) AtStart(content string) Receipt {
	const length = 10 // 50 bits
	if r.IsZero() {
		r.Volume = rand.Text()[:length]
	}
	r.Start, r.Content = rand.Text()[:length], content
	return r
}

// Lacks says whether a volume is behind one of its backups. It has lost nothing if it has started with the same records.
func (r Receipt) Lacks(backup Receipt) bool {
	hasSameRecords := r.Content != "" && r.Content == backup.Content
	return !r.IsZero() && r.Volume == backup.Volume && r.Number < backup.Number && !hasSameRecords
}

// Next returns the receipt of a volume after one more backup, which follows the newest one. A volume that lacks that one
// keeps its number, and so stays behind, until a user gives up a backup that it lacks.
func (r Receipt) Next(newest, givenUp Receipt) Receipt {
	if r.IsZero() || r.Lacks(newest) && !r.Lacks(givenUp) {
		return r
	}
	if newest.Volume == r.Volume {
		r.Number = max(r.Number, newest.Number)
	}
	r.Number++
	return r
}

// With returns the receipt for a backup with some content.
func (r Receipt) With(content string) Receipt {
	if !r.IsZero() {
		r.Content = content
	}
	return r
}
