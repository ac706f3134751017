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
	var placements []*placement
	for _, notice := range event.Notices {
		placements = b.placeNotice(placements, event.Cluster, notice)
	}
	for _, target := range placements {
		b.deliver(target, alertmanager.Delivery{})
	}

	for _, subject := range event.Ended {
		delete(b.w.silencedTroubles, SilencedTrouble{event.Cluster, subject})
	}
	b.endEarlier(event)

	for _, notice := range event.ListUnseen() {
		b.followUnseen(event.Cluster, *notice)
	}
}

// placeNotice updates the incident that has a trouble already, or places the trouble if no incident covers it yet.
func (b *Batch) placeNotice(placements []*placement, cluster string, notice relay.Notice) []*placement {
	notice.Alert = b.w.applied.Route(cluster, notice.Alert) // the notice may have waited through a reload
	alert := notice.Alert
	isMuted := notice.Muted.Until.After(b.Now)

	// A fall in a topic's writes may have begun as a silent topic, whose card has ended since.
	holder, isKnown := b.w.index.Known(alert.Fingerprint)
	if isKnown && alert.Fall.Topic != "" {
		alert.StartsAt = notice.At
	}

	// Trouble that has become news leaves the list of earlier trouble.
	isHeld := isKnown && holder.Fires(alert.Fingerprint)
	if isHeld && holder.Kind == incident.KindEarlier && !notice.Earlier {
		b.Step(holder, incident.MovedOut{Fingerprint: alert.Fingerprint})
		isHeld = false
	}

	trouble := SilencedTrouble{cluster, alert.Subject}
	if isMuted && !isHeld {
		b.w.silencedTroubles[trouble] = notice.Muted
	} else {
		delete(b.w.silencedTroubles, trouble)
	}

	switch {
	case isHeld && (!holder.Gathers() || holder.Kind == incident.KindRest):
		b.updateNotice(holder, notice)
		return placements
	case isHeld || isMuted:
		return placements
	case b.w.index.Covers(cluster, alert, findTroubleTime(notice)):
		return placements
	case notice.Earlier:
		return b.gather(placements, incident.KindEarlier, cluster, alert)
	default:
		return b.placeAlert(placements, cluster, alert)
	}
}

// findTroubleTime returns when the watcher saw a subject unhealthy, or else when it last had a member evicted.
func findTroubleTime(notice relay.Notice) time.Time {
	if notice.Unhealthy {
		return cmp.Or(notice.At, notice.Evicted)
	}
	return notice.Evicted
}

// updateNotice tells the incident that holds a notice's alert of a new severity, and of a silence that began or ended.
func (b *Batch) updateNotice(state incident.State, notice relay.Notice) {
	i := slices.IndexFunc(state.Alerts, func(alert incident.Alert) bool {
		return alert.Fingerprint == notice.Alert.Fingerprint
	})
	held := state.Alerts[i]

	if held.Severity != notice.Alert.Severity {
		placed := incident.Placed{Alert: notice.Alert, Why: incident.WhyKnown}
		state = b.Step(state, incident.Delivered{Alerts: []incident.Placed{placed}})
		state = b.Step(state, incident.LookAsked{})
	}

	isMuted := notice.Muted.Until.After(b.Now)
	wasMuted := held.AtSender == incident.SenderSilences
	if isMuted || wasMuted {
		notice.Muted.Fingerprint = held.Fingerprint
		b.Step(state, incident.WatcherMuted{Muted: notice.Muted})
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
		if state.Kind != incident.KindEarlier {
			continue
		}

		var ended []incident.Placed
		for _, alert := range state.Alerts {
			if alert.Firing && alert.Cluster == event.Cluster && hasRecovered(event, alert.Subject) {
				alert.Firing = false
				alert.EndsAt = b.Now
				ended = append(ended, incident.Placed{Alert: alert, Why: incident.WhyKnown})
			}
		}

		if len(ended) > 0 {
			b.Step(state, incident.Delivered{Alerts: ended})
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
func (b *Batch) ListSilencedTroubles() iter.Seq2[SilencedTrouble, incident.Muted] {
	return maps.All(b.w.silencedTroubles)
}

// followUnseen opens, renews or ends the card about what the watcher can't see.
func (b *Batch) followUnseen(cluster string, notice relay.UnseenNotice) {
	alert := notice.Alert
	isMuted := notice.Muted.Until.After(b.Now)
	deservesCard := alert.Firing && !notice.Explained

	state, isKnown := b.w.index.Known(alert.Fingerprint)
	hasOpenCard := isKnown && state.Fires(alert.Fingerprint)

	trouble := SilencedTrouble{cluster, alert.Subject}
	if deservesCard && isMuted {
		b.w.silencedTroubles[trouble] = notice.Muted
	} else {
		delete(b.w.silencedTroubles, trouble)
	}

	if !hasOpenCard && (!deservesCard || isMuted) {
		return
	}

	why := incident.WhyKnown
	if !isKnown {
		state = incident.NewGathering(b.w.NewID(), alert.Channel, incident.KindSelf)
		why = incident.WhyNew
	}

	// What is lost from view counts as measured trouble, so that the usual rules decide on mentions.
	health := incident.Standing{
		Cluster:  cluster,
		Subject:  alert.Subject,
		State:    diagnose.Unhealthy,
		Urgency:  diagnose.Today,
		Headline: notice.Headline,
	}
	switch {
	case !alert.Firing:
		health.State = diagnose.Healthy
		health.Urgency = diagnose.NothingToDo
		health.Settled = true
	case alert.Rank() == incident.WorstRank && !isMuted:
		health.Urgency = diagnose.ActNow
	}

	alert.StartsAt = b.Now
	state = b.Step(state, incident.Delivered{Alerts: []incident.Placed{{Alert: alert, Why: why}}})
	b.Step(state, incident.Examined{
		Diagnosed: incident.Diagnosed{Seq: state.SeenSeq + 1},
		Others:    []incident.Standing{health},
	})
}
