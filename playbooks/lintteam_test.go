package playbooks

import (
	"fmt"
	"io/fs"
	"maps"
	"reflect"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// A file for all teams is checked whole, so it shows what the shorter check of a team's file must find.
func TestATeamsFileHasTheProblemsOfACommonOne(t *testing.T) {
	const base = `class: poll-interval
meaning: A poll came late.
impact: Records wait.
verify: {read: The lag., shows: It falls., wait: 5m}
conditions: {is_small: members < 2}
steps:
  - {id: ask, title: Ask, text: Ask them., safety: look, asks: {name: is_slow, question: "Slow?", yes: it is slow, no: it isn't}}
  - {id: answered, title: Wait, text: Wait., safety: look, when: is_slow == "yes"}
  - {id: small, title: Add one, text: Add one., safety: look, when: is_small}
  - {id: count, title: Count, text: "Run {twice}.", safety: look, compute: [{name: twice, expr: members * 2, show: "{members} × 2 = {twice}"}]}
`

	for name, changes := range map[string]string{
		"a new step":                   `steps: [{id: new, title: "{nothing}", text: Go., safety: look, before: ask}]`,
		"a changed step":               `steps: [{id: small, text: "{nothing}"}]`,
		"a changed condition":          `conditions: {is_small: nothing < 2}`,
		"a dropped condition":          `conditions: {is_small: null}`,
		"a dropped question":           `steps: [{id: ask, drop: true}]`,
		"a condition hides a fact":     `conditions: {members: 1 < 2}`,
		"a condition takes a name":     `conditions: {twice: 1 < 2}`,
		"an answer hides a number":     `steps: [{id: ask, asks: {name: members}}]`,
		"a change to every step's end": `verify: {read: "{nothing}"}`,
	} {
		review := func(secondLine string) []strictyaml.Problem {
			problems, _ := Review(loadUnchecked(t, folderOf(base, "extends: poll-interval\n"+secondLine+"\n"+changes)), rules.Rules())
			return problems
		}

		want := review("# for all teams")
		if got := review("teams: [shop]"); len(want) == 0 || !slices.Equal(got, want) {
			t.Errorf("%s: got\n%v\nwant\n%v", name, Problems(got), Problems(want))
		}
	}
}

func loadUnchecked(tb testing.TB, folder fs.FS) *Set {
	tb.Helper()

	set, err := Load(folder)
	if err != nil {
		tb.Fatal(err)
	}

	return set
}

func TestMergedValuesDecodeAsTheirFileDoes(t *testing.T) {
	for _, book := range loadUnchecked(t, nil).listAllPlaybooks() {
		var fromText, fromValues Playbook

		_, problems := strictyaml.Decode("a.yaml", book.source(), &fromText)
		values, _ := book.values()
		problems = append(problems, values.Document().Decode(&fromValues)...)

		if len(problems) > 0 || !reflect.DeepEqual(fromText, fromValues) {
			t.Errorf("%s: %v\n%+v\n%+v", book.Class, problems, fromText, fromValues)
		}
	}
}

func TestAFolderIsBounded(t *testing.T) {
	large := "extends: poll-interval\n# " + strings.Repeat("x", maxFile-100)
	manyTeams := "extends: poll-interval\nteams: [" + strings.Repeat("a, ", maxTeamExtensions) + "a]"

	for want, folder := range map[string]fstest.MapFS{
		"larger than the limit of 4 MB in all": folderOf(slices.Repeat([]string{large}, 17)...),
		"more than the limit of 2000":          folderOf(manyTeams),
	} {
		if _, err := Load(folder); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%v: got %v, want %q", slices.Sorted(maps.Keys(folder)), err, want)
		}
	}
}

func BenchmarkPlaybooksOfTeams(b *testing.B) {
	const file = "extends: poll-interval\nteams: [t%d]\nsteps: [{id: pause, title: Pause the import, text: It floods., safety: change-client}]"

	for _, teams := range []int{1, 30} {
		var files []string
		for team := range teams {
			files = append(files, fmt.Sprintf(file, team))
		}

		b.Run(fmt.Sprint(teams), func(b *testing.B) {
			for b.Loop() {
				if problems, _ := Review(loadUnchecked(b, folderOf(files...)), rules.Rules()); len(problems) > 0 {
					b.Fatal(problems)
				}
			}
		})
	}
}
