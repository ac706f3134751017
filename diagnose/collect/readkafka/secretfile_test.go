package readkafka

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPasswordFileWithBOM(t *testing.T) {
	file := filepath.Join(t.TempDir(), "password")
	for _, saved := range []string{"\xef\xbb\xbfpw\r\n", "\xff\xfep\x00w\x00\r\x00\n\x00"} {
		if err := os.WriteFile(file, []byte(saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := (source{field: "password", file: file}).load(); err != nil || got != "pw" {
			t.Errorf("%q: %q, %v", saved, string(got), err)
		}
	}
}
