package judge

import (
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

// endedSpan is the small print of a card whose trouble has an end.
var endedSpan = newPattern(`^· cluster .*\d\d:\d\d UTC to `)

// lossClasses are a trouble of a group's members, and progressClasses one of its progress. stopClasses are both: a poll
// timeout ends a hang, and an empty group has lost its members.
var (
	stopClasses = slices.Concat(pollClasses, []class{"group-without-members"})
	lossClasses = []class{
		"session-timeout", "client-unreachable", "process-gone", "process-replaced", "join-sync-race", "sick-leader",
		"rebalance-timeout", "rebalance-storm", "crash-loop",
	}
	lagClasses      = []class{"hot-partition", "lag-stable-group"}
	progressClasses = slices.Concat(lagClasses, []class{"stuck-partition", "slow-batch", "unowned-partition"})
)

func (c colour) String() string { return [...]string{"missing", "green", "yellow", "orange", "red"}[c] }

func (c card) hasEnded() bool { return c.says(endedSpan) }
func (c card) isFixed() bool  { return saysFixed.MatchString(c.Lines[0]) }

// findSubject returns the first broker or group that a card is about, or else the cluster.
func (c card) findSubject() truth.Subject {
	if troubles := c.listBrokerTroubles(); len(troubles) > 0 {
		return troubles[0].Subject
	}
	if len(c.groups) > 0 {
		return truth.Subject{Group: c.groups[0]}
	}

	return truth.Subject{}
}

// listTroubles returns the troubles that lead a card, by its playbook and its names.
func (c card) listTroubles() []truth.Trouble {
	switch {
	case slices.Contains(stopClasses, c.class):
		return listGroupTroubles(c.groups, truth.Members, truth.Progress)
	case slices.Contains(lossClasses, c.class):
		return listGroupTroubles(c.groups, truth.Members)
	case slices.Contains(progressClasses, c.class):
		return listGroupTroubles(c.groups, truth.Progress)
	}

	return c.listBrokerTroubles()
}

func (c card) listBrokerTroubles() (troubles []truth.Trouble) {
	kind, isOfBrokers := truth.BrokerKinds[string(c.class)]
	if !isOfBrokers {
		return nil
	}

	const wholeCluster = 0
	for _, broker := range c.findAbout([]int32{wholeCluster}) {
		troubles = append(troubles, truth.Trouble{Subject: truth.Subject{Broker: broker}, Kind: kind})
	}

	return troubles
}

func listGroupTroubles(groups []string, kinds ...truth.TroubleKind) (troubles []truth.Trouble) {
	for _, group := range groups {
		for _, kind := range kinds {
			troubles = append(troubles, truth.Trouble{Subject: truth.Subject{Group: group}, Kind: kind})
		}
	}

	return troubles
}

// backlog matches the present lag, which still drains after a card has ended. The peak before it is history.
var backlog = newPattern(`([Ll]ag is (?:at least |down from [\d,]+ to )?)\d(?:[\d,]*\d)?(?: \([^)]* behind\))?`)

func dropBacklog(text string) string { return backlog.ReplaceAllString(text, "${1}N") }

// findAddedSentence returns the first sentence that an earlier version lacks. Buttons and small print don't count,
// and neither does the figure of its backlog.
func (c card) findAddedSentence(earlier card) (_ string, found bool) {
	if !strings.HasPrefix(earlier.Lines[0], c.Lines[0]) {
		return c.Lines[0], true
	}

	known := dropBacklog(strings.Join(earlier.Lines, "\n"))

	for _, line := range c.Lines[1:] {
		if strings.HasPrefix(line, smallPrint) || strings.HasPrefix(line, "[ ") {
			continue
		}

		for _, sentence := range sentenceEnd.Split(line, -1) {
			if !strings.Contains(known, dropBacklog(sentence)) {
				return sentence, true
			}
		}
	}

	return "", false
}
