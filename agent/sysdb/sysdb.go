// Package sysdb reads the Postgres database of a distributed Chroma, for what its API cannot list.
package sysdb

import (
	"context"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"time"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/retry"
	"github.com/function-chroma/function-chroma/internal/trust"
)

const fieldPostgresCA = "spec.distributed.postgres.caSecret"

// ConnectTimeout is for a network that refuses a new Pod until it has applied the NetworkPolicies to it.
const ConnectTimeout = 10 * time.Second

// Query returns the rows of one statement.
func Query(ctx context.Context, postgres, statement string) ([][][]byte, error) {
	config, err := postgresConfig(postgres)
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, time.Minute)
	defer cancel()
	var connection *pgconn.PgConn
	err = retry.Policy{Timeout: ConnectTimeout, Pause: time.Second}.Do(ctx, func() (transient bool, err error) {
		connection, err = pgconn.ConnectConfig(ctx, config)
		_, transient = errors.AsType[net.Error](err)
		return transient, err //nolint:wrapcheck // It is replaced below.
	})
	if err != nil {
		return nil, connectionFailure(config.Host, err)
	}
	defer connection.Close(ctx)
	result := connection.ExecParams(ctx, statement, nil, nil, nil, nil).Read()
	return result.Rows, result.Err
}

// postgresConfig trusts the private authority, or else the public ones, which the image lacks.
func postgresConfig(url string) (*pgconn.Config, error) {
	config, err := pgconn.ParseConfig(url)
	switch {
	case err != nil && os.Getenv(arguments.VariablePostgresCA) != "":
		return nil, errors.New("the Secret in " + fieldPostgresCA + " does not exist, or has no valid ca.crt")
	case err != nil || url == "":
		return nil, errors.New("--postgres is no URL of a database")
	}
	config.User = os.Getenv(arguments.VariablePostgresUser)
	config.Password = os.Getenv(arguments.VariablePostgresPassword)
	if secured := config.TLSConfig; secured != nil && secured.RootCAs == nil {
		public, err := trust.Config(nil, nil)
		if err != nil {
			return nil, err
		}
		secured.RootCAs = public.RootCAs
	}
	return config, nil
}

// connectionFailure replaces an error of pgconn, whose text has the user.
func connectionFailure(host string, err error) error {
	if refusal, ok := errors.AsType[*pgconn.PgError](err); ok {
		return fmt.Errorf("the login to Postgres fails with SQLSTATE %s", refusal.Code)
	}
	switch {
	case errors.As(err, new(x509.UnknownAuthorityError)):
		return fmt.Errorf("the certificate of Postgres at %s has an unknown authority: set %s", host, fieldPostgresCA)
	case errors.As(err, new(x509.HostnameError)):
		return fmt.Errorf("the certificate of Postgres at %s is for another name", host)
	case errors.As(err, new(x509.CertificateInvalidError)):
		return fmt.Errorf("the certificate of Postgres at %s is not valid, and may have expired", host)
	}
	return fmt.Errorf("cannot connect to Postgres at %s", host)
}

// Tenants returns the names of all tenants.
func Tenants(ctx context.Context, postgres string) (names []string, err error) {
	rows, err := Query(ctx, postgres, `SELECT id FROM tenants WHERE is_deleted IS NOT TRUE`)
	for _, row := range rows {
		names = append(names, string(row[0]))
	}
	return names, err
}
