package playbooks

import (
	"maps"
	"slices"
	"strings"

	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// These checks find what is valid in a user's file, and still doesn't do what its author meant.

// listAllPlaybooks returns the common playbooks, and those that teams have in their place.
func (s *Set) listAllPlaybooks() (books []*playbook) {
	for _, listed := range s.List() {
		common := s.byClass.get(listed.Class)
		books = append(books, common)

		for _, team := range slices.Sorted(maps.Keys(s.byTeam)) {
			if own := s.byTeam[team].byClass.get(listed.Class); own != common {
				books = append(books, own)
			}
		}
	}

	return books
}

// listUnknownTeams warns of the teams that a file names and the configuration lacks.
func (s *Set) listUnknownTeams() (warnings []strictyaml.Problem) {
	if s.site == nil {
		return nil
	}

	known := slices.Sorted(maps.Keys(s.site.Teams))
	for name, team := range s.byTeam {
		if !slices.Contains(known, name) {
			hint := say.DidYouMean(name, known)
			warnings = append(warnings, team.namedAt.Problem("the configuration has no team %q, so no card gets this%s", name, hint))
		}
	}

	return warnings
}

// isAboutInherited reports whether a problem lies in what an extension takes from a built-in playbook.
func isAboutInherited(problem strictyaml.Problem) bool { return problem.Field == "extends" }

// subjectFacts are optional only because causes have different subjects, and not all have a team.
var subjectFacts = []string{"team", "group", "broker", "topic"}

// lintOwnCommand warns of a fact that may be missing, and that only the command of a user's step needs.
func (l *linter) lintOwnCommand(at string, st step) {
	if !st.hasOwnCommand {
		return
	}

	expected := slices.Concat(subjectFacts, st.title.names(), st.tells.names(), st.text.names(),
		identifiers(st.def.When), identifiers(l.playbook.Conditions[st.def.When]))

	for _, name := range st.command.names() {
		switch {
		case !l.facts[name].Optional || slices.Contains(expected, name):
		case st.outlivesCommand:
			l.warn(at, "%s", describeUnsureFact(name))
		default:
			l.warn(at, "the bot doesn't always know {%s}, and then leaves out this step: if you want that, add when: has(%s)", name, name)
		}
	}
}

// lintPatterns warns of a name that is compared with a pattern, as `teams` would take it.
func (l *linter) lintPatterns(at string, tree *parser.Tree) {
	var found comparisons
	ast.Walk(&tree.Node, &found)

	for _, compared := range found {
		prefix, _, hasStar := strings.Cut(compared.word, "*")
		if hasStar && compared.word != "*" && compared.operator != "matches" {
			l.warn(at, "* is no wildcard here: write %s startsWith %q, or use endsWith or contains", compared.name, prefix)
		}
	}
}
