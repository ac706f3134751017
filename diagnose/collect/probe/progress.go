package probe

import (
	"context"
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/offsetstopic"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
	"github.com/kafka-oncall/kafka-oncall/diagnose/offsets"
)

// The brokers know more than the present: the end of a log can be looked up by time, and
// the offsets topic has every commit with its moment. Together they show where each
// partition of a group stood minutes ago, so that nobody has to look twice. The number of
// requests does not depend on the number of partitions: each asks a leader for all of them.

const srcProgress = "kafka: ListOffsets by time, " + cluster.OffsetsTopic

// moments are the ages at which the logs are looked up, from the oldest on. Growth is judged
// over two minutes, and the answers of a busy broker take some seconds of them.
var moments = []time.Duration{10 * time.Minute, 2*time.Minute + 10*time.Second}

// LogEnds is what the leaders say about partitions.
type LogEnds struct {
	// Asked are the groups whose partitions were asked about.
	Asked map[string]bool
	// Late are those of them that their lag alone doesn't clear.
	Late                map[string]bool
	starts, end, stable map[diagnose.TopicPartition]int64
	// watched are earlier ends as the watcher read them, rechecks later ones. readAt is the
	// machine's time of the first read.
	watched  EndHistory
	rechecks map[diagnose.TopicPartition]diagnose.Recheck
	readAt   time.Time
	// misdated are the topics whose timestamps don't tell when records came.
	misdated map[string]bool
	// before are the ends at each of the moments. Where the watcher has samples, only a late group needs them.
	before []map[diagnose.TopicPartition]cluster.Mark
	// firsts are the first records of the logs that end before a committed offset.
	firsts map[diagnose.TopicPartition]cluster.Mark
	// markerWriters counts the transactional producers of partitions with a small lag.
	markerWriters map[diagnose.TopicPartition]*int
	// oldest dates the first unread records.
	oldest map[sweep.GroupPartition]time.Time
	topics map[string]diagnose.TopicProgress
	// failed are the leaders that did not answer.
	failed map[int32]readkafka.Failure
	at     time.Time

	transactions       []diagnose.Transaction
	transactionReading diagnose.Reading
	quotas             []diagnose.ClientQuota
	quotaReading       diagnose.Reading
}

// ReadEnds asks the leaders about every partition of at least one group, and of late groups also what may hold them.
// watched are the watcher's earlier samples, nil without one.
// withLosses are those of the groups that are known to have lost members.
func (pr *Prober) ReadEnds(
	ctx context.Context, topo *cluster.Topology, groups []*sweep.Group, watched EndHistory, now time.Time, withLosses ...string,
) *LogEnds {
	e := &LogEnds{
		Late: map[string]bool{}, watched: watched, rechecks: map[diagnose.TopicPartition]diagnose.Recheck{}, readAt: time.Now().Add(-now.Sub(groups[0].Lag.At)),
		Asked: map[string]bool{}, failed: map[int32]readkafka.Failure{}, oldest: map[sweep.GroupPartition]time.Time{}, at: now,
		end: map[diagnose.TopicPartition]int64{}, before: make([]map[diagnose.TopicPartition]cluster.Mark, len(moments)),
		transactionReading: diagnose.Reading{Status: diagnose.StatusEmpty, AsOf: now, Source: SrcTransactions, Error: "no transaction holds the group back"},
		quotaReading:       readkafka.ReadingSkipped("the group isn't late"),
	}

	var all, unknown []diagnose.TopicPartition
	for _, g := range groups {
		e.Asked[g.ID] = true
		all = append(all, g.Partitions(topo)...)
		for _, c := range g.Commits {
			if c.End > 0 {
				e.end[c.TopicPartition] = c.End
			}
		}
	}

	for _, tp := range all {
		if _, read := e.end[tp]; !read {
			unknown = append(unknown, tp)
		}
	}

	// This reads what the goroutines below write, so it comes first.
	noTransaction, mayHaveTransaction := pr.shared.recallStableEnds(e, all)

	parts := cluster.ByLeader(topo, all)
	var wg source.Group
	var ends map[diagnose.TopicPartition]int64
	var failed [3]map[int32]readkafka.Failure
	wg.Go(func() {
		e.starts, failed[0] = cluster.AskLeaders(ctx, parts, pr.askStarts(), cluster.PickOffset)
	})
	wg.Go(func() { e.misdated = pr.findPostdatedTopics(ctx, parts, now) })
	wg.Go(func() {
		e.stable, failed[1] = cluster.AskLeaders(ctx, cluster.ByLeader(topo, mayHaveTransaction), pr.askStableEnds(e), cluster.PickOffset)
	})
	wg.Go(func() {
		pr.lookUpMoments(ctx, e, cluster.ByLeader(topo, slices.DeleteFunc(slices.Clone(all), e.isWatched)))
	})
	wg.Go(func() {
		ends, failed[2] = cluster.AskLeaders(ctx, cluster.ByLeader(topo, unknown), pr.AskEnds(), cluster.PickOffset)
	})
	wg.Wait()
	maps.Copy(e.end, ends)
	maps.Copy(e.stable, noTransaction)
	maps.Copy(e.failed, topo.Silent)

	for _, f := range failed {
		maps.Copy(e.failed, f)
	}

	e.firsts = pr.client.MarksAt(ctx, cluster.ByLeader(topo, e.listOvershot(groups)), time.UnixMilli(0))
	groups = slices.DeleteFunc(slices.Clone(groups), func(g *sweep.Group) bool { return !e.isLate(topo, g) && !e.mayHaveLoneRecord(g, withLosses) })
	all = nil

	for _, g := range groups {
		e.Late[g.ID] = true
		all = append(all, g.Partitions(topo)...)
	}

	if len(groups) > 0 {
		pr.readReasons(ctx, topo, e, groups, cluster.ByLeader(topo, all))
	}

	return e
}

func (e *LogEnds) isWatched(tp diagnose.TopicPartition) bool {
	return e.watched.Samples(tp, e.at) != nil
}

// lookUpMoments adds some partitions to before.
func (pr *Prober) lookUpMoments(ctx context.Context, e *LogEnds, parts map[int32]map[string][]int32) {
	var wg source.Group
	for i, age := range moments {
		wg.Go(func() {
			marks := pr.client.MarksAt(ctx, parts, e.at.Add(-age))
			maps.Copy(marks, e.before[i])
			e.before[i] = marks
		})
	}

	wg.Wait()
}

// countArrivals is how many records a partition has lately got in a minute, 0 when unknown.
func (e *LogEnds) countArrivals(tp diagnose.TopicPartition) int64 {
	end := known(e.end, tp)
	age := moments[len(moments)-1]
	for _, s := range slices.Backward(e.watched.Samples(tp, e.at)) {
		if span := e.at.Sub(s.T); span >= age {
			return int64(max(0, float64(end)-s.V) / span.Minutes())
		}
	}

	if before := e.endAt(len(moments)-1, tp); before >= 0 && !e.misdated[tp.Topic] {
		return int64(float64(end-before) / age.Minutes())
	}

	return 0
}

// listOvershot returns the partitions where a group has committed past the log's end.
func (e *LogEnds) listOvershot(groups []*sweep.Group) []diagnose.TopicPartition {
	var out []diagnose.TopicPartition
	for _, g := range groups {
		for _, c := range g.Commits {
			if end := known(e.end, c.TopicPartition); end >= 0 && c.Offset > end && !slices.Contains(out, c.TopicPartition) {
				out = append(out, c.TopicPartition)
			}
		}
	}

	return out
}

// isLate says that the group may be behind by more than a transaction's marker and what is
// written in a minute. Most groups are not: of them no more is asked.
func (e *LogEnds) isLate(topo *cluster.Topology, g *sweep.Group) bool {
	at := g.CommittedOffsets()
	return slices.ContainsFunc(g.Partitions(topo), func(tp diagnose.TopicPartition) bool {
		return known(e.end, tp)-max(at(tp), e.start(tp)) > max(1, e.countArrivals(tp)) || (at(tp) >= 0 && at(tp) < e.start(tp))
	})
}

// keepsUp reports whether a group has read all that a partition held at a recent sample, and lacks only what is
// written in a few seconds. A routine diagnosis asks no more about it than about a group that isn't late.
func (e *LogEnds) keepsUp(tp diagnose.TopicPartition, committed int64) bool {
	const recently = 75 * time.Second

	lag := known(e.end, tp) - committed
	if lag > e.countArrivals(tp)/4 {
		return false
	}

	return slices.ContainsFunc(e.watched.Samples(tp, e.at), func(end diagnose.Sample) bool {
		return e.at.Sub(end.T) < recently && float64(committed) > end.V
	})
}

// mayHaveLoneRecord reports whether a group has a lag of one somewhere, whose age tells a record from a marker. Among
// many groups, that is asked only of those that have lost members.
func (e *LogEnds) mayHaveLoneRecord(g *sweep.Group, withLosses []string) bool {
	if len(e.Asked) > 1 && !slices.Contains(withLosses, g.ID) {
		return false
	}

	return slices.ContainsFunc(g.Commits, func(c sweep.Commit) bool { return known(e.end, c.TopicPartition)-c.Offset == 1 })
}

// readReasons finds out how late a group is, and what may hold it.
func (pr *Prober) readReasons(ctx context.Context, topo *cluster.Topology, e *LogEnds, groups []*sweep.Group, parts map[int32]map[string][]int32) {
	smallLags := cluster.ByLeader(topo, pr.listSmallLags(e, groups)) // before dateUnread adds to what it reads

	var wg source.Group
	wg.Go(func() { pr.dateUnread(ctx, topo, e, groups) })
	wg.Go(func() { pr.recheckEnds(ctx, topo, e, groups) })
	wg.Go(func() { pr.readTransactions(ctx, topo, e) })
	wg.Go(func() { e.markerWriters = pr.countMarkerWriters(ctx, smallLags) })
	wg.Go(func() { e.topics = pr.readRetention(ctx, topo, parts) })
	wg.Go(func() { e.quotas, e.quotaReading = pr.readQuotas(ctx, topo, groups, e.at) })
	wg.Wait()
	sized := slices.ContainsFunc(e.quotas, func(q diagnose.ClientQuota) bool { return q.Key == byteRate })

	for _, t := range e.topics {
		sized = sized || t.RetentionBytes > 0
	}

	if sized && !pr.shared.recallRecordSizes(e) {
		pr.readRecordSizes(ctx, parts, e)
		pr.shared.keepRecordSizes(e)
	}

	pr.shared.noteNearRetention(e)
}

// start is the first offset of a partition's log, -1 when unknown.
func (e *LogEnds) start(tp diagnose.TopicPartition) int64 {
	return known(e.starts, tp)
}

// endAt is the end of a partition's log at one of the moments, -1 when unknown.
func (e *LogEnds) endAt(i int, tp diagnose.TopicPartition) int64 {
	m, known := e.before[i][tp]
	end, has := e.end[tp]
	switch {
	case !known || !has:
		return -1
	case m.Offset < 0:
		return end // nothing was written since
	default:
		return m.Offset
	}
}

// dateUnread dates the oldest unread record of each partition of the groups.
func (pr *Prober) dateUnread(ctx context.Context, topo *cluster.Topology, e *LogEnds, groups []*sweep.Group) {
	// Old records may lie in remote storage, and the answer can do without their age.
	ctx, cancel := source.HalfOf(ctx)
	defer cancel()

	var dated, undated []*WaitingRecord

	for _, record := range e.listWaiting(topo, groups) {
		switch {
		case pr.shared.recallDate(record):
			dated = append(dated, record)
		case !pr.shared.mayReuse() || !e.keepsUp(record.TopicPartition, record.offset):
			undated = append(undated, record)
		}
	}

	dated = append(dated, pr.boundDates(ctx, topo, e, undated)...)
	pr.CloseIn(ctx, topo, dated, e.at)

	for _, record := range dated {
		e.oldest[record.GroupPartition] = record.to.At

		if !e.keepsUp(record.TopicPartition, record.offset) {
			pr.shared.keepWaiting(record, e.at)
		}
	}
}

// listWaiting returns the groups' oldest unread records, undated.
func (e *LogEnds) listWaiting(topo *cluster.Topology, groups []*sweep.Group) (waiting []*WaitingRecord) {
	for _, g := range groups {
		committed := g.CommittedOffsets()

		for _, tp := range g.Partitions(topo) {
			end := known(e.end, tp)
			offset := max(e.start(tp), committed(tp))

			if end > offset {
				waiting = append(waiting, &WaitingRecord{
					GroupPartition: sweep.GroupPartition{Group: g.ID, TopicPartition: tp},
					offset:         offset,
					to:             cluster.Mark{Offset: end, At: e.at},
				})
			}
		}
	}

	return waiting
}

// boundDates finds first bounds for the times of some records. It returns those whose logs have timestamps.
func (pr *Prober) boundDates(ctx context.Context, topo *cluster.Topology, e *LogEnds, records []*WaitingRecord) []*WaitingRecord {
	var all, watched []diagnose.TopicPartition
	for _, record := range records {
		all = append(all, record.TopicPartition)
		if e.isWatched(record.TopicPartition) {
			watched = append(watched, record.TopicPartition)
		}
	}

	var wg source.Group
	wg.Go(func() { pr.lookUpMoments(ctx, e, cluster.ByLeader(topo, watched)) })

	// The first record since 1970 is the first of the log, and comes with its time.
	first := pr.client.MarksAt(ctx, cluster.ByLeader(topo, all), time.UnixMilli(0))
	wg.Wait()

	records = slices.DeleteFunc(records, func(record *WaitingRecord) bool { return first[record.TopicPartition].Offset < 0 })
	for _, record := range records {
		record.learn(first[record.TopicPartition], time.Time{})
		for i, age := range moments {
			record.learn(e.before[i][record.TopicPartition], e.at.Add(-age))
		}
	}

	return records
}

// Progress joins what the leaders say with the group's commits.
func (e *LogEnds) Progress(topo *cluster.Topology, g *sweep.Group, log offsetstopic.Log) diagnose.Progress {
	p := diagnose.Progress{
		Reading: readkafka.ReadingOK(srcProgress, e.at), Since: log.Since,
		TransactionsReading: e.transactionReading, QuotasReading: e.quotaReading, Quotas: e.quotas,
	}

	owners := FindOwners(g.Snapshot)
	committed := g.CommittedOffsets()
	all := g.Partitions(topo)
	p.Partitions = slices.Grow(p.Partitions, len(all))
	unknown := 0

	for _, tp := range all {
		x := diagnose.PartitionProgress{
			TopicPartition: tp, Leader: topo.Leader(tp), Owner: owners[tp], Start: e.start(tp), End: known(e.end, tp), Stable: known(e.stable, tp),
			Committed: committed(tp), Oldest: e.oldest[sweep.GroupPartition{Group: g.ID, TopicPartition: tp}], TransactionalProducers: e.markerWriters[tp],
		}

		if x.End < 0 {
			unknown++
		}
		if m, read := e.firsts[tp]; read && m.Offset >= 0 {
			x.FirstAt = m.At
		}

		e.walk(&x, log)
		p.Partitions = append(p.Partitions, x)
		if n := len(p.Topics); n == 0 || p.Topics[n-1].Topic != tp.Topic {
			t := e.topics[tp.Topic]
			t.Topic = tp.Topic
			t.Subscribers = -1

			if g.Subscribers != nil && !g.ByPattern {
				t.Subscribers = g.Subscribers[tp.Topic]
			}

			p.Topics = append(p.Topics, t)
		}
	}

	for _, t := range e.transactions {
		if slices.Contains(all, t.TopicPartition) {
			p.Transactions = append(p.Transactions, t)
		}
	}

	switch {
	case len(all) == 0:
		p.Status = diagnose.StatusEmpty
		p.Error = "the group has no partition that the cluster knows"
	case unknown > 0:
		p.Status = diagnose.StatusPartial
		p.Error = strconv.Itoa(unknown) + " partitions could not be read"
		if len(e.failed) > 0 {
			p.Error += "; " + readkafka.DescribeFailures(e.failed)
		}
	}

	return p
}

// FindOwners returns the id of the member that holds each partition.
func FindOwners(s diagnose.GroupSnapshot) map[diagnose.TopicPartition]string {
	owners := map[diagnose.TopicPartition]string{}
	for _, m := range s.Members {
		for _, tp := range m.Partitions {
			owners[tp] = m.ID
		}
	}
	return owners
}

func known(of map[diagnose.TopicPartition]int64, tp diagnose.TopicPartition) int64 {
	if o, ok := of[tp]; ok {
		return o
	}
	return -1
}

// walk fills in how a partition and its group moved.
func (e *LogEnds) walk(x *diagnose.PartitionProgress, log offsetstopic.Log) {
	steps := log.Trail[x.TopicPartition].Unpack()
	x.Ends = e.watched.Samples(x.TopicPartition, e.at)
	x.Misdated = e.misdated[x.Topic]
	x.Recheck = e.rechecks[x.TopicPartition]
	x.EndsObserved, x.Jump = x.Ends != nil, findJump(steps, log.Records, log.WindowFrom)

	for i, age := range moments {
		if end := e.endAt(i, x.TopicPartition); end >= 0 && !x.EndsObserved {
			x.Ends = append(x.Ends, diagnose.Sample{T: e.at.Add(-age), V: float64(end)})
		}
	}

	for _, end := range x.Ends {
		at := end.T
		if log.Since.IsZero() || log.Since.After(at) || x.Committed < 0 {
			continue
		}

		o := offsets.CommittedAt(steps, at)
		if len(steps) == 0 {
			o = x.Committed
		}

		if o >= 0 && (o == x.Committed || !log.HasMissed(at)) {
			x.Commits = append(x.Commits, diagnose.Sample{T: at, V: float64(o)})
		}
	}

	if log.Since.IsZero() || x.Committed < 0 {
		return
	}

	if len(steps) == 0 {
		x.Still = log.Since
		x.StillLonger = true
		return
	}

	still, pause := offsets.Still(steps)
	if since, loops := findLoop(steps); loops {
		still = since
	}

	x.CommitAt = steps[len(steps)-1].At
	x.Still = still
	x.PauseSeconds = int(pause.Seconds())
	x.StillLonger = still.Equal(steps[0].At)
}

// LagBefore works out the group's lag at the moments before it was read. A moment is left out
// where a partition's past is not known, or where a log seems to end before what was read
// of it: then a producer's clock is wrong.
func LagBefore(p diagnose.Progress) []diagnose.LagPoint {
	if !p.OK() {
		return nil
	}

	var out []diagnose.LagPoint
	for _, age := range moments {
		at := p.AsOf.Add(-age)
		point := diagnose.LagPoint{At: at}
		whole := true

		for _, x := range p.Partitions {
			if x.Committed < 0 {
				continue
			}

			end, e := valueAt(x.Ends, at)
			committed, c := valueAt(x.Commits, at)
			if !e || !c || end < committed || x.Misdated {
				whole = false
				break
			}

			point.EndTotal += end
			point.CommittedTotal += committed
			point.Total += end - committed
		}

		if whole && point.EndTotal > 0 {
			out = append(out, point)
		}
	}

	return out
}

func valueAt(s []diagnose.Sample, at time.Time) (int64, bool) {
	i := slices.IndexFunc(s, func(x diagnose.Sample) bool { return x.T.Equal(at) })
	if i < 0 {
		return 0, false
	}
	return int64(s[i].V), true
}
