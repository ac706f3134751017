package playbooks

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxMembers bounds the consumers that the lines of a message name; its table has more.
const maxMembers = 3

// memberDetail says what became of each consumer that the verdict is about: as a table, and in
// up to most lines where there can be none.
func memberDetail(ms []diagnose.MemberLine, most int) []Detail {
	if len(ms) == 0 {
		return nil
	}

	d := Detail{Title: "Consumers", Table: &Table{Columns: []string{"Consumer", "Host", "Now"}}}
	for i, m := range ms {
		name := Clean(m.Consumer, maxName)
		host := Clean(m.Host, maxName)
		state := Clean(m.State, maxName)

		if i < maxRows || most > maxMembers {
			d.Table.Rows = append(d.Table.Rows, []Cell{{Text: name}, {Text: host}, {Text: state}})
		}

		if i < most {
			where := ""
			if host != "" {
				where = " on " + host
			}
			d.Lines = append(d.Lines, T(name+where+": "+state))
		}
	}

	if left := len(ms) - most; left > 0 {
		d.Lines = append(d.Lines, T(say.Plural(left, "other consumer", "other consumers")+" dropped out too"))
	}

	return []Detail{d}
}
