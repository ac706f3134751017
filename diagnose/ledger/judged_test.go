package ledger

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// judge is a check's word on the loss of one host in a minute.
func judge(class diagnose.Class, host string, minute int) Episode {
	judged := diagnose.EarlierLoss{Class: class, Times: 1, First: at(minute), Last: at(minute), Consumer: "app", Host: host}
	return Episode{From: at(minute), To: at(minute), Events: Events{Judged: []diagnose.EarlierLoss{judged}}}
}

func TestALossCountsOnceUnderItsLastCause(t *testing.T) {
	episodes := Add(nil, loss(0, "a"))
	for _, check := range []Episode{
		judge(diagnose.SessionTimeout, "a", 0),
		judge(diagnose.PollInterval, "a", 0),
		judge(diagnose.Undecided, "a", 0),
	} {
		episodes = Add(episodes, check)
	}

	want := diagnose.EarlierLoss{Class: diagnose.PollInterval, Times: 1, First: at(0), Last: at(0), Consumer: "app", Host: "a"}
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
				episodes = Add(episodes, judge(diagnose.PollInterval, "a", n*apart))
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

func TestLossesTooCloseToTellApartStillAddUp(t *testing.T) {
	const losses, apart = 30, 20 * time.Second

	var known []diagnose.EarlierLoss
	for n := range losses {
		lost := at(0).Add(time.Duration(n) * apart)
		known = AddLosses(known, []diagnose.EarlierLoss{{Class: diagnose.PollInterval, Times: 1, First: lost, Last: lost, AtLeast: n > 0}})
	}

	if sum := SumUp(known); sum.Times != losses/2 || !sum.AtLeast {
		t.Errorf("got %+v, want at least every second loss", sum)
	}
}
