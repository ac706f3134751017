package synthetic

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// FallenWrites is the answer about a topic that got 50 records a second, and has got a tenth of that for a while.
// Yesterday it got a given rate at this time.
func FallenWrites(since time.Duration, yesterday float64) diagnose.Evidence {
	w := World(Stable(1))
	w.Target = nil
	e, flow := w.Evidence(), diagnose.TopicFlow{Topic: "orders"}
	for age := time.Hour; age >= 0; age -= time.Minute {
		flow.Ends = append(flow.Ends, diagnose.Sample{T: Ago(age), V: 50*(time.Hour-max(age, since)).Seconds() + 5*max(0, since-age).Seconds()})
	}
	for after := -time.Hour; after <= time.Hour; after += 5 * time.Minute {
		flow.DayBefore = append(flow.DayBefore, diagnose.Sample{T: Ago(24*time.Hour + since - after), V: 50*(time.Hour+min(0, after)).Seconds() + yesterday*max(0, after).Seconds()})
	}
	e.Target.Topic = "orders"
	e.Basics.Activity = diagnose.Activity{
		Writes:       diagnose.TopicWrites{Reading: Ok("kafka: ListOffsets"), Last: T0},
		FlowsReading: Ok("kafka: ListOffsets by time"), Flows: []diagnose.TopicFlow{flow},
		Partitions: []diagnose.WrittenPartition{{Partition: 0, Leader: 1, Last: T0}, {Partition: 1, Leader: 1, Last: T0}},
	}
	return e
}

func anomalyCases() []synthCase {
	class, not := string(diagnose.Anomaly), []diagnose.Class{diagnose.Anomaly}
	return []synthCase{
		{class, "writes-fell", "a topic's writes have been at a tenth for 7 min, unlike yesterday", "nine of ten producers have stopped", diagnose.Anomaly, diagnose.Likely, []diagnose.Class{diagnose.Quiet}, FallenWrites(7*time.Minute, 50)},
		{class, "near-evening", "the same fall came at this time yesterday", "the shop has closed", diagnose.Quiet, diagnose.Confirmed, not, FallenWrites(7*time.Minute, 5)},
		{class, "near-two-minutes", "the same fall, 2 min ago", "the producers are being deployed", diagnose.Quiet, diagnose.Confirmed, not, FallenWrites(2*time.Minute, 50)},
	}
}
