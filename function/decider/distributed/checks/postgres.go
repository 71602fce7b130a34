package checks

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"net/url"
	"regexp"
	"strconv"
	"sync/atomic"

	"github.com/jackc/pgx/v5/pgconn"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// The migration tool's own record. Atlas, run without a schema in its URL, keeps the table in a schema of the same name,
// with one row of its own whose version begins with a dot. Chroma's versions are times of 14 digits.
const (
	// hasRevisions asks first, since a query of an absent table would leave an error in the log of Postgres each time.
	hasRevisions = `SELECT 1 WHERE to_regclass('atlas_schema_revisions.atlas_schema_revisions') IS NOT NULL`

	latestRevision = `SELECT version FROM atlas_schema_revisions.atlas_schema_revisions ` +
		`WHERE version ~ '^[0-9]{14}$' ORDER BY version COLLATE "C" DESC LIMIT 1`
)

// identity of a database. It does not depend on the address.
const identity = `SELECT system_identifier || '/' || current_database() FROM pg_control_system()`

// revisionPattern is a time.
var revisionPattern = regexp.MustCompile(`^[0-9]{14}$`)

// identityPattern allows only the names that the API allows, because any server can answer.
var identityPattern = regexp.MustCompile(`^[0-9]{1,20}/[A-Za-z0-9_][A-Za-z0-9_.~-]{0,62}$`)

// checkPostgres as the sysdb and its migration use it, and read the latest revision.
func (c *Checker) checkPostgres(ctx context.Context, through dialer, target distributed.PostgresTarget) answer {
	attempt := &attempt{target: target}
	given, err := c.askPostgres(ctx, through, attempt)
	given.found = finding.First(given.found, finding.New(finding.CheckPassed, nil))
	if err != nil {
		given.found = attempt.failure(err)
	}
	given.found = given.found.With(finding.Facts{
		"service": "Postgres at " + net.JoinHostPort(target.Host, strconv.Itoa(int(target.Port))), "database": target.Database,
	})
	return given
}

func (c *Checker) askPostgres(ctx context.Context, through dialer, attempt *attempt) (given answer, err error) {
	config, err := c.postgresConfig(attempt, through)
	if err != nil {
		return given, err
	}
	conn, err := pgconn.ConnectConfig(ctx, config)
	if err != nil {
		return given, fmt.Errorf("cannot connect: %w", err)
	}
	defer conn.Close(ctx)
	given.revision, err = readRevision(ctx, conn)
	if err != nil {
		return given, err
	}
	given.database = readIdentity(ctx, conn)
	if given.revision == "" {
		given.found = foreignFinding(ctx, conn)
	}
	return given, nil
}

// readIdentity returns the identity. Empty: it is unknown. Some databases that are compatible with Postgres lack this function.
func readIdentity(ctx context.Context, conn *pgconn.PgConn) string {
	found, err := rows(ctx, conn, identity)
	if err != nil || len(found) != 1 || len(found[0]) != 1 || !identityPattern.Match(found[0][0]) {
		return ""
	}
	return string(found[0][0])
}

// An attempt to connect, and how far it came.
type attempt struct {
	target distributed.PostgresTarget
	// connected is written from a goroutine of pgx's own too, when it cancels what runs out of time.
	connected, secure atomic.Bool
}

// postgresConfig of a connection with the sslMode, as the sysdb and its migration understand it. The target takes precedence over
// the variables of libpq in the environment of this process.
func (c *Checker) postgresConfig(attempt *attempt, through dialer) (*pgconn.Config, error) {
	target := attempt.target
	address := url.URL{
		Scheme: "postgres", User: url.UserPassword(target.Username, target.Password), Host: net.JoinHostPort(target.Host, strconv.Itoa(int(target.Port))),
		Path: target.Database, RawQuery: url.Values{"sslmode": {target.SSLMode}, "target_session_attrs": {"any"}}.Encode(),
	}
	config, err := pgconn.ParseConfig(address.String())
	if err != nil {
		return nil, fmt.Errorf("cannot make the settings of a connection: %w", err)
	}
	roots := c.environment.Roots
	if target.CA != "" {
		roots = x509.NewCertPool()
		roots.AppendCertsFromPEM([]byte(target.CA))
	}
	for _, secured := range append(config.Fallbacks, &pgconn.FallbackConfig{TLSConfig: config.TLSConfig}) {
		if secured.TLSConfig != nil {
			secured.TLSConfig.RootCAs = roots
		}
	}
	config.RuntimeParams = map[string]string{"application_name": "function-chroma"}
	config.MaxProtocolMessageBodyLen = maxAnswer
	// The dialer resolves, since it looks at what a name resolves to.
	config.LookupFunc = func(_ context.Context, host string) ([]string, error) { return []string{host}, nil }
	config.DialFunc = func(ctx context.Context, network, address string) (net.Conn, error) {
		conn, err := through.DialContext(ctx, network, address)
		if err == nil {
			attempt.connected.Store(true)
		}
		return conn, err
	}
	config.AfterNetConnect = func(ctx context.Context, _ *pgconn.Config, conn net.Conn) (net.Conn, error) {
		if secured, ok := conn.(*tls.Conn); ok {
			if err := secured.HandshakeContext(ctx); err != nil {
				return conn, fmt.Errorf("cannot secure the connection: %w", err)
			}
		}
		attempt.secure.Store(true)
		return conn, nil
	}
	return config, nil
}

// readRevision is empty where nothing was migrated yet.
func readRevision(ctx context.Context, conn *pgconn.PgConn) (string, error) {
	there, err := rows(ctx, conn, hasRevisions)
	if err != nil || len(there) == 0 {
		return "", err
	}
	latest, err := rows(ctx, conn, latestRevision)
	if err != nil || len(latest) == 0 {
		return "", err
	}
	// A condition shows the revision, and any server can answer here.
	if len(latest[0]) != 1 || !revisionPattern.Match(latest[0][0]) {
		return "", errors.New("cannot read the revisions: not a revision")
	}
	return string(latest[0][0]), nil
}

// rows of one statement.
func rows(ctx context.Context, conn *pgconn.PgConn, statement string) ([][][]byte, error) {
	results, err := conn.Exec(ctx, statement).ReadAll()
	switch {
	case err != nil:
		return nil, fmt.Errorf("cannot query Postgres: %w", err)
	case len(results) != 1:
		return nil, errors.New("cannot query Postgres: not one result")
	}
	return results[0].Rows, nil
}

func sqlState(err error) string {
	if postgres, ok := errors.AsType[*pgconn.PgError](err); ok {
		return postgres.Code
	}
	return ""
}

// failure of an attempt.
func (a *attempt) failure(err error) finding.Finding {
	if found := finding.First(a.refusal(sqlState(err)), connectionFailure(err)); !found.None() {
		return found
	}
	switch {
	case sqlState(err) != "":
		return failed(finding.Unreachable, "It reports an error of its own. Its log has more.")
	case !a.connected.Load():
		return failed(finding.Unreachable, "Nothing accepts the connection.")
	case !a.secure.Load():
		return failed(finding.TLSFailed, "It does not support TLS, which sslMode "+a.target.SSLMode+" needs.")
	}
	return failed(finding.Unreachable, "It does not answer like Postgres.")
}

// refusal by Postgres itself, by its SQLSTATE.
func (a *attempt) refusal(state string) finding.Finding {
	switch state {
	case "28P01": // invalid_password
		return failed(finding.AuthenticationFailed, "The user name or the password is wrong.")
	case "28000": // invalid_authorization_specification
		return failed(finding.AuthenticationFailed, "It does not let this user connect from here with sslMode "+a.target.SSLMode+", whatever the password is.")
	case "3D000": // invalid_catalog_name
		return failed(finding.DatabaseNotFound, "")
	case "42501": // insufficient_privilege
		return failed(finding.AccessDenied, "The user needs the database "+a.target.Database+" and the table of its migrations.")
	case "53300": // too_many_connections
		return failed(finding.Unreachable, "It accepts no more connections.")
	case "57P03": // cannot_connect_now
		return failed(finding.Unreachable, "It is starting or stopping.")
	}
	return finding.Finding{}
}
