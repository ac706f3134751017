package playbooks

import (
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// These recordings are checks of open incidents on a real broker, most of them after somebody had restarted the
// consumers. The coordinator's log gave the truth, and the right cards are model-labelled.

func readThreadRecording(t *testing.T, name string) diagnose.Evidence {
	t.Helper()
	return readEvidenceFile(t, "../diagnose/rules/testdata/"+name+".json.gz")
}

// tellCard returns a diagnosis's card and its next step as plain text, with times as hh:mm.
func tellCard(t *testing.T, diagnosis diagnose.Diagnosis) string {
	t.Helper()

	set, err := Default()
	if err != nil {
		t.Fatal(err)
	}

	view := wording.View{Target: diagnosis.Target, Diagnosis: &diagnosis}
	if step, found := set.Next(diagnosis, nil); found {
		view.Step = step
	}

	card := wording.Card(view)
	text := strings.Join([]string{card.Title.String(), card.Summary.String(), card.Next.String()}, "\n")

	for _, span := range slices.Backward(say.Moments(text)) {
		moment := text[span[0]:span[1]]
		text = text[:span[0]] + moment[strings.Index(moment, "T")+1:][:len("13:04")] + text[span[1]:]
	}

	return text
}

func TestAThreadStaysTrueAfterItsFirstCard(t *testing.T) {
	for name, c := range map[string]struct {
		class       diagnose.Class
		says, never []string
	}{
		"restart-after-paste": {
			class: diagnose.PollInterval,
			says:  []string{"2 evictions at 13:04", "No eviction since the restart at 13:09", "wait for the first batches"},
			never: []string{"keeps losing", "repeatedly"},
		},
		"log-moves-to-restart": { // the poll timeout has just left the window
			class: diagnose.Undecided,
			says:  []string{"1 eviction at 12:57", "No eviction since the restart at 13:01", "rebalance after it waited 5 minutes"},
			never: []string{"keeps losing"},
		},
		"restart-without-leave": {
			class: diagnose.RebalanceStorm,
			never: []string{"lost", "rebalance timeout", "session.timeout.ms"},
		},
		"relapse-after-restart": {
			class: diagnose.SessionTimeout,
			says:  []string{"keeps losing", "5 evictions since 12:58", "1 of them came after the restart at 13:02"},
		},
		"member-ids": {
			class: diagnose.SessionTimeout,
			says:  []string{"4 evictions since 12:58", "all of consumer-flows-1 on 127.0.7.25", "No eviction since the restart"},
			never: []string{"isn't back", "Repeat for"},
		},
		"crashes-on-one-host": { // each successor joins before the crashed member is dropped
			class: diagnose.SessionTimeout,
			says:  []string{"5 evictions since 17:07 UTC, all of rdkafka on 127.0.19.140"},
			never: []string{"isn't back", "of 2 lost", "stopped on purpose, start"},
		},
		"one-loop-two-causes": {
			class: diagnose.RebalanceTimeout,
			says:  []string{"keeps losing", "rebalance timeout"},
		},
		"evicted-within-seconds": {
			class: diagnose.Undecided,
			says:  []string{"keeps losing consumers", "read the log of"},
			never: []string{"short-lived"},
		},
		"well-in-a-rebalance": {
			class: diagnose.PollInterval,
			says:  []string{"1 eviction at 13:01"},
			never: []string{"othing to do"},
		},
		"restart-before-deadline": {
			class: diagnose.PollInterval,
			says:  []string{"1 eviction at 13:26", "No eviction since the restart at 13:30"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			diagnosis := rules.Classify(readThreadRecording(t, name), diagnose.DefaultLimits())
			card := tellCard(t, diagnosis)

			if got := diagnosis.Primary().Class; got != c.class {
				t.Errorf("%s leads, want %s:\n%s", got, c.class, card)
			}
			if diagnosis.Health[0].Healthy() {
				t.Errorf("the group is %s:\n%s", diagnosis.Health[0].State, card)
			}
			if slices.ContainsFunc(diagnosis.Findings[1:], func(f diagnose.Finding) bool { return f.Family == diagnose.FamilyEvictionTrigger }) {
				t.Errorf("a further finding tells of evictions:\n%s", card)
			}

			for _, words := range c.says {
				if !strings.Contains(card, words) {
					t.Errorf("%q is missing in:\n%s", words, card)
				}
			}
			for _, words := range c.never {
				if strings.Contains(card, words) {
					t.Errorf("%q stands in:\n%s", words, card)
				}
			}
		})
	}
}

func TestARebalanceThatWaitsKeepsHealthUnknown(t *testing.T) {
	evidence := readThreadRecording(t, "well-in-a-rebalance")
	health := rules.Classify(evidence, diagnose.DefaultLimits()).Health[0]

	if sign, found := health.Sign(diagnose.SignUnsettled); !found || sign.State != diagnose.HealthUnknown {
		t.Errorf("the signs are %+v, want an unsettled group of unknown health", health.Signs)
	}
}

// answerAbout returns a recording's diagnosis after somebody has pressed a button of the question about the log.
func answerAbout(t *testing.T, recording string, sign eviction.LogSign) diagnose.Diagnosis {
	t.Helper()

	evidence := readThreadRecording(t, recording)
	group := &evidence.Earlier.Groups[0]
	group.Answers = nil

	asked := eviction.Describe(rules.Classify(evidence, diagnose.DefaultLimits()).Primary())
	group.Answers = []diagnose.GivenAnswer{{
		Step:   eviction.StepLogQuestion + "/" + string(sign),
		Answer: diagnose.Yes,
		At:     evidence.At,
		About:  asked,
	}}

	return rules.Classify(evidence, diagnose.DefaultLimits())
}

func TestAnAnswerReachesTheHeadline(t *testing.T) {
	for sign, want := range map[eviction.LogSign]string{
		eviction.SignPollTimeout:    "max.poll.interval.ms",
		eviction.SignGap:            "session timeout",
		eviction.SignFailedRequests: "session timeout",
		eviction.SignSyncRejected:   "SyncGroup",
	} {
		finding := answerAbout(t, "member-ids", sign).Primary()

		if !strings.Contains(finding.Headline, want) || finding.Confidence == diagnose.Confirmed {
			t.Errorf("%s: %q is %s, want %s, and no confirmation by somebody's word", sign, finding.Headline, finding.Confidence, want)
		}
	}
}

// The consumers went 6 s after their last commits, with a poll limit of 100 s.
func TestAMeasurementOutranksAnAnswer(t *testing.T) {
	diagnosis := answerAbout(t, "relapse-after-restart", eviction.SignPollTimeout)
	card := tellCard(t, diagnosis)

	if diagnosis.Primary().Class != diagnose.SessionTimeout || !strings.Contains(card, "doesn't fit what I measured") {
		t.Errorf("got %s:\n%s", diagnosis.Primary().Class, card)
	}
	if strings.Contains(card, "max.poll.records") {
		t.Errorf("the step follows the answer:\n%s", card)
	}
}
