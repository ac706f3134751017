//go:build long

package service

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

const (
	chosenPollLimit = 10 * time.Minute
	// commonStopShown is the stall timeout, and the time that the bot may take after it.
	commonStopShown = patience + 90*time.Second
)

// watchBusyGroups serves 13 groups with a poll limit, until the server has settled.
func watchBusyGroups(t *testing.T, pollLimit time.Duration) (*channel, []*scriptedkafka.Group) {
	t.Helper()

	kafka := newCluster()
	var groups []*scriptedkafka.Group

	for i := range 13 {
		kafka.CreateTopic(topicOf(i), 2, 10)
		group := kafka.AddGroup("app-"+topicOf(i), topicOf(i), 2, 20, time.Now())
		group.SetPollLimit(pollLimit)
		groups = append(groups, group)
	}

	ch := serveScripted(t, kafka, 10*time.Second)
	time.Sleep(settled)

	return ch, groups
}

func hangMembers(groups []*scriptedkafka.Group, members int) {
	for _, group := range groups {
		group.Hang(members)
	}
}

func (c *channel) wantMentions(t *testing.T, when string, want int) {
	t.Helper()

	mentions := 0
	for _, th := range c.listThreads() {
		mentions += th.mentions
	}

	if mentions != want {
		t.Fatalf("%d mentions %s, want %d: %v", mentions, when, want, c.listThreads())
	}
}

func TestAPollLimitExcusesNoGroupsThatStopTogether(t *testing.T) {
	for _, limit := range []time.Duration{5 * time.Minute, chosenPollLimit} {
		for _, phase := range []time.Duration{0, 40 * time.Second} {
			t.Run(limit.String()+" "+phase.String(), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) {
					ch, groups := watchBusyGroups(t, limit)
					time.Sleep(phase)

					hangMembers(groups, 2)
					time.Sleep(commonStopShown)
					if th := ch.wantThread(t, 1, "13 groups", "Act now"); th.mentions != 1 {
						t.Errorf("want one mention: %v", th)
					}

					hangMembers(groups[1:], 0)
					time.Sleep(4 * time.Minute)
					ch.wantThread(t, 1, groups[0].ID, "Act now")
				})
			})
		}
	}
}

func TestAPollLimitExcusesAGroupThatStopsAlone(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ch, groups := watchBusyGroups(t, chosenPollLimit)

		groups[0].Hang(2)
		time.Sleep(4*time.Minute + 30*time.Second)
		ch.wantQuiet(t)
	})
}

func TestAPollLimitExcusesGroupsThatHavePausedTogetherBefore(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ch, groups := watchBusyGroups(t, chosenPollLimit)

		for range 2 {
			hangMembers(groups, 2)
			time.Sleep(4 * time.Minute)
			hangMembers(groups, 0)
			time.Sleep(36 * time.Minute)
			ch.wantMentions(t, "after a pause", 1)
		}

		hangMembers(groups, 2)
		time.Sleep(chosenPollLimit + 90*time.Second)
		ch.wantMentions(t, "once the limit is over", 2)
	})
}

func TestAStopThatTookARestartExcusesNoLaterOne(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ch, groups := watchBusyGroups(t, chosenPollLimit)

		hangMembers(groups, 2)
		time.Sleep(4 * time.Minute)
		for _, group := range groups {
			group.Leave(2)
			group.Join(2)
		}

		time.Sleep(36 * time.Minute)
		hangMembers(groups, 2)
		time.Sleep(commonStopShown)
		ch.wantMentions(t, "after the second stop", 2)
	})
}
