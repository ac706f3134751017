package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// A case may have several firing alerts, but a diagnosis is told of only one. Each gets its own answer here.

// alertLingers is how long an alert may keep firing after its cause has gone. Rules look back some minutes, and
// Alertmanager reports an end only at its next group_interval.
const alertLingers = 15 * time.Minute

// findTrigger picks the alert that a diagnosis is told of: a firing one if any fires, and the most severe. On a
// green card it is one that no check has explained.
func (c *Case) findTrigger() (Alert, bool) {
	candidates := without(c.Alerts, func(a Alert) bool { return a.IsOwn() || a.Occurrence == 0 })
	if len(candidates) == 0 {
		return Alert{}, false
	}

	cause := c.Cause()
	lacksAnswer := func(a Alert) bool { return cause.Urgency == diagnose.NothingToDo && a.ExplainedAt.IsZero() }

	return slices.MinFunc(candidates, func(a, b Alert) int {
		return cmp.Or(compareBools(b.Firing, a.Firing), b.Rank()-a.Rank(), compareBools(lacksAnswer(b), lacksAnswer(a)))
	}), true
}

// relateToAlerts corrects a diagnosis for the alerts that it wasn't told of. The rules mark a finding as unrelated if it
// doesn't explain their one alert, but it may explain another.
func (c *Case) relateToAlerts(diagnosis diagnose.Diagnosis) diagnose.Diagnosis {
	trigger, _ := c.findTrigger()
	lead := diagnosis.Primary()
	if lead.Class != diagnose.UnexplainedAlert && lead.Urgency != diagnose.NothingToDo {
		return diagnosis
	}

	return withFirst(diagnosis, slices.IndexFunc(diagnosis.Findings, func(finding diagnose.Finding) bool {
		explains := func(alert Alert) bool {
			isJudged := alert.IsOwn() || alert.Resembles(trigger)
			return !isJudged && isAboutSubjectOf(finding, alert) && finding.Class.CanExplain(alert.findMeasure())
		}
		return finding.Unrelated && finding.Class.Decides() && finding.Urgency != diagnose.NothingToDo && c.hasFiring(explains)
	}))
}

func isAboutSubjectOf(finding diagnose.Finding, alert Alert) bool {
	namesNothing := alert.Subject.Kind == SubjectCluster || alert.Subject.Kind == SubjectInstance
	return finding.Subject == alert.Subject.String() || (namesNothing && !subjectOf(finding).IsGroup())
}

// answerAlerts marks each firing alert as explained or not. Trouble that has just ended still explains an alert.
func (c *Case) answerAlerts(diagnosis *diagnose.Diagnosis, now time.Time) {
	findings := diagnosis.Findings
	if ended := c.Episode.Ended; !c.IsWaiting() && (ended.IsZero() || now.Sub(ended) < alertLingers) {
		findings = append(slices.Clip(findings), c.Episode.Cause.Primary())
	}

	// No check has a finding on a broker's cache while that broker restarts.
	for _, slots := range c.Episode.Brokers.Slots {
		if slots.NeedsMore() {
			findings = append(slices.Clip(findings), diagnose.Finding{Class: diagnose.CacheThrash, Subject: slots.Broker.String()})
		}
	}

	c.Alerts = slices.Clone(c.Alerts)
	for i := range c.Alerts {
		alert := &c.Alerts[i]
		if !alert.Firing || alert.IsOwn() || alert.Local {
			continue
		}

		measure := alert.findMeasure()
		explains := func(finding diagnose.Finding) bool { return mayExplain(finding, *alert, measure) }
		if slices.ContainsFunc(diagnosis.Findings, explains) {
			alert.ExplainedAt = now
		}
		alert.Unexplained = now.Sub(alert.ExplainedAt) >= alertLingers && !slices.ContainsFunc(findings, explains)
	}
}

// mayExplain reports whether a finding can be why an alert fires that has the given measure.
func mayExplain(finding diagnose.Finding, alert Alert, measure alertrule.Measure) bool {
	subject := subjectOf(finding)
	harmsItsSubject := subject == alert.Subject && finding.Urgency != diagnose.NothingToDo
	isOnOtherBroker := alert.Subject.Kind == SubjectBroker && subject.Kind == SubjectBroker && subject != alert.Subject

	switch {
	case finding.Class == diagnose.Quiet, finding.Class == diagnose.UnexplainedAlert:
		return false
	case measure == alertrule.Unknown && isAboutFetchSessions(finding) && finding.Class != diagnose.RestartBurst:
		return alert.CountsFetchErrors() // a full cache shows in little else
	case measure == alertrule.Unknown:
		return alert.Kind != KindOther || harmsItsSubject || finding.Urgency == diagnose.ActNow
	case !finding.Class.Decides():
		return isAboutSubjectOf(finding, alert)
	case harmsItsSubject && subject.IsGroup() && measure.Has(alertrule.Consumers|alertrule.Connect):
		return true
	case measure == alertrule.FetchSessions && isOnOtherBroker:
		return false // each broker has its own cache
	}
	return finding.Class.CanExplain(measure)
}

// canExplain reports whether a finding's kind of fault can move what an alert measures. A harmless finding never
// explains a critical alert: only a diagnosis that was made for that alert may call it harmless.
func canExplain(finding diagnose.Finding, alert Alert) bool {
	if finding.Urgency == diagnose.NothingToDo && alert.Rank() == WorstRank {
		return false
	}

	measure := alert.findMeasure()
	return finding.Class.CanExplain(measure) || (measure == alertrule.Unknown && alert.Kind != KindOther)
}

// findsOnlyTheEnd reports whether a finding says that nothing is wrong any more, and no alert fires without a reason.
func (c *Case) findsOnlyTheEnd(finding diagnose.Finding) bool {
	if finding.Class == diagnose.UnexplainedAlert {
		return !c.hasFiring(func(alert Alert) bool { return alert.Unexplained })
	}
	return finding.Class == diagnose.Quiet
}

// ListUnexplainedAlerts names the firing alerts for which checks have found no reason, except the one that the headline
// of a card without a cause is about.
func (s State) ListUnexplainedAlerts() (names []string) {
	lead := s.Lead()
	trigger, _ := lead.findTrigger()

	for _, alert := range s.ListAlerts() {
		isInHeadline := !lead.Cause().Class.Decides() && alert.Name == trigger.Name
		if alert.Firing && alert.Unexplained && !isInHeadline {
			names = append(names, alert.Name)
		}
	}
	return names
}
