package groups

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

func TestSubscriptionOnlyWordsTheSteps(t *testing.T) {
	librdkafka := diagnose.SubscriptionFormat{Version: 3, UserData: diagnose.FieldEmpty, Rack: diagnose.FieldEmpty}
	kafkaGo := diagnose.SubscriptionFormat{Version: 1, UserData: diagnose.FieldNull, Truncated: true}
	shared := diagnose.SubscriptionFormat{Version: 3, UserData: diagnose.FieldNull, Rack: diagnose.FieldNull}

	for name, tc := range map[string]struct {
		pair, clientID     string
		format             diagnose.SubscriptionFormat
		forSteps, forRules diagnose.Library
	}{
		"custom client id":            {"kafka-go-late-in-handler", "app", kafkaGo, diagnose.LibraryKafkaGo, ""},
		"older evidence":              {"kafka-go-late-in-handler", "app", diagnose.SubscriptionFormat{}, "", ""},
		"default client id":           {"kafka-go-late-in-handler", "sarama", kafkaGo, diagnose.LibrarySarama, diagnose.LibrarySarama},
		"poll timeout":                {"librdkafka-retries", "app", librdkafka, diagnose.LibraryLibrdkafka, ""},
		"shared format":               {"kafka-go-late-in-handler", "app", shared, "", ""},
		"shared format, poll timeout": {"librdkafka-retries", "app", shared, diagnose.LibraryJava, ""},
		"poll timeout with no limit":  {"librdkafka-retries", "app", kafkaGo, "", ""},
	} {
		t.Run(name, func(t *testing.T) {
			path := evidencetest.RepoPath("test/matrix/testdata/seed-1/" + tc.pair + "/full.json.gz")
			evidence := evidencetest.ReadPacked(t, path)
			setClients(&evidence.Groups[0], tc.clientID, tc.format)

			lost := historyOf(evidence).losses[0]

			if got := lost.findLibraryForSteps(); got != tc.forSteps {
				t.Errorf("the steps are for %q, want %q", got, tc.forSteps)
			}

			if got := lost.profile().Library; got != tc.forRules {
				t.Errorf("the rules assume %q, want %q", got, tc.forRules)
			}
		})
	}
}

func TestAStaticMembersDefaultClientIDShowsJava(t *testing.T) {
	for clientID, want := range map[string]diagnose.Library{"consumer-orders-pod-a": diagnose.LibraryJava, "consumer-orders-pod-b": ""} {
		path := evidencetest.RepoPath("test/matrix/testdata/seed-1/java-static-slow-batch/full.json.gz")

		lost := historyOf(evidencetest.ReadPacked(t, path)).losses[0]
		lost.history.group.ID = "orders"
		lost.member.InstanceID = "pod-a"
		lost.member.ClientID = clientID

		if got, _ := diagnose.Agreed(lost.listLibraryWitnesses()); got != want {
			t.Errorf("%s shows %q, want %q", clientID, got, want)
		}
	}
}

func setClients(group *diagnose.Group, clientID string, format diagnose.SubscriptionFormat) {
	for _, record := range group.History.Records {
		for i := range record.Members {
			record.Members[i].ClientID = clientID
			record.Members[i].Subscription = format
		}
	}

	for _, snapshot := range group.Snapshots {
		for i := range snapshot.Members {
			snapshot.Members[i].ClientID = clientID
		}
	}
}
