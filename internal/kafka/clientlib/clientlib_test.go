package clientlib_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/kafka/clientlib"
)

func TestEveryLibraryHasAWholeProfile(t *testing.T) {
	for _, library := range diagnose.Libraries() {
		profile := clientlib.Lookup(library)

		known := map[string]bool{
			"library":           profile.Library == library,
			"heartbeats":        profile.Heartbeats != clientlib.HeartbeatsUnknown,
			"rebalance timeout": profile.RebalanceTimeout != clientlib.RebalanceTimeoutUnknown,
			"poll timer":        profile.PollTimer != clientlib.PollTimerUnknown,
			"auto-commit":       profile.AutoCommit != clientlib.AutoCommitUnknown,
			"rejoin":            profile.Rejoin != clientlib.RejoinUnknown,
			"session line":      profile.Log.SessionTimeout.Words != "",
			"poll line":         profile.MayHavePollTimer() == (profile.Log.PollTimeout.Words != ""),
			"exported answer":   profile.MayHavePollTimer() == library.HasPollLimit(),
		}
		for field, isRight := range known {
			if !isRight {
				t.Errorf("%s: %s is missing or wrong", library, field)
			}
		}
	}
}

func TestAnUnknownLibraryMayDoAnything(t *testing.T) {
	for _, name := range []diagnose.Library{"", "rust-rdkafka"} {
		profile := clientlib.Lookup(name)

		allows := profile.MayHavePollTimer() && profile.HandlerCanBlockHeartbeats() && profile.MayAutoCommitDuringBatch()
		demands := profile.Constraints.SessionWithinPollLimit && profile.Constraints.JoinWithinRequestTimeout
		if profile.IsKnown() || !allows || !demands {
			t.Errorf("%q: %+v", name, profile)
		}
	}
}

func TestOnPollTimeout(t *testing.T) {
	cases := []struct {
		library diagnose.Library
		member  clientlib.Membership
		want    clientlib.PollTimer
	}{
		{diagnose.LibraryJava, clientlib.Membership{}, clientlib.PollTimerLeaves},
		{diagnose.LibraryJava, clientlib.Membership{KIP848: true}, clientlib.PollTimerLeaves},
		{diagnose.LibraryJava, clientlib.Membership{Static: true}, clientlib.PollTimerSilent},
		{diagnose.LibraryLibrdkafka, clientlib.Membership{}, clientlib.PollTimerLeaves},
		{diagnose.LibraryLibrdkafka, clientlib.Membership{KIP848: true}, clientlib.PollTimerSilent},
		{diagnose.LibrarySarama, clientlib.Membership{Static: true}, clientlib.PollTimerNone},
		{"", clientlib.Membership{}, clientlib.PollTimerUnknown},
	}

	for _, c := range cases {
		if got := clientlib.Lookup(c.library).OnPollTimeout(c.member); got != c.want {
			t.Errorf("%q %+v: got %d, want %d", c.library, c.member, got, c.want)
		}
	}
}

func TestRecognize(t *testing.T) {
	lines := map[string]diagnose.Library{
		"WARN [Consumer clientId=a, groupId=b] consumer poll timeout has expired": diagnose.LibraryJava,
		"%4|1.2|MAXPOLL|a#consumer-1| [thrd:main]: Application maximum poll":      diagnose.LibraryLibrdkafka,
		"[INFO] heartbeat errored; group: orders, err: UNKNOWN_MEMBER_ID":         diagnose.LibraryFranzGo,
		"consumergroup/session/a-1/4 heartbeat loop stopped":                      diagnose.LibrarySarama,
		"stopped heartbeat for group notices":                                     diagnose.LibraryKafkaGo,
		"WARNING kafka.coordinator.heartbeat: Consumer poll timeout has expired.": diagnose.LibraryKafkaPython,
		"aiokafka.errors.UnknownMemberIdError: [Error 25] UnknownMemberIdError":   diagnose.LibraryAiokafka,
		`{"level":"ERROR","logger":"kafkajs","message":"[Runner] The coord"}`:     diagnose.LibraryKafkaJS,
		"Member a has failed (kafka.coordinator.group.GroupCoordinator)":          "",
	}

	for line, want := range lines {
		if got := clientlib.Recognize(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}
