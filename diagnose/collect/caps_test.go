package collect

import (
	"slices"
	"strconv"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

func TestTopicAlertJudgesOrCountsEveryReader(t *testing.T) {
	for readers, wantUnjudged := range map[int]int{11: 0, maxReported + 3: 3} {
		groups := map[string]*sweep.Group{}
		for n := range readers {
			groups[strconv.Itoa(n)] = &sweep.Group{Commits: []sweep.Commit{{TopicPartition: diagnose.TopicPartition{Topic: "orders"}}}}
		}

		alert := diagnose.Request{Target: diagnose.Target{Topic: "orders"}, Trigger: &diagnose.Trigger{}}
		c := collection{q: question{Request: alert}, sweep: sweepResult{Sweep: &sweep.Sweep{Groups: groups}}}

		if judged := len(c.choose().ids); judged != readers-wantUnjudged || c.survey.Unjudged != wantUnjudged {
			t.Errorf("of %d readers, %d are judged and %d counted", readers, judged, c.survey.Unjudged)
		}
	}
}

func TestLossesAfterACutAreALowerBound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		evidence := collectBigGroup(t, scriptedkafka.BigScript{
			Protocol: scriptedkafka.Classic, Members: 40, PartitionsEach: 1, Trigger: scriptedkafka.PollTimeout,
			Rounds: 1, CalmBefore: 12 * time.Minute, CalmAfter: time.Minute,
		})

		for _, isCut := range []bool{false, true} {
			if history := &evidence.Groups[0].History; isCut {
				history.RecordsCut = true
				history.Status = diagnose.StatusPartial
			}

			d := rules.Classify(evidence, diagnose.DefaultLimits())
			saysAtLeast := strings.Contains(d.Primary().Headline, "at least 2 consumers")
			namesGap := slices.ContainsFunc(d.BlindSpots, func(spot diagnose.BlindSpot) bool { return spot.Reading == "offsets_topic" })

			if saysAtLeast != isCut || namesGap != isCut {
				t.Errorf("cut = %t: %s; blind spots %+v", isCut, d.Primary().Headline, d.BlindSpots)
			}
		}
	})
}
