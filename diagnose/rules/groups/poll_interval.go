package groups

import (
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// A client that does not poll in time leaves the group by itself.
var pollInterval = way{
	Rule: diagnose.Rule{
		Class: diagnose.PollInterval,
		Needs: []diagnose.Need{diagnose.NeedOffsets},
		Corroboration: []string{
			"LeaveGroup requests at the coordinator, with no other group that lost members",
			"last-poll-seconds-ago or time-between-poll-max of the client reached max.poll.interval.ms",
			"the member came back",
		},
		Source:   "KIP-62; Java ConsumerCoordinator.maybeLeaveGroup; measured: drop 14.0 s after the last commit for 12 s (2.0 s of it the others' rejoin), no error 25 on classic groups",
		Explains: []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup},
		Provides: lossSpecs(),
	},
	returns: true, otherwise: "how long it hadn't polled isn't visible",
	cause: slowBatch,
	told:  pollTold,
	missing: func(l *loss) []string {
		out := leaveUnseen(l)
		if l.rebalance() == defaultRebalance && l.overslept() != diagnose.Yes {
			out = append(out, "whether its client has a poll limit at all: 60 s is also the fixed rebalance timeout of franz-go, Sarama and Connect")
		}
		if lib, _ := l.library(); lib == "" && l.sil.known && l.sil.hi < l.rebalance()-pollSlack {
			out = append(out, "its client library: only librdkafka commits after its last poll")
		}
		return append(out, returnUnseen(l)...)
	},
}

func slowBatch(l *loss, n int) string {
	took := "too long"
	if l.rebalance() > 0 {
		took = "over " + say.Ago(l.rebalance())
	}
	return say.Fitting(n, "one batch", "batches") + " took " + took
}

func pollTold(l *loss) string {
	line := "Consumer poll timeout has expired"
	if lib, _ := l.library(); lib == diagnose.LibraryLibrdkafka {
		line = "Application maximum poll interval"
	}
	return fmt.Sprintf("Whether client %s logs “%s”.", l.m.ClientID, line)
}

// defaultRebalance is the rebalance timeout of franz-go, Sarama and Connect.
const defaultRebalance = 60 * time.Second

func leaveUnseen(l *loss) []string {
	if l.leave.answer != diagnose.Unknown || l.leave.why == "" {
		return nil
	}
	return []string{"whether it sent a LeaveGroup request: " + l.leave.why}
}

func returnUnseen(l *loss) []string {
	if l.back != nil {
		return nil
	}
	return []string{"its return"}
}

// pollSlack covers the time between a poll and the commit that it sends.
const pollSlack = 500 * time.Millisecond

// tooSoonForPoll says that it was dropped sooner than its poll limit allows.
func (l *loss) tooSoonForPoll() bool {
	return l.sil.known && l.rebalance() > 0 && l.sil.hi < l.rebalance()-l.commitAfterPoll()
}

// commitAfterPoll is how long after its last poll a member may still have committed. Java
// commits inside poll; librdkafka's timer commits once more, up to an interval later.
func (l *loss) commitAfterPoll() time.Duration {
	if !l.mayBeLibrdkafka() {
		return pollSlack
	}
	const autoCommit = 5 * time.Second
	return pollSlack + min(l.sil.rhythm, autoCommit)
}

// noPollLimit recognises clients that never leave because of slow processing. The
// 60 s rebalance timeout that they share does not tell: it may be a Java client's.
func (l *loss) noPollLimit() bool {
	lib, _ := l.library()
	return !lib.HasPollLimit()
}
