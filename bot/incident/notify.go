package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A card may have several subjects that are Act now, and a silence or a plan may cover only some of them. So whether
// people are notified is decided for each subject, never for the card. Mentions, pages and the list of what is muted
// all follow from that decision.

// Outage is a group, broker, topic or connector whose urgency is Act now, with the decision whether it notifies people.
type Outage struct {
	// Cluster is set only in an incident that lists alerts of several clusters.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
	// Hold is zero if people are both mentioned and paged.
	Hold Hold `json:"hold,omitzero"`
}

// Hold is why an outage pages nobody.
type Hold struct {
	Reason HoldReason `json:"reason,omitempty"`
	// By is the person or the alert that causes the hold, and Until is when the hold ends, as far as they are known.
	By    string    `json:"by,omitempty"`
	Until time.Time `json:"until,omitzero"`
}

// HoldReason is one of the reasons for not paging. The set is closed.
type HoldReason string

// The reasons that also keep people from being mentioned.
const (
	// HoldClosed, HoldPlanned, HoldSilenced and HoldInhibited: somebody has closed the card, announced planned work or
	// made a silence, or Alertmanager inhibits the card's alerts.
	HoldClosed    HoldReason = "closed"
	HoldPlanned   HoldReason = "planned"
	HoldSilenced  HoldReason = "silenced"
	HoldInhibited HoldReason = "inhibited"
	// HoldMayBeJob: the group may be a job between two runs, because its consumers had closed normally before the bot's
	// first start. Only cards that an earlier release opened have this hold.
	HoldMayBeJob HoldReason = "may_be_a_job"
	// HoldBrokers: an outage of brokers explains the group's trouble. People are notified of that outage instead.
	HoldBrokers HoldReason = "brokers"
)

// The reasons that only hold the page back.
const (
	HoldPagingOff HoldReason = "paging_off"
	// HoldOwnAlert: one of the user's own alerts has already paged for the outage. Once that alert has resolved, the
	// hold gets an Until. The first check after Until that shows no progress ends the hold, and the bot pages.
	HoldOwnAlert HoldReason = "own_alert"
)

// quietReasons has the holds that keep a card from mentioning people.
var quietReasons = map[HoldReason]MentionReason{
	HoldClosed:    QuietDismissed,
	HoldPlanned:   QuietPlanned,
	HoldSilenced:  QuietSilenced,
	HoldInhibited: QuietInhibited,
	HoldMayBeJob:  QuietMayBeJob,
}

func (h Hold) mutesMentions() bool {
	_, mutes := quietReasons[h.Reason]
	return mutes
}

// ailing is one subject of a card that is in trouble.
type ailing struct {
	subject Subject
	// standing is the measurement that covers the subject. Brokers, topics and connectors share the cluster's standing.
	standing Standing
	// name is the name under which [Known] lists the subject's outage.
	name     string
	isOutage bool
}

func (a ailing) is(cluster string, sub Subject) bool {
	return a.standing.Cluster == cluster && a.subject == sub
}

// decideOutages updates [State.Outages]: for each subject that is Act now, whether people are notified or why not. If a
// user's alert has just begun to hold a page back, Alertmanager is asked whether that alert still fires.
func (m *move) decideOutages() {
	var outages []Outage
	for _, a := range m.state.listAiling() {
		if a.isOutage || a.standing.ByBroker || m.isUnseenUnderAlert(a) {
			outages = append(outages, Outage{Cluster: a.standing.Cluster, Subject: a.subject, Hold: m.findHold(a)})
		}
	}

	wasHeldByAlert := m.state.isHeldByFiringAlert()
	m.state.Outages = outages

	if m.state.isHeldByFiringAlert() && !wasHeldByAlert && m.policy.Ask > 0 {
		m.askSender()
	}
}

// isUnseenUnderAlert reports whether a group was in trouble, can't be measured any more, and has a firing alert of the
// user's that pages. The group may have stopped by now, so it is listed as an outage, and isn't put down to the
// brokers.
func (m *move) isUnseenUnderAlert(troubled ailing) bool {
	standing := troubled.standing
	isUnseen := standing.State == diagnose.HealthUnknown && !standing.Traits.Measured && !standing.Traits.Partial
	if !troubled.subject.isGroup() || !standing.Course.Ailed || !isUnseen {
		return false
	}

	alert, covers := m.findPagingAlert(troubled)
	return covers && alert.Firing && !alert.isMereWarning()
}

// isHeldByFiringAlert reports whether the bot holds a page back because one of the user's own alerts still fires for
// the same outage.
func (s *State) isHeldByFiringAlert() bool {
	return slices.ContainsFunc(s.Outages, func(o Outage) bool {
		return o.Hold.Reason == HoldOwnAlert && o.Hold.Until.IsZero()
	})
}

// listDecidingChecks returns the times at which a check has to decide whether the bot pages after all. Each is for an
// outage that goes on although the user's alert, which had paged for it, has resolved.
func (s *State) listDecidingChecks() (moments []time.Time) {
	for _, o := range s.Outages {
		if o.Hold.Reason == HoldOwnAlert {
			moments = append(moments, o.Hold.Until)
		}
	}
	return moments
}

// findHold is the only place that says why a subject's trouble notifies nobody. The first reason that applies decides.
func (m *move) findHold(troubled ailing) Hold {
	state := &m.state

	if troubled.standing.ByBroker && !troubled.isOutage && !m.isUnseenUnderAlert(troubled) {
		return Hold{Reason: HoldBrokers}
	}
	if d := state.Dismissal; d != nil {
		return Hold{Reason: HoldClosed, By: d.By, Until: d.Until}
	}
	if plan := m.findPlanOf(troubled); plan != nil {
		return Hold{Reason: HoldPlanned, By: plan.By, Until: plan.Until}
	}

	if m.mayBeJob(troubled) {
		return Hold{Reason: HoldMayBeJob}
	}
	if m.isInhibited(troubled) {
		return Hold{Reason: HoldInhibited}
	}
	if m.isSilenced(troubled) {
		return Hold{Reason: HoldSilenced, By: state.silence().By, Until: state.silence().Until}
	}

	if m.policy.Paging == PageNone {
		return Hold{Reason: HoldPagingOff}
	}
	if alert, covers := m.findPagingAlert(troubled); covers {
		return Hold{Reason: HoldOwnAlert, By: alert.Name, Until: alert.findEndOfGrace()}
	}

	return Hold{}
}

// isNews reports whether a subject is in an outage that people don't know of.
func (a ailing) isNews(known Known) bool {
	return a.isOutage && !slices.Contains(known.Outages, a.name)
}

// mayBeJob reports whether a card stays quiet because its empty group may be a job between two runs. Only earlier
// releases made cards quiet for that reason, and this keeps them so after an upgrade. The group's next run doesn't end
// the quiet, but one of the user's alerts on the group does.
func (m *move) mayBeJob(troubled ailing) bool {
	state := &m.state
	standing := troubled.standing

	lastHold := state.findOutage(standing.Cluster, troubled.subject).Hold
	wasQuiet := state.Mention.Reason == QuietMayBeJob && troubled.subject == state.leadSubject()
	if state.Overrun != nil || (!wasQuiet && lastHold.Reason != HoldMayBeJob) {
		return false
	}

	wasEmptyAtStart := standing.Sign.Kind == diagnose.SignUnread && standing.Sign.Since.Before(m.policy.FirstStart)
	isStillEmpty := wasEmptyAtStart && standing.Evicted.IsZero()
	isAlerted := state.hasFiring(func(alert Alert) bool { return !alert.IsOwn() && state.isAlertOn(alert, troubled) })

	return standing.commitsAgain() || ((isStillEmpty || standing.isStartingUp()) && !isAlerted)
}

// isStartingUp reports whether a group that was empty has consumers again, which have neither failed nor had the time
// to catch up.
func (s Standing) isStartingUp() bool {
	isRunning := s.Traits.Members > 0 && !s.HasStopped() && !s.isLooping()
	isEarly := s.Course.Halt.isActive() || s.At.Sub(s.Course.Resumed) < catchUpWindow

	return isRunning && isEarly
}

// isInhibited reports whether Alertmanager inhibits the card's alerts. That mutes the outages that the card had when
// the inhibition was first seen, but no further one.
func (m *move) isInhibited(a ailing) bool {
	isFirst := len(m.state.Known.Outages) == 0
	return m.state.Inhibited() && (isFirst || !a.isNews(m.state.Known))
}

// isSilenced reports whether a silence mutes a subject's outage. A silence that was made for the card holds only for
// the outages that people knew of then. A silence in Alertmanager that matches the watcher's report always holds,
// because its matchers fit the report's present severity too.
func (m *move) isSilenced(troubled ailing) bool {
	state := &m.state

	isSilencedReport := func(alert Alert) bool {
		return alert.Watcher && alert.AtSender == SenderSilences && state.isAlertOn(alert, troubled)
	}
	isOtherReport := func(alert Alert) bool {
		return alert.Watcher && alert.AtSender != SenderSilences && state.isAlertOn(alert, troubled)
	}

	if state.hasFiring(isSilencedReport) && !state.hasFiring(isOtherReport) && !state.isAlerting() {
		return true
	}

	silence := state.silence()
	return silence.Until.After(m.now) && !silence.Outgrown && !troubled.isNews(state.Known)
}

// alertEndGrace is how long the bot waits, after the user's own alert has resolved, before it pages for an outage that
// seems to go on. The outage may be ending too.
const alertEndGrace = 2 * time.Minute

// findEndOfGrace returns the time alertEndGrace after the alert's end, and zero while the alert fires. If the end was
// never delivered, the time counts from when Alertmanager first failed to list the alert.
func (a Alert) findEndOfGrace() time.Time {
	switch {
	case a.AtSender == SenderForgot && !a.Missed.IsZero():
		return a.Missed.Add(alertEndGrace)
	case !a.Firing:
		return a.EndsAt.Add(alertEndGrace)
	}
	return time.Time{}
}

// findPagingAlert returns one of the user's own alerts that has already paged for a subject's trouble, so that the bot
// needn't page too. An alert that has resolved stops counting once a check after alertEndGrace shows no progress.
func (m *move) findPagingAlert(troubled ailing) (_ Alert, found bool) {
	if m.policy.Paging == PageAll {
		return Alert{}, false
	}

	for _, alert := range m.state.Alerts {
		isOfThisTrouble := m.state.isAlertOn(alert, troubled) && (alert.Firing || alert.Occurrence == m.state.Occurrence)
		if !isOfThisTrouble || alert.leavesPagingToTheBot() {
			continue
		}

		if !troubled.isOutage { // the bot's warning page would only repeat the alert
			return alert, true
		}

		graceEnds := alert.findEndOfGrace()
		isOutlasted := !graceEnds.IsZero() && m.state.showsNoProgressAfter(troubled, graceEnds)
		if !alert.isMereWarning() && !isOutlasted {
			return alert, true
		}
	}

	return Alert{}, false
}

// showsNoProgressAfter reports whether a check since a moment has found a subject's outage no better, or has failed.
func (s *State) showsNoProgressAfter(troubled ailing, moment time.Time) bool {
	if s.Trouble != "" {
		return !s.LastLook.Before(moment)
	}

	checked := cmp.Or(troubled.standing.At, s.LastLook)
	makesProgress := troubled.standing.commitsAgain() || troubled.standing.Sign.State == diagnose.Recovering
	return !checked.Before(moment) && !makesProgress
}

// isAlertOn reports whether an alert is about one of the card's subjects in trouble. An alert that names no group, such
// as one on a coordinator's counters, counts as being about the leading group that the diagnosis found.
func (s *State) isAlertOn(alert Alert, troubled ailing) bool {
	switch {
	case alert.Cluster != troubled.standing.Cluster:
		return false
	case alert.Subject == troubled.subject:
		return true
	case s.Gathers():
		return false
	case troubled.subject.isGroup():
		return troubled.subject == s.Lead && !alert.Subject.isGroup()
	case alert.Subject.Kind == troubled.subject.Kind: // another broker, topic or connector
		return false
	}

	return !alert.Subject.isGroup() || !alert.Joined
}

// findOutage returns the last decision on a subject, zero if it was in no outage.
func (s *State) findOutage(cluster string, sub Subject) Outage {
	for _, outage := range s.Outages {
		if outage.Cluster == cluster && outage.Subject == sub {
			return outage
		}
	}
	return Outage{}
}
