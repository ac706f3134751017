package card

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// describeHealthHistory returns what a card shows of an incident beyond its diagnosis.
func describeHealthHistory(state incident.State) wording.Course {
	lead := state.LeadStanding()
	healthHistory := wording.Course{
		Ailed:          state.Ailed(),
		Flapping:       state.Flapping && state.IsAiling(),
		Times:          state.CountTimes(),
		RetiredBy:      state.RetiredBy,
		Stopped:        lead.Course.Stopped,
		PeakLag:        state.PeakLag(),
		BrokersOffline: lead.Traits.Offline,
		BrokerFindings: state.BrokerFindings,
		CacheElsewhere: state.CacheElsewhere,
		Fix:            describeFix(state),
		Evictions:      lead.Evictions,
	}

	if carried := state.CarriedBy(lead.Subject); !carried.Stopped.IsZero() {
		healthHistory.Stopped = timeline.Earlier(carried.Stopped, cmp.Or(healthHistory.Stopped, carried.Stopped))
	}

	if state.BrokerElsewhere {
		healthHistory.BrokerElsewhere = true
		healthHistory.Lead = state.Lead.Name
		healthHistory.Partial = lead.Traits.Partial
	}

	healthHistory.Empty = lead.Sign.Kind == diagnose.SignUnread
	healthHistory.MayBeJob = healthHistory.Empty && state.Mention.Reason == incident.QuietMayBeJob

	isUnretired := func(health incident.Standing) bool { return health.Course.Ailed && !health.Retired }
	healthHistory.Retired = healthHistory.Ailed && !slices.ContainsFunc(state.Standings, isUnretired)
	healthHistory.Excused = healthHistory.Retired && lead.Sign.Kind == diagnose.SignBetweenRuns
	healthHistory.NewLevel = healthHistory.Retired && lead.Sign.Kind == diagnose.SignNewLevel

	switch {
	case state.IsAiling():
		fillOngoingTrouble(&healthHistory, state, lead)
	case healthHistory.Ailed:
		fillRecovery(&healthHistory, state, lead)
	}

	if state.Dismissal != nil {
		healthHistory.Closure = history.DescribeClosure(*state.Dismissal)
	}

	if back, all, ok := state.RollingRestart(); ok {
		healthHistory.BrokersBack = back
		healthHistory.Brokers = all
	}

	for _, alert := range state.ListUnexplainedAlerts() {
		healthHistory.UnexplainedAlerts = append(healthHistory.UnexplainedAlerts, alert.Name)
	}

	fillRollout(&healthHistory, state)

	sharing := fillConcurrentGroups(&healthHistory, state)
	for _, group := range sharing {
		healthHistory.Groups = append(healthHistory.Groups, describeStoppedGroup(group, lead))
	}

	switch {
	case len(sharing) > 0:
		healthHistory.Shared = describeShared(sharing)
	case len(healthHistory.Company.Recovered) > 0:
		healthHistory.OwnSince = timeline.EarliestKnown(healthHistory.Stopped, lead.Course.Onset)
	case state.Displaced != nil:
		healthHistory.OwnSince = changelog.ReadTime(state.Cause(), "since")
	}

	return healthHistory
}

// fillRollout adds to a course which brokers have got more cache slots, and which need them. While one does, no change
// waits to be confirmed.
func fillRollout(healthHistory *wording.Course, state incident.State) {
	if !state.IsAiling() {
		return
	}

	for _, slots := range state.Slots {
		switch {
		case slots.NeedsMore():
			healthHistory.BrokersToFix = append(healthHistory.BrokersToFix, slots.Broker.Name)
			healthHistory.Fix = wording.Fix{}
		case slots.HasFix(state.Slots):
			healthHistory.BrokersFixed = append(healthHistory.BrokersFixed, slots.Broker.Name)
		}
	}
}

// fillRecovery adds to a course when its trouble ended, and what is left of it.
func fillRecovery(healthHistory *wording.Course, state incident.State, lead incident.Standing) {
	healthHistory.Recovered = state.Gone
	healthHistory.Resumed = lead.Course.Resumed
	healthHistory.AckedUntil = state.AckedUntil()

	if members := lead.Traits.Members; members > 0 && len(state.Common()) == 0 {
		healthHistory.Missing = max(0, lead.Course.HungWith-members)
	}

	healthHistory.Losses.AwayAtEnd = lead.Course.MissingAtEnd

	if lead.Sign.Kind == diagnose.SignBehind && lead.Sign.State == diagnose.Recovering && !lead.Course.CaughtUp {
		healthHistory.Backlog = lead.Sign.Records
	}
}

// fillOngoingTrouble adds to a course how trouble stands that isn't over.
func fillOngoingTrouble(healthHistory *wording.Course, state incident.State, lead incident.Standing) {
	healthHistory.Blind = state.IsBlind()
	healthHistory.BetweenFlaps = state.IsBetweenFlaps()
	healthHistory.LastMeasured = wording.Figures(lead.Course.LastMeasured)
	healthHistory.Losses = describeLosses(state)

	healthHistory.BehindBrokers = lead.ByBroker && lead.Pending
	healthHistory.BrokersReturned = healthHistory.BehindBrokers && !lead.BrokersDown

	isNotHealthyYet := func(health incident.Standing) bool {
		return health.Course.Ailed && health.State != diagnose.Healthy
	}
	allAreHealthy := !slices.ContainsFunc(state.Standings, isNotHealthyYet)
	healthHistory.StillHangs = allAreHealthy && lead.LacksHungMember()
	healthHistory.Well = healthHistory.BetweenFlaps || (allAreHealthy && !state.IsRefillingCache() && !healthHistory.StillHangs)

	if stalledOffsets := lead.Course.Halt; stalledOffsets.Kind != "" {
		healthHistory.Halted = cmp.Or(lead.Course.Rested, lead.Course.Began)
		healthHistory.Moving = stalledOffsets.Moves > 0 || lead.Course.LastExtent == incident.ExtentPart
	}

	if state.Kept {
		fillPresent(healthHistory, state, lead)
	}
}

// fillPresent adds the lead's latest measurements to the course of a card that keeps an earlier diagnosis.
func fillPresent(healthHistory *wording.Course, state incident.State, lead incident.Standing) {
	healthHistory.Kept = true
	healthHistory.Lead = lead.Subject.Name
	healthHistory.Sign = findPresentSign(lead)

	healthHistory.Lag = lead.Traits.Lag
	healthHistory.LagUnknown = lead.Traits.LagUnknown
	healthHistory.Wait = lead.Traits.Wait
	healthHistory.Members = lead.Traits.Members
	healthHistory.Measured = lead.Traits.Measured
	healthHistory.Partial = lead.Traits.Partial

	healthHistory.Unconfirmed = lead.IsUnconfirmed() && len(state.Common()) == 0
	healthHistory.Looped = lead.Course.Period > 0
	healthHistory.CatchUpBy = lead.CatchUpBy()
	healthHistory.Outlasted = state.Present != nil
	healthHistory.Relapsed = state.Diagnosis != nil && lead.Course.Relapsed.After(state.Diagnosis.At)
	healthHistory.Restarted = (lead.Course.Restarted && state.Present == nil) || hasLeftSince(state.Advised(), lead.Traits)
}

// describeFix returns what has fixed an incident's trouble, and since when. A shared card names no setting.
func describeFix(state incident.State) wording.Fix {
	fix := wording.Fix{Mended: state.Fix.Mended, Confirmed: !state.Fix.At.IsZero()}

	// A deploy after the end may be any deploy, so the card stays as it is until that has proved to be a fix.
	if !fix.Confirmed && !state.Gone.IsZero() && fix.Mended.After(state.Gone) {
		fix.Mended = time.Time{}
	}

	if state.Fix.ChangesSetting() && len(state.Common()) == 0 {
		fix.Setting = state.Fix.Setting
		fix.Was = state.Fix.Was
		fix.Now = state.Fix.Now
		fix.Before = state.Fix.Before
		fix.After = state.Fix.After

		// Under KIP-848 the session timeout is a setting of the group, and has another name.
		diagnosis := cmp.Or(state.Diagnosis, &diagnose.Diagnosis{})
		protocol, _ := diagnosis.Primary().Fact("protocol")
		if fix.Setting == diagnose.SettingSessionTimeout && protocol.Text == "consumer" {
			fix.Setting = "consumer." + fix.Setting
		}
	}

	if fix.Mended.IsZero() || state.Diagnosis == nil {
		return fix
	}

	if restart := state.LeadStanding().Evictions.Restart; restart.IsCalm { // the card has one time for the restart
		fix.Mended = restart.At
	}

	// The loss of a member that never committed has no date, so members may have been lost until the group was well.
	healthySince := state.LeadStanding().Course.WellSince
	if state.Diagnosis.Primary().Class.Is(diagnose.KillsMembers) && healthySince.After(fix.Mended) {
		fix.Mended = healthySince
	}

	return fix
}

// describeLosses returns what was measured of a group's members since its trouble began.
func describeLosses(state incident.State) wording.Losses {
	losses := wording.Losses{Last: state.FindFurtherLoss()}

	lead := state.LeadStanding()
	if !lead.Missing.At.IsZero() && lead.Traits.Measured {
		losses.Away = wording.AwayConsumer{
			Name:          lead.Missing.Consumer,
			Host:          lead.Missing.Host,
			Since:         lead.Missing.At,
			Members:       lead.Traits.Members,
			MembersBefore: lead.Missing.MembersBefore,
		}
	}

	return losses
}

// findPresentSign returns what a card tells of a group whose diagnosis it doesn't show. An outage stands until progress
// is measured, also while that diagnosis has no sign of it.
func findPresentSign(health incident.Standing) diagnose.Sign {
	sign := health.Sign
	stalledOffsets := health.Course.Halt
	traits := health.Traits

	isOutageWithoutSign := sign.Kind == "" && stalledOffsets.Kind != "" && traits.Lag > traits.Markers
	if isOutageWithoutSign {
		switch {
		case stalledOffsets.Moves > 0 || traits.Moved.After(stalledOffsets.At):
			sign = diagnose.Sign{Kind: diagnose.SignBehind, Records: traits.Lag}
		case traits.Members > 0 && !traits.Moved.IsZero():
			sign = diagnose.Sign{Kind: diagnose.SignStalled, Records: traits.Lag, Since: health.Course.Rested}
		}
	}

	if sign.Kind == diagnose.SignStalled && !sign.Partial && traits.Moved.After(sign.Since) {
		sign.Since = traits.Moved // the sign dates the partition that stopped first
	}

	return sign
}

// hasLeftSince reports whether a consumer that hangs according to a diagnosis has left its group since. The diagnosis
// is nil in a thread that gathers alerts.
func hasLeftSince(diagnosis *diagnose.Diagnosis, traits incident.Traits) bool {
	if diagnosis == nil {
		return false
	}

	finding := diagnosis.Primary()
	if !finding.Class.Is(diagnose.Hangs) || !finding.Class.Decides() {
		return false
	}

	hasLeft := func(member diagnose.ScopeMember) bool { return slices.Contains(traits.Left, member.ID) }
	return slices.ContainsFunc(finding.Scope.Members, hasLeft)
}
