package server

import (
	"fmt"
	"os"
	"strings"
)

// Memory of a server in bytes, without its program files: the kernel can free those.
type Memory struct{ Now, Peak int64 }

// Memory that a native server uses, on Linux.
func (s *Server) Memory() (Memory, error) {
	status, err := os.ReadFile(fmt.Sprintf("/proc/%d/status", s.command.Process.Pid))
	if err != nil {
		return Memory{}, fmt.Errorf("cannot read the memory of the server: %w", err)
	}
	var own, files, peak int64
	for name, kilobytes := range map[string]*int64{"RssAnon:": &own, "RssFile:": &files, "VmHWM:": &peak} {
		_, rest, _ := strings.Cut(string(status), name)
		if _, err := fmt.Sscan(rest, kilobytes); err != nil {
			return Memory{}, fmt.Errorf("cannot read %s of the server: %w", name, err)
		}
	}
	return Memory{Now: own << 10, Peak: max(own, peak-files) << 10}, nil
}
