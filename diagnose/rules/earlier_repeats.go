package rules

import (
	"cmp"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
)

// addEarlier gives a diagnosis what its groups' lists of departures say, and what people have answered.
func addEarlier(f *groups.Membership, diagnosis *diagnose.Diagnosis) {
	if f.Evidence.Silence != nil || len(f.Evidence.Connect.Asked) > 0 {
		return
	}

	diagnosis.Evictions = f.SumUpEvictions()

	for _, group := range f.GroupsAsked() {
		all, revised := f.History(group).ListDepartures()
		earlier := findEarlier(f.Facts, facts.OfGroup(group.ID))
		evictions := diagnosis.EvictionsOf(group.ID)

		for i := range diagnosis.Findings {
			finding := &diagnosis.Findings[i]
			if finding.Subject != facts.OfGroup(group.ID) {
				continue
			}

			if tellsEvictions(*finding) {
				finding.Repeats = eviction.DescribeCount(evictions)
				addRepeatFacts(finding, all, earlier)
				revised = addWhatFindingShows(revised, all, *finding)
			}

			addAnswers(finding, earlier.Answers)
		}

		// Departures that did no harm are stored too if a finding names a cause for them, so that nothing counts them later.
		isWorthStoring := evictions.Group != "" || diagnosis.Primary().Class.Is(diagnose.Recurs)
		if group.ID == f.Evidence.Target.Group && isWorthStoring && !f.Evidence.Basics.Past {
			diagnosis.Departures = revised
		}
	}
}

// tellsEvictions reports whether a finding is about lost members that did harm.
func tellsEvictions(finding diagnose.Finding) bool {
	return eviction.IsLoss(finding) && (finding.Urgency.Exceeds(diagnose.CanWait) || finding.IsOver())
}

// addRepeatFacts tells the playbooks that earlier checks have seen the same cause, and whether the process went on then.
func addRepeatFacts(finding *diagnose.Finding, all eviction.Departures, earlier diagnose.EarlierGroup) {
	times := all.CountTimes(finding.Class)
	shown := eviction.Describe(*finding)
	if earlier.ID == "" || times < 2 || shown.Times == 0 {
		return
	}

	finding.Facts = append(slices.Clone(finding.Facts), diagnose.FactCount(eviction.FactTimes, float64(times)))

	alike := ledger.SumUp(slices.DeleteFunc(slices.Clone(all), func(entry diagnose.EarlierLoss) bool {
		return !entry.IsEviction() || entry.Class != finding.Class
	}))

	// Slow work moves on with its partition, while a pause belongs to one process.
	mayHoldAgain := alike.Consumer != "" || finding.Class.Trigger() == diagnose.PollInterval
	if mayHoldAgain && shown.Lived == diagnose.Unknown && alike.Lived == diagnose.Yes {
		finding.Facts = append(finding.Facts, diagnose.FactYes(eviction.FactLivedBefore, true))
		finding.Repeats += " At an earlier time, its process went on by itself."
	}
}

// addWhatFindingShows revises the entries of a finding's members: its cause may be confirmed, and the process of the
// member that it describes may be known to have gone on.
func addWhatFindingShows(revised, all []diagnose.EarlierLoss, finding diagnose.Finding) []diagnose.EarlierLoss {
	shown := eviction.DescribeLast(finding)

	var further []diagnose.EarlierLoss
	for _, known := range all {
		if known.Member == "" || !known.IsEviction() || known.Class != finding.Class || !ledger.Overlap(known, spanOf(finding)) {
			continue
		}

		entry := known
		entry.Confirmed = known.Confirmed || (finding.Confidence == diagnose.Confirmed && known.Basis != diagnose.BasisAnswer)
		if ledger.Overlap(known, shown) {
			entry.Lived = cmp.Or(shown.Lived, known.Lived)
		}

		if entry != known {
			further = append(further, entry)
		}
	}

	return ledger.AddLosses(revised, further)
}

// spanOf returns from when to when a finding's members went.
func spanOf(finding diagnose.Finding) diagnose.EarlierLoss {
	if len(finding.Losses) == 0 {
		return eviction.DescribeLast(finding)
	}

	return diagnose.EarlierLoss{First: finding.Losses[0].First, Last: finding.Losses[len(finding.Losses)-1].Last}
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
