package logs_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Where no class fits, the answer is the loudest error with its count and time, and not
// that nothing was found.
func TestLoudestError(t *testing.T) {
	var b strings.Builder
	for i := range 60 {
		fmt.Fprintf(&b, "2031-03-01 07:%02d:00,000 ERROR [main] c.a.Worker - could not store order %d in %d ms\n", 1+i%50, i, i*7)
		fmt.Fprintf(&b, "2031-03-01 07:%02d:00,000 INFO [main] c.a.Worker - all is well, errors=0\n", 1+i%50)
	}
	for i := range sample.Size(5000, 30) {
		fmt.Fprintf(&b, "2031-03-01 08:00:00,000 WARN [main] c.a.Worker - strange thing %s\n", strings.Repeat("x", i%100))
	}
	d, e := classify(t, b.String())
	if f := d.Primary(); f.Class != diagnose.Undecided || !strings.HasPrefix(f.Headline, "60 × an unknown error, since 07:01") {
		t.Errorf("%s: %s", f.Class, f.Headline)
	}
	if n := len(e.LogText.Findings); n > 5 {
		t.Errorf("%d unknown errors are kept", n)
	}
	known := "2031-03-01 09:00:00,000 WARN [main] o.a.k.c.NetworkClient - [Consumer clientId=a, groupId=g] Connection to node 3 (kafka-3/10.0.0.3:9092) could not be established. Node may not be available.\n"
	d, _ = classify(t, b.String()+known)
	if f := d.Primary(); !strings.Contains(f.Summary, "could not be established") || !strings.Contains(f.Summary, "down") {
		t.Errorf("a known error comes first: %s: %s", f.Headline, f.Summary)
	}
	d, _ = classify(t, b.String()+known+failed("10:00:00,000", "orders"))
	if f := d.Primary(); f.Class != diagnose.SessionTimeout {
		t.Errorf("a class that fits comes before errors: %s", f.Class)
	}
}

// The headline of an error that ended a consumer is its first cause, which the stack trace
// names last.
func TestCauseOfAnEnd(t *testing.T) {
	const head = "[2031-03-01 10:07:01,120] ERROR [sink|task-0] WorkerSinkTask{id=sink-0} Task threw an uncaught and unrecoverable exception. Task is being killed and will not recover until manually restarted (org.apache.kafka.connect.runtime.WorkerTask:212)\n"
	const trace = "org.apache.kafka.connect.errors.ConnectException: Exiting WorkerSinkTask due to unrecoverable exception.\n\tat a.b.C.d(C.java:1)\nCaused by: org.apache.kafka.connect.errors.DataException: no key schema\n\t... 10 more\n"
	const next = "[2031-03-01 10:07:02,000] INFO fine (a.B)\njava.lang.IllegalStateException: of something else\n"
	for log, want := range map[string]string{
		head + trace:        "DataException",
		head + trace + next: "DataException",
		head + next:         "“threw an uncaught and unrecoverable exception”",
	} {
		d, _ := classify(t, log)
		if got := d.Primary().Headline; !strings.HasPrefix(got, want+",") {
			t.Errorf("%q, want %q", got, want)
		}
	}
}

// A program that dies by an error that nobody logged says so all the same.
func TestAnErrorThatNobodyLogged(t *testing.T) {
	const log = `2031-03-01 07:00:01,120 INFO mails started
Traceback (most recent call last):
  File "/app/mails.py", line 31, in main
    handle(json.loads(msg.value()))
json.decoder.JSONDecodeError: Expecting value: line 1 column 1 (char 0)
`
	d, _ := classify(t, log+log)
	if f := d.Primary(); !strings.HasPrefix(f.Headline, "2 × JSONDecodeError") {
		t.Errorf("%s: %s", f.Class, f.Headline)
	}
}

// A step that changes something, or declares a deploy over, needs more than these lines show.
func TestFirstStepOfAnAmbiguousLine(t *testing.T) {
	for log, want := range map[string]string{
		clientLines("09:00:00", "Disconnecting from node 2 due to request timeout."):                                  "whether other clients time out",
		clientLines("09:00:00", "Request joining group due to: group is already rebalancing", "09:00:03", joinedLine): "how often the generation rises",
	} {
		d, _ := classify(t, log)
		if _, own := d.Primary().Fact(logs.CauseFact); !own || !strings.HasPrefix(d.Primary().Decides, want) {
			t.Errorf("%q, want %q", d.Primary().Decides, want)
		}
	}
}
