package main

import (
	"regexp"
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

func TestDocPlaybookExamplesPassLint(t *testing.T) {
	t.Parallel()
	for _, example := range findYAMLExamples(pages(t)["custom-playbooks.md"]) {
		if !hasTopKey(example, "extends") {
			continue
		}

		w := newWorld(t)
		w.write("own.yaml", example)

		if result := cli(t, nil, nil, "playbooks", "lint", "--dir", w.dir); result.stdout != "playbooks: fine\n" {
			t.Errorf("%s%+v", example, result)
		}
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

func TestDocPlaybookFactsExist(t *testing.T) {
	_, table, _ := strings.Cut(pages(t)["custom-playbooks.md"], "| facts | causes | meaning |\n|---|---|---|\n")
	name := regexp.MustCompile(`[\w-]+`)

	for row := range strings.SplitSeq(strings.TrimSpace(table), "\n") {
		cells := strings.Split(row, "|")

		// A cause with few facts of its own stands for all.
		for _, class := range name.FindAllString(strings.Replace(cells[2], " all ", "quiet", 1), -1) {
			listed := "\n" + cli(t, nil, nil, "playbooks", "show", class, "--facts").stdout

			for _, fact := range name.FindAllString(cells[1], -1) {
				if !strings.Contains(listed, "\n"+fact+" (") {
					t.Errorf("%s has no fact %s", class, fact)
				}
			}
		}
	}
}
