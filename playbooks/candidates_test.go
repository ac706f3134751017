package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// requireInOrder fails unless a text has all parts, each after the one before.
func requireInOrder(t *testing.T, text string, parts ...string) {
	t.Helper()

	rest := text
	for _, part := range parts {
		var found bool
		if _, rest, found = strings.Cut(rest, part); !found {
			t.Fatalf("%q is missing or out of order:\n%s", part, text)
		}
	}
}

func showCandidates(set *Set, d diagnose.Diagnosis, answers map[string]diagnose.Answer) string {
	filled := set.Fill(wording.View{Diagnosis: &d, Situation: wording.Situation{Answers: answers}}, nil)

	return show(richtext.Message{Details: []richtext.Detail{set.summariseCandidates(filled)}})
}

func TestAnUndecidedAnswerHasTheFixesOfItsLikeliestCauses(t *testing.T) {
	for name, parts := range map[string][]string{
		"kafkajs-heartbeat": {"consumer's own log", "Session timeout.", "A handler ran longer", "heartbeat()", "Rebalance timeout."},
		"java-heartbeat":    {"poll timeout has expired", "If gap in the log:", "more heap", "Rebalance timeout."},
		"commit-failed":     {"If poll timeout:", "If SyncGroup rejected:", "If failed requests:", "If gap in the log:", "Rebalance timeout."},
		"error-70":          {"has just restarted", "None is needed", "every 120 s", "max.incremental.fetch.session.cache.slots"},
	} {
		t.Run(name, func(t *testing.T) {
			d := diagnoseLogFile(t, name)
			if class := d.Primary().Class; class != diagnose.Undecided {
				t.Fatalf("it is decided as %s", class)
			}

			title := "Likeliest causes"
			if view(t, d).Step.ID == logQuestionID {
				title = "If nothing above fits"
			}

			requireInOrder(t, show(wording.Answer(view(t, d))), parts...)
			requireInOrder(t, show(wording.Thread(view(t, d))), "Press More for each cause's fix")
			requireInOrder(t, show(wording.Full(view(t, d))), title, parts[len(parts)-1])
		})
	}
}

func TestWholeLogsWithoutAReasonGetTheFixThatCures(t *testing.T) {
	for pair, fix := range map[string]string{
		"kafkajs-slow-record":           "heartbeat()",
		"kafkajs-slow-batch-each-batch": "heartbeat()",
		"kafkajs-blocked-loop":          "split synchronous work",
		"sarama-frozen":                 "End the pause",
		"sarama-late-in-handler":        "Consumer.Group.Rebalance.Timeout",
		"kafka-go-late-in-handler":      "ReaderConfig.RebalanceTimeout",
	} {
		if got := showCandidates(defaultSet(t), diagnoseLogsAlone(t, pair, "client"), nil); !strings.Contains(got, fix) {
			t.Errorf("%s lacks %q:\n%s", pair, fix, got)
		}
	}
}

func TestCandidatesFollowTheAnswerAboutTheLog(t *testing.T) {
	set := defaultSet(t)
	d := diagnoseLogFile(t, "commit-failed")

	for sign, fixes := range map[logSign]int{signUnknown: 1, signGap: 1, signFailedRequests: 0, signPollTimeout: 0} {
		got := showCandidates(set, d, answers{sign.toChoice().ID: diagnose.Yes})
		if strings.Count(got, "Fix:") != fixes || strings.Contains(got, "Poll timeout.") {
			t.Errorf("after %s, want %d fixes, and none for a poll timeout:\n%s", sign, fixes, got)
		}
	}
}

func TestOnlyUndecidedTroubleHasCandidates(t *testing.T) {
	set := defaultSet(t)

	for name, d := range corpus(t) {
		isBlind := factsOf(d)["blind"].Text == "yes"
		hasCandidates := strings.Contains(showCandidates(set, d, nil), "Fix:")

		if hasCandidates && (isBlind || d.Primary().Class != diagnose.Undecided) {
			t.Errorf("%s is %s, and offers the fixes of other causes", name, d.Primary().Class)
		}
	}
}

func TestACandidateNamesTheSessionSettingOfItsProtocol(t *testing.T) {
	client := defaultSet(t).byClass.get(diagnose.SessionTimeout).newExampleClient(diagnose.LibraryJava)

	for protocol, want := range map[groupProtocol]string{
		protocolClassic:  "raise session.timeout.ms.",
		protocolConsumer: "raise the group's consumer.session.timeout.ms.",
		protocolStreams:  "raise the group's streams.session.timeout.ms.",
		"":               "raise session.timeout.ms (under KIP-848, the group's consumer.session.timeout.ms).",
	} {
		if got := client.summariseCause(protocol).fix.String(); !strings.HasSuffix(got, want) {
			t.Errorf("protocol %q: %s", protocol, got)
		}
	}
}

func TestASessionTimeoutsSummaryBeginsWithTheHandlerThatBlocksHeartbeats(t *testing.T) {
	for library, fix := range map[diagnose.Library][]string{
		diagnose.LibraryKafkaJS:  {"Sign: A handler", "heartbeat()", "CPU"},
		diagnose.LibraryAiokafka: {"Sign: A handler", "enable_auto_commit=False", "asyncio.to_thread()", "CPU"},
	} {
		summary, _ := defaultSet(t).Summarise(diagnose.SessionTimeout, library)
		requireInOrder(t, show(richtext.Message{Details: []richtext.Detail{summary}}), fix...)
	}
}

func TestAUsersFixHoldsForEveryLibrary(t *testing.T) {
	set := loadFolder(t, folderOf("extends: session-timeout\nrunbook: {fix: Call the platform team.}\n"))
	summary, _ := set.Summarise(diagnose.SessionTimeout, diagnose.LibraryKafkaJS)

	requireInOrder(t, show(richtext.Message{Details: []richtext.Detail{summary}}), "Sign: A handler", "Fix: Call the platform team.")
}
