package main

import (
	"strings"
	"testing"
)

func TestExplainTakesALogLine(t *testing.T) {
	t.Parallel()

	for line, name := range map[string]string{
		"INFO Node 2 was unable to process the fetch request with (sessionId=6, epoch=281): FETCH_SESSION_ID_NOT_FOUND.": "FETCH_SESSION_ID_NOT_FOUND",

		"The fetch session ID was not found.":          "FETCH_SESSION_ID_NOT_FOUND",
		"The coordinator is not aware of this member.": "UNKNOWN_MEMBER_ID",
		"commit failed: Broker: Unknown member":        "UNKNOWN_MEMBER_ID",
	} {
		if got := cli(t, nil, nil, "explain", line); got.code != 0 || got != cli(t, nil, nil, "explain", name) {
			t.Errorf("%s isn't explained as %s: %+v", line, name, got)
		}
	}

	for line, want := range map[string]string{
		"MAXPOLL: Application maximum poll interval (10000ms) exceeded by 12ms":  "max.poll.interval.ms",
		"ERROR Unable to find FetchSessionHandler for node 3, password=hunter22": "KAFKA-16029",
	} {
		if got := cli(t, nil, nil, "explain", line); !strings.Contains(got.stdout, want) || strings.Contains(got.stdout, "hunter22") {
			t.Errorf("%s: %+v", line, got)
		}
	}
}
