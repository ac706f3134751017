package worker

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// People assume that all is well while the watcher reports nothing, so it has to say what it can no longer see. That
// goes on one card for each cluster, of the kind that alerts about the bot get.

const (
	// unseenEvery is how often the card's text is renewed. That also lets its mention be repeated.
	unseenEvery = time.Minute
	// unseenConfirmed is how long a loss must have been foreseen before it is reported. After a pause of the whole
	// process, every group looks overdue until the watcher's next round.
	unseenConfirmed = 20 * time.Second
)

// takeCoverage follows the cards about a cluster's unseen groups and its unseen Connect.
func (b *Batch) takeCoverage(report watcher.Report, taken *takenReport, findSilence silenceFinder) {
	coverage := report.Coverage
	soon := coverage
	soon.At = soon.At.Add(unseenConfirmed)

	taken.lossConfirmed = cmp.Or(taken.lossConfirmed, soon.At)
	if len(soon.ListLost()) == 0 {
		taken.lossConfirmed = time.Time{}
	}

	// A new process doesn't know which groups its predecessor had judged. So it ends a card that may be left only once
	// it has seen all that it can.
	groups := report.DescribeUnseenGroups(b.w.applied.Config)
	isLost := groups.Alert.Firing && !coverage.At.Before(taken.lossConfirmed)
	seesAll := report.Complete && !coverage.HasPassingGaps()
	if isBack := !groups.Alert.Firing && (taken.hasLostGroups || seesAll); isLost || isBack {
		taken.hasLostGroups = groups.Alert.Firing
		b.followUnseen(groups, taken, findSilence)
	}

	connect := report.DescribeUnseenConnect(b.w.applied.Config)
	isConnectBack := coverage.Connect.Reason == "" && (taken.hasLostConnect || report.Complete)
	if connect.Alert.Firing || isConnectBack {
		taken.hasLostConnect = connect.Alert.Firing
		b.followUnseen(connect, taken, findSilence)
	}
}

// followUnseen opens, renews or ends a card about what the watcher can't see.
func (b *Batch) followUnseen(unseen watcher.Unseen, taken *takenReport, findSilence silenceFinder) {
	alert := unseen.Alert
	alert.StartsAt = b.Now

	var silence incident.Suppressed
	if alert.Firing {
		silence = findSilence(alert)
	}

	deservesCard, isMuted := alert.Firing && !unseen.Explained, !silence.Until.IsZero()
	if deservesCard && isMuted {
		taken.troubles[alert.Subject] = takenTrouble{silence: silence, isKeptOff: true}
	}

	place, isKnown := b.w.index.Known(alert.Fingerprint)
	state, _ := b.Incident(place.ID)
	hasOpenCard := isKnown && state.Find(place.Key).IsOpen()

	switch {
	case !hasOpenCard && (!deservesCard || isMuted):
		return
	case hasOpenCard && alert.Firing && b.Now.Sub(state.Find(place.Key).Last.At).Abs() < unseenEvery:
		return
	}

	why := incident.WhyKnown
	if !isKnown {
		state, why = incident.NewList(b.w.NewID(), alert.Channel, incident.KindSelf), incident.WhyNew
		place.Key = incident.Key{Cluster: alert.Labels["cluster"], Subject: alert.Subject}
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
		Headline:  unseen.Headline,
		Urgency:   urgency,
	})
}
