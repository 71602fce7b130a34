package cluster

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	input "github.com/function-chroma/function-chroma/apis/input/v1beta1"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/settings"
)

// The usual values of the parameters.
const (
	DefaultNamespace          = "crossplane-system"
	DefaultRegistry           = "ghcr.io/function-chroma"
	DefaultProviderRepository = "xpkg.crossplane.io/crossplane-contrib/provider-kubernetes"
)

// AddressPattern matches a registry or a repository, without a scheme and a tag.
const AddressPattern = `^[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)*$`

// Parameters of an installation. Empty fields have the usual values. The names in JSON are those of the chart's values.
type Parameters struct {
	// Namespace that Crossplane runs in.
	Namespace string `json:"crossplaneNamespace"`
	// Registry and Version of the packages. Without a version, no package is installed.
	Registry string `json:"registry"`
	Version  string `json:"version"`
	// PullSecrets for the packages, in the namespace of Crossplane.
	PullSecrets []string `json:"pullSecrets"`
	// Claims makes Chroma a claim.
	Claims bool `json:"claims"`
	// AggregateRoles adds the roles for users to Kubernetes' roles view, edit and admin.
	AggregateRoles bool `json:"aggregateRoles"`
	// Input has the settings of the function for all Compositions.
	Input map[string]any `json:"input"`
	// OpenShift assigns the users of the servers.
	OpenShift bool `json:"openshift"`
	// OpenShiftProvider replaces the runtime settings of the provider that is pulled from ProviderRepository.
	OpenShiftProvider  bool   `json:"openshiftProvider"`
	ProviderRepository string `json:"providerRepository"`
	// SkipProvider keeps Crossplane from installing provider-kubernetes, because the cluster has it from another address, or in a newer version.
	SkipProvider bool `json:"skipProvider"`
	// KeepDefault adds the objects that earlier releases installed for the provider.
	KeepDefault bool `json:"keepDefault"`
}

// ConfigurationName is the name of the Configuration, and of its package.
func ConfigurationName(claims bool) string {
	if claims {
		return "configuration-chroma-claims"
	}
	return "configuration-chroma"
}

func (p Parameters) blanks() (Blanks, error) {
	p.Namespace, p.Registry = cmp.Or(p.Namespace, DefaultNamespace), cmp.Or(p.Registry, DefaultRegistry)
	p.ProviderRepository = cmp.Or(p.ProviderRepository, DefaultProviderRepository)
	if err := p.validate(); err != nil {
		return Blanks{}, err
	}
	secrets := []map[string]string{}
	for _, name := range p.PullSecrets {
		secrets = append(secrets, map[string]string{"name": name})
	}
	pullSecrets, secretsErr := json.Marshal(secrets)
	content, inputErr := json.Marshal(p.Settings())
	namespace, namespaceErr := yaml.Marshal(p.Namespace) // A name like 123 needs quotes.
	if err := errors.Join(secretsErr, inputErr, namespaceErr); err != nil {
		return Blanks{}, fmt.Errorf("cannot encode the parameters: %w", err)
	}
	out := Blanks{
		Namespace: p.Namespace, NamespaceValue: strings.TrimSpace(string(namespace)),
		Registry: p.Registry, Version: p.Version, Configuration: ConfigurationName(p.Claims), Function: FunctionName(p.Registry + "/" + Name),
		// Kubernetes would expand $(NAME) in a variable.
		Input: strconv.Quote(strings.ReplaceAll(string(content), "$", `\u0024`)), ProviderRepository: p.ProviderRepository,
		AggregateRoles: strconv.FormatBool(p.AggregateRoles),
	}
	if len(secrets) > 0 {
		out.PullSecrets = PullSecretsField + string(pullSecrets)
	}
	if p.SkipProvider {
		out.SkipProvider = SkipProviderField + "true"
	}
	return out, nil
}

// validate refuses a text that would change the meaning of the manifests, and settings with which the function would not start.
func (p Parameters) validate() error {
	if problems := validation.IsDNS1123Label(p.Namespace); len(problems) > 0 {
		return fmt.Errorf("cannot install into namespace %q: %s", p.Namespace, strings.Join(problems, ", "))
	}
	for _, address := range []string{p.Registry, p.ProviderRepository} {
		if strings.Contains(address, "@") {
			return errors.New("cannot pull from an address with @: write it without a password or a digest, and give a login as a pull secret")
		}
		if !regexp.MustCompile(AddressPattern).MatchString(address) {
			return fmt.Errorf("cannot pull from %q: write an address like registry.example.com/team, without a scheme or a tag", address)
		}
	}
	if !regexp.MustCompile(`^(\w[\w.-]*(@sha256:[0-9a-f]+)?)?$`).MatchString(p.Version) {
		return fmt.Errorf("cannot install version %q: write a tag like v0.1.0", p.Version)
	}
	for i, name := range p.PullSecrets {
		if len(validation.IsDNS1123Subdomain(name)) > 0 { // The text can be the content of the Secret.
			return fmt.Errorf("pull secret %d is not the name of a Secret: use lowercase letters, digits, hyphens and dots", i+1)
		}
	}
	return p.CheckInput()
}

// CheckInput says why the settings cannot be installed.
func (p Parameters) CheckInput() error {
	if _, err := settings.Parse(p.Input, settings.Environment{}); err != nil {
		return err
	}
	parsed, err := settings.Parse(p.Settings(), settings.Environment{})
	if err != nil {
		return err
	}
	return validateSettings(parsed)
}

// validateSettings refuses settings with which the function would run, but new Pods would lack their agent or their image.
func validateSettings(parsed settings.Settings) error {
	needs := parsed.Agent.Resources
	for _, name := range slices.Sorted(maps.Keys(needs.Limits)) {
		if request, limit := needs.Requests[name], needs.Limits[name]; request.Cmp(limit) > 0 {
			return fmt.Errorf("agent.resources.requests.%s is %s, so servers would start without the agent: set at most its limit of %s", name, &request, &limit)
		}
	}
	if images := parsed.Images; images.DefaultFrom != "" {
		if _, err := image.Parse(images.Default); err != nil { // The text can have a password.
			return errors.New("images.default is no image: write an address like registry.example.com/chroma:1.5.9")
		}
		if _, refused := image.Resolve(images.Default, "", images.Allowed); !refused.None() {
			return fmt.Errorf("the function would refuse images.default (%s): give it an exact version, and list its repository in images.allowed and images.products",
				refused.Reason)
		}
	}
	return nil
}

// Settings returns the Input that the function of this installation gets, with the setting that OpenShift needs.
func (p Parameters) Settings() map[string]any {
	out := map[string]any{}
	maps.Copy(out, p.Input)
	if p.OpenShift {
		security := map[string]any{}
		if given, is := out["security"].(map[string]any); is {
			maps.Copy(security, given)
		}
		security["assignment"] = string(input.IDAssignmentPlatform)
		out["security"] = security
	}
	return out
}
