package copying

import (
	"cmp"
	"context"
	"fmt"
	"net"
	"net/url"
	"strings"

	"github.com/spf13/pflag"
	"k8s.io/apimachinery/pkg/util/validation"

	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/exit"
	"github.com/function-chroma/function-chroma/plugin/factory"
	"github.com/function-chroma/function-chroma/plugin/job"
	"github.com/function-chroma/function-chroma/plugin/live"
)

// The flags of each side, after its role.
const (
	flagContext     = "context"
	flagTokenFile   = "token-file"
	flagTokenSecret = "token-secret"
	flagCAFile      = "ca-file"
	flagCASecret    = "ca-secret"
)

const roleSource = "source"

// A side is the source or the target. It has the name of a Chroma, a URL, or a Vald.
type side struct {
	role string

	context          string
	token, authority origin

	url             *url.URL
	namespace, name string
	vald            *vald

	// cluster is nil if the side needs none, and view is nil for a URL.
	cluster *cluster.Client
	view    *live.View
}

func (s *side) flag(name string) string { return s.role + "-" + name }

// variable with the token.
func (s *side) variable() string { return "CHROMA_" + strings.ToUpper(s.role) + "_TOKEN" }

// addFlags returns their names.
func (s *side) addFlags(flags *pflag.FlagSet) (names []string) {
	s.token.key, s.authority.key = "CHROMA_TOKEN", "ca.crt" // As token create --secret writes them.
	add := func(to *string, name, usage string) {
		flags.StringVar(to, s.flag(name), "", fmt.Sprintf(usage, s.role))
		names = append(names, s.flag(name))
	}
	add(&s.context, flagContext, "`name` of the kubeconfig's context with the %s")
	add(&s.token.file, flagTokenFile, "`file` with the token for the %s")
	add(&s.token.secret, flagTokenSecret, "Secret with the token for the %s, as `NAME[:KEY]` (default key CHROMA_TOKEN)")
	add(&s.authority.file, flagCAFile, "`file` with the CA of the %s's URL")
	add(&s.authority.secret, flagCASecret, "Secret with the CA of the %s's URL, as `NAME[:KEY]` (default key ca.crt)")
	return names
}

// parse the argument. No error repeats it, because a wrong one can have a password.
func (s *side) parse(argument string) error {
	if !s.token.parse() || !s.authority.parse() {
		return exit.Errorf(exit.Usage, "--%s and --%s take the name of a Secret, as NAME or NAME:KEY", s.flag(flagTokenSecret), s.flag(flagCASecret))
	}
	if err := s.parseAddress(argument); err != nil {
		return err
	}
	switch {
	case s.authority.isSet() && (s.url == nil || s.url.Scheme != "https"):
		return exit.Errorf(exit.Usage, "--%s and --%s are only for a URL that begins with https://", s.flag(flagCAFile), s.flag(flagCASecret))
	case s.context != "" && !s.needsCluster():
		return exit.Errorf(exit.Usage, "--%s has no effect, because the %s is a URL without a Secret. Omit it", s.flag(flagContext), s.role)
	}
	return nil
}

func (s *side) parseAddress(argument string) error {
	if !strings.Contains(argument, "://") {
		namespace, name, qualified := strings.Cut(argument, "/")
		if !qualified {
			namespace, name = "", argument
		}
		if len(validation.IsDNS1123Subdomain(name)) > 0 || qualified && len(validation.IsDNS1123Label(namespace)) > 0 {
			return exit.Errorf(exit.Usage,
				"the %s must be NAME, NAMESPACE/NAME, vor/NAME, NAMESPACE/vor/NAME, or a URL like http://localhost:8000", s.role)
		}
		s.namespace, s.name = namespace, name
		return nil
	}
	parsed, err := url.Parse(argument)
	switch {
	case strings.ContainsAny(argument, "@?#"):
		return exit.Errorf(exit.Usage, "the URL of the %s must have no credentials, query or fragment. Give the token with --%s, --%s or %s",
			s.role, s.flag(flagTokenFile), s.flag(flagTokenSecret), s.variable())
	case err != nil || parsed.Hostname() == "" || parsed.Scheme != "http" && parsed.Scheme != "https":
		return exit.Errorf(exit.Usage, "the URL of the %s must be like http://localhost:8000 or https://chroma.example.org", s.role)
	}
	s.url = parsed
	return nil
}

func (s *side) needsCluster() bool {
	return s.url == nil || s.token.secret != "" || s.authority.secret != ""
}

// find the cluster and the Chroma of the side, if it has them.
func (s *side) find(ctx context.Context, f factory.Factory) error {
	if !s.needsCluster() {
		return nil
	}
	client, namespace, err := f.InContext(s.context).ClientAndNamespace()
	if err != nil {
		return err
	}
	s.cluster, s.namespace = client, cmp.Or(s.namespace, namespace)
	if s.url != nil {
		return nil
	}
	object, err := client.Get(ctx, cluster.Chroma(), s.namespace, s.name)
	if err != nil {
		return fmt.Errorf("cannot find the %s: %w", s.role, err)
	}
	if s.view, err = live.Basis(ctx, client, object, f.Now()); err != nil {
		return err
	}
	if s.view.SingleNode() && s.view.Chroma.Spec.Hibernate {
		return exit.Errorf(exit.Refused, "the server of the %s %s is stopped. To start it: %s", s.role, s, s.command("wake"))
	}
	if s.view.Restore().LacksData() {
		return s.unrestored(s.command("status"))
	}
	return nil
}

func (s *side) unrestored(status string) error {
	return exit.Errorf(exit.Refused, "the %s %s lacks records, because its restore is not finished. To see why: %s\n"+
		"To copy all the same, first end the restore with kubectl chroma restore --cancel", s.role, s, status)
}

func (s *side) String() string {
	if s.vald != nil {
		name := s.namespace + "/" + s.vald.name.String()
		if s.context != "" { // During a switch, both sides have the same name.
			name += " (context " + s.context + ")"
		}
		return name
	}
	if s.url != nil {
		return s.url.String()
	}
	return s.namespace + "/" + s.name
}

// command of the plugin about the Chroma of the side.
func (s *side) command(verb string) string {
	command := fmt.Sprintf("kubectl chroma %s %s -n %s", verb, s.name, s.namespace)
	if s.context != "" {
		command += " --context " + s.context
	}
	return command
}

// sameServer says whether two sides are certainly one server. The IDs of collections cannot tell: a restored Chroma has the same.
func sameServer(a, b *side) bool {
	if a.view != nil && b.view != nil {
		return a.view.Object.GetUID() == b.view.Object.GetUID()
	}
	// The name of a Service means another server in another cluster.
	return a.address() == b.address() && (a.context == b.context || a.url != nil && b.url != nil)
}

// address of the server, in one spelling.
func (s *side) address() string {
	of := s.url
	if of == nil {
		of, _ = url.Parse(job.Endpoint(s.view.Chroma)) // It consists of valid names.
	}
	host := strings.TrimSuffix(strings.TrimSuffix(strings.ToLower(of.Hostname()), "."), ".cluster.local")
	if ip := net.ParseIP(host); host == "localhost" || ip.Equal(net.IPv6loopback) {
		host = "127.0.0.1"
	}
	port := cmp.Or(of.Port(), map[string]string{"http": "80", "https": "443"}[of.Scheme])
	return net.JoinHostPort(host, port) + strings.TrimSuffix(strings.TrimRight(of.Path, "/"), "/api/v2")
}

func (s *side) isLoopback() bool {
	return strings.EqualFold(s.url.Hostname(), "localhost") || net.ParseIP(s.url.Hostname()).IsLoopback()
}
