package playbooks

import (
	"io/fs"
	"reflect"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// folderOf names its files a.yaml, b.yaml and so on.
func folderOf(files ...string) fstest.MapFS {
	folder := fstest.MapFS{}
	for i, text := range files {
		folder[string(rune('a'+i))+".yaml"] = &fstest.MapFile{Data: []byte(text)}
	}

	return folder
}

func loadFolder(t *testing.T, folder fs.FS) *Set {
	t.Helper()

	set, err := Load(folder)
	if err != nil {
		t.Fatal(err)
	}
	if problems, _ := Review(set, rules.Rules()); len(problems) > 0 {
		t.Fatal(Problems(problems))
	}

	return set
}

const newStep = "id: ours, title: Call us, text: We know., safety: look"

func TestAnExtensionPlacesSteps(t *testing.T) {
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
			view := View{Diagnosis: &diagnosis}
			if !reflect.DeepEqual(set.Fill(view, nil), builtIn.Fill(view, nil)) {
				t.Errorf("%s: the card of %s differs", how, name)
			}
		}
	}
}
