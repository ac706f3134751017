package logs

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
)

// ErrTooLarge says that a compressed file unpacks to more than may be read.
var ErrTooLarge = errors.New("too large when unpacked")

// One line repeated for ever shrinks some 300 times, one byte 1,000 times. Small files may do either.
const (
	maxRatio  = 700
	ratioFrom = 32 << 20
)

// Unzipped reads a file that may be compressed with gzip. It gives no more than most
// bytes of one that is; if there are more, reading ends with [ErrTooLarge].
func Unzipped(in io.Reader, most int64) (*bufio.Reader, error) {
	u := &unpacker{most: most}
	b := bufio.NewReader(counted{in, &u.packed})
	if head, _ := b.Peek(2); string(head) != "\x1f\x8b" {
		return b, nil
	}

	var err error
	if u.in, err = gzip.NewReader(b); err != nil {
		return nil, fmt.Errorf("unzip: %w", err)
	}

	return bufio.NewReader(u), nil
}

type unpacker struct {
	in                     io.Reader
	packed, unpacked, most int64
}

func (u *unpacker) Read(p []byte) (int, error) {
	n, err := u.in.Read(p)
	switch u.unpacked += int64(n); {
	case u.unpacked > u.most:
		return int(max(0, int64(n)-(u.unpacked-u.most))), fmt.Errorf("%w: over %d MiB", ErrTooLarge, u.most>>20)
	case u.unpacked > max(ratioFrom, u.packed*maxRatio):
		return n, fmt.Errorf("%w: over %d times its size", ErrTooLarge, maxRatio)
	}

	return n, err
}

// counted counts the bytes of an input.
type counted struct {
	in io.Reader
	n  *int64
}

func (c counted) Read(p []byte) (int, error) {
	n, err := c.in.Read(p)
	*c.n += int64(n)
	return n, err
}
