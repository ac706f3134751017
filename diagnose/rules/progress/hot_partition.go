package progress

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// hotter is how many times the records of a usual partition one has to get before its keys
// are the reason: hashing some hundred keys evenly keeps partitions within a factor of two.
const hotter = 3

func hotPartitionRule(all *tables) facts.Rule {
	return facts.Rule{Judge: all.judgeEachGroup(judgeHot), Signs: []diagnose.SignKind{diagnose.SignBehind}, Rule: diagnose.Rule{
		Class: diagnose.HotPartition,
		Needs: []diagnose.Need{diagnose.NeedLag, diagnose.NeedOffsets},
		Conditions: []string{
			"the group moves in the partition, and more is written there than it reads",
			"it gets three times as many records as a usual partition of its topic",
			"in most of the topic's partitions the group keeps up, or its consumer would fall behind with this partition alone",
			"it wasn't read half as fast again before as its consumer now reads in all",
			"it wasn't read before as fast as it is written now",
		},
		Corroboration: []string{"it was so over 5 min or more"},
		Source:        "one partition has one consumer of a group at a time; the partitioner chooses by the hash of the key",
		Explains:      []diagnose.Class{diagnose.LagStableGroup},
		Provides: withScopeFacts(
			ownedFact,
			diagnose.FactSpec{Name: "written", Unit: diagnose.UnitCount, Meaning: "records written there a minute"},
			diagnose.FactSpec{Name: "read", Unit: diagnose.UnitCount, Meaning: "records read there a minute"},
		),
	}}
}

func judgeHot(t *table) diagnose.Outcome {
	if o, blind := t.checkCommitHistory(); blind {
		return o
	}

	var hot []row
	loads := map[topicSpan]topicLoad{}

	for _, r := range t.rows {
		rests := !r.Still.IsZero() && t.f.At().Sub(r.Still) >= r.measured.StallTimeout()
		if r.Owner == "" || r.out == 0 || rests || !r.isFallingBehind(t.lagThreshold()) {
			continue
		}

		key := topicSpan{r.Topic, r.measured.In.Span}
		if _, known := loads[key]; !known {
			loads[key] = t.measureLoad(r)
		}

		load := loads[key]
		peers := load.rated - 1
		latePeers := load.late - 1

		isSkewed := peers > 0 && r.in >= hotter*load.usual
		if isSkewed && (2*latePeers < peers || r.in > t.sumReads(r.Owner)) {
			hot = append(hot, r)
		}
	}

	if len(hot) == 0 {
		return diagnose.Excluded("no partition falls behind alone")
	}
	if t.health.Healthy() && !timeline.RisesSteadily(t.g) {
		return diagnose.Excluded("its backlog came at once, and is worked off")
	}
	if t.keptUpWithSkew(hot[0]) {
		return diagnose.Excluded("the group kept up with this skew until its rates changed")
	}

	slices.SortStableFunc(hot, func(a, b row) int { return cmp.Compare(b.in, a.in) })
	r := hot[0]

	bestRead, known := r.measured.MeasureBestRead()
	if known && bestRead >= timeline.ShiftFactor*t.sumReads(r.Owner) {
		return diagnose.Excluded("%s was read faster before, so its consumer has slowed down", r.Name())
	}

	if known && bestRead >= r.in {
		return diagnose.Excluded("%s was read as fast as it is written now, so its load is not too much for one consumer", r.Name())
	}

	o := t.newOutcome(hot, describeRates)
	o.Headline = fmt.Sprintf("Group %s lags on hot partition %s", t.g.ID, r.Name())
	o.Summary = fmt.Sprintf("That partition gets %s of the records.", say.Percent(r.in/t.measureLoad(r).written))
	o.Past = fmt.Sprintf("Group %s lagged on hot partition %s", t.g.ID, r.Name())
	o.Facts = append(o.Facts, diagnose.FactCount("written", float64(int64(r.in))), diagnose.FactCount("read", float64(int64(r.out))))

	if t.f.At().Sub(r.Commits[0].T).Minutes() < 5 {
		o.Missing = append(o.Missing, "whether the skew lasts: it was seen for less than 5 minutes")
	}

	return o
}

func describeRates(r row) string {
	return fmt.Sprintf("%s records a minute written, %s read", say.Count(r.in), say.Count(r.out))
}

// topicSpan is a topic, and the span over which its writes are measured.
type topicSpan struct {
	topic string
	span  time.Duration
}

// topicLoad is how a topic's writes are spread.
type topicLoad struct {
	// written are the records a minute in all. usual is the median of the rated partitions, without the busiest.
	written, usual float64
	// rated and late count the partitions with known rates, and those that fall behind.
	rated, late int
}

// measureLoad measures the topic of a partition.
func (t *table) measureLoad(r row) (load topicLoad) {
	partitionsByRate := map[float64]int{}

	for _, peer := range t.rows {
		if peer.Topic != r.Topic {
			continue
		}

		rate := t.measureWritesBeside(r, peer)
		load.written += peer.measured.Scale(rate)

		if peer.rated {
			partitionsByRate[rate] += peer.measured.CountAlike()
			load.rated += peer.measured.CountAlike()
		}
		if peer.isFallingBehind(t.lagThreshold()) {
			load.late += peer.measured.CountAlike()
		}
	}

	quieter := 0
	for _, rate := range slices.Sorted(maps.Keys(partitionsByRate)) {
		if quieter <= (load.rated-1)/2 {
			load.usual = rate
		}
		quieter += partitionsByRate[rate]
	}

	return load
}

// measureWritesBeside returns the records a minute that a peer got over the span of r's own rate. Over another
// span, a surge of the whole topic would pass for one partition's.
func (t *table) measureWritesBeside(r, peer row) float64 {
	return peer.measured.ArrivalOver(r.measured.In.Span, t.f.At()).PerMinute
}

// keptUpWithSkew reports whether a change of rates explains the lag: reads fell, or writes rose and the partition got
// nearly as large a share of them before.
func (t *table) keptUpWithSkew(hot row) bool {
	const nearly = 0.8

	shift := timeline.Of(t.f, t.g).FollowShift(t.f.Evidence)
	if shift.ReadsFell || !shift.WritesRose {
		return shift.ReadsFell
	}

	var before, now float64
	for _, peer := range t.filterRows(func(x row) bool { return x.Topic == hot.Topic }) {
		before += peer.measured.Scale(peer.measured.CountWrittenUntil(shift.Began))
		now += peer.measured.Scale(t.measureWritesBeside(hot, peer))
	}

	if before == 0 { // an incident keeps the rates only if the checks that still saw that time found no new skew
		return timeline.RecallRates(t.f.Evidence, t.g) != nil
	}

	return hot.measured.CountWrittenUntil(shift.Began)/before >= nearly*hot.in/now
}
