package main

import (
	"fmt"
	"os"
	"strings"

	"github.com/spf13/pflag"

	"github.com/function-chroma/function-chroma/internal/arguments"
)

// checksDisabled is the value of --checks that connects to nothing.
const checksDisabled = "Disabled"

// CLI has the flags of the function and what its environment sets.
type CLI struct {
	Help  bool `help:"Show this help."       short:"h"`
	Debug bool `help:"Write debug logs too." short:"d"`

	Address            string `default:":9443" help:"Address at which to listen for gRPC connections."`
	MetricsAddress     string `default:":8080" help:"Address of the Prometheus metrics. Empty: no metrics."`
	MaxRecvMessageSize int    `default:"64"    help:"Maximum size of a request in MB. It can contain every Pod of a namespace."`

	TLSCertsDir string `env:"TLS_SERVER_CERTS_DIR" help:"Directory with tls.key, tls.crt and ca.crt, the CA of the clients." name:"tls-certs-dir"`
	Insecure    bool   `help:"Run without mTLS. --tls-certs-dir is then ignored."`
	Checks      string `default:"Enabled" enum:"Enabled,Disabled" help:"Check the Postgres and the bucket of distributed Chromas: Enabled or Disabled."`

	Input          string   `env:"CHROMA_INPUT"           help:"Input for all Compositions, as JSON. A section in a Composition's Input replaces its section."`
	DefaultImage   string   `env:"CHROMA_DEFAULT_IMAGE"   help:"Default image for new Chromas without spec.image. The Input overrides it."`
	AllowedImages  []string `env:"CHROMA_ALLOWED_IMAGES"  help:"Allowed image repositories, separated by commas. The Input overrides them."`
	ProviderConfig string   `env:"CHROMA_PROVIDER_CONFIG" help:"ClusterProviderConfig that writes to this cluster. Empty: default. The Input overrides it."`

	DefaultVRSPath       string `env:"DEFAULT_VRS_PATH"       help:"File with the default ValdRelease template. The Input overrides it." name:"default-vrs-path"`
	RequireNodePoolMatch string `env:"REQUIRE_NODEPOOL_MATCH" help:"Generate ValdReleases only if general Nodes exist. The Input overrides it."`
	NodePoolLabelPrefix  string `env:"NODEPOOL_LABEL_PREFIX"  help:"Prefix of the labels of Nodes. The Input overrides it."`

	Hook Hook `prefix:"hook-"`
}

// parse the arguments. A flag that they lack comes from its environment variable.
func parse(given []string) (cli CLI, err error) {
	flags := arguments.Flags(&cli)
	if err := flags.Parse(given); err != nil {
		return CLI{}, fmt.Errorf("%w: see --help", err)
	}
	if flags.NArg() > 0 {
		return CLI{}, fmt.Errorf("unexpected argument %s: see --help", flags.Arg(0))
	}
	flags.VisitAll(func(flag *pflag.Flag) {
		if variable := flag.Annotations[arguments.Variable]; variable != nil && !flag.Changed && os.Getenv(variable[0]) != "" {
			_ = flag.Value.Set(os.Getenv(variable[0])) // Each flag with a variable takes any text.
		}
	})
	if cli.AllowedImages != nil {
		cli.AllowedImages = strings.Split(strings.TrimSuffix(strings.Join(cli.AllowedImages, ","), ","), ",")
	}
	return cli, arguments.Check(flags)
}
