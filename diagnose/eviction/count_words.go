package eviction

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// DescribeCount says how many evictions a group has had, since when, and whom they hit: "3 evictions since 13:01 UTC,
// all of consumer-1 on 10.0.0.3." It is empty after a single eviction, which the headline tells.
func DescribeCount(evictions diagnose.Evictions) string {
	if evictions.Count < 2 {
		return ""
	}

	return describeNumber(evictions) + describeWho(evictions) + "."
}

// DescribeSoFar is [DescribeCount], followed by what was seen since the group's last restart.
func DescribeSoFar(evictions diagnose.Evictions) string {
	restart := evictions.Restart
	if restart.At.IsZero() {
		return DescribeCount(evictions)
	}

	name := "the restart at " + say.Clock(restart.At)
	if restart.IsAnnounced {
		name = "your restart at " + say.Clock(restart.At)
	}

	var sentences []string
	if evictions.Count > 0 {
		sentences = append(sentences, describeNumber(evictions)+describeWho(evictions)+".")
	}

	switch {
	case restart.Relapses > 0 && restart.Relapses == evictions.Count:
		sentences = append(sentences, say.Fitting(evictions.Count, "It", "They")+" came after "+name+".")
	case restart.Relapses > 0:
		sentences = append(sentences, say.Count(restart.Relapses)+" of them came after "+name+".")
	case restart.IsCalm && restart.WithoutLeave > 0:
		sentences = append(sentences, describeSilentStop(restart, name), "No eviction since.")
	case restart.IsCalm:
		sentences = append(sentences, "No eviction since "+name+".")
	}

	if restart.IsCalm && restart.WaitedSeconds > 0 {
		waited := time.Duration(restart.WaitedSeconds) * time.Second
		sentences = append(sentences, "A rebalance after it waited "+say.Ago(waited)+".")
	}

	return strings.Join(sentences, " ")
}

func describeNumber(evictions diagnose.Evictions) string {
	number := say.Plural(evictions.Count, "eviction", "evictions")
	switch {
	case evictions.Class == diagnose.CrashLoop:
		number = say.Plural(evictions.Count, "crash", "crashes")
	case evictions.MayBeRestarts:
		number = say.Plural(evictions.Count, "restart or eviction", "restarts or evictions")
	}

	if evictions.AtLeast {
		number = "At least " + number
	}

	if evictions.Last.Sub(evictions.First) <= together {
		return number + " at " + say.Clock(evictions.First)
	}

	return number + " since " + say.Clock(evictions.First)
}

func describeWho(evictions diagnose.Evictions) string {
	if evictions.Consumer == "" || evictions.Count == 1 {
		return ""
	}

	return say.Fitting(evictions.Count-1, ", both of ", ", all of ") + NameConsumer(evictions.Consumer, evictions.Host)
}

// describeSilentStop explains why a restart shows in the broker's log as sessions that expired.
func describeSilentStop(restart diagnose.GroupRestart, name string) string {
	expired := say.Plural(restart.WithoutLeave, "session", "sessions") + " expired with " + name

	return expired + say.Fitting(restart.WithoutLeave, "; I don't count that as an eviction.", "; I don't count those as evictions.")
}

// NameConsumer returns a consumer's name, with its host if that is known.
func NameConsumer(consumer, host string) string {
	if host == "" {
		return consumer
	}

	return consumer + " on " + host
}
