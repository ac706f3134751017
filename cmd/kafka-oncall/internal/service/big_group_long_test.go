//go:build long

package service

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/testkit/scriptedkafka"
)

// clockedGroup follows the clock, so nothing has to run it.
type clockedGroup struct{ *scriptedkafka.BigGroup }

func (clockedGroup) Run(context.Context) {}

// Each loss leaves partitions unread for a few seconds, and a check may come just then.
func TestEvictionsThatAGroupAbsorbsWakeNobodyAtAnySize(t *testing.T) {
	for _, members := range []int{5, 50, 500} {
		for _, deniesOffsets := range []bool{false, true} {
			script := scriptedkafka.BigScript{
				Protocol: scriptedkafka.Classic, Members: members, PartitionsEach: 10, Trigger: scriptedkafka.PollTimeout,
				Rounds: 3, CalmBefore: 2 * time.Minute, CalmAfter: time.Minute, SameVictims: true, DeniesOffsets: deniesOffsets,
			}

			t.Run(fmt.Sprintf("%d/only samples=%t", members, deniesOffsets), func(t *testing.T) {
				synctest.Test(t, func(t *testing.T) { wantQuietLoopCard(t, script) })
			})
		}
	}
}

func wantQuietLoopCard(t *testing.T, script scriptedkafka.BigScript) {
	ch := serveScripted(t, clockedGroup{scriptedkafka.NewBigGroup(script, 9092, time.Now())}, 10*time.Second)
	time.Sleep(script.FindLoss(script.Rounds-1) + 30*time.Second)

	threads := ch.listThreads()
	if len(threads) != 1 || threads[0].mentions != 0 {
		t.Fatalf("want one thread and no mention: %v", threads)
	}

	card := threads[0].last
	if !strings.Contains(card, "keeps losing consumers: they probably exceeded max.poll.interval.ms") {
		t.Errorf("the card doesn't name the loop: %s", card)
	}
	if strings.Contains(card, "Nothing was committed for") || strings.Contains(card, "I see no commits") {
		t.Errorf("the card overlooks the members that commit: %s", card)
	}
}
