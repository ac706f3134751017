package playbooks

import (
	"regexp"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

var (
	advisedSession   = regexp.MustCompile(`session[._]timeout[._]ms=(\d+)`)
	advisedPollLimit = regexp.MustCompile(`max[._]poll[._]interval[._]ms=(\d+)`)
)

// findAdvisedSeconds returns the timeout that a text sets, or else the present one.
func findAdvisedSeconds(setting *regexp.Regexp, text string, present float64) float64 {
	match := setting.FindStringSubmatch(text)
	if match == nil {
		return present
	}

	ms, _ := strconv.ParseFloat(match[1], 64)

	return ms / 1000
}

// explainRefusal says why a client or its broker would refuse the timeouts that a text sets. A session that isn't
// lowered stays above the heartbeat interval and the broker's minimum.
func explainRefusal(text string, step richtext.Step, facts values) string {
	const librdkafkaMaxSession, librdkafkaMaxPollLimit = 3600, 86400

	sessionNow := facts["session_timeout_seconds"].Number
	pollLimitNow := max(facts["rebalance_timeout_seconds"].Number, facts["poll_limit_seconds"].Number)
	session := findAdvisedSeconds(advisedSession, text, sessionNow)
	pollLimit := findAdvisedSeconds(advisedPollLimit, text, pollLimitNow)

	raisesSession := session > sessionNow
	asksForPollLimit := strings.Contains(step.Text, "max.poll.interval.ms is lower, raise it too")

	switch {
	case session < sessionNow || pollLimit < pollLimitNow:
		return "it lowers a timeout"
	case session > librdkafkaMaxSession || pollLimit > librdkafkaMaxPollLimit:
		return "it is out of librdkafka's range"
	case raisesSession && session > facts["session_max_seconds"].Number:
		return "the session is above the broker's maximum"
	case raisesSession && facts.kip848() && !strings.Contains(text, "consumer.session.timeout.ms="):
		return "a KIP-848 client has no session timeout"
	case raisesSession && !facts.kip848() && session > pollLimit && !asksForPollLimit:
		return "the session is above the poll limit"
	default:
		return ""
	}
}

// Each finding is also taken as that of librdkafka and of a library that wasn't recognised.
func TestClientsStartWithTheAdvisedTimeouts(t *testing.T) {
	t.Parallel()

	set := defaultSet(t)
	pairs := 0

	for name, whole := range corpus(t) {
		for _, finding := range whole.Findings {
			alone := whole
			alone.Findings = []diagnose.Finding{finding}

			for _, d := range []diagnose.Diagnosis{withLibrary(alone, ""), withLibrary(alone, diagnose.LibraryLibrdkafka)} {
				for _, step := range set.Steps(d) {
					if step.Safety == richtext.Look || wording.IsAboutChange(step.ID) {
						continue
					}

					// The way back names today's value.
					text := step.Title + " " + strings.TrimSuffix(step.View.Text.String(), step.View.Note.String())
					for _, advice := range []string{text, step.View.Command} {
						if why := explainRefusal(advice, step, factsOf(d)); why != "" {
							t.Errorf("%s, step %s: %s: %s", name, step.ID, why, advice)
						}
					}

					if advisedSession.MatchString(text) && advisedPollLimit.MatchString(text) {
						pairs++
					}
				}
			}
		}
	}

	if pairs < sample.Size(50, 0) {
		t.Errorf("only %d steps raise both timeouts", pairs)
	}
}

func TestALongerSessionTakesThePollLimitAlong(t *testing.T) {
	for name, c := range map[string]struct {
		library          diagnose.Library
		pollLimit        float64
		command, warning string
	}{
		"unknown library":            {"", 12, "session.timeout.ms=45000\nmax.poll.interval.ms=60000", "Sarama and aiokafka need a longer request timeout"},
		"a cap would change nothing": {diagnose.LibraryLibrdkafka, 6, "session.timeout.ms=45000\nmax.poll.interval.ms=60000", ""},
		"in the library's words":     {diagnose.LibraryKafkaPython, 12, "session_timeout_ms=45000\nmax_poll_interval_ms=60000", ""},
		"long enough":                {diagnose.LibraryLibrdkafka, 45, "session.timeout.ms=45000", ""},
		"unknown limit":              {"", 0, "session.timeout.ms=45000", "If max.poll.interval.ms is lower, raise it too"},
		"no such setting":            {diagnose.LibraryKafkaJS, 12, "sessionTimeout: 45000", ""},
	} {
		d := withLibrary(livedThroughPause(), c.library)
		set(&d, "session_timeout_seconds", diagnose.UnitSeconds, 6)
		set(&d, "longest_silence_seconds", diagnose.UnitSeconds, 10)
		if c.pollLimit > 0 {
			set(&d, "poll_limit_seconds", diagnose.UnitSeconds, c.pollLimit)
		}

		step, _ := pressOnToFix(t, d)
		if card, _ := wording.DescribeStep(step.View); !strings.Contains(card.String(), c.warning) || step.View.Command != c.command {
			t.Errorf("%s: the card says %q, and the command is %q", name, card, step.View.Command)
		}
	}
}

func TestSpringIsToldBothTimeouts(t *testing.T) {
	const want = "With Spring Boot: spring.kafka.consumer.properties.session.timeout.ms=45000 and " +
		"spring.kafka.consumer.properties.max.poll.interval.ms=60000."

	if got := (values{}).describeSpringProperty("session.timeout.ms=45000\nmax.poll.interval.ms=60000").String(); got != want {
		t.Errorf("got %q", got)
	}
}

// A runbook has no values to go by, so it names each limit.
func TestRunbooksNameWhatBoundsALongerSession(t *testing.T) {
	for _, playbook := range defaultSet(t).List() {
		for _, def := range playbook.Steps {
			if !strings.Contains(def.Title+def.Text, "`session.timeout.ms={") {
				continue
			}

			_, text := def.InGeneral()
			for _, limit := range []string{"max.poll.interval.ms", "group.max.session.timeout.ms", "KIP-848"} {
				if !strings.Contains(text.String(), limit) {
					t.Errorf("%s, step %s doesn't name %s: %s", playbook.Class, def.ID, limit, text)
				}
			}
		}
	}
}
