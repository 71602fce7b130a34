// Package transfer copies records from one system to another: it compares both, writes what differs, reads the
// result back, and compares searches. A system is a Chroma, a Vald or a backup.
//
// # Searches
//
// The queries are the vectors of three records. For Chroma, two fixed queries also tell l2, cosine and ip apart, because Chroma describes
// each collection of 0.x as l2. The source names 10 neighbours, and the target 100. They must share an ID, and each shared ID with equal
// vectors must have the same distance, within these tolerances:
//
//   - HNSW on both sides: 0.01 % of its scale: 1 for cosine, 1 + |q|·|v| for ip, and |q|² + |v|² for l2.
//   - a distributed target, which may quantize, or a quantized source: 5 % of that scale.
//   - Vald: the rounding of its object type.
//
// A backup stores the answers of its source, and the restore compares the target with them.
//
// # Suspect sources
//
// The cosine index of a single node stores lengths apart from directions. After a power failure, the server can return zeros without an
// error, or any multiple of a vector. The engine finds such a suspect source in two ways:
//
//   - It searches for the IDs whose vectors are zeros, because real zeros have the distance 1. Chroma also loses a vector whose values are
//     all between about 10⁻³⁷ and 10⁻²⁴.
//   - It checks that a distance function explains the answers to the two fixed queries. A distributed or quantized index only gets a
//     warning.
//
// A search for IDs can walk the whole index, so the engine does not ask about records that are equal on both sides.
package transfer
