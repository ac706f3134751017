package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// Verdict is the score of one run.
type Verdict struct {
	Seed       uint64
	GroupHours float64
	// Stories is 1 for a story about fetch session caches, which has bars of its own.
	Stories int
	// Events counts harmless events and faults while the bot ran, and LookAlikes those that are one of a pair.
	Events     int
	LookAlikes map[Pair]int
	Paging     PagingCounts
	// Checks are in order of time.
	Checks []Check
}

// Check is one case of a bar. The bars on what must not happen at all have only the cases that failed.
type Check struct {
	Bar    Bar
	Failed bool
	// Groups is empty for a case about the brokers.
	Groups []string
	At     time.Duration
	// Pair is set where the bot took a harmless event for the fault that looks like it.
	Pair   Pair
	Detail string
	// Way and Kind are set in a story about fetch session caches: how the bot was asked, and what was amiss.
	Way  draw.Way
	Kind string
}

// hearing is one run before the judge.
type hearing struct {
	truth.Run
	threads    []*thread
	groups     map[string]*truth.Group
	episodes   map[string][]*episode
	lookAlikes map[string][]lookAlike
	mutes      []mute
	verdict    Verdict
}

func newHearing(run truth.Run, transcript []Message) *hearing {
	threads := readThreads(run, transcript)
	h := &hearing{
		Run: run, threads: threads, mutes: listMutes(run.Actions, threads),
		groups: map[string]*truth.Group{}, episodes: map[string][]*episode{}, lookAlikes: map[string][]lookAlike{},
		verdict: Verdict{Seed: run.Seed, GroupHours: float64(len(run.Groups)) * draw.Watched.Hours(), Events: len(run.BrokerEvents), LookAlikes: map[Pair]int{}},
	}
	for i := range run.Groups {
		g := &run.Groups[i]
		h.groups[g.Name], h.episodes[g.Name] = g, findEpisodes(g, run.BrokerEvents)
		for _, a := range findLookAlikes(g) {
			if !slices.ContainsFunc(h.episodes[g.Name], func(e *episode) bool { return e.Has(a.From) }) {
				h.lookAlikes[g.Name] = append(h.lookAlikes[g.Name], a)
				h.verdict.LookAlikes[a.pair]++
			}
		}
		for _, e := range g.Events {
			if isWatched(e) {
				h.verdict.Events++
			}
		}
	}
	return h
}

// Judge scores a transcript.
func Judge(run truth.Run, transcript []Message) Verdict {
	h := newHearing(run, transcript)
	for _, t := range h.threads {
		h.checkAlarms(t)
		h.checkCalm(t)
		h.checkSteps(t)
	}
	h.checkStatements(transcript)
	for _, g := range run.Groups {
		for _, e := range h.episodes[g.Name] {
			h.checkEpisode(e)
			h.checkSecondFaults(e)
		}
	}
	for _, e := range run.BrokerEvents {
		if e.Kind.IsFault() {
			h.checkBrokerOutage(e)
		}
	}
	h.checkPromises(transcript)
	h.checkPaging()
	h.checkFound(transcript)
	slices.SortStableFunc(h.verdict.Checks, func(a, b Check) int { return cmp.Compare(a.At, b.At) })
	return h.verdict
}

func (h *hearing) add(c Check) { h.verdict.Checks = append(h.verdict.Checks, c) }

// ListFailures returns the failed checks that somebody should read. Any one case may fail a bar that asks for a half.
func (v Verdict) ListFailures() []Check {
	return slices.DeleteFunc(slices.Clone(v.Checks), func(c Check) bool { return !c.Failed || c.Bar == StopsInTime || c.Bar == RightCauses })
}

func (c Check) String() string {
	text := fmt.Sprintf("%s %v %s: %s", formatClock(c.At), c.Groups, c.Bar.describeFailure(), c.Detail)
	if c.Pair != "" {
		text += fmt.Sprintf(" (look-alikes: %s)", c.Pair)
	}
	return text
}

// formatClock writes a time of the run as the cards do if it began at midnight.
func formatClock(at time.Duration) string { return time.Time{}.Add(at).Format(time.TimeOnly) }
