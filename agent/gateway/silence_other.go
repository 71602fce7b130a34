//go:build !linux

package gateway

import (
	"errors"
	"syscall"
)

// limitUnread needs Linux, which each Pod has.
func limitUnread(string, string, syscall.RawConn) error { return nil }

func isSilent(syscall.Conn) (bool, error) { return false, errors.ErrUnsupported }
