package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// maxMembers bounds the consumers that the lines of a message name; its table has more.
const maxMembers = 3

// memberDetail says what became of each consumer that the verdict is about: as a table, and in up to limit lines for
// renderers without tables. A limit above [maxMembers] also lifts the bound on the table's rows.
func memberDetail(finding diagnose.Finding, limit int) []richtext.Detail {
	members := finding.Members
	if len(members) == 0 {
		return nil
	}

	table := &richtext.Table{Columns: []string{"Consumer", "Host", "Now"}}
	var lines []richtext.Rich

	for i, member := range members {
		name := richtext.Clean(member.Consumer, richtext.MaxName)
		host := richtext.Clean(member.Host, richtext.MaxName)
		state := richtext.Clean(member.State, richtext.MaxName)

		if i < maxRows || limit > maxMembers {
			table.Rows = append(table.Rows, []richtext.Cell{{Text: name}, {Text: host}, {Text: state}})
		}

		if i < limit {
			where := ""
			if host != "" {
				where = " on " + host
			}
			lines = append(lines, richtext.T(name+where+": "+state))
		}
	}

	total, isExact := countConsumers(finding)
	if more := total - len(lines); more > 0 {
		others := say.Plural(more, "other consumer", "other consumers")
		if !isExact {
			others = "At least " + others
		}

		fate := " dropped out too"
		if finding.Class == diagnose.SlowBatch { // they are still members
			fate = " committed nothing either"
		}

		lines = append(lines, richtext.T(others+fate))
	}

	return []richtext.Detail{{Title: "Consumers", Lines: lines, Table: table}}
}

// countConsumers returns how many consumers a finding is about. Its list of them may have been cut.
func countConsumers(finding diagnose.Finding) (total int, isExact bool) {
	listed := len(finding.Members)
	if listed < diagnose.MaxMembers {
		return listed, true
	}

	for _, name := range []string{"lost_consumers", "lost_members", "consumers"} {
		if count, _ := finding.Fact(name); int(count.Number) >= listed {
			return int(count.Number), true
		}
	}

	return listed, false
}
