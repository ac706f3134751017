package classpages

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

const referenceIntro = `# The rules

For maintainers: what each rule needs, its thresholds and their sources. [The runbooks](README.md) are for people on call.

A diagnosis is *likely* if its conditions hold, and *confirmed* if what corroborates it does too. What the evidence can't exclude is named as an alternative.
A step is offered only if the ` + "`when`" + ` in [its playbook](../../playbooks/data) holds and its values are known. In the clues about a lost member, "it" is that member.
`

const counterCluesIntro = `
## What speaks against a cause

One table, ` + "`diagnose/rules/groups/clues.go`" + `, weighs why a group lost a member. These clues exclude a cause or cast doubt on it.
`

// sources are the needs of rules in words.
var sources = map[diagnose.Need]string{
	diagnose.NeedBrokerMetrics: "broker metrics",
	diagnose.NeedSlots:         "the broker's session slots (DescribeConfigs)",
	diagnose.NeedDemand:        "the number of clients that need a session (metadata and group members, or connections)",
	diagnose.NeedAdmin:         "group state from the admin API",
	diagnose.NeedOffsets:       "the group's records in `__consumer_offsets`",
	diagnose.NeedWatcher:       "the bot's own record of the last hour",
	diagnose.NeedClientMetrics: "the consumer's own metrics in Prometheus",
	diagnose.NeedLogs:          "the log of the client",
	diagnose.NeedConnect:       "the REST API of Kafka Connect (`connect.url`)",
	diagnose.NeedLag:           "committed and end offsets",
}

// writeReference writes the class's section of the page for maintainers.
func (p *page) writeReference(b *strings.Builder) {
	e, _ := diagnose.Lookup(p.rule.Class)
	fmt.Fprintf(b, "\n## %[1]s\n\n[%[2]s](%[1]s.md) (%[3]s).", e.Class, e.Headline, families[e.Family])
	var needs []string
	for _, n := range p.rule.Needs {
		if sources[n] == "" {
			p.failf("no words for the need %s", n)
		}
		needs = append(needs, sources[n])
	}
	if len(needs) > 0 {
		fmt.Fprintf(b, " It needs %s.", strings.Join(needs, "; "))
	}
	b.WriteString("\n")
	writeItems(b, "Conditions:", p.rule.Conditions)
	writeClues(b, groups.Clues(e.Class))
	writeItems(b, "Confirmed if also:", p.rule.Corroboration)
	fmt.Fprintf(b, "\nSource: %s.\n", strings.Replace(p.rule.Source, "docs/adr/0002:", "[decision 2](../adr/0002-unknown-is-a-status.md):", 1))
}

// writeClues writes what speaks for a class in the table that weighs lost members, and links the rest.
func writeClues(b *strings.Builder, clues []groups.Clue) {
	countered := false
	for len(clues) > 0 {
		n := slices.IndexFunc(clues, func(c groups.Clue) bool { return c.Means != clues[0].Means })
		if n < 0 {
			n = len(clues)
		}
		var says []string
		for _, c := range clues[:n] {
			says = append(says, c.Says)
		}
		if counterClues[clues[0].Means] != "" {
			countered = true
		} else {
			writeItems(b, say.Upper(clues[0].Means)+" it:", says)
		}
		clues = clues[n:]
	}
	if countered {
		b.WriteString("\n[What speaks against it](#what-speaks-against-a-cause).\n")
	}
}

// counterClues words the kinds of clue that speak against a class. Most hold for many classes, so they share a section.
var counterClues = map[string]string{"against": "excludes", "doubt about": "casts doubt on"}

func writeCounterClues(b *strings.Builder) {
	var order []groups.Clue
	classes := map[groups.Clue][]string{}
	for _, r := range rules.Rules() {
		for _, c := range groups.Clues(r.Class) {
			if counterClues[c.Means] == "" {
				continue
			}
			if classes[c] == nil {
				order = append(order, c)
			}
			if !slices.Contains(classes[c], string(r.Class)) {
				classes[c] = append(classes[c], string(r.Class))
			}
		}
	}
	b.WriteString(counterCluesIntro)
	for _, means := range slices.Sorted(maps.Keys(counterClues)) {
		var lines []string
		for _, c := range order {
			if c.Means == means {
				lines = append(lines, c.Says+": `"+strings.Join(classes[c], "`, `")+"`")
			}
		}
		writeList(b, "### What "+counterClues[means]+" a cause", lines)
	}
}

// writeItems writes a list, or one line for a single item.
func writeItems(b *strings.Builder, title string, items []string) {
	if len(items) == 1 {
		fmt.Fprintf(b, "\n%s %s.\n", title, strings.TrimSuffix(items[0], "."))
		return
	}
	writeList(b, title, items)
}
