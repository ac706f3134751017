package demo

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestEachScenarioHasItsRecording(t *testing.T) {
	for _, p := range Scenarios() {
		r, err := LoadRecording(p.Name)
		if err != nil {
			t.Fatal(err)
		}
		if got := rules.Classify(r.Snapshots[0], diagnose.DefaultLimits()).Primary().Class; got != p.expect {
			t.Errorf("%s is judged %s", p.Name, got)
		}
	}
}

// A recording that is moved to the present must not deny the evictions that the card has just counted.
func TestThrashingEndsAfterItsRepair(t *testing.T) {
	p, err := FindScenario("cache-thrash")
	if err != nil {
		t.Fatal(err)
	}
	r, err := LoadRecording(p.Name)
	if err != nil {
		t.Fatal(err)
	}
	fixed := r.Fixed[0]
	up, ok := rules.Classify(fixed, diagnose.DefaultLimits()).Primary().Fact("up_seconds")
	if !ok || up.Number > p.repairTakes.Seconds() {
		t.Errorf("the repaired broker has been up for %.0f s, but only %s pass after Done", up.Number, p.repairTakes)
	}
}

func TestAGroupThatIsFarBehindAfterItsFixHasNotRecovered(t *testing.T) {
	recording, err := LoadRecording("poll-interval")
	if err != nil {
		t.Fatal(err)
	}

	evidence := recording.Fixed[len(recording.Fixed)-1]
	past := diagnose.EarlierGroup{ID: "orders", Recovered: evidence.At.Add(-time.Minute), Fixed: true}
	evidence.Earlier = &diagnose.Earlier{Groups: []diagnose.EarlierGroup{past}}

	diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
	answer := wording.Answer(wording.View{Target: evidence.Target, Diagnosis: &diagnosis})

	const title = "🟢 Group orders no longer loses consumers, and is catching up — Nothing to do"
	if answer.Title.String() != title || !strings.Contains(answer.Summary.String(), "Lag is 328 (15 min behind) and shrinking") {
		t.Errorf("the answer is %s\n%s", answer.Title, answer.Summary)
	}
}

func TestEachScenarioAnswersAboutANamedError(t *testing.T) {
	for _, scenario := range Scenarios() {
		recording, err := LoadRecording(scenario.Name)
		if err != nil {
			t.Fatal(err)
		}
		player := NewPlayer(recording, time.Now)

		for _, name := range []diagnose.ErrorName{diagnose.FetchSessionIDNotFound, diagnose.UnknownMemberID} {
			evidence, err := player.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Cluster: Cluster}, ErrorName: name})
			if err != nil {
				t.Fatal(err)
			}

			diagnosis := rules.Classify(evidence, diagnose.DefaultLimits())
			lead := diagnosis.Primary()
			said := lead.Headline
			if scenario.expect.Trigger() == "" { // only an eviction must never come before the answer
				said += diagnosis.ErrorNote
			}

			if !name.CanComeFrom(lead.Class) && !strings.Contains(said, string(name)) {
				t.Errorf("%s, asked about %s: %s", scenario.Name, name, said)
			}
		}
	}
}

// The session of the recorded consumer is 45 s.
func TestFailuresWhileASessionRunsOutPointToTheNetwork(t *testing.T) {
	const (
		noAnswer     = "Disconnecting from node 2147483646 due to request timeout."
		noConnection = "Disconnecting from node 1 due to socket connection setup timeout. The timeout value is 10034 ms."
		timedOut     = "Group coordinator 10.20.0.11:9092 (id: 2147483646 rack: null) is unavailable or invalid due to cause: " +
			"session timed out without receiving a heartbeat response. isDisconnected: false. Rediscovery will be attempted."
	)

	recording, err := LoadRecording("session-timeout")
	if err != nil {
		t.Fatal(err)
	}
	evidence := recording.Snapshots[0]
	lost := rules.Classify(evidence, diagnose.DefaultLimits()).Primary().Dropout().At

	line := func(before time.Duration, words string) string {
		return lost.Add(-before).UTC().Format(time.DateTime) + " INFO [Consumer clientId=consumer-checkout-2, groupId=checkout] " + words + "\n"
	}

	for name, c := range map[string]struct {
		failure string
		want    diagnose.Class
	}{
		"a request times out":        {line(15*time.Second, noAnswer), diagnose.ClientUnreachable},
		"a connection times out":     {line(20*time.Second, noConnection), diagnose.ClientUnreachable},
		"both, as the process wakes": {line(time.Second, noAnswer) + line(0, noConnection), diagnose.SessionTimeout},
		"before the process froze":   {line(44*time.Second, noConnection), diagnose.SessionTimeout},
	} {
		text, err := logs.Read(strings.NewReader(c.failure+line(0, timedOut)), logs.Options{Now: evidence.At})
		if err != nil {
			t.Fatal(err)
		}
		lines, _ := logs.SelectGiven(text, "checkout", lost, evidence.At)

		if got := rules.Classify(logs.AttachGiven(evidence, lines), diagnose.DefaultLimits()).Primary(); got.Class != c.want {
			t.Errorf("%s: got %s (%s), want %s", name, got.Class, got.Headline, c.want)
		}
	}
}
