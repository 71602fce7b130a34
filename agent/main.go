// The agent checks, repairs and backs up the volume of a single-node Chroma.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"syscall"

	"github.com/alecthomas/kong"
	"golang.org/x/sys/unix"

	"github.com/function-chroma/function-chroma/agent/cmd/backup"
	"github.com/function-chroma/function-chroma/agent/cmd/copying"
	"github.com/function-chroma/function-chroma/agent/cmd/prepare"
	"github.com/function-chroma/function-chroma/agent/cmd/proxy"
	"github.com/function-chroma/function-chroma/agent/cmd/restore"
	"github.com/function-chroma/function-chroma/agent/cmd/watch"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// CLI has the commands of the agent.
type CLI struct {
	Prepare   prepare.Prepare  `cmd:"" help:"Prepare the volume for the next server. An init container runs this command."`
	Watch     watch.Watch      `cmd:"" help:"Be the proxy of a running server, keep its log, and answer the plugin. This command runs beside the server."`
	Report    watch.Report     `cmd:"" help:"Pass a changed status of the volume to the function. This command runs beside watch."`
	Gateway   proxy.Gateway    `cmd:"" help:"Hold the requests of clients while the server restarts. A Deployment runs this command."`
	Proxy     proxy.Proxy      `cmd:"" help:"Check the tokens of clients. This command runs beside each frontend of a distributed Chroma."`
	Backup    backup.Backup    `cmd:"" help:"Back up the database of a running server with restic. A CronJob runs this command."`
	Restore   restore.Restore  `cmd:"" help:"Restore a backup into an empty volume. An init container runs this command."`
	Snapshots backup.Snapshots `cmd:"" help:"List the backups of a Chroma. kubectl chroma backup list runs this command in a Job."`
	Export    backup.Export    `cmd:"" help:"Back up a distributed Chroma or a Vald through its API. A CronJob runs this command."`
	Import    restore.Import   `cmd:"" help:"Restore a backup through the API of a running system. A Pod runs this command."`
	Hold      backup.Hold      `cmd:"" help:"Refuse a backup. A CronJob has this command during a restore."`
	Copy      copying.Copy     `cmd:"" help:"Copy records from one Chroma to another. kubectl chroma copy --job runs this command."`
	Tenants   copying.Tenants  `cmd:"" help:"List the tenants in Postgres. kubectl chroma copy runs this command in a Job."`
	Inspect   prepare.Inspect  `cmd:"" help:"Show the data format, the collections, and the state of their indexes and logs. No server may use the folder."`

	Continuous backup.Continuous `cmd:"" help:"Save the new writes of a running server in steps. A Deployment runs this command."`
	Announce   backup.Announce   `cmd:"" help:"Pass the events of a continuous backup to the function, from the same Pod."`
}

// dropUnusableTempDir, because the Secret of a repository can have restic's TMPDIR from another machine.
func dropUnusableTempDir() {
	if unix.Access(os.TempDir(), unix.W_OK) != nil {
		_ = os.Unsetenv("TMPDIR") // It never fails on Unix.
	}
}

func main() {
	dropUnusableTempDir()
	cli := CLI{}
	parser := kong.Must(&cli, kong.Name("agent"), kong.Description("Checks, repairs and backs up the volume of a single-node Chroma."))
	command, err := parser.Parse(withoutUnknownFlags(parser.Model, os.Args[1:]))
	if err != nil && len(os.Args) > 1 && os.Args[1] == arguments.CommandPrepare {
		parser.FatalIfErrorf(cli.Prepare.RunUnparsed(context.Background(), os.Stdout, os.Args, err))
		return
	}
	parser.FatalIfErrorf(err)
	// On SIGTERM, a command cleans up. Files that it leaves show that it was killed.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()
	command.BindTo(ctx, (*context.Context)(nil))
	command.BindTo(os.Stdout, (*io.Writer)(nil))
	err = command.Run()
	if code := exit.CodeOf(err); code == exit.Refused || code == exit.Unhealthy {
		command.Exit(int(code)) // The command has reported the cause. Its Job does not try again.
	}
	command.FatalIfErrorf(err)
}
