package say

import (
	"errors"
	"io/fs"
)

// FileError is an error without its path, for messages that name the file themselves.
func FileError(err error) string {
	var p *fs.PathError
	if errors.As(err, &p) {
		return p.Err.Error()
	}
	return err.Error()
}
