package health

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Words is a sign as a card tells it. Check is the observation that says most about its cause.
type Words struct{ Headline, Detail, Check string }

// Describe words a sign.
func Describe(subject string, s diagnose.Sign, now time.Time) Words {
	who := say.Upper(subject)
	span := say.Ago(now.Sub(s.Since))
	since := say.Clock(s.Since)
	lag := describeLag(s)
	records := say.Plural(s.Records, "record", "records")
	where := "its partitions"

	if s.Partition.Topic != "" {
		where = say.Some([]string{s.Partition.Name()}, s.Count)
	}

	habit := func(words string) string {
		if s.HabitSeconds == 0 {
			return ""
		}
		return words + " " + say.Span(time.Duration(s.HabitSeconds)*time.Second) + ". "
	}

	const logs = "its consumers' logs"
	switch s.Kind {
	case diagnose.SignStalled:
		if MayBeMarkers(s) {
			return Words{who + " has a small lag that may be only transaction markers", lag + " Consumers never commit past markers, and nothing was written since.", "whether its offset moves with the next record"}
		}
		return Words{who + " has committed nothing on " + where + " for " + span, habit("It usually commits every") + lag, logs + " since " + since}
	case diagnose.SignUnread:
		return Words{who + " has no consumer for " + where, lag, "whether its consumers run, and how their logs end"}
	case diagnose.SignPaused:
		return Words{who + " is paused", "Kafka Connect reports it as paused or stopped. " + lag, "whether it is meant to be paused, and else resume it through Connect's API"}
	case diagnose.SignDiverted:
		return Words{who + " keeps up, but its records seem to fail", "In " + span + ", " + s.Partition.Topic + " got " + records + ", nearly as many as its source or more.", "the exception in its consumers' logs, or in those records' headers"}
	case diagnose.SignBetweenRuns:
		return Words{Headline: who + " is between runs", Detail: "Its last run ended at " + since + ". " + habit("I expect pauses of up to") + "Lag is " + say.Count(s.Lag()) + "."}
	case diagnose.SignAbandoned:
		return Words{Headline: who + " is not in use", Detail: "It has no members, and no offset has moved for " + span + ". " + lag}
	case diagnose.SignBehind:
		return describeBehind(who, s)
	case diagnose.SignRewound:
		return Words{who + ": offsets were rewound on " + where, "Since " + since + ", " + records + " in all get processed a second time. None is lost.", logs + " around " + since}
	case diagnose.SignSkipped:
		return Words{who + ": offsets were moved ahead on " + where, "At " + since + ", while it had no members, " + records + " were skipped unread.", "who reset its offsets"}
	case diagnose.SignDeleted:
		return Words{who + " lost unread records on " + where, "Its committed offset is " + records + " below the log start offset.", logs + " for OFFSET_OUT_OF_RANGE"}
	case diagnose.SignExpiring:
		return Words{who + " is about to lose unread records on " + where, lag + " Retention can delete them at " + say.Clock(s.Due) + ".", "the retention of topic " + s.Partition.Topic}
	case diagnose.SignChurn:
		if lag = " " + lag; s.Records == 0 { // none, or not read
			lag = ""
		}
		return Words{who + " keeps rebalancing: members join and leave within seconds", "That happened " + say.Count(s.Count) + " times in " + span + "." + lag, "what starts these members: a health check, or a crash"}
	case diagnose.SignRepeatedStalls:
		return Words{who + " stalls again and again", "It has stopped committing " + say.Count(s.Count) + " times since " + since + " while records waited.", logs + " and a thread dump during a stall"}
	case diagnose.SignTimedOut:
		return Words{who + " can't be checked: Kafka answers too slowly", "My reads of its offsets timed out.", "the load of its coordinator and of its partitions' leaders"}
	case diagnose.SignMembersLost:
		return Words{who + " lost " + say.Plural(s.Count, "consumer", "consumers"), "The last one stopped committing and dropped out by " + since + ".", logs + " before " + since}
	default:
		return describeBrokerSign(who, s)
	}
}

// MayBeMarkers says that a stall is unknown since its lag is small and doesn't grow.
func MayBeMarkers(s diagnose.Sign) bool {
	return s.Kind == diagnose.SignStalled && s.State == diagnose.HealthUnknown && s.Due.IsZero() && s.PerMinute == 0 && s.Records <= int64(timeline.FewMarkers*s.Count)
}

func describeLag(s diagnose.Sign) string {
	lag := "Lag is " + say.Count(s.Lag())
	switch {
	case s.PerMinute >= 1:
		lag += " and growing"
	case s.PerMinute <= -1:
		lag += " and shrinking"
	}

	return lag + "."
}

// FormatLag words a group's lag as records and as time, as in "1,918 (oldest record: 25 s)".
func FormatLag(t *timeline.Timeline) (words string, known bool) {
	lag, known := t.CountLag()
	if !known {
		return "", false
	}

	if words = say.Count(lag); lag > 0 && slices.ContainsFunc(t.Partitions, func(p timeline.Partition) bool { return p.End < 0 }) {
		words = "at least " + words
	}
	if age := t.MeasureWait(); age > 0 {
		words += " (oldest record: " + say.Span(age) + ")"
	}

	return words, true
}

// DescribeGrowth says where a growing lag leads. It begins with a space, and is empty where that is nowhere, or unknown.
func DescribeGrowth(g *diagnose.Group, h diagnose.Health) string {
	if left := FindOutlook(g, h).UrgentIn; left > 0 {
		return " In " + say.Ago(left) + " it will be an hour behind."
	}
	return ""
}

func describeBehind(who string, s diagnose.Sign) Words {
	w := Words{who + " is " + say.Ago(time.Duration(s.BehindSeconds)*time.Second) + " behind", describeLag(s), "its consumers' processing time per record"}
	switch {
	case s.State == diagnose.Recovering:
		w.Headline = who + " is catching up"
	case s.BehindSeconds == 0:
		w.Headline = who + " has a backlog"
	case s.State == diagnose.HealthUnknown && s.Due.IsZero():
		w.Detail += " It is steady, as on a delay or retry topic. If that is intended, give the group a `max_lag`."
	case s.PerMinute >= 1:
		w.Headline = who + " is falling behind, with " + say.Ago(time.Duration(s.BehindSeconds)*time.Second) + " of backlog"
	}

	if s.PerMinute < 0 && !s.Due.IsZero() {
		w.Detail += " It should have caught up at about " + say.Clock(s.Due) + "."
	}

	return w
}

func describeBrokerSign(who string, s diagnose.Sign) Words {
	const log = "the brokers' server.log"
	partitions := say.Plural(s.Count, "partition", "partitions")
	switch s.Kind {
	case diagnose.SignRequestErrors:
		return Words{fmt.Sprintf("%s rejects %s requests with %s", who, s.Request, s.Error), fmt.Sprintf("%s so far, %.3g a minute.", say.Count(s.Count), s.PerMinute), "which client logs " + s.Error}
	case diagnose.SignCutOff:
		return describeCutOff(who, s)
	case diagnose.SignSlow:
		return Words{who + " is slow", "Writes to its partitions may time out.", "its CPU, garbage collection and disk"}
	case diagnose.SignLeaderless:
		return Words{who + ": no leader for " + partitions, "They can't be read or written.", log}
	case diagnose.SignUnderReplicated:
		return Words{who + ": " + partitions + " under-replicated", "Replicas have left the ISR.", log}
	case diagnose.SignNoCoordinator:
		return Words{who + ": a group coordinator is unavailable", "Its groups can't commit or rebalance.", log}
	case diagnose.SignNoController:
		return Words{who + " has no active controller", "No partition can get a new leader.", "the controllers' logs"}
	case diagnose.SignDisk:
		return Words{who + ": a log directory has failed or is filling up", "A broker stops when it can't write.", "the free space in log.dirs"}
	default:
		return Words{who + " doesn't answer", "Its clients may not get through either.", log}
	}
}

func describeCutOff(who string, s diagnose.Sign) Words {
	words := Words{
		Headline: "I can't reach " + say.Lower(who),
		Check:    "the route from my host to that broker",
	}

	if s.Due.IsZero() {
		words.Headline += ", others can"
		words.Detail = "Consumers go on reading from it. " +
			"Until I get through, I can't see its groups, or the lag of its partitions."
		return words
	}

	words.Detail = "Consumers still commit its records, but may have fetched them earlier. " +
		"If it is down, the cluster reports that within a minute."

	return words
}
