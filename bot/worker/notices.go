package worker

import (
	"cmp"
	"iter"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/relay"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SilencedTrouble is what the watcher found and a silence in Alertmanager keeps from getting a thread.
type SilencedTrouble struct {
	Cluster string
	Subject incident.Subject
}

// takeNotices takes in what the watcher has found in a cluster: its troubles, their ends, and what it can't see.
func (b *Batch) takeNotices(event relay.Event) {
	var all placements
	for _, notice := range event.Notices {
		b.placeNotice(&all, event.Cluster, notice)
	}
	b.deliver(all, alertmanager.Delivery{})

	for _, subject := range event.Ended {
		delete(b.w.silencedTroubles, SilencedTrouble{event.Cluster, subject})
	}
	b.endEarlier(event)

	for _, notice := range event.ListUnseen() {
		b.followUnseen(event.Cluster, *notice)
	}
}

// placeNotice gives a trouble a case, unless it has one or is silenced.
func (b *Batch) placeNotice(all *placements, cluster string, notice relay.Notice) {
	report := b.w.applied.Route(cluster, notice.Alert) // the notice may have waited through a reload
	place, hasCase := b.w.index.FindReported(report, findTroubleTime(notice))
	holder, _ := b.Incident(place.ID)

	// Trouble that has become news leaves the list of earlier trouble.
	if hasCase && holder.List == incident.KindEarlier && !notice.Earlier {
		b.Step(holder, incident.TakenOff{Key: place.Key})
		hasCase = false
	}

	trouble := SilencedTrouble{cluster, report.Subject}
	delete(b.w.silencedTroubles, trouble)

	switch arrived := (arrival{Alert: report, isReport: true}); {
	case hasCase && holder.List == incident.KindEarlier:
	case hasCase:
		b.updateReport(holder, place.Key, report, notice.Muted)
	case notice.Muted.Until.After(b.Now):
		b.w.silencedTroubles[trouble] = notice.Muted
	case notice.Earlier:
		b.addToList(all, incident.KindEarlier, arrived)
	default:
		b.openIncident(all, arrived)
	}
}

// findTroubleTime returns when the watcher saw a subject unhealthy, or else when it last had a member evicted.
func findTroubleTime(notice relay.Notice) time.Time {
	if notice.Unhealthy {
		return cmp.Or(notice.At, notice.Evicted)
	}
	return notice.Evicted
}

// updateReport tells a case what the watcher now finds: trouble that its checks haven't, a new severity, or a silence
// that began or ended.
func (b *Batch) updateReport(state incident.State, key incident.Key, report incident.Alert, silence incident.Suppressed) {
	c := state.Find(key)

	switch {
	case !c.IsWaiting() && !c.IsOpen():
		return
	case c.Report == nil && c.IsWaiting() && state.IsList():
		b.Step(state, incident.Deliveries{{Key: key, Report: &report}})
		return
	case c.Report == nil:
		if isNews := !c.IsInTrouble() || (report.Rank() == incident.WorstRank && !c.IsOutage()); isNews && !c.IsWaiting() {
			b.Step(state, incident.CheckAsked{})
		}
		return
	case c.Report.Severity != report.Severity:
		report.StartsAt, report.AtSender = c.Report.StartsAt, c.Report.AtSender
		state = b.Step(state, incident.Deliveries{{Key: key, Report: &report}})
		state = b.Step(state, incident.CheckAsked{})
	}

	if silence.Until.After(b.Now) || c.Report.AtSender == incident.SenderSilences {
		b.Step(state, incident.ReportSilenced{Key: key, Suppressed: silence})
	}
}

// takePageSilence tells an incident until when one of its pages is silenced.
func (b *Batch) takePageSilence(silence relay.PageSilence) {
	if state, ok := b.Incident(silence.Incident); ok {
		b.Step(state, silence.PageSilenced)
	}
}

// endEarlier takes what has recovered off the lists of earlier trouble. No check would, as those aren't diagnosed.
func (b *Batch) endEarlier(event relay.Event) {
	if len(event.Ended) == 0 && !event.All {
		return
	}

	for _, state := range b.w.index.All() {
		isOver := func(c *incident.Case) bool {
			return state.List == incident.KindEarlier && c.Cluster == event.Cluster && hasRecovered(event, c.Subject)
		}

		for _, c := range state.ListCases(isOver) {
			state = b.Step(state, incident.TakenOff{Key: c.Key})
		}
	}
}

// hasRecovered reports whether an event names a subject as ended, or lists all trouble and leaves the subject out.
func hasRecovered(event relay.Event, subject incident.Subject) bool {
	if slices.Contains(event.Ended, subject) {
		return true
	}

	isAboutIt := func(notice relay.Notice) bool { return notice.Alert.Subject == subject }
	return event.All && !slices.ContainsFunc(event.Notices, isAboutIt)
}

// ListSilencedTroubles yields what the watcher found and a silence keeps from getting a thread.
func (b *Batch) ListSilencedTroubles() iter.Seq2[SilencedTrouble, incident.Suppressed] {
	return maps.All(b.w.silencedTroubles)
}

// followUnseen opens, renews or ends the card about what the watcher can't see.
func (b *Batch) followUnseen(cluster string, notice relay.UnseenNotice) {
	alert := notice.Alert
	alert.StartsAt = b.Now
	isMuted := notice.Muted.Until.After(b.Now)
	deservesCard := alert.Firing && !notice.Explained

	trouble := SilencedTrouble{cluster, alert.Subject}
	delete(b.w.silencedTroubles, trouble)
	if deservesCard && isMuted {
		b.w.silencedTroubles[trouble] = notice.Muted
	}

	place, isKnown := b.w.index.Known(alert.Fingerprint)
	state, _ := b.Incident(place.ID)
	if hasOpenCard := isKnown && state.Find(place.Key).IsOpen(); !hasOpenCard && (!deservesCard || isMuted) {
		return
	}

	why := incident.WhyKnown
	if !isKnown {
		state, why = incident.NewList(b.w.NewID(), alert.Channel, incident.KindSelf), incident.WhyNew
		place.Key = incident.Key{Cluster: cluster, Subject: alert.Subject}
	}

	// What is lost from view counts as measured trouble, so that the usual rules decide on mentions.
	urgency := diagnose.Today
	switch {
	case !alert.Firing:
		urgency = diagnose.NothingToDo
	case alert.Rank() == incident.WorstRank && !isMuted:
		urgency = diagnose.ActNow
	}

	b.Step(state, incident.Observed{
		Delivered: incident.Delivered{Key: place.Key, Alerts: []incident.Placed{{Alert: alert, Why: why}}},
		Headline:  notice.Headline,
		Urgency:   urgency,
	})
}
