// Package loss notices that a volume loses its database beneath a running Pod. The kubelet can then restart only the
// server's container, and that server creates a new database, which must not pass for the data.
//
// So watch compares the inode and the birth time of chroma.sqlite3 with those that prepare saw. After a change, it refuses requests and
// writes .lost.
//
// With backups, the next Pod then sets aside a database without the agent's tables. It uses a database with these tables, so a false alarm
// costs one restart.
//
// watch notices nothing on a network file system, whose inodes can change. It also misses a file that is overwritten in place, and a
// folder that is renamed or covered by a mount. If the Pod ends before .lost is written, the new database passes for the data.
package loss
