package create

import (
	"fmt"
	"math"

	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/plugin/change"
)

// Data that a Chroma will hold.
type data struct {
	vectors, dimension, documentBytes, collections int64
}

// A vector is on the disk twice, in the log and in the index. A document is in the log, in two tables and in an SQL index.
// BenchmarkSize in test/agent measures this.
const (
	diskOfNumber, diskOfDocumentByte, diskOfRecord = 8, 7, 1300
	// diskOfFullText is for a byte of a document, if the version keeps its full-text index.
	diskOfFullText = 4
	// The files of a new index have room for 100 vectors.
	diskOfCollection, diskOfCollectionDimension = 35_000, 400
	// diskReserve leaves room for the history and for a compaction.
	diskReserve = 2
)

const gibibyte = 1 << 30

// largeNode is the memory in GiB that few Nodes exceed.
const largeNode = 256

// memory for the server, as a quantity.
func (d data) memory() string {
	const bytesOfNumber = 4
	return sizing.Limit(d.collections, d.vectors, d.vectors*d.dimension*bytesOfNumber)
}

// disk is the size of the volume, as a quantity. The image is empty for the default one.
func (d data) disk(serverImage string) string {
	record := diskOfNumber*float64(d.dimension) + diskOfDocumentByte*float64(d.documentBytes) + diskOfRecord
	all, _ := image.ParseAllowList([]string{"*"})
	if release, refused := image.Resolve(change.ImageLike(serverImage), "", all); refused.None() && !release.Version.IsTunable() {
		record += diskOfFullText * float64(d.documentBytes)
	}
	collections := float64(d.collections * (diskOfCollection + diskOfCollectionDimension*d.dimension))
	return gibibytes(diskReserve * (float64(d.vectors)*record + collections))
}

func gibibytes(bytes float64) string {
	return fmt.Sprintf("%.0fGi", max(1, math.Ceil(bytes/gibibyte)))
}
