package incident

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestAnOutageIsPostedMentionedPagedAndResolved(t *testing.T) {
	r := newRig(t)
	r.begin(orders, hung)
	r.wantCause(orders, diagnose.SlowBatch, diagnose.ActNow)
	r.wantMentions(1)
	r.wantPages("group orders critical")

	r.mend(orders)
	equal(t, "phase", r.threadOf(orders).Phase, Resolved)
	equal(t, "replies about the end", r.countReplies(LineResolved), 1)
	r.wantPages()

	r.run(r.policy.Reopen)
	equal(t, "phase", r.threadOf(orders).Phase, Closed)
}

func TestAReportThatNoCheckConfirmsPostsNothing(t *testing.T) {
	r := newRig(t)
	r.report(orders)
	equal(t, "cards", len(listEffects[PostCard](r.threads...)), 0)
	equal(t, "phase", r.threads[0].Phase, Closed)
}

func TestAnOutageIsNotOverUntilChecksMeasureHealth(t *testing.T) {
	for name, happen := range map[string]func(*rig, Subject){
		"its alert resolves": func(r *rig, subject Subject) { r.resolve(subject) },
		"checks fail": func(r *rig, subject Subject) {
			r.unreadable[subject] = true
			r.mend(subject)
		},
		"checks measure nothing": func(r *rig, subject Subject) {
			r.resolve(subject)
			r.set(subject, unreachable)
		},
		"only one check finds it healthy": func(r *rig, subject Subject) {
			was := r.troubleOf(subject)
			r.set(subject, healthy)
			r.resolve(subject)
			r.run(15 * time.Second)
			r.set(subject, was)
		},
	} {
		for subject, outage := range map[Subject]trouble{orders: hung, Broker(1): down} {
			t.Run(subject.String()+": "+name, func(t *testing.T) {
				r := newRig(t)
				r.begin(subject, outage)
				happen(r, subject)
				r.run(10 * time.Minute)
				r.wantCause(subject, outage.class, diagnose.ActNow)
				equal(t, "replies about the end", r.countReplies(LineResolved), 0)
				r.wantPages(subject.String() + " critical")
			})
		}
	}
}

func TestAGreenCardTurnsRedWithTheCheckThatFindsAnOutage(t *testing.T) {
	r := newRig(t)
	r.fire(orders)
	r.wantCause(orders, diagnose.Quiet, diagnose.NothingToDo)
	r.wantPages()

	r.set(orders, empty)
	r.run(time.Minute)
	r.wantCause(orders, diagnose.GroupWithoutMembers, diagnose.ActNow)
	r.wantMentions(1)
}

func TestAGroupWhoseOldestRecordStillWaitsHasNotRecovered(t *testing.T) {
	r := newRig(t)
	r.begin(orders, lagging)

	for minutes := 1; minutes <= 4; minutes++ {
		r.set(orders, trouble{lag: int64(100 * minutes), wait: time.Duration(minutes) * time.Minute})
		r.run(time.Minute)
		equal(t, "is in trouble", r.caseOf(orders).IsInTrouble(), true)
	}

	r.set(orders, healthy)
	r.run(time.Minute)
	equal(t, "is in trouble", r.caseOf(orders).IsInTrouble(), false)
}

func TestARebalanceEndsNoOutageWhileAPartitionStandsStill(t *testing.T) {
	for isResting, want := range map[bool]diagnose.Urgency{true: diagnose.ActNow, false: diagnose.Today} {
		r := newRig(t)
		r.begin(orders, hung)

		r.set(orders, trouble{sign: diagnose.SignUnsettled, isResting: isResting})
		r.run(2 * time.Minute)
		r.wantCause(orders, diagnose.SlowBatch, want)
	}
}

func TestAStepGoesWhenItsFindingDoes(t *testing.T) {
	r := newRig(t)
	r.begin(orders, stuck)
	equal(t, "may advise a change", r.caseOf(orders).HasEvidenceForChanges(), true)

	r.set(orders, healthy)
	r.run(time.Minute)
	equal(t, "is open", r.caseOf(orders).IsOpen(), true)
	equal(t, "may advise a change", r.caseOf(orders).HasEvidenceForChanges(), false)
}

func TestThePastOfAnEvictionStays(t *testing.T) {
	for name, later := range map[string]func(trouble) trouble{
		"earlier evictions leave the evidence": func(was trouble) trouble {
			return evicted(was.class, was.evicted, 1, was.period)
		},
		"a check no longer knows the cause": func(was trouble) trouble {
			return evicted(diagnose.Undecided, was.evicted, 3, was.period)
		},
		"a check is less sure of the cause": func(was trouble) trouble {
			was.confidence = diagnose.Likely
			return was
		},
		"the consumers are restarted": func(was trouble) trouble {
			restart := deploying
			restart.evicted = was.evicted.Add(time.Minute)
			return restart
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			loop := evicted(diagnose.PollInterval, r.now, 3, 5*time.Minute)
			r.begin(orders, loop)
			r.set(orders, later(loop))
			r.run(4 * time.Minute)

			c := r.caseOf(orders)
			equal(t, "cause", c.Cause().Class, diagnose.PollInterval)
			equal(t, "confidence", c.Cause().Confidence, diagnose.Confirmed)
			equal(t, "evictions", c.Episode.Losses.Evictions.Count, 3)
			equal(t, "their cause", c.Episode.Losses.Evictions.Class, diagnose.PollInterval)
			equal(t, "the last of them", c.Episode.Losses.Last, loop.evicted)
		})
	}
}

func TestALoopGetsItsTriggerWhileTheGroupIsEmpty(t *testing.T) {
	r := newRig(t)
	loop := evicted(diagnose.Undecided, r.now, 7, time.Minute)
	loop.urgency, loop.sign = diagnose.ActNow, diagnose.SignStalled
	r.begin(orders, loop)

	loop.class = diagnose.PollInterval
	r.set(orders, empty, loop)
	r.run(time.Minute)
	r.wantCause(orders, diagnose.PollInterval, diagnose.ActNow)
}

func TestACauseReturnsOnlyWithAFurtherEviction(t *testing.T) {
	r := newRig(t)
	first := evicted(diagnose.PollInterval, r.now, 1, 5*time.Minute)
	r.begin(orders, first)
	r.run(5 * time.Minute)

	r.set(orders, evicted(diagnose.JoinSyncRace, r.now, 2, 5*time.Minute))
	r.run(2 * time.Minute)
	r.wantCause(orders, diagnose.JoinSyncRace, diagnose.Today)

	r.set(orders, first)
	r.run(3 * time.Minute)
	r.wantCause(orders, diagnose.JoinSyncRace, diagnose.Today)

	r.set(orders, evicted(diagnose.PollInterval, r.now, 3, 5*time.Minute))
	r.run(2 * time.Minute)
	r.wantCause(orders, diagnose.PollInterval, diagnose.Today)
}

func TestTheHeadlineOfAnEvictionChangesOnlyWithNews(t *testing.T) {
	r := newRig(t)
	at := r.now
	tell := func(headline, past string) trouble {
		found := evicted(diagnose.PollInterval, at, 1, 5*time.Minute)
		found.headline, found.past = headline, past
		return found
	}
	r.begin(orders, tell("lost", "lost"))

	for _, check := range []struct{ headline, past, want string }{
		{"lost one", "lost one", "lost"},
		{"can't finish", "couldn't finish", "can't finish"},
		{"keeps losing", "lost repeatedly", "can't finish"},
		{"lost", "lost", "couldn't finish"},
		{"can't finish", "couldn't finish", "couldn't finish"},
	} {
		r.set(orders, tell(check.headline, check.past))
		r.run(time.Minute)
		equal(t, "headline after "+check.headline, r.caseOf(orders).Cause().Headline, check.want)
	}

	at = r.now
	r.set(orders, tell("keeps losing", "lost repeatedly"))
	r.run(time.Minute)
	equal(t, "headline after a further eviction", r.caseOf(orders).Cause().Headline, "keeps losing")
}

func TestLagGivesWayWhenTheGroupLosesAllItsConsumers(t *testing.T) {
	r := newRig(t)
	r.begin(orders, lagging)

	gone := empty
	gone.class = diagnose.Undecided
	r.set(orders, gone)
	r.run(2 * time.Minute)
	r.wantCause(orders, diagnose.Undecided, diagnose.ActNow)
}

func TestAnEvictionAfterTheRecoveryIsARelapse(t *testing.T) {
	r := newRig(t)
	r.begin(orders, evicted(diagnose.SessionTimeout, r.now, 1, 0))
	r.run(2 * time.Minute)
	r.mend(orders)
	equal(t, "phase", r.threadOf(orders).Phase, Resolved)

	r.begin(orders, evicted(diagnose.SessionTimeout, r.now, 2, 0))
	equal(t, "cards", len(r.listCards()), 1)
	equal(t, "times", r.caseOf(orders).CountTimes(), 2)
	equal(t, "replies about the relapse", r.countReplies(LineRefired), 1)
}

func TestAnotherCauseTakesTheCardOnlyWhenASecondCheckAgrees(t *testing.T) {
	r := newRig(t)
	r.begin(orders, lagging)
	hot := lagging
	hot.class = diagnose.HotPartition

	for _, found := range []trouble{hot, lagging, hot} {
		r.set(orders, found)
		r.send(orders, CheckAsked{By: "anna"})
		r.run(time.Second)
		r.wantCause(orders, diagnose.LagStableGroup, diagnose.Today)
	}

	r.run(30 * time.Second)
	r.wantCause(orders, diagnose.HotPartition, diagnose.Today)
	equal(t, "replies about a new cause", r.countReplies(LineChanged), 1)
}

func TestALoopIsOverOnceItsLongestGapHasPassedTwiceOrElseAnHour(t *testing.T) {
	for gap, want := range map[time.Duration]time.Duration{
		5 * time.Minute: 10 * time.Minute, 45 * time.Minute: time.Hour,
	} {
		t.Run(gap.String(), func(t *testing.T) {
			r := newRig(t)
			r.begin(orders, evicted(diagnose.PollInterval, r.now, 2, gap))
			r.mend(orders)
			r.run(want - 4*time.Minute)
			equal(t, "phase before", r.threadOf(orders).Phase, Firing)
			r.run(2 * time.Minute)
			equal(t, "phase after", r.threadOf(orders).Phase, Resolved)
		})
	}
}

func TestDeliveriesMayComeInAnyOrder(t *testing.T) {
	// Times are minutes before the delivery. An alert that fires has no end.
	type sent struct{ starts, ends time.Duration }

	for name, test := range map[string]struct {
		deliveries []sent
		decision   Decision
		reason     Reason
		fires      bool
	}{
		"another replica sends the same":    {[]sent{{9, 0}, {8, 0}}, Duplicate, WhyResent, true},
		"the end is sent twice":             {[]sent{{9, 0}, {9, 5}, {8, 5}}, Duplicate, WhyResent, false},
		"a start comes after its own end":   {[]sent{{9, 0}, {9, 5}, {8, 0}}, Ignored, WhyStaleFiring, false},
		"an end comes after the next start": {[]sent{{3, 0}, {9, 5}}, Ignored, WhyStaleResolved, true},
		"it fires again after its end":      {[]sent{{9, 0}, {9, 5}, {3, 0}}, Refired, WhyLater, true},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			for _, times := range test.deliveries {
				alert := r.alertOn(orders)
				alert.StartsAt = r.now.Add(-times.starts * time.Minute)
				if times.ends > 0 {
					alert.Firing, alert.EndsAt = false, r.now.Add(-times.ends*time.Minute)
				}
				r.deliver(alert)
			}

			decided := listEffects[Decided](r.threads...)
			equal(t, "decisions", len(decided), len(test.deliveries))
			equal(t, "decision", decided[len(decided)-1].Decision, test.decision)
			equal(t, "reason", decided[len(decided)-1].Reason, test.reason)
			equal(t, "fires", slices.ContainsFunc(r.threadOf(orders).ListAlerts(), isFiring), test.fires)
		})
	}
}

func TestAnAlertWhoseEndIsNeverDeliveredEndsOnceAlertmanagerHasTwiceNotListedIt(t *testing.T) {
	r := newRig(t)
	r.fire(orders)
	r.run(r.policy.Ask)
	clear(r.firing)

	r.run(r.policy.Ask)
	equal(t, "phase after one answer", r.threadOf(orders).Phase, Firing)
	r.run(3 * time.Minute)
	equal(t, "phase after two", r.threadOf(orders).Phase, Resolved)
}

func TestAnAlertsCardKeepsALossThatHasLeftTheWindow(t *testing.T) {
	r := newRig(t)
	lost := r.now
	r.set(orders, evicted(diagnose.Undecided, lost, 1, 0))
	r.fire(orders)
	r.run(10 * time.Minute)

	r.set(orders, trouble{class: diagnose.Undecided, urgency: diagnose.UrgencyUnknown})
	r.run(15 * time.Minute)
	equal(t, "the card's loss", r.threadOf(orders).Cause().Dropout().At.Unix(), lost.Unix())
}

func TestACaseWhoseFirstCheckFailsIsNotCheckedEverySecond(t *testing.T) {
	for name, prepare := range map[string]func(*rig){
		"alone in its thread": func(r *rig) { r.fire(billing) },
		"beside another":      func(r *rig) { r.fire(orders, billing) },
		"on a list": func(r *rig) {
			r.maxThreads = 0
			r.fire(billing)
		},
	} {
		t.Run(name, func(t *testing.T) {
			r := newRig(t)
			r.unreadable[billing] = true
			prepare(r)
			r.run(10 * time.Minute)
			if checks := r.threadOf(billing).Check.Seq; checks > 15 {
				t.Errorf("%d checks in 10 minutes", checks)
			}

			clear(r.unreadable)
			r.set(billing, hung)
			r.run(r.policy.Every)
			r.wantPages("group billing critical")
		})
	}
}

func TestAnAlertThatEndsBeforeItsFirstCheckCausesNoStreamOfChecks(t *testing.T) {
	r := newRig(t)
	r.maxDiagnoses = 1
	r.deliver(r.alertOn(orders), r.alertOn(billing))
	r.resolve(billing)
	r.resolve(orders)
	r.run(time.Hour)
	if checks := r.threadOf(orders).Check.Seq; checks > 30 {
		t.Errorf("%d checks in an hour", checks)
	}
}

func TestAThreadWithNothingToPostCloses(t *testing.T) {
	r := newRig(t)
	r.set(orders, hung)
	r.deliver(r.alertOn(orders), r.alertOn(billing))
	r.resolve(billing)
	r.run(time.Minute)
	r.mend(orders)
	r.run(r.policy.Reopen + time.Hour)
	equal(t, "incidents that aren't closed", len(r.index.All()), 0)
}

func TestAClockThatIsSetBackDelaysNoRecovery(t *testing.T) {
	r := newRig(t)
	r.set(orders, lagging)
	r.fire(orders)
	r.now = r.now.Add(-time.Hour)
	r.send(orders, Tick{})

	r.set(orders, healthy)
	r.run(5 * time.Minute)
	equal(t, "is in trouble", r.caseOf(orders).IsInTrouble(), false)
}
