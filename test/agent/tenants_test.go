package agent

import (
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/agent/sysdb"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/server"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

func TestTenantsFailWithoutPostgres(t *testing.T) {
	skip.Below(t, level.All)
	began := time.Now()
	command := agent(t, arguments.Write(&arguments.Tenants{Postgres: "postgres://" + server.FreeAddress(t) + "/sysdb"})...)
	command.Env = append(command.Env, "SYSDB_USERNAME=n4me", "SYSDB_PASSWORD=pa55")
	got, err := command.CombinedOutput()
	if took := time.Since(began); took < sysdb.ConnectTimeout {
		t.Errorf("want retries of a refused connection for %s, got %s", sysdb.ConnectTimeout, took)
	}
	if want := "agent: error: cannot connect to Postgres at 127.0.0.1\n"; err == nil || string(got) != want {
		t.Errorf("want a failure with %q, got %v: %s", want, err, got)
	}
}
