package settings

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/validation/field"
	strictjson "sigs.k8s.io/json"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	input "github.com/function-chroma/function-chroma/apis/input/v1beta1"
	"github.com/function-chroma/function-chroma/internal/hosts"
	"github.com/function-chroma/function-chroma/internal/image"
	"github.com/function-chroma/function-chroma/internal/quantity"
)

// Defaults for what neither the Input nor the environment sets.
const (
	DefaultImage              = "docker.io/chromadb/chroma:1.5.9"
	DefaultProviderConfigName = "default"
	// DefaultID of the user and groups of the server.
	DefaultID int64 = 1000
)

// Environment has the settings from the environment variables and flags of the function.
type Environment struct {
	// DefaultImage of a Chroma without spec.image (CHROMA_DEFAULT_IMAGE).
	DefaultImage string
	// AllowedImages are the repositories that may run (CHROMA_ALLOWED_IMAGES, separated by commas).
	AllowedImages []string
	// Input of the installation, for all Compositions (CHROMA_INPUT).
	Input map[string]any
	// ProviderConfig is the name of the installation's ClusterProviderConfig (CHROMA_PROVIDER_CONFIG). The manifests of earlier
	// releases set none, and have the ClusterProviderConfig default.
	ProviderConfig string
	// FunctionRevision whose Pod this is. Empty: unknown.
	FunctionRevision string
	// AgentImage is the default image of the agent, for a function that runs outside a cluster.
	AgentImage string
	// ChecksDisabled (--checks=Disabled) overrules the Input: rendering in CI connects to nothing.
	ChecksDisabled bool
	// Vald has the variables that the Vald operator's documentation names.
	Vald ValdEnvironment
}

// Parse the Input of a composition step, given as plain JSON values; nil without one. Unknown keys and bad values are
// refused with their path.
func Parse(content map[string]any, environment Environment) (Settings, error) {
	in := input.Input{}
	if content = Overlay(environment.Input, content); content != nil {
		raw, err := json.Marshal(content)
		if err = errors.Join(err, quantity.Check(content["agent"], "agent")); err != nil {
			return Settings{}, fmt.Errorf("cannot read the Input: %w", err)
		}
		unknown, err := strictjson.UnmarshalStrict(raw, &in, strictjson.DisallowUnknownFields, strictjson.DisallowDuplicateFields)
		if err = errors.Join(append(unknown, err)...); err != nil {
			return Settings{}, fmt.Errorf("cannot read the Input: %w", err)
		}
	}
	out := Settings{
		PVCs: PVCs{
			ProviderConfig: ProviderConfig{Kind: string(input.ProviderConfigKindCluster), Name: cmp.Or(environment.ProviderConfig, DefaultProviderConfigName)},
			AccessMode:     corev1.ReadWriteOnce,
		},
	}
	var invalid field.ErrorList
	invalid = append(invalid, parseImages(&in, environment, &out)...)
	invalid = append(invalid, parsePVCs(in.PVCs, &out.PVCs)...)
	invalid = append(invalid, parseSecurity(in.Security, &out.Security)...)
	invalid = append(invalid, parseAgent(in.Agent, environment, &out.Agent)...)
	out.Agent.Image = cmp.Or(out.Agent.Image, environment.AgentImage)
	invalid = append(invalid, parseChecks(in.Checks, environment, &out.Checks)...)
	out.Vald.Environment = environment.Vald
	invalid = append(invalid, parseVald(in.Vald, &out.Vald)...)
	if len(invalid) > 0 {
		return Settings{}, fmt.Errorf("cannot use the Input: %w", invalid.ToAggregate())
	}
	return out, nil
}

func parseImages(in *input.Input, environment Environment, out *Settings) field.ErrorList {
	path := field.NewPath("images")
	out.Images.Default, out.Images.DefaultFrom = defaultImage(in.Images, environment)
	allowed, from := image.DefaultRepositories(), path.Child("allowed")
	if len(environment.AllowedImages) > 0 {
		allowed, from = environment.AllowedImages, field.NewPath("CHROMA_ALLOWED_IMAGES")
	}
	if in.Images != nil && in.Images.Allowed != nil {
		allowed, from = in.Images.Allowed, path.Child("allowed")
	}
	var err error
	out.Images.Allowed, err = image.ParseAllowList(allowed)
	if err != nil {
		return field.ErrorList{field.Invalid(from, allowed, err.Error())}
	}
	if in.Images != nil {
		products := map[string]chroma.Product{}
		for repository, product := range in.Images.Products {
			products[repository] = chroma.Product(product)
		}
		out.Images.Allowed, err = out.Images.Allowed.WithProducts(products)
		if err != nil {
			return field.ErrorList{field.Invalid(path.Child("products"), in.Images.Products, err.Error())}
		}
	}
	return nil
}

// defaultImage and the setting that names it. It is not checked here: an unusable default must stop only the Chromas that need it.
func defaultImage(in *input.Images, environment Environment) (text, from string) {
	switch {
	case in != nil && in.Default != "":
		return in.Default, "images.default in the installation's settings"
	case environment.DefaultImage != "":
		return environment.DefaultImage, "the environment variable CHROMA_DEFAULT_IMAGE of the function"
	}
	return DefaultImage, ""
}

func parsePVCs(in *input.PVCs, out *PVCs) field.ErrorList {
	if in == nil {
		return nil
	}
	path := field.NewPath("pvcs")
	out.AccessMode = cmp.Or(in.AccessMode, out.AccessMode)
	invalid := oneOf(path.Child("accessMode"), in.AccessMode, corev1.ReadWriteOnce, corev1.ReadWriteOncePod)
	if ref := in.ProviderConfigRef; ref != nil {
		out.ProviderConfig = ProviderConfig{Kind: cmp.Or(string(ref.Kind), out.ProviderConfig.Kind), Name: cmp.Or(ref.Name, DefaultProviderConfigName)}
		invalid = append(invalid, oneOf(path.Child("providerConfigRef", "kind"), ref.Kind, input.ProviderConfigKindNamespaced, input.ProviderConfigKindCluster)...)
	}
	return invalid
}

func parseSecurity(in *input.Security, out *Security) field.ErrorList {
	if in == nil {
		in = &input.Security{}
	}
	path := field.NewPath("security")
	invalid := oneOf(path.Child("assignment"), in.Assignment, input.IDAssignmentFunction, input.IDAssignmentPlatform)
	for _, id := range []struct {
		name  string
		value *int64
	}{{"runAsUser", in.RunAsUser}, {"runAsGroup", in.RunAsGroup}, {"fsGroup", in.FSGroup}} {
		if id.value != nil && *id.value < 1 {
			invalid = append(invalid, field.Invalid(path.Child(id.name), *id.value, "must be at least 1: the server never runs as root"))
		}
	}
	if in.Assignment != input.IDAssignmentPlatform {
		*out = Security{
			RunAsUser: cmp.Or(in.RunAsUser, new(DefaultID)), RunAsGroup: cmp.Or(in.RunAsGroup, new(DefaultID)), FSGroup: cmp.Or(in.FSGroup, new(DefaultID)),
		}
	} else if cmp.Or(in.RunAsUser, in.RunAsGroup, in.FSGroup) != nil {
		invalid = append(invalid, field.Forbidden(path, "with assignment Platform leave out runAsUser, runAsGroup and fsGroup: the platform assigns them"))
	}
	return invalid
}

func parseChecks(in *input.Checks, environment Environment, out *Checks) field.ErrorList {
	out.Disabled = environment.ChecksDisabled
	if in == nil {
		return nil
	}
	path := field.NewPath("checks")
	out.Disabled = out.Disabled || in.Mode == input.CheckModeDisabled
	invalid := oneOf(path.Child("mode"), in.Mode, input.CheckModeEnabled, input.CheckModeDisabled)
	if in.Hosts != nil {
		invalid = append(invalid, validateHosts(path.Child("hosts", "allowed"), in.Hosts.Allowed)...)
		invalid = append(invalid, validateHosts(path.Child("hosts", "denied"), in.Hosts.Denied)...)
		out.HostsAllowed, out.HostsDenied = in.Hosts.Allowed, in.Hosts.Denied
	}
	return invalid
}

func validateHosts(path *field.Path, entries []string) field.ErrorList {
	var invalid field.ErrorList
	for i, entry := range entries {
		if !hosts.Valid(entry) {
			invalid = append(invalid, field.Invalid(path.Index(i), entry, "must be a host name, *.<domain>, an IP address or a network"))
		}
	}
	return invalid
}

// oneOf some values. An empty value is the default.
func oneOf[T ~string](path *field.Path, value T, allowed ...T) field.ErrorList {
	if value == "" || slices.Contains(allowed, value) {
		return nil
	}
	return field.ErrorList{field.NotSupported(path, value, allowed)}
}
