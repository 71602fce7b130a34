package openfiles

import "errors"

func raise(int) error { return errors.ErrUnsupported }

func hide() error { return errors.ErrUnsupported }
