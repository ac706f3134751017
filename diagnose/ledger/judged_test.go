package ledger

import (
	"fmt"
	"slices"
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
		if sum := SumUp(judged); len(judged) > mostSingle || sum.Times != times || sum.Host != "a" || !sum.First.Equal(at(0)) {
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

// depart is a check's word on one member that went in a minute.
func depart(member string, kind diagnose.DepartureKind, minute int) diagnose.EarlierLoss {
	class := diagnose.PollInterval
	if kind != diagnose.DepartureEvicted {
		class = diagnose.RollingDeploy
	}

	return diagnose.EarlierLoss{Member: member, Kind: kind, Class: class, Times: 1, First: at(minute), Last: at(minute)}
}

func TestEachMemberHasOneEntryThatALaterCheckMayRetract(t *testing.T) {
	together := []diagnose.EarlierLoss{depart("a", diagnose.DepartureEvicted, 0), depart("b", diagnose.DepartureEvicted, 0)}
	retracted := depart("b", diagnose.DepartureRestarted, 0)

	known := AddLosses(AddLosses(nil, together), together)
	known = AddLosses(known, []diagnose.EarlierLoss{retracted})

	if len(known) != 2 || known[0] != together[0] || known[1] != retracted {
		t.Errorf("got %+v, want a evicted and b restarted", known)
	}
}

func TestMembersReplaceTheEntryThatAnEarlierReleaseMadeOfThem(t *testing.T) {
	former := judge(diagnose.PollInterval, "", 0).Judged
	members := []diagnose.EarlierLoss{depart("a", diagnose.DepartureEvicted, 0), depart("b", diagnose.DepartureEvicted, 0)}

	if got := AddLosses(former, members); !slices.Equal(got, members) {
		t.Errorf("got %+v, want only the two members", got)
	}
}

func TestABigGroupKeepsItsCountsInFewEntries(t *testing.T) {
	const members = 500

	var evicted, restarted []diagnose.EarlierLoss
	for n := range members {
		evicted = append(evicted, depart(fmt.Sprint("old-", n), diagnose.DepartureEvicted, 0))
		restarted = append(restarted, depart(fmt.Sprint("new-", n), diagnose.DepartureRestarted, 5))
	}

	var known []diagnose.EarlierLoss
	for _, check := range [][]diagnose.EarlierLoss{evicted, evicted, restarted, restarted} {
		known = shorten(AddLosses(known, check))
	}

	counts := map[diagnose.DepartureKind]int{}
	for _, entry := range known {
		counts[entry.Kind] += entry.Times
	}

	if len(known) > mostSingle+2 || counts[diagnose.DepartureEvicted] != members || counts[diagnose.DepartureRestarted] != members {
		t.Errorf("%d entries count %v", len(known), counts)
	}
}
