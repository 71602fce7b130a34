package chart

import (
	"cmp"
	"encoding/json"
	"net/netip"
	"net/url"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Values are what a Chroma decides: the derived values of the chart.
type Values struct {
	// Name and Namespace of the Chroma.
	Name, Namespace string
	// Registry and path of the images.
	Registry string
	// Postgres of the sysdb.
	Postgres Postgres
	// S3 holds the data.
	S3 S3
	// AllowReset lets the clients of the frontend delete all data.
	AllowReset bool
	// Components by name.
	Components map[string]ComponentValues
	// Checksums of the credentials.
	Checksums Checksums
	// DatabaseIdentity is what Postgres reports. Empty: not known.
	DatabaseIdentity string
	// Profile is the one that the spec names. It can be empty.
	Profile v1alpha1.Profile
	// Production is nil with the profile Chart.
	Production *profile.Production
	// Proxy is nil without an agent, and with the profile Chart unless the spec has tokens, TLS or a gateway.
	Proxy *Proxy
	// HasFrontDoor says that a gateway or a NetworkPolicy must find the frontends.
	HasFrontDoor bool
	// ClosedByDefault is the value of v1alpha1.AnnotationClosedByDefault.
	ClosedByDefault bool
	// Restart identifies the last restart that a user has asked for.
	Restart string
	// Identity of the Pods.
	Identity Identity
	// RunningAccounts are the ServiceAccounts of the observed workloads.
	RunningAccounts []string
}

// Postgres of the sysdb.
type Postgres struct {
	Host     string
	Port     int32
	Database string
	SSLMode  string
	// Secret has the credentials.
	Secret string
	// CASecret has a private authority. Empty: none. Without omitempty, the hashes of running Pods would change.
	CASecret string `json:",omitempty"`
}

// S3 bucket.
type S3 struct {
	// Endpoint is empty for AWS.
	Endpoint string
	Bucket   string
	Region   string
	// Secret has the credentials. Empty: the Pods have a workload identity.
	Secret string
	// CASecret has a private authority. Empty: none. Without omitempty, the hashes of running Pods would change.
	CASecret string `json:",omitempty"`
}

// Store is the URL of the store, also that of AWS.
func (s S3) Store() string {
	domain := "amazonaws.com"
	switch {
	case strings.HasPrefix(s.Region, "cn-"):
		domain = "amazonaws.com.cn"
	case strings.HasPrefix(s.Region, "eusc-"):
		domain = "amazonaws.eu"
	}
	return strings.TrimSuffix(cmp.Or(s.Endpoint, "https://s3."+s.Region+"."+domain), "/")
}

// URL of the bucket.
func (s S3) URL() string { return s.Store() + "/" + s.Bucket }

// ForcePathStyle puts the bucket into the path of the URL. The SDK of the Rust services does so for an IP address, and the sysdb
// needs the same URL.
func (s S3) ForcePathStyle() bool {
	endpoint, err := url.Parse(s.Endpoint)
	if err != nil {
		return false
	}
	_, err = netip.ParseAddr(endpoint.Hostname())
	return err == nil
}

// ComponentValues are what a Chroma decides for one component, over the chart's defaults.
type ComponentValues struct {
	// Specified is what stands in the spec. Nil: nothing.
	Specified        *v1alpha1.Component
	Replicas         int32
	Limits, Requests corev1.ResourceList
}

// Checksums of the credentials that are used. Empty: not known.
type Checksums struct {
	Postgres, S3 string
}

// replacer of the placeholders in a chart's objects and config files. They stand between double quotes, so that a namespace of digits
// stays a string.
func (v Values) replacer() *strings.Replacer {
	allowReset := ""
	if v.AllowReset {
		allowReset = "true"
	}
	texts := []string{
		"${name}", v.Name,
		"${namespace}", v.Namespace,
		"${allowReset}", allowReset,
		"${postgresHost}", v.Postgres.Host,
		"${postgresPort}", strconv.Itoa(int(v.Postgres.Port)),
		"${postgresDatabase}", v.Postgres.Database,
		"${postgresSSLMode}", v.Postgres.SSLMode,
		"${postgresSecret}", v.Postgres.Secret,
		"${endpoint}", v.S3.Endpoint,
		// To a shell, the brackets of an IPv6 address are a pattern for the names of files.
		"${endpointFlag}", finding.Quote("--s3-endpoint=" + v.S3.Endpoint),
		"${forcePathStyle}", strconv.FormatBool(v.S3.ForcePathStyle()),
		"${bucket}", v.S3.Bucket,
		"${region}", v.S3.Region,
		"${s3Secret}", v.S3.Secret,
	}
	for i := 1; i < len(texts); i += 2 {
		quoted, _ := json.Marshal(texts[i]) //nolint:errchkjson // Text always encodes.
		texts[i] = string(quoted[1 : len(quoted)-1])
	}
	return strings.NewReplacer(texts...)
}

// isProtected says whether other Pods must be kept from the components and their routing.
func (v Values) isProtected() bool { return v.Production != nil || v.Proxy.secrets() != nil }

// Backlog returns how many bytes of large records a writer lets wait for the compactor in one collection. Zero: there is no limit.
func (v Values) Backlog() int {
	if v.Production == nil {
		return 0
	}
	memory := func(component string) int64 { return new(v.Components[component].memory()).Value() }
	return int(profile.Backlog(memory(CompactionService), memory(QueryService), memory(LogService)))
}

// productionOf returns the profile with the disk of a component.
func (v Values) productionOf(component string) profile.Production {
	production, requests := *v.Production, v.Components[component].Requests
	if component == QueryService {
		production.Disk = requests.StorageEphemeral().Value()
	}
	return production
}

// memory returns the limit of a component's container.
func (c ComponentValues) memory() resource.Quantity { return c.Limits[corev1.ResourceMemory] }
