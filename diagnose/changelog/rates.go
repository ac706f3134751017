package changelog

import (
	"maps"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

const (
	// rateMinute is the least time over which a rate is measured. After rateGap without a count, the time between is unknown.
	rateMinute = 50 * time.Second
	rateGap    = 5 * time.Minute
	// A step has at least minutesBefore rates on one side, then one that may be mixed, and minutesAfter on the other.
	minutesBefore, minutesAfter, minutesKept = 3, 3, 12
	// stepFactor is how far apart the nearest rates of its two sides are, leastStep the least difference in records a second.
	stepFactor, leastStep = 2, 0.5
	// leastSized is the fewest records of which a mean size is taken.
	leastSized = 10
	// usualFactor is how far a rate may lie outside those of the same hour yesterday, and be no change.
	usualFactor = 1.5
	// Traffic that steps all day is irregular by nature: a meter may tell stepBurst steps, and then one each stepRest.
	stepBurst, stepRest = 4, 6 * time.Hour
	// maxMeters take about 14 MB. maxRateChanges keeps traffic from displacing what people changed.
	maxMeters, maxRateChanges = 40_000, 2_000
)

// Count is how many records were written to a topic, or committed by a group, in all.
type Count struct {
	Of      diagnose.Entity
	Records int64
	// Bytes is what they take in the log, for [diagnose.AspectRecordSizes].
	Bytes int64
	// Over tells apart sums of different partitions, which can't be compared.
	Over int
}

// quantity is what a meter measures. Its values are stored.
type quantity uint8

const (
	writes quantity = iota
	reads
	recordSizes
)

// meterID is small, as a large cluster has tens of thousands.
type meterID struct {
	Quantity quantity `json:"quantity,omitempty"`
	Name     string   `json:"name"`
}

func identifyMeter(a diagnose.Aspect, of diagnose.Entity) meterID {
	switch {
	case a == diagnose.AspectRecordSizes:
		return meterID{recordSizes, of.Name}
	case of.Kind == diagnose.EntityGroup:
		return meterID{reads, of.Name}
	}
	return meterID{writes, of.Name}
}

// meter is the past of one topic's writes or records' sizes, or of one group's reads.
type meter struct {
	meterID
	// Since is from when it would have seen a step.
	Since second `json:"since,omitempty"`
	// Rested is when it may tell a whole burst of steps again.
	Rested second `json:"rested,omitempty"`
	// Rates are in records a second or bytes a record, oldest first. Ends has when each was measured.
	Rates []float32 `json:"rates,omitempty"`
	Ends  []second  `json:"ends,omitempty"`
	// Hours holds the lowest and the highest lasting rate of this hour and the 24 before, as levels; see [meter.hour].
	Hours []byte `json:"hours,omitempty"`

	// These are of the last count.
	at             time.Time
	records, bytes int64
	over           int
}

// second is a Unix time, 0 for none.
type second uint32

func toSecond(t time.Time) second { return second(t.Unix()) } //nolint:gosec // it lasts until 2106

func (s second) time() time.Time {
	if s == 0 {
		return time.Time{}
	}
	return time.Unix(int64(s), 0).UTC()
}

// ObserveCounts takes in the counts of one moment, and records the rates that have stepped up or down.
func (j *ChangeLog) ObserveCounts(a diagnose.Aspect, at time.Time, counts []Count) {
	j.mu.Lock()
	defer j.mu.Unlock()

	if j.baselines == nil {
		return
	}

	b := j.baseline(a)
	b.Listed = at
	clear(b.failed)
	var changes []diagnose.Change

	for _, c := range counts {
		id := identifyMeter(a, c.Of)
		m := j.meters[id]
		if m == nil && len(j.meters) < maxMeters {
			m = &meter{meterID: id}
			j.meters[id] = m
		}

		if m != nil && m.measure(at, c) {
			changes = append(changes, m.findStep(a, c.Of)...)
		}
	}

	for of, m := range j.meters {
		if at.Sub(timeline.Later(m.at, m.lastEnd())) > forgetAfter {
			delete(j.meters, of)
		}
	}

	slices.SortFunc(changes, diagnose.Change.Compare)
	for _, c := range changes {
		j.add(c)
	}

	j.trimRates()
	j.trim(at)
}

func (m *meter) clone() meter {
	c := *m
	c.Rates, c.Ends, c.Hours = slices.Clone(m.Rates), slices.Clone(m.Ends), slices.Clone(m.Hours)
	return c
}

func (m *meter) end(i int) time.Time { return m.Ends[i].time() }

func (m *meter) lastEnd() time.Time {
	if len(m.Ends) == 0 {
		return time.Time{}
	}
	return m.end(len(m.Ends) - 1)
}

// measure reports whether a count completes a minute.
func (m *meter) measure(at time.Time, c Count) bool {
	took := at.Sub(m.at)
	if took < rateMinute {
		return false
	}

	records := c.Records - m.records
	bytes := c.Bytes - m.bytes
	isComparable := took <= rateGap && m.over == c.Over

	if m.at, m.records, m.bytes, m.over = at, c.Records, c.Bytes, c.Over; !isComparable || records < 0 {
		return false
	}

	rate := float64(records) / took.Seconds()
	if m.Quantity == recordSizes {
		if records < leastSized || bytes <= 0 { // or retention deleted a segment
			return false
		}
		rate = float64(bytes) / float64(records)
	}

	m.clearHoursUntil(at)
	m.keepLast(minutesKept - 1)
	m.Rates, m.Ends = append(m.Rates, float32(round(rate, 3))), append(m.Ends, toSecond(at))

	if n := len(m.Rates); n >= minutesAfter {
		m.noteHour(at, m.Rates[n-minutesAfter:])
	}
	if m.Since == 0 && len(m.Rates) == minutesBefore {
		m.Since = toSecond(at)
	}

	return true
}

func (m *meter) keepLast(n int) {
	over := max(0, len(m.Rates)-n)
	m.Rates, m.Ends = slices.Delete(m.Rates, 0, over), slices.Delete(m.Ends, 0, over)
}

// findStep returns the change if each of the last minutes is far above or below those before.
// So neither a burst nor a slow climb is a change, and a step is recorded only some minutes after it.
func (m *meter) findStep(a diagnose.Aspect, of diagnose.Entity) []diagnose.Change {
	mixed := len(m.Rates) - minutesAfter - 1
	if mixed < minutesBefore {
		return nil
	}

	before := slices.Sorted(slices.Values(m.Rates[:mixed]))
	after := m.Rates[mixed+1:]
	if len(before) >= 2*minutesBefore { // one odd minute must not hide a step
		before = before[1 : len(before)-1]
	}

	isFarBelow := func(low, high []float32) bool {
		top := slices.Max(low)
		bottom := slices.Min(high)
		return top*stepFactor <= bottom && bottom-top >= leastStep
	}

	if !isFarBelow(before, after) && !isFarBelow(after, before) {
		return nil
	}

	// The median, as the first minute may still be mixed, and a burst in another is not the new rate.
	rate := float64(slices.Sorted(slices.Values(after))[minutesAfter/2])
	now := m.lastEnd()
	c := diagnose.Change{
		Aspect: a, Of: of, Kind: diagnose.ChangeRate, From: m.end(mixed - 1), To: m.end(mixed + 1).Add(time.Second),
		Before: formatRate(average(before)), After: formatRate(rate),
	}

	m.keepLast(minutesAfter)
	if m.wasUsualYesterday(now, rate) {
		return nil
	}

	if m.isResting(now) {
		m.Since = toSecond(now)
		return nil
	}

	m.Rested = toSecond(timeline.Later(m.Rested.time(), now).Add(stepRest))
	return []diagnose.Change{c}
}

func (m *meter) isResting(now time.Time) bool {
	return m.Rested.time().Sub(now) > (stepBurst-1)*stepRest
}

const hoursKept = 25

// hour returns the two levels of a moment's hour. They are 0 where nothing was measured.
func (m *meter) hour(at time.Time) []byte {
	if len(m.Hours) != 2*hoursKept {
		m.Hours = make([]byte, 2*hoursKept)
	}
	i := at.Unix() / 3600 % hoursKept
	return m.Hours[2*i : 2*i+2]
}

// toLevel puts a rate into a byte above 0, to within a tenth.
func toLevel(rate float64) byte { return byte(min(1+8*math.Log2(1+10*rate), math.MaxUint8)) }

func (m *meter) clearHoursUntil(at time.Time) {
	for t, n := at, 0; n < hoursKept && t.Truncate(time.Hour).After(m.lastEnd()); t, n = t.Add(-time.Hour), n+1 {
		clear(m.hour(t))
	}
}

// noteHour widens an hour's levels to what all of some minutes have kept to.
func (m *meter) noteHour(at time.Time, rates []float32) {
	h := m.hour(at)
	low := toLevel(float64(slices.Max(rates)))
	if h[0] == 0 || low < h[0] {
		h[0] = low
	}
	h[1] = max(h[1], toLevel(float64(slices.Min(rates))))
}

func (m *meter) wasUsualYesterday(at time.Time, rate float64) bool {
	h := m.hour(at.Add(-24 * time.Hour))
	return h[0] != 0 && h[0] <= toLevel(rate*usualFactor) && toLevel(rate/usualFactor) <= h[1]
}

func average(rates []float32) (mean float64) {
	for _, r := range rates {
		mean += float64(r) / float64(len(rates))
	}
	return mean
}

func round(x float64, digits int) float64 {
	rounded, _ := strconv.ParseFloat(strconv.FormatFloat(x, 'g', digits, 64), 64) // it was just formatted
	return rounded
}

func formatRate(rate float64) string { return strconv.FormatFloat(round(rate, 2), 'f', -1, 64) }

// trimRates drops the oldest changes of rates beyond their bound.
func (s *state) trimRates() {
	over := -maxRateChanges
	for _, r := range s.records {
		if r.Kind == diagnose.ChangeRate {
			over++
		}
	}

	s.records = slices.DeleteFunc(s.records, func(r *record) bool {
		if over <= 0 || r.Kind != diagnose.ChangeRate {
			return false
		}
		over, s.ratesCut = over-1, timeline.Later(s.ratesCut, r.To)
		return true
	})
}

// coverRates reports the span in which the rates of a subject and its topics were all compared.
func (s *state) coverRates(a diagnose.Aspect, about diagnose.Surroundings) diagnose.Comparison {
	const unsteady = "too new, too irregular, or read by no group"
	c := diagnose.Comparison{Aspect: a, Reading: diagnose.Reading{Status: diagnose.StatusOK}}
	for _, id := range s.listMeters(a, about) {
		m := s.meters[id]
		if m == nil || m.Since == 0 || m.isResting(m.lastEnd()) {
			c.Status = diagnose.StatusPartial
			c.Error = unsteady
			continue
		}

		since := timeline.Later(m.Since.time(), s.ratesCut)
		asOf := m.end(max(0, len(m.Ends)-minutesAfter))
		if about.Subject.Kind != diagnose.EntityCluster {
			c.Since, c.AsOf = timeline.Later(c.Since, since), timeline.EarliestKnown(c.AsOf, asOf)
			continue
		}

		// A cluster's groups come and go, so it has the span of the longest, and says that some have less.
		if !c.Since.IsZero() && max(c.Since.Sub(since).Abs(), c.AsOf.Sub(asOf).Abs()) > rateGap {
			c.Status = diagnose.StatusPartial
			c.Error = unsteady
		}

		c.Since, c.AsOf = timeline.EarliestKnown(c.Since, since), timeline.Later(c.AsOf, asOf)
	}

	if why, failed := s.baseline(a).failed[diagnose.Entity{}]; failed {
		c.Reading = why
	} else if c.Since.IsZero() {
		c.Status = diagnose.StatusSkipped
		c.Error = unsteady
	}

	return c
}

func (s *state) listMeters(a diagnose.Aspect, about diagnose.Surroundings) (all []meterID) {
	if about.Subject.Kind == diagnose.EntityCluster {
		return slices.DeleteFunc(slices.Collect(maps.Keys(s.meters)), func(id meterID) bool { return (id.Quantity == recordSizes) != (a == diagnose.AspectRecordSizes) })
	}
	if about.Subject.Kind == diagnose.EntityGroup && a == diagnose.AspectRates {
		all = append(all, identifyMeter(a, about.Subject))
	}

	for _, topic := range about.Names(diagnose.EntityTopic) {
		all = append(all, identifyMeter(a, Topic(topic)))
	}

	return all
}
