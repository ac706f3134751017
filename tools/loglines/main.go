// Command loglines finds the log statements and error texts of source trees and says
// which of them package logs knows. It is how tools/loglines/lines.tsv grows when
// a client has a new version:
//
//	go run ./tools/loglines java@4.2.0=DIR java@3.9.2=DIR 'librdkafka@2.15.0=DIR'
//
// It prints one line a text: client, versions, level, kind ("-" when unknown), text, with
// {} for what the program fills in.
package main

import (
	"bufio"
	"cmp"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// found is one text of one client.
type found struct {
	client, level, text, file string
	versions                  []string
}

func main() {
	files := flag.String("files", "", "a pattern for the names of files; empty for all")
	unknown := flag.Bool("unknown", false, "print only what is not known")
	flag.Parse()
	if err := run(flag.Args(), *files, *unknown); err != nil {
		fmt.Fprintln(os.Stderr, "loglines:", err)
		os.Exit(1)
	}
}

func run(trees []string, files string, unknown bool) error {
	name, err := regexp.Compile(files)
	if err != nil {
		return fmt.Errorf("-files: %w", err)
	}
	all := map[string]*found{}
	for _, tree := range trees {
		who, dir, ok := strings.Cut(tree, "=")
		client, version, ok2 := strings.Cut(who, "@")
		if !ok || !ok2 {
			return fmt.Errorf("%q is not of the form CLIENT@VERSION=DIR", tree)
		}
		err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() || !name.MatchString(path) || strings.Contains(filepath.Base(path), "test") {
				return err
			}
			raw, err := os.ReadFile(path)
			if err != nil {
				return err
			}
			for _, f := range statements(filepath.Ext(path), string(raw)) {
				key := client + "\t" + f.text
				if all[key] == nil {
					f.client, f.file = client, filepath.Base(path)
					all[key] = &f
				}
				if v := &all[key].versions; !slices.Contains(*v, version) {
					*v = append(*v, version)
				}
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("read %s: %w", dir, err)
		}
	}
	out := bufio.NewWriter(os.Stdout)
	for _, f := range sorted(all) {
		kind := known(f.client, f.text)
		if unknown && kind != "-" {
			continue
		}
		_, _ = out.WriteString(strings.Join([]string{f.client, strings.Join(f.versions, " "), f.level, kind, f.file, f.text}, "\t") + "\n") // Flush says what failed
	}
	return out.Flush()
}

func sorted(all map[string]*found) []*found {
	var out []*found
	for _, f := range all {
		out = append(out, f)
	}
	slices.SortFunc(out, func(a, b *found) int {
		return cmp.Or(cmp.Compare(a.client, b.client), cmp.Compare(a.file, b.file), cmp.Compare(a.text, b.text))
	})
	return out
}
