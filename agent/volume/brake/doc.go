// Package brake lets the server refuse additions before its volume is full.
//
// A fast import can fill a volume between two looks of the agent. So the agent stores a budget in the database, and
// triggers charge each write against it. The file factors.go has all numbers that decide the budget and the cost.
//
// # An example
//
// A volume of 1000 MB has 300 MB free. Its WAL has 8 MB, and its indexes have yet to save 20 MB. The tables take 400 MB
// for 50000 records with 3 keys each.
//
//   - The reserve is 100 MB, a tenth of the volume. It is for deletions, journals and restarts.
//   - The room is 180 MB: what is free, less the unsaved indexes and the reserve. Without room, the volume is full.
//   - The budget is 230 MB, because it reaches halfway into the reserve.
//   - The largest batch is 4857 records. To change a record, the server writes its part of the tables and five more
//     pages into the WAL, and two such requests must fit into the free space.
//   - The WAL may grow to 188 MB, where it meets the reserve. Beyond that, the [Guard] lets requests wait.
//
// A client adds a record with an ID of 10 bytes, a vector of 384 dimensions and a document of 1000 bytes.
//
//   - The record costs 26108 bytes: 1000 for the entry, three times its vector, and twenty times its text.
//   - A list of 300 digits under the key "ratings" costs 57768 bytes more, because each digit is a row with the key.
//
// So the budget suffices for 2742 such records. Four times a second, the agent plans a new budget from the space that
// the records have really taken. A request with 4000 of them is refused, unless the log has history to give up: see
// [Situation.Remedy].
package brake
