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
