package checks

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/netip"
	"strings"
	"syscall"

	"github.com/function-chroma/function-chroma/internal/hosts"
)

// A dialer connects only to hosts that the policy allows. It checks the address right before it connects, so that a name that
// resolves to another address the second time does not help.
type dialer struct {
	policy    hosts.Policy
	resolver  *net.Resolver
	search    []string
	namespace string
	// bucket that the SDK for S3 puts in front of the host. A rule that denies the host denies both names. A rule that allows
	// the host allows no name below it.
	bucket string
}

// DialContext connects to a host and port over TCP.
func (d dialer) DialContext(ctx context.Context, _, address string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, fmt.Errorf("cannot read the address: %w", err)
	}
	for _, candidate := range candidates(host, d.namespace, d.search) {
		names := []string{host, candidate}
		if refusal := d.policy.Name(append(names, strings.TrimPrefix(host, d.bucket+"."))...); refusal != nil {
			return nil, refusal
		}
		netDialer := net.Dialer{Resolver: d.resolver, ControlContext: d.control(names)}
		var conn net.Conn
		if conn, err = netDialer.DialContext(ctx, "tcp", net.JoinHostPort(candidate, port)); err == nil {
			return &boundedConn{Conn: conn, reader: io.LimitReader(conn, maxAnswer)}, nil
		}
		if !notFound(err) {
			break
		}
	}
	return nil, fmt.Errorf("cannot connect: %w", err)
}

// control is called with each address that is about to be connected to.
func (d dialer) control(names []string) func(context.Context, string, string, syscall.RawConn) error {
	return func(_ context.Context, _, address string, _ syscall.RawConn) error {
		parsed, err := netip.ParseAddrPort(address)
		if err != nil {
			return fmt.Errorf("cannot read the address: %w", err)
		}
		return d.policy.Address(parsed.Addr(), names...)
	}
}

// found tells whether a host has an address.
func (d dialer) found(ctx context.Context, host string) bool {
	for _, candidate := range candidates(host, d.namespace, d.search) {
		if _, err := d.resolver.LookupNetIP(ctx, "ip", candidate); !notFound(err) {
			return err == nil
		}
	}
	return false
}

// notFound says whether a name does not exist, rather than that DNS failed.
func notFound(err error) bool {
	var dns *net.DNSError
	return errors.As(err, &dns) && dns.IsNotFound
}

// maxAnswer limits what a host can send. Postgres and S3 need less.
const maxAnswer = 1 << 20

// A boundedConn ends after maxAnswer bytes.
type boundedConn struct {
	net.Conn

	reader io.Reader
}

// Read from the connection.
func (c *boundedConn) Read(p []byte) (int, error) { return c.reader.Read(p) } //nolint:wrapcheck // It is a Conn.
