//go:build !everycollection

package exact

// Below fewestRecords, Chroma's search takes less time than one more request.
const fewestRecords = 1000
