package main

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"
)

// writeRefusals has a Java consumer refused once for each broker, which its next lookup names.
func writeRefusals(every time.Duration, brokers ...int) string {
	const line = "%s INFO [Consumer clientId=ledger-1, groupId=ledger] %s\n"

	var log strings.Builder
	at := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)

	for _, broker := range brokers {
		fmt.Fprintf(&log, line, at.Format(time.DateTime), "JoinGroup failed: This is not the correct coordinator. Marking coordinator unknown.")
		fmt.Fprintf(&log, line, at.Add(time.Second).Format(time.DateTime), fmt.Sprintf("Discovered group coordinator b%d:9092 (id: %d rack: null)", broker, 1<<31-1-broker))
		at = at.Add(every)
	}

	return log.String()
}

func TestLogsOfAFailedCoordinator(t *testing.T) {
	const (
		loadFailed = "[2031-03-01 10:00:00,000] ERROR [GroupCoordinator id=2] Failed to load metadata from __consumer_offsets-4 with epoch 9 due to %s\n"
		joined     = "2031-03-01 10:02:05 INFO [Consumer clientId=ledger-1, groupId=ledger] Successfully joined group with generation 7\n"
		rdkafka    = "%%7|%[1]d.000|JOINGROUP|ledger#consumer-1| [thrd:main]: JoinGroup response: GenerationId -1: Broker: Not coordinator\n" +
			"%%7|%[1]d.500|CGRPCOORD|ledger#consumer-1| [thrd:main]: b1:9092/1: Group \"ledger\" coordinator is b2:9092 id 2\n"
	)

	for name, c := range map[string]struct {
		log      string
		isOutage bool
	}{
		"a record can't be replayed":   {fmt.Sprintf(loadFailed, "java.lang.IllegalStateException: no such member."), true},
		"the partition has moved away": {fmt.Sprintf(loadFailed, "org.apache.kafka.common.errors.NotLeaderOrFollowerException: no log."), false},
		"Java is refused for minutes":  {writeRefusals(time.Minute, 2, 2, 2), true},
		"librdkafka is refused":        {fmt.Sprintf(rdkafka, 1930125600) + fmt.Sprintf(rdkafka, 1930125640) + fmt.Sprintf(rdkafka, 1930125680), true},
		"it is refused for seconds":    {writeRefusals(2*time.Second, 2, 2, 2, 2), false},
		"the brokers are rolled":       {writeRefusals(time.Minute, 2, 3, 2), false},
		"it joins in the end":          {writeRefusals(time.Minute, 2, 2, 2) + joined, false},
	} {
		t.Run(name, func(t *testing.T) {
			var answer struct {
				Findings []struct{ Class, Urgency string }
			}
			if err := json.Unmarshal([]byte(cliStdin(t, c.log, "diagnose", "--logs", "-", "-o", "json").stdout), &answer); err != nil {
				t.Fatal(err)
			}

			first := answer.Findings[0]
			if (first.Class == "no-coordinator") != c.isOutage || (first.Urgency == "act-now") != c.isOutage {
				t.Errorf("got %+v, and an outage is %v", first, c.isOutage)
			}

			text := strings.Join(strings.Fields(cliStdin(t, c.log, "diagnose", "--logs", "-").stdout), " ")
			if c.isOutage && !strings.Contains(text, "leadership") {
				t.Errorf("the step is missing in %s", text)
			}
		})
	}
}
