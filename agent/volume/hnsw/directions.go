package hnsw

import (
	"errors"
	"fmt"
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

// MarkLengthsLost of the elements that Build has added last. The file keeps its time, which shows that the index is finished.
func MarkLengthsLost(folder string, elements int) error {
	file, err := os.OpenFile(filepath.Join(folder, fileLengths), os.O_WRONLY, 0)
	if err != nil {
		return fmt.Errorf("cannot mark lost lengths: %w", err)
	}
	info, err := file.Stat()
	if err == nil {
		marks := Encode(slices.Repeat([]float32{lostLength}, elements))
		_, err = file.WriteAt(marks, info.Size()-int64(len(marks)))
		err = errors.Join(err, os.Chtimes(file.Name(), time.Time{}, info.ModTime()), file.Sync())
	}
	if err := errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("cannot mark lost lengths: %w", err)
	}
	return nil
}
