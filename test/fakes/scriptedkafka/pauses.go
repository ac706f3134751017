package scriptedkafka

import (
	"slices"
	"sort"
	"time"
)

// spell is a span of ages in which a topic gets a multiple of its usual writes.
type spell struct {
	from, to time.Duration
	factor   float64
	// writing is what [topic.sumWriting] returns for from.
	writing time.Duration
}

func (s spell) sumWriting(age time.Duration) time.Duration {
	return s.writing + time.Duration(s.factor*float64(min(age, s.to)-s.from)) + max(0, age-s.to)
}

// PauseWrites keeps a topic's producers away for a span, as [Cluster.ScaleWrites] does with 0.
func (c *Cluster) PauseWrites(name string, from, to time.Time) { c.ScaleWrites(name, from, to, 0) }

// ScaleWrites multiplies a topic's writes for a span, which must not overlap another. One in the past must be set
// before groups read the topic.
func (c *Cluster) ScaleWrites(name string, from, to time.Time, factor float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	t, added := c.topics[name], spell{from: from.Sub(c.created), to: to.Sub(c.created), factor: factor}
	i := sort.Search(len(t.spells), func(i int) bool { return t.spells[i].from > added.from })
	for t.spells = slices.Insert(t.spells, i, added); i < len(t.spells); i++ {
		t.spells[i].writing = topic{spells: t.spells[:i]}.sumWriting(t.spells[i].from)
	}
	c.topics[name] = t
}

// DeleteTopic removes a topic. Delete its groups first.
func (c *Cluster) DeleteTopic(name string) {
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.topics, name)
}

// CountLookups returns how often a topic's offsets were asked for by a time more than 2 hours ago.
func (c *Cluster) CountLookups() int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.lookups
}

// sumWriting returns how long the topic's usual writes would take for the records that it has at an age.
func (t topic) sumWriting(age time.Duration) time.Duration {
	i := sort.Search(len(t.spells), func(i int) bool { return t.spells[i].from > age })
	if i == 0 {
		return age
	}
	return t.spells[i-1].sumWriting(age)
}

// findAge is the inverse of sumWriting.
func (t topic) findAge(writing time.Duration) time.Duration {
	i := sort.Search(len(t.spells), func(i int) bool { return t.spells[i].writing >= writing })
	if i == 0 {
		return writing
	}
	s := t.spells[i-1]
	if after := writing - s.sumWriting(s.to); after > 0 {
		return s.to + after
	}
	return s.from + time.Duration(float64(writing-s.writing)/s.factor)
}
