// Package textfile reads text as editors and shells save it: UTF-8 with or without a
// byte order mark, UTF-16 with one (PowerShell's >), and any line end. The result is
// UTF-8 with line feeds. Bytes that are not UTF-8 pass through for the caller to judge.
package textfile

import (
	"bytes"
	"fmt"
	"io"
	"io/fs"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// MaxSecret is the limit for a file that holds one token or password.
const MaxSecret = 64 << 10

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

// readAndClose counts what it reads, because a pipe has no size to ask for.
func readAndClose(f fs.File, name string, limit int64) ([]byte, error) {
	defer func() { _ = f.Close() }()

	data, err := io.ReadAll(io.LimitReader(f, limit+1))
	if err != nil {
		return nil, err
	}

	if int64(len(data)) > limit {
		return nil, &fs.PathError{Op: "read", Path: name, Err: fmt.Errorf("the file is larger than %d kB", limit>>10)}
	}

	return data, nil
}

func newDecoder() transform.Transformer {
	return transform.Chain(unicode.BOMOverride(transform.Nop), &lineEnds{})
}

// lineEnds turns CR and CR LF into LF.
type lineEnds struct{ afterCR bool }

func (l *lineEnds) Reset() { l.afterCR = false }

func (l *lineEnds) Transform(dst, src []byte, _ bool) (written, read int, err error) {
	for i, b := range src {
		if written == len(dst) {
			return written, i, transform.ErrShortDst
		}

		secondHalf := b == '\n' && l.afterCR
		if l.afterCR = b == '\r'; l.afterCR {
			b = '\n'
		}

		if !secondHalf {
			dst[written] = b
			written++
		}
	}

	return written, len(src), nil
}
