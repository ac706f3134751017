package playbooks

import (
	"math"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// listPollFacts returns the typed facts of a poll timeout. [latePoll] has the reasoning.
func listPollFacts() []typedFact {
	facts := []typedFact{
		{
			name: "poll_delay",
			words: []string{
				string(delayTooMuchWork), string(delaySlowCall), string(delayBlockedCall), string(delayNotPolling),
				string(delaySameOffset), string(delayBadRecord), string(delayRelease), string(delayNoWork),
				string(delayBusyWorker), string(delayAnotherCause), string(delayChanged), string(delayOver),
			},
			meaning: "why the poll was late, or that the consumers have been changed since",
			derive:  derivePollText(func(p latePoll) string { return string(p.findDelay()) }),
		},
		{
			name:    "consumer_hangs",
			words:   yesAndNo,
			meaning: "whether the evicted consumer is still away, and not worth waiting for",
			derive:  derivePollText(func(p latePoll) string { return yesOrNo(p.hangs()).Text }),
		},
		{
			name:    "work_ends",
			words:   yesAndNo,
			meaning: "whether something shows that the work ends by itself, so that a longer limit prolongs no hang",
			derive:  derivePollText(func(p latePoll) string { return yesOrNo(p.isWorkSeenToEnd()).Text }),
		},
		{
			name:    "records_per_poll",
			unit:    diagnose.UnitCount,
			meaning: "the batch size to advise; missing where smaller batches wouldn't help",
			derive:  deriveBatch,
		},
		{
			name:    "records_per_poll_by",
			unit:    diagnose.UnitText,
			meaning: "a sentence that says whether that size is measured or a guess",
			derive:  derivePollText(latePoll.explainBatch),
		},
		{
			name:    "records_per_poll_caveat",
			unit:    diagnose.UnitText,
			meaning: "a remark on that size, where today's wasn't read or the library isn't known",
			derive:  deriveWord(remarkOnBatch),
		},
		{
			name:    "records_per_poll_now",
			unit:    diagnose.UnitCount,
			meaning: "max.poll.records as the client has logged it, or else its default",
			derive:  derivePollNumber(diagnose.UnitCount, latePoll.batchSetting),
		},
		{
			name:    "records_per_poll_now_by",
			unit:    diagnose.UnitText,
			meaning: "a remark that this is only the default; missing where it was logged",
			derive:  derivePollText(latePoll.explainBatchSetting),
		},
		{
			name:    "poll_limit_now_ms",
			unit:    diagnose.UnitMillis,
			meaning: "the max.poll.interval.ms that was exceeded, where it was read",
			derive:  derivePollNumber(diagnose.UnitMillis, func(p latePoll) float64 { return p.readLimit * 1000 }),
		},
		{
			name:    "poll_limit_needed_ms",
			unit:    diagnose.UnitMillis,
			meaning: "the max.poll.interval.ms to advise; missing where neither that limit nor the late poll was measured",
			derive:  derivePollNumber(diagnose.UnitMillis, func(p latePoll) float64 { return p.adviseLimit() * 1000 }),
		},
		{
			name:    "poll_limit_other_names",
			unit:    diagnose.UnitText,
			meaning: "what other libraries than Java call that limit; missing where the library is known",
			derive:  deriveOtherNames(func(words clients.Words) string { return words.Name(clients.PollLimit) }),
		},
		{
			name:    "poll_limit_caveat",
			unit:    diagnose.UnitText,
			meaning: "a remark on the advised limit, where today's wasn't read or the library isn't known",
			derive:  deriveWord(remarkOnLimit),
		},
		{
			name:    "poll_limit_needed_by",
			unit:    diagnose.UnitText,
			meaning: "a sentence that says whether that limit is measured or a guess",
			derive:  derivePollText(latePoll.explainLimit),
		},
		{
			name:    "and_start_it",
			unit:    diagnose.UnitText,
			meaning: "a clause that says to start the consumer, where it has exited or the group is empty; may be empty",
			derive: func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
				return literal(readLatePoll(facts, diagnosis).describeStart()), true
			},
		},
	}

	for i := range facts {
		facts[i].classes = []diagnose.Class{diagnose.PollInterval, diagnose.PollIntervalStatic, diagnose.NearEviction}
	}

	return facts
}

func deriveBatch(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
	poll := readLatePoll(facts, diagnosis)
	batch := number(diagnose.UnitCount, poll.adviseBatch())

	if poll.isBatchMeasured() && !poll.isOneRecordTooSlow() {
		batch.Calculation = "half of " + richtext.Seconds(poll.limit) + " ÷ " + richtext.Seconds(poll.perRecord) + " a record, rounded down → " + batch.Raw()
	}

	return batch, batch.Number > 0
}

// derivePollNumber makes a fact that is missing where it would be 0.
func derivePollNumber(unit diagnose.Unit, read func(latePoll) float64) func(values, diagnose.Diagnosis) (value, bool) {
	return func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
		amount := math.Round(read(readLatePoll(facts, diagnosis)))

		return number(unit, amount), amount > 0
	}
}

// derivePollText makes a fact that is missing where it would be empty.
func derivePollText(read func(latePoll) string) func(values, diagnose.Diagnosis) (value, bool) {
	return func(facts values, diagnosis diagnose.Diagnosis) (value, bool) {
		text := read(readLatePoll(facts, diagnosis))

		return literal(text), text != ""
	}
}

func (p latePoll) explainBatch() string {
	if p.isBatchMeasured() {
		return "One record takes about " + richtext.Seconds(p.perRecord) + "."
	}

	return "The value is a starting point, not measured."
}

// remarkOnBatch says what the reader must check before setting max.poll.records.
func remarkOnBatch(facts values) string {
	var remarks []string

	if !facts.has("logged_batch_records") && facts["records_per_poll"].Number > 1 {
		remarks = append(remarks, "unless yours is lower")
	}

	if names := facts.listOtherNames(func(words clients.Words) string { return words.Name(clients.BatchRecords) }); names != "" {
		remarks = append(remarks, "or "+names)
	}

	lacksSetting := func(p clients.Profile) bool { return p.MayHavePollTimer() && !hasBatchSetting(p) }
	if libraryOf(facts) == "" {
		for _, other := range facts.listPossibleProfiles(lacksSetting) {
			remarks = append(remarks, "not for "+other.Name+": take fewer in your code")
		}
	}

	return strings.Join(remarks, "; ")
}

// mayLowerLimit stands beside a limit that is advised without having read today's. A batch is often timed from the last
// commit, and a consumer that commits after each record polled long before that, so its limit can exceed the advice.
const mayLowerLimit = "if yours is longer, double that instead"

// remarkOnLimit says what the reader must check before setting max.poll.interval.ms.
func remarkOnLimit(facts values) string {
	var remarks []string

	if !facts.has("poll_limit_now_ms") {
		remarks = append(remarks, mayLowerLimit)
	}

	if names, mayDiffer := facts["poll_limit_other_names"]; mayDiffer {
		remarks = append(remarks, "or "+names.Text)
	}

	return strings.Join(remarks, "; ")
}

func (p latePoll) explainBatchSetting() string {
	if p.loggedBatch > 0 {
		return ""
	}

	return "the default; keep a lower one"
}

func (p latePoll) explainLimit() string {
	switch {
	case p.isLimitUnknown():
		return "Its value isn't visible."
	case p.perRecord > 0 && p.isOneRecordTooSlow():
		return "One record takes about " + richtext.Seconds(math.Round(p.perRecord)) + "."
	case p.measured > 0:
		return "The slow batch took about " + richtext.Seconds(math.Round(p.measured)) + "."
	default:
		return "The value is a starting point, not measured."
	}
}

func (p latePoll) describeStart() string {
	switch {
	case !p.mayRestart:
		return ""
	case p.exited && !p.cameBack:
		return ", and start the consumer again"
	case p.isEmpty && !p.cameBack: // in a loop it returns by itself
		return ", and restart the consumer"
	default:
		return ""
	}
}

// withRestartRemedy adds that remedy to a step whose title ends by starting the consumer, so that it shows a team's command.
func (st step) withRestartRemedy(facts values) step {
	if slices.Contains(st.title.names(), "and_start_it") && facts["and_start_it"].Text != "" {
		st.does = append(slices.Clone(st.does), diagnose.Remedy{Action: diagnose.RemedyRestartConsumer})
	}

	return st
}
