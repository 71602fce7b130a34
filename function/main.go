// The function that composes Chroma and Vald, as a gRPC server for Crossplane.
package main

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	function "github.com/crossplane/function-sdk-go"

	// The image has no files but this program, so the roots that S3 endpoints are verified by come with it.
	_ "golang.org/x/crypto/x509roots/fallback"

	"github.com/function-chroma/function-chroma/function/composition"
	"github.com/function-chroma/function-chroma/function/composition/observe"
	"github.com/function-chroma/function-chroma/function/decider/distributed/checks"
	"github.com/function-chroma/function-chroma/function/server"
	"github.com/function-chroma/function-chroma/function/shared/workload"
	"github.com/function-chroma/function-chroma/internal/arguments"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// bytesPerMB as --max-recv-message-size of Crossplane's own functions counts.
const bytesPerMB = 1024 * 1024

// gracePeriod leaves room in the 30 seconds that Kubernetes gives a Pod to end.
const gracePeriod = 25 * time.Second

// maxConnectionAge lets Crossplane forget a Pod on a lost Node. It looks up the Pods only when a connection ends, and
// would send every second call there until Linux gives up, a quarter of an hour later.
const maxConnectionAge = 30 * time.Second

// maxConcurrentCalls of one Crossplane, which asks for up to a hundred XRs at once. A call takes a millisecond or two of
// processor time, and seconds only where a check waits for a database.
const maxConcurrentCalls = 16

// Run the server until it is told to stop.
func (c *CLI) Run() error {
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, syscall.SIGINT)
	defer stop()

	if c.Hook.Event != "" {
		return c.Hook.run(ctx)
	}
	return c.serve(ctx)
}

func (c *CLI) serve(ctx context.Context) error {
	log, err := function.NewLogger(c.Debug)
	if err != nil {
		return fmt.Errorf("cannot make a logger: %w", err)
	}

	creds, err := server.Credentials(c.TLSCertsDir, c.Insecure)
	if err != nil {
		return err
	}

	host, err := os.Hostname()
	if err != nil {
		return fmt.Errorf("cannot read the name of this Pod: %w", err)
	}
	input, err := settings.DecodeInput(c.Input)
	if err != nil {
		return fmt.Errorf("cannot use CHROMA_INPUT: %w", err)
	}
	environment := settings.Environment{
		Input: input, ProviderConfig: c.ProviderConfig,
		DefaultImage: c.DefaultImage, AllowedImages: c.AllowedImages, ChecksDisabled: c.Checks == checksDisabled, FunctionRevision: revisionOf(host),
		Vald: settings.ValdEnvironment{DefaultVRSPath: c.DefaultVRSPath, RequireNodePoolMatch: c.RequireNodePoolMatch, NodePoolLabelPrefix: c.NodePoolLabelPrefix},
	}
	if c.Insecure {
		// Only crossplane composition render calls without TLS. It has no FunctionRevision, so its Pods would lack the agent.
		environment.AgentImage = workload.ReleaseImage
	}
	// Otherwise each call would fail with this error.
	defaults, err := settings.Parse(nil, environment)
	if err != nil {
		return fmt.Errorf("cannot use the environment: %w", err)
	}
	if never := image.Never(defaults.Images.Default); !never.None() {
		log.Info("New Chromas without spec.image cannot start. Correct CHROMA_DEFAULT_IMAGE.", "cause", never.Text())
	}

	fn, err := composition.New(log, environment, time.Now)
	if err != nil {
		return err
	}
	checker := checks.New(checks.Environment{Now: time.Now, Resolver: net.DefaultResolver, Search: checks.SearchDomains()}, checks.DefaultLimits())
	fn.CheckWith(checker.Check)
	fn.ReadWith(os.ReadFile)

	s, err := server.New(ctx, fn, server.Options{
		Address:            c.Address,
		MetricsAddress:     c.MetricsAddress,
		Credentials:        creds,
		MaxReceiveBytes:    c.MaxRecvMessageSize * bytesPerMB,
		MaxConcurrentCalls: maxConcurrentCalls,
		MaxConnectionAge:   maxConnectionAge,
		Narrow:             observe.NewNarrower().Append,
		GracePeriod:        gracePeriod,
	}, log)
	if err != nil {
		return err
	}

	return s.Run(ctx)
}

// revisionOf a Pod of the function. Its Deployment has the name of the FunctionRevision, to which Kubernetes adds two parts.
func revisionOf(pod string) string {
	parts := strings.Split(pod, "-")
	return strings.Join(parts[:max(0, len(parts)-2)], "-")
}

func main() {
	const (
		wrongUsage = 80 // As for the agent.
		screen     = 100
	)
	cli, err := parse(os.Args[1:])
	switch {
	case err != nil:
		fail(wrongUsage, err)
	case cli.Help:
		fmt.Fprint(os.Stdout, "A Crossplane composition function for Chroma and Vald.\n\nFlags:\n", arguments.Flags(&cli).FlagUsagesWrapped(screen))
	default:
		if err := cli.Run(); err != nil {
			fail(1, err)
		}
	}
}

func fail(code int, err error) {
	fmt.Fprintln(os.Stderr, "function: error:", err)
	os.Exit(code)
}
