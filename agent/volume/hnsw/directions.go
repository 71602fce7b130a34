package hnsw

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"time"
)

// lostLength is negative, so Has refuses it whatever follows in its page. The server returns about 0 for each value, as before the repair.
const lostLength = -math.SmallestNonzeroFloat32

// Direction by which searches find an element of a cosine index, or nil. It is valid until Close.
func (v Vectors) Direction(element Element) []byte {
	if values, _ := v.stored(element); v.cosine && math.Abs(squareOf(values)-1) <= 1e-3 && v.index.missingFile == nil {
		return values
	}
	return nil
}

// MarkLengthsLost of the elements that Build has added last.
func MarkLengthsLost(folder string, elements int) error {
	return changeLengths(folder, func(lengths []float32) []float32 {
		return append(lengths[:len(lengths)-elements], slices.Repeat([]float32{lostLength}, elements)...)
	})
}

// MarkLost lengths in an index that stays. Otherwise zeros can look right as soon as the server has written a length behind them,
// and the server takes whatever its memory has for the lengths that a short file lacks.
func (x *Index) MarkLost(elements []Element) error {
	if len(elements) == 0 {
		return nil
	}
	return changeLengths(x.folder, func(lengths []float32) []float32 {
		lengths = append(lengths, make([]float32, max(0, int(slices.Max(elements))-len(lengths)))...)
		for _, element := range elements {
			lengths[element-1] = lostLength
		}
		return lengths
	})
}

// changeLengths writes in place, so an interruption loses no other length. The file keeps its time, which shows that the index is finished.
func changeLengths(folder string, change func(lengths []float32) []float32) error {
	file, err := os.OpenFile(filepath.Join(folder, fileLengths), os.O_RDWR, 0)
	if err != nil {
		return fmt.Errorf("cannot mark lost lengths: %w", err)
	}
	info, statErr := file.Stat()
	old, err := io.ReadAll(file)
	if err = errors.Join(statErr, err); err == nil {
		if changed := Encode(change(Decode(old))); !bytes.Equal(old, changed) {
			_, err = file.WriteAt(changed, 0)
			err = errors.Join(err, os.Chtimes(file.Name(), time.Time{}, info.ModTime()), file.Sync())
		}
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("cannot mark lost lengths: %w", err)
	}
	return nil
}
