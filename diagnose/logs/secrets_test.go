package logs_test

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/markedlogs"
)

func TestNoFreeTextLeavesTheReader(t *testing.T) {
	samples := markedlogs.List(t)
	answered := 0

	for _, sample := range samples {
		diagnosis, evidence := classify(t, sample.Text)
		if len(evidence.LogText.Findings) > 0 {
			answered++
		}

		encoded, err := json.Marshal([]any{diagnosis, evidence})
		if err != nil {
			t.Fatal(err)
		}

		if leak := markedlogs.Find(string(encoded)); leak != "" {
			t.Errorf("%s: %s", sample.Name, leak)
		}
	}

	if answered < len(samples)*9/10 {
		t.Errorf("only %d of %d marked logs have a finding", answered, len(samples))
	}
}

func TestAnErrorIsNamedByWhatWasRecognised(t *testing.T) {
	const head = "2031-03-01 10:00:05,120 ERROR "

	for log, want := range map[string]string{
		"INFO started\n" + head + "could not handle it\nTraceback (most recent call last):\n  File \"/app/worker.py\", line 52, in run\nKeyError: 'a'": "KeyError, since 10:00 | Thrown in app/worker.py:52. The message is in line 5.",
		head + "the till is stuck":                     "An unknown error, since 10:00 | The message is in line 1.",
		head + "write failed: No space left on device": "A disk is full | See line 1: “No space left on device”, since 10:00.",
		head + "org.apache.kafka.common.config.ConfigException: Invalid value x for configuration fetch.min.bytes: Not a number": " about fetch.min.bytes",
		head + "listener failed; nested exception is org.springframework.web.client.HttpClientErrorException$Forbidden: 403":     "HttpClientErrorException$Forbidden",
		head + "insert failed\npsycopg2.errors.UniqueViolation: duplicate key\n":                                                 "line 1",
	} {
		diagnosis, _ := classify(t, log+"\n")
		got := diagnosis.Primary().Headline + " " + diagnosis.Primary().Summary

		for part := range strings.SplitSeq(want, " | ") {
			if !strings.Contains(got, part) {
				t.Errorf("%s\ngives %q, which lacks %q", log, got, part)
			}
		}
	}
}

func TestAPlaceCountsFromItsOwnFile(t *testing.T) {
	const full = "ERROR write failed: No space left on device\n"

	reader := logs.NewReader(logs.Options{Now: testNow})
	for _, file := range [][2]string{{"a/server.log", "one\ntwo\n"}, {"b/server.log", "one\n" + full}} {
		if err := reader.AddFrom(file[0], strings.NewReader(file[1])); err != nil {
			t.Fatal(err)
		}
	}

	want := diagnose.LogPlace{Input: "server.log (2)", Line: 2}
	if got := reader.Text().Findings[0].Place; got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

func TestAnApplicationsFieldsAreNoKafkaNames(t *testing.T) {
	const rejected = "Offset commit failed on partition a-0 at offset 4: The coordinator is not aware of this member."

	for log, wantGroup := range map[string]string{
		"WARN [clientId=zqx groupId=zqx memberId=zqx-1] [Consumer clientId=c, groupId=mail] " + rejected:                                "mail",
		"ERROR login failed, password zqxSummer-2024@1":                                                                                 "",
		"ERROR could not refund booking ZQX-4471 at offset 88":                                                                          "",
		"ERROR login failed for password ZqxSummerError":                                                                                "",
		"ERROR no tariff for Order(groupId=zqx, clientId=zqx): Connection refused":                                                      "",
		"ERROR member_id=zqx-1 group_id=zqx CommitFailedError: Commit cannot be completed since the group has already rebalanced":       "",
		`level=zqx msg="failed" client_id=zqx group=zqx err="kafka server: The provided member is not known in the current generation"`: "",
		`level=error msg="failed" consumer_group=mail err="kafka server: The provided member is not known in the current generation"`:   "mail",
	} {
		finding := read(t, log+"\n").Findings[0]
		encoded, _ := json.Marshal(finding)

		if finding.Group != wantGroup || strings.Contains(strings.ToLower(string(encoded)), "zqx") {
			t.Errorf("%s\nis kept as %s", log, encoded)
		}
	}
}
