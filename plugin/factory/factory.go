// Package factory creates the client and the output streams of a command from the common flags.
package factory

import (
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/spf13/pflag"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"k8s.io/client-go/tools/clientcmd"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/terminal"
)

// A Factory of clients and palettes.
type Factory struct {
	Streams    genericiooptions.IOStreams
	Connection Connection
	// Color is the value of --color.
	Color *string
	// NoHeaders is the value of --no-headers.
	NoHeaders *bool
	Getenv    func(string) string
	Now       func() time.Time
}

// A Connection to the API server, from the kubeconfig and the flags.
type Connection struct {
	config clientcmd.ClientConfig
	rules  clientcmd.ClientConfigLoader
	flags  *clientcmd.ConfigOverrides
}

// NewConnection with the flags that kubectl has for it.
func NewConnection(flags *pflag.FlagSet) Connection {
	rules, overrides := clientcmd.NewDefaultClientConfigLoadingRules(), &clientcmd.ConfigOverrides{}
	names := clientcmd.RecommendedConfigOverrideFlags("")
	names.ClusterOverrideFlags.APIServer.ShortName = "s"
	names.Timeout.Default, names.Timeout.Description = "5s", "how long to wait for one answer of the API server; 0 means no limit"
	// API servers have no passwords any more.
	names.AuthOverrideFlags.Username, names.AuthOverrideFlags.Password = clientcmd.FlagInfo{}, clientcmd.FlagInfo{}
	clientcmd.BindOverrideFlags(overrides, flags, names)
	flags.StringVar(&rules.ExplicitPath, clientcmd.RecommendedConfigPathFlag, "", "Path to the kubeconfig file to use for CLI requests.")
	return Connection{config: clientcmd.NewNonInteractiveDeferredLoadingClientConfig(rules, overrides), rules: rules, flags: overrides}
}

// InContext of the kubeconfig with this name. Empty: the same. Flags with an address or credentials are meant for the first cluster, so
// the other one does not get them.
func (f Factory) InContext(name string) Factory {
	if name == "" {
		return f
	}
	first := f.Connection.flags
	flags := &clientcmd.ConfigOverrides{CurrentContext: name, Timeout: first.Timeout}
	flags.Context.Namespace = first.Context.Namespace
	user := &flags.AuthInfo
	user.Impersonate, user.ImpersonateUID = first.AuthInfo.Impersonate, first.AuthInfo.ImpersonateUID
	user.ImpersonateGroups = first.AuthInfo.ImpersonateGroups
	f.Connection.config, f.Connection.flags = clientcmd.NewNonInteractiveDeferredLoadingClientConfig(f.Connection.rules, flags), flags
	return f
}

// Palette for standard output.
func (f Factory) Palette() terminal.Palette {
	return terminal.NewPalette(*f.Color, f.Streams.Out, f.Getenv)
}

// AddNoHeadersFlag to a command that prints a Table.
func (f Factory) AddNoHeadersFlag(flags *pflag.FlagSet) {
	flags.BoolVar(f.NoHeaders, "no-headers", false, "print the table without its header")
}

// Table prints rows to standard output. The first one is the header.
func (f Factory) Table(rows [][]terminal.Cell) error {
	if *f.NoHeaders {
		rows = rows[1:]
	}
	return terminal.Table(f.Streams.Out, rows)
}

// Namespace of --namespace, else of the kubeconfig's context.
func (f Factory) Namespace() (string, error) {
	namespace, _, err := f.Connection.config.Namespace()
	return namespace, unread(err)
}

// ErrNoKubeconfig says that no cluster is known.
var ErrNoKubeconfig = errors.New("no kubeconfig found: name one with --kubeconfig or KUBECONFIG")

// unread explains why there is no kubeconfig.
func unread(err error) error {
	switch {
	case clientcmd.IsEmptyConfig(err):
		return exit.With(exit.Usage, ErrNoKubeconfig)
	case err != nil:
		return fmt.Errorf("cannot read the kubeconfig: %w", err)
	}
	return nil
}

// NamespaceFlag is the value of --namespace, empty without.
func (f Factory) NamespaceFlag() string { return f.Connection.flags.Context.Namespace }

// Client of the API server.
func (f Factory) Client() (*cluster.Client, error) {
	if _, err := clientcmd.ParseTimeout(f.Connection.flags.Timeout); err != nil {
		return nil, exit.Errorf(exit.Usage, "--request-timeout: %w", err)
	}
	config, err := f.Connection.config.ClientConfig()
	if err != nil {
		return nil, unread(err)
	}
	if config.Timeout == 0 {
		config.Timeout = math.MaxInt64
	}
	return cluster.New(config)
}

// ClientAndNamespace of the kubeconfig and the flags.
func (f Factory) ClientAndNamespace() (*cluster.Client, string, error) {
	namespace, err := f.Namespace()
	if err != nil {
		return nil, "", err
	}
	client, err := f.Client()
	return client, namespace, err
}

// Scope of a list: a client, and the namespace. It is empty for all namespaces.
func (f Factory) Scope(all bool) (*cluster.Client, string, error) {
	client, namespace, err := f.ClientAndNamespace()
	if all {
		namespace = ""
	}
	return client, namespace, err
}
