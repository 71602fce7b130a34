package openfiles

import "errors"

func raise(int) error { return errors.ErrUnsupported }
