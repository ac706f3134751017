package rules

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// addConcurrentEvents tells with each finding what sets its partitions apart, and what began with it. No verdict changes.
func addConcurrentEvents(f *groups.Membership, found []diagnose.Finding) []diagnose.Finding {
	for i := range found {
		c := &found[i]
		if c.Class.Is(diagnose.CutsOffClients) {
			dateOutage(f.Facts, c)
			nameHeldUpGroups(f.Facts, c)
		}

		if g := f.SubjectGroup(c.Subject); g != nil && c.Urgency != diagnose.NothingToDo {
			progress.CompareSiblings(f.Facts, c)
			noteReconnection(f.Facts, g, c)
			f.NoteRebalances(g, c)
		}
	}

	return found
}

// declareConcurrentEvents adds to a rule the facts that [addConcurrentEvents] gives its findings.
func declareConcurrentEvents(r *diagnose.Rule) {
	r.Provides = append(slices.Clip(r.Provides), groups.RebalanceFacts(r.Class)...)
	if r.Class.Is(diagnose.Hangs) || r.Class == diagnose.LagStableGroup {
		r.Provides = slices.Concat(r.Provides, progress.SiblingFacts())
	}
	if r.Class.Is(diagnose.CutsOffClients) && !slices.ContainsFunc(r.Provides, func(x diagnose.FactSpec) bool { return x.Name == "since" }) {
		r.Provides = append(slices.Clone(r.Provides), diagnose.FactSpec{Name: "since", Unit: diagnose.UnitTime, Meaning: "when the outage began", Optional: true})
	}
}

// oneOutage is how far apart brokers may leave in one outage. One that left before that is an older matter.
const oneOutage = 15 * time.Minute

// dateOutage gives an outage the time at which the brokers were last seen to serve.
func dateOutage(f *facts.Facts, c *diagnose.Finding) {
	var since time.Time
	switch e := f.Evidence; {
	case c.Class == diagnose.BrokerDown && !c.IsRestartLoop():
		newestFirst := func(a, b diagnose.AbsentBroker) int { return b.LastSeen.Compare(a.LastSeen) }
		for _, a := range slices.SortedFunc(slices.Values(e.Basics.Absent), newestFirst) {
			if since.IsZero() || since.Sub(a.LastSeen) <= oneOutage {
				since = a.LastSeen
			}
		}
	case c.Class == diagnose.KafkaUnreachable && !e.Watcher.Since.IsZero():
		since = e.Watcher.AsOf
	case e.Basics.HeldUp != nil:
		since = e.Basics.HeldUp.Since
	}

	if _, isDated := c.Fact("since"); !isDated && !since.IsZero() {
		c.Facts = append(c.Facts, diagnose.FactTime("since", since))
	}
}

// listHeldUpGroups returns some of the groups that an outage of the brokers holds up, and counts them all. Without a
// watcher, only those that were read are known.
func listHeldUpGroups(f *facts.Facts) (names []string, all int) {
	if held := f.Evidence.Basics.HeldUp; held != nil {
		return held.Names, held.Count
	}

	for i := range f.Evidence.Groups {
		if t := timeline.Of(f, &f.Evidence.Groups[i]); t.Count > 0 && t.HasOfflinePartition() {
			names = append(names, f.Evidence.Groups[i].ID)
		}
	}

	return names, len(names)
}

func nameHeldUpGroups(f *facts.Facts, c *diagnose.Finding) {
	names, all := listHeldUpGroups(f)
	if all == 0 || c.Urgency != diagnose.ActNow || f.SubjectGroup(c.Subject) != nil {
		return
	}

	holds := " The outage holds up "
	if c.Class != diagnose.BrokerDown && c.Class != diagnose.PartitionsOffline && c.Class != diagnose.NoCoordinator { // it may be only the bot's way there
		holds = " The outage may hold up "
	}

	c.Summary += holds + say.Fitting(all, "group ", "groups ") + say.Some(slices.Clone(names), all) + "."
}

// noteReconnection says why it is too early to judge a group.
func noteReconnection(f *facts.Facts, g *diagnose.Group, c *diagnose.Finding) {
	lacks, _ := c.Fact("lacks")
	o, found := timeline.Of(f, g).FindReconnection()
	if !found || lacks.Text != "time" {
		return
	}

	who := say.Upper(facts.OfBroker(o.Broker))
	if o.Of == diagnose.OutageOfCluster {
		who = "The cluster"
	}

	c.Summary = who + " was away until " + say.Clock(o.To) + ", so it may still be reconnecting. " + c.Summary
}
