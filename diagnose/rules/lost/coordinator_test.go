package lost

import (
	"slices"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func TestWhetherTheCoordinatorIsToBlame(t *testing.T) {
	missScrapes := func(e *diagnose.Evidence) {
		for _, metric := range e.Brokers[1].Signals {
			for i, series := range metric.Series {
				metric.Series[i].Samples = slices.DeleteFunc(series.Samples, func(s diagnose.Sample) bool { return s.T.After(ago(178)) && s.T.Before(ago(130)) })
			}
		}
	}

	for name, c := range map[string]struct {
		// allStall stops the other member's commits too. stable counts the neighbours that kept their members.
		allStall, neighbourLost bool
		stable                  int
		change                  func(*diagnose.Evidence)
		want                    bool
	}{
		"another member committed":                 {false, false, 0, nil, false},
		"its neighbours kept their members":        {true, false, 11, nil, false},
		"two groups at once, without its metrics":  {true, true, 0, synthetic.NoBrokerMetrics, true},
		"two groups at once, and eleven were well": {true, true, 11, nil, false},
		"two groups at once, and a member went on": {false, true, 0, nil, false},
		"it missed its scrapes for 40 s":           {true, false, 11, missScrapes, true},
	} {
		tale := synthetic.Stalled()
		tale.Stable, tale.Change = c.stable, c.change
		if c.allStall {
			tale.Silent[synthetic.Bob.Id] = tale.Silent[synthetic.Alice.Id]
		}
		if c.neighbourLost {
			tale.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "x", After: ago(140), By: ago(133)}}
		}

		got := judgeLosses(t, tale.Evidence())[0].Coordinator
		if got.Served == c.want || (got.Trouble != "") != c.want {
			t.Errorf("%s: it served others: %t, and its trouble is %q; want it blamed: %v", name, got.Served, got.Trouble, c.want)
		}
	}
}
