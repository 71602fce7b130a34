package distributed

import (
	"cmp"
	"net"
	"strconv"
	"strings"

	"github.com/function-chroma/function-chroma/apis/chroma/v1alpha1"
	"github.com/function-chroma/function-chroma/function/distributed/chart"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// database is the address of a database.
func database(postgres chart.Postgres) string {
	return net.JoinHostPort(postgres.Host, strconv.Itoa(int(postgres.Port))) + "/" + postgres.Database
}

// wants says whether the spec points to this database. A database can have several addresses, so the function compares the
// identities that Postgres reports. It compares the addresses only if an identity is unknown.
func (s system) wants(identity, address string) bool {
	if status := s.chroma.Status; identity == "" && address == status.MigratedDatabase {
		identity = status.DatabaseIdentity
	}
	if identity != "" && s.checks.Database != "" {
		return identity == s.checks.Database
	}
	return address == database(s.values.Postgres)
}

// sameDatabase says whether the spec points to the database in the status.
func (s system) sameDatabase() bool {
	status := s.chroma.Status
	return status.MigratedDatabase == "" || s.wants(status.DatabaseIdentity, status.MigratedDatabase)
}

// sameBucket says whether the spec points to the bucket in the status. The endpoint can differ.
func (s system) sameBucket() bool {
	recorded := s.chroma.Status.Bucket
	return recorded == "" || recorded == s.values.S3.URL() || s.checks.SameBucket
}

// dataFinding refuses another database or bucket until the user allows the change, because the old ones have the collections.
func (s system) dataFinding() finding.Finding {
	status := s.chroma.Status
	var from, to []string
	if !s.sameDatabase() {
		before, after := status.MigratedDatabase, database(s.values.Postgres)
		if before == after { // Another server has the address now.
			before, after = status.DatabaseIdentity, s.checks.Database
		}
		from, to = append(from, before), append(to, after)
	}
	if !s.sameBucket() {
		from, to = append(from, status.Bucket), append(to, s.values.S3.URL())
	}
	before, after := strings.Join(from, ","), strings.Join(to, ",")
	if len(from) == 0 || s.chroma.GetAnnotations()[v1alpha1.AnnotationAllowDataChange] == v1alpha1.DataChange(before, after) {
		return finding.Finding{}
	}
	// The checks show whether only the address is new.
	return finding.First(s.failedCheck(), finding.New(finding.DataChange, finding.Facts{"from": before, "to": after}))
}

// recordData writes the database and the bucket of the data into the status.
func (s system) recordData(status *v1alpha1.ChromaStatus) {
	address := database(s.values.Postgres)
	if address != status.MigratedDatabase {
		status.DatabaseIdentity = ""
	}
	status.MigratedDatabase, status.Bucket = address, s.values.S3.URL()
	status.DatabaseIdentity = cmp.Or(s.checks.Database, status.DatabaseIdentity)
}
