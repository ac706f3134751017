package logs_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

const (
	sessionExpired = "INFO " + payClient + "Group coordinator k:9092 is unavailable or invalid due to cause: " +
		"session timed out without receiving a heartbeat response."
	isRejoining = "INFO " + payClient + "(Re-)joining group"
	mainFailed  = `Exception in thread "main" org.apache.kafka.clients.consumer.CommitFailedException: Offset commit cannot be completed`
)

// writtenAt returns messages that are written together.
func writtenAt(offset time.Duration, messages ...string) []event {
	var events []event
	for _, message := range messages {
		events = append(events, series(message, offset, 1, 0)...)
	}
	return events
}

func startAt(offset time.Duration) []event {
	return writtenAt(offset,
		"INFO "+payClient+"Subscribed to topic(s): payments",
		"INFO "+payClient+"Discovered group coordinator k:9092",
		isRejoining,
		hasJoined,
	)
}

func listConfig(group string, records int, protocol string) string {
	return fmt.Sprintf("INFO ConsumerConfig values: \n\tclient.id = consumer-%s-1\n\tgroup.id = %[1]s\n\tgroup.protocol = %s\n"+
		"\tmax.poll.interval.ms = 10000\n\tmax.poll.records = %d\n\tsession.timeout.ms = 45000", group, protocol, records)
}

// diagnoseEvents judges a plain log of the events, after a trip through an evidence file.
func diagnoseEvents(t *testing.T, parts ...[]event) diagnose.Diagnosis {
	t.Helper()

	var log strings.Builder
	for _, event := range inOrder(parts...) {
		fmt.Fprintf(&log, "[%s] %s\n", event.at.Format("2006-01-02 15:04:05,000"), event.message)
	}

	text, err := logs.Read(strings.NewReader(log.String()), logs.Options{Now: incidentStart})
	if err != nil {
		t.Fatal(err)
	}

	file, err := diagnose.Encode(logs.Evidence(text, incidentStart))
	if err != nil {
		t.Fatal(err)
	}

	evidence, err := diagnose.Decode(file)
	if err != nil {
		t.Fatal(err)
	}

	return rules.Classify(evidence, diagnose.DefaultLimits())
}

// formatFact returns the value of a fact in the first finding that has it.
func formatFact(diagnosis diagnose.Diagnosis, name string) string {
	for _, finding := range diagnosis.Findings {
		switch fact, found := finding.Fact(name); {
		case found && fact.Unit == diagnose.UnitText:
			return fact.Text
		case found:
			return fmt.Sprint(fact.Number)
		}
	}

	return ""
}

func TestFactsOfAWholeLog(t *testing.T) {
	type facts map[string]string

	working := series("INFO handled record {i}", time.Second, 30, time.Second)
	expiry := writtenAt(100*time.Second, sessionExpired)
	latePoll := writtenAt(time.Minute, pollExpired)

	for name, test := range map[string]struct {
		log  []event
		want facts
	}{
		"the consumer's latest settings": {
			inOrder(
				writtenAt(-time.Hour, listConfig("pay", 500, "classic")),
				writtenAt(0, listConfig("pay", 1, "classic"), listConfig("mail", 20, "classic"), listConfig("null", 1000, "classic")),
				latePoll,
			),
			facts{"logged_batch_records": "1", "logged_poll_limit_seconds": "10", "logged_session_seconds": "45"},
		},
		"a session timeout that KIP-848 ignores": {
			inOrder(writtenAt(0, listConfig("pay", 5, "consumer")), latePoll),
			facts{"logged_batch_records": "5", "logged_session_seconds": ""},
		},
		"an exit": {
			inOrder(startAt(0), latePoll, writtenAt(70*time.Second, "INFO closed\n"+mainFailed)),
			facts{"process_log": "ended", "poll_timeout_not_logged": ""},
		},
		"an exit and a start": {
			inOrder(latePoll, writtenAt(70*time.Second, "INFO closed\n"+mainFailed), startAt(5*time.Minute)),
			facts{"process_log": "restarted"},
		},
		"a freeze": {
			inOrder(startAt(0), working, expiry),
			facts{"process_log": "lived", "log_gap_seconds": "70", "poll_timeout_not_logged": "yes"},
		},
		"a freeze after an old crash": {
			inOrder(writtenAt(-time.Minute, "ERROR Application run failed"), startAt(0), expiry),
			facts{"process_log": "lived"},
		},
		"a log that is always silent": {
			inOrder(startAt(0), expiry),
			facts{"process_log": "lived", "log_gap_seconds": ""},
		},
		"the output of grep": {
			inOrder(writtenAt(0, isRejoining, hasJoined), expiry),
			facts{"session_timeout_logged": "yes", "poll_timeout_not_logged": ""},
		},
		"a log that begins too late": {
			inOrder(expiry, startAt(2*time.Minute)),
			facts{"process_log": "restarted", "poll_timeout_not_logged": ""},
		},
		"a client that is too old to log a poll timeout": {
			inOrder(writtenAt(0, "INFO Kafka version : 1.1.0"), startAt(0), expiry),
			facts{"session_timeout_logged": "yes", "poll_timeout_not_logged": ""},
		},
	} {
		diagnosis := diagnoseEvents(t, test.log)

		for fact, want := range test.want {
			if got := formatFact(diagnosis, fact); got != want {
				t.Errorf("%s: %s is %q, want %q", name, fact, got, want)
			}
		}
	}
}

func TestTheOutlineHasFranzGosMemberID(t *testing.T) {
	for name, line := range map[string]string{
		"basic logger": "2026/03/01 10:00:00 [INFO] joined; group: mail, member_id: kgo-1f0c7a52-0000-4000-8000-000000000001, instance_id: <nil>, generation: 4, leader: false",
		"leader":       "2026/03/01 10:00:00 [INFO] joined, balancing group; group: mail, member_id: kgo-1f0c7a52-0000-4000-8000-000000000001, instance_id: <nil>, generation: 4",
		"slog text":    "time=2026-03-01T10:00:00Z level=INFO msg=joined group=mail member_id=kgo-1f0c7a52-0000-4000-8000-000000000001 instance_id=<nil> generation=4",
		"slog JSON":    `{"time":"2026-03-01T10:00:00Z","level":"INFO","msg":"joined","group":"mail","member_id":"kgo-1f0c7a52-0000-4000-8000-000000000001","instance_id":null}`,
	} {
		text, err := logs.Read(strings.NewReader(line+"\n"), logs.Options{Now: incidentStart})
		if err != nil {
			t.Fatal(err)
		}

		isOwnID := func(entry diagnose.LogFinding) bool {
			return entry.Kind == diagnose.LogOwnMemberID && entry.Member == "kgo-1f0c7a52-0000-4000-8000-000000000001"
		}
		if !slices.ContainsFunc(text.Outline, isOwnID) {
			t.Errorf("%s: the outline lacks the member id: %+v", name, text.Outline)
		}
	}
}
