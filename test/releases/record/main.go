// Record writes what a commit offers and stores into test/releases/testdata, and prints the folder. make record-release runs it.
package main

import (
	"context"
	"flag"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/function-chroma/function-chroma/test/releases"
)

func main() {
	commit := flag.String("commit", "", "the released commit")
	restic := flag.String("restic", "", "absolute path of the restic that test/support/tools/build.sh builds")
	var servers releases.Servers
	flag.StringVar(&servers.Chroma, "chroma", "", "URL of an empty distributed Chroma: record only the exports")
	flag.StringVar(&servers.Postgres, "postgres", "", "URL of its database, for SYSDB_USERNAME and SYSDB_PASSWORD")
	flag.StringVar(&servers.ValdGateway, "vald-gateway", "", "HOST:PORT of an empty Vald")
	flag.Func("vald-agent", "HOST:PORT, once for each of its agents", func(address string) error {
		servers.ValdAgents = append(servers.ValdAgents, address)
		return nil
	})
	flag.Parse()
	record := releases.Record
	if servers.Chroma != "" || servers.ValdGateway != "" {
		record = func(ctx context.Context, commit, testdata, restic string) (string, error) {
			return releases.RecordExports(ctx, commit, testdata, restic, servers)
		}
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	written, err := record(ctx, *commit, "test/releases/testdata", *restic)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot record the release:", err)
		os.Exit(1)
	}
	fmt.Fprintln(os.Stdout, written)
}
