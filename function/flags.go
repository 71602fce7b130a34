package main

import (
	"cmp"
	"fmt"
	"os"
	"strings"
	"time"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// checksDisabled is the value of --checks that connects to nothing.
const checksDisabled = "Disabled"

// flagVariable is the annotation of a flag with the environment variable that sets it.
const flagVariable = "variable"

// CLI has the flags of the function and what its environment sets.
type CLI struct {
	Help, Debug bool

	Address, MetricsAddress string
	TLSCertsDir             string
	Insecure                bool
	MaxRecvMessageSize      int

	Checks                string
	DefaultImage          string
	AllowedImages         []string
	Input, ProviderConfig string

	DefaultVRSPath, RequireNodePoolMatch, NodePoolLabelPrefix string

	Hook Hook
}

// flags of the function.
func (c *CLI) flags() *pflag.FlagSet {
	const (
		maxRequestMB = 64
		hookTimeout  = 4 * time.Minute
		overridden   = " The Input overrides it."
	)
	f := pflag.NewFlagSet("function", pflag.ContinueOnError)
	f.SortFlags = false
	f.BoolVarP(&c.Help, "help", "h", false, "Show this help.")
	f.BoolVarP(&c.Debug, "debug", "d", false, "Write debug logs too.")
	f.StringVar(&c.Address, "address", ":9443", "Address at which to listen for gRPC connections.")
	f.StringVar(&c.TLSCertsDir, "tls-certs-dir", "",
		"Directory with the server's certificate (tls.key, tls.crt) and the CA of its clients (ca.crt).")
	f.BoolVar(&c.Insecure, "insecure", false, "Run without mTLS. --tls-certs-dir is then ignored.")
	f.IntVar(&c.MaxRecvMessageSize, "max-recv-message-size", maxRequestMB,
		"Maximum size of a request in MB. It can contain every Pod of a namespace.")
	f.StringVar(&c.MetricsAddress, "metrics-address", ":8080", "Address of the Prometheus metrics. Empty: no metrics.")
	f.StringVar(&c.Checks, "checks", "Enabled",
		"Connect to the Postgres and the bucket of distributed Chromas to check them: Enabled or Disabled.")
	f.StringVar(&c.DefaultImage, "default-image", "", "Default image for new Chromas without spec.image."+overridden)
	f.StringSliceVar(&c.AllowedImages, "allowed-images", nil, "Allowed image repositories. The Input overrides them.")
	f.StringVar(&c.Input, "input", "",
		"Input for all Compositions, as JSON. A section in the Input of a Composition replaces its section.")
	f.StringVar(&c.ProviderConfig, "provider-config", "",
		"ClusterProviderConfig that writes to this cluster. Empty: default."+overridden)
	f.StringVar(&c.DefaultVRSPath, "default-vrs-path", "", "File with the default template of ValdReleases."+overridden)
	f.StringVar(&c.RequireNodePoolMatch, "require-node-pool-match", "",
		"Generate ValdReleases only if general Nodes exist."+overridden)
	f.StringVar(&c.NodePoolLabelPrefix, "node-pool-label-prefix", "", "Prefix of the labels of Nodes."+overridden)

	f.StringVar(&c.Hook.Event, "hook-event", "", "Run a hook of the Helm chart instead of the server.")
	f.StringVar(&c.Hook.Values, "hook-values", "{}", "Values of the chart, as JSON.")
	f.DurationVar(&c.Hook.Timeout, "hook-timeout", hookTimeout, "How long the hook waits.")
	for _, name := range []string{"hook-event", "hook-values", "hook-timeout"} {
		f.Lookup(name).Hidden = true
	}

	for name, variable := range map[string]string{
		"tls-certs-dir":           "TLS_SERVER_CERTS_DIR",
		"default-image":           "CHROMA_DEFAULT_IMAGE",
		"allowed-images":          "CHROMA_ALLOWED_IMAGES",
		"input":                   "CHROMA_INPUT",
		"provider-config":         "CHROMA_PROVIDER_CONFIG",
		"default-vrs-path":        "DEFAULT_VRS_PATH",
		"require-node-pool-match": "REQUIRE_NODEPOOL_MATCH",
		"node-pool-label-prefix":  "NODEPOOL_LABEL_PREFIX",
	} {
		f.Lookup(name).Annotations = map[string][]string{flagVariable: {variable}}
		f.Lookup(name).Usage += " ($" + variable + ")"
	}
	f.Lookup("checks").Annotations = map[string][]string{arguments.Choices: {"Enabled", checksDisabled}}
	f.Lookup("hook-event").Annotations = map[string][]string{arguments.Choices: {"", "takeover", "install", "delete"}}
	return f
}

// parse the arguments. A flag that they lack comes from its environment variable.
func parse(given []string) (cli CLI, err error) {
	flags := cli.flags()
	if err := flags.Parse(given); err != nil {
		return CLI{}, fmt.Errorf("%w: see --help", err)
	}
	if flags.NArg() > 0 {
		return CLI{}, fmt.Errorf("unexpected argument %s: see --help", flags.Arg(0))
	}
	flags.VisitAll(func(flag *pflag.Flag) {
		if err == nil {
			err = complete(flag)
		}
	})
	return cli, cmp.Or(err, arguments.Check(flags))
}

// complete a flag from the environment.
func complete(flag *pflag.Flag) error {
	for _, variable := range flag.Annotations[flagVariable] {
		value := os.Getenv(variable)
		if flag.Changed || value == "" {
			continue
		}
		// pflag reads a list as CSV, which would end at the first line break.
		if list, isList := flag.Value.(pflag.SliceValue); isList {
			_ = list.Replace(strings.Split(strings.TrimSuffix(value, ","), ",")) // Any text is a valid item.
		} else if err := flag.Value.Set(value); err != nil {
			return fmt.Errorf("cannot use %s: %w", variable, err)
		}
	}
	return nil
}
