//go:build long

package service

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// A Java consumer works off all that it has fetched of one partition before it turns to the next. With a backlog, its
// other partitions commit nothing for minutes.

// forEachRight runs a test for a bot that may read __consumer_offsets, and for one that may only describe.
func forEachRight(t *testing.T, test func(t *testing.T, by opener, isDescribeOnly bool)) {
	sample.NeedsAll(t)

	for name, isDescribeOnly := range map[string]bool{"Describe": true, "Read": false} {
		t.Run(name, func(t *testing.T) {
			forEachOpener(t, func(t *testing.T, by opener) { test(t, by, isDescribeOnly) })
		})
	}
}

// newSlowReaders returns two consumers with two partitions each, which get a record a second and take 800 ms for one.
func newSlowReaders(batch int, isDescribeOnly bool, events ...draw.Event) draw.Scenario {
	scenario := newTroubledGroup(events...)
	scenario.HidesOffsetsTopic = isDescribeOnly

	group := &scenario.Groups[0]
	group.Client = draw.Java
	group.Order = draw.OneAfterAnother
	group.Commits = draw.AfterEachBatch
	group.Traffic.Rate = 1
	group.Work = 800 * time.Millisecond
	group.Batch = batch

	return scenario
}

func writeAtOnce(records float64) draw.Event {
	return draw.Event{Kind: draw.Backlog, At: time.Second, Lasts: time.Second, Rate: records}
}

// listMentions returns when on-call was mentioned, counted from troubleAt.
func listMentions(messages []judge.Message) (times []time.Duration) {
	for _, message := range messages {
		if message.Mentions {
			times = append(times, message.At-troubleAt)
		}
	}

	return times
}

func TestAFixIsNoOutageWhilePartitionsWaitForTheirTurn(t *testing.T) {
	const (
		fixedAt     = 12 * minute
		catchesUpAt = fixedAt + 3*minute
	)

	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		// A batch of 500 takes 400 s, which is over max.poll.interval.ms.
		scenario := newSlowReaders(500, isDescribeOnly,
			writeAtOnce(2200),
			draw.Event{Kind: draw.SmallerBatches, At: fixedAt, Count: 10},
			draw.Event{Kind: draw.StopAndStart, At: fixedAt, Lasts: 40 * time.Second},
		)

		_, messages := simulate(t, scenario, by)
		threads := sortIntoThreads(t, messages, troubleAt)
		wantThreads(t, threads, 1)

		if mentions := listMentions(messages); len(mentions) != 1 || mentions[0] > fixedAt {
			t.Errorf("on-call was mentioned after %v, want once, before the fix", mentions)
		}

		thread := threads[0]
		thread.wantCard(catchesUpAt, fixedAt+10*minute, "🟠", "is catching up", scenario.Groups[0].Topic+"-1")
		thread.wantNever(catchesUpAt, "🔴", "commits nothing", "hasn't committed", "stopped committing", "No commit since", "growing")
		thread.wantCard(50*minute, 55*minute, "🟢")
	})
}

// newLongCatchUp returns a group that needs two hours for its backlog, and 7 minutes for one fetch of a partition.
func newLongCatchUp(isDescribeOnly bool, faults ...draw.Event) draw.Scenario {
	scenario := newSlowReaders(10, isDescribeOnly, append(faults, writeAtOnce(43_200))...)
	scenario.Groups[0].Traffic.Rate = 4
	scenario.Groups[0].Work = 200 * time.Millisecond

	return scenario
}

func TestALongCatchUpWakesNobody(t *testing.T) {
	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		_, messages := simulate(t, newLongCatchUp(isDescribeOnly), by)
		sortIntoThreads(t, messages, troubleAt) // prints them if the test fails

		if mentions := listMentions(messages); len(mentions) > 0 {
			t.Errorf("on-call was mentioned after %v", mentions)
		}
	})
}

func TestABlockedPartitionIsAnOutageBesideALongCatchUp(t *testing.T) {
	// The watcher, an alert rule and a check each take a moment.
	const calledBy = timeline.LongestQueue + 3*minute

	forEachRight(t, func(t *testing.T, by opener, isDescribeOnly bool) {
		scenario := newLongCatchUp(isDescribeOnly, draw.Event{Kind: draw.PartitionBlocked, Lasts: forGood})

		run, messages := simulate(t, scenario, by)
		threads := sortIntoThreads(t, messages, troubleAt)
		wantThreads(t, threads, 1)
		threads[0].wantCard(calledBy, 40*minute, "🔴", scenario.Groups[0].Topic+"-0")

		if mentions := listMentions(messages); len(mentions) == 0 || mentions[0] > calledBy {
			t.Errorf("on-call was mentioned after %v, want within %s", mentions, calledBy)
		}

		isLastingPage := func(alert truth.Alert) bool {
			isPage := alert.Labels["alertname"] == "KafkaIncident" && alert.Labels["severity"] == "critical"
			return isPage && alert.From <= troubleAt+calledBy && alert.To >= troubleAt+40*minute
		}
		if !slices.ContainsFunc(run.Paging.Alerts, isLastingPage) {
			t.Errorf("the pager got %v, want a page within %s that stays", run.Paging.Alerts, calledBy)
		}
	})
}

// The group needs two minutes for the burst that comes every ten, and the bot learns that wait. A deploy then delays one
// burst for just over four minutes, and a consumer hangs before the next.
func TestALearnedWaitAfterBurstsNeitherBringsNorHidesAMention(t *testing.T) {
	sample.SkipLong(t)

	const outageAt = 87 * minute

	_, messages := simulate(t, draw.New(77103).Keep("pricing06"), byWatcher)

	mentions := listMentions(messages)
	if len(mentions) == 0 {
		t.Fatal("on-call wasn't mentioned")
	}
	if after := troubleAt + mentions[0] - outageAt; after < 0 || after > timeline.OutageWait+30*time.Second {
		t.Errorf("on-call was first mentioned %s after the outage began", after)
	}
}

// The lag of each of these groups falls for a while in its outage.
func TestAFallingLagAloneCalmsNoCard(t *testing.T) {
	for name, c := range map[string]pastMiss{
		"a blocked partition beside rare commits": {30201, "audit07", judge.CalmInOutage},
		"a trickle is read between two dumps":     {30203, "ledger03", judge.CalmInOutage},
	} {
		t.Run(name, func(t *testing.T) {
			scenario := draw.New(c.seed).WithResponders()
			scenario.HidesOffsetsTopic = true

			wantBarMet(t, scenario, c.group, c.bar)
		})
	}
}
