package incident

import (
	"cmp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Whether people are notified is decided for each subject in an outage, and never for its card. Mentions, pages and the
// list of what is muted all follow from that decision.

// Outage is a group, broker, topic or connector that is Act now, with the decision on it.
type Outage struct {
	// Cluster is set where the incident gathers alerts of several.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
	// Hold is zero if people are both mentioned and paged.
	Hold Hold `json:"hold,omitzero"`
}

// Hold is why an outage pages nobody.
type Hold struct {
	Reason HoldReason `json:"reason,omitempty"`
	// By is the person or the alert behind it, and Until its end, as far as they are known.
	By    string    `json:"by,omitempty"`
	Until time.Time `json:"until,omitzero"`
}

// HoldReason is one of the reasons for not paging. The set is closed.
type HoldReason string

// The reasons that also keep people from being mentioned.
const (
	// HoldClosed, HoldPlanned, HoldSilenced and HoldInhibited are the mutes of a person or of a configuration.
	HoldClosed    HoldReason = "closed"
	HoldPlanned   HoldReason = "planned"
	HoldSilenced  HoldReason = "silenced"
	HoldInhibited HoldReason = "inhibited"
	// HoldMayBeJob: an earlier release has opened the card for a group that had closed normally before its first start.
	HoldMayBeJob HoldReason = "may_be_a_job"
	// HoldBrokers: an outage of brokers explains it, and is decided for itself.
	HoldBrokers HoldReason = "brokers"
)

// The reasons that only hold the page back.
const (
	HoldPagingOff HoldReason = "paging_off"
	// HoldOwnAlert: an alert of the user's own has paged for it. Once that has resolved, the hold has an Until, after
	// which the first check that shows no progress ends it.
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
	// standing is the measurement that covers it. Brokers, topics and connectors share the cluster's.
	standing Standing
	// name is the one by which people know its outage: see [Known].
	name     string
	isOutage bool
}

// is reports whether this is the given subject, in the given cluster.
func (a ailing) is(cluster string, sub Subject) bool {
	return a.standing.Cluster == cluster && a.subject == sub
}

// decideOutages notes the decision on each subject that is in an outage.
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

// isUnseenUnderAlert reports whether the bot has lost sight of a group's own trouble, for which an alert of the
// user's has paged. That trouble may be an outage by now, and the brokers don't explain it.
func (m *move) isUnseenUnderAlert(troubled ailing) bool {
	standing := troubled.standing
	isUnseen := standing.State == diagnose.HealthUnknown && !standing.Traits.Measured && !standing.Traits.Partial
	if !troubled.subject.isGroup() || !standing.Course.Ailed || !isUnseen {
		return false
	}

	alert, covers := m.findPagingAlert(troubled)
	return covers && alert.Firing && !alert.isMereWarning()
}

// isHeldByFiringAlert reports whether a page waits for the end of an alert of the user's own.
func (s *State) isHeldByFiringAlert() bool {
	return slices.ContainsFunc(s.Outages, func(o Outage) bool {
		return o.Hold.Reason == HoldOwnAlert && o.Hold.Until.IsZero()
	})
}

// listDecidingChecks returns when a check decides on a page that a resolved alert has held back.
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

// mayBeJob reports whether a card that an earlier release has kept quiet, because its group may be a job, stays so
// through the upgrade. The group's next run doesn't change that, but one of the user's alerts does.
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

// isSilenced reports whether a silence holds for a subject. A silence that was made for the card holds only for the
// outages that people knew then. One that fits the watcher's report always holds, as it has matched its severity too.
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

// alertEndGrace is how long after the end of the user's own alert its outage may take to end too.
const alertEndGrace = 2 * time.Minute

// findEndOfGrace returns when alertEndGrace is over for an alert, and zero while it fires. If its end was never
// delivered, the time counts from when Alertmanager first failed to list it.
func (a Alert) findEndOfGrace() time.Time {
	switch {
	case a.AtSender == SenderForgot && !a.Missed.IsZero():
		return a.Missed.Add(alertEndGrace)
	case !a.Firing:
		return a.EndsAt.Add(alertEndGrace)
	}
	return time.Time{}
}

// findPagingAlert returns an alert of the user's own that has paged for a subject, and still stands for its trouble.
func (m *move) findPagingAlert(troubled ailing) (_ Alert, found bool) {
	if m.policy.Paging == PageAll {
		return Alert{}, false
	}

	for _, alert := range m.state.Alerts {
		isOfThisTrouble := m.state.isAlertOn(alert, troubled) && (alert.Firing || alert.Occurrence == m.state.Occurrence)
		if !isOfThisTrouble || alert.leavesPagingToTheBot() {
			continue
		}

		if !troubled.isOutage { // a warning of the bot's would only repeat it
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

// isAlertOn reports whether an alert is about a subject of the card. One that names no group or topic is about what the
// card has found for it.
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
