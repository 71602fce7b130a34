package openfiles

import (
	"os"

	"golang.org/x/sys/unix"
)

func raise(process int) error {
	limit := unix.Rlimit{}
	if err := unix.Prlimit(process, unix.RLIMIT_NOFILE, nil, &limit); err != nil || limit.Cur == limit.Max {
		return os.NewSyscallError("prlimit", err)
	}
	limit.Cur = limit.Max
	return os.NewSyscallError("prlimit", unix.Prlimit(process, unix.RLIMIT_NOFILE, &limit, nil))
}

func hide() error { return os.NewSyscallError("prctl", unix.Prctl(unix.PR_SET_DUMPABLE, 0, 0, 0, 0)) }
