// Package casefile reads the folder of a case: case.json, and evidence that is stored or generated.
package casefile

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/internal/text/textfile"
)

// maxCaseBytes bounds case.json, which is a few lines.
const maxCaseBytes = 1 << 20

// ReadMeta reads case.json.
func ReadMeta(root fs.FS, dir string) ([]byte, error) {
	raw, err := textfile.ReadRawFS(root, path.Join(dir, "case.json"), maxCaseBytes)
	return textfile.Decode(raw), err
}

// ReadEvidence reads evidence.json or the same gzipped. Without either, case.json may name a synthetic case.
func ReadEvidence(root fs.FS, dir string) ([]byte, error) {
	raw, err := textfile.ReadRawFS(root, path.Join(dir, "evidence.json"), diagnose.MaxEncodedBytes)
	if err == nil || !errors.Is(err, fs.ErrNotExist) {
		return textfile.Decode(raw), err
	}
	raw, err = textfile.ReadRawFS(root, path.Join(dir, "evidence.json.gz"), diagnose.MaxEncodedBytes)
	if errors.Is(err, fs.ErrNotExist) {
		return generateEvidence(root, dir)
	}
	if err != nil {
		return nil, err
	}
	if raw, err = evidencefile.Unzip(raw); err != nil {
		return nil, fmt.Errorf("evidence.json.gz: %w", err)
	}
	return raw, nil
}

func generateEvidence(root fs.FS, dir string) ([]byte, error) {
	var meta struct {
		Generated string `json:"generated"`
	}
	if raw, err := ReadMeta(root, dir); err != nil || json.Unmarshal(raw, &meta) != nil || meta.Generated == "" {
		return nil, errors.New("the folder holds no evidence.json and no evidence.json.gz")
	}
	return synthetic.Generate(meta.Generated)
}
