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
	restic := flag.String("restic", "", "absolute path of the restic that test/tools/build.sh builds")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	folder, err := releases.Record(ctx, *commit, "test/releases/testdata", *restic)
	stop()
	if err != nil {
		fmt.Fprintln(os.Stderr, "cannot record the release:", err)
		os.Exit(1)
	}
	fmt.Fprintln(os.Stdout, folder)
}
