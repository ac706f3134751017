package worker

import (
	"iter"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// SilencedTrouble is what the watcher found and a silence in Alertmanager keeps from getting a thread.
type SilencedTrouble struct {
	Cluster string
	Subject incident.Subject
}

// takenReport is what the worker has taken in of a cluster's last report, so that it acts on each diagnosis once.
type takenReport struct {
	troubles    map[incident.Subject]takenTrouble
	wasComplete bool

	// lossConfirmed is from when groups that are lost from view get their card. hasLostGroups and hasLostConnect say
	// that this process has seen such a loss.
	lossConfirmed                 time.Time
	hasLostGroups, hasLostConnect bool
}

type takenTrouble struct {
	diagnosed time.Time
	severity  string
	silence   incident.Suppressed
	// isKeptOff says that the silence keeps the trouble from getting a thread.
	isKeptOff bool
}

// listedAfter is how long a group that hasn't been seen to work must wait to be listed. Any new group waits for a moment.
const listedAfter = 5 * time.Minute

// silenceFinder returns the silence that holds for a report, which is zero if none does.
type silenceFinder func(incident.Alert) incident.Suppressed

// takeReport gives each trouble of a cluster its case. Trouble that is older than the watch waits until the report is
// complete, so that it is listed all at once.
func (b *Batch) takeReport(report watcher.Report, findSilence silenceFinder) {
	taken := b.w.taken[report.Cluster]
	before, opensList := taken.troubles, report.Complete && !taken.wasComplete
	taken.troubles, taken.wasComplete = map[incident.Subject]takenTrouble{}, report.Complete

	var all placements
	for _, trouble := range slices.Concat(report.Troubles, report.ListHeldBack(), report.ListNeverSeen()) {
		last, wasTaken := before[trouble.Subject]
		isForListOnly := trouble.IsUnproven() || trouble.Subject.Kind == card.SubjectUnseen
		isEarlier := isForListOnly || b.w.Watcher.IsOldNews(report, trouble)

		isWorthTelling := trouble.Urgency.Exceeds(diagnose.CanWait)
		if isForListOnly {
			// Groups that have never been in view are told of only in the opening list.
			isHeldBack := trouble.IsUnproven() && trouble.At.Sub(trouble.Sign.Since) >= listedAfter
			isWorthTelling = (opensList || wasTaken || isHeldBack) && !b.hasThread(report.Cluster, trouble.Subject)
		}
		if !isWorthTelling || (isEarlier && !report.Complete) {
			continue
		}

		alert := trouble.AsAlert(b.w.applied.Config, report.Cluster)
		silence := findSilence(alert)
		isNewDiagnosis := !trouble.At.Equal(last.diagnosed)
		if !wasTaken || isNewDiagnosis || alert.Severity != last.severity || !silence.Until.Equal(last.silence.Until) {
			isKeptOff := b.placeReport(&all, alert, trouble.FindLastSeen(), silence, isEarlier)
			last = takenTrouble{trouble.At, alert.Severity, silence, isKeptOff}
		}
		taken.troubles[trouble.Subject] = last
	}
	b.deliver(all, alertmanager.Delivery{})

	if report.Complete {
		b.endEarlier(report.Cluster, taken.troubles)
	}

	b.takeCoverage(report, &taken, findSilence)
	b.w.taken[report.Cluster] = taken
}

// hasThread reports whether a subject has an open case that is on no list.
func (b *Batch) hasThread(cluster string, subject incident.Subject) bool {
	isOpen := func(c *incident.Case) bool { return c.Subject == subject && (c.IsWaiting() || c.IsOpen()) }
	return slices.ContainsFunc(b.w.index.ListAbout(cluster, subject), func(state incident.State) bool {
		return state.List != incident.KindEarlier && !state.HasEnded() && len(state.ListCases(isOpen)) > 0
	})
}

// askForChecks has a case checked at once if the watcher has since found it worse than its card shows. That holds
// without open_threads too, since the group's alerts may stay the same.
func (b *Batch) askForChecks(report watcher.Report) {
	for _, trouble := range report.Troubles {
		if !trouble.Urgency.Exceeds(diagnose.CanWait) || trouble.IsUnproven() {
			continue
		}

		place, hasCase := b.w.index.FindReported(incident.Alert{Cluster: report.Cluster, Subject: trouble.Subject}, trouble.FindLastSeen())
		if !hasCase {
			continue
		}

		state, _ := b.Incident(place.ID)
		c := state.Find(place.Key)
		isNewer := !state.Check.IsRunning && trouble.At.Sub(state.Check.Last) > time.Second
		isWorse := !c.IsInTrouble() || (trouble.IsUrgent() && !c.IsOutage())

		if c.IsOpen() && isNewer && isWorse {
			b.Step(state, incident.CheckAsked{})
		}
	}
}

// placeReport gives a trouble a case, unless it has one. It reports whether a silence keeps it from getting one.
func (b *Batch) placeReport(all *placements, report incident.Alert, seen time.Time, silence incident.Suppressed, isEarlier bool) bool {
	place, hasCase := b.w.index.FindReported(report, seen)
	holder, _ := b.Incident(place.ID)

	// Trouble that has become news leaves the list of earlier trouble.
	if hasCase && holder.List == incident.KindEarlier && !isEarlier {
		b.Step(holder, incident.TakenOff{Key: place.Key})
		hasCase = false
	}

	switch arrived := (arrival{Alert: report, isReport: true}); {
	case hasCase && holder.List == incident.KindEarlier:
	case hasCase:
		b.updateReport(holder, place.Key, report, silence)
	case !silence.Until.IsZero():
		return true
	case isEarlier:
		b.addToList(all, incident.KindEarlier, arrived)
	default:
		b.openIncident(all, arrived)
	}
	return false
}

// updateReport tells a case that its report has a new severity, or that a silence began or ended.
func (b *Batch) updateReport(state incident.State, key incident.Key, report incident.Alert, silence incident.Suppressed) {
	c := state.Find(key)

	switch {
	case !c.IsWaiting() && !c.IsOpen():
		return
	case c.Report == nil && c.IsWaiting() && state.IsList():
		b.Step(state, incident.Deliveries{{Key: key, Report: &report}})
		return
	case c.Report == nil:
		return
	case c.Report.Severity != report.Severity:
		report.StartsAt, report.AtSender = c.Report.StartsAt, c.Report.AtSender
		state = b.Step(state, incident.Deliveries{{Key: key, Report: &report}})
	}

	if silence.Until.After(b.Now) || c.Report.AtSender == incident.SenderSilences {
		b.Step(state, incident.ReportSilenced{Key: key, Suppressed: silence})
	}
}

// endEarlier takes what has recovered off the lists of earlier trouble. No check would, as those aren't diagnosed.
func (b *Batch) endEarlier(cluster string, lasting map[incident.Subject]takenTrouble) {
	isOver := func(c *incident.Case) bool {
		_, lasts := lasting[c.Subject]
		return c.Cluster == cluster && !lasts
	}

	for _, state := range b.w.index.All() {
		if state.List != incident.KindEarlier {
			continue
		}
		for _, c := range state.ListCases(isOver) {
			state = b.Step(state, incident.TakenOff{Key: c.Key})
		}
	}
}

// ListSilencedTroubles yields what the watcher found and a silence keeps from getting a thread.
func (b *Batch) ListSilencedTroubles() iter.Seq2[SilencedTrouble, incident.Suppressed] {
	return func(yield func(SilencedTrouble, incident.Suppressed) bool) {
		for cluster, taken := range b.w.taken {
			for subject, trouble := range taken.troubles {
				if trouble.isKeptOff && !yield(SilencedTrouble{cluster, subject}, trouble.silence) {
					return
				}
			}
		}
	}
}
