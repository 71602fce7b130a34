package gateway

import (
	"errors"
	"syscall"

	"golang.org/x/sys/unix"
)

// limitSilence ends a connection whose data is not acknowledged. Linux would send it again for a quarter of an hour.
func limitSilence(_, _ string, socket syscall.RawConn) (err error) {
	failed := socket.Control(func(descriptor uintptr) {
		err = unix.SetsockoptInt(int(descriptor), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(longestSilence.Milliseconds()))
	})
	if errors.Is(err, unix.ENOPROTOOPT) { // A sandbox can lack the option.
		err = nil
	}
	return errors.Join(failed, err)
}
