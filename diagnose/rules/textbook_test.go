package rules

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// These recordings are of one Java consumer in a new group, on Kafka 3.9. It sleeps 15 s under a poll limit of 10 s, or
// is stopped for 60 s.

func dropPrometheus(e *diagnose.Evidence) {
	skipped := diagnose.Reading{Status: diagnose.StatusSkipped}

	e.Metrics = diagnose.MetricsSource{Reading: skipped}
	e.Alert = diagnose.Alert{Reading: skipped}
	e.ClientsReading = skipped
	e.Clients = nil

	for i := range e.Brokers {
		e.Brokers[i].Signals = nil
	}
}

func hasLostMembers(d diagnose.Diagnosis) bool {
	return slices.ContainsFunc(d.Health, func(h diagnose.Health) bool {
		_, found := h.Sign(diagnose.SignMembersLost)
		return found
	})
}

func TestTextbookEvictionsAreNamedAndAreTrouble(t *testing.T) {
	sources := map[string]func(*diagnose.Evidence){"as recorded": asRecorded, "without Prometheus": dropPrometheus}

	for name, want := range map[string]diagnose.Class{
		"sleep-in-new-group":        diagnose.PollInterval,
		"sleep-before-first-commit": diagnose.PollInterval,
		"stopped-busy":              diagnose.SessionTimeout,
		"stopped-idle":              diagnose.SessionTimeout,
		"stopped-beside-neighbours": diagnose.SessionTimeout,
		"stopped-without-metrics":   diagnose.SessionTimeout,
	} {
		for source, change := range sources {
			d := classifyRecording(t, name, change)

			if f := d.Primary(); f.Class != want || f.Urgency != diagnose.Today {
				t.Errorf("%s, %s: %s (%s), want %s today", name, source, f.Class, f.Urgency, want)
			}
			if !hasLostMembers(d) {
				t.Errorf("%s, %s: its health shows no eviction, so it gets no card", name, source)
			}
		}
	}
}

func TestOnlyMissedHeartbeatsAreASessionTimeout(t *testing.T) {
	// Without commits no timing points anywhere. The counters leave the process and its network.
	f := classifyRecording(t, "stopped-idle", func(e *diagnose.Evidence) { e.Groups[0].History.Commits = nil }).Primary()

	if f.Class != diagnose.SessionTimeout || !mayBe(f, diagnose.ClientUnreachable) {
		t.Errorf("%s, or else %v", f.Class, f.Alternatives)
	}
}

func TestAStoppedStaticMemberGetsItsCandidates(t *testing.T) {
	f := classifyRecording(t, "stopped-static", asRecorded).Primary()

	if !mayBe(f, diagnose.SessionTimeout) || f.Class == diagnose.PollIntervalStatic {
		t.Errorf("%s, or else %v", f.Class, f.Alternatives)
	}
}

func TestOtherGroupsJudgeTheCoordinatorWithoutAWatcher(t *testing.T) {
	if f := classifyRecording(t, "stopped-beside-neighbours", dropPrometheus).Primary(); mayBe(f, diagnose.CoordinatorTrouble) {
		t.Errorf("other groups kept their members, and it may still be the coordinator: %v", f.Alternatives)
	}

	allAtOnce := func(e *diagnose.Evidence) {
		dropPrometheus(e)

		losses := e.Departures.Losses
		for i := range losses {
			losses[i].By = losses[len(losses)-1].By
		}
	}

	if f := classifyRecording(t, "stopped-beside-neighbours", allAtOnce).Primary(); f.Class != diagnose.CoordinatorTrouble {
		t.Errorf("most groups lost members at once, and it is %s", f.Class)
	}
}

func TestANewGroupStaysInTroubleWhenItsEvictionLeavesTheWindow(t *testing.T) {
	f := classifyRecording(t, "sleep-in-new-group", func(e *diagnose.Evidence) { e.WindowSeconds = 60 }).Primary()

	if f.Urgency != diagnose.Today || !strings.Contains(f.Summary, "I haven't mentioned on-call") {
		t.Errorf("%s: %s %s", f.Urgency, f.Headline, f.Summary)
	}
}

func TestConsoleConsumersThatClosedBeforeARestartStayQuiet(t *testing.T) {
	d := classifyRecording(t, "closed-before-restart", asRecorded)

	for _, f := range d.Findings {
		if f.Class == diagnose.Undecided || f.Family == diagnose.FamilyEvictionTrigger {
			t.Errorf("%s: %s", f.Class, f.Headline)
		}
	}
}

// Group tumilosa left at its poll limit, which causes no error. Five minutes later group riboz woke from its pause.
func TestAnAlertOnRejectionsNamesTheGroupThatGotThem(t *testing.T) {
	for name, change := range map[string]func(*diagnose.Evidence){
		"as recorded":                         asRecorded,
		"without Prometheus":                  dropPrometheus,
		"a rule that Prometheus doesn't show": func(e *diagnose.Evidence) { e.Alert = diagnose.Alert{} },
		"a question": func(e *diagnose.Evidence) {
			e.Trigger = nil
			e.ErrorName = diagnose.UnknownMemberID
		},
	} {
		f := classifyRecording(t, "alert-of-another-group", change).Primary()
		if f.Subject != "group riboz" || f.Class != diagnose.SessionTimeout {
			t.Errorf("%s: %s", name, f.Headline)
		}
	}
}

func TestAnAlertOnRejectionsBlamesNoGroupThatGotNone(t *testing.T) {
	d := classifyRecording(t, "alert-of-another-group", func(e *diagnose.Evidence) {
		e.Groups = slices.DeleteFunc(e.Groups, func(g diagnose.Group) bool { return g.ID == "riboz" })
	})

	if f := d.Primary(); f.Class != diagnose.UnexplainedAlert {
		t.Errorf("%s: %s", f.Class, f.Headline)
	}
}

// The broker was restarted by hand for the third time in 11 minutes, and six consumers got one error each.
func TestABurstIsNamedBesideARestartLoop(t *testing.T) {
	if f := classifyRecording(t, "burst-after-third-restart", asRecorded).Primary(); !f.IsRestartLoop() {
		t.Errorf("about the cluster: %s", f.Headline)
	}

	f := classifyRecording(t, "burst-after-third-restart", func(e *diagnose.Evidence) { e.ErrorName = diagnose.FetchSessionIDNotFound }).Primary()
	if f.Class != diagnose.RestartBurst || f.Urgency == diagnose.NothingToDo {
		t.Errorf("about the error: %s (%s)", f.Headline, f.Urgency)
	}
}

func TestARestartLoopExplainsNoGroupThatEmptiedBetweenRestarts(t *testing.T) {
	f := classifyRecording(t, "burst-after-third-restart", func(e *diagnose.Evidence) { e.Target.Group = "shipping" }).Primary()

	if f.Subject != "group shipping" {
		t.Errorf("%s leads: %s", f.Subject, f.Headline)
	}
}

func TestAnAlertOnRejectionsGetsTheirCount(t *testing.T) {
	f := classifyRecording(t, "alert-of-another-group", asRecorded).Primary()

	countsThem := func(c diagnose.Citation) bool { return strings.Contains(c.Value, "UNKNOWN_MEMBER_ID at broker 1") }
	if !slices.ContainsFunc(f.Citations, countsThem) {
		t.Errorf("it cites %v", f.Citations)
	}
}

// The topic is two minutes old, and gets a record a second. Its consumer was stopped 26 s ago.
func TestLagOnANewTopicIsDatedByItsRecentWrites(t *testing.T) {
	if f := classifyRecording(t, "stopped-on-new-topic", asRecorded).Primary(); !strings.Contains(f.Summary, "26 s behind") {
		t.Error(f.Summary)
	}
}
