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

// describeCourse returns what a card shows of an incident beyond its diagnosis.
func describeCourse(state incident.State) wording.Course {
	lead := state.LeadStanding()
	course := wording.Course{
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
		course.Stopped = timeline.Earlier(carried.Stopped, cmp.Or(course.Stopped, carried.Stopped))
	}

	if state.BrokerElsewhere {
		course.BrokerElsewhere = true
		course.Lead = state.Lead.Name
		course.Partial = lead.Traits.Partial
	}

	course.Empty = lead.Sign.Kind == diagnose.SignUnread
	course.MayBeJob = course.Empty && state.Mention.Reason == incident.QuietMayBeJob

	isUnretired := func(health incident.Standing) bool { return health.Course.Ailed && !health.Retired }
	course.Retired = course.Ailed && !slices.ContainsFunc(state.Standings, isUnretired)
	course.Excused = course.Retired && lead.Sign.Kind == diagnose.SignBetweenRuns
	course.NewLevel = course.Retired && lead.Sign.Kind == diagnose.SignNewLevel

	switch {
	case state.IsAiling():
		fillOngoingTrouble(&course, state, lead)
	case course.Ailed:
		fillRecovery(&course, state, lead)
	}

	if state.Dismissal != nil {
		course.Closure = history.DescribeClosure(*state.Dismissal)
	}

	if back, all, ok := state.RollingRestart(); ok {
		course.BrokersBack = back
		course.Brokers = all
	}

	for _, alert := range state.ListUnexplainedAlerts() {
		course.UnexplainedAlerts = append(course.UnexplainedAlerts, alert.Name)
	}

	fillRollout(&course, state)

	sharing := fillCompany(&course, state)
	for _, group := range sharing {
		course.Groups = append(course.Groups, describeStoppedGroup(group, lead))
	}

	switch {
	case len(sharing) > 0:
		course.Shared = describeShared(sharing)
	case len(course.Company.Recovered) > 0:
		course.OwnSince = timeline.EarliestKnown(course.Stopped, lead.Course.Onset)
	case state.Displaced != nil:
		course.OwnSince = changelog.ReadTime(state.Cause(), "since")
	}

	return course
}

// fillRollout adds to a course which brokers have got more cache slots, and which need them. While one does, no change
// waits to be confirmed.
func fillRollout(course *wording.Course, state incident.State) {
	if !state.IsAiling() {
		return
	}

	for _, slots := range state.Slots {
		switch {
		case slots.NeedsMore():
			course.BrokersToFix = append(course.BrokersToFix, slots.Broker.Name)
			course.Fix = wording.Fix{}
		case slots.HasFix(state.Slots):
			course.BrokersFixed = append(course.BrokersFixed, slots.Broker.Name)
		}
	}
}

// fillRecovery adds to a course when its trouble ended, and what is left of it.
func fillRecovery(course *wording.Course, state incident.State, lead incident.Standing) {
	course.Recovered = state.Gone
	course.Resumed = lead.Course.Resumed
	course.AckedUntil = state.AckedUntil()

	if members := lead.Traits.Members; members > 0 && len(state.Common()) == 0 {
		course.Missing = max(0, lead.Course.HungWith-members)
	}

	course.Losses.AwayAtEnd = lead.Course.MissingAtEnd

	if lead.Sign.Kind == diagnose.SignBehind && lead.Sign.State == diagnose.Recovering && !lead.Course.CaughtUp {
		course.Backlog = lead.Sign.Records
	}
}

// fillOngoingTrouble adds to a course how trouble stands that isn't over.
func fillOngoingTrouble(course *wording.Course, state incident.State, lead incident.Standing) {
	course.Blind = state.IsBlind()
	course.BetweenFlaps = state.IsBetweenFlaps()
	course.LastMeasured = wording.Figures(lead.Course.LastMeasured)
	course.Losses = describeLosses(state)

	course.BehindBrokers = lead.ByBroker && lead.Pending
	course.BrokersReturned = course.BehindBrokers && !lead.BrokersDown

	isNotWellYet := func(health incident.Standing) bool {
		return health.Course.Ailed && health.State != diagnose.Well
	}
	allAreWell := !slices.ContainsFunc(state.Standings, isNotWellYet)
	course.StillHangs = allAreWell && lead.LacksHungMember()
	course.Well = course.BetweenFlaps || (allAreWell && !state.IsRefillingCache() && !course.StillHangs)

	if halt := lead.Course.Halt; halt.Kind != "" {
		course.Halted = cmp.Or(lead.Course.Rested, lead.Course.Began)
		course.Moving = halt.Moves > 0 || lead.Course.LastExtent == incident.ExtentPart
	}

	if state.Kept {
		fillPresent(course, state, lead)
	}
}

// fillPresent adds the lead's latest measurements to the course of a card that keeps an earlier diagnosis.
func fillPresent(course *wording.Course, state incident.State, lead incident.Standing) {
	course.Kept = true
	course.Lead = lead.Subject.Name
	course.Sign = findPresentSign(lead)

	course.Lag = lead.Traits.Lag
	course.LagUnknown = lead.Traits.LagUnknown
	course.Wait = lead.Traits.Wait
	course.Members = lead.Traits.Members
	course.Measured = lead.Traits.Measured
	course.Partial = lead.Traits.Partial

	course.Unconfirmed = lead.IsUnconfirmed() && len(state.Common()) == 0
	course.Looped = lead.Course.Period > 0
	course.CatchUpBy = lead.CatchUpBy()
	course.Outlasted = state.Present != nil
	course.Relapsed = state.Diagnosis != nil && lead.Course.Relapsed.After(state.Diagnosis.At)
	course.Restarted = (lead.Course.Restarted && state.Present == nil) || hasLeftSince(state.Advised(), lead.Traits)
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
	wellSince := state.LeadStanding().Course.WellSince
	if state.Diagnosis.Primary().Class.Is(diagnose.KillsMembers) && wellSince.After(fix.Mended) {
		fix.Mended = wellSince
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
	halt := health.Course.Halt
	traits := health.Traits

	isOutageWithoutSign := sign.Kind == "" && halt.Kind != "" && traits.Lag > traits.Markers
	if isOutageWithoutSign {
		switch {
		case halt.Moves > 0 || traits.Moved.After(halt.At):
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
