package incident

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

const cluster = "prod"

// trouble is what checks find in a group or a broker. The zero value is health.
type trouble struct {
	class      diagnose.Class
	urgency    diagnose.Urgency
	confidence diagnose.Confidence
	sign       diagnose.SignKind
	// since is set when the trouble is given to a subject.
	since     time.Time
	isPartial bool
	lag       int64
	wait      time.Duration
	// evicted is the last eviction, and period the time between two.
	evicted   time.Time
	period    time.Duration
	evictions diagnose.Evictions
	// offline counts the partitions without a leader.
	offline int
	// isUnmeasured says that the group's offsets can't be read.
	isUnmeasured bool
	// isResting says that a partition gets no commits, whatever the sign.
	isResting bool
	// headline and past replace the class's own words.
	headline, past string
}

var (
	healthy   = trouble{}
	hung      = trouble{class: diagnose.SlowBatch, urgency: diagnose.ActNow, sign: diagnose.SignStalled}
	stuck     = trouble{class: diagnose.StuckPartition, urgency: diagnose.ActNow, sign: hung.sign, isPartial: true}
	empty     = trouble{class: diagnose.GroupWithoutMembers, urgency: diagnose.ActNow, sign: diagnose.SignUnread}
	lagging   = trouble{class: diagnose.LagStableGroup, urgency: diagnose.Today, sign: diagnose.SignBehind, lag: 5000}
	deploying = trouble{class: diagnose.RollingDeploy, urgency: diagnose.NothingToDo}
	// doubtful is a finding that the group's offsets don't bear out.
	doubtful    = trouble{class: diagnose.Undecided, urgency: diagnose.Today}
	unmeasured  = trouble{class: diagnose.Undecided, urgency: diagnose.UrgencyUnknown, isUnmeasured: true}
	unreachable = trouble{class: diagnose.KafkaUnreachable, urgency: diagnose.ActNow, isUnmeasured: true}

	down       = trouble{class: diagnose.BrokerDown, urgency: diagnose.ActNow}
	leaderless = trouble{class: diagnose.BrokerDown, urgency: diagnose.ActNow, offline: 4}
	diskFull   = trouble{class: diagnose.DiskFull, urgency: diagnose.ActNow}
	thrashing  = trouble{class: diagnose.CacheThrash, urgency: diagnose.Today}
	restarted  = trouble{class: diagnose.RestartBurst, urgency: diagnose.NothingToDo}
)

// evicted is a group that reads on after its count-th eviction.
func evicted(class diagnose.Class, at time.Time, count int, period time.Duration) trouble {
	evictions := diagnose.Evictions{Count: count, Last: at, Class: class, Basis: diagnose.BasisMeasured}
	return trouble{class: class, urgency: diagnose.Today, evicted: at, period: period, evictions: evictions}
}

func behind(lag int64, urgency diagnose.Urgency, wait time.Duration) trouble {
	return trouble{class: diagnose.LagStableGroup, urgency: urgency, sign: diagnose.SignBehind, lag: lag, wait: wait}
}

func (t trouble) hasStopped() bool {
	return t.sign == diagnose.SignStalled || t.sign == diagnose.SignUnread
}

func (t trouble) describe(subject Subject) diagnose.Finding {
	outcome := diagnose.Outcome{Answer: diagnose.Yes, Subject: subject.String(), Urgency: t.urgency}
	outcome.Impact.Offline, outcome.Headline, outcome.Past = t.offline, t.headline, t.past
	if !t.evicted.IsZero() {
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("dropped_at", t.evicted))
	}
	if t.period > 0 {
		outcome.Facts = append(outcome.Facts, diagnose.FactSeconds("loop_seconds", t.period))
	}
	if t.class == diagnose.BrokerDown {
		outcome.Facts = append(outcome.Facts, diagnose.FactTime("since", t.since))
	}

	finding := diagnose.NewFinding(cmp.Or(t.class, diagnose.Quiet), outcome, nil)
	if t.class == diagnose.KafkaUnreachable {
		finding.Subject = "cluster " + cluster
	}
	finding.Confidence = cmp.Or(t.confidence, diagnose.Confirmed)
	return finding
}

func group(name string) Subject { return Subject{SubjectGroup, name} }

var orders, billing, mailer = group("orders"), group("billing"), group("mailer")

// kafka stands for the cluster and the rules that diagnose it.
type kafka struct {
	troubles map[Subject][]trouble
	// topics has the topic of each group that doesn't read one of its own.
	topics map[Subject]string
	// unreadable are the subjects whose checks fail.
	unreadable map[Subject]bool
}

func (k kafka) troubleOf(subject Subject) trouble {
	if all := k.troubles[subject]; len(all) > 0 {
		return all[0]
	}
	return healthy
}

func (k kafka) diagnose(request Request, now time.Time) Result {
	target := request.Request.Target
	result := Result{Keys: request.Keys, Diagnosis: diagnose.Diagnosis{Schema: 1, At: now, Target: target}}
	diagnosis := &result.Diagnosis

	isLeaderless := false
	for _, subject := range slices.SortedFunc(maps.Keys(k.troubles), compareSubjects) {
		for _, t := range k.troubles[subject] {
			if subject.IsGroup() || (target.Group != "" && t.class != diagnose.BrokerDown) {
				continue
			}
			isLeaderless = isLeaderless || t.offline > 0
			diagnosis.Findings = append(diagnosis.Findings, t.describe(subject))
			if t.class == diagnose.BrokerDown && target.Group == "" {
				result.Traits.Offline = append(result.Traits.Offline, *subject.brokerID())
			}
		}
	}

	switch {
	case target.Group != "":
		k.diagnoseGroup(&result, isLeaderless)
		return result
	case len(diagnosis.Findings) == 0:
		diagnosis.Findings = []diagnose.Finding{healthy.describe(SubjectOf(target))}
	}
	slices.SortStableFunc(diagnosis.Findings, func(a, b diagnose.Finding) int {
		return diagnose.ByUrgency(a.Urgency, b.Urgency)
	})
	diagnosis.Health = []diagnose.Health{{Subject: "cluster " + cluster, State: diagnose.Healthy}}
	result.Traits.Brokers = 3
	return result
}

// diagnoseGroup measures a group whose one partition gets ten records a second. Leaderless partitions stop any group.
func (k kafka) diagnoseGroup(result *Result, isLeaderless bool) {
	diagnosis := &result.Diagnosis
	subject := SubjectOf(diagnosis.Target)
	t := k.troubleOf(subject)
	if isLeaderless && !t.hasStopped() {
		t = hung
		t.since = verdictOf(diagnosis.Primary(), diagnosis.At).Left
	}
	if !isLeaderless {
		result.Traits.ServedSince = diagnosis.At.Add(-time.Hour)
	}

	partition := diagnose.TopicPartition{Topic: cmp.Or(k.topics[subject], subject.Name)}
	if t.hasStopped() {
		t.wait = diagnosis.At.Sub(t.since)
		t.lag = 10 * (1 + int64(t.wait.Seconds()))
	}
	if t.hasStopped() || t.isResting {
		result.Traits.Resting = []diagnose.TopicPartition{partition}
	}

	health := diagnose.Health{Subject: subject.String(), State: diagnose.Healthy}
	if t.sign != "" {
		health.State = diagnose.Unhealthy
		if t.sign == diagnose.SignUnsettled {
			health.State = diagnose.HealthUnknown
		}
		health.Signs = []diagnose.Sign{{
			Kind: t.sign, State: health.State, Since: t.since, Count: 1, Partial: t.isPartial, Partition: partition,
		}}
	}
	diagnosis.Health = []diagnose.Health{health}
	diagnosis.Findings = append(diagnosis.Findings, t.describe(subject))
	for i, further := range k.troubles[subject] {
		if i > 0 {
			diagnosis.Findings = append(diagnosis.Findings, further.describe(subject))
		}
	}
	if t.evictions != (diagnose.Evictions{}) {
		t.evictions.Group = subject.Name
		diagnosis.Evictions = []diagnose.Evictions{t.evictions}
	}

	if t.isUnmeasured {
		diagnosis.Health[0].State = diagnose.HealthUnknown
		return
	}

	traits := &result.Traits
	end := 10 * diagnosis.At.Unix()
	traits.Measured, traits.Partial, traits.Lag, traits.Wait = true, isLeaderless, t.lag, t.wait
	traits.Topics, traits.Offsets = []string{partition.Topic}, []Offset{{partition, end - t.lag, end}}
	if t.sign != diagnose.SignUnread {
		traits.Members = 3
	}
}

func compareSubjects(a, b Subject) int { return cmp.Compare(a.String(), b.String()) }
