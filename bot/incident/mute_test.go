package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// quiet mutes the card of orders for an hour, if that kind of mute has an end.
func (r *rig) quiet(kind MuteKind) {
	switch kind {
	case MutePlanned:
		r.plan(time.Hour, "orders")
	case MuteSilence, MuteIgnored:
		r.mute(orders, kind, time.Hour)
	default:
		r.mute(orders, kind, 0)
	}
}

// muteTable is the manual's table "Quiet the bot".
var muteTable = map[MuteKind]struct {
	hold                        HoldReason
	endsPage, ends, coversWorse bool
}{
	MuteAck:          {},
	MuteWhileEmpty:   {},
	MuteSilence:      {hold: HoldSilenced, ends: true},
	MutePlanned:      {hold: HoldPlanned, endsPage: true, ends: true, coversWorse: true},
	MuteResolved:     {hold: HoldClosed, endsPage: true, ends: true},
	MuteNothingWrong: {hold: HoldClosed, endsPage: true, ends: true},
	MuteJob:          {hold: HoldClosed, endsPage: true, ends: true},
	MuteIgnored:      {hold: HoldClosed, endsPage: true, ends: true, coversWorse: true},
}

func TestAMuteStopsTheMentionsUntilItsEnd(t *testing.T) {
	for kind, want := range muteTable {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.set(orders, empty)
			r.report(orders)
			r.quiet(kind)
			r.run(58 * time.Minute)
			r.wantMentions(1)
			equal(t, "hold", r.caseOf(orders).Hold.Reason, want.hold)
			equal(t, "the page has ended", len(r.threadOf(orders).ListFiringPages()) == 0, want.endsPage)

			r.run(4 * time.Minute)
			equal(t, "mentioned again", r.countReplies(LineCall) == 2, want.ends)
			r.wantPages("group orders critical")
		})
	}
}

func TestAMuteEndsOnTimeEvenIfChecksFail(t *testing.T) {
	for kind, want := range muteTable {
		if !want.ends {
			continue
		}
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.begin(orders, empty)
			r.quiet(kind)
			r.run(time.Minute)
			r.unreadable[orders] = true
			r.run(65 * time.Minute)
			r.wantMentions(2)
			r.wantPages("group orders critical")
		})
	}
}

func TestAnOutageOutgrowsAMuteOfLesserTrouble(t *testing.T) {
	for kind, want := range muteTable {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.set(orders, lagging)
			r.report(orders)
			r.quiet(kind)
			r.set(orders, hung)
			r.run(2 * time.Minute)

			_, isPaged := r.caseOf(orders).FindCriticalPage()
			equal(t, "paged", isPaged, !want.coversWorse)
			equal(t, "mentioned", r.countReplies(LineCall) == 1, !want.coversWorse)
		})
	}
}

func TestAMuteCanBeTakenBack(t *testing.T) {
	for kind := range muteTable {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.set(orders, empty)
			r.report(orders)
			r.quiet(kind)
			r.run(20 * time.Minute)

			switch kind {
			case MuteAck:
				r.send(orders, Released{By: "anna"})
			case MuteSilence:
				r.send(orders, SilenceExpired{By: "anna"})
			case MutePlanned:
				r.replan(nil, "ben")
			default:
				r.send(orders, Unmuted{By: "anna"})
			}
			r.run(15 * time.Second)
			r.wantMentions(2)
			r.wantPages("group orders critical")
		})
	}
}

func TestAnAcknowledgementCoversARelapseForTenMinutes(t *testing.T) {
	for pause, want := range map[time.Duration]struct{ mentions, cards int }{
		5 * time.Minute: {1, 1}, 30 * time.Minute: {2, 1}, 13 * time.Hour: {2, 2},
	} {
		t.Run(pause.String(), func(t *testing.T) {
			r := newRig(t)
			r.begin(orders, hung)
			r.mute(orders, MuteAck, 0)
			r.mend(orders)
			r.run(pause)
			r.begin(orders, hung)
			r.wantMentions(want.mentions)
			equal(t, "cards", len(r.listCards()), want.cards)
			r.wantPages("group orders critical")
		})
	}
}

func TestAFullStopEndsTheSilenceOfAPartialOneAndRingsAgain(t *testing.T) {
	r := newRig(t)
	r.begin(orders, stuck)
	r.mute(orders, MuteSilence, time.Hour)
	r.set(orders, hung)
	r.run(2 * time.Minute) // a restart would look the same
	r.wantMentions(1)

	r.run(2 * time.Minute)
	r.wantMentions(2)
	r.wantPages("group orders critical", "group orders critical +1")
	equal(t, "the silence is being ended", len(listEffects[ExpireSilences](r.threads...)) > 0, true)
}

func TestAMuteDoesNotCoverAGroupThatJoinsTheCardLater(t *testing.T) {
	for _, kind := range []MuteKind{MuteAck, MuteSilence, MuteResolved} {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.topics[billing] = "orders"
			r.begin(orders, hung)
			r.quiet(kind)
			r.begin(billing, hung)
			r.wantMentions(2)
			_, isPaged := r.caseOf(billing).FindCriticalPage()
			equal(t, "paged", isPaged, true)
		})
	}
}

func TestACommandOnOneGroupLeavesTheOthersOfItsCardOpen(t *testing.T) {
	for _, kind := range []MuteKind{MuteJob, MuteIgnored, MutePlanned} {
		t.Run(string(kind), func(t *testing.T) {
			r := newRig(t)
			r.topics[billing] = "orders"
			r.set(orders, hung)
			r.set(billing, hung)
			r.fire(orders, billing)
			r.quiet(kind)
			r.run(r.policy.CallAgain)
			equal(t, "lead", r.threadOf(orders).Lead().Subject, billing)
			r.wantMentions(2)
			r.wantPages("group billing critical")
		})
	}
}

func TestASilenceWhileEmptyEndsWhenTheGroupHasMembers(t *testing.T) {
	r := newRig(t)
	r.begin(orders, empty)
	r.mute(orders, MuteWhileEmpty, 0)
	r.run(20 * time.Minute)
	r.set(orders, hung)
	r.run(2 * time.Minute)
	r.wantMentions(2)
}

func TestASilenceThatIsMadeInAlertmanagerHoldsUntilItIsExpiredThere(t *testing.T) {
	r := newRig(t)
	r.begin(orders, hung)
	r.suppressed[orders.String()] = Suppressed{Fingerprint: orders.String(), By: "ben", Until: r.now.Add(4 * time.Hour)}
	r.run(30 * time.Minute)
	equal(t, "silenced by", r.caseOf(orders).Hold.By, "ben")
	r.wantMentions(1)

	clear(r.suppressed)
	r.run(r.policy.Ask)
	r.wantMentions(2)
}

func TestPlannedWorkDoesNotCoverLeaderlessPartitions(t *testing.T) {
	r := newRig(t)
	r.plan(time.Hour)
	r.begin(Broker(1), down)
	r.wantCause(Broker(1), diagnose.BrokerDown, diagnose.ActNow)
	r.wantMentions(0)
	r.wantPages()

	r.set(Broker(1), leaderless)
	r.run(time.Minute)
	r.wantMentions(1)
	r.wantPages("broker 1 critical")
}
