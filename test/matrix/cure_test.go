package matrix

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestStepIsAppliedAsPrinted(t *testing.T) {
	const translated = " (TRANSLATED from Java's names)"

	for _, c := range []struct {
		library    Library
		diff, want string
	}{
		{Java, "- max.poll.records=500\n+ max.poll.records=20  # a first try", "max.poll.records=20"},
		{Spring, "+ spring.kafka.consumer.max-poll-records=20", "spring.kafka.consumer.max-poll-records=20"},
		{Connect, "+ max.poll.interval.ms=90000", "max.poll.interval.ms=90000"},
		{Librdkafka, "+ max.poll.records=20", "max.poll.records=20"},
		{KafkaPython, "+ max_poll_interval_ms=90000", "max_poll_interval_ms=90000"},
		{KafkaJS, "+ sessionTimeout: 90000", "sessionTimeout=90000"},
		{Franz, "+ kgo.RebalanceTimeout(90000 * time.Millisecond)", "RebalanceTimeout=90000ms"},
		{Sarama, "+ Net.ReadTimeout = 90 * time.Second", "Net.ReadTimeout=90s"},
		{KafkaGo, "+ ReaderConfig.SessionTimeout: 90000 * time.Millisecond", "SessionTimeout=90000ms"},

		{Franz, "+ session.timeout.ms=90000", "SessionTimeout=90000ms" + translated},
		{Franz, "+ session.timeout.ms=90000  # or kgo.SessionTimeout", "SessionTimeout=90000ms"},
		{Aiokafka, "+ max.poll.records=20", "max_poll_records=20" + translated},

		{Java, "+ reply.get(10, TimeUnit.SECONDS);", "a change to the code (CALL_TIMEOUT_MS=10000)"},
		{Aiokafka, "+ await consumer.getmany(max_records=5)", "a change to the code (BATCH=5)"},
		{Librdkafka, "+ consumer.consume(num_messages=5, timeout=1)", "nothing"}, // its usual loop takes one message
		{Librdkafka, "+ max.poll.records=5  # not for librdkafka: take fewer in your code", "nothing"},
		{KafkaJS, "- await handle(message)\n+ a() // first\n+ b()", "a change to the code (HANDLER=a(); b())"},
		{Java, "+ warmUp();", "nothing"},
	} {
		change := readChange(richtext.StepView{Diff: c.diff}, PairKind{Library: c.library, Style: usualLoop})
		if got := change.describe(); got != c.want {
			t.Errorf("%s, %q: got %s, want %s", c.library, c.diff, got, c.want)
		}
	}
}

func TestAnswersFromLogsAreTrue(t *testing.T) {
	for _, play := range loadKeptPlays(t) {
		for _, pair := range keepIf(play.Pairs, func(p Pair) bool { return !p.hasNoCureToTry() }) {
			log := clientLog(play.logs[pair.Name()].client)

			truths := map[string]bool{"restarted": pair.endsProcess(), "is_running": pair.Behaviour != crashForGood}
			if pair.Trigger == PollInterval {
				truths["call_blocked"] = pair.Behaviour == hangsForGood
			}

			for question, truth := range truths {
				want := decide(truth, !truth)
				if log == "" {
					want = diagnose.Unknown
				}
				if got := log.answer(question); got != want {
					t.Errorf("seed %d, %s, %s: got %v, want %v", play.Seed, pair.Name(), question, got, want)
				}
			}
		}
	}
}

func TestKeptSeedsKeepTheirPlans(t *testing.T) {
	for _, play := range loadKeptPlays(t) {
		plan := drawMatrixPlan(t, play.Seed, false)

		for _, kept := range play.Pairs {
			isSame := func(p Pair) bool { return p.PairKind == kept.PairKind && slices.Equal(p.Episodes, kept.Episodes) }
			if !slices.ContainsFunc(plan.Pairs, isSame) {
				t.Errorf("seed %d now gives %s other moments", play.Seed, kept.Name())
			}
		}
	}
}

func TestOutcomes(t *testing.T) {
	seen := errors.New("seen")

	for name, c := range map[string]struct {
		after aftermath
		want  Outcome
	}{
		"a pause that is ridden out":    {aftermath{stoodBefore: 20, stoodAfter: 45}, cured},
		"the same evictions":            {aftermath{evictions: seen, stoodBefore: 20, stoodAfter: 28}, notCured},
		"lag that stays":                {aftermath{lag: seen}, notCured},
		"a crash with a longer session": {aftermath{evictions: seen, stoodBefore: 20, stoodAfter: 55}, worse},
		"a hang that keeps its place":   {aftermath{lag: seen, stoodBefore: 60, stoodAfter: 200}, worse},
		"a skipped record":              {aftermath{skipped: seen}, worse},
	} {
		if got, _ := c.after.judge(); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestRepeatedRecordEndsNoStandstill(t *testing.T) {
	seen := newStalls()
	seen.observe("record 0 5\nrecord 1 5\n", 0)
	seen.observe("record 0 5\nrecord 1 6\n", 20)
	seen.observe("record 0 6\nrecord 1 7\n", 30)
	seen.observe("record 0 7\nrecord 1 8\n", 40)

	if seen.longest != 30 {
		t.Errorf("got %d s, want 30 s", seen.longest)
	}
}

func TestOnlyPromptLiteralCuresMeetTheBar(t *testing.T) {
	report := ReportCures([]Cure{
		{Mechanism: ownWork, Outcome: cured, Presses: make([]Press, 2)},
		{Mechanism: ownWork, Outcome: cured, Presses: make([]Press, 3)},
		{Mechanism: ownWork, Outcome: cured, Change: Change{Translated: true}},
		{Mechanism: briefSilence, Outcome: notCured},
		{Mechanism: briefSilence, Outcome: doubted},
		{Mechanism: neverReturns, Outcome: worse},
	})

	for _, want := range []string{"presses, as printed: 1 of 4", "names: 2 of 4", "Made worse: 1 of 5", "In doubt: 1 of 6"} {
		if !strings.Contains(report, want) {
			t.Errorf("%q is missing from:\n%s", want, report)
		}
	}
}
