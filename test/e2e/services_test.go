//go:build e2e && linux

package e2e

import (
	"bytes"
	"context"
	"net/http"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/aws/aws-sdk-go-v2/aws"
	"github.com/aws/aws-sdk-go-v2/credentials"
	"github.com/aws/aws-sdk-go-v2/service/s3"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/test/e2e/cluster"
	"github.com/function-chroma/function-chroma/test/support/skip"
)

// The services that a distributed Chroma needs, with their credentials.
const (
	postgresHost     = cluster.Address
	postgresPort     = 5432
	postgresPassword = "Pg.s3cret~9f1c"
	storeKey         = "AKIACHROMA"
	storeSecret      = "S3.s3cret~77aa"
	bucket           = "chroma-storage"
	storeEndpoint    = "http://" + cluster.Address + ":7070"
)

// inside runs a command on the node, and waits until it ends.
func (s *scene) inside(input string, arguments ...string) string {
	s.Helper()
	cmd := s.node.Inside(s.Context(), arguments[0], arguments[1:]...)
	cmd.Stdin = strings.NewReader(input)
	output, err := cmd.CombinedOutput()
	if err != nil {
		s.Fatalf("cannot run %s on the node: %v: %s", strings.Join(arguments, " "), err, output)
	}
	return string(output)
}

// start a process on the node, or on this machine if the cluster is your own. It ends with the test, or when the test calls the returned
// function.
func (s *scene) start(arguments ...string) (stop func()) {
	s.Helper()
	ctx, cancel := context.WithCancel(context.WithoutCancel(s.Context()))
	command := exec.CommandContext
	if s.node != nil {
		command = s.node.Inside
	}
	cmd := command(ctx, arguments[0], arguments[1:]...)
	output := &bytes.Buffer{}
	cmd.Stdout, cmd.Stderr = output, output
	if err := cmd.Start(); err != nil {
		cancel()
		s.Fatalf("cannot start %s: %v", arguments[0], err)
	}
	ended := false
	stop = func() {
		if ended {
			return
		}
		ended = true
		cancel()
		_ = cmd.Wait() // It was killed.
		if s.needsLogs() {
			s.Logf("the output of %s:\n%s", filepath.Base(arguments[0]), output)
		}
	}
	s.Cleanup(stop)
	return stop
}

// startPostgres on the node's address, with a user and a database. Its files are in /run of the node.
func (s *scene) startPostgres() (stop func()) {
	s.Helper()
	binaries, as, folder := s.postgres()
	s.inside("", "install", "-d", "-o", "postgres", folder)
	s.inside(postgresPassword, append(as, "sh", "-c", "umask 077 && cat >"+folder+"/password")...)
	s.inside("", append(as, filepath.Join(binaries, "initdb"), "--pgdata="+folder+"/data", "--username=postgres",
		"--auth=scram-sha-256", "--pwfile="+folder+"/password", "--encoding=UTF8", "--locale=C", "--no-sync")...)
	s.inside("host sysdb,postgres all 0.0.0.0/0 scram-sha-256\n", append(as, "sh", "-c", "cat >>"+folder+"/data/pg_hba.conf")...)
	stop = s.runPostgres()
	for _, statement := range []string{"CREATE ROLE chroma LOGIN PASSWORD '" + postgresPassword + "'", "CREATE DATABASE sysdb OWNER chroma"} {
		if _, err := s.query("postgres", statement); err != nil {
			s.Fatalf("cannot prepare PostgreSQL: %v", err)
		}
	}
	return stop
}

// postgres returns the folder of its programs, the command that runs one as its user, and the folder of its files.
func (s *scene) postgres() (binaries string, as []string, folder string) {
	s.Helper()
	found, err := filepath.Glob("/usr/lib/postgresql/*/bin/initdb")
	if err != nil || len(found) == 0 {
		skip.CannotRunf(s, "PostgreSQL is missing: install Debian's package postgresql")
	}
	binaries = filepath.Dir(found[len(found)-1])
	// In its own IPC namespace, the kernel removes its shared memory when it ends.
	as = []string{"unshare", "--ipc", "setpriv", "--reuid=postgres", "--regid=postgres", "--clear-groups", "--pdeathsig=KILL"}
	folder = "/run/" + s.namespace + "-postgres"
	return binaries, as, folder
}

// runPostgres with the files that startPostgres has created.
func (s *scene) runPostgres() (stop func()) {
	s.Helper()
	binaries, as, folder := s.postgres()
	// Postgres does not start while the process in its lock file exists, even if it was killed.
	s.inside("", "sh", "-c", `while kill -0 "$(head -n1 "$0")"; do sleep 0.1; done 2>/dev/null`, folder+"/data/postmaster.pid")
	stop = s.start(append(as, filepath.Join(binaries, "postgres"), "-D", folder+"/data", "-c", "listen_addresses="+cluster.Address,
		"-c", "port="+strconv.Itoa(postgresPort), "-c", "unix_socket_directories=", "-c", "fsync=off")...)
	s.waitState("PostgreSQL", time.Minute, func() (string, bool) {
		_, err := s.query("postgres", "SELECT 1")
		if err != nil {
			return err.Error(), false
		}
		return "", true
	})
	return stop
}

// query PostgreSQL as its administrator.
func (s *scene) query(database, statement string) ([]string, error) {
	config, err := pgconn.ParseConfig("postgres://postgres@" + cluster.Address + "/" + database + "?sslmode=disable")
	if err != nil {
		return nil, err
	}
	config.Password, config.DialFunc = postgresPassword, s.node.DialContext
	connection, err := pgconn.ConnectConfig(s.Context(), config)
	if err != nil {
		return nil, err
	}
	defer connection.Close(s.Context())
	results, err := connection.Exec(s.Context(), statement).ReadAll()
	if err != nil {
		return nil, err
	}
	var out []string
	for _, row := range results[len(results)-1].Rows {
		out = append(out, string(row[0]))
	}
	return out, nil
}

// startStore starts an S3 server on the node's address. A restarted server still has its files.
func (s *scene) startStore() (stop func()) {
	s.Helper()
	return s.startStoreAt("store", strings.TrimPrefix(storeEndpoint, "http://"))
}

func (s *scene) startStoreAt(name, address string) (stop func()) {
	s.Helper()
	binary := filepath.Join(s.binaries, "versitygw")
	if _, err := exec.LookPath(binary); err != nil {
		s.Fatalf("cannot start the S3 server: %v", err)
	}
	folder := "/run/" + s.namespace + "-" + name
	s.inside("", "mkdir", "-p", folder+"/buckets", folder+"/sidecar", folder+"/iam")
	stop = s.start(binary, "--port", address, "--access", storeKey, "--secret", storeSecret,
		"--iam-dir", folder+"/iam", "--health", "/health", "--quiet", "posix", "--sidecar", folder+"/sidecar", folder+"/buckets")
	s.waitState("S3 server", time.Minute, func() (string, bool) {
		connection, err := s.node.DialContext(s.Context(), "tcp", address)
		if err != nil {
			return err.Error(), false
		}
		return "", connection.Close() == nil
	})
	return stop
}

func (s *scene) makeBucket() {
	s.Helper()
	endpoint := storeEndpoint
	client := s3.New(s3.Options{
		Region: "us-east-1", BaseEndpoint: &endpoint, UsePathStyle: true, HTTPClient: &http.Client{Transport: s.node.Transport()},
		Credentials: credentials.NewStaticCredentialsProvider(storeKey, storeSecret, ""),
	})
	if _, err := client.CreateBucket(s.Context(), &s3.CreateBucketInput{Bucket: aws.String(bucket)}); err != nil {
		s.Fatalf("cannot create the bucket %s: %v", bucket, err)
	}
}
