package card

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

const (
	// UnseenAlert is the alertname of the card on groups that the watcher can't see, and of the shipped rule that says the same.
	UnseenAlert = "KafkaOncallGroupsUnseen"
	// UnseenConnectAlert is that of the card on Kafka Connect.
	UnseenConnectAlert = "KafkaOncallConnectUnseen"

	// SubjectUnseen is the kind of subject that stands for what the watcher can't see.
	SubjectUnseen incident.SubjectKind = "unseen"
)

// What the watcher may lose sight of.
var (
	UnseenGroups  = incident.Subject{Kind: SubjectUnseen, Name: "groups"}
	UnseenConnect = incident.Subject{Kind: SubjectUnseen, Name: "Connect"}
)

// UnseenWords are a card's texts while something is unseen, and afterwards. The cluster's name ends each headline.
var UnseenWords = map[incident.Subject]struct{ Headline, summary, over, afterwards string }{
	UnseenGroups: {
		"I can't see some groups in ", "They may be fine or not. I may notice their trouble late, or not at all.",
		"I no longer miss any group in ", "If one has stopped meanwhile, it gets a card of its own.",
	},
	UnseenConnect: {
		"I can't see Kafka Connect in ", "Its connectors may run or not. I won't notice a failed source, and a failed sink only by its lag.",
		"I no longer miss Kafka Connect in ", "If a connector has failed meanwhile, it gets a card of its own.",
	},
}

// WordUnseen makes the card of alerts about the bot tell of what is unseen, unless other alerts outlast that.
func WordUnseen(m *playbooks.Message, st incident.State) {
	i := slices.IndexFunc(st.Alerts, func(a incident.Alert) bool { return a.Subject == UnseenGroups || a.Subject == UnseenConnect })
	others := slices.DeleteFunc(slices.Clone(st.Alerts), func(a incident.Alert) bool {
		return !a.Firing || a.Name == UnseenAlert || a.Name == "KafkaOncallSeesNothing" || a.Name == UnseenConnectAlert
	})

	if i < 0 || (!st.Alerts[i].Firing && len(others) > 0) {
		return
	}

	a := st.Alerts[i]
	words := UnseenWords[a.Subject]
	x := incident.Standing{Urgency: diagnose.Today, Headline: words.Headline + a.Cluster}

	if n := slices.IndexFunc(st.Standings, func(x incident.Standing) bool { return x.Subject == a.Subject }); n >= 0 {
		x = st.Standings[n]
	}

	lines := playbooks.Detail{Title: "Not visible"}
	for line := range strings.SplitSeq(a.Summary, "\n") {
		lines.Lines = append(lines.Lines, playbooks.Parted(line))
	}

	for _, o := range others {
		lines.Lines = append(lines.Lines, playbooks.T(alertWords(o)+": "+SelfAlerts[o.Name]))
	}

	m.Summary = playbooks.T(words.summary)
	m.Details = []playbooks.Detail{lines}
	if !a.Firing {
		x.Urgency = diagnose.NothingToDo
		x.Headline = words.over + a.Cluster
		m.Summary = playbooks.T(words.afterwards)
		m.Details = nil
	}

	m.Title = playbooks.Marked(cmp.Or(x.Urgency, diagnose.Today), x.Headline)
	m.Text = x.Headline + "."
}
