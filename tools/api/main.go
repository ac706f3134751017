// Command api lists a module's exported Go API as text, and checks that the module keeps the lists of its releases.
// See docs/maintainers/compatibility.md.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log"
	"os"
	"path/filepath"
	"strings"
)

// exceptionsFile may lie beside a release's list. Its lines begin with the names that are known to be broken.
const exceptionsFile = "api-exceptions.txt"

func main() {
	log.SetFlags(0)
	if err := run(context.Background(), os.Args[1:], os.Stdout); err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, args []string, out io.Writer) error {
	wantsList := len(args) == 2 && args[0] == "list"
	wantsCheck := len(args) > 2 && args[0] == "check"
	if !wantsList && !wantsCheck {
		return errors.New("usage: api list MODULE-DIR | api check MODULE-DIR LIST [LIST...]")
	}

	mod, err := loadModule(ctx, args[1])
	if err != nil {
		return err
	}
	if wantsList {
		_, err := io.WriteString(out, describeModule(mod, nil).String())
		return err
	}

	var failures []error
	for _, file := range args[2:] {
		failures = append(failures, checkRelease(mod, file, out))
	}
	return errors.Join(failures...)
}

// checkRelease fails unless the module breaks exactly the release's exceptions.
func checkRelease(mod module, file string, out io.Writer) error {
	released, err := readList(file)
	if err != nil {
		return err
	}
	exceptions, err := readList(filepath.Join(filepath.Dir(file), exceptionsFile))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}

	breaks := findBreaks(released, describeModule(mod, released))
	for name := range exceptions {
		if breaks.has(name) {
			delete(breaks, name)
		} else {
			breaks[name] = "works again, so take it out of " + exceptionsFile
		}
	}
	if len(breaks) > 0 {
		return fmt.Errorf("%s is not kept; keep each old name as an alias or a deprecated forwarder:\n%s",
			file, strings.TrimSpace(breaks.String()))
	}

	_, err = fmt.Fprintf(out, "%s is kept: %d lines, %d exceptions\n", file, len(released), len(exceptions))
	return err
}
