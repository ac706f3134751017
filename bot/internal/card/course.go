package card

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/journal"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// describeCompany adds to a course what went with its trouble, and returns the groups of common that the card is still about.
// Where one is left, the card is that group's own.
func describeCompany(c *playbooks.Course, st incident.State, common []incident.Standing) []incident.Standing {
	if st.Kept && len(common) == 0 { // the diagnosis that tells of them isn't shown
		c.Company.Rebalances = st.LeadStanding().Rebalances
	}

	for _, x := range st.Alongside {
		if x.Stopped {
			c.Company.Stopped = append(c.Company.Stopped, x.Group)
		} else {
			c.Company.Slowed = append(c.Company.Slowed, x.Group)
		}
	}

	common = slices.DeleteFunc(slices.Clone(common), func(x incident.Standing) bool {
		isReleased := st.HasReleased(x.Subject)
		if isReleased {
			c.Company.Recovered = append(c.Company.Recovered, x.Subject.Name)
		}
		return isReleased
	})

	if len(common) < 2 {
		return nil
	}

	return common
}

// describeShared returns what the groups of one card have in common.
func describeShared(common []incident.Standing) playbooks.Shared {
	return playbooks.Shared{
		Topic:       findShared(common, func(t incident.Traits) []string { return t.Topics }),
		Host:        findShared(common, func(t incident.Traits) []string { return t.Hosts }),
		Client:      findShared(common, func(t incident.Traits) []string { return t.Clients }),
		Coordinator: findShared(common, func(t incident.Traits) []string { return []string{t.Coordinator} }),
	}
}

// describeCourse is what a card shows of an incident beyond its diagnosis.
func describeCourse(st incident.State) playbooks.Course {
	lead := st.LeadStanding()
	c := playbooks.Course{Ailed: st.Ailed(), Flapping: st.Flapping && st.IsAiling(), RetiredBy: st.RetiredBy, Stopped: lead.Course.Stopped, PeakLag: st.PeakLag()}
	if was := st.CarriedBy(lead.Subject); !was.Stopped.IsZero() {
		c.Stopped = inspect.Earlier(was.Stopped, cmp.Or(c.Stopped, was.Stopped))
	}

	c.Empty = lead.Sign.Kind == diagnose.SignUnread
	c.MayBeJob = c.Empty && st.Mention.Reason == incident.QuietMayBeJob
	c.Retired = c.Ailed && !slices.ContainsFunc(st.Standings, func(x incident.Standing) bool { return x.Course.Ailed && !x.Retired })
	c.Excused = c.Retired && lead.Sign.Kind == diagnose.SignBetweenRuns
	c.NewLevel = c.Retired && lead.Sign.Kind == diagnose.SignNewLevel

	if c.Ailed && !st.IsAiling() {
		c.Recovered, c.Resumed, c.AckedUntil = st.Gone, lead.Course.Resumed, st.AckedUntil()
		if n := lead.Traits.Members; n > 0 && len(st.Common()) == 0 {
			c.Missing = max(0, lead.Course.HungWith-n)
		}

		if lead.Sign.Kind == diagnose.SignBehind && lead.Sign.State == diagnose.Recovering {
			c.Backlog = lead.Sign.Records
		}
	}

	if st.Dismissal != nil {
		c.Closure = past.DescribeClosure(*st.Dismissal)
	}

	if st.IsAiling() {
		c.Blind = st.IsBlind()
		c.LastMeasured = playbooks.Figures(lead.Course.LastMeasured)
		c.Losses = describeLosses(st)
		c.BehindBrokers = lead.ByBroker && lead.Pending
		c.BrokersReturned = c.BehindBrokers && !lead.BrokersDown
		c.Well = !slices.ContainsFunc(st.Standings, func(x incident.Standing) bool { return x.Course.Ailed && x.State != diagnose.Well })
		c.StillHangs = c.Well && lead.LacksHungMember()
		c.Well = c.Well && !st.IsRefillingCache() && !c.StillHangs

		if halt := lead.Course.Halt; halt.Kind != "" {
			c.Halted = cmp.Or(lead.Course.Rested, lead.Course.Began)
			c.Moving = halt.Moves > 0 || lead.Course.LastExtent == incident.ExtentPart
		}

		if st.Kept {
			c.Kept, c.Sign, c.Lead, c.Lag = true, findPresentSign(lead), lead.Subject.Name, lead.Traits.Lag
			c.Wait = lead.Traits.Wait
			c.Members = lead.Traits.Members
			c.Measured = lead.Traits.Measured
			c.Partial = lead.Traits.Partial
			c.Unconfirmed = lead.IsUnconfirmed() && len(st.Common()) == 0
			c.Looped = lead.Course.Period > 0
			c.CatchUpBy = lead.CatchUpBy()
			c.Outlasted = st.Present != nil
			c.Relapsed = st.Diagnosis != nil && lead.Course.Relapsed.After(st.Diagnosis.At)
			c.Restarted = (lead.Course.Restarted && st.Present == nil) || hasLeftSince(st.Advised(), lead.Traits)
		}
	}

	if back, all, ok := st.RollingRestart(); ok {
		c.BrokersBack = back
		c.Brokers = all
	}

	c.BrokersOffline = lead.Traits.Offline
	c.BrokerFindings = st.BrokerFindings
	for _, a := range st.ListUnexplainedAlerts() {
		c.UnexplainedAlerts = append(c.UnexplainedAlerts, a.Name)
	}

	common := st.Common()
	if f := st.Fix; f.ChangesSetting() && len(common) == 0 {
		c.Fix = playbooks.Fix{Setting: f.Setting, Was: f.Was, Now: f.Now, Before: f.Before, After: f.After}
		protocol, _ := cmp.Or(st.Diagnosis, &diagnose.Diagnosis{}).Primary().Fact("protocol")
		if f.Setting == diagnose.SettingSessionTimeout && protocol.Text == "consumer" { // under KIP-848 it is the group's
			c.Fix.Setting = "consumer." + f.Setting
		}
	}

	c.Fix.Mended = st.Fix.Mended
	c.Fix.Confirmed = !st.Fix.At.IsZero()
	if well := st.LeadStanding().Course.WellSince; !c.Fix.Mended.IsZero() && st.Diagnosis != nil && st.Diagnosis.Primary().Class.Is(diagnose.KillsMembers) && well.After(c.Fix.Mended) {
		c.Fix.Mended = well // the loss of a member that never committed isn't dated
	}

	common = describeCompany(&c, st, common)
	if len(common) == 0 && len(c.Company.Recovered) > 0 {
		c.OwnSince = journal.Earliest(c.Stopped, lead.Course.Onset)
	}

	for _, x := range common {
		c.Groups = append(c.Groups, playbooks.StoppedGroup{
			Name: x.Subject.Name, Since: x.Course.Stopped, Well: x.State == diagnose.Well, Urgent: x.IsUrgent(),
			Unsettled: x.State != diagnose.Well && !x.HasStopped(), Class: x.Class, Trigger: x.Course.Trigger, FollowUp: needsFollowUp(x),
			Reader: x.Traits.Reader, Resumed: x.Course.Resumed,
			Together: x.Class == diagnose.SlowBatch && x.Traits.Members > 1 && !x.Sign.Partial, AfterLikeChange: x.After != 0 && x.After == st.LeadStanding().After,
		})
	}

	if len(common) > 0 {
		c.Shared = describeShared(common)
	}

	return c
}

// describeLosses returns what was measured of a group's members since its trouble began.
func describeLosses(st incident.State) playbooks.Losses {
	losses := playbooks.Losses{Last: st.FindFurtherLoss()}

	x := st.LeadStanding()
	if !x.Missing.At.IsZero() && x.Traits.Measured {
		losses.Away = playbooks.AwayConsumer{
			Name:          x.Missing.Consumer,
			Host:          x.Missing.Host,
			Since:         x.Missing.At,
			Members:       x.Traits.Members,
			MembersBefore: x.Missing.MembersBefore,
		}
	}

	return losses
}

// findPresentSign returns what a card tells of a group whose diagnosis it doesn't show. An outage stands until progress
// is measured, also while that diagnosis has no sign of it.
func findPresentSign(x incident.Standing) diagnose.Sign {
	s := x.Sign
	halt := x.Course.Halt
	switch {
	case s.Kind != "" || halt.Kind == "" || x.Traits.Lag == 0:
	case halt.Moves > 0 || x.Traits.Moved.After(halt.At):
		s = diagnose.Sign{Kind: diagnose.SignBehind, Records: x.Traits.Lag}
	case x.Traits.Members > 0 && !x.Traits.Moved.IsZero():
		s = diagnose.Sign{Kind: diagnose.SignStalled, Records: x.Traits.Lag, Since: x.Course.Rested}
	}

	if s.Kind == diagnose.SignStalled && !s.Partial && x.Traits.Moved.After(s.Since) {
		s.Since = x.Traits.Moved // the sign dates the partition that stopped first
	}

	return s
}

// hasLeftSince reports whether a consumer that a diagnosis says hangs is no member any more. A thread that gathers alerts has none.
func hasLeftSince(d *diagnose.Diagnosis, t incident.Traits) bool {
	if d == nil {
		return false
	}
	f := d.Primary()
	return f.Class.Is(diagnose.Hangs) && f.Class.Decides() && slices.ContainsFunc(f.Scope.Members, func(m diagnose.ScopeMember) bool { return slices.Contains(t.Left, m.ID) })
}

// describeStanding is how one group of a card is doing. The headline of one that is well would still tell its trouble.
func describeStanding(x incident.Standing) string {
	if x.State != diagnose.Well || x.Retired || x.Course.Resumed.IsZero() {
		return x.Headline
	}
	return "Group " + x.Subject.Name + " was reading again by " + say.Clock(x.Course.Resumed)
}

// needsFollowUp reports whether a card of this group alone would keep a step after its recovery.
func needsFollowUp(x incident.Standing) bool {
	entry, _ := diagnose.Lookup(x.Class)
	return entry.Family == diagnose.FamilyEvictionTrigger && x.Cause == x.Subject.String() && x.Urgency != diagnose.ActNow && !x.Remedy && !x.ByBroker
}

// findShared returns a value that all groups have, "" without one.
func findShared(all []incident.Standing, values func(incident.Traits) []string) string {
	for _, v := range values(all[0].Traits) {
		if !slices.ContainsFunc(all, func(x incident.Standing) bool { return !slices.Contains(values(x.Traits), v) }) {
			return v
		}
	}
	return ""
}
