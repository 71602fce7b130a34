package gateway

import (
	"errors"
	"syscall"
	"time"

	"golang.org/x/sys/unix"
)

// limitUnread ends a connection whose other end takes no data. Linux would try for a quarter of an hour, or longer.
func limitUnread(_, _ string, socket syscall.RawConn) (err error) {
	failed := socket.Control(func(descriptor uintptr) {
		err = unix.SetsockoptInt(int(descriptor), unix.IPPROTO_TCP, unix.TCP_USER_TIMEOUT, int(longestUnread.Milliseconds()))
	})
	if errors.Is(err, unix.ENOPROTOOPT) { // A sandbox can lack the option.
		err = nil
	}
	return errors.Join(failed, err)
}

// isSilent says whether the other end owes an acknowledgement, and has sent none for longestSilence.
func isSilent(connection syscall.Conn) (bool, error) {
	socket, err := connection.SyscallConn()
	if err != nil {
		return false, err //nolint:wrapcheck // It only ends the watch.
	}
	var info *unix.TCPInfo
	closed := socket.Control(func(descriptor uintptr) {
		info, err = unix.GetsockoptTCPInfo(int(descriptor), unix.IPPROTO_TCP, unix.TCP_INFO)
	})
	if closed != nil || err != nil {
		return false, errors.Join(closed, err)
	}
	sinceHeard := time.Duration(min(info.Last_ack_recv, info.Last_data_recv)) * time.Millisecond
	sinceSent := time.Duration(info.Last_data_sent) * time.Millisecond
	// Linux asks a server that does not read less and less often. The answer to the last packet can be on its way.
	owes := info.Probes > 1 || info.Unacked > 0 && time.Second < sinceSent && sinceSent < sinceHeard
	return owes && sinceHeard >= longestSilence, nil
}
