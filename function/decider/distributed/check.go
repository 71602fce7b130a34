package distributed

import (
	"encoding/base64"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/function-chroma/function-chroma/function/decider/distributed/chart"
	"github.com/function-chroma/function-chroma/function/shared/protocol"
	"github.com/function-chroma/function-chroma/function/shared/reconcile"
	"github.com/function-chroma/function-chroma/internal/finding"
)

// Checks of Postgres and the bucket. A check without a finding has no result yet. A finding contains no credentials, and
// nothing that the other side sent.
type Checks struct {
	Postgres, ObjectStorage finding.Finding
	// Revision is the latest that the migration tool has recorded in the database. Empty: none.
	Revision string
	// Database is the identity that Postgres reports, as <system identifier>/<name>. Empty: not known.
	Database string
	// SameBucket says that the bucket has the objects of the recorded one: only its endpoint has another name.
	SameBucket bool
	// Catalog is nil if it was not read.
	Catalog *Catalog
	// CatalogUnread says that the last attempt to read it has failed.
	CatalogUnread bool
}

// Targets of the checks. They have credentials: never print them.
type Targets struct {
	// Postgres and ObjectStorage are nil when their credentials are missing or not valid.
	Postgres      *PostgresTarget
	ObjectStorage *BucketTarget
	// Suspect are the IDs of the collections that the last check has found outdated, lost or stalled. The next one has them too.
	Suspect []string
}

// PostgresTarget is the database, as the sysdb connects to it.
type PostgresTarget struct {
	Host                                  string
	Port                                  int32
	Database, SSLMode, Username, Password string
	// CA has the only trusted certificates, as PEM. Empty: the public ones.
	CA string
}

// BucketTarget is the bucket, as Chroma's components connect to it.
type BucketTarget struct {
	Endpoint, Bucket, Region, AccessKeyID, SecretAccessKey string
	// CA has certificates that are trusted beside the public ones, as PEM.
	CA string
	// Recorded is the URL of the bucket that has the data, if the spec has another URL.
	Recorded string
}

// Ask what to check before Decide. It is false when nothing can be checked yet.
func Ask(request reconcile.Request) (Targets, bool) {
	w, err := read(request)
	if err != nil || request.Settings.Checks.Disabled {
		return Targets{}, false
	}
	plan := planOf(w)
	if !plan.refused.None() {
		return Targets{}, false
	}
	targets := Targets{Suspect: slices.Concat(w.chroma.Status.OutdatedCollections, w.chroma.Status.LostCollections)}
	for _, collection := range w.chroma.Status.StalledCollections {
		targets.Suspect = append(targets.Suspect, collection.ID)
	}
	postgres, bucket := w.services()
	if keys := postgres.credentials; len(keys) > 0 {
		of := plan.values.Postgres
		targets.Postgres = &PostgresTarget{Host: of.Host, Port: of.Port, Database: of.Database, SSLMode: of.SSLMode, Username: keys[0], Password: keys[1]}
		targets.Postgres.CA = postgres.authority
	}
	if keys := bucket.credentials; len(keys) > 0 {
		of := plan.values.S3
		targets.ObjectStorage = &BucketTarget{Endpoint: of.Endpoint, Bucket: of.Bucket, Region: of.Region, AccessKeyID: keys[0], SecretAccessKey: keys[1]}
		targets.ObjectStorage.CA = bucket.authority
		if recorded := w.chroma.Status.Bucket; recorded != of.URL() {
			targets.ObjectStorage.Recorded = recorded
		}
	}
	return targets, targets.Postgres != nil || targets.ObjectStorage != nil
}

// A service outside the cluster that Chroma needs.
type service struct {
	// credentials in the order of their keys. None: the function cannot use them.
	credentials []string
	// authority has the certificates of the caSecret.
	authority string
	check     finding.Finding
}

func (s service) works() bool {
	return s.check.Reason == finding.CheckPassed || s.unchecked()
}

func (s service) unchecked() bool {
	return s.check.Reason == finding.CheckDisabled || s.check.Reason == finding.BucketUnchecked
}

// pending checks have a result in a later reconciliation.
func (s service) pending() bool { return s.check.Reason == finding.CheckPending }

func (s service) status() metav1.ConditionStatus {
	if s.unchecked() || s.pending() {
		return metav1.ConditionUnknown
	}
	return protocol.Status(s.works())
}

// services with the credentials in the Secrets of the Chroma's own namespace.
func (w world) services() (postgres, bucket service) {
	spec := w.chroma.Spec.Distributed
	if spec == nil {
		return service{}, service{}
	}
	postgres = w.service("Postgres", askPostgresSecret, spec.Postgres.CredentialsSecret.Name,
		chart.ValidCredential, w.checks.Postgres, "username", "password")
	// Without keys there is no target: the function's own identity must not reach an endpoint that a user chooses.
	bucket = service{check: finding.New(finding.BucketUnchecked, nil)}
	if secret := spec.ObjectStorage.S3.CredentialsSecret.Name; secret != "" {
		bucket = w.service("The bucket", askBucketSecret, secret,
			validHeader, w.checks.ObjectStorage, "accessKeyId", "secretAccessKey")
	}
	return w.withAuthority(postgres, askPostgresCA, spec.Postgres.CASecret),
		w.withAuthority(bucket, askBucketCA, spec.ObjectStorage.S3.CASecret)
}

// validHeader: Chroma sends the keys of a bucket in the header of a request.
func validHeader(value string) bool {
	return !strings.ContainsFunc(value, func(r rune) bool { return r <= ' ' || r > '~' })
}

// service by its name. The checks know its address, too.
func (w world) service(name, question, secret string, valid func(string) bool, checked finding.Finding, keys ...string) service {
	// The credentials of another Secret must not go to the address in the new spec.
	credentials, wrong := readSecret(w.Required[question].Named(secret), valid, keys)
	check := finding.First(wrong, checked, finding.New(finding.CheckPending, nil))
	if w.Settings.Checks.Disabled && wrong.Reason != finding.InvalidCredentials {
		check = finding.New(finding.CheckDisabled, nil)
	}
	facts := finding.Facts{"service": name, "secret": secret, "namespace": w.Namespace, "user": keys[0], "password": keys[1]}
	return service{credentials: credentials, check: check.With(facts)}
}

// readSecret gives the values of its keys, or says what is wrong with them.
func readSecret(found reconcile.Found, valid func(string) bool, keys []string) ([]string, finding.Finding) {
	if found.Absent() {
		return nil, finding.New(finding.SecretNotFound, nil)
	}
	secret := found.Object()
	if secret == nil {
		return nil, finding.Finding{}
	}
	values := make([]string, 0, len(keys))
	for _, key := range keys {
		encoded, _, _ := unstructured.NestedString(secret.Object, "data", key)
		value, err := base64.StdEncoding.DecodeString(encoded)
		switch {
		case err != nil || len(value) == 0:
			return nil, finding.New(finding.KeyMissing, finding.Facts{"key": key})
		case !valid(string(value)):
			return nil, finding.New(finding.InvalidCredentials, finding.Facts{"key": key})
		}
		values = append(values, string(value))
	}
	return values, finding.Finding{}
}
