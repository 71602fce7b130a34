// Package sqlite has the two handles of the server's database: Stopped, while no server uses it, and Running, beside a server.
//
// Code takes the least that it needs: a Reader, a Writer or a *Stopped. A *Running is only a Reader, and lends a Writer while it has the locks
// that make a write safe.
//
// # SQLite's WAL-reset bug
//
// Chroma 1.5.9 contains SQLite 3.46.0, which has the WAL-reset bug (https://sqlite.org/wal.html#walresetbug). If one connection commits
// just while another one begins a checkpoint, a later checkpoint can skip pages. The agent's lock prevents that for its own writes. The
// risk between Chroma's own connections remains until Chroma has SQLite 3.51.3.
//
// # The size of the WAL
//
// SQLite reuses the WAL only in a moment without readers, and never shrinks its file. So watch empties a WAL above 8 MiB. SQLite's own
// truncation would keep the write lock while it waits for readers, which fails the requests that read and then write.
//
// Instead, watch locks each read mark that becomes free, and gives it the highest value. New transactions choose that mark and wait, while
// the open ones end. watch gives up after a quarter of a second. If the WAL keeps growing, each attempt gets twice as long, up to 4 s.
// Between two attempts, the requests run four times as long.
//
//   - A backup keeps all writes since its start in the WAL. watch waits for its end, unless the WAL would fill the volume.
//   - Reads that take longer than 4 s, and always overlap, let the WAL grow.
//   - If reads always overlap and nothing is written, the space can return only after the next write.
//   - The marks are free for some microseconds before SQLite truncates. If the agent loses the CPU right then, a request that reads and
//     then writes can fail.
package sqlite
