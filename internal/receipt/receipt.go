// Package receipt tells whether a volume has gone back in time. A volume numbers the backups and steps that it gives,
// and stores each number before the data leaves. So a backup with a higher number is from a state that the volume has
// lost. No clock takes part, and no number of records.
package receipt

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"slices"
	"strconv"
	"strings"
)

// A Receipt is that of a backup, or the last one of a volume. The zero value proves nothing.
type Receipt struct {
	// Volume is random. A restore begins another one, but a snapshot or a clone of the disk keeps it.
	Volume string
	Number int64
	// Start is random for each start of the Pod, and PVC is a hash of the UID at that start.
	Start, PVC string
	// Contents has digests of states, joined by a plus: the state in a backup, or those at the last starts of a volume.
	Contents string
}

// mostContents fit into the report of a start.
const mostContents = 4

// Parse the text of a receipt. Any other text gives the zero value. A later release can add fields.
func Parse(text string) Receipt {
	fields := strings.Split(text, "/")
	if len(fields) < 5 || fields[0] == "" {
		return Receipt{}
	}
	number, err := strconv.ParseInt(fields[1], 10, 64)
	if err != nil {
		return Receipt{}
	}
	return Receipt{Volume: fields[0], Number: number, Start: fields[2], PVC: fields[3], Contents: fields[4]}
}

// IsZero says that there is no receipt.
func (r Receipt) IsZero() bool { return r.Volume == "" }

// String is a stored format: VOLUME/NUMBER/START/PVC/CONTENTS.
func (r Receipt) String() string {
	if r.IsZero() {
		return ""
	}
	return fmt.Sprintf("%s/%d/%s/%s/%s", r.Volume, r.Number, r.Start, r.PVC, r.Contents)
}

// MarshalText writes the receipt as its String.
func (r Receipt) MarshalText() ([]byte, error) { return []byte(r.String()), nil }

// UnmarshalText never fails, because the file around a receipt must stay readable.
func (r *Receipt) UnmarshalText(text []byte) error {
	*r = Parse(string(text))
	return nil
}

// AtStart returns the receipt of a volume for a new start. The UID of the PVC and the content can be empty.
func (r Receipt) AtStart(pvc, content string) Receipt {
	const length = 8 // 40 bits
	if r.IsZero() {
		r.Volume = rand.Text()[:length]
	}
	r.Start, r.PVC = rand.Text()[:length], ""
	if pvc != "" {
		r.PVC = fmt.Sprintf("%.4x", sha256.Sum256([]byte(pvc)))
	}
	if known := r.contents(); content != "" && !slices.Contains(known, content) {
		r.Contents = strings.Join(append([]string{content}, known[:min(len(known), mostContents-1)]...), "+")
	}
	return r
}

func (r Receipt) contents() []string {
	return strings.FieldsFunc(r.Contents, func(c rune) bool { return c == '+' })
}

// Continues says whether a volume shares its numbers with a backup. A restore into the same PVC goes on counting, so
// the disk from before that restore is behind if it returns.
func (r Receipt) Continues(backup Receipt) bool {
	return !r.IsZero() && (r.Volume == backup.Volume || r.PVC != "" && r.PVC == backup.PVC)
}

// Lacks says whether a volume is behind one of its backups. It has lost nothing if it has started in the state of that
// backup.
func (r Receipt) Lacks(backup Receipt) bool {
	isJustRestored := r.Number == 0 && r.Volume != backup.Volume
	return r.Continues(backup) && r.Number < backup.Number && !isJustRestored &&
		!slices.Contains(r.contents(), backup.Contents)
}

// Next returns the receipt of a volume after one more backup, which follows the newest one. A volume that lacks it
// keeps its number, and so stays behind, until a user gives up a backup that it lacks.
func (r Receipt) Next(newest, givenUp Receipt) Receipt {
	if r.IsZero() || r.Lacks(newest) && !r.Lacks(givenUp) {
		return r
	}
	if r.Continues(newest) {
		r.Number = max(r.Number, newest.Number)
	}
	r.Number++
	return r
}

// With returns the receipt for a backup with some content.
func (r Receipt) With(content string) Receipt {
	if !r.IsZero() {
		r.Contents = content
	}
	return r
}
