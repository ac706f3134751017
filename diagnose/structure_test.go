package diagnose_test

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/sample"
)

// maxLoop is how many files may need each other to be understood.
const maxLoop = 25

// TestStructure prints how the files below diagnose hang together, and fails where too
// many of them can only be read together: run it with -v to see the figures.
func TestStructure(t *testing.T) {
	sample.SkipLong(t)
	all := readSources(t)
	rules := all.without("collect", "offsets", "logs")
	t.Log("without collect, offsets and logs:", rules.figures())
	t.Log("with them:", all.figures())
	for _, s := range []*sources{rules, all} {
		if loop := s.largestLoop(); len(loop) > maxLoop {
			t.Errorf("%d files reach each other, at most %d may:\n%s", len(loop), maxLoop, s.explain(loop))
		}
	}
}

// sources are the files below diagnose, by their path from there, without tests.
type sources struct {
	lines map[string]int
	// refs holds which files a file names something of, and one such name.
	refs map[string]map[string]string
}

// listed is what `go list` says of a package.
type listed struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// readSources type-checks each package below diagnose. What it imports comes compiled,
// and still knows in which file each name was declared.
func readSources(t *testing.T) *sources {
	t.Helper()
	root, err := filepath.Abs(".")
	if err != nil {
		t.Fatal(err)
	}
	packages := listPackages(t)
	set := token.NewFileSet()
	compiled := importer.ForCompiler(set, "gc", func(path string) (io.ReadCloser, error) {
		return os.Open(packages[path].Export)
	})
	s := &sources{lines: map[string]int{}, refs: map[string]map[string]string{}}
	for _, p := range packages {
		if p.Dir != root && !strings.HasPrefix(p.Dir, root+string(filepath.Separator)) {
			continue
		}
		var files []*ast.File
		for _, name := range p.GoFiles {
			files = append(files, s.parse(t, set, root, filepath.Join(p.Dir, name)))
		}
		info := &types.Info{Uses: map[*ast.Ident]types.Object{}}
		if _, err := (&types.Config{Importer: compiled}).Check(p.ImportPath, set, files, info); err != nil {
			t.Fatal(err)
		}
		for name, object := range info.Uses {
			s.refer(within(root, set.Position(name.Pos())), within(root, set.Position(object.Pos())), name.Name)
		}
	}
	return s
}

func listPackages(t *testing.T) map[string]listed {
	t.Helper()
	out, err := exec.Command("go", "list", "-deps", "-export", "-json=ImportPath,Dir,Export,GoFiles", "./...").Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	packages := map[string]listed{}
	for d := json.NewDecoder(bytes.NewReader(out)); ; {
		var p listed
		if err := d.Decode(&p); errors.Is(err, io.EOF) {
			return packages
		} else if err != nil {
			t.Fatal(err)
		}
		packages[p.ImportPath] = p
	}
}

func (s *sources) parse(t *testing.T, set *token.FileSet, root, path string) *ast.File {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	file, err := parser.ParseFile(set, path, text, parser.SkipObjectResolution)
	if err != nil {
		t.Fatal(err)
	}
	s.lines[within(root, token.Position{Filename: path})] = bytes.Count(text, []byte("\n"))
	return file
}

// within is the file's path below root, or nothing.
func within(root string, p token.Position) string {
	path, ok := strings.CutPrefix(p.Filename, root+string(filepath.Separator))
	if !ok {
		return ""
	}
	return filepath.ToSlash(path)
}

func (s *sources) refer(from, to, name string) {
	if from == "" || to == "" || from == to {
		return
	}
	if s.refs[from] == nil {
		s.refs[from] = map[string]string{}
	}
	if known := s.refs[from][to]; known == "" || name < known {
		s.refs[from][to] = name
	}
}

// without leaves out the packages in these folders.
func (s *sources) without(folders ...string) *sources {
	left := &sources{lines: map[string]int{}, refs: map[string]map[string]string{}}
	stays := func(file string) bool {
		folder, _, _ := strings.Cut(file, "/")
		return !slices.Contains(folders, folder)
	}
	for file, n := range s.lines {
		if !stays(file) {
			continue
		}
		left.lines[file] = n
		for to, name := range s.refs[file] {
			if stays(to) {
				left.refer(file, to, name)
			}
		}
	}
	return left
}

func (s *sources) figures() string {
	lines, refs := 0, 0
	for file, n := range s.lines {
		lines += n
		refs += len(s.refs[file])
	}
	return fmt.Sprintf("%d files, %d lines; %.1f references to other files per file; largest loop %d files",
		len(s.lines), lines, float64(refs)/float64(len(s.lines)), len(s.largestLoop()))
}

// largestLoop is the largest set of files that all reach each other.
func (s *sources) largestLoop() []string {
	reached := map[string]map[string]bool{}
	for file := range s.lines {
		reached[file] = map[string]bool{}
		s.reach(file, reached[file])
	}
	var largest []string
	for file := range s.lines {
		var loop []string
		for other := range reached[file] {
			if reached[other][file] {
				loop = append(loop, other)
			}
		}
		if len(loop) > len(largest) {
			largest = loop
		}
	}
	slices.Sort(largest)
	return largest
}

func (s *sources) reach(file string, seen map[string]bool) {
	for to := range s.refs[file] {
		if !seen[to] {
			seen[to] = true
			s.reach(to, seen)
		}
	}
}

// explain lists the loop's files, and for each what it needs of the others.
func (s *sources) explain(loop []string) string {
	var b strings.Builder
	for _, file := range loop {
		fmt.Fprintf(&b, "%s:", file)
		for _, to := range loop {
			if name := s.refs[file][to]; name != "" {
				fmt.Fprintf(&b, " %s (%s)", to, name)
			}
		}
		b.WriteString("\n")
	}
	return b.String()
}
