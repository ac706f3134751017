package evidencefile

import (
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// maxCaseBytes bounds case.json, which is a few lines.
const maxCaseBytes = 1 << 20

// ErrNoEvidence says that a folder has no evidence file.
var ErrNoEvidence = errors.New("the folder holds no evidence.json and no evidence.json.gz")

// ReadCaseMeta reads case.json.
func ReadCaseMeta(root fs.FS, dir string) ([]byte, error) {
	raw, err := textfile.ReadRawFS(root, path.Join(dir, "case.json"), maxCaseBytes)
	return textfile.Decode(raw), err
}

// ReadCaseEvidence reads evidence.json or the same gzipped.
func ReadCaseEvidence(root fs.FS, dir string) ([]byte, error) {
	raw, err := textfile.ReadRawFS(root, path.Join(dir, "evidence.json"), diagnose.MaxEncodedBytes)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return textfile.Decode(raw), err
	}
	raw, err = textfile.ReadRawFS(root, path.Join(dir, "evidence.json.gz"), diagnose.MaxEncodedBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return nil, ErrNoEvidence
	}
	if err != nil {
		return nil, err
	}
	if raw, err = Unzip(raw); err != nil {
		return nil, fmt.Errorf("evidence.json.gz: %w", err)
	}
	return raw, nil
}
