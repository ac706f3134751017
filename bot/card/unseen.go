package card

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

const (
	// UnseenAlert is the alertname of the card on groups that the watcher can't see, and of the shipped rule that
	// says the same.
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
		Headline:   "I can't see some groups in ",
		summary:    "They may be fine or not. I may notice their trouble late, or not at all.",
		over:       "I no longer miss any group in ",
		afterwards: "If one has stopped meanwhile, it gets a card of its own.",
	},
	UnseenConnect: {
		Headline:   "I can't see Kafka Connect in ",
		summary:    "Its connectors may run or not. I won't notice a failed source, and a failed sink only by its lag.",
		over:       "I no longer miss Kafka Connect in ",
		afterwards: "If a connector has failed meanwhile, it gets a card of its own.",
	},
}

// WordUnseen rewrites the card of alerts about the bot to tell what the watcher can't see. It leaves the card alone if
// there is no such alert, or if that has ended while others still fire.
func WordUnseen(message *richtext.Message, state incident.State) {
	alerts := state.ListAlerts()
	i := slices.IndexFunc(alerts, func(alert incident.Alert) bool {
		return alert.Subject == UnseenGroups || alert.Subject == UnseenConnect
	})
	if i < 0 {
		return
	}

	unseen := alerts[i]
	others := slices.DeleteFunc(alerts, func(alert incident.Alert) bool {
		return !alert.Firing || isAboutUnseen(alert)
	})
	if !unseen.Firing && len(others) > 0 {
		return
	}

	words := UnseenWords[unseen.Subject]
	if !unseen.Firing {
		headline := words.over + unseen.Cluster
		message.Text = headline + "."
		message.Title = wording.Marked(diagnose.NothingToDo, headline)
		message.Summary = richtext.T(words.afterwards)
		message.Details = nil
		return
	}

	health := incident.Reading{Headline: words.Headline + unseen.Cluster}
	for _, c := range state.ListCases(func(c *incident.Case) bool { return c.Subject == unseen.Subject && c.IsOpen() }) {
		health = c.Last
	}

	detail := richtext.Detail{Title: "Not visible"}
	for line := range strings.SplitSeq(unseen.Summary, "\n") {
		detail.Lines = append(detail.Lines, richtext.Parted(line))
	}
	for _, other := range others {
		detail.Lines = append(detail.Lines, richtext.T(nameAlert(other)+": "+SelfAlerts[other.Name]))
	}

	message.Text = health.Headline + "."
	message.Title = wording.Marked(cmp.Or(health.Urgency, diagnose.Today), health.Headline)
	message.Summary = richtext.T(words.summary)
	message.Details = []richtext.Detail{detail}
}

// isAboutUnseen reports whether an alert says that the bot can't see groups or connectors.
func isAboutUnseen(alert incident.Alert) bool {
	return alert.Name == UnseenAlert || alert.Name == "KafkaOncallSeesNothing" || alert.Name == UnseenConnectAlert
}
