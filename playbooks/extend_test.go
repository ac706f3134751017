package playbooks

import (
	"io/fs"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// folderOf names its files a.yaml, b.yaml and so on.
func folderOf(files ...string) fstest.MapFS {
	folder := fstest.MapFS{}
	for i, text := range files {
		folder[strconv.FormatInt(int64(10+i), 36)+".yaml"] = &fstest.MapFile{Data: []byte(text)}
	}

	return folder
}

func loadFolder(t *testing.T, folder fs.FS) *Set {
	t.Helper()

	set := loadUnchecked(t, folder)
	if problems, _ := Review(set, rules.Rules()); len(problems) > 0 {
		t.Fatal(Problems(problems))
	}

	return set
}

const newStep = "id: ours, title: Call us, text: We know., safety: look"

func TestAnExtensionPlacesSteps(t *testing.T) {
	t.Parallel()

	for changes, want := range map[string]string{
		"steps: [{" + newStep + "}]":                              "ours end-the-pause longer",
		"steps: [{" + newStep + ", before: longer}]":              "end-the-pause ours longer",
		"branches: [{id: goes-on, steps: [{" + newStep + "}]}]":   "end-the-pause longer ours",
		"steps: [{id: end-the-pause, drop: true}]":                "longer",
		"steps: [{id: longer, when: has(host)}]":                  "end-the-pause",
		"steps: [{id: add-memory, when: null}]":                   "end-the-pause add-memory longer",
		"steps: [{id: check-the-network, before: end-the-pause}]": "check-the-network end-the-pause longer",

		"branches: [{id: confirmed, then: last}, {id: last, if: all fails, steps: [{" + newStep + "}]}]": "end-the-pause ours",
	} {
		set := loadFolder(t, folderOf("extends: session-timeout\n"+changes, branchedPlaybook))

		ids := collectIDs(set.Steps(*diagnoseLostSession(diagnose.Confirmed)))
		if got := strings.Join(ids, " "); got != want {
			t.Errorf("%s: got %s, want %s", changes, got, want)
		}
	}
}

func TestAKnownIDChangesOnlyTheGivenKeys(t *testing.T) {
	const changes = "extends: session-timeout\nsteps: [{id: read-the-log, title: Open Kibana, verify: {wait: 1d}, asks: {yes: it froze}}]"
	step := loadFolder(t, folderOf(changes, branchedPlaybook)).Steps(*diagnoseLostSession(diagnose.Likely))[0]

	got := []string{step.ID, step.Title, step.Text, step.Question.Yes, step.Question.No, step.View.Verify.String()}
	want := []string{"find-a-gap", "Open Kibana", "Look at the times.", "it froze", "it ran", "The members: nobody is evicted. Give it 24 h."}

	if !reflect.DeepEqual(got, want) {
		t.Errorf("got %q", got)
	}
}

func TestAClassExtendsAnother(t *testing.T) {
	set := loadFolder(t, folderOf(
		"class: process-gone\nextends: client-unreachable\nmeaning: It is gone.",
		"class: client-unreachable\nextends: session-timeout\nsteps: [{id: add-memory, drop: true}]",
		branchedPlaybook,
	))

	derived, _ := set.Show(diagnose.ProcessGone)
	base, _ := set.Show(diagnose.SessionTimeout)

	if derived.Meaning != "It is gone." || derived.Impact != base.Impact || len(derived.Steps) != len(base.Steps)-1 {
		t.Errorf("%+v", derived)
	}
}

func TestAnUnchangedCopyChangesNoCard(t *testing.T) {
	t.Parallel()

	builtIn := defaultSet(t)
	copied, _ := fs.Sub(embedded, "data")
	printed := fstest.MapFS{}
	extended := fstest.MapFS{}

	for _, book := range builtIn.List() {
		name := string(book.Class) + ".yaml"
		printed[name] = &fstest.MapFile{Data: builtIn.Source(book.Class)}
		extended[name] = &fstest.MapFile{Data: []byte("extends: " + book.Class)}
	}

	for how, folder := range map[string]fs.FS{"copied": copied, "printed": printed, "extended": extended} {
		set := loadFolder(t, folder)

		for _, book := range builtIn.List() {
			want, _ := builtIn.Runbook(book.Class)
			if got, _ := set.Runbook(book.Class); !reflect.DeepEqual(got, want) {
				t.Errorf("%s: the runbook of %s differs", how, book.Class)
			}

			if source := "\n" + string(set.Source(book.Class)); !strings.Contains(source, "\nclass: ") || strings.Contains(source, "\nextends:") {
				t.Errorf("%s: %s isn't printed as a whole playbook in block style", how, book.Class)
			}
		}

		for name, diagnosis := range corpus(t) {
			view := wording.View{Diagnosis: &diagnosis}
			if !reflect.DeepEqual(set.Fill(view, nil), builtIn.Fill(view, nil)) {
				t.Errorf("%s: the card of %s differs", how, name)
			}
		}
	}
}

func TestMistakesInAnExtensionNameItsLine(t *testing.T) {
	t.Parallel()

	const head = "extends: poll-interval\nsteps:\n"

	for _, test := range []struct{ text, place, want string }{
		{"extend: poll-interval", "a.yaml:1:", "extends"},
		{"extends: poll-intervall", "a.yaml:1:", "no playbook to extend"},
		{"extends:", "a.yaml:1:", "no playbook to extend"},
		{"extends: poll-interval\nteams: []", "a.yaml:2:", "wants the names of teams"},
		{"class: poll-interval\nteams: [shop]", "a.yaml:2:", "holds for all teams"},
		{head + "- {id: cap-the-bach, drop: true}", "a.yaml:3:", "cap-the-batch"},
		{head + "- {id: cap-the-bach, command: x}", "a.yaml:3:", "a new one needs `title`"},
		{head + "- {title: Call us}", "a.yaml:3:", "needs an id"},
		{head + "- null", "a.yaml:3:", "needs an id"},
		{head + "- {" + newStep + ", before: nothing}", "a.yaml:3:", `no step "nothing"`},
		{head + "- {" + newStep + ", befor: cap-the-batch}", "a.yaml:3:", "unknown key"},
		{head + "- {id: ours, title: Call us, text: We know.}", "a.yaml:3:", "steps[0].safety"},
		{head + "- id: cap-the-batch\n  text: See {nothing}.\nteams: [shop]", "a.yaml:4:", "no fact nothing"},
		{head + "- id: cap-the-batch\n  when: a b", "a.yaml:4:", "does not compile"},
		{"extends: lag-stable-group\nconditions: null", "a.yaml:1:", "your changes break the inherited"},
		{head + "- id: limit-the-call\n  command: restart {pod}", "a.yaml:4:", "without this command"},
		{head + "- {" + newStep + `, if: ours, when: group == "orders*"}`, "a.yaml:3:", `group startsWith "orders"`},
	} {
		set, err := Load(folderOf(test.text))
		if err == nil {
			err = Problems(Lint(set, rules.Rules()))
		}

		if !strings.Contains(err.Error(), test.want) {
			t.Errorf("%s: got %v", test.text, err)
		}

		for line := range strings.SplitSeq(err.Error(), "\n") {
			if !strings.HasPrefix(line, test.place) {
				t.Errorf("%s: misplaced: %s", test.text, line)
			}
		}
	}
}

func TestFilesCannotExtendEachOther(t *testing.T) {
	_, err := Load(folderOf("class: quiet\nextends: anomaly", "class: anomaly\nextends: quiet"))
	if err == nil || !strings.Contains(err.Error(), "circle") {
		t.Error(err)
	}
}

func TestMergingKeepsAUsersText(t *testing.T) {
	for _, text := range []string{"a: b # c", "  a\n\tb \n\n", "null", "007", "- *a", `'a' "b" \n`, "é\u00a0€ 🔥"} {
		set, err := Load(folderOf("extends: quiet\nsteps: [{" + newStep + ", command: " + strconv.Quote(text) + "}]"))
		if err != nil {
			t.Fatalf("%q: %v", text, err)
		}

		if added, _ := set.byClass.get(diagnose.Quiet).findStep("ours"); added.def.Command != text {
			t.Errorf("%q became %q", text, added.def.Command)
		}
	}
}

func TestANewFirstStepLeadsAnOrderedRunbook(t *testing.T) {
	builtIn, _ := defaultSet(t).Show(diagnose.LagStableGroup)
	set := loadFolder(t, folderOf("extends: lag-stable-group\nsteps: [{"+newStep+", before: "+builtIn.Steps[0].ID+"}]"))

	runbook, _ := set.Runbook(diagnose.LagStableGroup)
	if _, first, _ := findItem(runbook, func(item RunbookItem) bool { return item.ID != "" }); first.ID != "ours" {
		t.Errorf("the runbook begins with %s", first.ID)
	}
}

func TestAnOwnCommandKeepsItsStepsGuard(t *testing.T) {
	builtIn, _ := defaultSet(t).Show(diagnose.CrashLoop)
	skip := slices.IndexFunc(builtIn.Steps, func(def StepDef) bool { return strings.Contains(def.Command, "--to-offset") })
	id := builtIn.Steps[skip].ID
	set := loadFolder(t, folderOf("extends: crash-loop\nsteps: [{id: "+id+", when: null, command: shopctl skip}]"))

	for skippable, want := range map[string]bool{"yes": true, "no": false} {
		if got := slices.Contains(collectIDs(set.Steps(crashing(skippable))), id); got != want {
			t.Errorf("skippable is %s, and offered is %t", skippable, got)
		}
	}
}
