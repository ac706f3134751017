package main

import (
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
)

// list says what each name is. As text it has a sorted line for each, such as "playbooks.Problem.Column: field int".
type list map[string]string

// A restriction begins a description. Losing it breaks nobody, and gaining it does.
const (
	incomparable = "incomparable " // a type without ==
	sealed       = "sealed "       // an interface with a private method, which no user can implement
	promoted     = "promoted "     // a field that no literal can set
	pointer      = "pointer "      // a method that values lack
	omitEmpty    = "omitempty "    // a key that may be absent
)

const (
	aliasOf = "alias of "
	// requiredMethod describes a new method of a released interface, which users' implementations lack.
	requiredMethod = "required method"
)

func readList(file string) (list, error) {
	text, err := os.ReadFile(file)
	if err != nil {
		return nil, fmt.Errorf("reading a list: %w", err)
	}

	entries := list{}
	for i, line := range strings.Split(strings.TrimSpace(string(text)), "\n") {
		name, description, found := strings.Cut(line, ": ")
		if !found {
			return nil, fmt.Errorf("%s:%d: want NAME: DESCRIPTION; restore the file from git", file, i+1)
		}
		entries[name] = description
	}
	return entries, nil
}

func (l list) has(name string) bool {
	_, found := l[name]
	return found
}

func (l list) sortNames() []string { return slices.Sorted(maps.Keys(l)) }

func (l list) String() string {
	var text strings.Builder
	for _, name := range l.sortNames() {
		fmt.Fprintf(&text, "%s: %s\n", name, l[name])
	}
	return text.String()
}

// findBreaks says of each name how its change can break a program that was written against the release.
func findBreaks(released, today list) list {
	breaks := list{}
	removed := ""

	for _, name := range released.sortNames() {
		switch {
		case isPartOf(name, removed): // its owner is reported
		case !today.has(name) && isHiddenType(name): // the line that reached it is reported
			removed = name
		case !today.has(name):
			breaks[name] = "removed"
			removed = name
		case !fulfils(today[name], released[name]):
			breaks[name] = fmt.Sprintf("was %s, is %s", released[name], today[name])
		}
	}

	for name, description := range today {
		if description == requiredMethod {
			breaks[name] = "added to an interface that users implement"
		}
	}
	return breaks
}

func isHiddenType(name string) bool {
	return strings.HasSuffix(name, ">") && !strings.Contains(name, " ")
}

func isPartOf(name, owner string) bool {
	return strings.HasPrefix(name, owner+".") || strings.HasPrefix(name, owner+" ")
}

func fulfils(description, promise string) bool {
	return slices.ContainsFunc([]string{"", incomparable, sealed, promoted, pointer, omitEmpty}, func(lost string) bool {
		return lost+description == promise
	})
}
