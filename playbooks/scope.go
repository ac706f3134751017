package playbooks

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// noteOthersInScope makes a step about one of several partitions or consumers say so. A setting
// holds for all consumers, so its step needs no such note.
func (st step) noteOthersInScope(x *richtext.Step, scope diagnose.Scope, v values) {
	var note richtext.Rich
	members := len(scope.Members)
	if consumers := int(v["lost_consumers"].Number); consumers > 0 { // one that was lost again has several member ids
		members = min(members, consumers)
	}

	switch partitions := len(scope.Partitions); {
	case partitions > 1 && x.View.Command != "" && slices.Contains(st.command.names(), "number"):
		note = richtext.T("This is for " + v["partition"].Text + " only, one of " + say.Count(max(partitions, int(v["partitions"].Number))) + " affected partitions.")
		x.View.Note = richtext.JoinSentences(x.View.Note, note)
	case members > 1 && (st.safety == richtext.Look || st.safety == richtext.Restart) && slices.ContainsFunc(st.title.names(), namesConsumer):
		note = richtext.T("It is one of " + say.Count(members) + " affected consumers.")
		if others := strings.TrimSpace(v["same_for_others"].Text); others != "" && slices.Contains(st.title.names(), "who") {
			x.View.Note = richtext.JoinSentences(x.View.Note, richtext.T(others))
		}
	}

	x.View.Text = richtext.JoinSentences(x.View.Text, note)
	x.Text = richtext.WithAddresses(x.View.Text)
}

func namesConsumer(fact string) bool {
	return fact == "client" || fact == "consumer" || fact == "who" || fact == "pod"
}
