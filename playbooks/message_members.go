package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxMembers bounds the consumers that the lines of a message name; its table has more.
const maxMembers = 3

// memberDetail says what became of each consumer that the verdict is about: as a table, and in up to limit lines for
// renderers without tables. A limit above [maxMembers] also lifts the bound on the table's rows.
func memberDetail(members []diagnose.MemberLine, limit int) []Detail {
	if len(members) == 0 {
		return nil
	}

	table := &Table{Columns: []string{"Consumer", "Host", "Now"}}
	var lines []Rich

	for i, member := range members {
		name := Clean(member.Consumer, maxName)
		host := Clean(member.Host, maxName)
		state := Clean(member.State, maxName)

		if i < maxRows || limit > maxMembers {
			table.Rows = append(table.Rows, []Cell{{Text: name}, {Text: host}, {Text: state}})
		}

		if i < limit {
			where := ""
			if host != "" {
				where = " on " + host
			}
			lines = append(lines, T(name+where+": "+state))
		}
	}

	if more := len(members) - limit; more > 0 {
		others := say.Plural(more, "other consumer", "other consumers")
		if len(members) >= diagnose.MaxMembers { // the list may have been cut
			others = "At least " + others
		}

		lines = append(lines, T(others+" dropped out too"))
	}

	return []Detail{{Title: "Consumers", Lines: lines, Table: table}}
}
