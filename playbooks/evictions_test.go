package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func withFacts(d diagnose.Diagnosis, facts ...diagnose.Fact) diagnose.Diagnosis {
	d.Findings = slices.Clone(d.Findings)
	finding := &d.Findings[0]

	isReplaced := func(old diagnose.Fact) bool {
		return slices.ContainsFunc(facts, func(f diagnose.Fact) bool { return f.Name == old.Name })
	}
	finding.Facts = append(slices.DeleteFunc(slices.Clone(finding.Facts), isReplaced), facts...)

	return d
}

func secondsFact(name string, n float64) diagnose.Fact { return num(name, diagnose.UnitSeconds, n) }

func requireStep(t *testing.T, d diagnose.Diagnosis, id string) richtext.Step {
	t.Helper()

	for _, step := range defaultSet(t).Steps(d) {
		if step.ID == id {
			return step
		}
	}

	t.Fatalf("%s has no step %s", d.Primary().Class, id)

	return richtext.Step{}
}

func listStepIDs(t *testing.T, d diagnose.Diagnosis) []string {
	var ids []string
	for _, step := range defaultSet(t).Steps(d) {
		ids = append(ids, step.ID)
	}

	return ids
}

func TestASessionTimeoutBeginsWithTheLibrarysUsualReason(t *testing.T) {
	for library, want := range map[diagnose.Library]string{
		"":                       "Find and end the pause",
		diagnose.LibraryJava:     "Find and end the pause",
		diagnose.LibrarySarama:   "Find and end the pause",
		diagnose.LibraryKafkaJS:  "outlast the slowest handler",
		diagnose.LibraryAiokafka: "outlast the slowest handler",
	} {
		step, _ := defaultSet(t).Next(withLibrary(livedThroughPause(), library), nil)
		if !strings.Contains(step.Title, want) {
			t.Errorf("%q: got %q, want %q", library, step.Title, want)
		}
	}
}

func TestAKnownReasonChoosesTheFirstStep(t *testing.T) {
	for reason, want := range map[string]string{
		"froze": "find-the-pause", "blocked": "outlast-the-handler", "network": "look-at-the-network", "crash": "end-the-crashes",
	} {
		d := withFacts(withLibrary(livedThroughPause(), diagnose.LibraryKafkaJS), txt("reason", reason))
		if ids := listStepIDs(t, d); ids[0] != want {
			t.Errorf("%s: the steps are %v, want %s first", reason, ids, want)
		}
	}
}

func TestSlowHandlersAreExcusedOnlyWhereHeartbeatsHaveTheirOwnThread(t *testing.T) {
	for _, library := range []diagnose.Library{"", diagnose.LibraryKafkaJS, diagnose.LibraryAiokafka} {
		d := withFacts(withLibrary(sessionDoubt(), library), secondsFact("away_seconds", 20))

		for _, step := range defaultSet(t).Steps(d) {
			if strings.Contains(step.View.Avoid.String(), "shrink") {
				t.Errorf("%q, step %s: %s", library, step.ID, step.View.Avoid)
			}
		}
	}
}

func TestAnOpenPollTimeoutIsCheckedFirst(t *testing.T) {
	lines := map[diagnose.Library]string{
		"":                          "poll timeout (librdkafka: MAXPOLL)",
		diagnose.LibraryJava:        "poll timeout has expired",
		diagnose.LibraryLibrdkafka:  "MAXPOLL",
		diagnose.LibraryKafkaPython: "in 2.0: poll expired",
		diagnose.LibraryAiokafka:    "LeaveGroup request succeeded (needs level INFO)",
	}
	classes := []diagnose.Class{
		diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone, diagnose.RebalanceTimeout,
		diagnose.JoinSyncRace, diagnose.SickLeader, diagnose.Undecided,
	}

	for library, line := range lines {
		for _, class := range classes {
			d := withFacts(withLibrary(livedThroughPause(), library), txt("poll_timeout_open", "yes"), secondsFact("longest_silence_seconds", 60))
			d.Findings[0].Class = class

			steps := defaultSet(t).Steps(d)
			if steps[0].ID != logQuestionID || !strings.Contains(steps[0].View.Tells.String(), line) {
				t.Errorf("%q, %s: the first step is %q", library, class, steps[0].Title)
			}

			for _, step := range steps {
				if advisedSession.MatchString(step.Title) && !strings.HasPrefix(step.Title, "Unless its log shows a poll timeout") {
					t.Errorf("%q, %s: a longer session has no condition: %s", library, class, step.Title)
				}
			}
		}
	}
}

func TestRulesSayWhenAPollTimeoutIsOpen(t *testing.T) {
	checked := 0

	for name, d := range corpus(t) {
		finding := d.Primary()
		_, isAboutALoss := finding.Fact("lost_members")
		isOpen := slices.ContainsFunc(finding.Alternatives, func(a diagnose.Alternative) bool { return a.Class == diagnose.PollInterval })

		// A late member that came back gets a longer poll limit either way.
		_, hasReturned := finding.Fact("return_seconds")
		hasSameFix := finding.Class == diagnose.RebalanceTimeout && hasReturned

		// A pause of the whole process has to end, whichever timer it overran.
		reason, _ := finding.Fact("reason")
		hasPaused := reason.Text == "froze" || reason.Text == "gc"

		if !isAboutALoss || !isOpen || hasSameFix || hasPaused {
			continue
		}

		checked++
		if !factsOf(d).isPollTimeoutOpen() {
			t.Errorf("%s: a poll timeout is an alternative, but the fact is missing", name)
		}
	}

	if checked == 0 {
		t.Error("no case leaves a poll timeout open")
	}
}

func TestALongerSessionTakesTheOtherTimeoutsAlong(t *testing.T) {
	for library, want := range map[diagnose.Library]string{
		diagnose.LibraryJava:     "session.timeout.ms=90000",
		diagnose.LibraryFranzGo:  "kgo.SessionTimeout(90000 * time.Millisecond)",
		diagnose.LibrarySarama:   "Consumer.Group.Session.Timeout = 90000 * time.Millisecond\nNet.ReadTimeout = 95000 * time.Millisecond",
		diagnose.LibraryAiokafka: "session_timeout_ms=90000\nrequest_timeout_ms=95000",
		diagnose.LibraryKafkaJS:  "sessionTimeout: 90000\nrebalanceTimeout: 90000",
	} {
		d := withFacts(withLibrary(livedThroughPause(), library), txt("reason", "froze"), secondsFact("longest_silence_seconds", 60))
		if library != diagnose.LibraryJava {
			d = withFacts(d, secondsFact("rebalance_timeout_seconds", 45))
		}

		if got := requireStep(t, d, "longer-session").View.Command; got != want {
			t.Errorf("%s: got %q, want %q", library, got, want)
		}
	}
}

// With a longer session alone, the followers give up their SyncGroup after 30 s, and the group rebalances for good.
func TestJavasFollowersGetToWaitForASlowLeader(t *testing.T) {
	d := withFacts(withLibrary(livedThroughPause(), diagnose.LibraryJava), secondsFact("longest_silence_seconds", 60))
	d.Findings[0].Class = diagnose.SickLeader

	const want = "session.timeout.ms=90000\nrequest.timeout.ms=90000"
	if got := requireStep(t, d, "outlast-the-stall").View.Command; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestALongerSessionIsSafeForAnUnknownLibrary(t *testing.T) {
	d := withFacts(livedThroughPause(), secondsFact("longest_silence_seconds", 60), secondsFact("poll_limit_seconds", 60))
	step := requireStep(t, d, "longer-session")

	for _, want := range []string{
		"max.poll.interval.ms=150000", "its rebalance timeout", "Net.ReadTimeout = 95000 * time.Millisecond", "request_timeout_ms=95000",
	} {
		if !strings.Contains(step.Title+step.Text, want) {
			t.Errorf("%q is missing: %s. %s", want, step.Title, step.Text)
		}
	}
}

func TestALongPollLimitSaysHowToTellTheBot(t *testing.T) {
	d := withFacts(pollBreach(), secondsFact("per_record_seconds", 400))

	if text := requireStep(t, d, "one-slow-record").Text; !strings.Contains(text, `{match: "orders", max_lag: 14m}`) {
		t.Error(text)
	}
}

func TestOldKafkaPythonGetsTheTimeoutsThatItStartsWith(t *testing.T) {
	d := withFacts(withLibrary(pollBreach(), diagnose.LibraryKafkaPython), secondsFact("per_record_seconds", 400))
	text := requireStep(t, d, "one-slow-record").Text

	if !strings.Contains(text, "request_timeout_ms=845000") || !strings.Contains(text, "connections_max_idle_ms, such as 850000") {
		t.Error(text)
	}
}

func TestALateRejoinGetsItsLibrarysSettings(t *testing.T) {
	late := withFacts(livedThroughPause(), secondsFact("rebalance_timeout_seconds", 30), secondsFact("session_timeout_seconds", 95))
	late.Findings[0].Class = diagnose.RebalanceTimeout

	first := answerStep(t, defaultSet(t), withLibrary(late, diagnose.LibraryKafkaGo), "read-the-heartbeat-interval", diagnose.Yes).Step
	if want := "ReaderConfig.HeartbeatInterval: 3000 * time.Millisecond"; first.View.Command != want {
		t.Errorf("got %q, want %q", first.View.Command, want)
	}

	for library, want := range map[diagnose.Library]string{
		diagnose.LibraryJava:     "max.poll.interval.ms=90000",
		diagnose.LibrarySarama:   "Consumer.Group.Rebalance.Timeout = 90000 * time.Millisecond\nNet.ReadTimeout = 95000 * time.Millisecond",
		diagnose.LibraryAiokafka: "rebalance_timeout_ms=90000\nrequest_timeout_ms=95000",
		diagnose.LibraryKafkaJS:  "rebalanceTimeout: 90000",
		diagnose.LibraryKafkaGo:  "ReaderConfig.RebalanceTimeout: 90000 * time.Millisecond\nReaderConfig.SessionTimeout: 95000 * time.Millisecond",
	} {
		if got := requireStep(t, withLibrary(late, library), "more-time-to-rejoin").View.Command; got != want {
			t.Errorf("%s: got %q, want %q", library, got, want)
		}
	}
}
