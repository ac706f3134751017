package synthetic

import (
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path"
	"testing/fstest"
)

// DirFS is [os.DirFS] for a folder of the corpus. Beside each case.json that names a synthetic case, it can also open an
// evidence.json with that case's evidence. Listings of folders don't show those files.
func DirFS(dir string) fs.FS { return corpusFS{os.DirFS(dir)} }

type corpusFS struct{ stored fs.FS }

func (c corpusFS) Open(name string) (fs.File, error) {
	file, err := c.stored.Open(name)
	if path.Base(name) != "evidence.json" || !errors.Is(err, fs.ErrNotExist) {
		return file, err
	}

	caseName := c.readGeneratedName(path.Dir(name))
	if caseName == "" {
		return nil, err
	}

	evidence, err := Generate(caseName)
	if err != nil {
		return nil, err
	}
	return fstest.MapFS{name: {Data: evidence}}.Open(name)
}

// readGeneratedName returns "" for a recorded case, and for a folder without a readable case.json.
func (c corpusFS) readGeneratedName(dir string) string {
	var meta struct {
		Generated string `json:"generated"`
	}

	raw, err := fs.ReadFile(c.stored, path.Join(dir, "case.json"))
	if err != nil || json.Unmarshal(raw, &meta) != nil {
		return ""
	}
	return meta.Generated
}
