package logs_test

import (
	"fmt"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEvictionsLeadOnceAnOutageIsOver(t *testing.T) {
	java := func(clock, message string) string {
		return "[2025-01-02 " + clock + ",000] WARN [Consumer clientId=c-1, groupId=mailer] " + message + "\n"
	}
	librdkafka := func(facility, message string, seconds ...int) (lines string) {
		for _, second := range seconds {
			lines += fmt.Sprintf("%%4|%d.000|%s|rdkafka#consumer-1| [thrd:main]: %s\n", 1735800000+second, facility, message)
		}
		return lines
	}

	const (
		noConnection = "Connection to node -1 (/127.0.0.1:9092) could not be established. Node may not be available."
		joined       = "Successfully joined group with generation Generation{generationId=1, memberId='c-1-a', protocol='range'}"
		pollTimeout  = "consumer poll timeout has expired. This means the time between subsequent calls to poll() was longer"
		refused      = "127.0.0.1:9092/bootstrap: Connect to ipv4#127.0.0.1:9092 failed: Connection refused (after 0ms in state CONNECT)"
		maxPoll      = "Application maximum poll interval (10000ms) exceeded by 189ms: leaving group"
	)

	javaOutage := java("07:21:14", noConnection) + java("07:21:15", noConnection)
	outage := librdkafka("FAIL", refused, 0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10)

	for _, c := range []struct {
		name, log string
		want      diagnose.Class
	}{
		{"after a join", javaOutage + java("07:21:19", joined) + java("07:21:40", pollTimeout), diagnose.PollInterval},
		{"again and again", outage + librdkafka("MAXPOLL", maxPoll, 25, 43, 61), diagnose.PollInterval},
		{"during the outage", outage + librdkafka("MAXPOLL", maxPoll, 25) + librdkafka("FAIL", refused, 30), diagnose.KafkaUnreachable},
	} {
		t.Run(c.name, func(t *testing.T) {
			diagnosis, _ := classify(t, c.log)
			if got := diagnosis.Primary(); got.Class != c.want {
				t.Errorf("got %s (%s), want %s", got.Class, got.Headline, c.want)
			}
		})
	}
}

// A frozen process logs all its failures as it wakes, so only later ones point to the network.
func TestConnectionsFailAfterASessionTimeout(t *testing.T) {
	const timeout = "%4|1735800000.000|SESSTMOUT|rdkafka#consumer-1| [thrd:main]: Consumer group session timed out (in join-state steady) " +
		"after 45310 ms without a successful response from the group coordinator (broker 1, last error was Success)\n"

	refusedAfter := func(seconds int) string {
		return fmt.Sprintf("%%3|%d.000|FAIL|rdkafka#consumer-1| [thrd:main]: 127.0.0.1:9092/bootstrap: "+
			"Connect to ipv4#127.0.0.1:9092 failed: Connection refused (after 2ms in state CONNECT)\n", 1735800000+seconds)
	}

	checkSpellings(t, []spelling{
		{"for half a minute", timeout + refusedAfter(2) + refusedAfter(32), diagnose.ClientUnreachable, "connections to Kafka failed", "froze"},
		{"only at once", timeout + refusedAfter(1), diagnose.SessionTimeout, "froze", ""},
	})
}
