package sqlite

import (
	"golang.org/x/sys/unix"
)

// lockOpenFile is the command of fcntl for a lock that belongs to an open file, and not to the process.
const lockOpenFile = unix.F_OFD_SETLK
