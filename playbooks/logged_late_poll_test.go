package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// librdkafkaTimeout is written at 09:05:00 UTC.
const (
	librdkafkaTimeout = "%4|1930381500.000|MAXPOLL|rdkafka#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 212ms " +
		"(adjust max.poll.interval.ms for long-running message processing): leaving group\n"
	librdkafkaCommit = `ERROR worker: commit failed: KafkaError{code=UNKNOWN_MEMBER_ID,val=25,str="Commit failed: Broker: Unknown member"}` + "\n"

	javaTimeout = "WARN [Consumer clientId=consumer-mail-1, groupId=mail] consumer poll timeout has expired.\n"
	javaCommit  = "INFO [Consumer clientId=consumer-mail-1, groupId=mail] Failing OffsetCommit request since the consumer is not part of an active group\n"
	javaStart   = "INFO [Consumer clientId=consumer-mail-1, groupId=mail] Subscribed to topic(s): mail\n"
)

func stampLine(clock, line string) string { return "2031-03-04 " + clock + " " + line }

func writeJavaJoin(memberID string) string {
	return "INFO [Consumer clientId=consumer-mail-1, groupId=mail] Successfully joined group with generation " +
		"Generation{generationId=9, memberId='consumer-mail-1-" + memberID + "', protocol='range'}\n"
}

func TestOnlyALineAfterTheLastPollTimeoutAllowsMoreTime(t *testing.T) {
	const backgroundCommit = "%4|1930381505.000|COMMITFAIL|rdkafka#consumer-1| [thrd:main]: " +
		"Offset commit (auto) failed for 1/1 partition(s): Broker: Unknown member\n"

	timedOut := stampLine("09:05:00", javaTimeout)
	oneRound := timedOut + stampLine("09:06:00", javaCommit)
	rejoined := stampLine("09:06:03", writeJavaJoin("1b6f1c52-8a41-4d0e-9d55-3f1a2c7e9b10"))

	for name, c := range map[string]struct {
		log      string
		hasEnded bool
	}{
		"a commit before":                {stampLine("08:58:00Z", librdkafkaCommit) + librdkafkaTimeout, false},
		"before, in a zone ahead of UTC": {stampLine("10:58:00", librdkafkaCommit) + librdkafkaTimeout, false},
		"after, in a zone behind UTC":    {librdkafkaTimeout + stampLine("04:06:30", librdkafkaCommit), true},
		"the newest line first":          {stampLine("09:06:00", javaCommit) + timedOut, true},
		"a background commit after":      {librdkafkaTimeout + backgroundCommit, false},
		"no times, a commit before":      {javaCommit + javaTimeout, false},
		"no times, before and after":     {javaCommit + javaTimeout + javaCommit, true},
		"no times, a second timeout":     {javaTimeout + javaCommit + javaTimeout, false},
		"a second timeout":               {oneRound + rejoined + stampLine("09:20:00", javaTimeout), false},
		"a second round":                 {oneRound + rejoined + stampLine("09:20:00", javaTimeout) + stampLine("09:21:00", javaCommit), true},
		"it only rejoined":               {timedOut + rejoined, true},
		"it was started after a commit":  {oneRound + stampLine("09:06:30", javaStart), true},
		"a new process's commit":         {timedOut + stampLine("09:05:30", javaStart) + stampLine("09:08:00", javaCommit), false},
		"it was killed":                  {librdkafkaTimeout + "worker-1 exited with code 137\n", false},
	} {
		step, _ := defaultSet(t).Next(diagnoseLogText(t, c.log), nil)

		if strings.HasPrefix(step.Title, "Allow more time") != c.hasEnded {
			t.Errorf("%s: got %q", name, step.Title)
		}
	}
}

func TestTheAdvisedLimitOutlastsTheLoggedPoll(t *testing.T) {
	const (
		pollError = `ERROR worker: KafkaError{code=_MAX_POLL_EXCEEDED,val=-147,str="Application maximum poll interval (300000ms) exceeded by 212ms"}` + "\n"
		settings  = "INFO ConsumerConfig values: \n\tclient.id = consumer-mail-1\n\tgroup.id = mail\n" +
			"\tmax.poll.interval.ms = 300000\n\tmax.poll.records = 1\n"

		firstTry      = "more-time max.poll.interval.ms=600000"
		for13Minutes  = "more-time max.poll.interval.ms=1200000"
		for17Minutes  = "more-time max.poll.interval.ms=1560000"
		asksAboutHang = "find-the-blocked-call"
	)

	started := stampLine("08:00:00", settings)
	timedOut := stampLine("09:05:00", javaTimeout)
	committed := stampLine("09:13:00", javaCommit)
	earlierRound := stampLine("08:20:00", javaTimeout) + stampLine("08:21:00", javaCommit)
	laterCommit := stampLine("09:50:00", javaCommit)

	for name, c := range map[string]struct{ log, want string }{
		"Java's commit":            {started + timedOut + committed, for13Minutes},
		"among other commits":      {started + earlierRound + timedOut + committed + laterCommit, for13Minutes},
		"an unknown limit":         {timedOut + committed, "one-slow-record max.poll.interval.ms=1200000 max.poll.records=10"},
		"librdkafka's error":       {librdkafkaTimeout + stampLine("09:17:00", pollError), for17Minutes},
		"the same in India":        {librdkafkaTimeout + stampLine("14:47:00", pollError), for17Minutes},
		"the same in New York":     {librdkafkaTimeout + stampLine("04:17:00", pollError), for17Minutes},
		"an error without a stamp": {librdkafkaTimeout + pollError, firstTry},
		"one stall of hours":       {started + timedOut + stampLine("13:00:00", javaCommit), asksAboutHang},
	} {
		if got := describeFirstStep(t, diagnoseLogText(t, c.log)); got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestOnlyItsOwnWordsNameAPythonLibrary(t *testing.T) {
	const unknownMember = "[Error 25] UnknownMemberIdError: orders"

	for line, want := range map[string]diagnose.Library{
		"OffsetCommit failed for group orders due to group error (" + unknownMember + "), will rejoin": diagnose.LibraryAiokafka,
		"Auto offset commit failed: " + unknownMember:                                                  diagnose.LibraryAiokafka,
		"Auto offset commit failed for group orders: " + unknownMember:                                 diagnose.LibraryKafkaPython,
		"Heartbeat poll expired, leaving group":                                                        diagnose.LibraryKafkaPython,
		"ERROR commit failed: " + unknownMember:                                                        "",
		"Heartbeat failed for group orders: generation id is not current.":                             "",
	} {
		facts := factsOf(diagnoseLogText(t, line))

		if got := libraryOf(facts); got != want {
			t.Errorf("%s: got %q, want %q", line, got, want)
		}
		if possible := facts["possible_libraries"].Text; want == "" && possible != "kafka-python aiokafka" {
			t.Errorf("%s: the possible libraries are %q", line, possible)
		}
	}
}

func TestAConnectWorkersCardNamesItsOwnTimeout(t *testing.T) {
	const line = "WARN [Worker clientId=connect-1, groupId=pipes] worker poll timeout has expired."

	finding := diagnoseLogText(t, line).Primary()

	if finding.Headline != "Group pipes lost a Connect worker: it exceeded rebalance.timeout.ms" {
		t.Errorf("the headline is %q", finding.Headline)
	}
	if strings.Contains(finding.Summary, "max.poll.interval.ms") {
		t.Errorf("the summary is %q", finding.Summary)
	}
}

func TestSlowWorkInStreamsLeadsToMoreTimeAndFewerRecords(t *testing.T) {
	d := recordedEviction{evidence: recordings + "streams"}.diagnose(t)

	step := answerStep(t, defaultSet(t), d, "find-the-blocked-call", diagnose.No).Step
	if step.ID != "one-slow-record" {
		t.Errorf("the answer leads to %s", step.ID)
	}
}
