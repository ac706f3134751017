package lookup

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The answer to "can I restart broker 2?". It names what would break, what was checked and what couldn't be seen, and
// is never a bare yes.

// outage is what it would cost if some brokers stopped now.
type outage struct {
	brokers []int32
	// offline would lose their last in-sync replica, and belowMin would refuse writes with acks=all.
	offline, belowMin []diagnose.FaultyPartition
	// checked counts the partitions with a replica there, and minUnknown those of them whose min.insync.replicas wasn't read.
	checked, minUnknown int
	// unguarded counts those that would go on with a single in-sync replica.
	unguarded int
	// votersLeft is how many controllers would go on, and losesQuorum says that those are too few.
	votersLeft  int
	losesQuorum bool
}

// listStopped returns the nodes that the question would stop at the same time. It is empty for a rolling restart.
func (r reader) listStopped() (ids []int32) {
	switch {
	case r.Target.Broker != nil:
		return []int32{*r.Target.Broker}
	case r.Remedy.Action == diagnose.RemedyRestartController && !r.AllAtOnce:
		return []int32{r.Basics.Controllers.Leader}
	case r.Remedy.Action == diagnose.RemedyRestartController:
		for _, voter := range r.Basics.Controllers.Voters {
			ids = append(ids, voter.ID)
		}
	case r.AllAtOnce:
		for _, broker := range r.listLiveBrokers() {
			ids = append(ids, broker.ID)
		}
	}

	return append(ids, r.Together...)
}

func (r reader) judgeRestart() reply {
	down, _ := r.listMissingBrokers()
	stopped := r.listStopped()

	isUnknown := func(id int32) bool {
		return !r.isVoter(id) && !slices.Contains(down, id) && !slices.ContainsFunc(r.Brokers, func(b diagnose.Broker) bool { return b.ID == id })
	}

	noun := "broker"
	if r.Remedy.Action == diagnose.RemedyRestartController {
		noun = "controller"
	}

	subject := nameIDs(noun, stopped)

	switch {
	case noun == "controller" && (!r.Basics.Controllers.OK() || r.Basics.Controllers.Leader < 0):
		return reply{title: "I can't tell: I see no active controller", sentences: []string{explainReading(r.Basics.Controllers.Reading)}, outcome: Unseen}
	case len(stopped) == 0:
		return r.judgeRollingRestart()
	case slices.ContainsFunc(stopped, isUnknown):
		return reply{title: fmt.Sprint("There is no broker ", stopped[slices.IndexFunc(stopped, isUnknown)]), outcome: Unnamed}
	case len(stopped) == 1 && slices.Contains(down, stopped[0]):
		return reply{
			title:     say.Upper(subject) + " is down already",
			sentences: []string{"The cluster doesn't list it, so it leads no partition. Keep its data: it may hold the only copy of some records."},
		}
	}

	cost := r.predictOutage(stopped...)
	answer := r.qualify(reply{
		sentences: []string{
			when(len(cost.offline) > 0, "Offline partitions can be neither read nor written meanwhile."),
			when(len(cost.belowMin) > 0, "Below min.insync.replicas, writes with acks=all fail, and so do commits if __consumer_offsets is among them."),
			when(cost.unguarded > 0, say.Plural(cost.unguarded, "partition", "partitions")+" would go on with a single in-sync replica."),
			when(cost.losesQuorum, "Without a quorum, no partition gets a new leader."),
		},
		lists: []list{
			{"Would go offline", r.describeHarmed(cost.offline)},
			{"Would be below min.insync.replicas", r.describeHarmed(cost.belowMin)},
		},
	}, cost)

	switch answer.outcome {
	case Harmful:
		answer.title = "Not without harm: if " + subject + say.Fitting(len(stopped), " stops now, ", " stop together, ") + cost.describe()
	case Unseen:
		answer.title = "I can't tell whether it is safe to restart " + subject
	case Answered:
		answer.title = "I see nothing that a restart of " + subject + " would break"
	case Unnamed: // answered above
	}

	return answer
}

// judgeRollingRestart judges each broker by itself.
func (r reader) judgeRollingRestart() reply {
	var costs []outage
	var lines []string

	for _, broker := range r.listLiveBrokers() {
		cost := r.predictOutage(broker.ID)
		costs = append(costs, cost)

		if harm := cost.describe(); harm != "" {
			lines = append(lines, fmt.Sprintf("broker %d: %s", broker.ID, harm))
		}
	}

	answer := r.qualify(reply{lists: []list{{"If it stops now", lines}}}, costs...)
	answer.title = map[Outcome]string{
		Harmful:  "Not without harm: even one at a time, a restart of " + say.Plural(len(lines), "broker", "brokers") + " would break something",
		Unseen:   "I can't tell whether it is safe to restart the brokers one at a time",
		Answered: "I see nothing that restarting the brokers one at a time would break",
	}[answer.outcome]

	return answer
}

// predictOutage doesn't count on a broker that is silent, although it is still in sync for some seconds after it has died.
func (r reader) predictOutage(brokers ...int32) outage {
	_, silent := r.listMissingBrokers()
	isStopped := func(id int32) bool { return slices.Contains(brokers, id) }
	isGone := func(id int32) bool { return isStopped(id) || slices.Contains(silent, id) }

	cost := outage{brokers: brokers}
	for _, p := range r.Overview.Replicas {
		if !slices.ContainsFunc(p.Replicas, isStopped) {
			continue
		}

		cost.checked++
		left := len(richtext.Without(p.InSync, isGone))

		switch {
		case p.Leader < 0 || !slices.ContainsFunc(p.InSync, isStopped): // it does nothing for the partition now
		case left == 0:
			cost.offline = append(cost.offline, p)
		case p.MinInSync == 0:
			cost.minUnknown++
		case left < p.MinInSync:
			cost.belowMin = append(cost.belowMin, p)
		case left == 1:
			cost.unguarded++
		}
	}

	cost.votersLeft = len(richtext.Without(r.listCurrentVoters(), isGone))
	cost.losesQuorum = slices.ContainsFunc(brokers, r.isVoter) && cost.votersLeft <= len(r.Basics.Controllers.Voters)/2

	return cost
}

// describe is empty where nothing would break.
func (o outage) describe() string {
	return say.List(slices.DeleteFunc([]string{
		when(len(o.offline) > 0, say.Plural(len(o.offline), "partition goes", "partitions go")+" offline"),
		when(len(o.belowMin) > 0, say.Plural(len(o.belowMin), "partition is", "partitions are")+" below min.insync.replicas"),
		when(o.losesQuorum, "the controllers lose their quorum"),
	}, func(harm string) bool { return harm == "" }))
}

// describeHarmed sums partitions up by topic.
func (r reader) describeHarmed(partitions []diagnose.FaultyPartition) (lines []string) {
	private := 0

	for len(partitions) > 0 {
		first := partitions[0]

		var numbers []int32
		for len(partitions) > 0 && partitions[0].Topic == first.Topic {
			numbers = append(numbers, partitions[0].Partition)
			partitions = partitions[1:]
		}

		if r.hides(diagnose.SubjectTopic, first.Topic) {
			private += len(numbers)
			continue
		}

		which := nameIDs("partition", numbers)
		if len(numbers) > 10 {
			which = say.Count(len(numbers)) + " partitions"
		}

		lines = append(lines, clean(first.Topic)+": "+dotted(
			which, fmt.Sprint("replication factor ", len(first.Replicas)), when(first.MinInSync > 0, fmt.Sprint("min.insync.replicas=", first.MinInSync)),
		))
	}

	if private > 0 {
		lines = append(lines, say.Plural(private, "partition", "partitions")+" of private teams' topics")
	}

	return lines
}

// qualify adds to an answer what was checked and what couldn't be seen, and sets its outcome.
func (r reader) qualify(answer reply, costs ...outage) reply {
	var checked, minUnknown int
	for _, cost := range costs {
		checked = max(checked, cost.checked)
		minUnknown = max(minUnknown, cost.minUnknown)

		if cost.describe() != "" {
			answer.outcome = Harmful
		}
	}

	if len(costs) > 1 {
		checked = len(r.Overview.Replicas)
	}

	seen := []string{"for each of " + say.Plural(checked, "partition", "partitions") + ", whether enough other replicas are in sync"}
	unseen := []string{"topics that I may not describe, clients that know only one broker's address, and whether the others can take its load"}

	if minUnknown > 0 {
		unseen = append(unseen, say.Join("min.insync.replicas of "+when(len(costs) > 1, "at least ")+say.Plural(minUnknown, "partition", "partitions")+".", explainReading(r.Overview.SettingsReading)))
		answer.outcome = max(answer.outcome, Unseen)
	}

	switch controllers := r.Basics.Controllers; {
	case !controllers.OK() || controllers.Leader < 0:
		unseen = append(unseen, say.Join("an active controller, without which no partition gets a new leader.", explainReading(controllers.Reading)))
		answer.outcome = max(answer.outcome, Unseen)
	case !controllers.Quorum:
		unseen = append(unseen, "ZooKeeper, and whether one of its servers shares a broker's machine")
	default:
		seen = append(seen, r.describeVoters(costs))
		unseen = append(unseen, "whether a controller with an id of its own shares a broker's machine")
	}

	// A second fault may turn a harmless restart into an outage before the first is mended.
	lacking := r.Basics.Partitions.UnderReplicated + r.Basics.Partitions.Leaderless
	answer.sentences = append(answer.sentences,
		r.describeMissingBrokers(),
		when(lacking > 0, say.Plural(lacking, "partition lacks", "partitions lack")+" a replica already."),
		when(answer.outcome != Harmful, "Ask again just before you do it. Stop one broker at a time, and go on only when no partition is under-replicated."),
	)
	answer.lists = append(answer.lists, list{"I checked", seen}, list{"I couldn't see", unseen})

	return answer
}

func (r reader) describeVoters(costs []outage) string {
	voters := len(r.Basics.Controllers.Voters)
	words := fmt.Sprintf("the controllers' quorum: %d of %s up, and it takes %d", len(r.listCurrentVoters()), say.Plural(voters, "voter keeps", "voters keep"), voters/2+1)

	switch {
	case len(costs) != 1:
		return words
	case slices.ContainsFunc(costs[0].brokers, r.isVoter):
		return fmt.Sprintf("%s; %d would be left", words, costs[0].votersLeft)
	}

	return words + "; no voter would stop"
}

func (r reader) isVoter(id int32) bool {
	return slices.ContainsFunc(r.Basics.Controllers.Voters, func(voter diagnose.Voter) bool { return voter.ID == id })
}

// voterLag is how long a controller that is counted on may have lacked metadata. A live one fetches twice a second.
const voterLag = 5 * time.Second

// listCurrentVoters returns the controllers that keep up with the active one.
func (r reader) listCurrentVoters() (ids []int32) {
	controllers := r.Basics.Controllers
	for _, voter := range controllers.Voters {
		isRecent := !voter.CaughtUp.IsZero() && controllers.AsOf.Sub(voter.CaughtUp) <= voterLag
		isUndated := voter.CaughtUp.IsZero() && voter.Behind == 0 // before Kafka 3.3

		if voter.ID == controllers.Leader || isRecent || isUndated {
			ids = append(ids, voter.ID)
		}
	}

	return ids
}
