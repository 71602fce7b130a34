//go:build linux

package cluster

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"os/signal"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"

	"golang.org/x/sys/unix"
)

// Environment variables that tell the binary of the test its role. The role of a worker is its name.
const (
	variableRole     = "E2E_ROLE"
	variableFolder   = "E2E_FOLDER"
	variableBinaries = "E2E_BINARIES"
	variableKeep     = "E2E_KEPT"

	roleSupervisor = "supervisor"
	roleNode       = "node"
)

const nodeNamespaces = unix.CLONE_NEWNS | unix.CLONE_NEWPID | unix.CLONE_NEWNET

// Main must be the first call in TestMain. It does not return if this process is a part of a cluster.
func Main() {
	var err error
	options := Options{Folder: os.Getenv(variableFolder), Binaries: os.Getenv(variableBinaries), Keep: os.Getenv(variableKeep) != ""}
	switch role := os.Getenv(variableRole); role {
	case "":
		return
	case roleSupervisor:
		err = supervise(context.Background(), options)
	case roleNode:
		err = runNode(context.Background(), options)
	default:
		err = runWorker(context.Background(), options, machine(slices.Index(Workers(), role)+1))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(0)
}

// again starts this binary in another role.
func again(ctx context.Context, role string, options Options) (*exec.Cmd, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, fmt.Errorf("cannot find this binary: %w", err)
	}
	cmd := exec.CommandContext(ctx, self)
	cmd.Env = append(os.Environ(), variableRole+"="+role, variableFolder+"="+options.Folder, variableBinaries+"="+options.Binaries)
	if options.Keep {
		cmd.Env = append(cmd.Env, variableKeep+"=1")
	}
	return cmd, nil
}

// supervise the node until the test ends, then clean up.
func supervise(ctx context.Context, options Options) error {
	// The kernel kills the node when the thread that started it ends.
	runtime.LockOSThread()
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, unix.SIGTERM, unix.SIGINT)

	groups, err := newCgroups(options.Folder)
	if err != nil {
		return err
	}
	node, err := startNode(ctx, options)
	if err != nil {
		return errors.Join(err, groups.remove())
	}
	ended := make(chan error, 1)
	go func() { ended <- node.Wait() }()

	for file, pid := range map[string]int{supervisorFile: os.Getpid(), initFile: node.Process.Pid} {
		if err := os.WriteFile(filepath.Join(options.Folder, file), []byte(strconv.Itoa(pid)), 0o600); err != nil {
			return errors.Join(fmt.Errorf("cannot say what runs: %w", err), node.Process.Kill(), <-ended, groups.remove())
		}
	}
	gone := make(chan struct{})
	if !options.Keep {
		go func() {
			// The test never writes to the pipe. The read returns when the test ends.
			_, _ = io.Copy(io.Discard, os.NewFile(3, "test"))
			close(gone)
		}()
	}

	select {
	case err = <-ended:
		err = fmt.Errorf("cannot keep the node running: it ended: %w", err)
	case <-stop:
		err = kill(node, ended)
	case <-gone:
		err = kill(node, ended)
	}
	return errors.Join(err, groups.remove(), removeState(options.Folder))
}

// kill the node and everything that runs in it.
func kill(node *exec.Cmd, ended <-chan error) error {
	if err := node.Process.Kill(); err != nil {
		return fmt.Errorf("cannot kill the node: %w", err)
	}
	// The kernel ends all processes of the node before it reports the end of the first one. A killed process returns an error.
	if err := <-ended; err == nil {
		return errors.New("cannot kill the node: it ended by itself")
	}
	return nil
}

// startNode in its own namespaces. dumb-init reaps the orphaned processes of containers.
func startNode(ctx context.Context, options Options) (*exec.Cmd, error) {
	cmd, err := again(ctx, roleNode, options)
	if err != nil {
		return nil, err
	}
	self := cmd.Path
	cmd.Path, err = exec.LookPath("dumb-init")
	if err != nil {
		return nil, fmt.Errorf("cannot start the node: %w", err)
	}
	cmd.Args = []string{"dumb-init", "--", self}
	cmd.Stdout, cmd.Stderr = os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{
		Cloneflags: nodeNamespaces,
		Pdeathsig:  unix.SIGKILL,
	}
	if err := cmd.Start(); err != nil {
		return nil, fmt.Errorf("cannot start the node: %w", err)
	}
	return cmd, nil
}

// removeState of a cluster. The logs stay.
func removeState(folder string) error {
	entries, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("cannot clean the cluster's folder: %w", err)
	}
	for _, entry := range entries {
		if entry.Name() == "log" {
			continue
		}
		err = errors.Join(err, os.RemoveAll(filepath.Join(folder, entry.Name())))
	}
	return err
}
