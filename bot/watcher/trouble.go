package watcher

import (
	"cmp"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const (
	// recentWithin is how lately a group must have committed for its outage to be news when the watch begins.
	recentWithin = time.Hour
	// firstRounds is how long the watcher takes at least to find what was there at its start.
	firstRounds = 4 * time.Minute
)

// Trouble is a subject that a diagnosis has found unhealthy or with an evicted member, or a group with lag that the watcher
// hasn't seen work yet.
type Trouble struct {
	incident.Reading
	Signs []diagnose.SignKind
	// Found is when the watcher first knew.
	Found time.Time
	// Fall is set for a topic whose writes fell.
	Fall diagnose.FallenTopic
}

// FindLastSeen returns when the watcher saw the subject unhealthy, or else when it last had a member evicted.
func (t Trouble) FindLastSeen() time.Time {
	if t.State == diagnose.Unhealthy {
		return cmp.Or(t.At, t.Evicted)
	}
	return t.Evicted
}

func (t Trouble) isOldNews(report Report, firstStart, watchedSince time.Time) bool {
	// An outage that began while this database was in use for its cluster is never old: a silence or a stop of the bot
	// has kept it from its thread.
	wasMissed := t.Urgency == diagnose.ActNow && !watchedSince.IsZero() && t.Sign.Since.After(watchedSince)

	return t.isEarlier(report) && !t.beganLatelyAfter(firstStart) && !wasMissed
}

// isEarlier reports whether trouble was there when the watch began. An outage is news all the same if its group has
// committed lately.
func (t Trouble) isEarlier(report Report) bool {
	foundAfter := t.Found.Sub(report.Began)
	wasFoundAtStart := !report.Complete || foundAfter < firstRounds || !t.Found.After(report.Completed)

	switch {
	case !wasFoundAtStart || t.Evicted.After(report.Began):
		return false
	case t.Subject.Kind != incident.SubjectGroup: // nothing dates it but the first diagnosis
		return t.Urgency != diagnose.ActNow && foundAfter < time.Minute
	case t.Urgency == diagnose.ActNow:
		hasStopped := t.HasStopped() && (t.Whole || t.Sign.Kind == diagnose.SignUnread)
		return hasStopped && t.Sign.Since.Before(report.Began.Add(-recentWithin))
	default:
		return t.estimateBeginning().Before(report.Began)
	}
}

// beganLatelyAfter reports whether a group's trouble is recent, and began after the bot's very first start. Then only a
// restart has kept it from getting its thread, and it is still news.
func (t Trouble) beganLatelyAfter(firstStart time.Time) bool {
	began := t.estimateBeginning()
	return t.Subject.Kind == incident.SubjectGroup && began.After(firstStart) && t.At.Sub(began) < recentWithin
}

// estimateBeginning returns when trouble began. Growing lag has no date of its own, so it is dated by its pace.
func (t Trouble) estimateBeginning() time.Time {
	sign := t.Sign
	if sign.Since.IsZero() && sign.PerMinute >= 1 {
		minutes := min(float64(sign.Records)/sign.PerMinute, recentWithin.Minutes())
		return t.At.Add(-time.Duration(minutes * float64(time.Minute)))
	}

	return sign.Since
}

// describeWait is a group's line in the opening list, by which people tell a job between two runs from a dead service.
func (t Trouble) describeWait() string {
	sign := t.Sign
	line := "Group " + richtext.Clean(t.Subject.Name, card.MaxName) + " had a lag of " + say.Count(sign.Lag()) + " at " + say.Clock(t.At)

	var details []string
	if sign.Kind == diagnose.SignUnread {
		details = append(details, "no members")
	}
	if !sign.Since.IsZero() {
		details = append(details, "no progress for at least "+say.Span(t.At.Sub(sign.Since)))
	}

	if len(details) == 0 {
		return line
	}

	return line + ", with " + say.List(details)
}

// AsAlert turns trouble into an alert of the bot's own, routed to its owner.
func (t Trouble) AsAlert(cfg routing.Config, cluster string) incident.Alert {
	alert := incident.Alert{
		Name:     routing.WatcherAlert,
		Kind:     incident.KindBroker,
		Firing:   true,
		StartsAt: t.At,
		Severity: "warning",
		Subject:  t.Subject,
		Topic:    t.Sign.Partition.Topic,
		Unproven: t.IsUnproven(),
		Summary:  richtext.Clean(t.Headline, card.MaxText),
	}
	if t.Urgency == diagnose.ActNow {
		alert.Severity = "critical"
	}
	if alert.Unproven && t.Sign.Kind != "" { // a guess has no sign, and its headline says all
		alert.Summary = t.describeWait()
	}

	alert.Labels = map[string]string{"alertname": alert.Name, "cluster": cluster, "severity": alert.Severity}

	switch t.Subject.Kind {
	case incident.SubjectGroup:
		if alert.Topic == "" && len(t.Traits.Topics) > 0 {
			alert.Topic = t.Traits.Topics[0]
		}
		alert.Kind = incident.KindLag
		alert.Labels["group"] = t.Subject.Name
		alert.Labels["topic"] = alert.Topic
	case incident.SubjectTopic:
		alert.Kind = incident.KindOther
		alert.StartsAt = t.Sign.Since
		alert.Topic = t.Subject.Name
		alert.Labels["topic"] = t.Subject.Name
		alert.Fall = t.Fall
	case incident.SubjectConnector:
		alert.Kind = incident.KindOther
		alert.Labels["connector"] = t.Subject.Name
	default: // the others are alerts on the brokers
	}

	return cfg.Route(cluster, alert)
}
