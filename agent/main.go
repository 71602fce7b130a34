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
		{
			name: arguments.CommandPrepare, runner: &prepare.Prepare{},
			help: "Prepare the volume for the next server. An init container runs this command.",
		},
		{
			name: arguments.CommandWatch, runner: &watch.Watch{},
			help: "Be the proxy of a running server, keep its log, and answer the plugin. This command runs beside the server.",
		},
		{
			name: arguments.CommandReport, runner: &watch.Report{},
			help: "Pass a changed status of the volume to the function. This command runs beside watch.",
		},
		{
			name: arguments.CommandGateway, runner: &proxy.Gateway{},
			help: "Hold the requests of clients while the server restarts. A Deployment runs this command.",
		},
		{
			name: arguments.CommandProxy, runner: &proxy.Proxy{},
			help: "Check the tokens of clients. This command runs beside each frontend of a distributed Chroma.",
		},
		{
			name: arguments.CommandBackup, runner: &backup.Backup{}, hasImageOfServer: true,
			help: "Back up the database of a running server with restic. A CronJob runs this command.",
		},
		{
			name: arguments.CommandRestore, runner: &restore.Restore{},
			help: "Restore a backup into an empty volume. An init container runs this command.",
		},
		{
			name: arguments.CommandSnapshots, runner: &backup.Snapshots{},
			help: "List the backups of a Chroma. kubectl chroma backup list runs this command in a Job.",
		},
		{
			name: arguments.CommandExport, runner: &backup.Export{},
			help: "Back up a distributed Chroma or a Vald through its API. A CronJob runs this command.",
		},
		{
			name: arguments.CommandImport, runner: &restore.Import{},
			help: "Restore a backup through the API of a running system. A Pod runs this command.",
		},
		{
			name: arguments.CommandHold, runner: &backup.Hold{},
			help: "Refuse a backup. A CronJob has this command during a restore.",
		},
		{
			name: arguments.CommandCopy, runner: &copying.Copy{},
			help: "Copy records from one Chroma to another. kubectl chroma copy --job runs this command.",
		},
		{
			name: arguments.CommandTenants, runner: &copying.Tenants{},
			help: "List the tenants in Postgres. kubectl chroma copy runs this command in a Job.",
		},
		{
			name: "inspect", runner: &prepare.Inspect{},
			help: "Show the data format, the collections, and the state of their indexes and logs. No server may use the folder.",
		},
		{
			name: arguments.CommandContinuous, runner: &backup.Continuous{}, hasImageOfServer: true,
			help: "Save the new writes of a running server in steps. A Deployment runs this command.",
		},
		{
			name: arguments.CommandAnnounce, runner: &backup.Announce{}, hasImageOfServer: true,
			help: "Pass the events of a continuous backup to the function, from the same Pod.",
		},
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
