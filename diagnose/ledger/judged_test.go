package ledger

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// judge is a check's word on losses of one host between two minutes.
func judge(class diagnose.Class, host string, first, last int) Episode {
	judged := diagnose.EarlierLoss{Class: class, Times: 1, First: at(first), Last: at(last), Consumer: "app", Host: host}
	return Episode{From: at(last), To: at(last), Events: Events{Judged: []diagnose.EarlierLoss{judged}}}
}

func TestALossCountsOnceUnderItsLastCause(t *testing.T) {
	episodes := Add(nil, loss(0, "a"))
	for _, check := range []Episode{
		judge(diagnose.SessionTimeout, "a", 0, 0),
		judge(diagnose.PollInterval, "a", 0, 0),
		judge(diagnose.PollInterval, "a", 0, 6),
		judge(diagnose.Undecided, "a", 6, 6),
	} {
		episodes = Add(episodes, check)
	}

	want := diagnose.EarlierLoss{Class: diagnose.PollInterval, Times: 1, First: at(0), Last: at(6), Consumer: "app", Host: "a"}
	if got := ListJudged(episodes); len(got) != 1 || got[0] != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestManyLossesKeepTheirCountInFewEntries(t *testing.T) {
	for name, apart := range map[string]int{"in one episode": 10, "in an episode each": 60} {
		const times = 100

		var episodes []Episode
		for n := range times {
			episodes = Add(episodes, loss(n*apart, "a"))
			for range 3 {
				episodes = Add(episodes, judge(diagnose.PollInterval, "a", n*apart, n*apart))
			}
		}

		judged := ListJudged(Condense(episodes, MostOfGroup))
		if sum := SumUp(judged); len(judged) > mostListed || sum.Times != times || sum.Host != "a" || !sum.First.Equal(at(0)) {
			t.Errorf("%s: %d entries sum up to %+v", name, len(judged), sum)
		}
	}
}

func TestAnEpisodeOfAnEarlierReleaseCountsByItsClass(t *testing.T) {
	evicted, deployed := loss(0, "a"), loss(60, "a")
	evicted.Class, deployed.Class = diagnose.PollInterval, diagnose.RollingDeploy

	got := ListJudged([]Episode{evicted, deployed, loss(120, "a")})
	if len(got) != 1 || got[0].Class != diagnose.PollInterval || got[0].Host != "a" {
		t.Errorf("got %+v, want only the eviction", got)
	}
}
