package playbooks

import (
	"embed"
	"fmt"
	"io/fs"
	"maps"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

//go:embed data/*.yaml
var embedded embed.FS

// playbooksByClass has a playbook for each class. A built-in one is compiled when it is first used, because most
// commands need only one.
type playbooksByClass map[diagnose.Class]func() *playbook

// get returns nil for a class without a playbook.
func (p playbooksByClass) get(class diagnose.Class) *playbook {
	if load, exists := p[class]; exists {
		return load()
	}

	return nil
}

func (p playbooksByClass) put(book *playbook) {
	p[book.Class] = func() *playbook { return book }
}

// listBuiltIn returns the playbooks that all sets share, which are read-only. Each file is named after its class.
var listBuiltIn = sync.OnceValues(func() (playbooksByClass, error) {
	folder, err := fs.Sub(embedded, "data")
	if err != nil {
		return nil, fmt.Errorf("open the built-in playbooks: %w", err)
	}

	files, err := fs.Glob(folder, "*.yaml")
	if err != nil {
		return nil, fmt.Errorf("list the built-in playbooks: %w", err)
	}

	books := playbooksByClass{}
	for _, file := range files {
		class := diagnose.Class(strings.TrimSuffix(file, ".yaml"))
		books[class] = sync.OnceValue(func() *playbook { return mustCompileBuiltIn(folder, class, books) })
	}

	return books, nil
})

// mustCompileBuiltIn compiles a class's file, which may extend another of the built-in playbooks. It panics on a
// mistake: the file is part of the program, and a test compiles them all.
func mustCompileBuiltIn(folder fs.FS, class diagnose.Class, builtIn playbooksByClass) *playbook {
	books := maps.Clone(builtIn)
	delete(books, class)

	file := string(class) + ".yaml"
	l := loader{set: &Set{byClass: books}, fileOf: map[diagnose.Class]string{}}
	l.readFile(folder, file)
	l.deriveClasses()

	if len(l.problems) > 0 {
		panic(l.problems)
	}

	book := books.get(class)
	if book == nil {
		panic(file + " must have the class that it is named after")
	}

	return book
}
