package valdstore

import (
	"context"
	"encoding/json"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/test/e2e/vald/standin"
)

type object = map[string]any

// newRealVald needs Linux: the agents share a port on several loopback addresses, and each has its own host name.
func newRealVald(t *testing.T, folder string, agents, replicas int, config standin.Config) *vald {
	t.Helper()
	v := &vald{T: t, real: true}
	// All servers use the port of the discoverer.
	discoverer, err := (&net.ListenConfig{}).Listen(t.Context(), "tcp", "127.0.0.1:0")
	v.must(err)
	port := discoverer.Addr().(*net.TCPAddr).Port
	var hosts []string
	for i := range agents {
		hosts = append(hosts, fmt.Sprint("127.0.0.", 10+i))
		config.IndexPath = t.TempDir()
		ngt := object{"enable_copy_on_write": true, "creation_edge_size": 20, "search_edge_size": 10, "bulk_insert_chunk_size": 10,
			"min_load_index_timeout": "3m", "max_load_index_timeout": "10m", "load_index_timeout_factor": "1ms"}
		encoded, _ := json.Marshal(config)
		v.must(json.Unmarshal(encoded, &ngt))
		v.agents = append(v.agents, v.run(filepath.Join(folder, "agent-ngt"), fmt.Sprint("agent-", i), hosts[i], port, object{"ngt": ngt}))
	}
	go standin.Serve(t.Context(), discoverer, standin.Discoverer(hosts))
	options := func(addresses ...string) object {
		return object{"addrs": addresses, "health_check_duration": "1s", "connection_pool": object{"size": 1},
			"dial_option": object{"insecure": true, "backoff_max_delay": "1s"}}
	}
	v.gateway = v.run(filepath.Join(folder, "lb-gateway"), "gateway", "127.0.0.2", port, object{"gateway": object{
		"agent_port": port, "agent_name": "agent", "agent_dns": "localhost", "index_replica": replicas,
		"discoverer": object{"duration": "200ms", "client": options(discoverer.Addr().String()), "agent_client_options": options()},
	}})
	return v
}

func (v *vald) run(program, name, host string, port int, config object) *server {
	config["version"], config["time_zone"] = "v0.0.0", "UTC"
	config["logging"], config["observability"] = object{"level": "warn", "logger": "glg", "format": "raw"}, object{"enabled": false}
	config["server_config"] = object{"startup_strategy": []string{"grpc"}, "servers": []object{{
		"name": "grpc", "mode": "GRPC", "host": host, "port": port, "grpc": object{"bidirectional_stream_concurrency": 20},
	}}}
	file := filepath.Join(v.TempDir(), "config.json")
	encoded, _ := json.Marshal(config)
	v.must(os.WriteFile(file, encoded, 0o600))
	s := v.connect(net.JoinHostPort(host, fmt.Sprint(port)))
	s.start = func() {
		command := exec.CommandContext(v.Context(), "unshare", "--map-root-user", "--uts",
			"sh", "-c", `hostname "$0" && exec "$1" -f "$2"`, name, program, file)
		log, err := os.Create(file + ".log")
		v.must(err)
		defer log.Close()
		command.Stdout, command.Stderr = log, log
		v.must(command.Start())
		s.kill = sync.OnceFunc(func() { _, _ = command.Process.Kill(), command.Wait() })
		v.Cleanup(s.kill)
		if err := (retry.Policy{Timeout: 30 * time.Second, Pause: time.Second / 10}).Do(v.Context(), func() (transient bool, _ error) {
			ctx, cancel := context.WithTimeout(v.Context(), 5*time.Second)
			defer cancel()
			_, err := s.IndexInfo(ctx)
			return true, err
		}); err != nil {
			text, _ := os.ReadFile(log.Name())
			v.Fatalf("%s does not answer: %v\n%.3000s", name, err, text)
		}
	}
	s.start()
	return s
}
