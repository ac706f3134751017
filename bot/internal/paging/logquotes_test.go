package paging

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Of a group on a shared card, or without a thread, a page has only the headline, which may be a log line.
func TestAPageQuotesNoLogLineOfAnotherGroup(t *testing.T) {
	const quoted = "no account for Mustermann"

	group := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}
	logged := diagnose.Finding{Class: diagnose.ApplicationError, Subject: group.String(), Headline: quoted, Basis: diagnose.BasisLogs}
	standing := incident.Assess(diagnose.Diagnosis{Findings: []diagnose.Finding{logged}}, group, incident.Traits{})
	card := incident.State{Standings: []incident.Standing{standing}}

	paged := dropLogQuotes(card).Standings[0].Headline
	if strings.Contains(paged, quoted) || !strings.Contains(paged, "orders") {
		t.Errorf("the page says %q", paged)
	}
	if card.Standings[0].Headline != quoted {
		t.Errorf("the card has changed to %q", card.Standings[0].Headline)
	}
}
