package playbooks

import (
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func readLogFile(t *testing.T, name string) string {
	t.Helper()

	lines, err := os.ReadFile("testdata/logs/" + name + ".log")
	if err != nil {
		t.Fatal(err)
	}

	return string(lines)
}

func TestTheStepFollowsTheReasonInTheLog(t *testing.T) {
	for name, want := range map[string]struct{ step, words string }{
		"python-session":     {logQuestionID, "pause of the consumer"},
		"transport-failure":  {"look-at-the-network", "restart of that broker"},
		"aiokafka-no-logger": {"unblock-the-heartbeats", "asyncio.to_thread()"},
		"frozen-consumer":    {"find-the-pause", "consumer-payments-1"},
	} {
		d := diagnoseLogFile(t, name)
		filled := view(t, d)
		answer := show(wording.Answer(filled))

		if d.Primary().Class.Timeout() != diagnose.SessionTimeout || filled.Step.ID != want.step || !strings.Contains(answer, want.words) {
			t.Errorf("%s: want a session timeout, and the step %s with %q:\n%s", name, want.step, want.words, answer)
		}
	}
}

// The line doesn't say whether the process paused or its network failed.
func TestALoggedSessionTimeoutWithoutAReasonIsAskedAbout(t *testing.T) {
	d := diagnoseLogText(t, "%4|1772533267.412|SESSTMOUT|rdkafka#consumer-1| [thrd:main]: Consumer group session timed out "+
		"(in join-state steady) after 45310 ms without a successful response from the group coordinator "+
		"(broker 1, last error was Success): revoking assignment and rejoining group")

	if got := describeFirstStep(t, d); got != logQuestionID {
		t.Fatalf("the first step is %s", got)
	}

	for sign, want := range map[logSign]string{signFailedRequests: "look-at-the-network", signGap: "find-the-pause"} {
		if got := chooseSign(t, defaultSet(t), d, sign).Step.ID; got != want {
			t.Errorf("%s leads to %s, want %s", sign, got, want)
		}
	}
}

func TestALineThatBothPythonLibrariesWriteLeavesItAiokafkas(t *testing.T) {
	lines := "Heartbeat failed for group mail because it is rebalancing\n" + readLogFile(t, "aiokafka-no-logger")

	if library := libraryOf(factsOf(diagnoseLogText(t, lines))); library != diagnose.LibraryAiokafka {
		t.Errorf("the library is %q", library)
	}
}

func TestAPollTimeoutCitesTheDatabaseThatFailedBefore(t *testing.T) {
	citesDatabase := func(d diagnose.Diagnosis) bool {
		return slices.ContainsFunc(d.Primary().Citations, func(c diagnose.Citation) bool {
			return strings.Contains(c.Value, "9 lines") && strings.Contains(c.Value, "Connection is not available")
		})
	}

	lines := readLogFile(t, "database-down")
	if !citesDatabase(diagnoseLogText(t, lines)) {
		t.Error("its timeouts aren't cited")
	}

	anHourLater := strings.Replace(lines, "T09:05:00", "T10:05:00", 1)
	if citesDatabase(diagnoseLogText(t, anHourLater)) {
		t.Error("timeouts that had ended an hour before are cited")
	}
}

func TestAnApplicationsTimeZoneChangesNoAnswer(t *testing.T) {
	inZone := func(localTime string) diagnose.Diagnosis {
		return diagnoseLogText(t, strings.Replace(readLogFile(t, "local-time"), "2031-03-04 18:06:30", localTime, 1))
	}

	inUTC := inZone("2031-03-04 09:06:30")
	if class := inUTC.Primary().Class; class != diagnose.PollInterval {
		t.Fatalf("in UTC it is %s", class)
	}

	for _, localTime := range []string{"2031-03-04 18:06:30", "2031-03-04 04:06:30", "2031-03-04 23:06:30", "2031-03-03 22:06:30"} {
		local := inZone(localTime)

		hasSameWords := local.Primary().Headline == inUTC.Primary().Headline && local.Primary().Summary == inUTC.Primary().Summary
		if !hasSameWords || !slices.Equal(listStepIDs(t, local), listStepIDs(t, inUTC)) {
			t.Errorf("at %s:\n%s", localTime, show(wording.Answer(view(t, local))))
		}
	}

	// No zone is that far from UTC.
	if summary := inZone("2031-03-05 09:06:30").Primary().Summary; !strings.Contains(summary, "Not counted") {
		t.Errorf("a poll timeout of the day before counts: %s", summary)
	}
}

func TestJavasKIP848StatesTellTheTimersApart(t *testing.T) {
	const member = "[2031-03-04 09:00:00,100] INFO [Consumer clientId=meters-1, groupId=meters] Member zBhLCQBWQ622T9ctIB9cpA with epoch 3 "
	const lateOnWaking = "[2031-03-04 09:00:20,100] WARN [Consumer clientId=meters-1, groupId=meters] Time between subsequent calls " +
		"to poll() was longer than the configured max.poll.interval.ms, exceeded approximately by 19000 ms.\n"

	for lines, want := range map[string]diagnose.Class{
		member + "transitioned from STABLE to FENCED.\n":                     diagnose.SessionTimeout,
		member + "transitioned from LEAVING to STALE.\n":                     diagnose.PollInterval,
		member + "transitioned from RECONCILING to FENCED.\n":                diagnose.RebalanceTimeout,
		member + "transitioned from RECONCILING to FENCED.\n" + lateOnWaking: diagnose.RebalanceTimeout,
	} {
		if got := diagnoseLogText(t, lines).Primary().Class; got != want {
			t.Errorf("%s, want %s:\n%s", got, want, lines)
		}
	}

	slowLink := diagnoseLogsAlone(t, "java-848-slow-link", "client")
	if slowLink.Primary().Class != diagnose.SessionTimeout || slices.Contains(listStepIDs(t, slowLink), logQuestionID) {
		t.Errorf("a slow link:\n%s", show(wording.Answer(view(t, slowLink))))
	}
}
