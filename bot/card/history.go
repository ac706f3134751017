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

// describeHistory returns what a card shows of an incident beyond its diagnosis. The episode tells the past, and the last
// reading the present.
func describeHistory(state incident.State) wording.History {
	lead := state.Lead()
	stage := findStage(state)

	shown := wording.History{
		Stage:             stage,
		Past:              describePast(state, stage),
		Present:           describePresent(lead, stage),
		Brokers:           describeBrokers(state),
		Losses:            describeLosses(state, stage),
		UnexplainedAlerts: state.ListUnexplainedAlerts(),
		Retirement:        findRetirement(state),
	}

	if lead.Subject.IsGroup() {
		shown.Group = lead.Subject.Name
	}
	if len(shown.Brokers.ToFix) == 0 { // until then, no change waits to be confirmed
		shown.Fix = describeFix(state)
	}
	if shown.Past.Kept && !hasSeveralStopped(state) { // the diagnosis that tells of them isn't shown
		shown.ConcurrentEvents.Rebalances = lead.Last.Rebalances
	}

	if closure := state.Closure(); closure != nil {
		shown.Closure = history.DescribeClosure(*closure)
	}
	if mute := lead.FindMute(incident.MuteWhileEmpty); mute != nil {
		shown.SilencedBy = mute.By
	}
	if stage == wording.StageOver {
		shown.AckedUntil = state.AckedUntil()
	}

	fillGroups(&shown, state)
	return shown
}

// findStage decides how far the trouble of an incident's lead has come. The first case that holds decides.
func findStage(state incident.State) wording.Stage {
	lead := state.Lead()
	episode := &lead.Episode

	// An alert's end alone doesn't show that the problem has gone.
	isCleared := !lead.IsWaiting() && !lead.IsOpen() && !episode.Ended.Equal(state.Ended)

	switch {
	case !episode.IsTroubled() && isCleared:
		return wording.StageCleared
	case !episode.IsTroubled():
		return wording.StageReported
	case !lead.IsOpen():
		return wording.StageOver
	case lead.Blind == incident.BlindSources:
		return wording.StageUnseen
	case lead.Blind == incident.BlindBrokers:
		return wording.StageHeldUp
	case lead.Blind == incident.BlindReconnecting:
		return wording.StageReconnecting
	case episode.IsBetweenFlaps():
		return wording.StageBetweenFlaps
	case episode.IsWell() && episode.Losses.Missing.MayHang:
		return wording.StageStillHangs
	case episode.IsWell() && !lead.IsRefillingCache():
		return wording.StageWell
	case isKept(lead) && lead.IsUnconfirmed() && !hasSeveralStopped(state):
		return wording.StageUnconfirmed
	}

	return wording.StageUnhealthy
}

// isKept reports whether a case's trouble goes on under the cause of an earlier diagnosis.
func isKept(c *incident.Case) bool { return c.IsInTrouble() && !c.IsCurrent() }

// hasSeveralStopped reports whether more than one group has stopped. The card then says little of any single one.
func hasSeveralStopped(state incident.State) bool { return len(state.ListStopped()) > 1 }

// findRetirement says why none of an incident's subjects needs anybody, if that is so without a fix.
func findRetirement(state incident.State) wording.Retirement {
	isNotRetired := func(c *incident.Case) bool { return c.Episode.IsTroubled() && !c.Last.Retired }
	sign := state.Lead().Last.Sign

	switch {
	case !state.IsTroubled(), len(state.ListCases(isNotRetired)) > 0:
		return ""
	case sign.Kind == diagnose.SignBetweenRuns:
		return wording.RetiredBetweenRuns
	case sign.Kind == diagnose.SignNewLevel:
		return wording.RetiredNewLevel
	}

	return wording.RetiredUnused
}

func describePast(state incident.State, stage wording.Stage) wording.Past {
	lead := state.Lead()
	episode := &lead.Episode

	past := wording.Past{
		Stopped:        episode.Stopped,
		PeakLag:        state.PeakLag(),
		Times:          lead.CountTimes(),
		Flapping:       episode.Flaps.IsFlapping(),
		StallsOnAndOff: lead.StallsOnAndOff(),
		DetailsVary:    episode.DetailsVary && lead.IsInTrouble(),
		Kept:           isKept(lead),
	}

	if stage == wording.StageOver {
		past.Recovered = episode.Ended
	}
	if past.Kept {
		past.Outlasted = lead.Advised() != episode.Cause
		past.Relapsed = episode.Improved.After(episode.Cause.At) && !episode.IsWell() && lead.Last.Sign.Since.After(episode.Cause.At)
		past.Restarted = (lead.WasRestarted() && !past.Outlasted) || hasLeftSince(lead.Advised(), lead.Last.Traits.Left)
	}

	return past
}

func describePresent(lead *incident.Case, stage wording.Stage) wording.Reading {
	last, stop := &lead.Last, &lead.Episode.Stop

	present := wording.Reading{
		Members:    last.Traits.Members,
		Lag:        last.Traits.Lag,
		Wait:       last.Traits.Wait,
		LagUnknown: last.Traits.LagUnknown,
		Partial:    last.Traits.Partial,
		Empty:      last.Sign.Kind == diagnose.SignUnread,
	}
	if last.Traits.Measured {
		present.MeasuredAt = last.At
	}

	if stage == wording.StageOver && last.Sign.Kind == diagnose.SignBehind && last.Sign.State == diagnose.Recovering {
		present.Backlog = last.Sign.Records
	}
	if !lead.IsInTrouble() {
		return present
	}

	present.Deadline, present.CatchUpBy = lead.Episode.Deadline, lead.CatchUpBy()
	if stop.Holds() {
		present.Halted, present.Moving, present.ReadsOthers = stop.Since, stop.Moves > 0, stop.IsPartial
	}
	if isKept(lead) {
		present.Sign = findPresentSign(lead)
	}

	return present
}

// describeLosses returns which consumers the leading group has lost, and which of them are still away.
func describeLosses(state incident.State, stage wording.Stage) wording.Losses {
	lead := state.Lead()
	known, traits := &lead.Episode.Losses, &lead.Last.Traits
	losses := wording.Losses{Evictions: known.Evictions, Looped: known.Gap > 0}

	switch {
	case lead.IsInTrouble():
		losses.Last = lead.FindFurtherLoss()
		if away := known.Missing; !away.At.IsZero() && traits.Measured {
			losses.Away = wording.AwayConsumer{Name: away.Consumer, Host: away.Host, Since: away.At, MembersBefore: away.MembersBefore}
		}
	case stage != wording.StageOver:
	case known.HungWith == 0:
		losses.AwayAtEnd = known.Fewer
	case !hasSeveralStopped(state) && traits.Members > 0:
		losses.HungAtEnd = max(0, known.HungWith-traits.Members)
	}

	return losses
}

// describeBrokers returns how far a rolling restart has come, and how each broker's fetch session cache is doing.
func describeBrokers(state incident.State) wording.Brokers {
	lead := state.Lead()

	brokers := wording.Brokers{
		Offline:         lead.Last.Traits.Offline,
		Caches:          lead.ListCaches(),
		OutageElsewhere: !lead.Episode.IsTroubled() && lead.IsHeldUp() && lead.Cause().Class == diagnose.BrokerDown,
	}
	if back, all, ok := lead.RollingRestart(); ok {
		brokers.Back, brokers.Rolling = back, all
	}

	caches := state.ListCases(func(c *incident.Case) bool { return c.Fault == incident.FaultCache && !c.IsWaiting() })
	if len(caches) == 0 {
		hasLostAlert := slices.ContainsFunc(lead.Alerts, func(alert incident.Alert) bool { return alert.Occurrence == 0 })
		brokers.CacheElsewhere = hasLostAlert || slices.ContainsFunc(brokers.Caches, diagnose.NeedsMoreCacheSlots)
		brokers.Caches = slices.DeleteFunc(brokers.Caches, diagnose.NeedsMoreCacheSlots)
		return brokers
	}

	if !caches[0].IsInTrouble() {
		return brokers
	}

	all := caches[0].Episode.Brokers.Slots
	for _, slots := range all {
		switch {
		case slots.NeedsMore():
			brokers.ToFix = append(brokers.ToFix, slots.Broker.Name)
		case slots.HasFix(all):
			brokers.Fixed = append(brokers.Fixed, slots.Broker.Name)
		}
	}

	return brokers
}

// describeFix returns what has fixed an incident's trouble, and since when. A shared card names no setting.
func describeFix(state incident.State) wording.Fix {
	lead := state.Lead()
	episode := &lead.Episode
	fix := wording.Fix{Mended: episode.Fix.Mended, Confirmed: !episode.Fix.At.IsZero(), Step: findStepBeforeEnd(state)}

	// A deploy after the end may be any deploy, so the card stays as it is until that has proved to be a fix.
	if !fix.Confirmed && !episode.Ended.IsZero() && fix.Mended.After(episode.Ended) {
		fix.Mended = time.Time{}
	}

	if episode.Fix.ChangesSetting() && !hasSeveralStopped(state) {
		fix.Setting, fix.Was, fix.Now = episode.Fix.Setting, episode.Fix.Was, episode.Fix.Now
		fix.After = episode.Fix.After

		// Under KIP-848 the session timeout is a setting of the group, and has another name.
		if protocol, _ := lead.Cause().Fact("protocol"); fix.Setting == diagnose.SettingSessionTimeout && protocol.Text == "consumer" {
			fix.Setting = "consumer." + fix.Setting
		}
	}

	if fix.Mended.IsZero() {
		return fix
	}
	if restart := episode.Losses.Evictions.Restart; restart.IsCalm { // the card has one time for the restart
		fix.Mended = restart.At
	}

	// The loss of a member that never committed has no date, so members may have been lost until the group was well.
	if lead.Cause().Class.Is(diagnose.KillsMembers) {
		fix.Mended = timeline.Later(fix.Mended, episode.WellSince)
	}
	return fix
}

// findStepBeforeEnd returns the title of the last step that was done during the lead's trouble, unless it had failed.
func findStepBeforeEnd(state incident.State) string {
	lead := state.Lead()

	for _, done := range slices.Backward(state.Done) {
		isOfTrouble := done.Occurrence == state.Occurrence && done.Subject == lead.Subject && done.At.Before(lead.Episode.Ended)
		if !isOfTrouble || done.Question != "" {
			continue
		}

		// A step may be judged long after the end, but a card that has ended stays as it is.
		if done.HasFailed() && done.Judged.Before(lead.Episode.Ended) {
			return ""
		}

		return done.Title
	}

	return ""
}

// findPresentSign returns what a card tells of a group whose diagnosis it doesn't show. An outage stands until progress
// is measured, also while that diagnosis has no sign of it.
func findPresentSign(c *incident.Case) diagnose.Sign {
	sign, stop, traits := c.Last.Sign, &c.Episode.Stop, &c.Last.Traits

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
