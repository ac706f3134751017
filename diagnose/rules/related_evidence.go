package rules

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// maxRelatedEvidence bounds what is shown beside a symptom.
const maxRelatedEvidence = 2

// listRelatedEvidence cites what may bear on a harmful symptom whose cause is open, although no rule rests on it:
// the brokers' errors that began with it, and its group's quotas.
func listRelatedEvidence(f *facts.Facts, diagnosis diagnose.Diagnosis) []diagnose.Citation {
	lead := diagnosis.Primary()
	if !lead.Urgency.Exceeds(diagnose.CanWait) || !lead.LeavesCauseOpen() {
		return nil
	}

	var citations []diagnose.Citation
	if onset := changelog.FindOnset(diagnosis); !onset.IsZero() {
		citations = append(citations, citeErrorsSince(f, onset, diagnosis.Findings)...)
	}

	group := f.SubjectGroup(lead.Subject)
	foundThrottling := slices.ContainsFunc(diagnosis.Findings, func(finding diagnose.Finding) bool {
		return finding.Class == diagnose.ThrottledClient
	})

	if group != nil && !foundThrottling {
		clients := changelog.Surround(f.Evidence, changelog.Group(group.ID)).Clients
		citations = append(citations, citeQuotas(group, clients)...)
	}

	return citations[:min(len(citations), maxRelatedEvidence)]
}

// citeErrorsSince cites each error code that began with a trouble once, unless a finding is about it. Producers' errors stop no group.
func citeErrorsSince(f *facts.Facts, onset time.Time, found []diagnose.Finding) (out []diagnose.Citation) {
	told := map[string]bool{}
	isOfReaders := f.SubjectGroup(found[0].Subject) != nil
	for _, x := range found {
		code, _ := x.Fact("error")
		told[code.Text] = true
	}

	for _, b := range f.Evidence.Brokers {
		broker := f.Broker(b.ID)
		for _, e := range health.ListErrorsBeginning(broker, onset) {
			if !told[e.Error] && !(isOfReaders && strings.Contains(e.Request, "Produce")) {
				told[e.Error] = true
				out = append(out, broker.Cite(e.Signal, describeRejections(broker, e)))
			}
		}
	}

	return out
}

// describeRejections says when a broker's samples show an error. It says "since" only if the last scrape showed more.
func describeRejections(broker *facts.Broker, failure health.RequestFailure) string {
	rejected := fmt.Sprintf("rejected somebody's %s requests with %s", failure.Request, failure.Error)
	began := say.Clock(failure.Since)

	switch {
	case !failure.LastRise.Before(broker.Scrapes.Last()):
		return fmt.Sprintf("%s has %s since %s", broker.Subject(), rejected, began)
	case failure.LastRise.Sub(failure.Since) < time.Minute:
		return fmt.Sprintf("%s %s around %s", broker.Subject(), rejected, began)
	default:
		return fmt.Sprintf("%s %s from %s to %s", broker.Subject(), rejected, began, say.Clock(failure.LastRise))
	}
}

// citeQuotas cites the quotas of a group's client ids, and the defaults. Whether a named user's applies can't be seen.
func citeQuotas(g *diagnose.Group, clients []string) (out []diagnose.Citation) {
	for i, q := range g.Progress.Quotas {
		holder := "the default client id"
		switch {
		case q.OfNamedUser():
			continue
		case q.ClientID == "":
			holder = "the default user"
		case slices.Contains(clients, q.ClientID):
			holder = "client id " + q.ClientID
		case q.ClientID != "*":
			continue
		}

		out = append(out, facts.Cite(diagnose.PathOfGroup(g.ID, fmt.Sprintf("progress.quotas[%d]", i)),
			fmt.Sprintf("%s has the quota `%s=%s`", holder, q.Key, strconv.FormatFloat(q.Value, 'f', -1, 64)), g.Progress.QuotasReading))
	}

	return out
}
