package card

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// describeCourse returns what a card shows of an incident beyond its diagnosis. The spell tells the past, and the last
// reading the present.
func describeCourse(state incident.State) wording.Course {
	lead := state.Lead()
	spell, last := &lead.Spell, &lead.Last

	course := wording.Course{
		Ailed:             spell.IsTroubled(),
		Flapping:          spell.Flaps.IsFlapping(),
		Times:             lead.CountTimes(),
		Stopped:           spell.Stopped,
		PeakLag:           state.PeakLag(),
		Empty:             last.Sign.Kind == diagnose.SignUnread,
		Evictions:         spell.Losses.Evictions,
		Fix:               describeFix(state),
		BrokersOffline:    last.Traits.Offline,
		UnexplainedAlerts: state.ListUnexplainedAlerts(),
	}

	isNotRetired := func(c *incident.Case) bool { return c.Spell.IsTroubled() && !c.Last.Retired }
	course.Retired = course.Ailed && len(state.ListCases(isNotRetired)) == 0
	course.Excused = course.Retired && last.Sign.Kind == diagnose.SignBetweenRuns
	course.NewLevel = course.Retired && last.Sign.Kind == diagnose.SignNewLevel

	switch {
	case lead.IsInTrouble():
		fillTrouble(&course, state)
	case course.Ailed:
		fillRecovery(&course, state)
	case lead.IsHeldUp() && lead.Cause().Class == diagnose.BrokerDown:
		course.BrokerElsewhere, course.Lead, course.Partial = true, lead.Subject.Name, last.Traits.Partial
	}

	if closure := state.Closure(); closure != nil {
		course.Closure = history.DescribeClosure(*closure)
	}
	if mute := lead.FindMute(incident.MuteWhileEmpty); mute != nil {
		course.RetiredBy = mute.By
	}

	fillBrokers(&course, state)
	fillGroups(&course, state)
	return course
}

// fillBrokers adds how far a rolling restart has come, and how each broker's fetch session cache is doing.
func fillBrokers(course *wording.Course, state incident.State) {
	lead := state.Lead()
	if back, all, ok := lead.RollingRestart(); ok {
		course.BrokersBack, course.Brokers = back, all
	}

	course.BrokerFindings = lead.ListCaches()
	caches := state.ListCases(func(c *incident.Case) bool { return c.Fault == incident.FaultCache && !c.IsWaiting() })
	if len(caches) == 0 {
		course.BrokerFindings = slices.DeleteFunc(course.BrokerFindings, diagnose.NeedsMoreCacheSlots)
		hasLostAlert := slices.ContainsFunc(lead.Alerts, func(alert incident.Alert) bool { return alert.Occurrence == 0 })
		course.CacheElsewhere = hasLostAlert || len(course.BrokerFindings) < len(lead.ListCaches())
		return
	}

	if !caches[0].IsInTrouble() {
		return
	}

	all := caches[0].Spell.Brokers.Slots
	for _, slots := range all {
		switch {
		case slots.NeedsMore():
			course.BrokersToFix = append(course.BrokersToFix, slots.Broker.Name)
			course.Fix = wording.Fix{} // no change waits to be confirmed yet
		case slots.HasFix(all):
			course.BrokersFixed = append(course.BrokersFixed, slots.Broker.Name)
		}
	}
}

func fillRecovery(course *wording.Course, state incident.State) {
	lead := state.Lead()
	spell := &lead.Spell

	course.Recovered, course.AckedUntil = spell.Ended, state.AckedUntil()

	switch {
	case spell.Losses.HungWith == 0:
		course.Losses.AwayAtEnd = spell.Losses.Fewer
	case len(state.ListStopped()) < 2 && lead.Last.Traits.Members > 0:
		course.Missing = max(0, spell.Losses.HungWith-lead.Last.Traits.Members)
	}

	if sign := lead.Last.Sign; sign.Kind == diagnose.SignBehind && sign.State == diagnose.Recovering {
		course.Backlog = sign.Records
	}
}

func fillTrouble(course *wording.Course, state incident.State) {
	lead := state.Lead()
	spell, last := &lead.Spell, &lead.Last

	course.Blind = lead.Blind == incident.BlindSources
	course.BehindBrokers, course.BrokersReturned = lead.IsHeldUp(), lead.Blind == incident.BlindReconnecting
	course.BetweenFlaps, course.Deadline, course.PartitionsVary = spell.IsBetweenFlaps(), spell.Deadline, spell.PartitionsVary

	if last.Traits.Measured {
		course.LastMeasured = wording.Figures{At: last.At, Members: last.Traits.Members, Lag: last.Traits.Lag, LagUnknown: last.Traits.LagUnknown}
	}

	course.Losses.Last = lead.FindFurtherLoss()
	if missing := spell.Losses.Missing; !missing.At.IsZero() && last.Traits.Measured {
		course.Losses.Away = wording.AwayConsumer{
			Name:          missing.Consumer,
			Host:          missing.Host,
			Since:         missing.At,
			Members:       last.Traits.Members,
			MembersBefore: missing.MembersBefore,
		}
	}

	course.StillHangs = spell.IsWell() && spell.Losses.Missing.MayHang
	course.Well = course.BetweenFlaps || (spell.IsWell() && !course.StillHangs && !lead.IsRefillingCache())

	if spell.Stop.Holds() {
		course.Halted, course.Moving = spell.Stop.Since, spell.Stop.Moves > 0 || spell.Stop.IsPartial
	}
	if !lead.IsCurrent() {
		fillPresent(course, state)
	}
}

// fillPresent adds the last reading to the course of a card that keeps an earlier diagnosis.
func fillPresent(course *wording.Course, state incident.State) {
	lead := state.Lead()
	spell, traits := &lead.Spell, &lead.Last.Traits

	course.Kept = true
	if lead.Subject.IsGroup() {
		course.Lead = lead.Subject.Name
	}

	course.Sign = findPresentSign(lead)
	course.Lag, course.LagUnknown, course.Wait = traits.Lag, traits.LagUnknown, traits.Wait
	course.Members, course.Measured, course.Partial = traits.Members, traits.Measured, traits.Partial

	course.Unconfirmed = lead.IsUnconfirmed() && len(state.ListStopped()) < 2
	course.Looped = spell.Losses.Gap > 0
	course.CatchUpBy = lead.CatchUpBy()
	course.Outlasted = lead.Advised() != spell.Cause
	course.Relapsed = spell.Improved.After(spell.Cause.At) && !spell.IsWell() && lead.Last.Sign.Since.After(spell.Cause.At)
	course.Restarted = (lead.WasRestarted() && !course.Outlasted) || hasLeftSince(lead.Advised(), traits.Left)

	if len(state.ListStopped()) < 2 { // the diagnosis that tells of them isn't shown
		course.Company.Rebalances = lead.Last.Rebalances
	}
}

// describeFix returns what has fixed an incident's trouble, and since when. A shared card names no setting.
func describeFix(state incident.State) wording.Fix {
	lead := state.Lead()
	spell := &lead.Spell
	fix := wording.Fix{Mended: spell.Fix.Mended, Confirmed: !spell.Fix.At.IsZero()}

	// A deploy after the end may be any deploy, so the card stays as it is until that has proved to be a fix.
	if !fix.Confirmed && !spell.Ended.IsZero() && fix.Mended.After(spell.Ended) {
		fix.Mended = time.Time{}
	}

	if spell.Fix.ChangesSetting() && len(state.ListStopped()) < 2 {
		fix.Setting, fix.Was, fix.Now = spell.Fix.Setting, spell.Fix.Was, spell.Fix.Now
		fix.After = spell.Fix.After

		// Under KIP-848 the session timeout is a setting of the group, and has another name.
		if protocol, _ := lead.Cause().Fact("protocol"); fix.Setting == diagnose.SettingSessionTimeout && protocol.Text == "consumer" {
			fix.Setting = "consumer." + fix.Setting
		}
	}

	if fix.Mended.IsZero() {
		return fix
	}
	if restart := spell.Losses.Evictions.Restart; restart.IsCalm { // the card has one time for the restart
		fix.Mended = restart.At
	}

	// The loss of a member that never committed has no date, so members may have been lost until the group was well.
	if lead.Cause().Class.Is(diagnose.KillsMembers) {
		fix.Mended = timeline.Later(fix.Mended, spell.WellSince)
	}
	return fix
}

// findPresentSign returns what a card tells of a group whose diagnosis it doesn't show. An outage stands until progress
// is measured, also while that diagnosis has no sign of it.
func findPresentSign(c *incident.Case) diagnose.Sign {
	sign, stop, traits := c.Last.Sign, &c.Spell.Stop, &c.Last.Traits

	if isOutageWithoutSign := sign.Kind == "" && stop.Holds() && traits.Lag > traits.Markers; isOutageWithoutSign {
		switch {
		case stop.Moves > 0 || traits.Moved.After(stop.Seen):
			sign = diagnose.Sign{Kind: diagnose.SignBehind, Records: traits.Lag}
		case traits.Members > 0 && !traits.Moved.IsZero():
			sign = diagnose.Sign{Kind: diagnose.SignStalled, Records: traits.Lag, Since: stop.Since}
		}
	}

	if sign.Kind == diagnose.SignStalled && !sign.Partial && traits.Moved.After(sign.Since) {
		sign.Since = traits.Moved // the sign dates the partition that stopped first
	}
	return sign
}

// hasLeftSince reports whether a consumer that hangs according to a diagnosis is among those that have left since.
func hasLeftSince(diagnosis *diagnose.Diagnosis, left []string) bool {
	finding := diagnosis.Primary()
	hasLeft := func(member diagnose.ScopeMember) bool { return slices.Contains(left, member.ID) }
	return finding.Class.Is(diagnose.Hangs) && finding.Class.Decides() && slices.ContainsFunc(finding.Scope.Members, hasLeft)
}
