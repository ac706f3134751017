package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/changelog"
)

// A team's card stays about its group while an offline broker is on the card of the brokers' owner.

// isBrokerElsewhere reports whether a group's check has found an offline broker that another owner's card holds.
func (m *move) isBrokerElsewhere(finding diagnose.Finding) bool {
	return m.state.Lead.isGroup() && finding.Class == diagnose.BrokerDown && hasKey(finding, m.elsewhere.ofOtherOwners...)
}

// handOverOutage gives the brokers' owner a card for an outage that a team's check has found before any alert did.
func (m *move) handOverOutage(diagnosis diagnose.Diagnosis) {
	isOutage := func(f diagnose.Finding) bool { return f.Class == diagnose.BrokerDown && f.Urgency == diagnose.ActNow }

	i := slices.IndexFunc(diagnosis.Findings, isOutage)
	if i < 0 || !m.state.Lead.isGroup() || !m.elsewhere.BrokersHaveOtherOwner {
		return
	}

	outage := diagnosis.Findings[i]
	m.elsewhere.ofOtherOwners = slices.Concat(m.elsewhere.ofOtherOwners, listKeys(outage))

	restartEnds := changelog.ReadTime(outage, "back_by")
	switch wait := restartEnds.Sub(m.now); {
	case m.elsewhere.OpensThreads, m.elsewhere.has(outage): // the watcher reports it, or something has
	case wait > 0: // nobody has asked to be woken for a restart
		m.checkWithin(wait)
	default:
		m.addEffect(TroubleFound{Key: listKeys(outage)[0], Headline: outage.Headline, Urgency: outage.Urgency})
	}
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
