package restic

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// Exit codes of restic.
const (
	// exitAbsent says that the store does not show the file config.
	exitAbsent = 10
	// exitLocked says that another program locks the repository.
	exitLocked = 11
	// exitPassword says that the password opens no key.
	exitPassword = 12
)

// A Failure of restic.
type Failure struct {
	Command string
	// Code is the exit code.
	Code int
	// Message of restic, without credentials.
	Message string
	// original message, only for decisions: a short password can be a part of its words.
	original string
	// undeleted is the store's answer to a deletion that it has refused.
	undeleted string
	// outlasted says that a request has failed for longer than WithWatch allows.
	outlasted bool
}

// bringBackOrReplace is the fix for a repository that no password opens.
const bringBackOrReplace = "Bring back config and keys/ from a copy or from old versions in the bucket, " +
	"or set " + addressVariable + " to a new path"

// Error has the fix first, because conditions shorten long messages.
func (f *Failure) Error() string {
	text := fmt.Sprintf("restic %s: %s", f.Command, f.Message)
	switch {
	case f.undeleted != "":
		if !strings.Contains(f.undeleted, f.Message) {
			text = f.undeleted + "; " + text
		}
		return "the store refuses deletions, so files pile up in the repository. " +
			"Permit deletions in the bucket, like s3:DeleteObject (" + text + ")"
	case archived.MatchString(f.original):
		return "files of the repository have an archive storage class, so no backup that needs them can be read. " +
			"Remove the lifecycle rule of the bucket, and move the files back to a standard class (" + text + ")"
	case strings.Contains(f.original, damagedLock):
		return "a lock of the repository is damaged. Make sure that no other restic uses the repository, " +
			"and run restic unlock --remove-all (" + text + ")"
	case damagedKey.MatchString(f.original):
		return "the file config or a key of the repository is damaged, so no backup in it can be restored. " +
			bringBackOrReplace + " (" + text + ")"
	}
	return text
}

// damagedLock never ends by itself, and can be that of a running deletion.
const damagedLock = "invalid lock file"

// damagedKey matches restic's messages for an empty, shortened or changed file config or key.
var damagedKey = regexp.MustCompile(
	`config file has zero size|invalid data in config file|config or key \w+ is damaged|LoadRaw\(<key/\w+>\): invalid data`)

// causeOf a Failure. It can have credentials.
func causeOf(err error) string {
	failure, ok := errors.AsType[*Failure](err)
	if !ok {
		return ""
	}
	return cmp.Or(failure.original, failure.Message)
}

func hasCode(err error, code int) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Code == code
}

// IsLocked says whether another program has locked the repository.
func IsLocked(err error) bool { return hasCode(err, exitLocked) }

// IsWrongPassword says whether the password opens no key.
func IsWrongPassword(err error) bool { return hasCode(err, exitPassword) }

// LacksConfig says whether the store does not show the file config, which each repository has.
func LacksConfig(err error) bool { return hasCode(err, exitAbsent) }

// LacksFolder says whether the address is a local path without a repository.
func LacksFolder(err error) bool {
	return LacksConfig(err) && strings.HasSuffix(causeOf(err), "no such file or directory")
}

// missingBucket has the words of S3 and of Azure.
var missingBucket = regexp.MustCompile(`bucket does not exist|ContainerNotFound`)

// LacksBucket says whether the store does not have the bucket.
func LacksBucket(err error) bool { return missingBucket.MatchString(causeOf(err)) }

// DoesNotOpen says whether the store answers, but has no repository that the Secret opens. No backup restores then.
func DoesNotOpen(err error) bool {
	return LacksBucket(err) || LacksConfig(err) || IsWrongPassword(err) || damagedKey.MatchString(causeOf(err))
}

// IsFaultOfStore says whether WithWatch has stopped restic for a cause that no change of the Secret would fix, like an internal error.
func IsFaultOfStore(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.outlasted && !refusal.MatchString(failure.original) && !unreachable.MatchString(failure.original) &&
		!strings.Contains(failure.original, "timeout")
}

// IsArchived says whether the store has moved a file to an archive. The file is not damaged, and must stay.
func IsArchived(err error) bool { return archived.MatchString(causeOf(err)) }

// IsRefusedDeletion says whether the store refuses to delete files, and accepts other requests.
func IsRefusedDeletion(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.undeleted != ""
}

// failedSnapshot matches restic's message for a snapshot whose file is damaged or gone. It has only the start of the ID.
var failedSnapshot = regexp.MustCompile(`failed to load snapshot ([0-9a-f]{8})`)

// UnreadableSnapshot says whether restic has stopped at a snapshot that it cannot read. The index is that of the snapshot in ids, or -1.
func UnreadableSnapshot(err error, ids []string) (index int, stopped bool) {
	named := failedSnapshot.FindStringSubmatch(causeOf(err))
	if named == nil {
		return -1, false
	}
	return slices.IndexFunc(ids, func(id string) bool { return strings.HasPrefix(id, named[1]) }), true
}

// IsDamage says whether Check has found damage. restic has the same exit code for a store that fails.
func IsDamage(err error) bool { return causeOf(err) == "repository contains errors" }

// IsFailedDeletion says whether restic has failed while it deleted. It then also notices files that the store has lost.
func IsFailedDeletion(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Command == "forget" && !IsLocked(err) && !unreachable.MatchString(failure.Message)
}

// retried is how restic reports a request that it repeats, the pause, and the cause.
var retried = regexp.MustCompile(`(.*) returned error, retrying after (\S+): (.+)`)

// message is the last thing that restic reports. If it was interrupted, it is why restic repeated a request.
func message(problems []byte) string {
	text := inOneLine(string(problems))
	lines := strings.Split(strings.TrimSpace(text), "\n")
	last := lines[len(lines)-1]
	repeated := retried.FindAllStringSubmatch(text, -1)
	if repeated != nil && strings.Contains(last, context.Canceled.Error()) {
		return repeated[len(repeated)-1][3]
	}
	first, _, _ := strings.Cut(strings.ReplaceAll(inOneLine(textOf(last)), "Fatal: ", ""), "\n")
	return first
}

// azureAnswer is how an error of Azure continues after its first line, which has only the request.
var azureAnswer = regexp.MustCompile(`\n-+\nRESPONSE \d+: (.*)\nERROR CODE:? (\w+)`)

// inOneLine moves the code and the status of each such error into its first line.
func inOneLine(text string) string { return azureAnswer.ReplaceAllString(text, " answered $2: $1") }

// query of a URL. Azure has its SAS token there.
var query = regexp.MustCompile(`\?[^\s"]+`)

// withoutCredentials removes the values of secret environment variables from a text, and the queries of URLs.
func withoutCredentials(text string, environment []string) string {
	text = query.ReplaceAllString(text, "?***")
	for _, variable := range environment {
		name, value, _ := strings.Cut(variable, "=")
		for _, word := range []string{"PASS", "SECRET", "KEY", "TOKEN"} {
			if strings.Contains(name, word) && value != "" {
				text = strings.ReplaceAll(text, value, "***")
			}
		}
	}
	return text
}
