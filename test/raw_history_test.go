package test

import (
	"bytes"
	"encoding/json"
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
)

// rawFields are a group's raw history, by the types of package diagnose that have them.
var rawFields = map[string][]string{"Group": {"Snapshots", "Lag"}, "GroupHistory": {"Records", "Commits"}}

// rawReaders may use them, and so may the packages below those that end in a slash.
var rawReaders = []string{
	"diagnose/timeline/",
	"diagnose",                                                        // it defines and sorts them
	"diagnose/collect/", "diagnose/offsets", "cmd/kafka-oncall/demo/", // they fill them in
	"diagnose/score", // it takes evidence away
}

type listedPackage struct {
	ImportPath, Dir, Export string
	GoFiles                 []string
}

// Whoever works out a group's state again from its records comes to another answer than the timeline.
func TestOnlyTheTimelineReadsRawHistory(t *testing.T) {
	all, files := listPackages(t), token.NewFileSet()
	imports := importer.ForCompiler(files, "gc", func(path string) (io.ReadCloser, error) { return os.Open(all[path].Export) })
	model, err := imports.Import(module + "diagnose")
	if err != nil {
		t.Fatal(err)
	}
	raw := map[types.Object]bool{}
	for name, fields := range rawFields {
		for _, field := range fields {
			object, _, _ := types.LookupFieldOrMethod(model.Scope().Lookup(name).Type(), true, model, field)
			raw[object] = true
		}
	}
	seenInTimeline := 0
	for path, p := range all {
		name, isOwn := strings.CutPrefix(path, module)
		isAllowed := slices.ContainsFunc(rawReaders, func(r string) bool { return name == r || strings.HasSuffix(r, "/") && strings.HasPrefix(name+"/", r) })
		if !isOwn || isAllowed && name != "diagnose/timeline" {
			continue
		}
		for id, object := range listUses(t, p, files, imports) {
			if raw[object] && isAllowed {
				seenInTimeline++
			} else if raw[object] {
				t.Errorf("%s reads a group's raw %s; ask package timeline", files.Position(id.Pos()), id.Name)
			}
		}
	}
	if seenInTimeline == 0 {
		t.Error("the check doesn't see the timeline's own reads")
	}
}

// listPackages lists what the program is made of, with the compiler's export data.
func listPackages(t *testing.T) map[string]listedPackage {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-export", "-deps", "-json=ImportPath,Dir,Export,GoFiles", module+"cmd/kafka-oncall").Output()
	if err != nil {
		t.Fatal(err)
	}
	all := map[string]listedPackage{}
	for list := json.NewDecoder(bytes.NewReader(out)); list.More(); {
		var p listedPackage
		if err := list.Decode(&p); err != nil {
			t.Fatal(err)
		}
		all[p.ImportPath] = p
	}
	return all
}

func listUses(t *testing.T, p listedPackage, files *token.FileSet, imports types.Importer) map[*ast.Ident]types.Object {
	t.Helper()
	var parsed []*ast.File
	for _, name := range p.GoFiles {
		file, err := parser.ParseFile(files, filepath.Join(p.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			t.Fatal(err)
		}
		parsed = append(parsed, file)
	}
	info := types.Info{Uses: map[*ast.Ident]types.Object{}}
	if _, err := (&types.Config{Importer: imports}).Check(p.ImportPath, files, parsed, &info); err != nil {
		t.Fatal(err)
	}
	return info.Uses
}
