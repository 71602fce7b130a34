package transfer

import (
	"os"
	"runtime/debug"
)

// LimitMemory lets the garbage collector of this process keep it below 256 MiB, as long as the IDs fit. GOMEMLIMIT wins.
func LimitMemory() {
	if os.Getenv("GOMEMLIMIT") == "" {
		debug.SetMemoryLimit(192 << 20)
	}
}
