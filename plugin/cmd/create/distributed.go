package create

import (
	"cmp"
	"errors"
	"fmt"
	"math"
	"net/url"
	"strconv"
	"strings"

	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/function-chroma/function-chroma/function/decider/distributed"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/sizing"
)

// The stores of a distributed Chroma, as the flags name them.
type stores struct{ postgres, bucket, endpoint, region string }

// measured is the largest collection for which the sizes were tried.
var measured = data{vectors: 100_000, dimension: 384, documentBytes: sizing.UsualDocument, collections: 1} //nolint:gochecknoglobals // It is a constant.

func (w wish) postgresSecret() string { return w.name + "-postgres" }

func (w wish) storageSecret() string { return w.name + "-storage" }

// parsePostgres returns the fields for a host or a URL. Its errors omit the text, which can have a password.
func parsePostgres(text string) (fields, error) {
	if !strings.Contains(text, "://") {
		text = "postgres://" + text
	}
	address, err := url.Parse(text)
	if err != nil || address.Hostname() == "" || !strings.HasPrefix(address.Scheme, "postgres") {
		return nil, errors.New("--postgres is neither a host nor a URL: write it like postgres://HOST:5432/sysdb?sslmode=require")
	}
	parameters := address.Query()
	postgres := fields{"host": address.Hostname(), "sslMode": cmp.Or(parameters.Get("sslmode"), "require")}
	if address.User != nil || parameters.Has("password") {
		return nil, errors.New("--postgres has credentials, which belong in a Secret")
	}
	if parameters.Del("sslmode"); len(parameters) > 0 {
		return nil, errors.New("--postgres has a parameter that Chroma cannot use: keep only sslmode")
	}
	if port, err := strconv.ParseInt(address.Port(), 10, 64); err == nil {
		postgres["port"] = port
	}
	if database := strings.TrimPrefix(address.Path, "/"); database != "" {
		postgres["database"] = database
	}
	return postgres, nil
}

func (s stores) validate() error {
	_, err := parsePostgres(s.postgres)
	if s.postgres == "" || s.bucket == "" {
		err = errors.New("--mode distributed needs --postgres and --bucket")
	}
	if strings.Contains(s.endpoint, "storage.googleapis.com") {
		err = errors.Join(err, errors.New("--s3-endpoint is Google Cloud Storage, which distributed Chroma does not support"))
	}
	if strings.Contains(s.endpoint, "@") {
		err = errors.Join(err, errors.New("--s3-endpoint has credentials, which belong in a Secret"))
	}
	return err
}

// collection is one of equal parts of the data.
func (d data) collection() sizing.Collection {
	records := int64(math.Ceil(float64(d.vectors) / float64(d.collections)))
	return sizing.Collection{Records: records, Dimension: d.dimension, DocumentBytes: d.documentBytes}
}

// queryLimit in GiB. Each query service caches the indexes, and reads the backlog of an import for each request.
func (d data) queryLimit() int64 {
	const forBacklog = 1
	ofSingleNode := resource.MustParse(d.memory())
	return forBacklog + int64(math.Ceil(ofSingleNode.AsApproximateFloat64()/gibibyte))
}

// resources of a component. It requests half of its limit, because only imports and backups need the rest.
func resources(cpu string, limit int64) fields {
	request := resource.NewQuantity(min(limit, math.MaxInt32)*gibibyte/2, resource.BinarySI).String()
	return fields{"requests": fields{"cpu": cpu, "memory": request}, "limits": fields{"memory": fmt.Sprint(limit, "Gi")}}
}

// distributedSpec survives the loss of a Node.
func (w wish) distributedSpec() fields {
	versions := distributed.Versions()
	version := versions[len(versions)-1]
	postgres, _ := parsePostgres(w.stores.postgres) // It is validated.
	postgres["credentialsSecret"] = fields{"name": w.postgresSecret()}
	s3 := fields{"bucket": w.stores.bucket, "credentialsSecret": fields{"name": w.storageSecret()}}
	for field, value := range map[string]string{"endpoint": w.stores.endpoint, "region": w.stores.region} {
		if value != "" {
			s3[field] = value
		}
	}
	spec := fields{
		"version":  cmp.Or(w.image, version.Commit),
		"postgres": postgres, "objectStorage": fields{"s3": s3}, chart.Frontend: fields{"replicas": int64(2)},
	}
	held := w.data
	if held.vectors == 0 {
		held = measured
	}
	for name, sizes := range map[string]fields{
		chart.LogService:        nil,
		chart.QueryService:      resources("250m", held.queryLimit()),
		chart.CompactionService: resources("500m", held.collection().CompactorLimit(held.collections)),
	} {
		component, _ := version.Component(name)
		apart := fields{
			"topologyKey": "kubernetes.io/hostname", "labelSelector": fields{"matchLabels": fields{chart.LabelApp: component.Workload}},
		}
		one := fields{
			"replicas": int64(2),
			"affinity": fields{"podAntiAffinity": fields{"requiredDuringSchedulingIgnoredDuringExecution": []any{apart}}},
		}
		if sizes != nil {
			one["resources"] = sizes
		}
		spec[name] = one
	}
	return fields{"mode": modeDistributed, "distributed": spec}
}

func (w wish) distributedNotes() []string {
	notes := []string{"this Chroma needs two Nodes with AVX-512, and the Secrets " + w.postgresSecret() + " and " + w.storageSecret()}
	const beyond = "the sizes go beyond what was measured, which is one collection of 100,000 vectors with 384 dimensions. " +
		"Watch kubectl chroma status during the first import"
	switch d := w.data; {
	case d.vectors == 0:
		return append(notes, "the sizes are for 100,000 vectors with 384 dimensions. For others, use --vectors and --dimension")
	case d.collection().CompactorLimit(d.collections) > largeNode:
		return append(notes, beyond, "few Nodes have the memory for these compactors, which hold a whole collection in it")
	case d.vectors > measured.vectors, d.dimension > measured.dimension, d.documentBytes > measured.documentBytes, d.collections > 1:
		return append(notes, beyond)
	}
	return notes
}
