// The agent checks, repairs and backs up the volume of a single-node Chroma.
package main

import (
	"context"
	"io"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"

	"github.com/alecthomas/kong"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/exit"
)

// CLI has the commands of the agent.
type CLI struct {
	Prepare   Prepare   `cmd:"" help:"Prepare the volume for the next server. An init container runs this command."`
	Watch     Watch     `cmd:"" help:"Keep the log of a running server, and answer the plugin. This command runs beside the server."`
	Gateway   Gateway   `cmd:"" help:"Hold the requests of clients while the server restarts. A Deployment runs this command."`
	Proxy     Proxy     `cmd:"" help:"Check the tokens of clients. This command runs beside each frontend of a distributed Chroma."`
	Backup    Backup    `cmd:"" help:"Back up the database of a running server with restic. A CronJob runs this command."`
	Restore   Restore   `cmd:"" help:"Restore a backup into an empty volume. An init container runs this command."`
	Snapshots Snapshots `cmd:"" help:"List the backups of a Chroma. kubectl chroma backup list runs this command in a Job."`
	Export    Export    `cmd:"" help:"Back up a distributed Chroma or a Vald through its API. A CronJob runs this command."`
	Import    Import    `cmd:"" help:"Restore a backup through the API of a running system. A Pod runs this command."`
	Hold      Hold      `cmd:"" help:"Refuse a backup. A CronJob has this command during a restore."`
	Copy      Copy      `cmd:"" help:"Copy records from one Chroma to another. kubectl chroma copy --job runs this command."`
	Tenants   Tenants   `cmd:"" help:"List the tenants in Postgres. kubectl chroma copy runs this command in a Job."`
	Inspect   Inspect   `cmd:"" help:"Show the data format, the collections, and the state of their indexes and logs. No server may use the folder."`

	Continuous Continuous `cmd:"" help:"Save the new writes of a running server in steps. A Deployment runs this command."`
	Announce   Announce   `cmd:"" help:"Pass the events of a continuous backup to the function, from the same Pod."`
}

func main() {
	cli := CLI{}
	parser := kong.Must(&cli, kong.Name("agent"), kong.Description("Checks, repairs and backs up the volume of a single-node Chroma."))
	command, err := parser.Parse(withoutUnknownFlags(parser.Model, os.Args[1:]))
	if err != nil && len(os.Args) > 1 && os.Args[1] == arguments.CommandPrepare {
		// Another release of the function can write other values. That must not stop the server.
		cli.Prepare.Unknown = slices.Contains(os.Args, "--unknown")
		cli.Prepare.TerminationLog = "/dev/termination-log"
		for _, argument := range os.Args {
			if folder, found := strings.CutPrefix(argument, "--folder="); found {
				_, _ = lockVolume(context.Background(), folder, os.Stdout) // It only waits, and fails only with its context.
			}
		}
		parser.FatalIfErrorf(cli.Prepare.report(os.Stdout, cli.Prepare.Request().Failed(err.Error())))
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
