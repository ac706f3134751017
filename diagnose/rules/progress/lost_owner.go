package progress

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/eviction"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// nameLostOwners names an eviction as the reason why nobody subscribes to a topic. Where each of a group's consumers
// reads its own topic, an eviction takes the topic's subscription with it, and no other member gets the partitions.
func nameLostOwners(all []diagnose.Finding) []diagnose.Finding {
	for i, unowned := range all {
		subscribers, isCounted := unowned.Fact("subscribers")
		_, hasMoved := unowned.Fact("moved_to")
		if unowned.Class != diagnose.UnownedPartition || !isCounted || subscribers.Number > 0 || hasMoved {
			continue
		}

		if k := slices.IndexFunc(all, func(loss diagnose.Finding) bool { return tookOwner(loss, unowned) }); k >= 0 {
			all[i] = withEviction(unowned, all[k])
		}
	}

	return all
}

// tookOwner reports whether a finding is the eviction of a member that held the unowned partitions, and isn't back.
func tookOwner(loss, unowned diagnose.Finding) bool {
	isEviction := eviction.IsTold(loss) && loss.Class != diagnose.RollingDeploy && !eviction.IsOver(loss)
	if !isEviction || loss.Subject != unowned.Subject || len(loss.Scope.Members) == 0 {
		return false
	}

	return slices.ContainsFunc(loss.Scope.Partitions, func(held diagnose.TopicPartition) bool {
		return slices.Contains(unowned.Scope.Partitions, held)
	})
}

func withEviction(unowned, loss diagnose.Finding) diagnose.Finding {
	member := loss.Scope.Members[0]
	unowned.Facts = append(slices.Clone(unowned.Facts), diagnose.FactText("lost_consumer", member.Name))

	who := member.Name
	if member.Host != "" {
		who += " on " + member.Host
		unowned.Facts = append(unowned.Facts, diagnose.FactText("host", member.Host))
	}

	// Without the brokers' metrics or a log, a consumer that was stopped can look like one that was evicted.
	cause := ", probably after an eviction"
	if loss.Confidence == diagnose.Confirmed {
		cause = " after an eviction"
	}
	if entry, _ := diagnose.Lookup(loss.Class); loss.Class.Decides() {
		cause += " (" + say.Lower(entry.Headline) + ")"
	}

	unowned.Headline += cause
	unowned.Past += cause
	unowned.Missing = nil

	unowned.Summary = "Consumer " + who + " dropped out"
	if at := loss.Dropout().At; !at.IsZero() {
		unowned.Summary += " at " + say.Clock(at)
	}

	unowned.Summary += ", and no other member subscribes to that topic."

	return unowned
}
