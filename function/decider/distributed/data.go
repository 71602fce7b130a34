package distributed

import (
	"cmp"
	"net"
	"strconv"
	"strings"

	batchv1 "k8s.io/api/batch/v1"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// dataStores compares the desired database, bucket and version with those that have the data.
type dataStores struct {
	// address of the database, bucket and version are the desired ones.
	address, bucket string
	version         chart.Version
	allowances      map[string]string

	status *v1alpha1.ChromaStatus
	jobs   map[string]*batchv1.Job
	checks Checks
	// checked says that the check of Postgres has passed.
	checked bool
}

// database is the address of a database.
func database(postgres chart.Postgres) string {
	return net.JoinHostPort(postgres.Host, strconv.Itoa(int(postgres.Port))) + "/" + postgres.Database
}

// wants says whether the spec points to this database. A database can have several addresses, so the function compares the
// identities that Postgres reports. It compares the addresses only if an identity is unknown.
func (d dataStores) wants(identity, address string) bool {
	if identity == "" && address == d.status.MigratedDatabase {
		identity = d.status.DatabaseIdentity
	}
	if identity != "" && d.checks.Database != "" {
		return identity == d.checks.Database
	}
	return address == d.address
}

// sameDatabase says whether the spec points to the database in the status.
func (d dataStores) sameDatabase() bool {
	return d.status.MigratedDatabase == "" || d.wants(d.status.DatabaseIdentity, d.status.MigratedDatabase)
}

// sameBucket says whether the spec points to the bucket in the status. The endpoint can differ.
func (d dataStores) sameBucket() bool {
	recorded := d.status.Bucket
	return recorded == "" || recorded == d.bucket || d.checks.SameBucket
}

// dataFinding refuses another database or bucket until the user allows the change, because the old ones have the collections.
func (d dataStores) dataFinding(failedCheck finding.Finding) finding.Finding {
	var from, to []string
	found := finding.New(finding.DataChange, finding.Facts{"pointer": "the spec"})
	if !d.sameDatabase() {
		before, after := d.status.MigratedDatabase, d.address
		if before == after { // Another server has the address now.
			before, after = d.status.DatabaseIdentity, d.checks.Database
			found.Facts["pointer"], found.Detail = "its unchanged address now", d.newServer()
		}
		from, to = append(from, before), append(to, after)
	}
	if !d.sameBucket() {
		from, to = append(from, d.status.Bucket), append(to, d.bucket)
		found.Facts["pointer"] = "the spec"
	}
	before, after := strings.Join(from, ","), strings.Join(to, ",")
	if len(from) == 0 || d.allowances[v1alpha1.AnnotationAllowDataChange] == v1alpha1.DataChange(before, after) {
		return finding.Finding{}
	}
	// The checks show whether only the address is new.
	return finding.First(failedCheck, found.With(finding.Facts{"from": before, "to": after}))
}

// newServer explains another identity at the same address.
func (d dataStores) newServer() string {
	if d.checks.Revision == "" {
		return "That database is empty. To keep the collections, restore Postgres first."
	}
	return "That database has Chroma's tables. A major upgrade or a restored dump gives Postgres such a new identifier."
}

// inUse says whether the components connect to the desired database and bucket.
func (d dataStores) inUse() bool {
	return (d.sameDatabase() || d.address == d.status.MigratedDatabase) && d.sameBucket()
}

// recordData writes the database and the bucket of the data into the status.
func (d dataStores) recordData(status *v1alpha1.ChromaStatus) {
	if d.address != status.MigratedDatabase {
		status.DatabaseIdentity = ""
	}
	status.MigratedDatabase, status.Bucket = d.address, d.bucket
	status.DatabaseIdentity = cmp.Or(d.checks.Database, status.DatabaseIdentity)
}
