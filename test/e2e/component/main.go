// Command component replaces the images of distributed Chroma, which the tests cannot pull. It behaves like each component towards the
// cluster: it reads the configuration, answers the probes, migrates Postgres and updates the MemberLists. It also has the failures that
// outlast their cause.
package main

import (
	"cmp"
	"context"
	"fmt"
	"log"
	"net"
	"net/http"
	"os"
	"os/signal"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"sigs.k8s.io/yaml"
)

func main() {
	ctx, cancel := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	err := run(ctx, os.Args)
	stopped := ctx.Err() != nil
	cancel()
	if err != nil && !stopped {
		log.Fatal(err)
	}
}

// run the component that the name of the program or the first argument selects. The sysdb's command starts a shell.
func run(ctx context.Context, arguments []string) error {
	switch filepath.Base(arguments[0]) {
	case "sh":
		if strings.HasPrefix(arguments[2], "timeout ") { // Unlike the real workers, these need no work queue.
			return nil
		}
		// Like a shell, replace "$NAME" with the variable. TestShellKeepsValues runs the command in a real shell.
		script := os.ExpandEnv(strings.ReplaceAll(arguments[2], `"`, ""))
		if echo, rest, writesFile := strings.Cut(script, " && "); writesFile {
			text, file, _ := strings.Cut(strings.TrimPrefix(echo, "echo "), " >")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				return err
			}
			script = rest
		}
		return runSysdb(ctx, strings.Fields(script))
	case "chroma":
		if err := readConfig(arguments[2]); err != nil {
			return err
		}
		// The real frontend creates an empty database, by default in its working directory.
		if err := os.MkdirAll(persistPath(arguments[2]), 0o700); err != nil {
			return err
		}
		return serveHTTP(ctx)
	}
	switch role := arguments[1]; role {
	case "sysdb-migration":
		return migrate(ctx, arguments[2:])
	case loseLease:
		return os.WriteFile(leaseLost, nil, 0o600)
	case "work-queue-service":
		if err := readConfig(os.Getenv("CONFIG_PATH")); err != nil {
			return err
		}
		// If the storage is missing at the start, the real work queue never becomes ready.
		return serveHealth(ctx, storageThere(ctx), ":50051")
	case "garbage-collector-service":
		if err := readConfig(os.Getenv("CONFIG_PATH")); err != nil {
			return err
		}
		go collectGarbage(ctx)
		return serveHealth(ctx, true, ":50055")
	case "compactor-service":
		go compact(ctx)
		fallthrough
	default:
		if err := readConfig(os.Getenv("CONFIG_PATH")); err != nil {
			return err
		}
		return serveHealth(ctx, true, ":50051")
	}
}

// serveHTTP answers the probes of the kubelet and of the gateway.
func serveHTTP(ctx context.Context) error {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /api/v2/healthcheck", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "{}") })
	mux.HandleFunc("GET /api/v2/heartbeat", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "{}") })
	address := net.JoinHostPort(os.Getenv("CHROMA_LISTEN_ADDRESS"), cmp.Or(os.Getenv("CHROMA_PORT"), "8000"))
	server := &http.Server{Addr: address, Handler: mux, ReadHeaderTimeout: 10 * time.Second}
	go func() {
		<-ctx.Done()
		_ = server.Close() // The process ends anyway.
	}()
	return server.ListenAndServe()
}

// persistPath returns the folder that a valid config file names, or Chroma's default.
func persistPath(file string) string {
	var config map[string]any
	text, _ := os.ReadFile(file)
	_ = yaml.Unmarshal(text, &config)
	path, _ := config["persist_path"].(string)
	return cmp.Or(path, "chroma")
}
