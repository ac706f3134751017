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
	loss := eviction.Describe(*finding)
	didHarm := finding.Urgency.Exceeds(diagnose.CanWait) || finding.IsOver()

	before := slices.DeleteFunc(slices.Clone(earlier.Losses), func(other diagnose.EarlierLoss) bool {
		return other.Class != loss.Class || (other.First.After(loss.Last) && !eviction.IsSameLoss(other, loss))
	})

	// Only the newest can be this time. Records that reach further back may show the others as a slow loop.
	if newest := len(before) - 1; newest >= 0 && eviction.IsSameLoss(before[newest], loss) {
		before = before[:newest]
	}

	if loss.Times == 0 || !didHarm || len(before) == 0 {
		return
	}

	all := ledger.SumUp(append(before, loss))
	words := describeRepeats(all)

	finding.Repeats = say.Upper(words) + "."
	finding.Citations = append(finding.Citations, citeEarlier(f, earlier, "losses", words))
	finding.Facts = append(slices.Clone(finding.Facts), diagnose.FactCount(eviction.FactTimes, float64(all.Times)))

	// Slow work moves on with its partition, while a pause belongs to one process.
	mayHoldAgain := all.Consumer != "" || loss.Class.Trigger() == diagnose.PollInterval
	if mayHoldAgain && loss.Lived == diagnose.Unknown && all.Lived == diagnose.Yes {
		finding.Facts = append(finding.Facts, diagnose.FactYes(eviction.FactLivedBefore, true))
		finding.Repeats += " At an earlier time, its process went on by itself."
	}
}

func describeRepeats(all diagnose.EarlierLoss) string {
	times := say.Count(all.Times) + " times"
	if all.Times == 2 {
		times = "twice"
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
		case isSameOtherTrouble, eviction.IsSameLoss(answer.About, trouble):
			finding.Answers = append(finding.Answers, answer)
		case answer.Answer != diagnose.Unknown && eviction.Repeats(trouble, answer.About):
			finding.Carried = append(finding.Carried, answer)
		}
	}
}
