package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A team's card stays about its group while an offline broker is on the card of the brokers' owner.

// isBrokerElsewhere reports whether a group's check has found an offline broker that another owner's card holds.
func (m *move) isBrokerElsewhere(finding diagnose.Finding) bool {
	return m.state.Lead.isGroup() && finding.Class == diagnose.BrokerDown && hasKey(finding, m.elsewhere.ofOtherOwners...)
}

// noteBrokerElsewhere sets [State.BrokerElsewhere]. It changes the card's words, and no mention or page.
func (m *move) noteBrokerElsewhere() {
	state := &m.state
	isCurrent := !state.Kept && state.Gone.IsZero() && !state.hasEnded()
	isElsewhere := isCurrent && m.isBrokerElsewhere(state.cause())

	m.requestEditIf(isElsewhere != state.BrokerElsewhere)
	state.BrokerElsewhere = isElsewhere
}

// leaveOutOfflineBroker gives a group's card the group's own findings, where an offline broker leads that is for another
// card: one that stops no client while the group is unwell, or one that spares the group and has its card.
func (m *move) leaveOutOfflineBroker(diagnosis diagnose.Diagnosis, traits Traits) diagnose.Diagnosis {
	state := &m.state
	broker := diagnosis.Primary()
	if !state.Lead.isGroup() || broker.Class != diagnose.BrokerDown {
		return diagnosis
	}

	group := state.Lead.String()
	standing := Assess(diagnosis, state.Lead, traits)
	own := listIndexes(diagnosis.Findings, func(f diagnose.Finding) bool { return f.Subject == group })

	hasOwnTrouble := slices.ContainsFunc(own, func(i int) bool { return isTrouble(diagnosis.Findings[i]) })
	isBesideTrouble := broker.Urgency != diagnose.ActNow && standing.Sign.State == diagnose.Unwell && hasOwnTrouble
	isSpared := sparesGroup(broker, traits) && m.isBrokerElsewhere(broker) && state.cause().Class != diagnose.BrokerDown

	switch {
	case !isBesideTrouble && !isSpared:
		return diagnosis
	case len(own) > 0:
		return leadWithOwn(diagnosis, own)
	case state.Ailed() || standing.State != diagnose.Well:
		return diagnosis
	}

	// A diagnosis has a finding for a healthy group only if it has no other.
	healthy := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Subject:  group,
		Headline: "I found no problem in " + group,
		Summary:  "The trouble with the brokers has a card of its own.",
	}
	diagnosis.Findings = append([]diagnose.Finding{diagnose.NewFinding(diagnose.Quiet, healthy, nil)}, diagnosis.Findings...)

	return diagnosis
}

// sparesGroup reports whether the brokers were seen to serve all of a group's partitions in spite of an outage. Rejected
// writes may be its commits.
func sparesGroup(outage diagnose.Finding, traits Traits) bool {
	isServed := traits.Measured && !traits.Partial && !traits.ServedSince.IsZero()
	rejectsWrites := outage.Impact != nil && outage.Impact.UnderMinISR > 0

	return isServed && !rejectsWrites
}
