package judge

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// What the bot says of how a member was lost: the timer that ran out, or the reason for that.

// explanation is the bot's words for a timer or a reason, and the losses that they are true of.
type explanation struct {
	words  *regexp.Regexp
	trueOf []truth.Reason
}

// The session of a static member expires after a poll timeout too, and that of a leader during its join. Those are
// triggers of their own with other cures, so "the session timeout" is false of them.
var explanations = []explanation{
	newExplanation(`(?:: |probably )a session timeout`,
		truth.Died, truth.ClosedSilently, truth.SessionTimeout, truth.BlockedByHandler, truth.LostCoordinator),
	newExplanation(`(?:exceeded|finish a batch within) max\.poll\.interval\.ms`, truth.PollTimeout),
	newExplanation(`within the rebalance timeout|partitions in time`, truth.RebalanceTimeout),
	newExplanation(`between JoinGroup and SyncGroup|sent no assignment`, truth.MissingSync, truth.StalledInJoin),
	newExplanation(`\b(?:died|crash(?:es|ed)?|ran out of memory)\b`, truth.Died, truth.CrashedAndLeft),
	newExplanation(`restarted without a LeaveGroup|(?:was|were) restarted`, truth.Died, truth.ClosedSilently),
	newExplanation(`(?:process(?:es)?|\bor|probably|,) froze|heartbeats (?:probably )?come too late`, truth.SessionTimeout, truth.BlockedByHandler),
	newExplanation(`process(?:es)? (?:probably )?blocked`, truth.SessionTimeout, truth.BlockedByHandler),
	newExplanation(`slow handler (?:probably )?stopped`, truth.BlockedByHandler),
	newExplanation(`coordinator (?:probably )?was in trouble|outage .*cost .* sessions?|Broker \d+ .*evicted`, truth.LostCoordinator),
	newExplanation(`network (?:probably )?failed|garbage collection (?:probably )?took|CPU limit (?:probably )?is`), // no scenario has these
}

func newExplanation(words string, trueOf ...truth.Reason) explanation {
	return explanation{newPattern(words), trueOf}
}

// explains reports whether a sentence offers an explanation, and whether one of those that it offers fits a loss.
func explains(sentence string, losses []truth.Loss) (offers, fits bool) {
	for _, e := range explanations {
		if e.words.MatchString(sentence) {
			offers = true
			fits = fits || slices.ContainsFunc(losses, func(l truth.Loss) bool { return slices.Contains(e.trueOf, l.Reason) })
		}
	}

	return offers, fits
}

func listLosses(g *truth.Group, when truth.Span) []truth.Loss {
	return slices.DeleteFunc(slices.Clone(g.Losses), func(l truth.Loss) bool { return !when.Has(l.At) })
}

// triggerClaims are for the cards that name a timer and leave its reason open. A playbook stands for the cause of any
// other card, and [hearing.gradeCause] grades that.
var triggerClaims = []claim{
	newClaim(`keeps losing consumers`, func(s statement) bool { return len(s.listRecentLosses()) > 1 }),
	newClaim(`: (?:probably )?a session timeout`, statement.explainsALoss),
	newClaim(`a session timeout \({D}\)`, func(s statement) bool {
		return s.duration(1) == s.group.Client.Traits().SessionTimeout
	}),
	newClaim(`slow handler stopped`, statement.explainsALoss),
}

// listRecentLosses reaches back as far as the bot's history does.
func (s statement) listRecentLosses() []truth.Loss {
	return listLosses(s.group, truth.Span{From: s.trouble.From - quarterHour, To: s.At})
}

func (s statement) explainsALoss() bool {
	_, fits := explains(s.sentence, s.listRecentLosses())

	return fits
}

// TriggerVerdict is what a run's cards made of one group's lost members.
type TriggerVerdict struct {
	// IsNamed says that a card gave a true timer or reason, alone or among its candidates.
	IsNamed bool
	// Misleading has each sentence that gave only false ones, even with a "probably".
	Misleading []string
}

// JudgeTrigger reads the headline and the summary of each version of the cards that are about a group or the brokers.
func JudgeTrigger(run truth.Run, transcript []Message, group string) (v TriggerVerdict) {
	h := newHearing(run, transcript)
	isAboutIt := func(c card) bool { return slices.Contains(c.groups, group) || c.isAboutBrokers() }

	for _, c := range h.listCards(truth.Span{To: draw.End}, isAboutIt) {
		losses := listLosses(h.groups[group], truth.Span{From: draw.LeadIn, To: c.At})

		for _, sentence := range c.listFindings() {
			offers, fits := explains(sentence, losses)
			v.IsNamed = v.IsNamed || fits

			if offers && !fits && !slices.Contains(v.Misleading, sentence) {
				v.Misleading = append(v.Misleading, sentence)
			}
		}
	}

	return v
}

// listFindings returns the sentences above a card's advice, which may speak of other causes under an "if".
func (c card) listFindings() (sentences []string) {
	for _, line := range c.Lines {
		if strings.HasPrefix(line, "Next: ") || strings.HasPrefix(line, "Don't ") {
			break
		}
		if !strings.HasPrefix(line, smallPrint) {
			sentences = append(sentences, sentenceEnd.Split(line, -1)...)
		}
	}

	return sentences
}
