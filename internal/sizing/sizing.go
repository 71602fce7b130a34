package sizing

// These are bytes of memory. BenchmarkIndexMemory in agent/volume measures them.
const (
	// ServerMemory is for the server itself and its requests.
	ServerMemory = 100_000_000
	// LinkMemory is for the links of one vector, with Chroma's default of 16 neighbors.
	LinkMemory = 140
	// collectionMemory is for an index without vectors. It hardly depends on the dimension.
	collectionMemory = 3_000_000
	// idMemory is for an ID of 36 characters.
	idMemory = 420
)

// SafeShare is the part of a limit that a server should need at most. The rest is its reserve.
const SafeShare = 0.8

// Memory returns the bytes that a server needs with these indexes, without a reserve. vectorBytes is the size of all
// vectors together: 4 bytes for each dimension of each vector.
func Memory(collections, vectors, vectorBytes int64) int64 {
	return ServerMemory + IndexMemory(collections, vectors, vectorBytes)
}

// IndexMemory is Memory without the server itself.
func IndexMemory(collections, vectors, vectorBytes int64) int64 {
	return collections*collectionMemory + vectors*(LinkMemory+idMemory) + vectorBytes
}

// OpenFiles returns how many files a server keeps open with these indexes. Each connection of a client adds one.
func OpenFiles(collections int64) int64 {
	const ofServer, ofIndex = 50, 4
	return ofServer + ofIndex*collections
}

// NearLimit says whether a need leaves too little reserve. A limit of 0 is no limit.
func NearLimit(needed, limit int64) bool {
	return limit > 0 && float64(needed) > SafeShare*float64(limit)
}
