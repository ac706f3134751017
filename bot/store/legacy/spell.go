package legacy

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

var levelOfUrgency = map[diagnose.Urgency]incident.Level{
	diagnose.CanWait: incident.Minor,
	diagnose.Today:   incident.Trouble,
	diagnose.ActNow:  incident.Outage,
}

// level is that of an outage of this extent. One that wasn't measured counts as a full stop, so that no later check
// finds it worse only because it can measure more.
func (e extent) level() incident.Level {
	if e == extentPart {
		return incident.Outage
	}
	return incident.Stopped
}

// fillSpell gives a case that has had a verdict its trouble.
func (s *state) fillSpell(d *draft) {
	x := d.standing
	d.Times, d.Recovered = s.Occurrence+s.Flaps.Further, s.EndedBefore
	d.Verdicts = s.listVerdicts(d)

	d.Last = x.Reading
	d.Last.Subject, d.Last.At = d.Subject, cmp.Or(x.At, s.LastLook)
	d.Last.AtRest, d.Last.Restarted = x.Resting > 0, x.Mended
	d.Last.Missing.MayHang = x.MembersBeforeHang > 0

	spell := &d.Spell
	spell.Cause, spell.Opened, spell.Began = d.cause, s.dateFirstVerdict(), s.dateTrouble(d)
	spell.Ended, spell.WellSince, spell.Plan = s.dateRecovery(d), x.Course.WellSince, s.Planned
	spell.Level = s.findLevel(d)

	if d.isLead {
		d.Latest = cmp.Or(s.Latest, s.Present)
		spell.Rates = cmp.Or(d.cause.Primary().EarlierRates(), s.Origin.Rates)
	}
	if !d.Subject.IsGroup() {
		spell.Brokers = s.recallBrokers(d)
	}
	if s.holdsFix(d) {
		spell.Fix = s.Fix
	}

	switch {
	case !spell.Ended.IsZero():
	case x.ByBroker && x.State != diagnose.Healthy:
		d.Blind = incident.BlindBrokers
	case s.Failure != "":
		d.Blind = incident.BlindSources
	}

	if x.Course.Ailed {
		s.fillTrouble(d)
	}
}

// fillTrouble adds what checks have measured.
func (s *state) fillTrouble(d *draft) {
	spell, x, past := &d.Spell, d.standing, s.findCarried(d.Subject)
	spell.Troubled, spell.Changed = spell.Opened, cmp.Or(x.Course.ColouredAt, spell.Opened)
	spell.Improved, spell.HasEased = x.Course.Improved, x.Course.Eased

	spell.Stopped, spell.Stops = timeline.EarliestKnown(x.Course.Stopped, past.Stopped), x.Course.Stops
	spell.Stop, spell.Losses, spell.Flaps = x.makeStop(), x.makeLosses(), s.makeFlaps()

	if spell.IsBetweenFlaps() {
		spell.WellSince = cmp.Or(spell.WellSince, spell.Ended)
	}
	if spell.Level == incident.Outage && x.HasStopped() && !x.Sign.Partial {
		spell.Rising = x.Course.ExtentChanging
	}

	spell.Worst = incident.Worst{
		Level:  max(spell.Level, levelOfUrgency[d.cause.Primary().Urgency]),
		Lag:    max(x.Course.PeakLag, past.PeakLag),
		Wait:   x.Course.PeakWait,
		HasGap: x.Course.HasGap,
	}
	if x.Course.Urgent {
		spell.Worst.Level = max(spell.Worst.Level, x.findOutageLevel())
	}
}

// listVerdicts gives the lead the card's history, and any other case its one cause.
func (s *state) listVerdicts(d *draft) (verdicts []incident.Verdict) {
	if d.isLead && len(s.History) > 0 {
		return s.History
	}

	if first := s.findCarried(d.Subject).FirstCause; first.Class != "" {
		verdicts = append(verdicts, first)
	}

	finding := d.cause.Primary()
	return append(verdicts, incident.Verdict{
		Class:      finding.Class,
		Confidence: finding.Confidence,
		Headline:   finding.Headline,
		Subject:    finding.Subject,
		At:         s.dateFirstVerdict(),
	})
}

func (s *state) findCarried(subject incident.Subject) carried {
	if i := slices.IndexFunc(s.Carried, func(c carried) bool { return c.Subject == subject }); i >= 0 {
		return s.Carried[i]
	}
	return carried{}
}

// listPresentVerdicts returns those of the present occurrence.
func (s *state) listPresentVerdicts() []incident.Verdict {
	return slices.DeleteFunc(slices.Clone(s.History), func(v incident.Verdict) bool { return v.At.Before(s.Since) })
}

func (s *state) dateFirstVerdict() time.Time {
	if verdicts := s.listPresentVerdicts(); len(verdicts) > 0 {
		return verdicts[0].At
	}
	return s.Since
}

// dateTrouble returns when a case's trouble began, as the old card and history have said.
func (s *state) dateTrouble(d *draft) time.Time {
	// An alert that fired this long before a check found its subject healthy had another reason.
	const alertLeadsBy = 2 * time.Minute

	began, seen := s.Since, d.standing.Course
	verdicts := s.listPresentVerdicts()
	if i := slices.IndexFunc(verdicts, func(v incident.Verdict) bool { return !v.Left.IsZero() }); i >= 0 && d.isLead {
		began = timeline.EarliestKnown(began, verdicts[i].Left)
	}

	// The alerts of a rolling restart's later brokers have joined its card.
	isRolling := !seen.Ailed && len(s.Restarted)+len(d.standing.Traits.Offline) > 1

	for _, a := range s.Alerts {
		isOfCase := (a.Subject == d.Subject || d.isLead) && (!a.Joined || isRolling)
		isOfEarlierFlap := s.Occurrence > 1 && a.Watcher && a.StartsAt.Before(s.EndedBefore)
		if isOfCase && a.Occurrence == s.Occurrence && !isOfEarlierFlap {
			began = timeline.EarliestKnown(began, a.StartsAt)
		}
	}

	if seen.Ailed && len(s.Standings) == 1 && seen.WellBefore.Sub(began) >= alertLeadsBy {
		began = seen.WellBefore
	}
	return timeline.EarliestKnown(began, seen.Stopped, seen.Onset, s.findCarried(d.Subject).Stopped)
}

// dateRecovery returns when a case's trouble ended, and zero while it goes on.
func (s *state) dateRecovery(d *draft) time.Time {
	x := d.standing
	isUnwell := func(other standing) bool { return other.Course.Ailed && !other.hasRecovered() }
	isLeftBehind := s.isList() || x.Settled || slices.ContainsFunc(s.Standings, isUnwell)

	switch {
	case s.hasRecovered(), !x.Course.Ailed:
		return cmp.Or(s.Gone, s.Ended)
	case s.Flapping:
		return s.Lull
	case x.hasRecovered() && isLeftBehind:
		return cmp.Or(x.Course.WellSince, x.At)
	}
	return time.Time{}
}

// findLevel returns a level at which the case pages and mentions as it has done.
func (s *state) findLevel(d *draft) incident.Level {
	x := d.standing

	switch {
	case !x.Course.Ailed && (!d.isLead || x.ByBroker):
		return incident.Calm
	case !x.Course.Ailed:
		return levelOfUrgency[cmp.Or(s.Urgency, d.cause.Primary().Urgency)]
	case s.Flapping && !s.hasRecovered() && !x.IsUrgent():
		return incident.Trouble
	case !d.Spell.Ended.IsZero():
		return incident.Calm
	case x.IsUrgent():
		return x.findOutageLevel()
	case x.State == diagnose.Healthy && x.MembersBeforeHang == 0:
		return incident.Calm
	case x.Urgency == diagnose.CanWait:
		return incident.Minor
	}
	return incident.Trouble
}

// findOutageLevel tells a group that reads nothing from any other outage.
func (x standing) findOutageLevel() incident.Level {
	isUnmeasuredStop := x.Course.Extent == 0 && x.HasStopped() && !x.Sign.Partial
	if x.Course.Extent > extentPart || isUnmeasuredStop {
		return incident.Stopped
	}
	return incident.Outage
}

func (x standing) makeStop() incident.Stop {
	seen, halted := x.Course, x.Course.Halt
	stop := incident.Stop{
		Since:     cmp.Or(seen.Rested, seen.Stopped),
		Seen:      cmp.Or(halted.At, seen.LastStopped),
		Class:     cmp.Or(seen.StoppedBy, x.Class),
		IsPartial: seen.Extent == extentPart,
	}

	switch {
	case stop.Seen.IsZero():
		return incident.Stop{}
	case halted.At.IsZero():
		stop.Resumed = cmp.Or(seen.Resumed, seen.Improved, x.At)
	case halted.Offset.Topic != "":
		count := cmp.Or(halted.Summed, 1)
		stop.Partitions = append([]diagnose.TopicPartition{halted.Offset.TopicPartition}, halted.Resting...)
		stop.Offsets = incident.OffsetSum{Committed: halted.Offset.Committed, End: halted.Offset.End, Count: count}
		stop.Moves, stop.Reached = halted.Moves, cmp.Or(halted.Reached, halted.Offset.Committed)
	}
	return stop
}

func (x standing) makeLosses() incident.Losses {
	losses := incident.Losses{
		Last:      x.Evicted,
		Trigger:   x.Course.Trigger,
		Gap:       x.Course.Period,
		Evictions: x.Evictions,
		Restarted: x.Mended,
		Missing:   x.Missing,
		HungWith:  x.Course.HungWith,
		Fewer:     x.Course.MissingAtEnd,
	}

	if x.MembersBeforeHang > 0 {
		missing := &losses.Missing
		missing.At, missing.MayHang = cmp.Or(missing.At, x.Evicted), true
		missing.MembersBefore = max(missing.MembersBefore, x.MembersBeforeHang)
	}

	if members := x.Traits.Members; x.hasRecovered() && members > 0 && members < losses.HungWith {
		losses.Fewer = losses.HungWith - members
	}
	return losses
}

func (s *state) makeFlaps() incident.Flaps {
	// An incident flaps from this many relapses on.
	const relapsesToFlap = 3

	next := incident.Flaps{
		Relapses: min(s.Relapses, relapsesToFlap-1),
		Causes:   s.Flaps.Causes,
		Longest:  s.Flaps.Longest,
		Ended:    s.Flaps.Ended,
	}

	if len(next.Causes) > 0 {
		next.Level = s.Flaps.Extent.level()
	}
	if s.Flapping && !s.hasRecovered() {
		next.Relapses = max(s.Relapses, relapsesToFlap)
	}
	return next
}

func (s *state) recallBrokers(d *draft) incident.Brokers {
	brokers := incident.Brokers{Restarted: s.Restarted, CutOff: d.standing.Course.OutageAt}
	if d.Fault == incident.FaultCache {
		brokers.Slots = s.Slots
	}
	if !d.standing.Course.Ailed {
		return brokers
	}

	keys := incident.ListKeys(s.Cluster, d.cause.Primary())
	for _, held := range s.Troubles {
		if finding := (diagnose.Finding{Class: held.Class, Subject: held.Subject.String()}); !held.Stray {
			keys = append(keys, incident.ListKeys(s.Cluster, finding)...)
		}
	}

	for _, key := range keys {
		if key.Fault == d.Fault && key.Subject.IsOfBrokers() && !slices.Contains(brokers.Affected, key.Subject) {
			brokers.Affected = append(brokers.Affected, key.Subject)
		}
	}
	return brokers
}

// holdsFix reports whether the card's fix is for this case. It stayed with a full cache that had lost the headline.
func (s *state) holdsFix(d *draft) bool {
	if s.Displaced != nil {
		return d.Fault == incident.FaultCache
	}
	return d.isLead
}
