package checks_test

import (
	"context"
	"encoding/binary"
	"io"
	"net"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/checks"
	"github.com/function-chroma/function-chroma/internal/finding"
	"github.com/function-chroma/function-chroma/test/support/level"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// migrations is the table that Atlas makes, with its own row and two revisions of Chroma.
const migrations = `
CREATE SCHEMA atlas_schema_revisions;
CREATE TABLE atlas_schema_revisions.atlas_schema_revisions (
  version character varying NOT NULL PRIMARY KEY, description character varying NOT NULL, type bigint NOT NULL DEFAULT 2,
  applied bigint NOT NULL DEFAULT 0, total bigint NOT NULL DEFAULT 0, executed_at timestamptz NOT NULL,
  execution_time bigint NOT NULL, error text, error_stmt text, hash character varying NOT NULL, partial_hashes jsonb,
  operator_version character varying NOT NULL);
INSERT INTO atlas_schema_revisions.atlas_schema_revisions (version, description, executed_at, execution_time, hash, operator_version) VALUES
  ('.atlas_cloud_identifier', 'an id', now(), 0, '', 'Atlas'),
  ('20240313233558', '', now(), 1, 'h', 'Atlas'), ('20260810120000', '', now(), 1, 'h', 'Atlas'), ('20251209143000', '', now(), 1, 'h', 'Atlas');
`

func TestPostgres(t *testing.T) {
	trusted, other := newAuthority(t), newAuthority(t)
	server := startPostgres(t, trusted)
	server.exec(t, "migrated",
		migrations+"GRANT USAGE ON SCHEMA atlas_schema_revisions TO chroma; GRANT SELECT ON ALL TABLES IN SCHEMA atlas_schema_revisions TO chroma;")
	server.exec(t, "unreadable", migrations)
	server.exec(t, "strange", "CREATE SCHEMA atlas_schema_revisions AUTHORIZATION chroma;"+
		"CREATE TABLE atlas_schema_revisions.atlas_schema_revisions (other text);")

	cases := map[string]struct {
		reason    string
		change    func(*distributed.PostgresTarget)
		untrusted bool
		want      finding.Reason
		revision  string
	}{
		"Fresh": {reason: "an empty database was migrated by nothing", want: finding.CheckPassed},
		"Migrated": {
			reason: "the highest revision counts, and not Atlas's own row",
			change: func(p *distributed.PostgresTarget) { p.Database = "migrated" }, want: finding.CheckPassed, revision: "20260810120000",
		},
		"WrongPassword": {
			reason: "the password is not that of the user",
			change: func(p *distributed.PostgresTarget) { p.Password = wrongPassword }, want: finding.AuthenticationFailed,
		},
		"WrongUser": {
			reason: "Postgres tells no difference, nor do we", change: func(p *distributed.PostgresTarget) { p.Username = "nobody" }, want: finding.AuthenticationFailed,
		},
		"NoDatabase": {reason: "Chroma does not create it", change: func(p *distributed.PostgresTarget) { p.Database = "absent" }, want: finding.DatabaseNotFound},
		"NoPermission": {
			reason: "the user may not connect to the database", change: func(p *distributed.PostgresTarget) { p.Database = "closed" }, want: finding.AccessDenied,
		},
		"NoRightToRead": {
			reason: "the migration could not read its table either",
			change: func(p *distributed.PostgresTarget) { p.Database = "unreadable" }, want: finding.AccessDenied,
		},
		"StrangeTable": {
			reason: "a table that is not Atlas's stops the migration", change: func(p *distributed.PostgresTarget) { p.Database = "strange" }, want: finding.Unreachable,
		},
		"ClosedPort": {reason: "nothing listens", change: func(p *distributed.PostgresTarget) { p.Host, p.Port = closedPort(t) }, want: finding.Unreachable},
		"NoName":     {reason: "the name does not exist", change: func(p *distributed.PostgresTarget) { p.Host = "absent.test" }, want: finding.Unreachable},
		"Name":       {reason: "a full name", change: func(p *distributed.PostgresTarget) { p.Host = "db.example.test" }, want: finding.CheckPassed},
		"Service": {
			reason: "the Service of the Chroma's namespace, and not that of the function's",
			change: func(p *distributed.PostgresTarget) { p.Host = "postgres" }, want: finding.CheckPassed,
		},
		"OtherService": {
			reason: "a Service of another namespace", change: func(p *distributed.PostgresTarget) { p.Host = "postgres.databases" }, want: finding.CheckPassed,
		},
		"NotOurService": {
			reason: "one of the function's namespace is not found", change: func(p *distributed.PostgresTarget) { p.Host = "private" }, want: finding.Unreachable,
		},
		"TLS": {
			reason: "require has no look at the certificate",
			change: func(p *distributed.PostgresTarget) { p.SSLMode = "require" }, untrusted: true, want: finding.CheckPassed,
		},
		"VerifyCA": {
			reason: "the authority is trusted, and the name does not count",
			change: func(p *distributed.PostgresTarget) { p.SSLMode, p.Host = "verify-ca", "db.example.test" }, want: finding.CheckPassed,
		},
		"VerifyFull": {
			reason: "the authority is trusted, and the name is right",
			change: func(p *distributed.PostgresTarget) { p.SSLMode = "verify-full" }, want: finding.CheckPassed,
		},
		"WrongName": {
			reason: "the certificate is for another name",
			change: func(p *distributed.PostgresTarget) { p.SSLMode, p.Host = "verify-full", "db.example.test" }, want: finding.TLSFailed,
		},
		"UntrustedCA": {
			reason: "the authority is not trusted", change: func(p *distributed.PostgresTarget) { p.SSLMode = "verify-ca" }, untrusted: true, want: finding.TLSFailed,
		},
		"UntrustedFull": {
			reason: "the authority is not trusted", change: func(p *distributed.PostgresTarget) { p.SSLMode = "verify-full" }, untrusted: true, want: finding.TLSFailed,
		},
		"TLSWanted": {
			reason: "Postgres lets nobody in without TLS", change: func(p *distributed.PostgresTarget) { p.Database = "secured" }, want: finding.AuthenticationFailed,
		},
		"TLSGiven": {
			reason: "and everybody with it", change: func(p *distributed.PostgresTarget) { p.Database, p.SSLMode = "secured", "require" }, want: finding.CheckPassed,
		},
		"Allow": {
			reason: "TLS comes second",
			change: func(p *distributed.PostgresTarget) { p.Database, p.SSLMode = "secured", "allow" }, untrusted: true, want: finding.CheckPassed,
		},
		"Prefer": {
			reason: "TLS comes first",
			change: func(p *distributed.PostgresTarget) { p.Database, p.SSLMode = "secured", "prefer" }, untrusted: true, want: finding.CheckPassed,
		},
		"NotPostgres": {
			reason: "a server that speaks something else", change: func(p *distributed.PostgresTarget) { p.Host, p.Port = listen(t, talk) }, want: finding.Unreachable,
		},
		"PrivateCA": {reason: "the caSecret has the authority", change: func(p *distributed.PostgresTarget) {
			p.SSLMode, p.CA = "verify-full", other.text()+trusted.text()
		}, untrusted: true, want: finding.CheckPassed},
		"OtherCA": {reason: "the caSecret replaces the public authorities", change: func(p *distributed.PostgresTarget) {
			p.SSLMode, p.CA = "verify-ca", other.text()
		}, want: finding.TLSFailed},
		"NotPostgresTLS": {reason: "nor does it speak TLS", change: func(p *distributed.PostgresTarget) {
			p.Host, p.Port = listen(t, talk)
			p.SSLMode = "verify-full"
		}, want: finding.TLSFailed},
		"Banner": {
			reason: "what a server says of itself is not told",
			change: func(p *distributed.PostgresTarget) { p.Host, p.Port = listen(t, refuse("XX000")) }, want: finding.Unreachable,
		},
		"Refusal": {
			reason: "nor what it says of its refusal",
			change: func(p *distributed.PostgresTarget) { p.Host, p.Port = listen(t, refuse("28P01")) }, want: finding.AuthenticationFailed,
		},
		"Endless": {
			reason: "a message of 2 GiB is not waited for",
			change: func(p *distributed.PostgresTarget) { p.Host, p.Port = listen(t, endless) }, want: finding.Unreachable,
		},
	}
	zone := map[string]string{
		"db.example.test":                                "127.0.0.1",
		"postgres.tenant.svc.cluster.test":               "127.0.0.1",
		"postgres.crossplane-system.svc.cluster.test":    "127.0.0.2",
		"private.crossplane-system.svc.cluster.test":     "127.0.0.1",
		"postgres.databases.svc.cluster.test":            "127.0.0.1",
		"postgres.databases.tenant.svc.cluster.test.bad": "127.0.0.2",
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			checker := newChecker(t, zone, func(environment *checks.Environment, _ *checks.Limits) {
				environment.Roots = trusted.pool()
				if tc.untrusted {
					environment.Roots = other.pool()
				}
			})
			target := distributed.PostgresTarget{Host: "127.0.0.1", Port: server.port, Database: "sysdb", SSLMode: "disable", Username: username, Password: password}
			if tc.change != nil {
				tc.change(&target)
			}
			got := ask(t, checker, Question{Namespace: "tenant", Targets: distributed.Targets{Postgres: &target}, Settings: loopback()})
			if got.Postgres.Reason != tc.want || got.Revision != tc.revision {
				t.Errorf("\n%s\nCheck(...): want %s and revision %q, got %+v", tc.reason, tc.want, tc.revision, got)
			}
			if _, database, _ := strings.Cut(got.Database, "/"); tc.want == finding.CheckPassed && database != target.Database {
				t.Errorf("\n%s\nCheck(...): want the identity of %s, got %q", tc.reason, target.Database, got.Database)
			}
			if !got.ObjectStorage.None() {
				t.Errorf("\n%s\nCheck(...): nobody asked for the bucket: %+v", tc.reason, got)
			}
		})
	}

	t.Run("Identity", func(t *testing.T) {
		identity := func(host, database string) string {
			target := distributed.PostgresTarget{Host: host, Port: server.port, Database: database, SSLMode: "disable", Username: username, Password: password}
			return ask(t, newChecker(t, zone, nil), Question{Targets: distributed.Targets{Postgres: &target}, Settings: loopback()}).Database
		}
		system := string(server.exec(t, "postgres", "SELECT system_identifier FROM pg_control_system()")[0].Rows[0][0])
		for host, database := range map[string]string{"127.0.0.1": "sysdb", "db.example.test": "sysdb", "postgres.databases": "migrated"} {
			if want, got := system+"/"+database, identity(host, database); got != want {
				t.Errorf("%s at %s: want %s, got %s", database, host, want, got)
			}
		}
	})
	t.Run("Environment", func(t *testing.T) {
		for name, value := range map[string]string{
			"PGHOST": "127.0.0.9", "PGUSER": "nobody", "PGPASSWORD": wrongPassword, "PGSSLMODE": "verify-full", "PGDATABASE": "absent", "PGOPTIONS": "-c nonsense=1",
		} {
			t.Setenv(name, value)
		}
		target := distributed.PostgresTarget{Host: "127.0.0.1", Port: server.port, Database: "sysdb", SSLMode: "disable", Username: username, Password: password}
		got := ask(t, newChecker(t, zone, nil), Question{Targets: distributed.Targets{Postgres: &target}, Settings: loopback()})
		if got.Postgres.Reason != finding.CheckPassed {
			t.Errorf("the variables of libpq change nothing, got %+v", got.Postgres)
		}
	})
	// These tests share the server, because creating one takes longer than they do.
	for name, test := range map[string]func(*testing.T, postgresServer){
		"Catalog":                          testCatalog,
		"StandingBacklog":                  testStandingBacklog,
		"LostFilesAmongManyCollections":    testLostFilesAmongManyCollections,
		"FirstMigrationNeedsEmptyDatabase": testFirstMigrationNeedsEmptyDatabase,
	} {
		t.Run(name, func(t *testing.T) {
			defer server.recreateSysDB(t)
			test(t, server)
		})
	}
	t.Run("NoTLS", func(t *testing.T) {
		server.exec(t, "postgres", "ALTER SYSTEM SET ssl = off")
		server.exec(t, "postgres", "SELECT pg_reload_conf()")
		for deadline := time.Now().Add(30 * time.Second); string(server.exec(t, "postgres", "SHOW ssl")[0].Rows[0][0]) != "off"; {
			if time.Now().After(deadline) {
				t.Fatal("PostgreSQL does not read its settings")
			}
			time.Sleep(20 * time.Millisecond)
		}
		for mode, want := range map[string]finding.Reason{"require": finding.TLSFailed, "prefer": finding.CheckPassed, "allow": finding.CheckPassed} {
			target := distributed.PostgresTarget{Host: "127.0.0.1", Port: server.port, Database: "sysdb", SSLMode: mode, Username: username, Password: password}
			got := ask(t, newChecker(t, zone, nil), Question{Targets: distributed.Targets{Postgres: &target}, Settings: loopback()})
			if got.Postgres.Reason != want {
				t.Errorf("this Postgres has no TLS, want %s with %s, got %+v", want, mode, got.Postgres)
			}
		}
	})
}

// TestPostgresSilent: a port that accepts and says nothing holds up no call. The answer comes with a later one.
func TestPostgresSilent(t *testing.T) {
	skip.Below(t, level.Merge)
	checker := newChecker(t, nil, func(_ *checks.Environment, limits *checks.Limits) {
		limits.Patience, limits.Bound = 50*time.Millisecond, 3*time.Second
	})
	for name, sslMode := range map[string]string{"Plain": "disable", "TLS": "require"} {
		t.Run(name, func(t *testing.T) {
			host, port := listen(t, silent(t))
			question := Question{Settings: loopback(), Targets: distributed.Targets{Postgres: &distributed.PostgresTarget{
				Host: host, Port: port, Database: "sysdb", SSLMode: sslMode, Username: username, Password: password,
			}}}
			if got := ask(t, checker, question); !got.Postgres.None() {
				t.Errorf("the first call has no answer, got %+v", got.Postgres)
			}
			ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
			defer cancel()
			got := ask(t, checker, question)
			for got.Postgres.None() && ctx.Err() == nil {
				got = ask(t, checker, question)
			}
			if got.Postgres.Reason != finding.Timeout {
				t.Errorf("a later one has it, got %+v", got.Postgres)
			}
		})
	}
}

// TestRefusedHosts: what must not be connected to is not connected to, whatever the name is.
func TestRefusedHosts(t *testing.T) {
	var connections atomic.Int32
	_, port := listen(t, func(conn net.Conn) {
		connections.Add(1)
		_ = conn.Close()
	})
	zone := map[string]string{"loop.example.test": "127.0.0.1", "metadata.google.internal": "169.254.169.254", "db.tenant.svc.cluster.test": "127.0.0.1"}
	cases := map[string]struct {
		reason          string
		host            string
		allowed, denied []string
		want            finding.Reason
	}{
		"Loopback":     {reason: "refused by default", host: "127.0.0.1", want: finding.HostNotAllowed},
		"Localhost":    {reason: "the hosts file of this process is not that of Chroma's Pods", host: "localhost", want: finding.Unreachable},
		"Name":         {reason: "and after DNS", host: "loop.example.test", want: finding.HostNotAllowed},
		"Service":      {reason: "and after the search domains", host: "db", want: finding.HostNotAllowed},
		"Metadata":     {reason: "by address", host: "169.254.169.254", want: finding.HostNotAllowed},
		"MetadataName": {reason: "by name", host: "metadata.google.internal", want: finding.HostNotAllowed},
		"OtherAllowed": {
			reason: "an entry opens what it names, and no more",
			host:   "loop.example.test", allowed: []string{"db.example.test", "169.254.0.0/16"}, want: finding.HostNotAllowed,
		},
		"Denied": {
			reason: "what is denied stays so", host: "127.0.0.1", allowed: []string{"127.0.0.1"}, denied: []string{"127.0.0.0/8"}, want: finding.HostNotAllowed,
		},
		"DeniedName": {
			reason: "by name too", host: "loop.example.test", allowed: []string{"127.0.0.1"}, denied: []string{"*.example.test"}, want: finding.HostNotAllowed,
		},
		"DeniedCandidate": {
			reason: "by its full name too", host: "db", allowed: []string{"127.0.0.1"}, denied: []string{"*.tenant.svc.cluster.test"}, want: finding.HostNotAllowed,
		},
		"BadEntry": {
			reason: "while it is not known what is denied, nothing is connected to",
			host:   "127.0.0.1", allowed: []string{"127.0.0.1"}, denied: []string{"10.0.0.0/99"}, want: finding.HostNotAllowed,
		},
	}
	for name, tc := range cases {
		t.Run(name, func(t *testing.T) {
			target := distributed.PostgresTarget{Host: tc.host, Port: port, Database: "sysdb", SSLMode: "disable", Username: username, Password: password}
			question := Question{Namespace: "tenant", Targets: distributed.Targets{Postgres: &target}}
			question.Settings.HostsAllowed, question.Settings.HostsDenied = tc.allowed, tc.denied
			if got := ask(t, newChecker(t, zone, nil), question); got.Postgres.Reason != tc.want {
				t.Errorf("\n%s\nCheck(...): want %s, got %+v", tc.reason, tc.want, got.Postgres)
			}
		})
	}
	if got := connections.Load(); got != 0 {
		t.Errorf("there were %d connections", got)
	}
	allowed := distributed.PostgresTarget{Host: "loop.example.test", Port: port, Database: "sysdb", SSLMode: "disable", Username: username, Password: password}
	question := Question{Namespace: "tenant", Targets: distributed.Targets{Postgres: &allowed}}
	question.Settings.HostsAllowed = []string{"*.example.test"}
	if got := ask(t, newChecker(t, zone, nil), question); got.Postgres.Reason != finding.Unreachable || connections.Load() != 1 {
		t.Errorf("an entry opens it, got %+v and %d connections", got.Postgres, connections.Load())
	}
}

// talk as another protocol would, and end.
func talk(conn net.Conn) {
	_, _ = io.WriteString(conn, "220 "+banner+" ESMTP "+password+"\r\n")
	_ = conn.Close()
}

// refuse every connection as Postgres would, with a text.
func refuse(state string) func(net.Conn) {
	return func(conn net.Conn) {
		readStartup(conn)
		fields := "SFATAL\x00VFATAL\x00C" + state + "\x00M" + banner + " " + password + "\x00\x00"
		_, _ = conn.Write(message('E', len(fields), fields))
		_ = conn.Close()
	}
}

// endless announces a message as large as can be, and goes on sending.
func endless(conn net.Conn) {
	readStartup(conn)
	_, _ = conn.Write(message('E', 1<<31-10, ""))
	part := make([]byte, 1<<16)
	for {
		if _, err := conn.Write(part); err != nil {
			return
		}
	}
}

func message(kind byte, size int, body string) []byte {
	return append(binary.BigEndian.AppendUint32([]byte{kind}, uint32(size+4)), body...)
}

// readStartup message of a client.
func readStartup(conn net.Conn) {
	header := make([]byte, 4)
	if _, err := io.ReadFull(conn, header); err != nil {
		return
	}
	_, _ = io.CopyN(io.Discard, conn, int64(binary.BigEndian.Uint32(header)-4))
}
