package progress

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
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
	for _, r := range t.rows {
		rests := !r.Still.IsZero() && t.f.At().Sub(r.Still) >= r.measured.StallTimeout()
		if r.Owner == "" || r.out == 0 || rests || !r.isFallingBehind(t.lagThreshold()) {
			continue
		}

		peers := t.filterRows(func(x row) bool { return x.Topic == r.Topic && x.Partition != r.Partition && x.rated })
		late := 0
		reads := t.sumReads(r.Owner)

		for _, x := range peers {
			if x.isFallingBehind(t.lagThreshold()) {
				late++
			}
		}

		if len(peers) > 0 && r.in >= hotter*median(t.measureWritesBeside(r, peers)) && (2*late < len(peers) || r.in > reads) {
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
	all := 0.0

	bestRead, known := r.measured.MeasureBestRead()
	if known && bestRead >= timeline.ShiftFactor*t.sumReads(r.Owner) {
		return diagnose.Excluded("%s was read faster before, so its consumer has slowed down", r.Name())
	}

	if known && bestRead >= r.in {
		return diagnose.Excluded("%s was read as fast as it is written now, so its load is not too much for one consumer", r.Name())
	}

	for _, in := range t.measureWritesBeside(r, t.filterRows(func(x row) bool { return x.Topic == r.Topic })) {
		all += in
	}

	o := t.newOutcome(hot, describeRates)
	o.Headline = fmt.Sprintf("Group %s lags on hot partition %s, which gets %s of the records", t.g.ID, r.Name(), say.Percent(r.in/all))
	o.Past = fmt.Sprintf("Group %s lagged on hot partition %s", t.g.ID, r.Name())
	o.Summary = t.describeLag() + health.DescribeGrowth(t.g, t.health)
	o.Facts = append(o.Facts, diagnose.FactCount("written", float64(int64(r.in))), diagnose.FactCount("read", float64(int64(r.out))))

	if t.f.At().Sub(r.Commits[0].T).Minutes() < 5 {
		o.Missing = append(o.Missing, "whether the skew lasts: it was seen for less than 5 minutes")
	}

	return o
}

func describeRates(r row) string {
	return fmt.Sprintf("%s records a minute written, %s read", say.Count(r.in), say.Count(r.out))
}

// measureWritesBeside returns the records a minute that partitions got over the span of r's own rate. Over another
// span, a surge of the whole topic would pass for one partition's.
func (t *table) measureWritesBeside(r row, rows []row) []float64 {
	in := make([]float64, len(rows))
	for i, x := range rows {
		in[i] = x.measured.ArrivalOver(r.measured.In.Span, t.f.At()).PerMinute
	}
	return in
}

func median(rates []float64) float64 { return slices.Sorted(slices.Values(rates))[len(rates)/2] }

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
		before += peer.measured.CountWrittenUntil(shift.Began)
		now += peer.measured.ArrivalOver(hot.measured.In.Span, t.f.At()).PerMinute
	}

	if before == 0 { // an incident keeps the rates only if the checks that still saw that time found no new skew
		return timeline.RecallRates(t.f.Evidence, t.g) != nil
	}

	return hot.measured.CountWrittenUntil(shift.Began)/before >= nearly*hot.in/now
}
