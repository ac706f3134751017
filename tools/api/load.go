package main

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
)

// module is a Go module's declarations.
type module struct {
	// public has the packages that users can import, by their path within the module.
	public map[string]*types.Package
	// own has the internal ones too.
	own map[*types.Package]bool
}

// source is a package as go list describes it.
type source struct {
	ImportPath, Name, Dir string
	GoFiles               []string
	ImportMap             map[string]string
	Module                struct {
		Path string
		Main bool
	}
}

func (s source) isPublic() bool {
	isInternal := strings.Contains(s.ImportPath+"/", "/internal/")
	return s.Module.Main && s.Name != "main" && !isInternal
}

// loadModule reads declarations only. That takes seconds, where compiling an old release takes minutes.
func loadModule(ctx context.Context, dir string) (module, error) {
	sources, err := listSources(ctx, dir)
	if err != nil {
		return module{}, err
	}

	mod := module{public: map[string]*types.Package{}, own: map[*types.Package]bool{}}
	checked := map[string]*types.Package{"unsafe": types.Unsafe}
	positions := token.NewFileSet()

	for _, src := range sources {
		if src.ImportPath == "unsafe" {
			continue
		}

		pkg, err := checkTypes(positions, src, checked)
		if err != nil {
			return module{}, fmt.Errorf("reading package %s: %w", src.ImportPath, err)
		}

		checked[src.ImportPath] = pkg
		mod.own[pkg] = src.Module.Main
		if src.isPublic() {
			mod.public[strings.TrimPrefix(src.ImportPath, src.Module.Path+"/")] = pkg
		}
	}
	return mod, nil
}

// listSources returns each package after those that it imports, for the same platform on every machine.
func listSources(ctx context.Context, dir string) ([]source, error) {
	var complaint strings.Builder
	goList := exec.CommandContext(ctx, "go", "list", "-deps", "-json=ImportPath,Name,Dir,GoFiles,ImportMap,Module", "./...")
	goList.Dir = dir
	goList.Env = append(os.Environ(), "GOOS=linux", "GOARCH=amd64", "CGO_ENABLED=0", "GOWORK=off")
	goList.Stderr = &complaint

	output, err := goList.Output()
	if err != nil {
		return nil, fmt.Errorf("listing the packages in %s: %w\n%s", dir, err, &complaint)
	}

	var sources []source
	for decoder := json.NewDecoder(bytes.NewReader(output)); decoder.More(); {
		var src source
		if err := decoder.Decode(&src); err != nil {
			return nil, fmt.Errorf("reading the output of go list: %w", err)
		}
		sources = append(sources, src)
	}
	return sources, nil
}

func checkTypes(positions *token.FileSet, src source, checked map[string]*types.Package) (*types.Package, error) {
	var files []*ast.File
	for _, name := range src.GoFiles {
		file, err := parser.ParseFile(positions, filepath.Join(src.Dir, name), nil, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}

	config := types.Config{IgnoreFuncBodies: true, Importer: importer{checked: checked, vendored: src.ImportMap}}
	return config.Check(src.ImportPath, positions, files, nil)
}

type importer struct {
	checked  map[string]*types.Package
	vendored map[string]string
}

func (i importer) Import(path string) (*types.Package, error) {
	if vendored, found := i.vendored[path]; found {
		path = vendored
	}

	pkg, found := i.checked[path]
	if !found {
		return nil, fmt.Errorf("go list didn't name %s", path)
	}
	return pkg, nil
}
