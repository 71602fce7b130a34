//go:build everycollection

package exact

// fewestRecords lets tests with small collections, like Chroma's own, use exact searches.
const fewestRecords = -visitsPerMatch * mostMatches
