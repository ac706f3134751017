package incident

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

var platform = Owner{Channel: "C2", Team: "platform"}

func TestWhichLagEscalates(t *testing.T) {
	expiring := behind(4000, diagnose.ActNow, time.Hour)
	expiring.class, expiring.sign = diagnose.RecordsExpiring, diagnose.SignExpiring
	unexplained := behind(3000, diagnose.ActNow, time.Hour)
	unexplained.class = diagnose.Undecided
	afterLoss := behind(3000, diagnose.ActNow, time.Hour)
	afterLoss.class = diagnose.SessionTimeout
	late := behind(4000, diagnose.Today, time.Hour)
	forecast := behind(6000, diagnose.ActNow, time.Minute)

	for name, test := range map[string]struct {
		checks []trouble
		rings  bool
	}{
		"falling lag":                           {[]trouble{late, behind(3000, diagnose.ActNow, time.Hour)}, false},
		"falling lag without a cause":           {[]trouble{late, unexplained}, false},
		"falling lag after an eviction":         {[]trouble{late, afterLoss}, false},
		"lag that falls slowly, and gets older": {[]trouble{late, behind(3990, diagnose.ActNow, 2*time.Hour)}, false},
		"growing lag of records that are late":  {[]trouble{behind(6000, diagnose.ActNow, time.Hour)}, true},
		"a stuck partition while lag falls":     {[]trouble{stuck}, true},
		"a coming loss while lag falls":         {[]trouble{expiring}, true},
		"a forecast of one check":               {[]trouble{forecast, behind(6000, diagnose.Today, time.Minute)}, false},
		"a forecast of two checks":              {[]trouble{forecast, forecast}, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.begin(orders, lagging)
			for _, found := range test.checks {
				r.set(orders, found)
				r.send(orders, CheckAsked{})
				r.run(15 * time.Second)
			}

			_, isPaged := r.caseOf(orders).FindCriticalPage()
			equal(t, "paged", isPaged, test.rings)
			equal(t, "mentioned", r.countReplies(LineCall) > 0, test.rings)
		})
	}
}

func TestAlertsThatOneOutageOfBrokersExplainsMentionOnce(t *testing.T) {
	r := newRig(t)
	r.set(Broker(1), unreachable)
	for _, subject := range []Subject{orders, billing, mailer} {
		r.begin(subject, unreachable)
		r.run(time.Minute)
	}

	equal(t, "cards", len(r.listCards()), 1)
	r.wantMentions(1)
}

func TestAGroupThatHungUntilItsEvictionIsAnOutageAtOnce(t *testing.T) {
	r := newRig(t)
	gone := evicted(diagnose.PollInterval, r.now, 1, 0)
	gone.sign, gone.since = diagnose.SignUnread, r.now.Add(-5*time.Minute)

	r.troubles[orders] = []trouble{gone}
	r.fire(orders)
	r.wantMentions(1)
}

func TestFallingLagDoesNotBringAnOutageBack(t *testing.T) {
	r := newRig(t)
	r.begin(orders, behind(9000, diagnose.ActNow, 10*time.Minute))
	r.wantMentions(1)

	r.set(orders, behind(8000, diagnose.Today, 9*time.Minute))
	r.run(time.Minute)
	equal(t, "is an outage", r.caseOf(orders).IsOutage(), false)

	r.set(orders, behind(7500, diagnose.ActNow, 10*time.Minute))
	r.run(time.Minute)
	equal(t, "is an outage", r.caseOf(orders).IsOutage(), false)
}

func TestALoopIsAnOutageOnceItsRecordsHaveWaitedForFiveMinutes(t *testing.T) {
	r := newRig(t)
	loop := evicted(diagnose.SessionTimeout, r.now, 2, 30*time.Second)
	loop.sign, loop.isPartial = diagnose.SignUnread, true

	r.begin(orders, loop)
	r.run(3 * time.Minute)
	r.wantMentions(0)

	r.run(3 * time.Minute)
	r.wantMentions(1)
}

func TestAWarningGoesOnBesideTheCriticalPageOfItsOutage(t *testing.T) {
	r := newRig(t)
	r.begin(orders, lagging)
	r.wantPages("group orders warning")
	r.wantMentions(0)

	r.set(orders, hung)
	r.run(time.Minute)
	r.wantPages("group orders critical", "group orders warning")

	r.set(orders, lagging)
	r.run(10 * time.Minute)
	r.wantPages("group orders critical", "group orders warning")
}

func TestAnOutageOfBrokersPagesTheirTeamAndOnlyTheGroupsThatAreDownAnyway(t *testing.T) {
	r := newRig(t)
	r.owners[Broker(1)] = platform
	r.begin(mailer, hung)
	r.run(5 * time.Minute)

	r.begin(Broker(1), leaderless)
	r.set(billing, hung)
	r.fire(orders, billing)
	r.run(5 * time.Minute)
	r.wantPages("broker 1 critical", "group mailer critical")
	equal(t, "team", r.threadOf(Broker(1)).ListPages()[0].Team, "platform")
	equal(t, "hold", r.caseOf(orders).Hold.Reason, HoldBrokers)

	r.mend(Broker(1))
	r.run(3 * time.Minute)
	r.wantPages("group billing critical", "group mailer critical")
}

func TestOnlyAnAlertThatHasRungHoldsAPageBack(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Alert)
		want   HoldReason
	}{
		"a critical alert":           {func(*Alert) {}, HoldOwnAlert},
		"an alert without severity":  {func(a *Alert) { a.Severity = "" }, HoldOwnAlert},
		"a warning":                  {func(a *Alert) { a.Severity = "warning" }, ""},
		"an alert on the bot's word": {func(a *Alert) { a.ReadsBot = true }, ""},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.policy.Paging = PageOwn
			r.set(orders, hung)
			alert := r.alertOn(orders)
			test.change(&alert)
			r.deliver(alert)
			r.run(time.Minute)
			equal(t, "hold", r.caseOf(orders).Hold.Reason, test.want)
			equal(t, "paged", len(r.threadOf(orders).ListPages()) > 0, test.want == "")
			r.wantMentions(1)

			r.resolve(orders)
			r.run(3 * time.Minute)
			r.wantPages("group orders critical")
		})
	}
}

func TestAnInhibitedOutageRingsOnceItsAlertIsHeard(t *testing.T) {
	r := newRig(t)
	r.suppressed[orders.String()] = Suppressed{Fingerprint: orders.String()}
	r.fire(orders)
	r.run(r.policy.Ask)
	r.set(orders, hung)
	r.run(6 * time.Minute)
	equal(t, "hold", r.caseOf(orders).Hold.Reason, HoldInhibited)
	r.wantMentions(0)
	r.wantPages()

	clear(r.suppressed)
	r.run(r.policy.Ask)
	r.wantMentions(1)
	r.wantPages("group orders critical")
}

func TestMentionsRepeatWhileAnAlertFiresAndOtherwiseThreeTimes(t *testing.T) {
	for want, open := range map[int]func(*rig){
		5: func(r *rig) { r.fire(orders) },
		3: func(r *rig) { r.report(orders) },
	} {
		r := newRig(t)
		r.set(orders, hung)
		open(r)
		r.run(70 * time.Minute)
		r.wantMentions(want)
	}
}

func TestARelapseAfterASilencedEndRingsWithNewLabels(t *testing.T) {
	r := newRig(t)
	r.begin(orders, hung)
	r.mute(orders, MuteSilence, time.Hour)
	r.mend(orders)

	r.run(time.Hour)
	equal(t, "the end is still posted", r.threadOf(orders).ListPages()[0].IsDue(r.now), true)
	r.begin(orders, hung)
	r.wantPages("group orders critical +1")
}

// flap lets orders hang for a minute and recover, several times.
func (r *rig) flap(times int) {
	for range times {
		r.begin(orders, hung)
		r.run(time.Minute)
		r.mend(orders)
	}
}

func TestAFlappingGroupKeepsOneCardAndOnePageUntilAHealthyHour(t *testing.T) {
	r := newRig(t)
	r.flap(4)
	replies := len(listEffects[Say](r.threads...))

	r.flap(3)
	equal(t, "cards", len(r.listCards()), 1)
	equal(t, "times", r.caseOf(orders).CountTimes(), 7)
	equal(t, "further replies", len(listEffects[Say](r.threads...))-replies, 0)
	r.wantPages("group orders critical")

	r.run(time.Hour)
	equal(t, "phase", r.threadOf(orders).Phase, Resolved)
	r.wantPages()
}

func TestAnOutageUnlikeTheFlapsRingsAgain(t *testing.T) {
	for name, test := range map[string]struct {
		outage trouble
		lasts  time.Duration
	}{"it lasts longer": {hung, 7 * time.Minute}, "it has another cause": {empty, time.Minute}} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.flap(4)
			r.mute(orders, MuteAck, 0)
			r.run(time.Minute)
			mentions := r.countReplies(LineCall)

			r.begin(orders, test.outage)
			r.run(test.lasts)
			r.wantMentions(mentions + 1)
			r.wantPages("group orders critical", "group orders critical +1")
		})
	}
}

func TestABrokersPageGoesOnWhileOneOfItsTwoOutagesDoes(t *testing.T) {
	r := newRig(t)
	r.needsAlerts = true
	r.set(Broker(1), down, diskFull)
	r.fire(Broker(1))
	r.run(5 * time.Minute)

	r.set(Broker(1), diskFull)
	r.run(5 * time.Minute)
	r.wantPages("broker 1 critical")
}
