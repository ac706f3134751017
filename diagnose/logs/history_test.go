package logs_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// repeated is a line n times, from a minute past 10:00 on. {i} counts.
func repeated(line string, from time.Duration, n int, every time.Duration) string {
	var b strings.Builder
	for i := range n {
		at := time.Date(2031, 3, 1, 10, 1, 0, 0, time.UTC).Add(from + time.Duration(i)*every)
		fmt.Fprintln(&b, at.Format("2006-01-02 15:04:05,000"), strings.ReplaceAll(line, "{i}", fmt.Sprint(i+1)))
	}
	return b.String()
}

func once(line string, at time.Duration) string { return repeated(line, at, 1, 0) }

func TestSequenceOfALogDecides(t *testing.T) {
	const (
		second, minute = time.Second, time.Minute
		mail           = "INFO [Consumer clientId=m-1, groupId=mail] "
		lostOld        = "INFO [Consumer clientId=m-{i}, groupId=mail] Node 4 was unable to process the fetch request with (sessionId=77, epoch=900): FETCH_SESSION_ID_NOT_FOUND."
		brokeOld       = mail + "Error sending fetch request (sessionId=77, epoch=9{i}) to node 4: org.apache.kafka.common.errors.DisconnectException."
		brokeNew       = mail + "Error sending fetch request (sessionId=INVALID, epoch=INITIAL) to node 4: org.apache.kafka.common.errors.DisconnectException."
		tooOld         = "ERROR org.apache.kafka.common.errors.UnsupportedVersionException: The broker does not support LIST_OFFSETS"
		rebalancing    = "WARNING aiokafka: Heartbeat failed for group mail because it is rebalancing"
		forgotten      = "WARNING aiokafka: Heartbeat failed: local member_id was not recognized; resetting and re-joining group"
		joining        = mail + "(Re-)joining group"
		joined         = mail + "Successfully joined group with generation 3"
	)
	lostYoung := strings.Replace(lostOld, "900", "2", 1)
	for _, c := range []struct {
		name, log string
		class     diagnose.Class
		urgency   diagnose.Urgency
		says      string
	}{
		{"two lost sessions", repeated(lostOld, 0, 2, 5*second), diagnose.Undecided, diagnose.CanWait, "harmless so far"},
		{"a burst without a restart", repeated(lostOld, 0, 4, second), diagnose.RestartBurst, diagnose.CanWait, "no line shows one"},
		{"a burst of young sessions", repeated(lostYoung, 0, 4, second), diagnose.Undecided, diagnose.CanWait, "harmless so far"},
		{"a burst after a broken connection", once(brokeOld, 0) + repeated(lostOld, minute, 2, second), diagnose.RestartBurst, diagnose.NothingToDo, "ends by itself"},
		{"young sessions after a broken connection", once(brokeOld, 0) + repeated(lostYoung, minute, 2, second), diagnose.Undecided, diagnose.CanWait, "harmless so far"},
		{"the connection breaks afterwards", repeated(lostOld, 0, 2, second) + once(brokeOld, minute), diagnose.Undecided, diagnose.CanWait, "harmless so far"},
		{"it broke an hour before", once(brokeOld, 0) + repeated(lostOld, time.Hour, 2, second), diagnose.Undecided, diagnose.CanWait, "harmless so far"},

		{"no fetch works", repeated(brokeNew, 0, 30, 30*second), diagnose.RequestFailed, diagnose.ActNow, "Fetches from broker 4 keep failing"},
		{"no fetch works after a restart", once(brokeOld, 0) + once(lostOld, second) + repeated(brokeNew, minute, 30, 30*second), diagnose.RequestFailed, diagnose.ActNow, "keep failing"},
		{"fetches work in between", repeated(brokeOld, 0, 20, minute), diagnose.Undecided, diagnose.Today, "may have worked"},
		{"Sarama's fetches fail", repeated("consumer/broker/2 disconnecting due to error processing FetchRequest: EOF", 0, 30, 30*second), diagnose.RequestFailed, diagnose.ActNow, "gone on for"},
		{"aiokafka's fetches fail", repeated("ERROR Failed fetch messages from 2: KafkaConnectionError: Connection at k:9092 closed", 0, 30, 30*second), diagnose.RequestFailed, diagnose.ActNow, "gone on for"},

		{"versions don't fit", repeated(tooOld, 0, 7, 5*minute), diagnose.ClientMisconfigured, diagnose.ActNow, "gone on for 30 min"},
		{"two bursts are no standstill", repeated(tooOld, 0, 20, second) + repeated(tooOld, 30*minute, 20, second), diagnose.ClientMisconfigured, diagnose.Today, "versions"},
		{"a standstill that ended", repeated(tooOld, 0, 20, minute) + once(joined, time.Hour), diagnose.ClientMisconfigured, diagnose.Today, "versions"},
		{"Connect's loop", repeated("INFO [Worker clientId=c, groupId=etl] Current config state offset 5 is behind group assignment 9, reading to end of config log", 0, 20, minute), diagnose.ClientMisconfigured, diagnose.ActNow, "gone on for"},
		{"idle connections time out", repeated(mail+"Disconnecting from node 2 due to request timeout.", 0, 8, 5*minute), diagnose.BrokerUnresponsive, diagnose.Today, "time out"},
		{"a job fails for an unknown reason", repeated("WARN Source: s (1/1) switched from RUNNING to FAILED: out of paper", 0, 6, 3*minute), diagnose.Undecided, diagnose.ActNow, "gone on for"},
		{"every batch takes too long", repeated(mail+"consumer poll timeout has expired.", 0, 6, 310*second), diagnose.PollInterval, diagnose.ActNow, "gone on for"},

		{"heartbeats through a rebalance", repeated(rebalancing, 0, 15, 3*second) + once(forgotten, 45*second), diagnose.RebalanceTimeout, diagnose.Today, "wasn't silent"},
		{"silence after a rebalance began", repeated(rebalancing, 0, 3, 3*second) + once(forgotten, minute), diagnose.Undecided, diagnose.UrgencyUnknown, "don't say why"},
		{"franz-go's revoke callback", once("[INFO] heartbeat errored again while waiting for user revoke to finish; group: mail, err: UNKNOWN_MEMBER_ID", 0), diagnose.RebalanceTimeout, diagnose.Today, "revoke callback"},

		{"a start", once(joining, 0) + once(joined, 3*second), diagnose.Quiet, diagnose.NothingToDo, "normal start"},
		{"a start without offsets", once(joining, 0) + once(joined, 3*second) + once(mail+"Found no committed offset for partition out-0", 4*second), diagnose.Quiet, diagnose.CanWait, "no committed offset"},
		{"start after start", repeated(joined, 0, 3, 2*minute), diagnose.Undecided, diagnose.UrgencyUnknown, "I know no cause in them"},
		{"a join that takes minutes", once(joining, 0) + once(joined, 5*minute), diagnose.Undecided, diagnose.UrgencyUnknown, "don't say why"},
		{"a join that doesn't end", once(joined, 0) + once(joining, 3*second), diagnose.Undecided, diagnose.UrgencyUnknown, "don't say why"},
		{"an error beside a start", once(joining, 0) + once("WARN printer is out of paper", second) + once(joined, 3*second), diagnose.Undecided, diagnose.UrgencyUnknown, "message is in line 2"},
	} {
		d, _ := classify(t, c.log)
		if f := d.Primary(); f.Class != c.class || f.Urgency != c.urgency || !strings.Contains(f.Headline+" "+f.Summary, c.says) {
			t.Errorf("%s: %s (%s): %s. %s", c.name, f.Class, f.Urgency, f.Headline, f.Summary)
		}
	}
}

func TestLineBrokenByHandReadsAsOne(t *testing.T) {
	sample.SkipLong(t)
	const mail = "[Consumer clientId=m-1, groupId=mail] "
	describe := func(text string) (out []string) {
		for _, f := range read(t, text).Findings {
			node := int32(-1)
			if f.Node != nil {
				node = *f.Node
			}
			out = append(out, fmt.Sprint(f.Kind, " ", f.Cause, " ", f.Group, " ", f.Client, " ", f.Member, " ", node))
		}
		return out
	}
	for _, line := range []string{
		mail + "Node 4 was unable to process the fetch request with (sessionId=77, epoch=900): FETCH_SESSION_ID_NOT_FOUND.",
		mail + "SyncGroup failed: The coordinator is not aware of this member. Need to re-join the group.",
		mail + "Attempt to heartbeat with Generation{generationId=4} failed due to UNKNOWN_MEMBER_ID, resetting generation",
		mail + "Connection to node 4 (k/192.0.2.4:9092) could not be established. Broker may not be available.",
		"[GroupCoordinator 1]: Member m-1-4be0 in group mail has failed, removing it from the group",
		"%4|1931277909.100|MAXPOLL|m#consumer-2| [thrd:main]: Application maximum poll interval (9000ms) exceeded by 20ms: leaving group",
		"Heartbeat failed for group mail because it is rebalancing",
	} {
		want, words, wrong := fmt.Sprint(describe(line)), strings.Fields(line), 0
		for i := 1; i < len(words); i++ {
			for j := i; j < len(words); j++ {
				parts := []string{strings.Join(words[:i], " "), strings.Join(words[i:j], " "), strings.Join(words[j:], " ")}
				text := strings.ReplaceAll(strings.Join(parts, "\n"), "\n\n", "\n")
				if got := fmt.Sprint(describe(text)); got != want {
					if wrong++; wrong <= 3 {
						t.Errorf("%q: %s, want %s", text, got, want)
					}
				}
			}
		}
	}
}
