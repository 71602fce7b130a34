package restic

import (
	"context"
	"errors"
	"fmt"
	"regexp"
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
	// noBucket is from the original message: a short password can be a part of its words.
	noBucket bool
}

func (f *Failure) Error() string { return fmt.Sprintf("restic %s: %s", f.Command, f.Message) }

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
	return LacksConfig(err) && strings.HasSuffix(err.Error(), "no such file or directory")
}

// LacksBucket says whether the store does not have the bucket.
func LacksBucket(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.noBucket
}

// IsDamage says whether Check has found damage. restic has the same exit code for a store that fails.
func IsDamage(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Message == "repository contains errors"
}

// IsFailedDeletion says whether restic has failed while it deleted. It then also notices files that the store has lost.
func IsFailedDeletion(err error) bool {
	failure, ok := errors.AsType[*Failure](err)
	return ok && failure.Command == "forget" && !IsLocked(err) && !unreachable.MatchString(failure.Message)
}

// retried is how restic reports a request that it repeats, the pause, and the cause.
var retried = regexp.MustCompile(`(.*) returned error, retrying after (\S+): (.+)`)

// message is the last thing that restic reports. If it was interrupted, it is why restic repeated a request.
func message(problems []byte) string {
	lines := strings.Split(strings.TrimSpace(string(problems)), "\n")
	last := lines[len(lines)-1]
	repeated := retried.FindAllStringSubmatch(string(problems), -1)
	if repeated != nil && strings.Contains(last, context.Canceled.Error()) {
		return repeated[len(repeated)-1][3]
	}
	first, _, _ := strings.Cut(strings.ReplaceAll(textOf(last), "Fatal: ", ""), "\n")
	return first
}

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
