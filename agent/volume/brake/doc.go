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
//
// # The budget and the guard
//
// Within 2 GiB of its reserve, a volume gets a budget. Triggers charge each write against it, and abort the request when the budget is
// spent. So no import can outrun the agent, which looks at the free space four times a second. It counts each kind of write in its own
// way:
//
//   - an entry of the log: by its vector, its text, and the rows of its metadata. Each element of a list or a sparse vector is a row with
//     the whole key.
//   - a deletion of records: it costs nothing, but no request may change more records than fit into the WAL.
//   - a new tenant, database or collection, and new metadata or settings of a collection: by its text.
//   - the first write to a collection: also by its new index. Chroma commits the dimension before the records, and any later read creates
//     the index. So a trigger refuses the dimension.
//   - the next save of each index, a missing index, and twice the largest schema: they count as used space, because reads and deletions
//     write them too.
//   - entries that the server has logged but not applied: the next budget leaves their cost out, because the disk does not show it yet.
//
// A trigger must use RAISE(ABORT), which ends only the statement. It must never refuse a write with which the server applies its log,
// because that stalls the collection.
//
// The history gives way before a refusal reaches a client. While the volume has a brake, the proxy keeps the body of each addition in
// memory. After a refusal, it computes the cost from the body, and Situation.Remedy chooses the cheapest step that makes room: a new
// budget, waiting for the running requests, emptying the WAL, or shortening the history. The proxy then sends the request again. A request
// that would not fit even without history costs no history. TestTriggersChargeDemand checks that the proxy and the triggers compute the
// same cost.
//
// A budget cannot limit the WAL, because no trigger knows whether a reader keeps SQLite from reusing it. So brake.Guard gives the WAL a
// share: all space outside the reserve, and on a full volume a third of what is left. The less space there is, the more often the guard
// looks at the WAL, down to intervals of 10 ms.
//
//  1. If the WAL outgrows its share, new requests wait for up to 4 s, until the agent has emptied it.
//  2. If a reader outlasts that, or the checkpoint does not fit, the agent sets the largest batch to 0. The triggers then refuse all
//     writes and deletions, and the compaction waits. This write does not wait for readers, so it can fail a request that reads and then
//     writes.
//  3. The pause ends as soon as SQLite can reuse the WAL.
//
// Unlike a budget, the guard must react in time. A limit of 100m CPU stops the agent for 90 ms at a time, so a small volume can still fill
// up.
//
// The brake never outlasts its agent. A budget ends after ten minutes, or when a server starts that the agent has not prepared. A backup
// removes the brake from its copy. Each new budget replaces triggers whose text differs. When the volume has room again, only the empty
// table stays until the next Pod.
//
// The agent reports its Needs with the status of the volume. The function compares them with the ceilings, in singlenode/growth.
package brake
