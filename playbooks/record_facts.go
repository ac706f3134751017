package playbooks

import "github.com/kafka-oncall/kafka-oncall/diagnose"

// listRecordFacts returns the typed facts about a record on which a consumer keeps failing.
func listRecordFacts() []typedFact {
	return []typedFact{{
		name:    "offset_caveat",
		unit:    diagnose.UnitText,
		meaning: "A sentence that says whether the consumer's log blames the record at the committed offset.",
		classes: []diagnose.Class{diagnose.CrashLoop, diagnose.PollInterval, diagnose.PollIntervalStatic},
		derive:  deriveWord(remarkOnOffset),
	}}
}

// remarkOnOffset doubts the committed offset unless a log names it, since that offset only marks the start of the batch.
func remarkOnOffset(facts values) string {
	if facts.has("logged_offset") && facts["logged_offset"].Number == facts["offset"].Number {
		return "The consumer's log names this offset."
	}

	return "A later record may be the bad one. Prefer the log's offset."
}
