package fault

import (
	"encoding/json"
	"regexp"
	"strconv"

	codes "modernc.org/sqlite/lib"
)

// A failure is what the answer 500 of the server says about its database.
type failure int

const (
	// failureUnknown names no cause that the agent knows.
	failureUnknown failure = iota
	// failureHarmless has ended only its statement, like a refusal of the brake.
	failureHarmless
	// failureToApply hides its cause. That is an error of the disk, or an entry of the log that no server can apply.
	failureToApply
	// failureFull and failureIO have ended their transaction.
	failureFull
	failureIO
)

// Both patterns begin at the start of the message, so that the text of a client cannot match them.
var (
	resultCode = regexp.MustCompile(`^[A-Za-z :]*error returned from database: \(code: (\d+)\)`)
	notApplied = regexp.MustCompile(`^[A-Za-z :]*Failed to apply logs to the (metadata|hnsw) segment`)
)

// failureIn the body of an answer.
func failureIn(body []byte) failure {
	var answer struct {
		Message string `json:"message"`
	}
	_ = json.Unmarshal(body, &answer) // Any other body names no cause.
	if notApplied.MatchString(answer.Message) {
		return failureToApply
	}
	found := resultCode.FindStringSubmatch(answer.Message)
	if found == nil {
		return failureUnknown
	}
	const primary = 0xff
	switch code, _ := strconv.Atoi(found[1]); code & primary {
	case codes.SQLITE_FULL:
		return failureFull
	case codes.SQLITE_IOERR, codes.SQLITE_NOMEM, codes.SQLITE_INTERRUPT:
		return failureIO
	case codes.SQLITE_CONSTRAINT, codes.SQLITE_BUSY, codes.SQLITE_LOCKED:
		return failureHarmless
	}
	return failureUnknown
}
