//go:build long

package service

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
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

	// The script's poll limit is no default, so samples alone don't tell it from a long session.
	want := "keeps losing consumers: they probably exceeded max.poll.interval.ms"
	if script.DeniesOffsets {
		want = "keeps losing consumers; I can't tell why"
	}

	card := threads[0].last
	if !strings.Contains(card, want) {
		t.Errorf("the card doesn't name the loop: %s", card)
	}
	if strings.Contains(card, "No commit since") {
		t.Errorf("the card overlooks the members that commit: %s", card)
	}
}

// overloadedChecks lets each check of an incident run out of time.
type overloadedChecks struct{ *Clusters }

func (overloadedChecks) Collect(ctx context.Context, _ diagnose.Request) (diagnose.Evidence, error) {
	<-ctx.Done()
	return diagnose.Evidence{}, ctx.Err()
}

func TestLongDiagnosisOfTheScannerMakesTheFirstCard(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		script := scriptedkafka.BigScript{
			Protocol: scriptedkafka.Classic, Members: 5, PartitionsEach: 2, Trigger: scriptedkafka.PollTimeout,
			Rounds: 1, CalmBefore: 2 * time.Minute, CalmAfter: 5 * time.Minute,
		}
		kafka := clockedGroup{scriptedkafka.NewBigGroup(script, 9092, time.Now())}

		ch := &channel{}
		serveInMemory(t, loadScriptedConfig(t, 10*time.Second), kafka, func(d *bot.Deps) {
			clusters := d.Collector.(*Clusters)
			prod := clusters.byName["prod"]
			prod.scanner.collect = func(ctx context.Context, request diagnose.Request) diagnose.Evidence {
				time.Sleep(2 * diagnosisBudget)
				return prod.runner.Collect(ctx, request)
			}

			d.Poster = ch
			d.Collector = overloadedChecks{clusters}
		})
		time.Sleep(script.FindLoss(0) + 90*time.Second)

		if threads := ch.listThreads(); len(threads) != 1 || !strings.Contains(threads[0].first, "max.poll.interval.ms") {
			t.Errorf("want a card that names the trigger at once: %v", threads)
		}
	})
}
