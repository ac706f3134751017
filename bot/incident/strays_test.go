package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestACheckFindsATroublePresentAbsentOrUnseen(t *testing.T) {
	disk := Trouble{Key: Key{Broker(1), troubleDisk}, Class: diagnose.DiskFull}
	finds := func(class diagnose.Class) *verdictScene { return brokerVerdict("", class) }

	checkVerdictRows(t, func(c *verdictScene) any { return readSight(disk, c.d, c.x.Traits) }, []verdictRow{
		{"it explains no alert", finds(diagnose.DiskFull).unrelated(), sightPresent},
		{"another broker's", finds(diagnose.DiskFull).about("broker 2"), sightAbsent},
		{"its broker's restart", finds(diagnose.RestartBurst), sightAbsent},
		{"disks can't be read", finds(diagnose.Quiet).blindTo(diagnose.DiskFull), sightUnseen},
		{"caches can't be read", finds(diagnose.Quiet).blindTo(diagnose.CacheThrash), sightAbsent},
		{"Kafka can't be reached", finds(diagnose.KafkaUnreachable), sightUnseen},
		{"its broker is offline", finds(diagnose.BrokerDown).with(func(c *verdictScene) { c.x.Traits.Offline = []int32{1} }), sightUnseen},
	})
}

func TestAnOutageOnACachesCardNotifiesEachTimeThatItLasts(t *testing.T) {
	leaderless := newFinding(diagnose.BrokerDown, "broker 1", diagnose.ActNow)
	leaderless.Confidence = diagnose.Provisional
	leaderless.Impact = &diagnose.Impact{Offline: 1}

	for _, outage := range []diagnose.Finding{leaderless, newFinding(diagnose.KafkaUnreachable, "cluster c", diagnose.ActNow)} {
		w := newThrashingWorld(t)
		w.p.Paging = PageAll
		outage.Unrelated = true

		isPaged := func() bool {
			return slices.ContainsFunc(w.s.ListFiringPages(), func(p Page) bool { return p.Severity == PageCritical })
		}

		for round := range 2 {
			w.said = nil
			w.setFindings(thrashing("broker 3"), outage)
			w.pass(m + findPatience(outage))

			if !slices.Contains(w.said, LineCall) || !isPaged() {
				t.Fatalf("%s, round %d: said %v, with the pages %+v", outage.Class, round, w.said, w.s.Pages)
			}

			w.step(Acknowledged{By: "ana"})
			w.setFindings(thrashing("broker 3"))
			w.pass(3 * m)
			w.wantFullCache("broker 3")

			if isPaged() {
				t.Fatalf("%s, round %d: the page outlasts the outage", outage.Class, round)
			}
		}
	}
}

func TestAnIncidentThatWasStoredWithoutKeysKeepsItsTroubleAndPage(t *testing.T) {
	w := newWorld(t, KindBroker)
	w.p.Paging = PageAll
	disk := newFinding(diagnose.DiskFull, "broker 3", diagnose.ActNow)

	w.setFindings(disk)
	w.step(delivery(fired("a", Broker(3), start)))
	pages := w.s.Pages
	w.s.Troubles = nil

	disk.Unrelated = true
	w.setFindings(restarted("broker 1", true), disk)
	w.pass(10 * m)

	w.want(diagnose.DiskFull, true, LineCall)
	if len(pages) != 1 || !slices.Equal(w.s.Pages, pages) {
		t.Errorf("the pages were %+v, and are %+v", pages, w.s.Pages)
	}
}

func TestAWorseTroubleThatIsUnseenKeepsTheCardsColour(t *testing.T) {
	w := newThrashingWorld(t)
	w.setFindings(thrashing("broker 3"), newFinding(diagnose.DiskFull, "broker 1", diagnose.ActNow))
	w.pass(2 * m)

	w.setFindings(thrashing("broker 3"))
	seen := w.brokers()
	seen.BlindSpots = []diagnose.BlindSpot{{LeavesOpen: []diagnose.Class{diagnose.DiskFull}}}
	w.brokers = func() diagnose.Diagnosis { return seen }
	w.pass(5 * m)

	if cause := w.s.cause(); cause.Class != diagnose.DiskFull || cause.Urgency != diagnose.ActNow {
		t.Errorf("the card shows %s, %s", cause.Class, cause.Urgency)
	}
}

func TestTroubleFromBeforeTheWatchHidesNoNewReport(t *testing.T) {
	beside := func(shown diagnose.Class, urgency diagnose.Urgency) *verdictScene {
		scene := brokerVerdict(shown, diagnose.BrokerDown).wasUrgency(urgency).about("broker 2").unrelated()
		scene.elsewhere = Elsewhere{HasEarlier: true, OpensThreads: true}
		return scene.health(diagnose.Unhealthy).fires("warning")
	}
	reported := func(c *verdictScene) {
		c.state.Alerts = append(c.state.Alerts, Alert{Firing: true, Watcher: true, Kind: KindBroker, Subject: Broker(2)})
	}

	checkVerdictMoves(t, func(c *verdictScene) { c.judgeDiagnosis(c.d, Traits{}) }, []verdictRow{
		{"it may be the old trouble", beside(diagnose.RestartBurst, diagnose.NothingToDo), "!new !split"},
		{"the report has joined a roll", beside(diagnose.RestartBurst, diagnose.NothingToDo).with(reported), "new"},
		{"it has joined a cache's card", beside(diagnose.CacheThrash, diagnose.CanWait).with(reported), "!new split"},
	})
}
