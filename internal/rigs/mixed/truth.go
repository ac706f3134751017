package mixed

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// observed is what the lab knows of a group without asking kafka-oncall.
type observed struct {
	Group
	form    form
	samples []sample
	events  map[event]int
}

// proof says how the observation contradicts the form, if it does.
type proof func(observed) error

// slack is how long a healthy consumer may leave a record uncommitted, beyond its schedule.
const slack stage.Seconds = 60

// checkTruth finds healthy groups that a busy machine starved, and faults that didn't take.
func checkTruth(o observed) error {
	if len(o.samples) == 0 || o.last().At < o.ScoredFrom {
		return errors.New("the lab couldn't read its offsets")
	}
	for _, e := range troubles {
		if o.events[e] > 0 && !slices.Contains(o.form.logged, e) && !slices.Contains(o.form.tolerated, e) {
			return fmt.Errorf("the logs show %s that was not planned", e)
		}
	}
	proofs := []proof{repeats(rebalanced, 1)}
	for _, e := range o.form.logged {
		proofs = append(proofs, repeats(e, 1))
	}
	if o.Sick && !o.form.startsAtFault {
		proofs = append(proofs, keepsUp)
	}
	for _, prove := range append(proofs, o.form.proofs...) {
		if err := prove(o); err != nil {
			return err
		}
	}
	return nil
}

// at gives the last sample up to a moment, or else the first.
func (o observed) at(moment stage.Seconds) sample {
	for _, s := range slices.Backward(o.samples) {
		if s.At <= moment {
			return s
		}
	}
	return o.samples[0]
}

func (o observed) last() sample { return o.samples[len(o.samples)-1] }

func repeats(e event, least int) proof {
	return func(o observed) error {
		if o.events[e] < least {
			return fmt.Errorf("the logs show %s %d times, want at least %d", e, o.events[e], least)
		}
		return nil
	}
}

// keepsUp holds if records were committed in time: all along, or until the fault.
func keepsUp(o observed) error {
	if max(o.last().Partitions[0].End, o.at(o.FaultAt).Partitions[0].End) == 0 { // a fault may delete the topic
		return errors.New("no record was written")
	}
	patience := slack + o.Period + o.form.commits
	for _, s := range o.samples {
		if s.At < patience || o.Sick && s.At >= cmp.Or(o.FrozenAt, o.FaultAt) {
			continue
		}
		for p, before := range o.at(s.At - patience).Partitions {
			if max(s.Partitions[p].Committed, 0) < before.End-1 { // the last may be a transaction marker
				return fmt.Errorf("at %d s partition %d was more than %d s behind", s.At, p, patience)
			}
		}
	}
	return nil
}

func lagsByMarkers(o observed) error {
	if lag := o.last().lag(); lag != int64(o.Partitions) {
		return fmt.Errorf("the lag is %d, not 1 a partition", lag)
	}
	return nil
}

func catchesUp(o observed) error {
	for _, s := range o.samples {
		if before := o.at(s.At - slack).lag(); s.At >= o.ScoredFrom && s.lag() >= before {
			return fmt.Errorf("at %d s the lag had gone from %d to %d", s.At, before, s.lag())
		}
	}
	return nil
}

// stalls holds if the partition has lag, and its offset stood from halfway to the deadline.
func (o observed) stalls(p int) error {
	before, after := o.at((o.FaultAt + o.ScoredFrom) / 2).Partitions[p], o.last().Partitions[p]
	if after.Committed < 0 || after.Committed != before.Committed || after.lag() < 2 {
		return fmt.Errorf("partition %d didn't stall: offset %d, then %d of %d", p, before.Committed, after.Committed, after.End)
	}
	return nil
}

func firstStalls(o observed) error { return o.stalls(0) }

func allStall(o observed) error {
	for p := range o.Partitions {
		if err := o.stalls(p); err != nil {
			return err
		}
	}
	return nil
}

func commitsGoOn(o observed) error {
	for p, before := range o.at((o.FaultAt + o.ScoredFrom) / 2).Partitions {
		if o.last().Partitions[p].Committed > before.Committed {
			return nil
		}
	}
	return errors.New("no offset moves any more")
}

func fallsBehind(o observed) error {
	for p, before := range o.at(o.ScoredFrom - 2*slack).Partitions {
		if o.at(o.ScoredFrom).Partitions[p].Committed < before.End {
			return nil
		}
	}
	return fmt.Errorf("at the deadline no partition was %d s behind", 2*slack)
}

// sawByDeadline says whether a partition was in some state between the fault and the deadline.
func (o observed) sawByDeadline(holds func(beforeFault, now position) bool) bool {
	before := o.at(o.FaultAt - 1)
	for _, s := range o.samples {
		for p, now := range s.Partitions {
			if s.At >= o.FaultAt && s.At <= o.ScoredFrom && now.Committed >= 0 && holds(before.Partitions[p], now) {
				return true
			}
		}
	}
	return false
}

func rewinds(o observed) error {
	if !o.sawByDeadline(func(before, now position) bool { return now.Committed < before.Committed }) {
		return errors.New("no committed offset went back")
	}
	return nil
}

func losesRecords(o observed) error {
	if !o.sawByDeadline(func(_, now position) bool { return now.Committed < now.Start }) {
		return errors.New("no committed offset was below the log's start")
	}
	return nil
}
