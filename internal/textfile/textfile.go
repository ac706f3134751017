// Package textfile reads text as editors and shells save it: UTF-8 with or without a
// byte order mark, UTF-16 with one (PowerShell's >), and any line end. The result is
// UTF-8 with line feeds. Bytes that are not UTF-8 pass through for the caller to judge.
package textfile

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"

	"github.com/andybalholm/crlf"
	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

const (
	// MaxSecret is the limit for a file that holds one token or password.
	MaxSecret = 64 << 10
	// MaxCertificates is the limit for a file of certificates or keys. It is far above a bundle of all public roots.
	MaxCertificates = 8 << 20
)

// ErrTooLarge is the cause of the error for a file beyond its limit.
var ErrTooLarge = errors.New("the file is larger than the limit")

// NewReader decodes a stream in constant memory. What came before a read error is
// delivered before that error.
func NewReader(in io.Reader) io.Reader { return transform.NewReader(in, newDecoder()) }

// Decode decodes text that is in memory.
func Decode(data []byte) []byte {
	text, _, _ := transform.Bytes(newDecoder(), data) // broken UTF-16 becomes U+FFFD, not an error
	return text
}

// HasBOM reports whether data starts with a byte order mark.
func HasBOM(data []byte) bool { return bytes.HasPrefix(data, []byte("\ufeff")) || IsUTF16(data) }

// IsUTF16 reports whether data starts with the byte order mark of UTF-16.
func IsUTF16(data []byte) bool {
	return bytes.HasPrefix(data, []byte("\xff\xfe")) || bytes.HasPrefix(data, []byte("\xfe\xff"))
}

// Read reads and decodes a file of at most limit bytes. Errors are *fs.PathError.
func Read(name string, limit int64) ([]byte, error) {
	data, err := ReadRaw(name, limit)
	return Decode(data), err
}

// ReadRaw is [Read] without decoding, for a file that may be binary.
func ReadRaw(name string, limit int64) ([]byte, error) {
	f, err := os.Open(name)
	if err != nil {
		return nil, err
	}
	return readAndClose(f, name, limit)
}

// ReadRawFS is [ReadRaw] in a file system.
func ReadRawFS(fsys fs.FS, name string, limit int64) ([]byte, error) {
	f, err := fsys.Open(name)
	if err != nil {
		return nil, err
	}
	return readAndClose(f, name, limit)
}

// CheckSizes returns an error for the first of the files that is larger than limit. It is for the files that a library
// reads whole by itself, and leaves every other fault to that library. It skips pipes, which can be read only once.
func CheckSizes(limit int64, names ...string) error {
	for _, name := range names {
		info, err := os.Stat(name)

		switch {
		case err != nil:
		case exceeds(info, limit):
			return newTooLargeError(name, limit)
		case info.Mode()&fs.ModeDevice != 0: // it has no size, and may have no end
			if _, err := ReadRaw(name, limit); errors.Is(err, ErrTooLarge) {
				return err
			}
		}
	}

	return nil
}

func exceeds(info fs.FileInfo, limit int64) bool {
	return info.Mode().IsRegular() && info.Size() > limit
}

func newTooLargeError(name string, limit int64) error {
	size := fmt.Sprintf("%d kB", limit>>10)
	if limit >= 1<<20 {
		size = fmt.Sprintf("%d MB", limit>>20)
	}

	return &fs.PathError{Op: "read", Path: name, Err: fmt.Errorf("%w of %s", ErrTooLarge, size)}
}

// readAndClose also counts what it reads, because a pipe has no size to ask for.
func readAndClose(f fs.File, name string, limit int64) ([]byte, error) {
	defer func() { _ = f.Close() }()

	if info, err := f.Stat(); err == nil && exceeds(info, limit) {
		return nil, newTooLargeError(name, limit)
	}

	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, err
	}

	if int64(len(data)) > limit {
		return nil, newTooLargeError(name, limit)
	}

	return data, nil
}

func newDecoder() transform.Transformer {
	return transform.Chain(unicode.BOMOverride(transform.Nop), &crlf.Normalize{})
}
