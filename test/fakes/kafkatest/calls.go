package kafkatest

import (
	"fmt"
	"maps"
	"slices"
	"sync"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Calls counts requests by broker and key.
type Calls struct {
	mu sync.Mutex
	by map[int32]map[int16]int
}

// OnBrokerE2E implements kgo.HookBrokerE2E.
func (c *Calls) OnBrokerE2E(meta kgo.BrokerMetadata, key int16, _ kgo.BrokerE2E) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.by[meta.NodeID] == nil {
		c.by[meta.NodeID] = map[int16]int{}
	}
	c.by[meta.NodeID][key]++
}

// Reset starts counting anew.
func (c *Calls) Reset() {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.by = map[int32]map[int16]int{}
}

// Total is the number of requests; most is the number of the busiest broker,
// Metadata left out.
func (c *Calls) Total() (total, most int) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, keys := range c.by {
		n := 0
		for key, count := range keys {
			total += count
			if key != kmsg.Metadata.Int16() {
				n += count
			}
		}
		most = max(most, n)
	}
	return total, most
}

// Of is the number of requests of one kind, to all brokers.
func (c *Calls) Of(key kmsg.Key) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	n := 0
	for _, keys := range c.by {
		n += keys[key.Int16()]
	}
	return n
}

// To is the number of requests of one kind to one broker.
func (c *Calls) To(broker int32, key kmsg.Key) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.by[broker][key.Int16()]
}

// Keys lists the kinds of requests that were sent.
func (c *Calls) Keys() []int16 {
	c.mu.Lock()
	defer c.mu.Unlock()

	var all []int16
	for _, keys := range c.by {
		all = slices.AppendSeq(all, maps.Keys(keys))
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// String lists the counts by broker and key.
func (c *Calls) String() string {
	c.mu.Lock()
	defer c.mu.Unlock()
	return fmt.Sprint(c.by)
}
