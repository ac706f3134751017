// Package evidencefile packs the bytes of an evidence file and unpacks them again:
// JSON as diagnose writes it, or the same gzipped. It opens no file.
package evidencefile

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

// Decode reads the JSON of evidence that this release or an earlier one has written.
func Decode(data []byte) (diagnose.Evidence, error) {
	evidence, err := diagnose.Decode(data)
	logs.UpgradeEvidence(&evidence)

	return evidence, err
}

// Pack gzips evidence at a level of compress/gzip. The same bytes give the same
// result with one release of Go.
func Pack(data []byte, level int) ([]byte, error) {
	var b bytes.Buffer
	z, err := gzip.NewWriterLevel(&b, level)
	if err != nil {
		return nil, fmt.Errorf("zip evidence: %w", err)
	}

	_, err = z.Write(data)
	if err = errors.Join(err, z.Close()); err != nil {
		return nil, fmt.Errorf("zip evidence: %w", err)
	}

	return b.Bytes(), nil
}

// Unpack returns plain evidence as it is, and gzipped evidence, known by its first
// bytes, unzipped.
func Unpack(data []byte) ([]byte, error) {
	if !bytes.HasPrefix(data, []byte{0x1f, 0x8b}) {
		return data, nil
	}
	return Unzip(data)
}

// Unzip refuses what unpacks to more than [diagnose.MaxEncodedBytes].
func Unzip(data []byte) ([]byte, error) {
	// The size is counted first, so that a decompression bomb takes no memory.
	size, err := unzipTo(io.Discard, data)
	if err != nil {
		return nil, fmt.Errorf("unzip evidence: %w", err)
	}

	if size > diagnose.MaxEncodedBytes {
		return nil, fmt.Errorf("evidence unpacks to more than the limit of %d MB; is this an evidence file?", diagnose.MaxEncodedBytes>>20)
	}

	out := bytes.NewBuffer(make([]byte, 0, size+bytes.MinRead))
	if _, err := unzipTo(out, data); err != nil {
		return nil, fmt.Errorf("unzip evidence: %w", err)
	}

	return out.Bytes(), nil
}

// unzipTo stops one byte past the limit.
func unzipTo(out io.Writer, data []byte) (size int64, err error) {
	unzipped, err := gzip.NewReader(bytes.NewReader(data))
	if err != nil {
		return 0, err
	}

	return io.Copy(out, io.LimitReader(unzipped, diagnose.MaxEncodedBytes+1))
}
