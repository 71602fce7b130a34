// Package exit has the exit codes of the plugin, which scripts rely on.
package exit

import (
	"context"
	"errors"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// A Code of the process.
type Code int

// The codes are part of the API of the plugin.
const (
	Fine      Code = 0
	Error     Code = 1
	Usage     Code = 2
	Refused   Code = 3
	Unhealthy Code = 4
	TimedOut  Code = 5
)

// Help on the codes, for every command.
const Help = `Exit codes:
  0  success
  1  error, for example in a file, a permission or the connection
  2  wrong flag or argument
  3  refused by the function or the API server
  4  unhealthy
  5  timed out`

// coded is an error with its exit code.
type coded struct {
	code Code
	err  error
}

func (c coded) Error() string { return c.err.Error() }
func (c coded) Unwrap() error { return c.err }

// With gives an error an exit code.
func With(code Code, err error) error {
	if err == nil {
		return nil
	}
	return coded{code: code, err: err}
}

// Errorf is fmt.Errorf with an exit code.
func Errorf(code Code, format string, args ...any) error {
	return With(code, fmt.Errorf(format, args...))
}

// Silent ends the process with a code and without a message.
func Silent(code Code) error { return With(code, errors.New("")) }

// CodeOf an error: its own, or the one for its kind.
func CodeOf(err error) Code {
	var own coded
	switch {
	case err == nil:
		return Fine
	case errors.As(err, &own):
		return own.code
	case errors.Is(err, context.DeadlineExceeded), apierrors.IsTimeout(err), apierrors.IsServerTimeout(err):
		return TimedOut
	}
	return Error
}
