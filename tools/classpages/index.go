package classpages

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// BotPage is the runbook of the bot's own alerts. It is the one page of the folder that isn't generated.
const BotPage = "the-bot-itself.md"

const indexIntro = `# Runbooks

Each cause that kafka-oncall can name has a runbook: what to look at first, and what to do in which case. Find it below
[by error](#by-error), [by alert](#by-alert-or-metric), [by setting](#by-setting) or [among all causes](#all-causes).
` + "`kafka-oncall explain UNKNOWN_MEMBER_ID` and `/kafka-diagnose playbook UNKNOWN_MEMBER_ID` search by the same words." + `
`

const indexEnd = `
## About these pages

A cause's code never changes its meaning, and its page never moves, so alerts can link to it. [The rules](rules.md) has the exact thresholds and their sources.
In the examples, many names and addresses differ from those in the linked evidence. The figures are the same.
The pages are generated from the rules, the playbooks and the corpus (` + "`go test -tags long ./cmd/kafka-oncall -run ClassPages -update`" + `); edit those.
`

func writeIndex(set *playbooks.Set) string {
	var b strings.Builder
	b.WriteString(indexIntro)
	for _, cause := range intent.ListMainCauses(set) {
		var lines []string
		for _, class := range cause.Classes {
			r, _ := set.Runbook(class)
			lines = append(lines, fmt.Sprintf("[%s](%s.md): %s", r.Title, class, richtext.Markdown(r.Meaning)))
		}
		writeList(&b, "## "+say.Upper(cause.Term), lines)
	}
	writeTerms(&b, set, "By error", func(p playbooks.Playbook) []string { return p.Symptoms.Errors })
	writeTerms(&b, set, "By alert or metric", func(p playbooks.Playbook) []string { return p.Symptoms.Alerts })
	fmt.Fprintf(&b, "\nThe alerts that begin with `KafkaOncall` are [about the bot itself](%s).\n", BotPage)
	writeTerms(&b, set, "By setting", playbooks.Playbook.Settings)
	b.WriteString("\n## All causes\n")
	for _, family := range familyOrder {
		var lines []string
		for _, e := range diagnose.Catalogue() {
			if e.Family == family {
				lines = append(lines, linkClass(e.Class)+": "+e.Headline)
			}
		}
		writeList(&b, "### "+say.Upper(families[family]), lines)
	}
	return b.String() + indexEnd
}

// familyOrder begins with the main causes.
var familyOrder = []diagnose.Family{
	diagnose.FamilyRestartBurst, diagnose.FamilySustainedThrash, diagnose.FamilyEvictionTrigger,
	diagnose.FamilyStall, diagnose.FamilyBasics, diagnose.FamilyOther, diagnose.FamilyNone,
}

// writeTerms lists the terms of one kind, each with where the commands would lead.
func writeTerms(b *strings.Builder, set *playbooks.Set, heading string, termsOf func(playbooks.Playbook) []string) {
	var terms []string
	for _, p := range set.List() {
		terms = append(terms, termsOf(p)...)
	}
	slices.SortFunc(terms, func(x, y string) int { return cmp.Compare(strings.ToLower(x), strings.ToLower(y)) })
	var lines []string
	for _, term := range slices.Compact(terms) {
		var links []string
		for _, class := range intent.FindPlaybooks(term, set).Classes {
			links = append(links, linkClass(class))
		}
		lines = append(lines, "`"+term+"`: "+strings.Join(links, ", "))
	}
	writeList(b, "## "+heading, lines)
}

func linkClass(c diagnose.Class) string { return fmt.Sprintf("[`%s`](%[1]s.md)", c) }
