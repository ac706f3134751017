package textfile

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/iotest"
)

func TestRead(t *testing.T) {
	file := filepath.Join(t.TempDir(), "text")
	for name, c := range map[string]struct{ saved, want string }{
		"empty":            {"", ""},
		"one byte":         {"a", "a"},
		"UTF-8 with a BOM": {"\xef\xbb\xbfé\n", "é\n"},
		"UTF-16LE":         {"\xff\xfe\xe9\x00\r\x00\n\x00", "é\n"},
		"UTF-16BE":         {"\xfe\xff\x00\xe9\xd8\x3d\xde\x00", "é😀"},
		"truncated UTF-16": {"\xff\xfea\x00b", "a\ufffd"},
		"line ends":        {"a\r\n\r\nb\rc\n\n", "a\n\nb\nc\n\n"},
		"Latin-1":          {"\xe9t\xe9", "\xe9t\xe9"},
		"many buffers":     {strings.Repeat("a\r\n", 9000), strings.Repeat("a\n", 9000)},
	} {
		if err := os.WriteFile(file, []byte(c.saved), 0o600); err != nil {
			t.Fatal(err)
		}
		if got, err := Read(file, int64(len(c.saved))); err != nil || string(got) != c.want {
			t.Errorf("%s: %q, %v", name, got, err)
		}
	}
}

func TestReadRefusesALargeFile(t *testing.T) {
	_, err := Read("textfile.go", 1<<10)
	if at, ok := errors.AsType[*fs.PathError](err); !ok || at.Error() != "read textfile.go: the file is larger than the limit of 1 kB" {
		t.Error(err)
	}
}

func TestTextComesBeforeAReadError(t *testing.T) {
	got, err := io.ReadAll(NewReader(io.MultiReader(strings.NewReader("one\r\ntw"), iotest.ErrReader(io.ErrUnexpectedEOF))))
	if string(got) != "one\ntw" || !errors.Is(err, io.ErrUnexpectedEOF) {
		t.Errorf("%q, %v", got, err)
	}
}

// The result does not depend on where reads end.
func FuzzReader(f *testing.F) {
	for _, s := range []string{"a\r\nb\r", "\xef\xbb\xbfa", "\xff\xfe\r\x00\n\x00\x3d\xd8\x00\xde"} {
		f.Add([]byte(s))
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		got, err := io.ReadAll(NewReader(iotest.OneByteReader(bytes.NewReader(data))))
		if want := Decode(data); err != nil || !bytes.Equal(got, want) || bytes.ContainsRune(got, '\r') {
			t.Fatalf("%q, %v; want %q", got, err, want)
		}
	})
}

func TestCheckSizesRefusesOnlyWhatIsTooLarge(t *testing.T) {
	if err := CheckSizes(1<<20, "", "missing", ".", os.DevNull, "textfile.go"); err != nil {
		t.Error(err)
	}

	if err := CheckSizes(1<<10, "missing", "textfile.go"); !errors.Is(err, ErrTooLarge) {
		t.Errorf("a large file: %v", err)
	}

	const endless = "/dev/zero"
	if _, err := os.Stat(endless); err == nil && !errors.Is(CheckSizes(1<<10, endless), ErrTooLarge) {
		t.Errorf("%s is accepted", endless)
	}
}
