package sqlite

// lockOpenFile is F_OFD_SETLK in macOS's sys/fcntl.h. Package unix does not have it.
const lockOpenFile = 90
