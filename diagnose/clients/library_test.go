package clients_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

func TestEveryLibraryHasAWholeProfile(t *testing.T) {
	for _, library := range diagnose.Libraries() {
		profile := clients.ProfileOf(library)

		known := map[string]bool{
			"library":           profile.Library == library,
			"heartbeats":        profile.Heartbeats != clients.HeartbeatsUnknown,
			"rebalance timeout": profile.RebalanceTimeout != clients.RebalanceTimeoutUnknown,
			"poll timer":        profile.PollTimer != clients.PollTimerUnknown,
			"auto-commit":       profile.AutoCommit != clients.AutoCommitUnknown,
			"rejoin":            profile.Rejoin != clients.RejoinUnknown,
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
		profile := clients.ProfileOf(name)

		allows := profile.MayHavePollTimer() && profile.HandlerCanBlockHeartbeats()
		demands := profile.Constraints.SessionWithinPollLimit && profile.Constraints.JoinWithinRequestTimeout
		if profile.IsKnown() || !allows || !demands {
			t.Errorf("%q: %+v", name, profile)
		}
	}
}

func TestOnPollTimeout(t *testing.T) {
	cases := []struct {
		library diagnose.Library
		member  clients.Membership
		want    clients.PollTimer
	}{
		{diagnose.LibraryJava, clients.Membership{}, clients.PollTimerLeaves},
		{diagnose.LibraryJava, clients.Membership{KIP848: true}, clients.PollTimerLeaves},
		{diagnose.LibraryJava, clients.Membership{Static: true}, clients.PollTimerSilent},
		{diagnose.LibraryLibrdkafka, clients.Membership{}, clients.PollTimerLeaves},
		{diagnose.LibraryLibrdkafka, clients.Membership{KIP848: true}, clients.PollTimerSilent},
		{diagnose.LibrarySarama, clients.Membership{Static: true}, clients.PollTimerNone},
		{"", clients.Membership{}, clients.PollTimerUnknown},
	}

	for _, c := range cases {
		if got := clients.ProfileOf(c.library).OnPollTimeout(c.member); got != c.want {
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
		if got := clients.RecognizeLibrary(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestRecognizeFamily(t *testing.T) {
	lines := map[string]diagnose.Library{
		"org.apache.kafka.common.errors.TimeoutException: Expiring 3 record(s)": diagnose.LibraryJava,
		"kafka server: Message was too large":                                   diagnose.LibrarySarama,
		"kafka.errors.NoBrokersAvailable: NoBrokersAvailable":                   diagnose.LibraryKafkaPython,
		"aiokafka.errors.KafkaConnectionError: Unable to bootstrap":             diagnose.LibraryKafkaPython,
		"[Error 10] MessageSizeTooLargeError":                                   diagnose.LibraryKafkaPython,
		"dial tcp 10.0.0.1:9092: connection refused":                            "",
	}

	for line, want := range lines {
		if got := clients.RecognizeFamily(line); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
	}
}

func TestNameInErrorAdvice(t *testing.T) {
	cases := []struct {
		library diagnose.Library
		setting clients.Term
		want    string
		isName  bool
	}{
		{"", "max.request.size", "max.request.size", true},
		{diagnose.LibraryJava, "max.request.size", "max.request.size", true},
		{diagnose.LibraryLibrdkafka, "max.request.size", "message.max.bytes", true},
		{diagnose.LibraryLibrdkafka, "bootstrap.servers", "bootstrap.servers", true},
		{diagnose.LibraryKafkaPython, "max.request.size", "max_request_size", true},
		{diagnose.LibraryAiokafka, "max.request.size", "max_request_size", true},
		{diagnose.LibraryAiokafka, "delivery.timeout.ms", "delivery timeout", false},
		{diagnose.LibrarySarama, "request.timeout.ms", "request timeout", false},
		{diagnose.LibrarySarama, "min.insync.replicas", "min.insync.replicas", true},
	}

	for _, c := range cases {
		got, isName := clients.ProfileOf(c.library).Words.NameInErrorAdvice(c.setting)
		if got != c.want || isName != c.isName {
			t.Errorf("%q %s: got %q, %t, want %q, %t", c.library, c.setting, got, isName, c.want, c.isName)
		}
	}
}
