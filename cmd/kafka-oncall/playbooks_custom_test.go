package main

import (
	"regexp"
	"slices"
	"strings"
	"testing"
)

// followPlaybookPage writes the two files that custom-playbooks.md begins with, and returns the configuration's path.
func followPlaybookPage(t *testing.T, replacements ...string) string {
	t.Helper()

	w := newWorld(t)
	w.writeNamedFiles()
	example := findYAMLExamples(pages(t)["custom-playbooks.md"])[1]

	return w.write("config.yaml", strings.NewReplacer(replacements...).Replace(example))
}

func findPlaybookExamples(page string) []string {
	return slices.DeleteFunc(findYAMLExamples(page), func(example string) bool { return !hasTopKey(example, "extends") })
}

func wantPlaybookPassesLint(t *testing.T, playbook string) {
	t.Helper()

	w := newWorld(t)
	w.write("own.yaml", playbook)

	if result := cli(t, nil, nil, "playbooks", "lint", "--dir", w.dir); result.stdout != "playbooks: fine\n" {
		t.Errorf("%s%+v", playbook, result)
	}
}

func TestDocPlaybookExamplesPassLint(t *testing.T) {
	t.Parallel()
	for _, example := range findPlaybookExamples(pages(t)["custom-playbooks.md"]) {
		wantPlaybookPassesLint(t, example)
	}
}

func TestDocPlaybookPreview(t *testing.T) {
	t.Parallel()
	show := []string{"playbooks", "show", "poll-interval", "-c", followPlaybookPage(t)}

	card := cli(t, nil, nil, append(show, "--card", "--team", "shop")...)
	wantParts(t, "the team's card", card.stdout, []string{"Next: pause the nightly import", "shopctl restart orders"}, []string{"kubectl"})

	card = cli(t, nil, nil, append(show, "--card")...)
	wantParts(t, "the common card", card.stdout, []string{"kubectl rollout restart deployment orders"}, []string{"shopctl"})

	runbook := cli(t, nil, nil, append(show, "--team", "shop")...)
	wantParts(t, "the runbook", runbook.stdout, []string{"Pause the nightly import", "shopctl restart"}, nil)

	whole := cli(t, nil, nil, append(show, "--team", "shop", "-o", "yaml")...)
	wantParts(t, "the file", whole.stdout, []string{"class: poll-interval", "pause-the-import", "cap-the-batch"}, []string{"extends:"})

	mistyped := cli(t, nil, nil, append(show, "--team", "shpo")...)
	wantParts(t, "a mistyped team", mistyped.stderr, []string{"--team shpo", "shop"}, nil)
}

func TestLintOfPlaybooksChecksTheConfiguration(t *testing.T) {
	t.Parallel()
	for _, test := range []struct {
		right, wrong, want string
		code               int
	}{
		{"restart {group}", "restart {pod}", "config.yaml:8:25: teams[0].commands.restart-consumer: warning: the bot doesn't always know {pod}", 0},
		{"name: shop", "name: shops", `shop.yaml:2:9: teams[0]: warning: the configuration has no team "shop"`, 0},
		{"deployment {group}", "deployment {grup}", "config.yaml:3:21: commands.restart-consumer: can't use {grup}", exitUsage},
		{"restart-consumer: kubectl", "skip-record: kubectl", "commands.skip-record: takes no command", exitUsage},
	} {
		result := cli(t, nil, nil, "playbooks", "lint", "-c", followPlaybookPage(t, test.right, test.wrong))
		if result.code != test.code || !strings.Contains(result.stdout+result.stderr, test.want) {
			t.Errorf("%s: %+v", test.wrong, result)
		}
	}
}

// findDocumentedFacts reads the page's table of facts. Each line of the result has a cause, and then names of facts.
func findDocumentedFacts(page string) (lines []string) {
	_, table, _ := strings.Cut(page, "| facts | causes | meaning |\n|---|---|---|\n")
	name := regexp.MustCompile(`[\w-]+`)

	for row := range strings.SplitSeq(strings.TrimSpace(table), "\n") {
		cells := strings.Split(row, "|")
		facts := strings.Join(name.FindAllString(cells[1], -1), " ")

		// A cause with few facts of its own stands for all.
		for _, class := range name.FindAllString(strings.Replace(cells[2], " all ", "quiet", 1), -1) {
			lines = append(lines, class+" "+facts)
		}
	}

	return lines
}

func wantFactsExist(t *testing.T, lines []string) {
	t.Helper()

	for _, line := range lines {
		class, facts, _ := strings.Cut(line, " ")
		listed := "\n" + cli(t, nil, nil, "playbooks", "show", class, "--facts").stdout

		for fact := range strings.FieldsSeq(facts) {
			if !strings.Contains(listed, "\n"+fact+" (") {
				t.Errorf("%s has no fact %s", class, fact)
			}
		}
	}
}

func TestDocPlaybookFactsExist(t *testing.T) {
	wantFactsExist(t, findDocumentedFacts(pages(t)["custom-playbooks.md"]))
}
