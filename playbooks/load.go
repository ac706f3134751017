package playbooks

import (
	"cmp"
	"fmt"
	"io/fs"
	"maps"
	"path"
	"reflect"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// The limits of a user's folder. Parsing takes about a hundred times a file's size in memory, and each team that a file
// names gets a playbook of its own.
const (
	maxFile           = 256 << 10
	maxFolder         = 4 << 20
	maxTeamExtensions = 2000
)

// extension is a file with `extends`.
type extension struct {
	changes *strictyaml.Node
	// base is the class that it extends, and class the one that the result is for.
	base, class diagnose.Class
	teams       []string
}

// loader reads one folder into a set.
type loader struct {
	set *Set
	// builtIn has the playbooks that a user's folder is put over. It is nil while they are read themselves.
	builtIn playbooksByClass
	// fileOf names the file that has given each class its playbook.
	fileOf map[diagnose.Class]string
	// derivations make one class's playbook from another's, and extensions change a class's own.
	derivations, extensions []extension
	problems                Problems
	// bytesRead and teamExtensions count what the limits of a folder bound.
	bytesRead, teamExtensions int
}

// addOverlay reads every .yaml and .yml file at the top of fsys. Whole playbooks apply first, then the extensions for
// everybody, and then those for teams, each in the order of their files' names.
func (s *Set) addOverlay(fsys fs.FS) Problems {
	entries, err := fs.ReadDir(fsys, ".")
	if err != nil {
		return Problems{{Message: "the folder of playbooks cannot be read: " + say.FileError(err)}}
	}

	l := loader{set: s, builtIn: maps.Clone(s.byClass), fileOf: map[diagnose.Class]string{}}
	for _, entry := range entries {
		if ext := strings.ToLower(path.Ext(entry.Name())); !entry.IsDir() && (ext == ".yaml" || ext == ".yml") {
			l.readFile(fsys, entry.Name())
		}

		if l.bytesRead > maxFolder {
			return Problems{{Message: fmt.Sprintf("the playbooks are larger than the limit of %d MB in all", maxFolder>>20)}}
		}
	}

	if l.teamExtensions > maxTeamExtensions {
		return Problems{{Message: fmt.Sprintf("the files name teams %d times, which is more than the limit of %d: "+
			"leave `teams` out of those that hold for all", l.teamExtensions, maxTeamExtensions)}}
	}

	l.deriveClasses()
	l.applyExtensions()

	return sortDistinct(l.problems)
}

// sortDistinct has each problem once, although its file may serve several playbooks.
func sortDistinct(problems []strictyaml.Problem) (distinct []strictyaml.Problem) {
	seen := map[strictyaml.Problem]bool{}
	for _, problem := range problems {
		if !seen[problem] {
			seen[problem] = true
			distinct = append(distinct, problem)
		}
	}

	strictyaml.Sort(distinct)
	return distinct
}

// report notes problems, and says whether there were any.
func (l *loader) report(problems ...strictyaml.Problem) bool {
	l.problems = append(l.problems, problems...)
	return len(problems) > 0
}

func (l *loader) readFile(fsys fs.FS, name string) {
	data, err := textfile.ReadRawFS(fsys, name, maxFile)
	if err != nil {
		l.report(strictyaml.Problem{File: name, Message: "the file cannot be read: " + say.FileError(err)})
		return
	}

	l.bytesRead += len(data)
	doc, problems := strictyaml.Open(name, data)

	switch {
	case l.report(problems...):
	case doc.Has("$.extends"):
		l.readExtension(doc)
	case !doc.Has("$.class") && l.report(doc.Check(reflect.TypeFor[extensionKeys]())...): // `extends` may be misspelt
	case doc.Has("$.teams"):
		l.report(doc.At("$.teams", "a whole playbook holds for all teams: begin the file with `extends` in place of `class`"))
	default:
		book, problems := readPlaybook(doc, func() []byte { return textfile.Decode(data) })
		if !l.report(problems...) {
			l.putWhole(book)
		}
	}
}

func (l *loader) readExtension(doc *strictyaml.Document) {
	if l.report(doc.Check(reflect.TypeFor[extensionKeys]())...) {
		return
	}

	changes, problems := doc.Tree()
	if l.report(problems...) {
		return
	}

	file := extension{changes: changes, base: diagnose.Class(changes.Get("extends").Text())}
	file.class = cmp.Or(diagnose.Class(changes.Get("class").Text()), file.base)

	teams := changes.Get("teams")
	for _, team := range teams.Items() {
		file.teams = append(file.teams, team.Text())
	}

	l.teamExtensions += len(file.teams)
	lacksName := len(file.teams) == 0 || slices.Contains(file.teams, "")

	switch {
	case teams != nil && lacksName:
		l.report(teams.Problem("wants the names of teams; without this key the file holds for all"))
	case file.class == file.base:
		l.extensions = append(l.extensions, file)
	case teams != nil:
		l.report(teams.Problem("a file with another class replaces that playbook for all teams: remove `class` or `teams`"))
	default:
		l.derivations = append(l.derivations, file)
	}
}

// putWhole makes a playbook that of its class. Two for one class are a mistake.
func (l *loader) putWhole(book *playbook) {
	if other, isTaken := l.fileOf[book.Class]; isTaken {
		l.report(book.doc.At("$.class", fmt.Sprintf("the class %s has a playbook in %s already", book.Class, other)))
		return
	}

	if l.builtIn != nil {
		book.replaces = true
		book.compareWith(l.builtIn.get(book.Class))
	}

	l.fileOf[book.Class] = book.doc.At("$.class", "").File
	l.set.byClass.put(book)
}

// deriveClasses makes the playbooks that extend another class's, each after its base.
func (l *loader) deriveClasses() {
	pending := l.derivations
	isReady := func(file extension) bool {
		return !slices.ContainsFunc(pending, func(other extension) bool { return other.class == file.base })
	}

	for len(pending) > 0 {
		i := slices.IndexFunc(pending, isReady)
		if i < 0 {
			l.report(pending[0].changes.Get("extends").Problem("the files extend each other in a circle: make one a whole playbook"))
			return
		}

		if book, ok := l.extend(l.set.byClass.get(pending[i].base), pending[i], nil); ok {
			l.putWhole(book)
		}

		pending = slices.Delete(pending, i, i+1)
	}
}

func (l *loader) applyExtensions() {
	for _, file := range l.extensions {
		if len(file.teams) == 0 {
			l.applyExtension(file, l.set.byClass)
		}
	}

	l.set.byTeam = map[string]teamPlaybooks{}
	for _, file := range l.extensions {
		for _, team := range file.changes.Get("teams").Items() {
			if _, isKnown := l.set.byTeam[team.Text()]; !isKnown {
				l.set.byTeam[team.Text()] = teamPlaybooks{byClass: maps.Clone(l.set.byClass), namedAt: team}
			}

			l.applyExtension(file, l.set.byTeam[team.Text()].byClass)
		}
	}
}

// applyExtension changes a playbook among books. A change to the poll timeout's also holds for static members.
func (l *loader) applyExtension(file extension, books playbooksByClass) {
	original := books.get(file.class)

	apply := func(base, writtenFor *playbook) bool {
		book, ok := l.extend(base, file, writtenFor)
		if ok {
			book.replaces = base.replaces
			book.compareWith(l.builtIn.get(book.Class))
			book.markAddedCommands(base)
			books.put(book)
		}

		return ok
	}

	if apply(original, nil) && file.class == diagnose.PollInterval {
		if twin := books.get(diagnose.PollIntervalStatic); twin.replaces == original.replaces {
			apply(twin, original)
		}
	}
}

// extend returns a playbook with a file's changes. writtenFor is set where the file names the playbook's twin.
func (l *loader) extend(base *playbook, file extension, writtenFor *playbook) (*playbook, bool) {
	extends := file.changes.Get("extends")
	if base == nil {
		l.report(extends.Problem("%q has no playbook to extend%s; `playbooks list` shows them", file.base, nearClass(file.base)))
		return nil, false
	}

	values, problems := base.values()
	if l.report(problems...) {
		return nil, false
	}

	values = values.Clone()
	merge := merger{book: values, byUser: l.builtIn != nil}
	if writtenFor != nil {
		merge.original, _ = writtenFor.values() // it has just been extended itself
	}

	if base.overlay {
		values.PassOn(extends)
	} else if merge.byUser {
		values.PassTo(extends)
	}

	if file.class != file.base {
		merge.byUser = false // a copy of a built-in file must merge as that does
		values.Delete("symptoms")
	}

	merge.mergeFile(file.changes)
	if l.report(merge.problems...) {
		return nil, false
	}

	book, problems := readPlaybook(values.Document(), values.Marshal)
	return book, !l.report(problems...)
}
