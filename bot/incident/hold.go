package incident

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Hold is why a case pages nobody. By is the person or the alert behind that, and Until its end, where those are known.
type Hold struct {
	Reason HoldReason `json:"reason,omitempty"`
	By     string     `json:"by,omitempty"`
	Until  time.Time  `json:"until,omitzero"`
}

// HoldReason is one of the reasons for no page. The set is closed.
type HoldReason string

// The reasons. Under the last two, people are still mentioned in Slack.
const (
	HoldClosed   HoldReason = "closed"
	HoldPlanned  HoldReason = "planned"
	HoldSilenced HoldReason = "silenced"
	// HoldInhibited: Alertmanager mutes all of the case's alerts, because of another alert or a time interval.
	HoldInhibited HoldReason = "inhibited"
	// HoldBrokers: an outage of brokers explains the group's trouble, and people are told of that instead.
	HoldBrokers HoldReason = "brokers"

	HoldPagingOff HoldReason = "paging_off"
	// HoldOwnAlert: one of the user's own alerts has paged for the subject already.
	HoldOwnAlert HoldReason = "own_alert"
)

// findHold returns the first reason for no page that applies to a case. No other function decides this.
func (m *move) findHold(c *Case) Hold {
	if hadOwnOutage := c.IsOutage() && c.Episode.IsTroubled(); c.IsHeldUp() && !hadOwnOutage && !c.isUnseenUnderAlert() {
		return Hold{Reason: HoldBrokers}
	}

	// Trouble that somebody has acknowledged is no news, and so doesn't end a silence.
	ack := c.FindMute(MuteAck)
	isKnown := ack != nil && ack.covers(c.Episode.Level)

	for _, reason := range []HoldReason{HoldClosed, HoldPlanned, HoldSilenced} {
		for _, mute := range c.Mutes {
			staysSilenced := isKnown && reason == HoldSilenced && !mute.Outgrown
			if muteRules[mute.Kind].hold == reason && (mute.covers(c.Episode.Level) || staysSilenced) {
				return Hold{Reason: reason, By: mute.By, Until: mute.Until}
			}
		}
	}

	switch {
	case c.areAllAlerts(SenderInhibits):
		return Hold{Reason: HoldInhibited}
	case m.policy.Paging == PageNone:
		return Hold{Reason: HoldPagingOff}
	case m.policy.Paging == PageAll:
		return Hold{}
	}

	for _, alert := range c.Alerts {
		if m.hasPagedFor(c, alert) {
			return Hold{Reason: HoldOwnAlert, By: alert.Name, Until: alert.findEndOfGrace()}
		}
	}
	return Hold{}
}

// isUnseenUnderAlert reports whether a group can't be measured, while an alert that rings fires for
// it. The group may be down by now, for reasons of its own.
func (c *Case) isUnseenUnderAlert() bool {
	rings := func(alert Alert) bool { return !alert.readsBot() && alert.mayHaveRung() }
	isUnexplained := c.IsInTrouble() || (c.IsOpen() && c.Cause().Class == diagnose.KafkaUnreachable)
	return c.Blind != "" && c.Subject.IsGroup() && isUnexplained && c.hasFiring(rings)
}

// hasPagedFor reports whether one of the user's alerts has paged for a case. An alert that has resolved stops counting
// once a check after its grace shows no progress.
func (m *move) hasPagedFor(c *Case, alert Alert) bool {
	isShippedWarning := alert.Shipped && alert.Rank() < WorstRank
	if alert.readsBot() || isShippedWarning || (!alert.Firing && alert.Occurrence != m.state.Occurrence) {
		return false
	}
	if !c.IsOutage() && !c.isUnseenUnderAlert() { // the bot's warning would only repeat the alert
		return true
	}

	graceEnds := alert.findEndOfGrace()
	isImproving := c.Blind == "" && (c.Episode.Stop.commitsAgain(m.now) || c.Last.Sign.State == diagnose.Recovering)
	isOutlasted := !graceEnds.IsZero() && !m.state.Check.Last.Before(graceEnds) && !isImproving
	return alert.mayHaveRung() && !isOutlasted
}

func (a Alert) readsBot() bool {
	return a.Local || a.ReadsBot || strings.Contains(a.Expression, OwnSeries)
}

// mayHaveRung is also true for an alert without a severity.
func (a Alert) mayHaveRung() bool { return a.Severity == "" || a.Rank() == WorstRank }

// findEndOfGrace returns until when an alert that has resolved still holds a page back, since the outage may be ending
// too. It is zero while the alert fires.
func (a Alert) findEndOfGrace() time.Time {
	const grace = 2 * time.Minute

	switch {
	case a.AtSender == SenderForgot && !a.Missed.IsZero():
		return a.Missed.Add(grace)
	case !a.Firing:
		return a.EndsAt.Add(grace)
	}
	return time.Time{}
}

// ListOutages returns the cases that are Act now, and the groups that an outage of brokers holds up.
func (s State) ListOutages() (outages []*Case) {
	for c := range s.each() {
		isShown := !s.Hidden && (c.IsOutage() || c.isUnseenUnderAlert())
		if !s.HasEnded() && (isShown || (c.IsOpen() && c.IsHeldUp())) {
			outages = append(outages, c)
		}
	}
	return outages
}

// IsHeldBack reports whether an outage is kept from the pager. A reason that came up after its page had begun doesn't
// count, unless it is a silence.
func (c *Case) IsHeldBack() bool {
	_, isPaged := c.FindCriticalPage()
	return c.Hold.Reason == HoldSilenced || (c.Hold.Reason != "" && !isPaged)
}
