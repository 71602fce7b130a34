// Vald replaces the servers of Vald in the cluster tests. It keeps and loses vectors like v1.8.0, with which the same tests pass.
// It has no index and cannot search: a new vector counts as stored at once.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os/signal"
	"syscall"
)

func main() {
	if err := run(); err != nil {
		log.Fatal(err)
	}
}

func run() error {
	var g gateway
	flag.StringVar(&g.agentsPath, "agents", "", "path at which the API server lists the agents")
	flag.IntVar(&g.replicas, "replicas", 1, "number of agents that store each vector")
	save := flag.Duration("save", 0, "time between two saves, if it is positive")
	flag.Parse()
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer cancel()
	switch flag.Arg(0) {
	case "agent":
		return runAgent(ctx)
	case "gateway":
		go g.saveEvery(ctx, *save)
		return serve(ctx, g.answer)
	case "correction":
		return g.correct(ctx)
	}
	return fmt.Errorf("cannot run %q: choose agent, gateway or correction", flag.Arg(0))
}
