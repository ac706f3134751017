package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
)

// When a broker is offline, the team that owns the brokers gets the card for it. The card of a team that owns a
// consumer group stays about that group.

// isBrokerElsewhere reports whether a group's check has found an offline broker for which the brokers' owner already
// has a card.
func (m *move) isBrokerElsewhere(finding diagnose.Finding) bool {
	return m.state.Lead.isGroup() && finding.Class == diagnose.BrokerDown && hasKey(finding, m.elsewhere.ofOtherOwners...)
}

// handOverOutage handles a group's check that finds a broker down before any alert has reported it. If another team
// owns the brokers, that team gets a card for the outage, but only once the broker has been away for longer than a
// restart takes.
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

// noteBrokerElsewhere records after a check whether this group's card blames an offline broker for which the team that
// owns the brokers has its own card. If that has changed, the Slack message is edited. Only the card's words depend on
// it, not who is mentioned or paged.
func (m *move) noteBrokerElsewhere() {
	state := &m.state
	isCurrent := !state.Kept && state.Gone.IsZero() && !state.hasEnded()
	isElsewhere := isCurrent && m.isBrokerElsewhere(state.cause())

	m.requestEditIf(isElsewhere != state.BrokerElsewhere)
	state.BrokerElsewhere = isElsewhere
}

// leaveOutOfflineBroker reorders a group's diagnosis that ranks an offline broker first, if that broker isn't the
// group's problem. A finding about the group then becomes the headline.
//
// That happens in two cases. In the first, the broker's absence isn't urgent, and the group has trouble of its own. In
// the second, the other brokers serve all of the group's partitions, and the team that owns the brokers has a card for
// the outage.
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
	isBesideTrouble := broker.Urgency != diagnose.ActNow && standing.Sign.State == diagnose.Unhealthy && hasOwnTrouble
	isSpared := sparesGroup(broker, traits) && m.isBrokerElsewhere(broker) && state.cause().Class != diagnose.BrokerDown

	switch {
	case !isBesideTrouble && !isSpared:
		return diagnosis
	case len(own) > 0:
		return leadWithOwn(diagnosis, own)
	case state.Ailed() || standing.State != diagnose.Healthy:
		return diagnosis
	}

	// The rules write no finding about a healthy group when they have found an offline broker, so one is made here.
	healthy := diagnose.Outcome{
		Answer:   diagnose.Yes,
		Subject:  group,
		Headline: "I found no problem in " + group,
		Summary:  "The trouble with the brokers has a card of its own.",
	}
	diagnosis.Findings = append([]diagnose.Finding{diagnose.NewFinding(diagnose.Quiet, healthy, nil)}, diagnosis.Findings...)

	return diagnosis
}

// sparesGroup reports whether the remaining brokers were seen to serve all of a group's partitions during an outage. It
// is false if any partition is under min.insync.replicas, because the group's commits may then be rejected.
func sparesGroup(outage diagnose.Finding, traits Traits) bool {
	isServed := traits.Measured && !traits.Partial && !traits.ServedSince.IsZero()
	rejectsWrites := outage.Impact != nil && outage.Impact.UnderMinISR > 0

	return isServed && !rejectsWrites
}
