package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"runtime/debug"
	"strings"

	"github.com/function-chroma/function-chroma/agent/volume"
	"github.com/function-chroma/function-chroma/agent/volume/report"
	"github.com/function-chroma/function-chroma/agent/volume/versions"
	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/compatibility"
)

// Prepare a volume for the next server.
type Prepare struct {
	Relay

	Folder     string                  `help:"Folder of the volume."                                                                  required:""`
	PVC        string                  `help:"UID of the PVC."                                                                        name:"pvc"`
	Version    compatibility.Version   `help:"Version of the server, like chroma=1.5.9."                                              required:""`
	KeepLog    bool                    `default:"true"                                                                                help:"Keep the log, so that a damaged index can be built again."`
	Known      []compatibility.Version `help:"Versions that opened the data, from the version record of the function."                sep:"none"`
	Last       compatibility.Version   `help:"Version that opened the data last, from the version record of the function."`
	Unknown    bool                    `help:"The function does not know which versions opened the data. Only the volume can decide."`
	Annotation map[string]string       `help:"Annotation of the Chroma that allows a version."                                        mapsep:"none"`
}

// errRefused ends the agent with code 1, so that the server does not start.
var errRefused = errors.New("the version of the server must not open the data")

// Run writes the status of the volume. A failure does not stop the server: only a refused version does.
func (p Prepare) Run(ctx context.Context, out io.Writer) error {
	status, err := p.prepare(ctx, out)
	if err != nil {
		status = p.failed(err)
	}
	if err := p.begin(p.Folder); err != nil {
		fmt.Fprintln(out, err)
	}
	return p.report(out, status)
}

func (p Prepare) prepare(ctx context.Context, out io.Writer) (status v1alpha1.VolumeStatus, err error) {
	defer volume.SaveMemory()()
	// SQLite can read beyond the memory of a damaged file.
	debug.SetPanicOnFault(true)
	defer func() {
		if reason := recover(); reason != nil {
			err = fmt.Errorf("cannot prepare the volume: %v", reason)
		}
	}()
	boot, _ := os.ReadFile("/proc/sys/kernel/random/boot_id") // Without it, the volume is checked completely.
	return volume.Prepare(ctx, p.Folder, volume.Options{
		Request: versions.Request{
			Wanted: p.Version, Known: p.Known, Last: p.Last, Unknown: p.Unknown, Overrides: p.Annotation,
		},
		KeepLog:  p.KeepLog,
		Progress: report.Log(out),
		Host:     volume.Host{Boot: strings.TrimSpace(string(boot)), PVC: p.PVC},
	})
}

// failed is the status after an error. If only the volume can decide whether the version may open the data, the server does not start.
func (p Prepare) failed(err error) v1alpha1.VolumeStatus {
	if p.Unknown {
		return v1alpha1.VolumeStatus{State: v1alpha1.VolumeRefused, Message: err.Error()}
	}
	return v1alpha1.VolumeStatus{State: v1alpha1.VolumeNotChecked, Message: err.Error()}
}

func (p Prepare) report(out io.Writer, status v1alpha1.VolumeStatus) error {
	message := volume.Message(status)
	fmt.Fprintf(out, "%s\n", message)
	if err := os.WriteFile(p.TerminationLog, message, 0o600); err != nil {
		fmt.Fprintf(out, "cannot report the status of the volume: %v\n", err)
	}
	if status.State == v1alpha1.VolumeRefused {
		return errRefused
	}
	return nil
}
