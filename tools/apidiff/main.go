// Command apidiff writes the exported API of the module in a folder to standard output, for
// `go tool apidiff -m`. Unlike that tool's -w it leaves out internal packages and source
// positions: the result is committed, so it has to be small and name no paths.
package main

import (
	"archive/zip"
	"fmt"
	"go/token"
	"io"
	"log"
	"os"
	"strings"

	"golang.org/x/tools/go/gcexportdata"
	"golang.org/x/tools/go/packages"
)

func main() {
	log.SetFlags(0)
	if len(os.Args) != 2 {
		log.Fatal("usage: go run . MODULE-DIR >api.zip")
	}
	if err := writeAPI(os.Stdout, os.Args[1]); err != nil {
		log.Fatal(err)
	}
}

func writeAPI(w io.Writer, dir string) error {
	pkgs, err := packages.Load(&packages.Config{Dir: dir, Mode: packages.NeedName | packages.NeedTypes | packages.NeedModule}, "./...")
	if err != nil {
		return fmt.Errorf("load %s: %w", dir, err)
	}
	if len(pkgs) == 0 || packages.PrintErrors(pkgs) > 0 {
		return fmt.Errorf("%s has no module that compiles", dir)
	}
	archive := zip.NewWriter(w)
	// Entries are not compressed: they repeat each other, so the whole compresses far better.
	entry, err := archive.CreateHeader(&zip.FileHeader{Name: "module"})
	if err != nil {
		return err
	}
	if _, err := io.WriteString(entry, pkgs[0].Module.Path); err != nil {
		return err
	}
	for _, p := range pkgs {
		if p.Name == "main" || p.Types.Scope().Len() == 0 || strings.Contains(p.PkgPath+"/", "/internal/") {
			continue
		}
		if entry, err = archive.CreateHeader(&zip.FileHeader{Name: p.PkgPath + ".x"}); err != nil {
			return err
		}
		if err := gcexportdata.Write(entry, token.NewFileSet(), p.Types); err != nil {
			return fmt.Errorf("write %s: %w", p.PkgPath, err)
		}
	}
	return archive.Close()
}
