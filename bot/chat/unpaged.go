package chat

import (
	"cmp"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// listUnpaged returns a line for each outage that a channel may see and that pages nobody, with the reason.
// Where the bot pages for nothing at all, there are none.
func (b *batch) listUnpaged(channel string) (lines []richtext.Rich) {
	cfg := b.chat.Config()
	if cfg.Incident.Paging == incident.PageNone {
		return nil
	}

	for _, state := range b.ListOpen() {
		if !cfg.IsSpokenOf(state, channel) {
			continue
		}

		for _, outage := range state.ListOutages() {
			page, hasPage := outage.FindCriticalPage()

			var reason richtext.Rich
			switch {
			case outage.IsHeldBack():
				reason = describeHold(outage.Hold)
			case hasPage && !b.chat.Pages.IsDelivered(page):
				reason = richtext.T(" its page hasn't reached Alertmanager yet. I keep trying.")
			default:
				continue
			}

			lines = append(lines, b.describeUnpaged(outage.Cluster, outage.Subject, reason))
		}
	}

	for _, outage := range b.chat.Watcher.ListUnalerted() {
		if cfg.SpokenOf(outage.Cluster, channel) && !cfg.HidesSubject(outage.Cluster, outage.Subject, channel) {
			reason := richtext.T(" paging is off until an alert reports it, because watch.open_threads isn't set.")
			lines = append(lines, b.describeUnpaged(outage.Cluster, outage.Subject, reason))
		}
	}

	return lines
}

func (b *batch) describeUnpaged(cluster string, subject incident.Subject, reason richtext.Rich) richtext.Rich {
	name := b.chat.Cards.NameInCluster(subject.String(), cluster)
	title := richtext.Span{Text: say.Upper(name) + ":", Style: richtext.Bold}
	return append(richtext.Rich{title}, reason...)
}

// describeHold continues an outage's line with its reason.
func describeHold(hold incident.Hold) richtext.Rich {
	by := cleanName(hold.By)

	var words string
	switch hold.Reason {
	case incident.HoldClosed:
		return richtext.T(" closed by " + by + ".")
	case incident.HoldPlanned:
		words = " planned work by " + by
	case incident.HoldSilenced:
		words = " silenced by " + cmp.Or(by, "somebody in Alertmanager")
	case incident.HoldInhibited:
		words = " inhibited in Alertmanager, or muted by a time interval"
	case incident.HoldBrokers:
		words = " an outage of the brokers explains it, or I can't reach them to check it"
	case incident.HoldPagingOff:
		words = " paging is off"
	case incident.HoldOwnAlert:
		if !hold.Until.IsZero() {
			return richtext.Rich{
				{Text: " your alert " + by + " has resolved. I page if a check after "},
				card.Dated(hold.Until),
				{Text: " shows no progress."},
			}
		}

		words = " your alert " + by + " covers it"
	}

	if hold.Until.IsZero() {
		return richtext.T(words + ".")
	}

	return richtext.Rich{{Text: words + " until "}, card.Dated(hold.Until), {Text: "."}}
}
