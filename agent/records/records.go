// Package records has what export, import and copy share: their connection to a Chroma, and their log.
package records

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"time"

	"github.com/function-chroma/function-chroma/agent/proxy"
	"github.com/function-chroma/function-chroma/internal/arguments"
	tokens "github.com/function-chroma/function-chroma/internal/token"
	"github.com/function-chroma/function-chroma/internal/transfer"
	"github.com/function-chroma/function-chroma/internal/transfer/chromaapi"
	"github.com/function-chroma/function-chroma/internal/trust"
)

// Connector has the flags of each command that uses the API of a Chroma.
type Connector struct {
	RetryTimeout time.Duration `default:"5m" help:"How long to wait for a server that does not answer." name:"patience"`
}

// Connect to a Chroma with the token and the certificate in its folders.
func (c Connector) Connect(to arguments.Chroma, config chromaapi.Config) (*chromaapi.Server, error) {
	if to.Server == "" {
		return nil, errors.New("the URL of a server is missing")
	}
	config.URL, config.RetryTimeout, config.FirstContact = to.Server, c.RetryTimeout, c.RetryTimeout
	config.Waiting = func(cause error) { fmt.Fprintf(os.Stderr, "waiting for %s: %v\n", to.Server, cause) }
	if to.Tokens != "" {
		files, err := proxy.ReadSecret(to.Tokens)
		client, found := tokens.Administrator(tokens.Clients(files, nil))
		if !found {
			return nil, errors.Join(fmt.Errorf("the Secret with the tokens for %s does not exist, or has none", to.Server), err)
		}
		config.Token = client.Token
	}
	var pem [2][]byte
	for i, name := range []string{"tls.crt", "ca.crt"} {
		var err error
		if to.Certificate != "" {
			pem[i], err = os.ReadFile(filepath.Join(to.Certificate, name))
		}
		if err != nil && !errors.Is(err, fs.ErrNotExist) {
			return nil, err
		}
	}
	trusted, err := trust.Config(pem[0], pem[1])
	// A proxy in the Secret of the repository is only for restic.
	config.Transport = &http.Transport{TLSClientConfig: trusted, MaxIdleConnsPerHost: 8, IdleConnTimeout: 30 * time.Second}
	return chromaapi.New(config), err
}

// LogProgress returns a function that writes the progress as lines.
func LogProgress(out io.Writer) func(transfer.Progress) {
	return transfer.ProgressLines(func(line string) { fmt.Fprintln(out, line) })
}

// LogWarning returns a function that writes a warning as a line.
func LogWarning(out io.Writer) func(string) {
	return func(text string) { fmt.Fprintln(out, "warning: "+text) }
}

// LogFailures names more failures and warnings than a termination message has room for.
func LogFailures(out io.Writer, report transfer.Report) {
	for _, warning := range report.Warnings() {
		fmt.Fprintln(out, "warning: "+warning)
	}
	for _, problem := range report.Problems() {
		fmt.Fprintln(out, problem)
	}
	for _, collection := range report.Collections {
		for _, failure := range collection.Failures {
			fmt.Fprintf(out, "%s: record %q: %s\n", collection.Source.Short(), failure.ID, failure.Cause)
		}
	}
}
