// The agent checks, repairs and backs up the volume of a single-node Chroma.
package main

import (
	"context"
	"os"
	"os/signal"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/cmd/backup"
	"github.com/function-chroma/function-chroma/agent/cmd/copying"
	"github.com/function-chroma/function-chroma/agent/cmd/prepare"
	"github.com/function-chroma/function-chroma/agent/cmd/proxy"
	"github.com/function-chroma/function-chroma/agent/cmd/restore"
	"github.com/function-chroma/function-chroma/agent/cmd/watch"
	"github.com/function-chroma/function-chroma/internal/arguments"
)

func commands() []command {
	return []command{
		{arguments.CommandPrepare, &prepare.Prepare{}, "Prepare the volume for the next server. An init container runs this command."},
		{arguments.CommandWatch, &watch.Watch{}, "Be the proxy of a running server, keep its log, and answer the plugin. This command runs beside the server."},
		{arguments.CommandReport, &watch.Report{}, "Pass a changed status of the volume to the function. This command runs beside watch."},
		{arguments.CommandGateway, &proxy.Gateway{}, "Hold the requests of clients while the server restarts. A Deployment runs this command."},
		{arguments.CommandProxy, &proxy.Proxy{}, "Check the tokens of clients. This command runs beside each frontend of a distributed Chroma."},
		{arguments.CommandBackup, &backup.Backup{}, "Back up the database of a running server with restic. A CronJob runs this command."},
		{arguments.CommandRestore, &restore.Restore{}, "Restore a backup into an empty volume. An init container runs this command."},
		{arguments.CommandSnapshots, &backup.Snapshots{}, "List the backups of a Chroma. kubectl chroma backup list runs this command in a Job."},
		{arguments.CommandExport, &backup.Export{}, "Back up a distributed Chroma or a Vald through its API. A CronJob runs this command."},
		{arguments.CommandImport, &restore.Import{}, "Restore a backup through the API of a running system. A Pod runs this command."},
		{arguments.CommandHold, &backup.Hold{}, "Refuse a backup. A CronJob has this command during a restore."},
		{arguments.CommandCopy, &copying.Copy{}, "Copy records from one Chroma to another. kubectl chroma copy --job runs this command."},
		{arguments.CommandTenants, &copying.Tenants{}, "List the tenants in Postgres. kubectl chroma copy runs this command in a Job."},
		{"inspect", &prepare.Inspect{}, "Show the data format, the collections, and the state of their indexes and logs. No server may use the folder."},
		{arguments.CommandContinuous, &backup.Continuous{}, "Save the new writes of a running server in steps. A Deployment runs this command."},
		{arguments.CommandAnnounce, &backup.Announce{}, "Pass the events of a continuous backup to the function, from the same Pod."},
	}
}

// dropUnusableTempDir, because the Secret of a repository can have restic's TMPDIR from another machine.
func dropUnusableTempDir() {
	if unix.Access(os.TempDir(), unix.W_OK) != nil {
		_ = os.Unsetenv("TMPDIR") // It never fails on Unix.
	}
}

func main() {
	dropUnusableTempDir()
	// On SIGTERM, a command cleans up. Files that it leaves show that it was killed.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	code := run(ctx, commands(), os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(int(code))
}
