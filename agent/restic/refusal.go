package restic

import (
	"bytes"
	"encoding/json"
	"fmt"
	"regexp"
	"strings"
	"time"
)

// mostRefusals of one request take about three seconds. A new key can need that long to reach all servers of a store.
const mostRefusals = 3

// refusal matches the causes that only a change of the Secret or the store fixes. restic repeats such a request for 15
// minutes, and prints only the store's text, not its code. Unknown causes count as passing.
var refusal = regexp.MustCompile(`(?i)` + strings.Join([]string{
	`access ?key`, `signature we calculated`, `SignatureDoesNotMatch`, `access ?denied`, `forbidden`, `unauthorized`,
	`bucket does not exist`, `bucket is not valid`, `NoSuchBucket`, `x509: `, `HTTP response to HTTPS client`,
	`ContainerNotFound`, archived.String(),
}, "|"))

// archived matches the answers of S3 and of Azure to a read of a file that a lifecycle rule has moved to an archive.
var archived = regexp.MustCompile(
	`not valid for the object's (storage class|access tier)|InvalidObjectState|BlobArchived`)

// unreachable matches the causes of a wrong address, and of a store that is down.
var unreachable = regexp.MustCompile(
	`connection refused|no such host|server misbehaving|no route to host|network is unreachable`)

// problems are what restic writes to its standard error. They stop a restic that repeats a refused request.
type problems struct {
	giveUp func()
	all    []byte
	// judged is the length of the whole lines in all.
	judged int
	// report is where the last report about a request begins in all.
	report int
	// refusals so far, by request.
	refusals map[string]int
	// connectBy is the time of the last retry if the store is unreachable. Zero: restic decides.
	connectBy time.Time
	// hopeless is the cause for which restic was stopped. Empty: it was not.
	hopeless string

	watch watch
	// environment has the credentials that the log must not show.
	environment []string
	// failingSince has the time of the first failure, by request.
	failingSince map[string]time.Time
	// outlasted says that restic was stopped because the watch had no patience left.
	outlasted bool
}

func (p *problems) Write(part []byte) (int, error) {
	p.all = append(p.all, part...)
	for {
		line, _, whole := bytes.Cut(p.all[p.judged:], []byte("\n"))
		if !whole {
			return len(part), nil
		}
		text := textOf(string(line))
		if requestResult.MatchString(text) {
			p.report = p.judged
		}
		p.judged += len(line) + 1
		if strings.HasPrefix(text, "ERROR CODE") { // Only now has Azure named the cause.
			text = string(p.all[p.report:p.judged])
		}
		repeated := retried.FindStringSubmatch(inOneLine(text))
		if repeated == nil {
			continue
		}
		request, pause, cause := repeated[1], repeated[2], repeated[3]
		p.outlasted = p.outlasts(request, pause, cause) || p.outlasted
		if p.isHopeless(request, pause, withoutAddresses(cause)) || p.outlasted {
			p.hopeless = cause
			p.giveUp()
		}
	}
}

// outlasts logs the first failure of a request, and says whether the next retry would come too late for the watch.
func (p *problems) outlasts(request, pause, cause string) bool {
	if p.watch.log == nil {
		return false
	}
	if p.failingSince[request].IsZero() {
		p.failingSince[request] = time.Now()
		fmt.Fprintln(p.watch.log, "A request to the store has failed, and is repeated: "+withoutCredentials(cause, p.environment))
	}
	if strings.HasPrefix(request, "Save(<config") { // The key is saved already, and no later attempt could create the repository.
		return false
	}
	delay, _ := time.ParseDuration(pause)
	return time.Since(p.failingSince[request])+delay > p.watch.patience
}

// isHopeless counts a failed request, which restic would repeat after a pause.
func (p *problems) isHopeless(request, pause, cause string) bool {
	if refusal.MatchString(cause) {
		p.refusals[request]++
		return p.refusals[request] == mostRefusals
	}
	delay, _ := time.ParseDuration(pause) // Without it, restic gets one more retry.
	return !p.connectBy.IsZero() && unreachable.MatchString(cause) && delay > time.Until(p.connectBy)
}

// webAddress in an error.
var webAddress = regexp.MustCompile(`https?://[^\s"]*`)

// withoutAddresses leaves the cause: the name of a bucket can have any word.
func withoutAddresses(text string) string { return webAddress.ReplaceAllString(text, "") }

// textOf a line of restic. Some commands write JSON, and others plain text.
func textOf(line string) string {
	report := struct {
		Message string `json:"message"`
	}{}
	if json.Unmarshal([]byte(line), &report) == nil && report.Message != "" {
		return report.Message
	}
	return line
}
