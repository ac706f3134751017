package incident

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// A card may have several firing alerts, but a diagnosis is told about only one of them. This file uses the diagnosis's
// findings to decide, for each alert, whether anything explains it.

// relateToAllAlerts corrects a diagnosis for the alerts that it wasn't told about.
//
// The rules mark a finding as Unrelated if it doesn't explain the one alert that they were given. In the returned copy,
// a finding that explains another of the card's firing alerts loses that mark. It also becomes the leading finding,
// unless real trouble leads already.
func (s *State) relateToAllAlerts(diagnosis diagnose.Diagnosis) diagnose.Diagnosis {
	trigger, _ := s.findAlertToRead()
	diagnosis.Findings = slices.Clone(diagnosis.Findings)

	for i, finding := range diagnosis.Findings {
		if !finding.Unrelated || !namesTrouble(finding) {
			continue
		}

		isExplained := func(alert Alert) bool {
			// The rules have already judged the alert that they were given, and so any alert like it. They had all of
			// the evidence, so their answer stands.
			if alert.IsOwn() || alert.Resembles(trigger) {
				return false
			}
			return isAboutSubjectOf(finding, alert) && finding.Class.CanExplain(alert.findMeasure())
		}
		if !s.hasFiring(isExplained) {
			continue
		}

		diagnosis.Findings[i].Unrelated = false

		lead := diagnosis.Primary()
		if lead.Class == diagnose.UnexplainedAlert || lead.Urgency == diagnose.NothingToDo {
			diagnosis = withFirst(diagnosis, i)
		}
	}

	return diagnosis
}

// isAboutSubjectOf reports whether a finding and an alert are about the same group, topic or broker. An alert that
// names no group, topic or broker id matches every finding that isn't about a group.
func isAboutSubjectOf(f diagnose.Finding, a Alert) bool {
	namesNothing := a.Subject.Kind == SubjectCluster || a.Subject.Kind == SubjectInstance
	return f.Subject == a.Subject.String() || (namesNothing && !isOfGroup(f))
}

// withFirst returns a copy of the diagnosis with finding i moved to the front, which makes it the main finding. The
// diagnosis's chart was drawn for the former main finding, so the chart is dropped if finding i is about another group,
// broker or topic.
func withFirst(d diagnose.Diagnosis, i int) diagnose.Diagnosis {
	if d.Findings[i].Subject != d.Primary().Subject {
		d.Chart = nil
	}

	d.Findings = slices.Concat(d.Findings[i:i+1], d.Findings[:i], d.Findings[i+1:])
	return d
}

// answerAlerts marks each firing alert as explained or unexplained, if the diagnosis has looked at the alert's subject.
// An alert's rule looks back some minutes, so trouble that has just ended still explains the alert.
func (m *move) answerAlerts(diagnosis diagnose.Diagnosis) {
	state := &m.state
	isCauseRecent := state.hasCause() && (state.Gone.IsZero() || m.now.Sub(state.Gone) < alertLingers)

	recent := state.listRecentCaches(m.now)
	if isCauseRecent {
		recent = append(recent, state.cause())
	}

	for alert := range state.firing() {
		if alert.IsOwn() || alert.Local || !isCovered(alert.Subject, diagnosis.Target) {
			continue
		}

		measured := alert.findMeasure()
		explains := func(f diagnose.Finding) bool { return mayExplain(f, *alert, measured) }
		if slices.ContainsFunc(diagnosis.Findings, explains) {
			alert.ExplainedAt = m.now
		}

		isExplained := m.now.Sub(alert.ExplainedAt) < alertLingers || slices.ContainsFunc(recent, explains)
		if !isExplained && state.Again { // the alert may have arrived while this diagnosis ran
			continue
		}

		answerChanges := alert.Unexplained == isExplained
		m.requestEditIf(answerChanges && state.Diagnosis != nil)
		alert.Unexplained = !isExplained
	}
}

// isCovered reports whether a diagnosis that was run for target has examined the group, topic or broker that an alert
// names (subject). Only then can the diagnosis say whether the alert is explained. For example, a diagnosis of one
// group covers no other group, while one of the whole cluster covers every broker but no group or topic.
func isCovered(subject Subject, target diagnose.Target) bool {
	switch {
	case subject.isGroup():
		return subject.Name == target.Group
	case target.Group != "":
		return false
	case subject.Kind == SubjectTopic:
		return subject.Name == target.Topic
	case target.Broker != nil:
		return subject == Broker(*target.Broker) || subject.Kind == SubjectInstance
	}

	return target.Topic == ""
}

// mayExplain reports whether a finding can be why an alert fires. For example, a finding that a group's consumer was
// evicted can explain a lag alert on that group. measured is what the alert's rule watches, such as consumer lag or
// disk space. The caller passes that in because it is costly to work out.
func mayExplain(finding diagnose.Finding, alert Alert, measured alertrule.Measure) bool {
	isOnSameSubject := finding.Subject == alert.Subject.String()
	harmsItsSubject := isOnSameSubject && finding.Urgency != diagnose.NothingToDo
	isOnOtherBroker := alert.Subject.Kind == SubjectBroker && isOfBroker(finding) && !isOnSameSubject

	switch {
	case finding.Class == diagnose.Quiet, finding.Class == diagnose.UnexplainedAlert:
		return false
	case measured == alertrule.Unknown && isAboutFetchSessions(finding) && finding.Class != diagnose.RestartBurst:
		return alert.CountsFetchErrors() // a full cache shows in little else
	case measured == alertrule.Unknown:
		return alert.Kind != KindOther || harmsItsSubject || finding.Urgency == diagnose.ActNow
	case !finding.Class.Decides():
		return isAboutSubjectOf(finding, alert)
	case harmsItsSubject && isOfGroup(finding) && measured.Has(alertrule.Consumers|alertrule.Connect):
		return true
	case measured == alertrule.FetchSessions && isOnOtherBroker:
		return false // each broker has its own cache
	}

	return finding.Class.CanExplain(measured)
}

func isOfBroker(f diagnose.Finding) bool {
	return diagnose.ParseSubject(f.Subject).Kind == diagnose.SubjectBroker
}

// findsOnlyTheEnd reports whether a check's top finding only says that nothing is wrong in Kafka any more. That
// includes a finding that no cause was found for an alert, since an alert's rule looks back some minutes and so fires
// on after the trouble. But the result is false if an alert still fires that no recent trouble explains either.
func (s *State) findsOnlyTheEnd(finding diagnose.Finding) bool {
	if finding.Class == diagnose.UnexplainedAlert {
		return !s.hasFiring(func(a Alert) bool { return a.Unexplained })
	}
	return finding.Class == diagnose.Quiet
}

// ListUnexplainedAlerts returns the firing alerts for which checks have found no reason, so that the card can list
// them. On a card without a cause, the alert that was diagnosed is left out, because the headline is about it already.
func (s State) ListUnexplainedAlerts() []Alert {
	if s.Diagnosis == nil {
		return nil
	}

	trigger, _ := s.findAlertToRead()

	var unexplained []Alert
	for alert := range s.firing() {
		isInHeadline := !s.hasCause() && alert.Name == trigger.Name
		if alert.Unexplained && !isInHeadline {
			unexplained = append(unexplained, *alert)
		}
	}

	return unexplained
}
