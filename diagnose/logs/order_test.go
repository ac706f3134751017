package logs_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// clientLines writes a Java consumer's log from pairs of time and message.
func clientLines(pairs ...string) string {
	var b strings.Builder
	for i := 0; i < len(pairs); i += 2 {
		fmt.Fprintf(&b, "2031-03-01 %s,000 WARN [main] o.a.k.c.NetworkClient - [Consumer clientId=a, groupId=g] %s\n", pairs[i], pairs[i+1])
	}
	return b.String()
}

const (
	deniedLine  = "Not authorized to read from partition pay-0."
	loginLine   = "Connection to node 1 (kafka-1/10.0.0.1:9093) failed authentication due to: Authentication failed: Invalid username or password"
	refusedLine = "Connection to node 3 (kafka-3/10.0.0.3:9092) could not be established. Node may not be available."
	pollLine    = "consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer than the configured max.poll.interval.ms"
	topicLine   = "Error while fetching metadata with correlation id 7 : {payy=UNKNOWN_TOPIC_OR_PARTITION}"
	closeLine   = "Member a-1 sending LeaveGroup request to coordinator kafka-1:9092 (id: 2147483646 rack: null) due to the consumer is being closed"
	joinedLine  = "Successfully joined group with generation Generation{generationId=4, memberId='a-2', protocol='range'}"
)

func TestNoHarmlessLineHidesTrouble(t *testing.T) {
	harmless := []string{
		closeLine,
		"Unable to find FetchSessionHandler for node 1. Ignoring fetch response.",
		"Node 1 was unable to process the fetch request with (sessionId=12, epoch=47): INVALID_FETCH_SESSION_EPOCH.",
		"Node 1 was unable to process the fetch request with (sessionId=12, epoch=47): FETCH_SESSION_ID_NOT_FOUND.",
		"Error sending fetch request (sessionId=12, epoch=47) to node 1:",
		"Found no committed offset for partition pay-0",
	}
	for line, want := range map[string]diagnose.Class{
		deniedLine: diagnose.AccessDenied, loginLine: diagnose.LoginFailed, refusedLine: diagnose.KafkaUnreachable,
		pollLine: diagnose.PollInterval, topicLine: diagnose.TopicMissing,
		"java.io.IOException: No space left on device":                  diagnose.DiskFull,
		"Error deserializing key/value for partition pay-0 at offset 7": diagnose.ApplicationError,
	} {
		trouble := clientLines("09:00:00", line, "09:03:00", line, "09:06:00", line)
		for _, h := range harmless {
			for _, log := range []string{clientLines("08:00:00", h) + trouble, trouble + clientLines("09:06:20", h)} {
				if d, _ := classify(t, log); d.Primary().Class != want {
					t.Errorf("%s, want %s:\n%s", d.Primary().Class, want, log)
				}
			}
		}
	}
}

func TestWorstAndNewestLeads(t *testing.T) {
	for _, c := range []struct {
		name, log string
		class     diagnose.Class
		urgency   diagnose.Urgency
	}{
		{"worse, at the same time", clientLines("09:00:00", deniedLine, "09:02:00", pollLine), diagnose.AccessDenied, diagnose.ActNow},
		{"worse, hours ago", clientLines("03:00:00", deniedLine, "09:02:00", pollLine), diagnose.PollInterval, diagnose.Today},
		{"louder, hours ago", strings.Repeat(clientLines("03:00:00", loginLine), 500) + clientLines("09:00:00", deniedLine), diagnose.AccessDenied, diagnose.ActNow},
		{"an outage hours ago", clientLines("03:00:00", refusedLine, "03:00:01", refusedLine, "09:00:00", pollLine), diagnose.PollInterval, diagnose.Today},
		{"reconnected", clientLines("09:00:00", refusedLine, "09:02:00", refusedLine, "09:02:05", joinedLine), diagnose.BrokerDown, diagnose.CanWait},
		{"a topic created in a deploy", clientLines("09:00:00", topicLine, "09:00:05", closeLine, "09:00:09", joinedLine), diagnose.RollingDeploy, diagnose.NothingToDo},
	} {
		d, _ := classify(t, c.log)
		if f := d.Primary(); f.Class != c.class || f.Urgency != c.urgency {
			t.Errorf("%s: %s (%s), want %s (%s)", c.name, f.Class, f.Urgency, c.class, c.urgency)
		}
	}
}
