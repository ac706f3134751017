package rules

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/internal/evidence/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/text/say"
)

// addEarlier says of each finding how often it has happened, and what people have answered about it.
func addEarlier(f *facts.Facts, findings []diagnose.Finding) {
	for i := range findings {
		finding := &findings[i]

		if earlier := findEarlier(f, finding.Subject); earlier.ID != "" {
			addRepeats(f, finding, earlier)
			addAnswers(finding, earlier.Answers)
		}
	}
}

func addRepeats(f *facts.Facts, finding *diagnose.Finding, earlier diagnose.EarlierGroup) {
	seen := eviction.ListLosses(*finding)
	didHarm := finding.Urgency.Exceeds(diagnose.CanWait) || finding.IsOver()
	if len(seen) == 0 || !didHarm {
		return
	}

	last := seen[len(seen)-1]
	alike := slices.DeleteFunc(ledger.AddLosses(earlier.Losses, seen), func(other diagnose.EarlierLoss) bool {
		isLater := other.First.After(last.Last) && !ledger.Overlap(other, last)
		return other.Class != finding.Class || isLater
	})
	if len(alike) == 0 { // earlier checks knew its cause, and this one doesn't
		return
	}

	all := ledger.SumUp(alike)
	finding.Facts = slices.Clone(finding.Facts)

	// Slow work moves on with its partition, while a pause belongs to one process.
	mayHoldAgain := all.Consumer != "" || finding.Class.Trigger() == diagnose.PollInterval
	livedBefore := mayHoldAgain && last.Lived == diagnose.Unknown && all.Lived == diagnose.Yes
	if livedBefore {
		finding.Facts = append(finding.Facts, diagnose.FactYes(eviction.FactLivedBefore, true))
	}

	if all.Times == 1 {
		return
	}

	finding.Facts = append(finding.Facts, diagnose.FactCount(eviction.FactTimes, float64(all.Times)))

	isCountedInSummary := all.Times == 2 && len(seen) == 2 && finding.Dropout().Period > 0 && !finding.IsOver()
	if isCountedInSummary {
		return
	}

	words := describeRepeats(all)
	finding.Repeats = say.Upper(words) + "."
	finding.Citations = append(finding.Citations, citeEarlier(f, earlier, "losses", words))

	if livedBefore {
		finding.Repeats += " At an earlier time, its process went on by itself."
	}
}

func describeRepeats(all diagnose.EarlierLoss) string {
	times := say.Times(all.Times)
	if all.AtLeast {
		times = "at least " + times
	}

	words := "this has happened " + times + " since " + say.Clock(all.First)
	if all.Consumer == "" {
		return words
	}

	return words + ", always to " + nameConsumer(all)
}

func addAnswers(finding *diagnose.Finding, answers []diagnose.GivenAnswer) {
	trouble := eviction.Describe(*finding)

	for _, answer := range answers {
		isSameOtherTrouble := trouble.Times == 0 && answer.About.Times == 0 && answer.About.Class == trouble.Class

		switch {
		case isSameOtherTrouble, eviction.IsSameLoss(answer.About, trouble) && !eviction.HitsOthers(trouble, answer.About):
			finding.Answers = append(finding.Answers, answer)
		case answer.Answer != diagnose.Unknown && eviction.Repeats(trouble, answer.About):
			finding.Carried = append(finding.Carried, answer)
		}
	}
}
