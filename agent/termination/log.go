// Package termination reports to the function. The Pods have no credentials for the API server, so the only way is the
// termination message of a container.
package termination

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
)

// Log is the flag of each command that ends with a result.
type Log struct {
	TerminationLog string `default:"/dev/termination-log" help:"File for the result, which the kubelet copies into the status of the Pod."`
}

// Report the result or the error, and return the error.
func (l Log) Report(out io.Writer, message string, err error) error {
	if err != nil {
		message = err.Error()
	}
	fmt.Fprintln(out, message)
	if writeErr := os.WriteFile(l.TerminationLog, []byte(message), 0o600); writeErr != nil {
		return errors.Join(err, fmt.Errorf("cannot report the result: %w", writeErr))
	}
	return err
}

// ReportJSON is Report for a result in JSON.
func (l Log) ReportJSON(out io.Writer, result any, err error) error {
	message, encodeErr := json.Marshal(result)
	return l.Report(out, string(message), errors.Join(err, encodeErr))
}
