//go:build !linux

package gateway

import "syscall"

// limitSilence needs Linux, which each Pod has.
func limitSilence(string, string, syscall.RawConn) error { return nil }
