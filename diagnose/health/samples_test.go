package health

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Without the offsets topic, an average over the samples makes a hang look like slowness.
func TestAFreshHangIsNotBehind(t *testing.T) {
	const hungFor = 110
	for _, hiddenFor := range []int{0, 100} {
		g := groupOf([]int{86400}, stopped(hungFor))
		g.History, g.Progress.Since, g.Lag = diagnose.GroupHistory{}, diagnose.Progress{}.Since, nil
		for age := 600; age >= 0; age -= 50 {
			p := diagnose.LagPoint{At: ago(age), EndTotal: int64(15 * (1000 - age)), CommittedTotal: int64(15 * (1000 - max(age, hungFor)))}
			if age < hiddenFor {
				p.EndTotal, p.CommittedTotal, p.Hidden = p.EndTotal*2/3, p.CommittedTotal*2/3, 1
			}
			p.Total = p.EndTotal - p.CommittedTotal
			g.Lag = append(g.Lag, p)
		}
		h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g)
		if len(h.Signs) != 1 || h.Signs[0].Kind != diagnose.SignStalled || h.State != diagnose.HealthUnknown {
			t.Errorf("with a partition hidden for %d s: %+v", hiddenFor, h)
		}
	}
}

func TestConsumersThatAreJustBackHaveNoPaceYet(t *testing.T) {
	for backFor, want := range map[int]diagnose.HealthState{59: diagnose.HealthUnknown, 60: diagnose.Unhealthy} {
		g := groupOf([]int{86400, backFor + 1, backFor}, flowing(9000, 10, 5))
		h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g)
		if len(h.Signs) != 1 || h.Signs[0].Kind != diagnose.SignBehind || h.State != want {
			t.Errorf("back for %d s: %+v", backFor, h)
		}
	}
}

func TestSamplesShowAHangOnTheOnlyRecord(t *testing.T) {
	for name, c := range map[string]struct {
		producers *int
		// leastLag is that of an earlier sample.
		leastLag int64
		want     diagnose.Urgency
	}{
		"no producer uses transactions": {new(0), 0, diagnose.ActNow},
		"it may be a marker":            {nil, 0, diagnose.NothingToDo},
		"it always commits one too few": {new(0), 1, diagnose.NothingToDo},
	} {
		// The record came 400 s ago, and the watcher's next sample found it.
		lone := edited(flowing(1, 0, 0), func(p *partition) {
			p.Oldest, p.Still, p.StillLonger = ago(400), ago(395), true
			p.CommitAt, p.PauseSeconds, p.Commits = time.Time{}, 0, nil
			p.Stable, p.TransactionalProducers = p.End, c.producers
		})

		g := groupOf([]int{86400}, lone)
		g.History, g.Progress.Since = diagnose.GroupHistory{}, time.Time{}
		g.Lag = []diagnose.LagPoint{
			{At: ago(420), Total: c.leastLag, EndTotal: lone.Committed + c.leastLag, CommittedTotal: lone.Committed},
			{At: askedAt, Total: 1, EndTotal: lone.End, CommittedTotal: lone.Committed},
		}

		if h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g); h.Urgency != c.want {
			t.Errorf("%s: %+v, want %s", name, h, c.want)
		}
	}
}
