//go:build long && record

package playbooks

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// TestRecordExtensions writes extends.zip. Only a release's own code knows all its names, so .ci/compat runs this in
// the release's source, which has its binary at the top.
func TestRecordExtensions(t *testing.T) {
	overlay := fstest.MapFS{}
	put := func(name, text string) { overlay[name] = &fstest.MapFile{Data: []byte(text), Mode: 0o644} }

	var writer extensionWriter
	for _, book := range defaultSet(t).listAllPlaybooks() {
		put(string(book.Class)+".yaml", writer.write(book))
	}

	dir := t.TempDir()
	if err := os.CopyFS(dir, overlay); err != nil {
		t.Fatal(err)
	}

	check := exec.Command("../kafka-oncall", "check", "config", "../docs/config.reference.yaml")
	check.Env = []string{
		"KAFKA_ONCALL_PLAYBOOKS_DIR=" + dir, "KAFKA_ONCALL_LISTEN=127.0.0.1:0", "SLACK_BOT_TOKEN=xoxb-1", "SLACK_APP_TOKEN=xapp-1",
	}
	if output, err := check.CombinedOutput(); err != nil {
		t.Fatalf("the release refuses the overlay: %v\n%s", err, output)
	}

	set := loadAsTheBotDoes(t, overlay)
	put(mergedList, listMergedEffects(set).join())
	put(offeredList, listOfferedSteps(t, set).join())

	var packed bytes.Buffer
	archive := zip.NewWriter(&packed)
	if err := errors.Join(archive.AddFS(overlay), archive.Close()); err != nil {
		t.Fatal(err)
	}

	if err := os.WriteFile("extends.zip", packed.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

func (e overlayEffects) join() string { return strings.Join(slices.Sorted(maps.Keys(e)), "\n") }

// extensionWriter numbers the new steps across files, because one file may hold for two classes.
type extensionWriter struct{ added int }

func (w *extensionWriter) write(book *playbook) string {
	lines := []string{"extends: " + string(book.Class), "steps:"}
	for _, change := range slices.Concat(w.useFacts(book), w.useAnswersAndConditions(book), w.useSteps(book)) {
		lines = append(lines, "  - "+change)
	}

	if len(book.Branches) > 0 {
		lines = append(lines, "branches:")
	}
	for _, branch := range book.Branches {
		lines = append(lines, fmt.Sprintf("  - {id: %s, steps: [%s]}", branch.ID, w.newStep("in branch "+branch.ID, "text: Ours.")))
	}

	return strings.Join(lines, "\n") + "\n"
}

func (w *extensionWriter) newStep(title, keys string) string {
	w.added++
	return fmt.Sprintf("{id: %s%d, title: %s, safety: look, %s}", addedPrefix, w.added, title, keys)
}

func (w *extensionWriter) newStepOnWord(kind, name, word string) string {
	return w.newStep(kind+" "+name+" is "+word, fmt.Sprintf("text: Ours., when: '%s == %q'", name, word))
}

// useFacts adds a step for each fact, whose condition needs the fact's type, and one for each of its words.
func (w *extensionWriter) useFacts(book *playbook) (steps []string) {
	specs := CommonFacts()
	for _, rule := range rules.Rules() {
		if rule.Class == book.Class {
			specs = append(specs, rule.Provides...)
		}
	}

	for _, typed := range listTypedFacts(book.Class) {
		specs = append(specs, typed.spec())
		for _, word := range typed.words {
			steps = append(steps, w.newStepOnWord("fact", typed.name, word))
		}
	}

	ofUser := playbook{Playbook: book.Playbook, overlay: true}
	zeros := ofUser.retiredTypes()
	for _, spec := range specs {
		zeros[spec.Name] = 0
		if unit(spec.Unit).IsText() {
			zeros[spec.Name] = ""
		}
	}

	for _, name := range slices.Sorted(maps.Keys(zeros)) {
		keys := fmt.Sprintf("text: 'It is {%[1]s}.', when: '%[1]s + %#[2]v == %[1]s'", name, zeros[name])
		if _, isRetiredCondition := zeros[name].(bool); isRetiredCondition {
			keys = "text: Ours., when: " + name
		}

		steps = append(steps, w.newStep("fact "+name, keys))
	}

	return steps
}

func (w *extensionWriter) useAnswersAndConditions(book *playbook) (steps []string) {
	for _, name := range book.listAnswerNames() {
		for _, answer := range []diagnose.Answer{diagnose.Yes, diagnose.No, diagnose.Unknown} {
			steps = append(steps, w.newStepOnWord("answer", name, answerWords[answer]))
		}
	}

	for _, name := range slices.Sorted(maps.Keys(book.Conditions)) {
		steps = append(steps, w.newStep("condition "+name, "text: Ours., when: "+name))
	}

	return steps
}

// useSteps gives each step a text with its computed values, and adds a step before it under each of its ids.
func (w *extensionWriter) useSteps(book *playbook) (changes []string) {
	for _, def := range book.Steps {
		text := changedText
		for _, computed := range def.Compute {
			text += " {" + computed.Name + "}"
		}
		changes = append(changes, fmt.Sprintf("{id: %s, text: %q}", def.ID, text))

		for _, id := range append(book.listFormerIDs(&def), def.ID) {
			changes = append(changes, w.newStep("before step "+id, "text: Ours., before: "+id))
		}
	}

	return changes
}
