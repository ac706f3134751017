//go:build long

package commandtest

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

var kafkaCommand = regexp.MustCompile("kafka-[a-z-]+\\.sh [^`\n]+")

// findCommands returns each printed command with one place that prints it.
func findCommands(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	add := func(place string, texts ...string) {
		for _, command := range kafkaCommand.FindAllString(strings.Join(texts, "\n"), -1) {
			found[command] = place
		}
	}
	set, err := playbooks.Default()
	check(t, err)
	for _, book := range set.List() {
		for _, step := range book.Steps {
			add(string(book.Class), step.Command, step.Title, step.Words())
			for _, v := range step.Variants() {
				add(string(book.Class), v.Command, v.Words())
			}
		}
	}
	for _, pattern := range []string{"README.md", "docs/*.md", "docs/maintainers/specification.md"} {
		pages, err := filepath.Glob("../../" + pattern)
		check(t, err)
		for _, page := range pages {
			if name := filepath.Base(page); name == "kafka.md" || name == "cli-reference.md" {
				continue // the bot's own ACLs are proven in e2e, and the help only names a tool
			}
			text, err := os.ReadFile(page)
			check(t, err)
			add(page, string(text))
		}
	}
	pages, err := filepath.Glob("../../docs/classes/*.md")
	check(t, err)
	for _, page := range pages {
		text, err := os.ReadFile(page)
		check(t, err)
		for _, command := range kafkaCommand.FindAllString(string(text), -1) {
			if strings.Contains(command, "--bootstrap-server") { // without a server, a sentence only names the tool
				add(page, findTemplate(command))
			}
		}
	}
	return found
}

var quotedPlaceholder = regexp.MustCompile(`\\\{\w+\\\}`)

// findTemplate returns the proven command that a class page has filled with its example's values or with shell variables, or else the page's own.
func findTemplate(filled string) string {
	for _, p := range proofs {
		pattern := quotedPlaceholder.ReplaceAllString(regexp.QuoteMeta(p.command), `(?:[\w.,:-]+|"\$$\w+")`)
		if regexp.MustCompile("^" + pattern + "$").MatchString(filled) {
			return p.command
		}
	}
	return filled
}

func TestEveryPrintedCommandHasAProof(t *testing.T) {
	printed := findCommands(t)
	for _, p := range proofs {
		if printed[p.command] == "" {
			t.Errorf("proof %s is of a command that nothing prints: %s", p.name, p.command)
		}
		delete(printed, p.command)
	}
	for command, place := range printed {
		t.Errorf("%s prints a command without a proof; add one to proofs_test.go and run it with -tags lab:\n%s", place, command)
	}
}

func TestCommandsAreShownForTheVersionsThatHaveThem(t *testing.T) {
	for _, p := range proofs {
		for version, want := range map[string]bool{"3.9.2": !p.needs4, "4.4.0": true} {
			if got := newFixture(t, &cluster{version: version}, p).command; (got != "") != want {
				t.Errorf("%s on %s: command %q, want shown = %t", p.name, version, got, want)
			}
		}
	}
}
