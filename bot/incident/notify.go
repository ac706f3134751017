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
// A group that an outage of brokers holds up is listed as an Outage too.
type Outage struct {
	// Cluster is set only in an incident that lists alerts of several clusters.
	Cluster string  `json:"cluster,omitempty"`
	Subject Subject `json:"subject"`
	// Hold is the reason why the outage doesn't page, or doesn't even mention anybody. It is zero if nothing holds it
	// back.
	Hold Hold `json:"hold,omitzero"`
}

// Hold is why an outage pages nobody.
type Hold struct {
	Reason HoldReason `json:"reason,omitempty"`
	// By is the person or the alert because of which nobody is paged, such as who made the silence. Until is when that
	// reason ends. Both are empty if unknown.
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
	// HoldMayBeJob: the group is empty, but its consumers had closed normally before the bot first ran, so it may be a
	// job between two runs. Only cards that an earlier release opened have this reason.
	HoldMayBeJob HoldReason = "may_be_a_job"
	// HoldBrokers: an outage of brokers explains the group's trouble. People are notified of that outage instead.
	HoldBrokers HoldReason = "brokers"
)

// The reasons that stop only the page. People are still mentioned in Slack.
const (
	HoldPagingOff HoldReason = "paging_off"
	// HoldOwnAlert: one of the user's own alerts has already paged for the outage, so the bot doesn't page too. When
	// that alert resolves, [Hold.Until] is set a little later. If a check after that time shows no progress, the bot
	// pages.
	HoldOwnAlert HoldReason = "own_alert"
)

// quietReasons has the reasons for not paging that also keep people from being mentioned in Slack, each with its name
// as a [MentionReason].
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
	// standing is the latest measurement of the subject's health. Brokers, topics and connectors share one measurement
	// of the whole cluster.
	standing Standing
	// name is the name under which [Known] lists the subject's outage.
	name     string
	isOutage bool
}

func (a ailing) is(cluster string, sub Subject) bool {
	return a.standing.Cluster == cluster && a.subject == sub
}

// decideOutages lists the card's groups, brokers, topics and connectors that need action now, and stores for each in
// [State.Outages] whether people are notified or why not. One reason not to page is that an alert from the user's own
// rules has paged already. When that reason first applies, the bot asks Alertmanager whether that alert still fires.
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

// isUnseenUnderAlert reports whether the bot can no longer measure a group that was in trouble, while a critical alert
// from the user's own monitoring fires for that group. The group may have stopped by now. So it is listed among the
// incident's outages, and its trouble isn't put down to an outage of brokers.
func (m *move) isUnseenUnderAlert(troubled ailing) bool {
	standing := troubled.standing
	isUnseen := standing.State == diagnose.HealthUnknown && !standing.Traits.Measured && !standing.Traits.Partial
	if !troubled.subject.isGroup() || !standing.Course.Ailed || !isUnseen {
		return false
	}

	alert, covers := m.findPagingAlert(troubled)
	return covers && alert.Firing && !alert.isMereWarning()
}

// isHeldByFiringAlert reports whether the bot refrains from paging for an outage on this card because one of the user's
// own alerts has paged for that outage and still fires. While that is so, the bot keeps asking Alertmanager whether the
// alert has resolved.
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

// findHold returns why nobody is paged for the trouble of a group or broker, or the zero Hold if nothing stands in the
// way. For example, a broker outage explains the trouble, somebody has closed or silenced the card, maintenance was
// announced, or another alert already pages for it. The first reason that applies is returned. No other function
// decides this.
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

// isNews reports whether this group, broker or other subject has an outage that people don't know of yet, and so may
// call for an @-mention in Slack. known lists the outages for which people were mentioned, or which they have
// acknowledged, silenced or closed.
func (a ailing) isNews(known Known) bool {
	return a.isOutage && !slices.Contains(known.Outages, a.name)
}

// mayBeJob reports whether nobody is to be mentioned for an empty group, because it may be a job between two runs. Only
// earlier releases muted cards for that reason, and this function keeps those cards muted after an upgrade. They stay
// muted when the group starts its next run, but not when one of the user's alerts fires for the group.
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

// isStartingUp reports whether a group that had stopped has running consumers again, which haven't failed, but haven't
// had the time to catch up either.
func (s Standing) isStartingUp() bool {
	isRunning := s.Traits.Members > 0 && !s.HasStopped() && !s.isLooping()
	isEarly := s.Course.Halt.isActive() || s.At.Sub(s.Course.Resumed) < catchUpWindow

	return isRunning && isEarly
}

// isInhibited reports whether the trouble of this group or broker notifies nobody because an inhibition rule in
// Alertmanager mutes the card's alerts. The inhibition covers only the outages that the card had when the bot first saw
// the inhibition. For example, it doesn't cover a further group that stops later.
func (m *move) isInhibited(a ailing) bool {
	isFirst := len(m.state.Known.Outages) == 0
	return m.state.Inhibited() && (isFirst || !a.isNews(m.state.Known))
}

// isSilenced reports whether a silence mutes a subject's outage. A silence that was made for the card covers only the
// outages that the card had then, and not a group that stops later. If only the bot's watcher has reported the subject,
// a silence in Alertmanager that matches the report's present labels always covers it.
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

// findEndOfGrace returns until when the bot holds back its own page after this alert of the user's has resolved, since
// the outage may be ending too. That is two minutes (alertEndGrace) after the alert's end, and zero while the alert
// fires. If the end was never delivered, the time counts from when Alertmanager first failed to list the alert.
func (a Alert) findEndOfGrace() time.Time {
	switch {
	case a.AtSender == SenderForgot && !a.Missed.IsZero():
		return a.Missed.Add(alertEndGrace)
	case !a.Firing:
		return a.EndsAt.Add(alertEndGrace)
	}
	return time.Time{}
}

// findPagingAlert returns one of the user's own alerts that has already paged somebody for the trouble of this group or
// broker, so that the bot needn't page too. An alert may resolve although the outage goes on. It stops counting once a
// check at least two minutes after its end (alertEndGrace) shows no progress, and the bot may then page.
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

// showsNoProgressAfter reports whether a check at or after the given moment has found that a subject in an outage is
// neither committing again nor catching up. A check that failed counts as showing no progress.
func (s *State) showsNoProgressAfter(troubled ailing, moment time.Time) bool {
	if s.Trouble != "" {
		return !s.LastLook.Before(moment)
	}

	checked := cmp.Or(troubled.standing.At, s.LastLook)
	makesProgress := troubled.standing.commitsAgain() || troubled.standing.Sign.State == diagnose.Recovering
	return !checked.Before(moment) && !makesProgress
}

// isAlertOn reports whether an alert is about the given subject in trouble. An alert that names no group, such as one
// on a coordinator's counters, counts as being about the group that the card's diagnosis has blamed.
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

// findOutage looks up whether people are notified of the urgent trouble of one group, broker, topic or connector, and
// if not, why not. It returns that entry of [State.Outages], or the zero Outage if sub has none.
func (s *State) findOutage(cluster string, sub Subject) Outage {
	for _, outage := range s.Outages {
		if outage.Cluster == cluster && outage.Subject == sub {
			return outage
		}
	}
	return Outage{}
}
