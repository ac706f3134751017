package main

import (
	"cmp"
	_ "embed"
	"flag"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

var update = flag.Bool("update", false, "write docs/classes/log-lines.md and the meanings in lines.tsv")

//go:embed lines.tsv
var lines string

const page = "../../docs/classes/log-lines.md"

// The table says what each line is taken for, and the page shows one line for each meaning.
func TestPage(t *testing.T) {
	var table strings.Builder
	var recognised []printed
	all := 0
	for line := range strings.Lines(lines) {
		f := strings.Split(strings.TrimSpace(line), "\t")
		if len(f) < 4 {
			t.Fatalf("lines.tsv: %q has no four columns", line)
		}
		all++
		kind := known(f[0], f[3])
		what := findMeaning(t, kind)
		if what != unknown {
			recognised = append(recognised, printed{program: f[0], text: cutAdvice(f[0], f[3], kind), meaning: what})
		}
		fmt.Fprintf(&table, "%s\t%s\n", strings.Join(f[:4], "\t"), what)
	}
	keepWritten(t, "lines.tsv", table.String())
	keepWritten(t, page, fmt.Sprintf(intro, len(recognised), all)+listMeanings(recognised))
}

const unknown = "not known yet"

const intro = `# Log lines

What ` + "`diagnose --logs`" + ` makes of the lines that Kafka's brokers and clients print about groups, coordinators, fetch
sessions and connections, with one example for each meaning; … stands for what the program fills in.

[The full table](../../tools/loglines/lines.tsv) has each line from the programs' sources, with its versions, level and meaning. %d of %d are known.
The others count as [unknown errors](../command-line.md#what-is-recognised) where nothing else explains a log.
` + "`tools/loglines` finds new ones; `go test ./tools/loglines -update` writes the meanings and this page.\n\n"

func findMeaning(t *testing.T, kind string) string {
	t.Helper()
	c := logs.FindCause(diagnose.LogFinding{Cause: kind})
	if kind == "-" || c != nil && c.Kind == diagnose.LogOtherError {
		return unknown
	}
	what := means[diagnose.LogKind(kind)]
	if what == "" && c != nil {
		what = strings.NewReplacer("{topic}", "a topic", "{broker}", "a broker").Replace(cmp.Or(c.Headline, c.Means))
	}
	if what == "" {
		t.Errorf("%s has no meaning in means.go", kind)
	}
	return what
}

// keepWritten writes a file with -update, and otherwise compares it.
func keepWritten(t *testing.T, path, want string) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, []byte(want), 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	if raw, err := os.ReadFile(path); err != nil || string(raw) != want {
		t.Errorf("%s differs (go test ./tools/loglines -update): %v", path, err)
	}
}

// printed is a line as a program prints it.
type printed struct{ program, text, meaning string }

// minWords is the least that a reader recognises a message by.
const minWords = 4

// cutAdvice ends a text after the first sentence at which it is taken for the same kind as the whole.
func cutAdvice(program, text, kind string) string {
	start := ""
	for sentence := range strings.SplitAfterSeq(text, ". ") {
		start += sentence
		if len(strings.Fields(strings.ReplaceAll(start, "{}", ""))) >= minWords && known(program, strings.TrimSpace(start)) == kind {
			break
		}
	}
	return strings.TrimSpace(start)
}

// listMeanings gives each meaning with its shortest line of at least minWords, Java's or the broker's if they have one.
func listMeanings(all []printed) string {
	rank := func(p printed) int {
		n := len(p.text)
		if p.program != "java" && p.program != "broker" {
			n += 1_000
		}
		if len(strings.Fields(strings.ReplaceAll(p.text, "{}", ""))) < minWords {
			n += 10_000
		}
		return n
	}
	var rows []string
	for _, same := range groupBy(all, func(p printed) string { return p.meaning }) {
		p := slices.MinFunc(same, func(a, b printed) int { return cmp.Compare(rank(a), rank(b)) })
		rows = append(rows, fmt.Sprintf("- %s (%s): `%s`\n", p.meaning, p.program, strings.NewReplacer("`", "'", "{}", "…").Replace(p.text)))
	}
	slices.Sort(rows)
	return strings.Join(rows, "")
}

// groupBy keeps the order in which the keys first appear.
func groupBy[T any](all []T, key func(T) string) [][]T {
	var groups [][]T
	for _, x := range all {
		if i := slices.IndexFunc(groups, func(g []T) bool { return key(g[0]) == key(x) }); i >= 0 {
			groups[i] = append(groups[i], x)
		} else {
			groups = append(groups, []T{x})
		}
	}
	return groups
}
