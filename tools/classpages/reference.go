package classpages

import (
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/lost"
)

const referenceIntro = `# The rules

For maintainers: what each rule needs, its thresholds and their sources. [The runbooks](README.md) are for people on call.

A diagnosis is *likely* if its conditions hold, and *confirmed* if what corroborates it does too. What the evidence can't exclude is named as an alternative.
A step is offered only if the ` + "`when`" + ` in [its playbook](../../playbooks/data) holds and its values are known. In the conditions about a lost member, "it" is that member.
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
	writeItems(b, "One of these must hold:", lost.ListConditions(e.Class))
	writeItems(b, "Confirmed if also:", p.rule.Corroboration)
	fmt.Fprintf(b, "\nSource: %s.\n", strings.Replace(p.rule.Source, "docs/adr/0002:", "[decision 2](../adr/0002-unknown-is-a-status.md):", 1))
}

// writeItems writes a list, or one line for a single item.
func writeItems(b *strings.Builder, title string, items []string) {
	if len(items) == 1 {
		fmt.Fprintf(b, "\n%s %s.\n", title, strings.TrimSuffix(items[0], "."))
		return
	}
	writeList(b, title, items)
}
