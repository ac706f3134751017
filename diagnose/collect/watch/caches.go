package watch

import (
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/probe"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

// slotsMemory is how long a reading of a broker's slots holds. The change log reads them more than twice as often.
const slotsMemory = 10 * time.Minute

// watchedCaches has the size of each broker's fetch session cache, and the demand for it. Neither costs a request:
// the change log reads the settings anyway, and the rounds describe the groups. It is safe for concurrent use.
type watchedCaches struct {
	mu       sync.Mutex
	slots    map[int32]slotsReading
	fetchers map[int32]int
	demand   map[int32]int
}

type slotsReading struct {
	count int
	at    time.Time
}

func newWatchedCaches() *watchedCaches {
	return &watchedCaches{slots: map[int32]slotsReading{}, fetchers: map[int32]int{}}
}

func (c *watchedCaches) noteSettings(broker int32, settings []kmsg.DescribeConfigsResponseResourceConfig, at time.Time) {
	c.mu.Lock()
	defer c.mu.Unlock()

	if count, found := findNumber(settings, diagnose.SettingCacheSlots); found {
		c.slots[broker] = slotsReading{count: count, at: at}
	}
	if count, found := findNumber(settings, "num.replica.fetchers"); found {
		c.fetchers[broker] = count
	}
}

func findNumber(settings []kmsg.DescribeConfigsResponseResourceConfig, name string) (_ int, found bool) {
	for _, setting := range settings {
		if setting.Name == name && setting.Value != nil {
			number, err := strconv.Atoi(*setting.Value)
			return number, err == nil
		}
	}

	return 0, false
}

// countDemand takes a sweep that has described all groups.
func (c *watchedCaches) countDemand(swept *sweep.Sweep) {
	c.mu.Lock()
	defer c.mu.Unlock()

	c.demand = probe.TotalDemand(probe.DemandInput{Topology: swept.Topology, Groups: swept.Groups, Fetchers: c.fetchers})
}

func (c *watchedCaches) findSlots(broker int32, now time.Time) (_ int, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	reading, wasRead := c.slots[broker]

	return reading.count, wasRead && now.Sub(reading.at) <= slotsMemory
}

func (c *watchedCaches) findDemand(broker int32) (_ int, known bool) {
	c.mu.Lock()
	defer c.mu.Unlock()

	demand, known := c.demand[broker]

	return demand, known
}
