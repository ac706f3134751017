//go:build long

package service

import (
	"math"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// topicOutage deserves one card.
type topicOutage struct {
	topics []string
	from   time.Time
	length time.Duration
}

func (o topicOutage) explains(th thread) bool {
	return th.opened.After(o.from) && th.opened.Sub(o.from) < o.length &&
		!slices.ContainsFunc(o.topics, func(name string) bool { return !strings.Contains(th.first, name) })
}

// keepSchedule pauses a topic in every hour of a span in which it isn't written.
func (s *topicSite) keepSchedule(topic string, from, to time.Time, isWritten func(time.Time) bool) {
	for at := from; at.Before(to); at = at.Add(time.Hour) {
		began := at
		for at.Before(to) && !isWritten(at) {
			at = at.Add(time.Hour)
		}
		if at.After(began) {
			s.kafka.PauseWrites(topic, began, at)
		}
	}
}

// addUnevenTopics adds topics whose writes rise and fall, although nothing is wrong.
func (s *topicSite) addUnevenTopics(start, end time.Time) {
	first := start.Add(-21 * day).Truncate(day)
	for name, scale := range map[string]func(time.Time) float64{
		"wave": func(at time.Time) float64 { return 1 + 0.95*math.Sin(2*math.Pi*(at.Sub(first).Hours()-8)/24) },
		"shop": func(at time.Time) float64 { // the evening comes at once, and up to 40 minutes later on some days
			if closes := 18*time.Hour + time.Duration(at.YearDay()%5)*10*time.Minute; at.Hour() < 8 || at.Sub(at.Truncate(day)) >= closes {
				return 0.1
			}
			return 1
		},
	} {
		s.kafka.CreateTopic(name, 2, 10)
		for at := first; at.Before(end); at = at.Add(10 * time.Minute) {
			s.kafka.ScaleWrites(name, at, at.Add(10*time.Minute), scale(at))
		}
		s.kafka.AddGroup("app-of-"+name, name, 1, 1000, time.Now())
	}
	s.kafka.CreateTopic("backfilled", 2, 10)
	lengths := []time.Duration{3 * time.Hour, 15 * time.Minute, 50 * time.Minute, 6 * time.Hour}
	for i, at := 0, start.Add(47*time.Minute); at.Before(end); i, at = i+1, at.Add(7*time.Hour+13*time.Minute) {
		s.kafka.ScaleWrites("backfilled", at, at.Add(lengths[i%len(lengths)]), 20)
	}
	s.kafka.AddGroup("app-of-backfilled", "backfilled", 1, 1000, time.Now())
}

// A new server watches topics with daily and weekly schedules, waves and backfills, and posts their outages and at most the holiday.
// Days have their real length, so without -full-week it plays only the night before the holiday.
func TestWeekOfTopics(t *testing.T) {
	sample.NeedsAll(t)
	synctest.Test(t, func(t *testing.T) {
		tuesday := time.Now().UTC().Add(3 * day)
		holiday := tuesday.Add(2 * day)
		start, end := holiday.Add(-7*time.Hour), holiday.Add(4*time.Hour)
		if *fullWeek {
			start, end = tuesday.Add(9*time.Hour), tuesday.Add(7*day+9*time.Hour)
		}
		time.Sleep(time.Until(start))

		s := newTopicSite(t, "clicks", "orders", "payments")
		s.cfg = loadScriptedConfig(t, time.Minute)
		isWorkday := func(at time.Time) bool {
			return at.Weekday() != time.Saturday && at.Weekday() != time.Sunday && at.YearDay() != holiday.YearDay()
		}
		for name, isWritten := range map[string]func(time.Time) bool{
			"export":     func(at time.Time) bool { return at.Hour() == 2 },
			"settlement": func(at time.Time) bool { return isWorkday(at) && at.Hour() == 22 },
			"office":     func(at time.Time) bool { return isWorkday(at) && at.Hour() >= 8 && at.Hour() < 18 },
			"trades":     isWorkday,
			"catalogue":  func(at time.Time) bool { return at.Weekday() != time.Sunday || at.Hour() != 3 },
		} {
			s.kafka.CreateTopic(name, 2, 10)
			s.keepSchedule(name, start.Add(-21*day), end.Add(day), isWritten)
			s.kafka.AddGroup("app-of-"+name, name, 1, 1000, time.Now())
		}
		s.addUnevenTopics(start, end)
		outages := slices.DeleteFunc([]topicOutage{
			{[]string{"clicks", "orders"}, holiday.Add(-4*time.Hour + 427*time.Second), 25 * time.Minute},
			{[]string{"payments"}, holiday.Add(time.Hour + 793*time.Second), 15 * time.Minute}, // beside the holiday's card
			{[]string{"clicks"}, holiday.Add(2*day + 14*time.Hour + 31*time.Second), 3 * time.Hour},
			{[]string{"catalogue"}, holiday.Add(4*day + 10*time.Hour + 44*time.Second), 40 * time.Minute},
		}, func(o topicOutage) bool { return o.from.After(end) })
		for _, o := range outages {
			for _, name := range o.topics {
				s.kafka.PauseWrites(name, o.from, o.from.Add(o.length))
			}
		}
		s.serve()
		time.Sleep(time.Until(end))

		threads := s.channel.listThreads()
		for _, th := range threads {
			if t.Log(th); th.mentions > 0 {
				t.Errorf("a mention: %v", th)
			}
		}
		for _, o := range outages {
			i := slices.IndexFunc(threads, o.explains)
			if i < 0 {
				t.Errorf("no card for %v at %v", o.topics, o.from)
				continue
			}
			th, over := threads[i], o.from.Add(o.length)
			if th.opened.Sub(o.from) > 10*time.Minute || len(th.states) != 2 || th.isOverAt(over) || !th.isOverAt(over.Add(10*time.Minute)) {
				t.Errorf("%v from %v to %v: %v, states %v", o.topics, o.from, over, th, th.states)
			}
			threads = slices.Delete(threads, i, i+1)
		}
		if t.Logf("%d outages, %d needless cards", len(outages), len(threads)); len(threads) > 1 {
			t.Errorf("want at most one needless card: %v", threads)
		}
	})
}
