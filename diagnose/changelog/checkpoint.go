package changelog

import (
	"encoding/json"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Checkpoint is what has to be stored in one transaction: the last readings, and the changes that led to them.
type Checkpoint struct {
	// Readings is JSON.
	Readings []byte
	// Changes are those that were added or extended since the last checkpoint that was saved.
	Changes  []diagnose.Change
	revision int64
}

type storedReadings struct {
	ClusterID string                             `json:"cluster_id"`
	Cut       time.Time                          `json:"cut,omitzero"`
	Baselines map[diagnose.Aspect]storedBaseline `json:"baselines"`
	RatesCut  time.Time                          `json:"rates_cut,omitzero"`
	Meters    []meter                            `json:"meters,omitempty"`
}

type storedBaseline struct {
	Baseline baseline `json:"baseline"`
	Entries  []entry  `json:"entries"`
}

// HasUnsaved reports whether a checkpoint would hold changes.
func (j *ChangeLog) HasUnsaved() bool {
	j.mu.Lock()
	defer j.mu.Unlock()
	return j.revision > j.saved
}

// Checkpoint returns what is to be stored. Call [ChangeLog.MarkSaved] once it is.
func (j *ChangeLog) Checkpoint() (Checkpoint, error) {
	c, stored := j.copyState()
	var err error
	if c.Readings, err = json.Marshal(stored); err != nil {
		return c, fmt.Errorf("encoding the change log's readings: %w", err)
	}
	return c, nil
}

// copyState shares the snapshots' lists, which are replaced and never changed.
func (j *ChangeLog) copyState() (Checkpoint, storedReadings) {
	j.mu.Lock()
	defer j.mu.Unlock()

	c := Checkpoint{Changes: j.listUnsaved(), revision: j.revision}
	stored := storedReadings{j.clusterID, j.cut, map[diagnose.Aspect]storedBaseline{}, j.ratesCut, nil}
	for _, m := range j.meters {
		stored.Meters = append(stored.Meters, m.clone())
	}

	for a, b := range j.baselines {
		entries := make([]entry, 0, len(b.entries))
		for _, e := range b.entries {
			entries = append(entries, *e)
		}
		stored.Baselines[a] = storedBaseline{*b, entries}
	}

	return c, stored
}

func (s *state) listUnsaved() (changes []diagnose.Change) {
	for _, r := range s.records {
		if r.revision > s.saved {
			changes = append(changes, r.Change)
		}
	}
	return changes
}

// MarkSaved keeps a checkpoint's changes out of the next.
func (j *ChangeLog) MarkSaved(c Checkpoint) {
	j.mu.Lock()
	defer j.mu.Unlock()
	j.saved = c.revision
}

// Open goes on from the readings of the last checkpoint, and the changes of all, oldest first. Without
// readings, or with an error about them, it is open and everything is read for the first time.
func (j *ChangeLog) Open(readings []byte, changes []diagnose.Change, now time.Time) error {
	s := newState()
	var stored storedReadings
	var err error

	if len(readings) > 0 {
		if err = json.Unmarshal(readings, &stored); err != nil {
			stored, err = storedReadings{}, fmt.Errorf("decoding the change log's readings: %w", err)
		}
	}

	s.clusterID = stored.ClusterID
	s.cut = stored.Cut
	s.ratesCut = stored.RatesCut

	for _, m := range stored.Meters {
		if len(m.Rates) == len(m.Ends) && len(m.Rates) > 0 {
			s.meters[m.meterID] = &m
		}
	}

	for a, x := range stored.Baselines {
		b := s.baseline(a)
		b.First = x.Baseline.First
		b.Listed = x.Baseline.Listed
		b.Settled = x.Baseline.Settled
		b.Full = x.Baseline.Full

		for _, e := range x.Entries {
			b.entries[e.Of], b.weight = &e, b.weight+e.weight()
		}
	}

	changes = slices.Clone(changes)
	slices.SortStableFunc(changes, diagnose.Change.Compare)
	for i, c := range changes {
		if i+1 < len(changes) && c.Compare(changes[i+1]) == 0 {
			continue // a later checkpoint has more of its steps
		}

		r := &record{Change: c}
		if s.records = append(s.records, r); comesInSteps(c) {
			s.stepping[c.Of] = r
		}
	}

	s.trimRates()
	s.trim(now)
	j.mu.Lock()
	defer j.mu.Unlock()

	j.state = s
	return err
}
