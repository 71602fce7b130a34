// Vald runs the stand-ins for the servers of Vald in the cluster tests.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"log"
	"net"
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"

	"github.com/function-chroma/function-chroma/internal/valdclient"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	agents := flag.String("agents", "", "path at which the API server lists the agents")
	replicas := flag.Int("replicas", 1, "number of agents that store each vector")
	save := flag.Duration("save", 0, "time between two saves, if it is positive")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	log.Print("starting ", flag.Arg(0)) // Like Vald, it has a log from its start on.
	gateway := standin.Gateway{Replicas: *replicas, Discover: func(ctx context.Context) ([]string, error) { return discover(ctx, *agents) }}
	switch flag.Arg(0) {
	case "agent":
		return runAgent(ctx)
	case "gateway":
		go saveEvery(ctx, gateway, *save)
		return serve(ctx, gateway.Answer)
	case "correction":
		return gateway.Correct(ctx)
	}
	return fmt.Errorf("cannot run %q: choose agent, gateway or correction", flag.Arg(0))
}

func runAgent(ctx context.Context) error {
	var config standin.Config
	content, err := os.ReadFile("/etc/server/ngt.json")
	if err = errors.Join(err, json.Unmarshal(content, &config)); err != nil {
		return err
	}
	agent, err := standin.NewAgent(os.Getenv("HOSTNAME"), config)
	if err != nil {
		return err
	}
	if agent.LacksSave() {
		log.Print(standin.LogWithoutIndex)
	}
	return errors.Join(serve(ctx, agent.Answer), agent.Stop())
}

// saveEvery does the work of the index manager. Without a positive interval, it never saves.
func saveEvery(ctx context.Context, gateway standin.Gateway, interval time.Duration) {
	for range time.Tick(interval) {
		if err := gateway.Save(ctx); err != nil {
			log.Print(err)
		}
	}
}

func serve(ctx context.Context, answer standin.Answer) error {
	listener, err := (&net.ListenConfig{}).Listen(ctx, "tcp", ":"+strconv.Itoa(valdclient.Port))
	if err != nil {
		return err
	}
	return standin.Serve(ctx, listener, answer)
}
