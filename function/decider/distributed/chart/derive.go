package chart

import (
	"cmp"
	"encoding/json"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/profile"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Derive the values of a Chroma for a version, or find out what is wrong with its spec.
func Derive(name, namespace string, spec v1alpha1.Distributed, version Version) (Values, finding.Finding) {
	values := Values{
		Name:      name,
		Namespace: namespace,
		Registry:  strings.TrimSuffix(cmp.Or(spec.ImageRegistry, DefaultRegistry), "/"),
		Postgres: Postgres{
			Host:     spec.Postgres.Host,
			Port:     cmp.Or(spec.Postgres.Port, DefaultPostgresPort),
			Database: cmp.Or(spec.Postgres.Database, DefaultDatabase),
			SSLMode:  cmp.Or(spec.Postgres.SSLMode, DefaultSSLMode),
			Secret:   spec.Postgres.CredentialsSecret.Name,
			CASecret: cmp.Or(spec.Postgres.CASecret, &v1alpha1.SecretReference{}).Name,
		},
		S3: S3{
			Endpoint: spec.ObjectStorage.S3.Endpoint,
			Bucket:   cmp.Or(spec.ObjectStorage.S3.Bucket, DefaultBucket),
			Region:   cmp.Or(spec.ObjectStorage.S3.Region, DefaultRegion),
			Secret:   spec.ObjectStorage.S3.CredentialsSecret.Name,
			CASecret: cmp.Or(spec.ObjectStorage.S3.CASecret, &v1alpha1.SecretReference{}).Name,
		},
		Profile:    spec.Profile,
		AllowReset: spec.Frontend != nil && spec.Frontend.AllowReset,
		Components: make(map[string]ComponentValues, len(version.Components)),
	}
	if wrong := validate(values); !wrong.None() {
		return Values{}, wrong
	}
	if spec.Profile != v1alpha1.ProfileChart {
		values.Production = &profile.Production{MaxRequests: cmp.Or(spec.Frontend, &v1alpha1.Frontend{}).MaxConcurrentRequests}
	}
	specified := *reconcile.Convert[map[string]json.RawMessage](spec)
	for _, component := range version.Components {
		var wanted *v1alpha1.Component
		if text, ok := specified[component.Name]; ok {
			wanted = reconcile.Convert[v1alpha1.Component](text)
		}
		if values.Production != nil {
			component.Limits = profile.Limits(component.Limits)
		}
		derived, wrong := deriveComponent(component, wanted)
		if wrong.None() && values.Production != nil && component.Name == QueryService {
			wrong = requestDisk(&derived)
		}
		if !wrong.None() {
			return Values{}, wrong
		}
		values.Components[component.Name] = derived
	}
	return values, finding.Finding{}
}

// The defaults of spec.distributed, for a Chroma that did not pass through the API.
const (
	DefaultRegistry     = "docker.io/chromadb"
	DefaultPostgresPort = int32(5432)
	DefaultDatabase     = "sysdb"
	DefaultSSLMode      = "disable"
	DefaultBucket       = "chroma-storage"
	DefaultRegion       = "us-east-1"
)

// Names of the components: their fields in spec.distributed.
const (
	Frontend          = "frontend"
	SysDB             = "sysdb"
	LogService        = "logService"
	QueryService      = "queryService"
	CompactionService = "compactionService"
	GarbageCollector  = "garbageCollector"
	WorkQueue         = "workQueue"
	FnConsumer        = "fnConsumer"
)

func deriveComponent(component Component, wanted *v1alpha1.Component) (ComponentValues, finding.Finding) {
	values := ComponentValues{Specified: wanted, Replicas: component.Replicas, Limits: component.Limits, Requests: component.Requests}
	if wanted == nil {
		return values, finding.Finding{}
	}
	if wanted.Replicas != nil {
		if !component.Scales {
			return values, invalid(component.Name+".replicas", "is not possible: this component runs once")
		}
		values.Replicas = *wanted.Replicas
	}
	wrong := mergeResources(&values, component.Name, *cmp.Or(wanted.Resources, &v1alpha1.Resources{}))
	return values, wrong
}
