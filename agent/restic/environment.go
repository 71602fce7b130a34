package restic

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// PasswordVariable is restic's name for the password of a repository.
const PasswordVariable = "RESTIC_PASSWORD"

const (
	addressVariable = "RESTIC_REPOSITORY"
	regionVariable  = "AWS_DEFAULT_REGION"
	// secretFolder has each key of the repository's Secret as a file.
	secretFolder = "/repository"
)

// Password in the Secret, without the newline that a Secret can have. restic does the same with a file.
func Password() string { return strings.TrimSpace(os.Getenv(PasswordVariable)) }

// keyPassword opens the repository. As for restic, a file comes first, unless its path is from another machine.
func keyPassword() string { return cmp.Or(valueIn(os.Getenv(PasswordVariable+"_FILE")), Password()) }

// address of the repository.
func address() string {
	return cmp.Or(os.Getenv(addressVariable), valueIn(os.Getenv(addressVariable+"_FILE")))
}

// valueIn a file. It is empty if the file cannot be read.
func valueIn(path string) string {
	text, _ := os.ReadFile(path)
	return strings.TrimSpace(strings.TrimPrefix(string(text), "\ufeff"))
}

// isWithheld says whether restic must not see a variable. Of restic's own, only those pass that are known to be
// harmless: RESTIC_HOST, for example, would hide all backups.
func isWithheld(variable string) bool {
	name, _, _ := strings.Cut(variable, "=")
	switch name {
	case "RESTIC_CACERT", "RESTIC_TLS_CLIENT_CERT", "RESTIC_REST_USERNAME", "RESTIC_REST_PASSWORD", "RESTIC_KEY_HINT",
		"RESTIC_HTTP_USER_AGENT", "RESTIC_COMPRESSION", "RESTIC_PACK_SIZE", "RESTIC_READ_CONCURRENCY":
		return false
	case "DEBUG_LOG", "DEBUG_FUNCS", "DEBUG_FILES": // Their lines would hide restic's errors.
		return true
	case "AZURE_FORCE_CLI_CREDENTIAL": // The image has no other programs.
		return true
	}
	return strings.HasPrefix(name, "RESTIC_") && !strings.HasPrefix(name, "RESTIC_AWS_ASSUME_ROLE_")
}

// regionalAddress matches a repository at a host of Amazon S3 that names its region.
var regionalAddress = regexp.MustCompile(
	`^s3:(?:https?://|//)?[^/]*\bs3\b[^/]*?\b([a-z]{2}(?:-[a-z]+)+-\d+)\.(?:vpce\.)?amazonaws\.com\b`)

// bucketRegion corrects the region in the environment. With workload identity, EKS puts the cluster's region there,
// over that of the Secret. restic would then send its requests to that region, whatever the address says.
func bucketRegion(ofSecret, repository, ofEnvironment string) string {
	named := regionalAddress.FindStringSubmatch(repository)
	if named == nil || ofEnvironment == "" {
		return cmp.Or(ofSecret, ofEnvironment)
	}
	return cmp.Or(ofSecret, named[1])
}

// environment of restic. Of two variables with one name, the later one counts.
func (c Client) environment() ([]string, error) {
	// The Secret can override these. With vectors, the fastest compression saves 15 % of the time, and needs 3 % more
	// space.
	environment := []string{"RESTIC_COMPRESSION=" + cmp.Or(c.compression, "fastest")}
	if !c.allCPUs {
		// With two CPUs, restic is hardly faster, but on a small node a write of the server waits up to 0.8 s for it instead
		// of 0.3 s.
		environment = append(environment, "GOMAXPROCS=1")
	}
	if c.frugal {
		environment = append(environment, "GOGC=5")
	}
	environment = append(environment, slices.DeleteFunc(os.Environ(), isWithheld)...)
	region := valueIn(filepath.Join(cmp.Or(c.secret, secretFolder), regionVariable))
	environment = append(environment,
		"TMPDIR="+c.Scratch, "RESTIC_CACHE_DIR="+filepath.Join(c.Scratch, "cache"), "RESTIC_PROGRESS_FPS=1",
		addressVariable+"="+address(), PasswordVariable+"="+cmp.Or(c.password, keyPassword()),
		regionVariable+"="+bucketRegion(region, address(), os.Getenv(regionVariable)))
	if os.Getenv("SSL_CERT_FILE") != "" {
		return environment, nil
	}
	certificates := filepath.Join(c.Scratch, "certificates.pem")
	if err := writeRoots(certificates); err != nil {
		return nil, err
	}
	return append(environment, "SSL_CERT_FILE="+certificates), nil
}
