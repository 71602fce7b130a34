// Package search makes the filters of a single node right and fast.
//
// Chroma gets each filter in a form that it answers rightly. With few matches, the agent finds them in the database, and
// compares their vectors. With many, it asks Chroma for the nearest records, and tests them. The contents always come from Chroma.
// In any doubt, Chroma gets the request, so each error is its own.
//
// The transport must lie behind package overlap, which repeats a read if one of its records changes between these steps.
//
// internal/filter says what matches. volume/matching reads the values for it from SQLite, and proxy/search chooses how to answer. They
// keep no index and no answer. They run after the check of the token, and behind the repetition of reads, which covers all their steps
// together.
//
// # Corrections
//
// Chroma compares a stored 4 with 4.5 as if both were 4. So each condition with such a number gets a second one that adds or removes the
// 4. Chroma also ends a text at the character NUL, but not for $regex. So $contains on documents becomes a pattern. The proxy rewrites one
// condition at a time while the body passes, so the body can have any size.
//
// # A search
//
// A search first learns whether its filter has few matches. It takes the first of these ways that gives an answer:
//
//  1. If the index of one condition, the list of IDs or the collection has few rows, the agent tests them all.
//  2. It counts the rows of a single condition in its index, if the other collections are too small to matter. Otherwise it tests a random
//     sample with a fixed seed. That counts as proof of many matches if, with only a few, the chance of so many hits would be below one in
//     a million.
//  3. It tests the rows of the narrowest index, until it has more than a few matches.
//  4. It asks Chroma for the matches. That is the way for a rare word, and for a regular expression that Go might read differently than
//     Rust.
//
// With few matches, the agent compares their vectors. It reads each from the record's last entry in the log, because Chroma's JSON takes
// more than three times as long. If that entry is gone or has no vector, a get fetches the vector.
//
// With many matches, the agent asks Chroma for the nearest records without the filter, and tests them in order. If too few match, it asks
// for more. If it would need too many, the matches lie far from the query. It then compares them all, if an index limits them to a tenth
// of the collection. Otherwise Chroma gets the search. If Chroma then returns too few records, the agent compares all matches instead.
// plan.go has all thresholds.
//
// The contents come from a last get. It also has the filter, behind a condition that is always true, so Chroma checks the filter without
// computing it.
//
// # Other requests
//
// A get or a delete with few candidates gets the IDs of its matches. A delete keeps its filter too, so Chroma deletes no record that has
// changed meanwhile.
//
// Chroma gets a search with only its conditions corrected in these cases:
//
//   - The request has an unknown or invalid field, more than 10,000 brackets, or more than 20,000 IDs.
//   - The request has more than 64 KiB, and does not fit into the memory for repeated reads, which takes bodies of up to 4 MiB.
//   - The answer has more than 32 MiB, 20,000 records or 50,000 results. Answers of more than 64 KiB share that memory, and wait up to 30
//     s for it. If a client stops reading for 20 s, the agent ends its answer.
//   - Chroma refuses a get, or its answer has an unknown field, or a chosen record is deleted during three attempts.
//   - The database is damaged, the index is not HNSW, or Chroma has forgotten the space of an old collection.
//   - A distance is not finite, or a cosine vector has no length.
//
// A server of an unknown version gets each request unchanged. If the connection breaks during one of the agent's requests, the client gets
// the error, because the filter may have crashed the server.
package search
