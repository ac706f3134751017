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

// fillEpisode gives a case that has had a verdict its trouble.
func (s *state) fillEpisode(d *draft) {
	x := d.subjectHealth
	d.Times, d.Recovered = s.Occurrence+s.Flaps.Further, s.EndedBefore
	d.Verdicts = s.listVerdicts(d)

	d.Last = x.Reading
	d.Last.Subject, d.Last.At = d.Subject, cmp.Or(x.At, s.LastCheck)
	d.Last.AtRest, d.Last.Restarted = x.Resting > 0, x.Mended
	d.Last.Missing.MayHang = x.MembersBeforeHang > 0

	episode := &d.Episode
	episode.Cause, episode.Opened, episode.Began = d.cause, s.dateFirstVerdict(), s.dateTrouble(d)
	episode.Ended, episode.WellSince, episode.Plan = s.dateRecovery(d), x.History.WellSince, s.Planned
	episode.Level = s.findLevel(d)

	if d.isLead {
		d.Latest = cmp.Or(s.Latest, s.Present)
		episode.Rates = cmp.Or(d.cause.Primary().EarlierRates(), s.Origin.Rates)
	}
	if !d.Subject.IsGroup() {
		episode.Brokers = s.recallBrokers(d)
	}
	if s.holdsFix(d) {
		episode.Fix = s.Fix
	}

	switch {
	case !episode.Ended.IsZero():
	case x.ByBroker && x.State != diagnose.Healthy:
		d.Blind = incident.BlindBrokers
	case s.Failure != "":
		d.Blind = incident.BlindSources
	}

	if x.History.WasUnhealthy {
		s.fillTrouble(d)
	}
}

// fillTrouble adds what checks have measured.
func (s *state) fillTrouble(d *draft) {
	episode, x, past := &d.Episode, d.subjectHealth, s.findCarried(d.Subject)
	episode.Troubled, episode.Changed = episode.Opened, cmp.Or(x.History.ColouredAt, episode.Opened)
	episode.Improved, episode.HasEased = x.History.Improved, x.History.Eased

	episode.Stopped, episode.Stops = timeline.EarliestKnown(x.History.Stopped, past.Stopped), x.History.Stops
	episode.Stop, episode.Losses, episode.Flaps = x.makeStop(), x.makeLosses(), s.makeFlaps()

	if episode.IsBetweenFlaps() {
		episode.WellSince = cmp.Or(episode.WellSince, episode.Ended)
	}
	if episode.Level == incident.Outage && x.HasStopped() && !x.Sign.Partial {
		episode.Rising = x.History.ExtentChanging
	}

	episode.Worst = incident.Worst{
		Level:  max(episode.Level, levelOfUrgency[d.cause.Primary().Urgency]),
		Lag:    max(x.History.PeakLag, past.PeakLag),
		Wait:   x.History.PeakWait,
		HasGap: x.History.HasGap,
	}
	if x.History.Urgent {
		episode.Worst.Level = max(episode.Worst.Level, x.findOutageLevel())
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

	began, seen := s.Since, d.subjectHealth.History
	verdicts := s.listPresentVerdicts()
	if i := slices.IndexFunc(verdicts, func(v incident.Verdict) bool { return !v.Left.IsZero() }); i >= 0 && d.isLead {
		began = timeline.EarliestKnown(began, verdicts[i].Left)
	}

	// The alerts of a rolling restart's later brokers have joined its card.
	isRolling := !seen.WasUnhealthy && len(s.Restarted)+len(d.subjectHealth.Traits.Offline) > 1

	for _, a := range s.Alerts {
		isOfCase := (a.Subject == d.Subject || d.isLead) && (!a.Joined || isRolling)
		isOfEarlierFlap := s.Occurrence > 1 && a.Watcher && a.StartsAt.Before(s.EndedBefore)
		if isOfCase && a.Occurrence == s.Occurrence && !isOfEarlierFlap {
			began = timeline.EarliestKnown(began, a.StartsAt)
		}
	}

	if seen.WasUnhealthy && len(s.SubjectHealth) == 1 && seen.WellBefore.Sub(began) >= alertLeadsBy {
		began = seen.WellBefore
	}
	return timeline.EarliestKnown(began, seen.Stopped, seen.Onset, s.findCarried(d.Subject).Stopped)
}

// dateRecovery returns when a case's trouble ended, and zero while it goes on.
func (s *state) dateRecovery(d *draft) time.Time {
	x := d.subjectHealth
	isUnhealthy := func(other subjectHealth) bool { return other.History.WasUnhealthy && !other.hasRecovered() }
	isLeftBehind := s.isList() || x.Settled || slices.ContainsFunc(s.SubjectHealth, isUnhealthy)

	switch {
	case s.hasRecovered(), !x.History.WasUnhealthy:
		return cmp.Or(s.Gone, s.Ended)
	case s.Flapping:
		return s.Lull
	case x.hasRecovered() && isLeftBehind:
		return cmp.Or(x.History.WellSince, x.At)
	}
	return time.Time{}
}

// findLevel returns a level at which the case pages and mentions as it has done.
func (s *state) findLevel(d *draft) incident.Level {
	x := d.subjectHealth

	switch {
	case !x.History.WasUnhealthy && (!d.isLead || x.ByBroker):
		return incident.Calm
	case !x.History.WasUnhealthy:
		return levelOfUrgency[cmp.Or(s.Urgency, d.cause.Primary().Urgency)]
	case s.Flapping && !s.hasRecovered() && !x.IsUrgent():
		return incident.Trouble
	case !d.Episode.Ended.IsZero():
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
func (x subjectHealth) findOutageLevel() incident.Level {
	isUnmeasuredStop := x.History.Extent == 0 && x.HasStopped() && !x.Sign.Partial
	if x.History.Extent > extentPart || isUnmeasuredStop {
		return incident.Stopped
	}
	return incident.Outage
}

func (x subjectHealth) makeStop() incident.Stop {
	seen, halted := x.History, x.History.Halt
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

func (x subjectHealth) makeLosses() incident.Losses {
	losses := incident.Losses{
		Last:      x.Evicted,
		Trigger:   x.History.Trigger,
		Gap:       x.History.Period,
		Evictions: x.Evictions,
		Restarted: x.Mended,
		Missing:   x.Missing,
		HungWith:  x.History.HungWith,
		Fewer:     x.History.MissingAtEnd,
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
	brokers := incident.Brokers{Restarted: s.Restarted, CutOff: d.subjectHealth.History.OutageAt}
	if d.Fault == incident.FaultCache {
		brokers.Slots = s.Slots
	}
	if !d.subjectHealth.History.WasUnhealthy {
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
