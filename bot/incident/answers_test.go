package incident

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func unexplained(subject string) diagnose.Finding {
	return newFinding(diagnose.UnexplainedAlert, subject, diagnose.UrgencyUnknown)
}

func (w *world) oddAlert() Placed {
	a := fired("odd", Broker(3), w.now)
	a.Kind = KindOther
	return a
}

func TestUnexplainedAlertIsNoAllClear(t *testing.T) {
	for name, hasOddAlert := range map[string]bool{"an alert that lags": false, "an odd one beside it": true} {
		w := newWorld(t, KindFetch)
		w.setFindings(restarted("broker 3", true))
		w.step(delivery(fired("a", Broker(3), start)))
		if hasOddAlert {
			w.step(delivery(w.oddAlert()))
		}

		w.setFindings(unexplained("broker 3"))
		w.pass(3 * m)

		seemsOver := w.s.Stage() == StageSeemsOver
		isWhite := w.s.cause().Class == diagnose.UnexplainedAlert
		if seemsOver == hasOddAlert || isWhite != hasOddAlert {
			t.Errorf("%s: the card is %s and shows %s", name, w.s.Stage(), w.s.cause().Class)
		}
	}
}

func TestUnexplainedAlertProlongsNoPage(t *testing.T) {
	w := newWorld(t, KindFetch)
	w.p.Paging = PageAll
	w.setFindings(thrashing("broker 3"))
	w.step(delivery(fired("a", Broker(3), start), w.oddAlert()))
	if len(w.s.ListFiringPages()) != 1 {
		t.Fatalf("pages: %+v", w.s.Pages)
	}

	w.setFindings(unexplained("broker 3"))
	w.pass(3 * m)

	if w.s.IsAiling() || len(w.s.ListFiringPages()) > 0 {
		t.Errorf("ailing %v, pages %+v", w.s.IsAiling(), w.s.Pages)
	}
}

func TestEachBrokersAlertHasItsOwnAnswer(t *testing.T) {
	w := newWorld(t, KindFetch)
	on := func(id int32) Placed {
		a := fired(Broker(id).Name, Broker(id), start)
		a.ErrorName = diagnose.FetchSessionIDNotFound
		return a
	}
	want := func(brokers ...Subject) {
		t.Helper()
		var got []Subject
		for _, a := range w.s.ListUnexplainedAlerts() {
			got = append(got, a.Subject)
		}
		if !slices.Equal(got, brokers) {
			t.Errorf("at %s the alerts on %v are unexplained, want %v", w.now.Sub(start), got, brokers)
		}
	}

	w.setFindings(thrashing("broker 3"), restarted("broker 2", true))
	w.step(delivery(on(1), on(2), on(3)))
	want(Broker(1))

	w.setFindings(thrashing("broker 3"))
	w.pass(10 * m)
	want(Broker(1))

	w.pass(10 * m)
	want(Broker(1), Broker(2))
}
