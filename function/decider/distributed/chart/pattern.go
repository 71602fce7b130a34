package chart

import (
	"regexp"

	"github.com/function-chroma/function-chroma/internal/finding"
)

// Patterns of values that the sysdb gets from a shell command, and that some clients get from a URL. No client decodes them there.
var (
	// hostPattern is a DNS name or an IPv4 address. The migration and the sysdb need different forms of an IPv6 address.
	hostPattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?$`)
	// databasePattern is a name that needs no quotes anywhere.
	databasePattern = regexp.MustCompile(`^[A-Za-z0-9_][A-Za-z0-9_.~-]{0,62}$`)
	// sslModePattern are the modes of libpq. The migration tool knows allow and prefer since March 2026.
	sslModePattern = regexp.MustCompile(`^(disable|allow|prefer|require|verify-ca|verify-full)$`)
	// bucketPattern allows the dots, capitals and underscores of old buckets.
	bucketPattern = regexp.MustCompile(`^[A-Za-z0-9][A-Za-z0-9._-]{1,253}[A-Za-z0-9]$`)
	// regionPattern is a region of AWS, or whatever a store calls its own.
	regionPattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9-]{0,61}[A-Za-z0-9])?$`)
	// endpointPattern is a URL of scheme, host, port and a plain path. An IPv6 address is in brackets.
	endpointPattern = regexp.MustCompile(
		`^(https?://([A-Za-z0-9]([A-Za-z0-9.-]*[A-Za-z0-9])?|\[[0-9A-Fa-f]{0,4}(:[0-9A-Fa-f]{0,4}){2,7}\])(:[0-9]{1,5})?(/[A-Za-z0-9._~-]+)*/?)?$`)
	// credentialPattern is what a username, password or key may consist of.
	credentialPattern = regexp.MustCompile(`^[A-Za-z0-9._~-]+$`)
	// registryPattern is a registry with a path.
	registryPattern = regexp.MustCompile(`^[A-Za-z0-9]([A-Za-z0-9._:/-]{0,253}[A-Za-z0-9])?$`)
)

// ValidCredential says whether a credential can stand unescaped in the URL of the migration.
func ValidCredential(value string) bool {
	return credentialPattern.MatchString(value)
}

// validate values for a shell and a URL. The API server checks them too, but a Chroma can be older than these checks.
func validate(values Values) finding.Finding {
	for _, check := range []struct {
		field, value string
		pattern      *regexp.Regexp
	}{
		{"imageRegistry", values.Registry, registryPattern},
		{"postgres.host", values.Postgres.Host, hostPattern},
		{"postgres.database", values.Postgres.Database, databasePattern},
		{"postgres.sslMode", values.Postgres.SSLMode, sslModePattern},
		{"objectStorage.s3.endpoint", values.S3.Endpoint, endpointPattern},
		{"objectStorage.s3.bucket", values.S3.Bucket, bucketPattern},
		{"objectStorage.s3.region", values.S3.Region, regionPattern},
	} {
		if !check.pattern.MatchString(check.value) {
			return invalid(check.field, "is %q, which does not match %s", check.value, check.pattern)
		}
	}
	return finding.Finding{}
}
