package progress

import (
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	standsAfter = timeline.MinStallTimeout
	// pauses is how many of its usual pauses a partition may take: sinks commit with each
	// file or checkpoint.
	pauses = 3
	// markers is how many offsets the ends of earlier transactions may take before an open
	// one: readers pass them and don't commit them.
	markers = 10
	// together is how far apart two commits may be and still belong to one poll.
	together = 10 * time.Second
)

// table is a group's partitions with what follows from them.
type table struct {
	f      *facts.Facts
	g      *diagnose.Group
	st     diagnose.GroupSnapshot
	health diagnose.Health
	// rows are in the order of the evidence.
	rows []row
	// rowsOf has each member's rows, and members the described members, both by member id.
	rowsOf  map[string][]*row
	members map[string]diagnose.Member
	// settled says that the group has members and isn't rebalancing; waits that it has members and is.
	settled, waits bool
}

type row struct {
	diagnose.PartitionProgress
	measured timeline.Partition
	index    int
	// waiting are the records that its consumer may read and has not.
	waiting int64
	// stands is since when it has stalled under its present consumer, else zero.
	stands time.Time
	// held says that it stands where an open transaction begins.
	held bool
	// in and out are records a minute, written and read; known for rated ones.
	in, out float64
	rated   bool
}

// newTable measures each partition of a group. It is nil if they weren't read: in a question about something else, or
// in older evidence.
func newTable(f *facts.Facts, g *diagnose.Group) *table {
	if g.Progress.Known() == diagnose.StatusSkipped {
		return nil
	}

	t := &table{f: f, g: g, health: f.HealthOf(facts.OfGroup(g.ID))}
	if f.Health == nil { // these rules may be run by themselves
		t.health = health.Group(f, g)
	}

	state, described := diagnose.LatestState(g)
	t.st = state
	if described && len(state.Members) > 0 {
		t.settled = diagnose.GroupStateOf(state).IsConsuming()
		t.waits = !t.settled
	}

	t.rows = make([]row, 0, len(g.Progress.Partitions))
	for i, partition := range timeline.Of(f, g).Partitions {
		t.rows = append(t.rows, t.newRow(i, partition))
	}

	t.rowsOf = map[string][]*row{}
	for i, r := range t.rows {
		t.rowsOf[r.Owner] = append(t.rowsOf[r.Owner], &t.rows[i])
	}

	t.members = make(map[string]diagnose.Member, len(state.Members))
	for _, member := range state.Members {
		t.members[member.ID] = member
	}

	return t
}

// newRow measures the partition that has an index in the group's progress.
func (t *table) newRow(index int, p timeline.Partition) row {
	r := row{PartitionProgress: t.g.Progress.Partitions[index], measured: p, index: index, waiting: p.Lag}

	hasOpenTransaction := p.Stable >= 0 && p.Stable < p.End
	if hasOpenTransaction {
		r.waiting = max(0, p.Stable-max(p.Committed, p.Start))
		r.held = p.Committed >= 0 && (r.waiting <= markers || t.stoppedWithTransaction(r))
	}

	r.in = p.In.PerMinute
	r.out = p.Out.PerMinute
	r.rated = p.In.Known() && p.Out.Known()
	r.stands = t.findStallStart(r)

	return r
}

// findStallStart returns since when a partition has stalled under its present consumer, or zero if it hasn't.
func (t *table) findStallStart(r row) time.Time {
	p := r.measured
	if r.held && p.RestingSince.IsZero() {
		p.RestingSince = p.Arrived // a read_committed consumer has been blocked since then
	}

	if p.RestingSince.IsZero() || t.health.Healthy() {
		return time.Time{}
	}

	mayBeMarkers := p.LagMayBeMarkers() || (r.held && p.Lag <= markers)
	mayBeOnPurpose := p.HiddenDelay && !r.held
	if mayBeMarkers || mayBeOnPurpose {
		return time.Time{}
	}

	// A consumer is not to blame for the time before it got the partition, or in which the brokers were away.
	outage, _ := timeline.Of(t.f, t.g).FindOutageBehind(p.RestingSince, p.StallTimeout())
	p = p.Since(timeline.Later(t.assignedAt(r), outage.To))
	if !p.Stalled() {
		return time.Time{}
	}

	return p.RestingSince
}

func (t *table) assignedAt(r row) time.Time {
	return timeline.Of(t.f, t.g).FindAssignment(r.TopicPartition, r.Owner)
}

// isFallingBehind reports whether the partition is written faster than it is read, and its lag is at least limit and twice what
// arrives between two commits. Sinks commit only with each file or checkpoint.
func (r row) isFallingBehind(limit int64) bool {
	untilCommit := int64(r.in * float64(r.PauseSeconds) / 60)
	return r.rated && r.in > r.out && r.Waiting() >= max(limit, 2*untilCommit)
}

// lagThreshold returns the lag from which a partition counts as falling behind. It is lower than the configured limit if
// health finds the group behind with few records.
func (t *table) lagThreshold() int64 {
	if s, _ := t.health.Sign(diagnose.SignBehind); s.State == diagnose.Unhealthy {
		return min(t.f.Limits.LagGrowthRecords, s.Records/int64(2*s.Count))
	}
	return t.f.Limits.LagGrowthRecords
}

// filterRows returns the rows that fit a condition.
func (t *table) filterRows(fits func(row) bool) []row {
	var out []row
	for _, r := range t.rows {
		if fits(r) {
			out = append(out, r)
		}
	}
	return out
}

// findMember returns the member with an id; one that has left has nothing but the id.
func (t *table) findMember(id string) diagnose.Member {
	member := t.members[id]
	member.ID = id

	return member
}

// countPartitions counts the partitions that some rows stand for.
func countPartitions(rows []row) (n int) {
	for _, r := range rows {
		n += r.measured.CountAlike()
	}
	return n
}

func hostOf(m diagnose.Member) string { return strings.TrimPrefix(m.Host, "/") }

// describeMember names a consumer so that it can be found: by the start of its member id where
// another has the same client id and host.
func (t *table) describeMember(m diagnose.Member) string {
	if hostOf(m) == "" {
		return t.nameMember(m)
	}
	return t.nameMember(m) + " on " + hostOf(m)
}

func (t *table) nameMember(m diagnose.Member) string { return facts.NameMember(m, t.st.Members) }

// tables holds each group's table, so that the rules of one diagnosis measure it once.
type tables struct {
	mu      sync.Mutex
	f       *facts.Facts
	byGroup map[string]*table
}

func (all *tables) tableOf(f *facts.Facts, g *diagnose.Group) *table {
	all.mu.Lock()
	defer all.mu.Unlock()

	if all.f != f {
		all.f, all.byGroup = f, map[string]*table{}
	}
	if all.byGroup[g.ID] == nil {
		all.byGroup[g.ID] = newTable(f, g)
	}

	return all.byGroup[g.ID]
}

// judgeEachGroup returns a rule's Judge: it calls judge with the table of each group of the question.
func (all *tables) judgeEachGroup(judge func(t *table) diagnose.Outcome) func(f *facts.Facts) []diagnose.Outcome {
	return func(f *facts.Facts) []diagnose.Outcome {
		var out []diagnose.Outcome
		for _, g := range f.GroupsAsked() {
			t := all.tableOf(f, g)
			if t == nil {
				continue
			}

			o := diagnose.Blind(diagnose.NeedLag, "the group's partitions could not be read")
			if g.Progress.Usable() {
				o = judge(t)
			}

			o.Subject = facts.OfGroup(g.ID)
			out = append(out, o)
		}

		return out
	}
}

// capUrgency makes the urgency of a stall's cause unknown where health can't tell whether the group is stalled.
func (t *table) capUrgency(o *diagnose.Outcome) {
	if s, _ := t.health.Sign(diagnose.SignStalled); s.State == diagnose.HealthUnknown && s.Due.IsZero() {
		o.Urgency = diagnose.UrgencyUnknown
	}
}

// checkCommitHistory returns a blind outcome, and true, if a partition has lag and it is unknown when its offset last moved.
func (t *table) checkCommitHistory() (diagnose.Outcome, bool) {
	if len(t.filterRows(func(r row) bool { return r.waiting > 0 && r.Committed >= 0 && r.Still.IsZero() })) == 0 {
		return diagnose.Outcome{}, false
	}
	return diagnose.Blind(diagnose.NeedOffsets, "when its offsets last moved can't be seen"), true
}

// Rules are the rules about what is stuck.
func Rules() []facts.Rule {
	all := &tables{}
	return []facts.Rule{
		offsetOutOfRangeRule(all), offsetRewoundRule(all), stuckPartitionRule(all), slowBatchRule(all), unownedPartitionRule(all), openTransactionRule(all),
		hotPartitionRule(all), throttledClientRule(all), recordsExpiringRule(all),
	}
}
