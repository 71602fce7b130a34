package create

import (
	"cmp"
	"errors"
	"fmt"

	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/validation"

	chroma "github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/internal/cluster"
	"github.com/function-chroma/function-chroma/internal/quantity"
	"github.com/function-chroma/function-chroma/internal/sizing"
	"github.com/function-chroma/function-chroma/plugin/change"
	"github.com/function-chroma/function-chroma/plugin/lint"
)

// A wish is what the flags say about a new Chroma.
type wish struct {
	name, size, memory, cpu, image    string
	maxSize, maxMemory                string
	tlsSecret, backupSecret, schedule string
	tokens, gateway                   bool
	data                              data
	mode                              string
	stores                            stores
}

type fields = map[string]any

const (
	modeSingleNode  = string(chroma.ModeSingleNode)
	modeDistributed = string(chroma.ModeDistributed)
)

func (w wish) isDistributed() bool { return w.mode == modeDistributed }

// sizes of the volume and of the memory. A flag wins over the estimate.
func (w wish) sizes() (size, memory string) {
	if w.data.vectors > 0 {
		return cmp.Or(w.size, w.data.disk(w.image)), cmp.Or(w.memory, w.data.memory())
	}
	return cmp.Or(w.size, "10Gi"), cmp.Or(w.memory, sizing.UsualLimit)
}

// By default, the volume and the memory may grow to these multiples.
const growthOfSize, growthOfMemory = 10, sizing.GrowthOfMemory

// noCeiling is the value of a flag that omits its ceiling.
const noCeiling = "none"

// ceiling of a size, from its flag or as a multiple. Empty: there is none.
func ceiling(flag, size string, factor int64) string {
	if flag == noCeiling {
		return ""
	}
	if flag != "" {
		return flag
	}
	parsed, err := quantity.Parse(size)
	if err != nil || parsed.Sign() <= 0 || !parsed.Mul(factor) {
		return "" // lint reports the size.
	}
	return parsed.String()
}

// firstClient is the one entry of spec.access.clients.
const firstClient = "app"

func (w wish) tokensSecret() string { return w.name + "-tokens" }

func (w wish) singleNodeSpec() fields {
	size, memory := w.sizes()
	storage := fields{"size": size}
	spec := fields{
		"storage":   storage,
		"resources": fields{"requests": fields{"cpu": cmp.Or(w.cpu, "250m"), "memory": memory}, "limits": fields{"memory": memory}},
	}
	if most := ceiling(w.maxSize, size, growthOfSize); most != "" {
		storage["maxSize"] = most
	}
	if most := ceiling(w.maxMemory, memory, growthOfMemory); most != "" {
		spec["maxMemory"] = most
	}
	if w.image != "" {
		spec["image"] = change.ImageLike(w.image)
	}
	return spec
}

// manifest of the Chroma. The namespace can be empty.
func (w wish) manifest(namespace string) *unstructured.Unstructured {
	spec := w.singleNodeSpec()
	if w.isDistributed() {
		spec = w.distributedSpec()
	}
	access := fields{"clients": []any{fields{"name": firstClient}}}
	if w.tokens {
		access["tokensSecret"] = fields{"name": w.tokensSecret()}
	}
	if w.tlsSecret != "" {
		access["tlsSecret"] = fields{"name": w.tlsSecret}
	}
	spec["access"] = access
	if w.backupSecret != "" {
		backup := fields{
			"schedule": w.schedule, "repositorySecret": fields{"name": w.backupSecret},
			// Without last, the next backup of the day would delete the one from before an upgrade.
			"keep": fields{"last": int64(3), "daily": int64(7), "weekly": int64(4), "monthly": int64(6)},
		}
		if !w.isDistributed() {
			backup["continuous"] = fields{}
		}
		spec["backup"] = backup
	}
	if w.gateway {
		spec["gateway"] = fields{"replicas": int64(2)}
	}
	object := &unstructured.Unstructured{Object: fields{"spec": spec}}
	object.SetGroupVersionKind(cluster.Chroma())
	object.SetName(w.name)
	object.SetNamespace(namespace)
	return object
}

// validate what lint does not refuse: a flag that the manifest would lack, a text that its finding must not repeat, and a missing unit.
func (w wish) validate() error {
	var problems []error
	for _, flag := range [][2]string{{"--tls-secret", w.tlsSecret}, {"--backup-secret", w.backupSecret}} {
		// The text can be the content of the Secret.
		if flag[1] != "" && len(validation.IsDNS1123Subdomain(flag[1])) > 0 {
			problems = append(problems,
				fmt.Errorf("%s is not the name of a Secret: use lowercase letters, digits, hyphens and dots", flag[0]))
		}
	}
	if cpu, err := quantity.Parse(w.cpu); w.cpu != "" && (err != nil || cpu.Sign() <= 0) {
		problems = append(problems, fmt.Errorf("--cpu is %q: write a number of CPUs, like 2 or 500m", w.cpu))
	}
	// lint only warns of these amounts, because a Chroma that has one may exist already.
	for _, flag := range [][3]string{
		{"--size", "size", w.size}, {"--max-size", "size", w.maxSize}, {"--memory", "memory", w.memory}, {"--max-memory", "memory", w.maxMemory},
	} {
		if why := lint.TooSmall(flag[1], flag[2]); why != "" {
			problems = append(problems, fmt.Errorf("%s: %s", flag[0], why))
		}
	}
	return errors.Join(problems...)
}

// validate the numbers. The limits keep the sizes within those of Kubernetes.
func (d data) validate() error {
	const mostVectors, mostDimensions, mostBytes, mostCollections = 10_000_000_000, 65536, 10_000_000, 1_000_000
	switch {
	case d.vectors < 1 || d.vectors > mostVectors:
		return fmt.Errorf("--vectors is %d: write a number from 1 to %d", d.vectors, mostVectors)
	case d.dimension < 1 || d.dimension > mostDimensions:
		return fmt.Errorf("--dimension is %d: write a number from 1 to %d", d.dimension, mostDimensions)
	case d.collections < 1 || d.collections > mostCollections:
		return fmt.Errorf("--collections is %d: write a number from 1 to %d", d.collections, mostCollections)
	case d.documentBytes < 0 || d.documentBytes > mostBytes:
		return fmt.Errorf("--document-bytes is %d: write a number from 0 to %d", d.documentBytes, mostBytes)
	}
	return nil
}

// notes about flags that are smaller than the estimate, or that delay the start.
func (w wish) notes() (notes []string) {
	for _, flag := range [][3]string{{"--size", w.size, w.data.disk(w.image)}, {"--memory", w.memory, w.data.memory()}} {
		if given, err := resource.ParseQuantity(flag[1]); err == nil && w.data.vectors > 0 && given.Cmp(resource.MustParse(flag[2])) < 0 {
			notes = append(notes, fmt.Sprintf("%s is %s, but these vectors need about %s", flag[0], flag[1], flag[2]))
		}
	}
	if needed := resource.MustParse(w.data.memory()); needed.CmpInt64(largeNode*gibibyte) > 0 {
		notes = append(notes, "these vectors need about "+w.data.memory()+" of memory on one Node, and few Nodes have that much. "+
			"Compare distributed Chroma and Vald in docs/concepts/overview.md. For a distributed Chroma, split the vectors into collections, "+
			"and add --mode distributed --postgres HOST --bucket NAME --collections NUMBER")
	}
	if w.isDistributed() {
		notes = w.distributedNotes()
	}
	if w.backupSecret != "" {
		notes = append(notes, "the server starts when the repository in Secret "+w.backupSecret+" answers. "+
			"If it has backups with this namespace and name, the Chroma restores the latest one",
			"this Chroma keeps its last 3 backups, and 7 daily, 4 weekly and 6 monthly ones. It deletes the others. To keep more, raise spec.backup.keep")
	}
	return notes
}
