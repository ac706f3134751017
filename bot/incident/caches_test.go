package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func thrashing(broker string) diagnose.Finding {
	return newFinding(diagnose.CacheThrash, broker, diagnose.CanWait)
}

func thrashed(broker string) diagnose.Finding {
	f := newFinding(diagnose.CacheThrash, broker, diagnose.NothingToDo)
	f.Facts = []diagnose.Fact{diagnose.FactYes("over", true)}
	return f
}

func tooSmall(broker string) diagnose.Finding {
	return newFinding(diagnose.CacheNearLimit, broker, diagnose.CanWait)
}

func restarted(broker string, leadsAgain bool) diagnose.Finding {
	f := newFinding(diagnose.RestartBurst, broker, diagnose.NothingToDo)
	f.Facts = []diagnose.Fact{diagnose.FactYes("leadership_back", leadsAgain)}
	return f
}

// newThrashingWorld has a card about brokers 2 and 3, of which broker 3 thrashes with 100 slots.
func newThrashingWorld(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, KindFetch)
	w.setSlots("100")
	w.setFindings(thrashing("broker 3"))

	w.step(delivery(fired("a", Broker(3), start), fired("b", Broker(2), start)))
	w.pass(3 * m)
	return w
}

func (w *world) setSlots(slots string) {
	w.traits.Settings = []Setting{
		{"broker 2", diagnose.SettingCacheSlots, slots},
		{"broker 3", diagnose.SettingCacheSlots, slots},
	}
}

func (w *world) restartBroker(id int32) {
	w.traits.Offline = nil
	w.traits.Restarted = append(w.traits.Restarted, id)
	w.traits.LastStart = w.now
}

// wantFullCache fails unless the card shows a broker's full cache as trouble that isn't getting better.
func (w *world) wantFullCache(broker string) {
	w.t.Helper()
	f := w.s.cause()
	state := w.s.LeadStanding().State

	isShown := f.Class.Is(diagnose.FullCache) && f.Subject == broker && !f.IsOver()
	if !isShown || !w.s.IsAiling() || state == diagnose.Healthy {
		w.t.Fatalf("at %s the card shows %s of %s, ailing %v, %s; want the full cache of %s",
			w.now.Sub(start), f.Class, f.Subject, w.s.IsAiling(), state, broker)
	}
}

func TestRestartAmidThrashingLeavesTheCardToItsBroker(t *testing.T) {
	w := newThrashingWorld(t)

	w.traits.Offline = []int32{3}
	w.setFindings(thrashing("broker 2"), newFinding(diagnose.BrokerDown, "broker 3", diagnose.CanWait))
	w.pass(2 * m)
	w.wantFullCache("broker 3")

	w.restartBroker(3)
	w.setFindings(thrashing("broker 2"), restarted("broker 3", false))
	w.pass(2 * m)
	w.wantFullCache("broker 3")

	w.setFindings(thrashing("broker 2"), tooSmall("broker 3"), restarted("broker 3", true))
	w.pass(2 * m)
	w.wantFullCache("broker 3")

	w.setFindings(thrashing("broker 3"), thrashed("broker 2"))
	w.pass(2 * m)
	w.wantFullCache("broker 3")

	if len(w.said)+len(w.split) > 0 {
		t.Errorf("said %v, split off %v", w.said, w.split)
	}
}

func TestCacheOfABrokerWithoutLeadersIsNotBetter(t *testing.T) {
	w := newThrashingWorld(t)

	w.setSlots("120")
	w.restartBroker(3)
	w.setFindings(restarted("broker 3", false), thrashed("broker 2"))
	w.pass(6 * m)

	w.wantFullCache("broker 3")
}

func TestCacheThatWasMeasuredToHaveRecoveredWaitsNoLonger(t *testing.T) {
	w := newThrashingWorld(t)
	w.restartBroker(2)
	w.pass(5 * m)

	w.setFindings(thrashed("broker 3"))
	w.pass(3 * m)

	if w.s.IsAiling() {
		t.Errorf("the card is still open for %s", w.s.cause().Class)
	}
}

func TestFullnessIsNoObstacleToAFixOfTheAdvisedSize(t *testing.T) {
	w := newWorld(t, KindFetch)
	w.setSlots("1000")
	w.setFindings(newFinding(diagnose.CacheSaturated, "broker 3", diagnose.CanWait))
	w.step(delivery(fired("a", Broker(3), start)))
	w.pass(3 * m)

	w.setSlots("10000")
	w.restartBroker(3)
	w.setFindings(newFinding(diagnose.CacheNearLimit, "broker 3", diagnose.UrgencyUnknown))

	merelyFull := w.brokers
	w.brokers = func() diagnose.Diagnosis {
		d := merelyFull()
		d.BlindSpots = []diagnose.BlindSpot{{LeavesOpen: []diagnose.Class{diagnose.CacheSaturated}}}
		return d
	}
	w.pass(20 * m)

	if w.s.IsAiling() || !w.s.Fix.ChangesSetting() {
		t.Errorf("ailing %v with %s, and the fix is %+v", w.s.IsAiling(), w.s.cause().Class, w.s.Fix)
	}
}

func TestEndedTroubleOfANeighbourHidesNoFullCache(t *testing.T) {
	w := newThrashingWorld(t)

	unrelated := tooSmall("broker 3") // as under an alert on request errors
	unrelated.Unrelated = true
	w.setFindings(thrashed("broker 2"), unrelated)
	w.pass(10 * m)

	w.wantFullCache("broker 3")
}

func TestCardLeavesANeighbourWhoseLeadersHaveMovedBack(t *testing.T) {
	w := newThrashingWorld(t)
	ending := thrashing("broker 3")
	ending.Facts = []diagnose.Fact{diagnose.FactYes("leaders_left", true)}

	w.setFindings(thrashing("broker 2"), ending)
	w.pass(3 * m)

	w.wantFullCache("broker 2")
}

func TestOnlyEnoughSlotsOnAllBrokersAreAFix(t *testing.T) {
	w := newThrashingWorld(t)
	w.passes = []string{"raise"}
	w.step(StepDone{Step: "raise", Class: diagnose.CacheThrash, Wait: 15 * m})

	w.setSlots("120")
	w.restartBroker(3)
	w.setFindings(restarted("broker 3", false))
	w.pass(6 * m)
	w.setFindings(tooSmall("broker 3"), restarted("broker 3", true))
	w.pass(15 * m)

	w.wantFullCache("broker 3")
	if slices.Contains(w.said, LineFixed) || w.s.Done[0].Worked {
		t.Fatalf("with too few slots it said %v, and the step is %+v", w.said, w.s.Done[0])
	}

	w.setFindings(thrashing("broker 3"))
	w.pass(2 * m)
	if done := w.s.DoneSteps(); len(done) > 0 {
		t.Fatalf("with too few slots, %v is not advised again", done)
	}

	w.setSlots("120")
	w.traits.Settings[1].Value = "500"
	w.restartBroker(3)
	w.setFindings(tooSmall("broker 2"), restarted("broker 3", true), thrashed("broker 3"))
	w.pass(10 * m)
	w.wantFullCache("broker 2")

	w.setSlots("500")
	w.restartBroker(2)
	w.setFindings(restarted("broker 2", true), thrashed("broker 3"))
	w.pass(6 * m)

	if w.s.IsAiling() || !slices.Contains(w.said, LineFixed) || w.s.Fix.Now != "500" {
		t.Errorf("with enough slots it said %v, and the fix is %+v", w.said, w.s.Fix)
	}
}

func TestThrashingDoesNotMoveToTheCardOfAnEndedEpisode(t *testing.T) {
	ended := newWorld(t, KindFetch)
	ended.setFindings(thrashed("broker 2"))
	ended.step(delivery(fired("b", Broker(2), start)))

	w := newWorld(t, KindFetch)
	w.s.ID = "other"
	w.setFindings(thrashing("broker 3"))
	w.step(delivery(fired("a", Broker(3), start)))

	if ended.s.SharesCause(w.s) {
		t.Error("the green card takes the thrashing in")
	}
	if !w.s.SharesCause(ended.s) {
		t.Error("the ended episode keeps a card of its own")
	}
}

// A roll left replicas behind for a moment, and its restarts were still among the findings when thrashing began.
func TestHarmlessRemainsOfARecoveredCardHideNoNewTrouble(t *testing.T) {
	underReplicated := newFinding(diagnose.UnderReplicated, "cluster prod", diagnose.Today)
	epochMismatch := newFinding(diagnose.EpochMismatch, "broker 3", diagnose.CanWait)

	for name, c := range map[string]struct{ cause, remains, next diagnose.Finding }{
		"the restart that left replicas behind": {underReplicated, restarted("broker 1", true), thrashing("broker 3")},
		"thrashing that is over":                {thrashing("broker 3"), thrashed("broker 3"), epochMismatch},
	} {
		t.Run(name, func(t *testing.T) {
			w := newWorld(t, KindFetch)
			w.setFindings(c.cause)
			w.step(delivery(fired("a", Broker(3), start)))
			w.pass(2 * m)

			w.setFindings(c.remains)
			w.pass(6 * m)
			if !w.s.hasRecovered() || len(w.split) > 0 {
				t.Fatalf("recovered %v, split off %v; want a green card that keeps its alert", w.s.hasRecovered(), w.split)
			}

			w.setFindings(c.next, c.remains)
			w.pass(2 * m)
			if len(w.split) == 0 {
				t.Errorf("the alert stays on the green card of %s, although %s explains it", w.s.cause().Class, c.next.Class)
			}
		})
	}
}

// newWorldOfOneAlert has a card on which only broker 3 has an alert, and thrashes with 100 slots.
func newWorldOfOneAlert(t *testing.T) *world {
	t.Helper()
	w := newWorld(t, KindFetch)
	w.setSlots("100")
	w.setFindings(thrashing("broker 3"))

	w.step(delivery(fired("a", Broker(3), start)))
	w.pass(m)
	return w
}

func TestACachesCardCountsABrokerWithoutAnAlert(t *testing.T) {
	w := newWorldOfOneAlert(t)
	if target, _ := w.s.Target(); target.Broker != nil {
		t.Fatalf("the next check is only of broker %d", *target.Broker)
	}

	w.setFindings(thrashed("broker 3"), newFinding(diagnose.CacheSaturated, "broker 2", diagnose.CanWait))
	w.pass(5 * m)

	w.wantFullCache("broker 2")
	if !w.s.Slots[0].NeedsMore() {
		t.Errorf("broker 2 needs no more slots: %+v", w.s.Slots)
	}
}

func TestANeighbourThatIsOnlyNearItsLimitHoldsNoCardOpen(t *testing.T) {
	w := newWorldOfOneAlert(t)

	w.setFindings(newFinding(diagnose.CacheNearLimit, "broker 2", diagnose.CanWait), thrashed("broker 3"))
	w.pass(5 * m)

	if w.s.IsAiling() || len(w.split) > 0 {
		t.Errorf("ailing %t, split off %v", w.s.IsAiling(), w.split)
	}
}

func TestAnotherBrokersChartDoesNotIllustrateTheLead(t *testing.T) {
	findings := []diagnose.Finding{thrashing("broker 3"), restarted("broker 3", true), restarted("broker 1", true)}
	diagnosis := diagnose.Diagnosis{Findings: findings, Chart: &diagnose.Chart{}}

	if withFirst(diagnosis, 1).Chart == nil || withFirst(diagnosis, 2).Chart != nil {
		t.Error("want the chart only under a finding of broker 3")
	}
}

// The broker's metrics come a while after the broker, and its neighbour has carried its clients meanwhile.
func TestACacheGetsItsCardBackAfterItsBrokersLongAbsence(t *testing.T) {
	w := newThrashingWorld(t)

	down := newFinding(diagnose.BrokerDown, "broker 3", diagnose.Today)
	down.Unrelated = true
	w.traits.Offline = []int32{3}
	w.setFindings(thrashing("broker 2"), down)
	w.pass(3 * m)

	if cause := w.s.cause(); cause.Class != diagnose.BrokerDown {
		t.Fatalf("the card shows %s", cause.Class)
	}

	neighbour := thrashing("broker 2")
	neighbour.Facts = []diagnose.Fact{diagnose.FactYes("leaders_left", true)}
	w.said = nil
	w.traits.Offline = nil
	w.setFindings(neighbour)
	w.pass(m)

	w.wantFullCache("broker 3")
	if urgency := w.s.cause().Urgency; urgency != diagnose.CanWait || len(w.said) > 0 {
		t.Errorf("it is %s, and said %v", urgency, w.said)
	}
}

func TestMissingMetricsHideOnlyTheirOwnBrokersCache(t *testing.T) {
	blind := diagnose.Diagnosis{BlindSpots: []diagnose.BlindSpot{{LeavesOpen: []diagnose.Class{diagnose.CacheThrash}}}}

	for id, want := range map[int32]Sight{2: sightUnseen, 3: sightAbsent} {
		cache := Trouble{Key: Key{Broker(id), troubleCache}, Class: diagnose.CacheThrash}
		if got := readSight(cache, blind, Traits{Unmetered: []int32{2}}); got != want {
			t.Errorf("broker %d's cache is %s, want %s", id, got, want)
		}
	}
}

func TestACacheExplainsItsAlertWhileItsBrokerRestarts(t *testing.T) {
	w := newThrashingWorld(t)
	w.setFindings(thrashing("broker 3"), thrashing("broker 2"))
	w.pass(2 * m)

	late := fired("c", Broker(2), w.now)
	late.Name = "KafkaFetchSessionLiveEvictions"
	w.traits.Offline = []int32{2}
	w.setFindings(thrashing("broker 3"))
	w.step(delivery(late))
	w.pass(m)

	if unexplained := w.s.ListUnexplainedAlerts(); len(unexplained) > 0 {
		t.Errorf("nothing explains %+v", unexplained)
	}
}

func TestFullCachesKeepTheRulesOrderShortOfAnOutage(t *testing.T) {
	for urgency, want := range map[diagnose.Urgency]string{diagnose.Today: "broker 3", diagnose.ActNow: "broker 1"} {
		ranked := diagnose.Diagnosis{Findings: []diagnose.Finding{
			{Class: diagnose.CacheThrash, Subject: "broker 3", Urgency: diagnose.CanWait},
			{Class: diagnose.FollowerChurn, Subject: "broker 1", Urgency: urgency},
		}}

		own := []int{0, 1}
		if got := leadWithOwn(ranked, own).Primary().Subject; got != want {
			t.Errorf("beside churn that is %s, %s leads, want %s", urgency, got, want)
		}

		leading := Standing{State: diagnose.Unhealthy, Urgency: diagnose.CanWait}
		if got := leading.raiseToWorst(ranked, own).Urgency; got != urgency {
			t.Errorf("beside churn that is %s, the card is %s", urgency, got)
		}
	}
}

func TestACheckThatCannotTellLeavesThrashingOnItsCard(t *testing.T) {
	w := newThrashingWorld(t)

	unclear := newFinding(diagnose.Undecided, "broker 3", diagnose.CanWait)
	unclear.Alternatives = []diagnose.Alternative{{Class: diagnose.CacheThrash}, {Class: diagnose.FollowerChurn}}
	w.setFindings(unclear)
	w.pass(5 * m)

	w.wantFullCache("broker 3")
}
