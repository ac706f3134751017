package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// lossCause is a class of lost members: one way to lose one. Each stands in its own file.
type lossCause struct {
	// Rule has its class, needs, source and facts. Its conditions are the clues.
	diagnose.Rule
	// timer is the one that runs out for this cause.
	timer timer
	// judge answers about all groups in scope; nil = each for its own losses.
	judge func(f *Membership) []diagnose.Outcome
	// covers is that of [facts.Rule].
	covers func(f *facts.Facts, cause, symptom diagnose.Finding) bool
	// silent says that the old member id is never used after this cause, so an unread error counter is no gap.
	silent bool
	// rare says that the cause is excluded unless a clue points to it.
	rare bool
	// usual says that the cause comes first when no clue fits any.
	usual bool
	// defaultReason says why the cause is possible, or excluded if it is rare, when no clue is about it.
	defaultReason string
	// cause ends the sentence "orders lost a consumer: …"; n is how many were lost alike.
	cause func(l *loss, n int) clause
	// describeWait says who had to wait for it, and for how long, where somebody had to.
	// takeover continues that sentence where others have its partitions now.
	describeWait func(l *loss) (wait, takeover string)
	// describeCheck says where one can read that it was this and nothing else.
	describeCheck func(l *loss) string
	// ownFacts are the facts that only this class provides, cites what it rests on besides
	// what every loss cites, and missing what would make it certain.
	ownFacts func(l *loss) []diagnose.Fact
	cites    func(l *loss) []diagnose.Citation
	missing  func(l *loss) []string
	// lookAlike names the other cause that leaves the very same traces of this loss, if there is one.
	lookAlike func(l *loss) string
	// returns says that the member usually rejoins by itself, so the finding is provisional while it is gone.
	returns bool
	// recurs says that the process survives, so that it can be evicted again (see loop). byBatch says that the
	// records cause it, so their next owner is evicted too.
	recurs, byBatch bool
	// restarts says that the process ends, so that only its successors can repeat the loss.
	restarts bool
	// finish replaces writeCard for a cause whose losses only mean something together.
	finish func(o diagnose.Outcome, decided []*loss) diagnose.Outcome
}

// timer is what ends a membership. Kafka often shows which one ran out, and mostly not why.
type timer int

const (
	noTimer timer = iota // the member was closed or removed, or its coordinator failed
	sessionTimer
	pollTimer
	rebalanceTimer
	joinTimer // the session or the rebalance timeout, between JoinGroup and SyncGroup
)

// completeRule returns the class's rule, with the defaults that most causes share.
func (w *lossCause) completeRule() diagnose.Rule {
	r := w.Rule
	if r.Needs == nil {
		r.Needs = []diagnose.Need{diagnose.NeedOffsets}
	}
	if r.Explains == nil {
		r.Explains = []diagnose.Class{diagnose.RebalanceStorm, diagnose.LagStableGroup}
	}
	if r.Provides == nil {
		r.Provides = lossSpecs()
	}
	r.Corroboration = append(slices.Clone(r.Corroboration), "membership before the window is known")
	return r
}

// fit says how well a class explains one loss.
type fit int

const (
	// excluded: a clue speaks against it, or it is rare and none points to it.
	excluded fit = iota
	// unlikely: a clue speaks against it, but only if the client behaves as most do.
	unlikely
	// possible: nothing excludes it, and nothing that counts points to it.
	possible
	// fits: what it leaves behind was seen.
	fits
	// proven: something was seen that only this class leaves behind.
	proven
)

// assessment is how well one class explains a loss. because is the deciding clue's sentence, with placeholders.
type assessment struct {
	*lossCause
	fit     fit
	because string
}

// contradiction is a log's statement and the measurement that stands against it, as sentences with placeholders.
type contradiction struct{ stated, measured string }

func (c contradiction) isSet() bool { return c.stated != "" }

// decision is the answer for one loss: a class, or the candidates when causes with different timers are left.
type decision struct {
	// lossCause is that class, nil when it is undecided.
	lossCause *lossCause
	// alternatives are the other classes that are not excluded, better ones first.
	alternatives []assessment
	// contested says that the first alternative might win, if other groups didn't hide what a counter says.
	contested bool
	// contradiction is set where a log states a class that a measurement excludes.
	contradiction contradiction
	// assessments holds one for each of lossCauses, in that order.
	assessments []assessment
	// matched are the clues that were seen, as indexes into the table.
	matched []int
}

// is reports whether the loss was decided for that class; the empty class stands for undecided.
func (d decision) is(c diagnose.Class) bool { return d.class() == c }

// class is the class that was decided, empty if none was.
func (d decision) class() diagnose.Class {
	if d.lossCause == nil {
		return ""
	}
	return d.lossCause.Class
}

// assessmentOf returns how well a class explains the loss.
func (d decision) assessmentOf(c diagnose.Class) assessment {
	i := slices.IndexFunc(d.assessments, func(v assessment) bool { return v.Class == c })
	return d.assessments[i]
}

// family is the family of the class in the catalogue.
func (w *lossCause) family() diagnose.Family {
	e, _ := diagnose.Lookup(w.Class)
	return e.Family
}

// lossSpecs are the facts that every rule about lost members provides: first
// about the member that the finding is about, then about the group.
func lossSpecs() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
		protocolSpec(),
		{Name: "member", Unit: diagnose.UnitText, Meaning: "member id of the lost member (of several: the newest that is still gone, else the newest)"},
		{Name: "who", Unit: diagnose.UnitText, Meaning: "the name that people know it by: its client id, else its member id"},
		{Name: "client_id", Unit: diagnose.UnitText, Meaning: "its client id", Optional: true},
		{Name: "look_alike", Unit: diagnose.UnitText, Meaning: "another cause that leaves the very same traces, in words", Optional: true},
		{Name: "host", Unit: diagnose.UnitText, Meaning: "its host as the broker saw it", Optional: true},
		{Name: "instance_id", Unit: diagnose.UnitText, Meaning: "its group.instance.id, for a static member", Optional: true},
		{Name: "library", Unit: diagnose.UnitText, Meaning: "its client library: java, librdkafka, franz-go, sarama, kafka-go, kafka-python, aiokafka or kafkajs", Optional: true},
		{Name: "library_by", Unit: diagnose.UnitText, Meaning: "what shows the library, as in: its client id", Optional: true},
		{Name: "framework", Unit: diagnose.UnitText, Meaning: "spring, where its log shows that", Optional: true},
		{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when it was evicted, at the latest"},
		{Name: "first_at", Unit: diagnose.UnitTime, Meaning: "when the first member of a loop was evicted", Optional: true},
		{Name: "delta_seconds", Unit: diagnose.UnitSeconds, Meaning: "last commit to drop, at most", Optional: true},
		{Name: "session_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "its session timeout: session.timeout.ms from the group's own record; of a KIP-848 group consumer.session.timeout.ms of the group, else group.consumer.session.timeout.ms of the broker", Optional: true},
		{Name: "heartbeat_interval_seconds", Unit: diagnose.UnitSeconds, Meaning: "its heartbeat interval where a setting shows it (KIP-848), else the longest to reckon with", Optional: true},
		{Name: "heartbeat_interval_by", Unit: diagnose.UnitText, Meaning: "where that is from, as in: the setting of the group or its broker", Optional: true},
		{Name: "session_max_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest session timeout that the broker takes, its default where the setting was not read", Optional: true},
		pollLimitSpec(),
		reasonSpec(),
		pollTimeoutOpenSpec(),
		{Name: "rebalance_timeout_seconds", Unit: diagnose.UnitSeconds, Meaning: "its rebalance timeout = max.poll.interval.ms for Java and librdkafka, from the group's own record", Optional: true},
		{Name: "return_seconds", Unit: diagnose.UnitSeconds, Meaning: "drop to its return as a member; missing while it is away", Optional: true},
		{Name: "longest_silence_seconds", Unit: diagnose.UnitSeconds, Meaning: "the session timeout and the time until the member was back, the longest of those lost alike", Optional: true},
		{Name: "away_seconds", Unit: diagnose.UnitSeconds, Meaning: "how long it has been away; missing once it is back", Optional: true},
		{Name: "stall_seconds", Unit: diagnose.UnitSeconds, Meaning: "longest time between two polls in its own metrics", Optional: true},
		{Name: "metrics_cover_drop", Unit: diagnose.UnitText, Meaning: "yes where its own metrics were scraped all through its silence, or after its return while the longest poll is remembered", Optional: true},
		{Name: "gc_seconds", Unit: diagnose.UnitSeconds, Meaning: "garbage collection of its JVM while it was silent, without concurrent collectors", Optional: true},
		{Name: "throttled_percent", Unit: diagnose.UnitPercent, Meaning: "share of its CPU periods that were throttled while it was silent", Optional: true},
		{Name: "namespace", Unit: diagnose.UnitText, Meaning: "the namespace of its pod", Optional: true},
		{Name: "pod", Unit: diagnose.UnitText, Meaning: "its pod", Optional: true},
		{Name: "ended", Unit: diagnose.UnitText, Meaning: "what its pod shows of the end of the process, as in: container app of pod shop/orders-0 was restarted by 02:27:15 (OOMKilled)", Optional: true},
		{Name: "end_reason", Unit: diagnose.UnitText, Meaning: "the reason that Kubernetes gives, as in OOMKilled, Error", Optional: true},
		{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many members were lost alike in the window"},
		{Name: "lost_consumers", Unit: diagnose.UnitCount, Meaning: "how many consumers those were, where one rejoined and was lost again", Optional: true},
		{Name: "loop_seconds", Unit: diagnose.UnitSeconds, Meaning: "the longest time between two evictions of a loop, while the next one is to be expected", Optional: true},
		{Name: "deployed_at", Unit: diagnose.UnitTime, Meaning: "when the last member to go was closed normally, where that was after this loss", Optional: true},
		{Name: "members", Unit: diagnose.UnitCount, Meaning: "members of the group now"},
		{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before the first loss"},
		{Name: "per_record_seconds", Unit: diagnose.UnitSeconds, Meaning: "its processing time a record, from its commits while the group had a backlog", Optional: true},
		{Name: "per_record_by", Unit: diagnose.UnitText, Meaning: "where that is from", Optional: true},
		{Name: "per_record_at_most_seconds", Unit: diagnose.UnitSeconds, Meaning: "the time a record by its commits where it may have waited for records: an upper bound", Optional: true},
		{Name: "per_record_missing", Unit: diagnose.UnitText, Meaning: "why the processing time a record is not known; missing where it is", Optional: true},
	}
}

// protocolSpec is the fact by which steps name the settings that exist there.
func protocolSpec() diagnose.FactSpec {
	return diagnose.FactSpec{Name: "protocol", Unit: diagnose.UnitText, Meaning: "classic, or consumer (KIP-848), whose session is a setting of the group and not of its clients", Optional: true}
}

// pollLimitSpec is the fact that a longer session timeout has to fit.
func pollLimitSpec() diagnose.FactSpec {
	return diagnose.FactSpec{
		Name:     "poll_limit_seconds",
		Unit:     diagnose.UnitSeconds,
		Meaning:  "max.poll.interval.ms of the lost members, where they may have one and all have the same",
		Optional: true,
	}
}

// noHeartbeats are the causes for which a session runs out.
var noHeartbeats = []diagnose.Class{diagnose.SessionTimeout, diagnose.ClientUnreachable, diagnose.ProcessGone}

// mayBeCausedBy reports whether a class is the decided cause or one of its alternatives.
func (l *loss) mayBeCausedBy(c diagnose.Class) bool {
	return l.decision.is(c) || slices.ContainsFunc(l.decision.alternatives, func(v assessment) bool { return v.Class == c })
}

// wasReplaced reports whether the loss was decided as a replaced process, and its successor was seen.
func (l *loss) wasReplaced() bool {
	return l.successor != "" && l.decision.is(diagnose.ProcessReplaced)
}
