package logs_test

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

func TestAStoredLineGetsTheFieldsOfOneThatIsRead(t *testing.T) {
	const java = "2031-03-01T10:00:05.120Z WARN 1 --- [ntainer#0-0-C-1] [Consumer clientId=a, groupId=mail] "

	for line, detail := range map[string]string{
		java + "Request joining group due to: cached metadata has changed from (version5: {a=1, b=2}) to (version6: {a=1})": "cached metadata has changed from (version5: {a=1, b=2}) to (version6: {a=1})",
		java + "Member m-1-0c3d with epoch 3 transitioned from STABLE to FENCED.":                                           "STABLE",
		java + "Error sending fetch request (sessionId=7, epoch=12) to node 2:":                                             "12",
		java + "Kafka version: 3.9.2": "3.9.2",
		"%5|1931277909.100|REQTMOUT|m#consumer-1| [thrd:b:9092/1]: b:9092/1: Timed out HeartbeatRequest in flight (after 45000ms)": "Timed out HeartbeatRequest in flight",
		"2031-03-01 10:00:05 ERROR a.b.SerializationException: Error deserializing value for partition a-0 at offset 7":            "SerializationException: Error deserializing value for partition a-0 at offset 7",
		"10:00:05 ERROR [Producer clientId=a] java.lang.IllegalStateException: odd while sending records":                          "IllegalStateException: odd while sending records",
	} {
		want := read(t, line+"\n").Findings[0]
		for i := range want.Records {
			want.Records[i].Malformed = 0 // one stored line is no proof against a record
		}

		stored, _ := json.Marshal(map[string]any{"kind": want.Kind, "cause": want.Cause, "sample": line, "detail": detail})
		got := make([]diagnose.LogFinding, 1)
		if err := json.Unmarshal(stored, &got[0]); err != nil {
			t.Fatal(err)
		}

		logs.Upgrade(got)

		derived := func(f diagnose.LogFinding) []any {
			return []any{f.Pattern, f.Exception, f.ErrorName, f.Reason, f.Version, f.Request, f.Records, f.Wording, f.Marks, f.TakeStoredLine()}
		}
		if !reflect.DeepEqual(derived(got[0]), derived(want)) {
			t.Errorf("%s\nstored: %+v\n  read: %+v", line, derived(got[0]), derived(want))
		}
	}
}

func TestOnlyAQuoteIsDroppedFromAnObservation(t *testing.T) {
	for stored, want := range map[string]string{
		"poll timeout, 2 lines, 10:00:05 to 10:09:00: WARN secret: x": "poll timeout, 2 lines, 10:00:05 to 10:09:00",
		"no space, 2031-03-01 10:00:05: secret":                       "no space, 2031-03-01 10:00:05",
		"other error: secret":                                         "other error",
		"logged 1,200 times: secret":                                  "logged 1,200 times",
		"root cause: secret":                                          "",

		"broker 3: 12 evictions":                        "broker 3: 12 evictions",
		"no space (“IOException: No space”), in line 3": "no space (“IOException: No space”), in line 3",
	} {
		if got, _ := logs.DropStoredQuote(stored); got != want {
			t.Errorf("%q becomes %q, want %q", stored, got, want)
		}
	}
}

func TestAStoredLineFromLokiHasNoLineNumber(t *testing.T) {
	evidence := logs.Evidence(diagnose.LogText{Fetched: true}, testNow)
	evidence.LogText.Findings = []diagnose.LogFinding{{Kind: diagnose.LogJoined, Line: 2, First: testNow, Origin: "mail-0"}}

	logs.UpgradeEvidence(&evidence)

	if got := facts.NamePlace(evidence.LogText.Findings[0]); got != "Loki's log of mail-0" {
		t.Errorf("its place is %q", got)
	}
}

func TestAStoredHeadlineKeepsOnlyItsException(t *testing.T) {
	for stored, want := range map[string]string{
		"2 × KeyError: 'anna', since 02:14": "2 × KeyError",
		"no tariff for Anna, since 02:14":   "An error in the application",
	} {
		if got := diagnose.RewordStoredHeadline(stored, diagnose.ApplicationError, diagnose.LogSubject); got != want {
			t.Errorf("%q becomes %q, want %q", stored, got, want)
		}
	}
}
