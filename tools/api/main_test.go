package main

import (
	"io"
	"os"
	"path"
	"path/filepath"
	"strings"
	"testing"
	"testing/fstest"
)

// release is a module. Each package follows a line with its folder.
const release = `
== shop
import inner "example.com/m/internal/first"

type Problem = inner.Problem

type Order struct {
	base
	ID    string "json:\"id\""
	Note  string "xml:\"note,omitempty\" jsonschema:\"a remark\""
	Limit inner.Limit
}
type base struct{ Owner string }

func (Order) Total() int { return 0 }
func (*Order) Cancel() {}
func (Order) apply() {}

type Store interface{ Save(Order) error }
type Event interface{ apply() }
type Level int
type Grade = Level
type Set[T comparable] map[T]bool

const High Level = 2

var Updates chan Order

func Find(name string, levels ...Level) (found Set[string]) { return }
func Sum[N ~int | ~int64](numbers []N) {}
func Open() (opened *session) { return }

type session struct{}

func (*session) Close() {}

== internal/first
type Problem struct{ Column int }
type Limit struct{ Per Window }
type Window struct{ Seconds int }
type Unreached struct{ Count int }
`

// edit is pairs of an old and a new text.
type edit []string

func TestBreaksFail(t *testing.T) {
	released := recordRelease(t)

	for want, change := range map[string]edit{
		"shop: removed":                             {"== shop", "== internal/shop"},
		"shop.Find: removed":                        {"func Find", "func Search"},
		"shop.Find: was func(string, ...":           {"...Level", "[]Level"},
		"shop.Sum: was":                             {"~int64", "int64"},
		"shop.High: was const shop.Level = 2":       {"= 2", "= 3"},
		"is const untyped int = 2":                  {"High Level", "High"},
		"is var <-chan shop.Order":                  {"chan Order", "<-chan Order"},
		"shop.Level: was type int, is type int8":    {"Level int", "Level int8"},
		"shop.Grade: was alias of shop.Level":       {"Grade = Level", "Grade Level"},
		"shop.Set: was type[comparable]":            {"T comparable", "T ~string"},
		"shop.Problem.Column: removed":              {"Column", "Col"},
		"was field int, is field int64":             {"Column int", "Column int64"},
		"was field int, is promoted field int":      {"{ Column int }", "{ place }; type place struct{ Column int }"},
		"shop.Order.Owner: removed":                 {"Owner", "Buyer"},
		`shop.Order.ID tag json: was "id"`:          {`\"id\"`, `\"key\"`},
		`is omitempty "id"`:                         {`\"id\"`, `\"id,omitempty\"`},
		"shop.Order.Limit: was":                     {"Limit inner.Limit", "Limit int"},
		"shop.Order.ID tag json: removed":           {"json:", "yaml:"},
		"is incomparable type struct":               {"Owner string", "Owner string; notes []string"},
		"shop.Order.Cancel: removed":                {"Cancel", "cancel"},
		"is pointer method func() int":              {"(Order) Total", "(*Order) Total"},
		"shop.Store.Flush: added":                   {"Save(Order) error", "Save(Order) error; Flush()"},
		"shop.Store.Error: added":                   {"Save(Order) error", "Save(Order) error; error"},
		"shop.Store: was type interface, is sealed": {"Save(Order) error", "Save(Order) error; flush()"},
		"shop.Order as shop.Event: removed":         {"(Order) apply", "(Order) use"},
		"<shop.Open>.Close: removed":                {"Close", "End"},
		"<<shop.Order.Limit>.Per>.Seconds: removed": {"Seconds", "Minutes"},
	} {
		t.Run(want, func(t *testing.T) { wantError(t, checkEdited(t, released, change), want) })
	}
}

func TestHarmlessChangesPass(t *testing.T) {
	released := recordRelease(t)

	for name, change := range map[string]edit{
		"nothing":                   {},
		"an internal package moves": {"internal/first", "internal/util/second"},
		"a type moves behind an alias": {
			"type Level int", "type Level = inner.Rank",
			"type Unreached", "type Rank int; type Unreached",
		},
		"a generic type moves behind an alias": {
			"map[T]bool", "= inner.Bag[T]",
			"type Unreached", "type Bag[K comparable] map[K]bool; type Unreached",
		},
		"a type comes out from behind its alias":  {"= inner.Problem", "struct{ Column int }"},
		"a name and its alias swap roles":         {"Level int", "Level = Grade", "Grade = Level", "Grade int"},
		"a new alias sorts first":                 {"type base", "type Alarm = Problem; type base"},
		"hidden types are renamed":                {"Window", "Span", "session", "handle", "base", "common"},
		"a hidden type gets an alias":             {"type base", "type Limit = inner.Limit; type base"},
		"a new field reaches a hidden type first": {"Owner string", "Owner string; Age inner.Window"},
		"an unreachable type changes":             {"Count", "Number"},
		"parameters are renamed":                  {"name string", "id string", "[N ", "[M ", "[]N", "[]M"},
		"a field gets another tag":                {"json:", `yaml:\"id\" json:`},
		"a promoted field becomes direct":         {"\tbase\n", "\tOwner string\n"},
		"values get a pointer's method":           {"(*Order) Cancel", "(Order) Cancel"},
		"a key is always written":                 {",omitempty", ""},
		"a description is reworded":               {"a remark", "any text"},
		"a sealed interface grows":                {"{ apply() }", "{ apply(); Total() int }"},
	} {
		t.Run(name, func(t *testing.T) { noError(t, checkEdited(t, released, change)) })
	}
}

func TestAnExceptionExcusesOnlyItsOwnBreak(t *testing.T) {
	released := recordRelease(t)
	exceptions := filepath.Join(filepath.Dir(released), exceptionsFile)
	noError(t, os.WriteFile(exceptions, []byte("shop.Problem.Column: removed\n"), 0o600))

	noError(t, checkEdited(t, released, edit{"Column", "Col"}))
	wantError(t, checkEdited(t, released, edit{"Column", "Col", "Owner", "Buyer"}), "shop.Order.Owner: removed")
	wantError(t, checkEdited(t, released, nil), "shop.Problem.Column: works again")
}

func TestBadInputFails(t *testing.T) {
	released := recordRelease(t)
	wantError(t, run(t.Context(), []string{"check", "."}, io.Discard), "usage")
	wantError(t, checkEdited(t, released, edit{"Column int", "Column number"}), "undefined: number")
	wantError(t, checkEdited(t, released+".missing", nil), "reading a list")

	noError(t, os.Truncate(released, 0))
	wantError(t, checkEdited(t, released, nil), "api.txt:1")
}

func recordRelease(t *testing.T) (file string) {
	var text strings.Builder
	noError(t, run(t.Context(), []string{"list", writeModule(t, release)}, &text))

	file = filepath.Join(t.TempDir(), "api.txt")
	noError(t, os.WriteFile(file, []byte(text.String()), 0o600))
	return file
}

func checkEdited(t *testing.T, released string, change edit) error {
	for i := 0; i < len(change); i += 2 {
		if !strings.Contains(release, change[i]) {
			t.Fatalf("the release has no %q to change", change[i])
		}
	}

	dir := writeModule(t, strings.NewReplacer(change...).Replace(release))
	return run(t.Context(), []string{"check", dir, released}, io.Discard)
}

func writeModule(t *testing.T, text string) (dir string) {
	files := fstest.MapFS{"go.mod": {Data: []byte("module example.com/m\ngo 1.24\n")}}
	for _, part := range strings.Split(text, "\n== ")[1:] {
		folder, code, _ := strings.Cut(part, "\n")
		files[folder+"/code.go"] = &fstest.MapFile{Data: []byte("package " + path.Base(folder) + "\n" + code)}
	}

	dir = t.TempDir()
	noError(t, os.CopyFS(dir, files))
	return dir
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func wantError(t *testing.T, err error, words string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), words) {
		t.Errorf("got %v, want an error with %q", err, words)
	}
}
