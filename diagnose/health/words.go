package health

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Words is a sign as a card tells it. Detail leaves out a group's commits and lag, which [MeasurePresent] has. Check
// is the observation that says most about its cause.
type Words struct{ Headline, Detail, Check string }

// Describe words a sign.
func Describe(subject string, sign diagnose.Sign, now time.Time) Words {
	const logs = "its consumers' logs"

	who := say.Upper(subject)
	span := say.Ago(now.Sub(sign.Since))
	since := say.Clock(sign.Since)
	records := say.Plural(sign.Records, "record", "records")

	where := "its partitions"
	if sign.Partition.Topic != "" {
		where = say.Some([]string{sign.Partition.Name()}, sign.Count)
	}

	if !sign.UnprovenSince.IsZero() {
		return describeUnproven(who, sign)
	}
	if sign.Expected != "" && sign.State == diagnose.HealthUnknown {
		return describeExpected(who, sign)
	}

	switch sign.Kind {
	case diagnose.SignStalled:
		if MayBeMarkers(sign) {
			return Words{
				Headline: who + " has a small lag that may be only transaction markers",
				Detail:   "Consumers never commit past markers, and nothing was written since.",
				Check:    "whether its offset moves with the next record",
			}
		}

		return Words{
			Headline: who + " has stopped committing on " + where,
			Detail:   describeSchedule("It usually commits every", sign),
			Check:    logs + " since " + since,
		}

	case diagnose.SignUnread:
		return Words{
			Headline: who + " has no consumer for " + where,
			Check:    "whether its consumers run, and how their logs end",
		}

	case diagnose.SignPaused:
		return Words{
			Headline: who + " is paused",
			Detail:   "Kafka Connect reports it as paused or stopped.",
			Check:    "whether it is meant to be paused, and else resume it through Connect's API",
		}

	case diagnose.SignDiverted:
		return Words{
			Headline: who + " keeps up, but its records seem to fail",
			Detail:   "In " + span + ", " + sign.Partition.Topic + " got " + records + ", nearly as many as its source or more.",
			Check:    "the exception in its consumers' logs, or in those records' headers",
		}

	case diagnose.SignBetweenRuns:
		if sign.Expected != "" && sign.Expected != diagnose.WaitUsual {
			return Words{Headline: who + " waits, as expected", Detail: "It has read nothing since " + since + "."}
		}

		schedule := describeSchedule("I expect pauses of up to", sign)

		return Words{
			Headline: who + " is between runs",
			Detail:   say.Join("Its last run ended at "+since+".", schedule),
		}

	case diagnose.SignAbandoned:
		return Words{
			Headline: who + " is not in use",
			Detail:   "It has no members, and no offset has moved for " + span + ".",
		}

	case diagnose.SignBehind:
		return describeBehind(who, sign)

	case diagnose.SignRewound:
		return Words{
			Headline: who + ": offsets were rewound on " + where,
			Detail:   "Since " + since + ", " + records + " in all get processed a second time. None is lost.",
			Check:    logs + " around " + since,
		}

	case diagnose.SignSkipped:
		return Words{
			Headline: who + ": offsets were moved ahead on " + where,
			Detail:   "At " + since + ", while it had no members, " + records + " were skipped unread.",
			Check:    "who reset its offsets",
		}

	case diagnose.SignDeleted:
		return Words{
			Headline: who + " lost unread records on " + where,
			Detail:   "Its committed offset is " + records + " below the log start offset.",
			Check:    logs + " for OFFSET_OUT_OF_RANGE",
		}

	case diagnose.SignExpiring:
		return Words{
			Headline: who + " is about to lose unread records on " + where,
			Detail:   "Retention can delete them at " + say.Clock(sign.Due) + ".",
			Check:    "the retention of topic " + sign.Partition.Topic,
		}

	case diagnose.SignChurn:
		detail := "That happened " + say.Count(sign.Count) + " times in " + span + "."

		headline, check := describeChurn(sign, logs)

		return Words{Headline: who + headline, Detail: detail, Check: check}

	case diagnose.SignRepeatedStalls:
		return Words{
			Headline: who + " stalls again and again",
			Detail:   "It has stopped committing " + say.Count(sign.Count) + " times since " + since + " while records waited.",
			Check:    logs + " and a thread dump during a stall",
		}

	case diagnose.SignTimedOut:
		return Words{
			Headline: who + " can't be checked: Kafka answers too slowly",
			Detail:   "My reads of its offsets timed out.",
			Check:    "the load of its coordinator and of its partitions' leaders",
		}

	case diagnose.SignUnsettled:
		return describeUnsettled(who, sign)

	case diagnose.SignMembersLost:
		return Words{
			Headline: who + " lost " + say.Plural(sign.Count, "consumer", "consumers"),
			Detail:   "The last one stopped committing and dropped out by " + since + ".",
			Check:    logs + " before " + since,
		}

	default:
		return describeBrokerSign(who, sign)
	}
}

// describeChurn returns the headline of churn after the group's name, and what to check.
func describeChurn(sign diagnose.Sign, logs string) (headline, check string) {
	switch {
	case sign.Pattern == diagnose.PatternRestarts:
		return " keeps rebalancing: its consumers keep restarting", "their liveness probes, and " + logs + " before each restart"
	case sign.Pattern == diagnose.PatternSwings:
		return " keeps rebalancing: it is scaled out and in, again and again", "its autoscaler"
	case sign.Pattern == diagnose.PatternGrowth:
		return " keeps rebalancing: one host keeps adding consumers", "whether that process closes its consumers"
	case sign.SameMembers:
		return " keeps rebalancing, although no member joins or leaves", logs + " before each rejoin"
	default:
		return " keeps rebalancing: members join and leave within seconds", "what starts these members: a health check, or a crash"
	}
}

func describeUnproven(who string, sign diagnose.Sign) Words {
	var unseen, mayBe string

	switch sign.Kind {
	case diagnose.SignUnread:
		unseen, mayBe = "work", "a job between two runs"
	case diagnose.SignBehind:
		unseen, mayBe = "keep up", "the reader of a delay topic"
	default:
		unseen, mayBe = "work", "a sink that commits rarely"
	}

	holding := "I mention nobody about it."
	if !sign.Due.IsZero() {
		holding = "I mention nobody about it before " + say.Clock(sign.Due) + "."
	}

	return Words{
		Headline: who + " has lag, and I haven't seen it " + unseen + " yet",
		Detail:   "I have watched it since " + say.Clock(sign.UnprovenSince) + ". It may be " + mayBe + ", so " + holding,
		Check:    "whether its consumers should be committing now",
	}
}

// DescribeUsualWait says how long a group was seen to let records wait. It begins with a space, and is empty without such
// a habit.
func DescribeUsualWait(g *diagnose.Group) string {
	state, _ := diagnose.LatestState(g)

	switch usualWait := g.Schedule; {
	case usualWait.DelaySeconds > 0:
		return " I have seen it hold each record for about " + say.Span(seconds(usualWait.DelaySeconds)) + "."
	case usualWait.RunPauseSeconds > usualWait.CommitPauseSeconds && len(state.Members) == 0:
		return " I expect pauses of up to " + say.Span(seconds(usualWait.RunPauseSeconds)) + "."
	case usualWait.CommitPauseSeconds > 0:
		return " I have seen it wait up to " + say.Span(seconds(usualWait.CommitPauseSeconds)) + " between commits."
	}

	return ""
}

// describeSchedule ends a sentence with a sign's usual pause. It is empty without such a pause.
func describeSchedule(beginning string, sign diagnose.Sign) string {
	if sign.UsualPauseSeconds == 0 {
		return ""
	}

	return beginning + " " + say.Span(seconds(sign.UsualPauseSeconds)) + "."
}

// MayBeMarkers says that a stall is unknown since its lag is small and doesn't grow.
func MayBeMarkers(sign diagnose.Sign) bool {
	isUnknownStall := sign.Kind == diagnose.SignStalled && sign.State == diagnose.HealthUnknown && sign.Due.IsZero()
	isSmall := sign.Records <= int64(timeline.FewMarkers*sign.Count)

	return isUnknownStall && isSmall && sign.PerMinute == 0
}

func describeBehind(who string, sign diagnose.Sign) Words {
	words := Words{Headline: who + " has a backlog", Check: "its consumers' processing time per record"}

	switch {
	case sign.State == diagnose.Recovering, sign.QueuedCount > 0:
		words.Headline = who + " is catching up"
	case sign.BehindSeconds == 0:
	case sign.State == diagnose.HealthUnknown && sign.Due.IsZero():
		words.Detail = "The lag is steady, as on a delay or retry topic. If that is intended, give the group a `max_lag`."
	case sign.PerMinute >= 1:
		words.Headline = who + " is falling behind"
	}

	if sign.PerMinute < 0 && !sign.Due.IsZero() {
		words.Detail = "It should have caught up at about " + say.Clock(sign.Due) + "."
	}

	return words
}

func describeBrokerSign(who string, sign diagnose.Sign) Words {
	const log = "the brokers' server.log"

	partitions := say.Plural(sign.Count, "partition", "partitions")

	switch sign.Kind {
	case diagnose.SignRequestErrors:
		return Words{
			Headline: fmt.Sprintf("%s rejects %s requests with %s", who, sign.Request, sign.Error),
			Detail:   fmt.Sprintf("%s so far, %.3g a minute.", say.Count(sign.Count), sign.PerMinute),
			Check:    "which client logs " + sign.Error,
		}

	case diagnose.SignCutOff:
		return describeCutOff(who, sign)

	case diagnose.SignSlow:
		return Words{
			Headline: who + " is slow",
			Detail:   "Writes to its partitions may time out.",
			Check:    "its CPU, garbage collection and disk",
		}

	case diagnose.SignLeaderless:
		return Words{
			Headline: who + ": no leader for " + partitions,
			Detail:   "They can't be read or written.",
			Check:    log,
		}

	case diagnose.SignUnderReplicated:
		return Words{
			Headline: who + ": " + partitions + " under-replicated",
			Detail:   "Replicas have left the ISR.",
			Check:    log,
		}

	case diagnose.SignNoCoordinator:
		return Words{
			Headline: who + ": a group coordinator is unavailable",
			Detail:   "Its groups can't commit or rebalance.",
			Check:    log,
		}

	case diagnose.SignNoController:
		return Words{
			Headline: who + " has no active controller",
			Detail:   "No partition can get a new leader.",
			Check:    "the controllers' logs",
		}

	case diagnose.SignDisk:
		return Words{
			Headline: who + ": a log directory has failed or is filling up",
			Detail:   "A broker stops when it can't write.",
			Check:    "the free space in log.dirs",
		}

	default:
		return Words{
			Headline: who + " doesn't answer",
			Detail:   "Its clients may not get through either.",
			Check:    log,
		}
	}
}

func describeCutOff(who string, sign diagnose.Sign) Words {
	words := Words{
		Headline: "I can't reach " + say.Lower(who),
		Check:    "the route from my host to that broker",
	}

	if sign.Due.IsZero() {
		words.Headline += ", others can"
		words.Detail = "Consumers go on reading from it. " +
			"Until I get through, I can't see its groups, or the lag of its partitions."

		return words
	}

	words.Detail = "Consumers still commit its records, but may have fetched them earlier. " +
		"If it is down, the cluster reports that within a minute."

	return words
}

func describeUnsettled(who string, sign diagnose.Sign) Words {
	if sign.Since.IsZero() {
		return Words{
			Headline: who + ": a consumer has just left",
			Detail:   "It may have been restarted or evicted.",
			Check:    "whether a consumer on a new host takes its place",
		}
	}

	return Words{
		Headline: who + " is rebalancing",
		Detail:   "The rebalance has been waiting since " + say.Clock(sign.Since) + ".",
		Check:    "whether the rebalance ends with all of its consumers",
	}
}
