package legacy

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// mayBeJob is a reason for neither paging nor mentioning that no longer exists.
const mayBeJob = "may_be_a_job"

// fillMutes gives a case the card's mutes. Each holds for the trouble that people knew of, as it has done so far.
func (s *state) fillMutes(d *draft) {
	knownLevel := s.findKnownLevel(d)
	if !s.Called.IsZero() && knownLevel >= incident.Outage {
		d.Episode.Told = knownLevel
	}

	add := func(kind incident.MuteKind, mute incident.Mute, upTo incident.Level) {
		mute.Kind, mute.At, mute.UpTo = kind, cmp.Or(mute.At, s.Known.At, s.Since), upTo
		d.Mutes = append(d.Mutes, mute)
	}

	if s.AckedBy != "" {
		add(incident.MuteAck, incident.Mute{By: s.AckedBy, ByID: s.AckedID}, knownLevel)
	}
	if s.RetiredBy != "" {
		add(incident.MuteWhileEmpty, incident.Mute{By: s.RetiredBy}, knownLevel)
	}
	if s.Silence != nil {
		add(incident.MuteSilence, *s.Silence, knownLevel)
	}

	// Worse trouble would have opened the card again, so a closure covers all that there is.
	switch closure := s.Dismissal; {
	case closure == nil:
	case closure.Kind == incident.MuteIgnored:
		add(closure.Kind, *closure, incident.Stopped)
	default:
		add(closure.Kind, *closure, max(knownLevel, d.Episode.Level, levelOfUrgency[s.Known.Urgency]))
	}

	d.Hold = s.findHold(d)
	if plan := s.findPlan(d.Hold); plan != nil && !d.IsWaiting() {
		planned := incident.Mute{By: plan.By, At: plan.At, Until: plan.Until, Plan: plan}
		add(incident.MutePlanned, planned, incident.Stopped)
	} else if d.IsOutage() || d.IsInTrouble() {
		d.Overrun = s.Overrun
	}
}

// findKnownLevel returns the highest level of a case's trouble that is no news to people.
func (s *state) findKnownLevel(d *draft) incident.Level {
	if d.IsWaiting() {
		return incident.Calm
	}

	names := []string{d.subjectHealth.nameOutage()}
	switch {
	case !d.subjectHealth.History.WasUnhealthy:
		names = append(names, d.cause.Primary().Subject)
	case !d.Subject.IsGroup() && !s.isList():
		names = append(names, s.findLeadHealth().nameOutage())
	}

	for _, name := range names {
		if slices.Contains(s.Known.Outages, name) {
			return max(d.Episode.Level, cmp.Or(s.Known.Extents[name], d.subjectHealth.History.Extent).level())
		}
	}
	return min(d.Episode.Level, incident.Trouble)
}

// findHold returns why a case's outage paged nobody. It only counts until the incident's next event.
func (s *state) findHold(d *draft) incident.Hold {
	for _, held := range s.Outages {
		isOfBrokers := held.Subject.IsOfBrokers() && d.Subject.IsOfBrokers()
		isOfCase := cmp.Or(held.Cluster, s.Cluster) == d.Cluster && (held.Subject == d.Subject || isOfBrokers)
		if isOfCase && held.Hold.Reason != mayBeJob {
			return held.Hold
		}
	}
	return incident.Hold{}
}

// findPlan returns the planned work that covers the whole card, or else the one behind a case's hold.
func (s *state) findPlan(hold incident.Hold) *ledger.Plan {
	if s.Plan != nil || hold.Reason != incident.HoldPlanned {
		return s.Plan
	}

	for _, plan := range s.Plans {
		if plan.By == hold.By && plan.Until.Equal(hold.Until) {
			return &plan
		}
	}
	return nil
}
