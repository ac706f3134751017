package wording

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// What a card says of its group's list of departures. The diagnosis that named the cause may be old, so the count comes
// from the latest check.

// findEvictions returns the evictions of the group that the card is about. They are zero for any other subject.
func (v View) findEvictions() diagnose.Evictions {
	if v.Diagnosis == nil || v.History.isCommonOutage() {
		return diagnose.Evictions{}
	}

	group, _ := diagnose.ParseGroupSubject(v.Diagnosis.Primary().Subject)
	if v.History.Losses.Evictions.Group == group {
		return v.History.Losses.Evictions
	}

	return v.Diagnosis.EvictionsOf(group)
}

// countEvictions counts the evictions of the card's trouble, and says what was seen since a restart.
func countEvictions(view View) string {
	finding := primary(view)
	evictions := view.findEvictions()

	// On a card about other trouble, such as lag, a restart is worth a sentence only if it looks like evictions elsewhere.
	if !eviction.IsLoss(finding) && !evictions.Last.After(view.Since) {
		if evictions.Restart.WithoutLeave == 0 {
			return ""
		}

		evictions = diagnose.Evictions{Group: evictions.Group, Restart: evictions.Restart}
	}

	if view.History.Stage == StageUnseen {
		evictions.Restart.IsCalm = false
	}

	if eviction.IsLoss(finding) { // "crashes" under a headline about a session timeout would be a second cause
		evictions.Class = finding.Class
	}
	if view.History.Fix.Confirmed { // the line Now says since when there has been none
		evictions.Restart = diagnose.GroupRestart{}
	}

	// A diagnosis that an earlier release stored has only the sentence.
	if evictions.Group == "" || (evictions.Restart.At.IsZero() && view.Latest == nil && finding.Repeats != "") {
		return finding.Repeats
	}

	return eviction.DescribeSoFar(evictions)
}

// followLateAnswer puts a person's answer into the headline of a loss that checks no longer see, or whose card has ended.
func followLateAnswer(finding diagnose.Finding, evictions diagnose.Evictions) diagnose.Finding {
	group, _ := diagnose.ParseGroupSubject(finding.Subject)
	isOfGroup := group == evictions.Group && eviction.IsLoss(finding)
	namesOtherTimer := evictions.Basis == diagnose.BasisAnswer && evictions.Class.Timeout() != finding.Class.Timeout()
	if !isOfGroup || !namesOtherTimer {
		return finding
	}

	lost := say.Upper(finding.Subject) + say.Fitting(evictions.Count, " lost a consumer", " lost consumers")

	switch evictions.Class.Trigger() {
	case diagnose.PollInterval:
		finding.Headline = lost + ": max.poll.interval.ms ran out"
	case diagnose.JoinSyncRace:
		finding.Headline = lost + ": probably a missing SyncGroup"
	default:
		finding.Headline = lost + ": probably a session timeout"
	}

	finding.Past = finding.Headline
	finding.Summary = ""
	finding.Why = ""

	return finding
}
