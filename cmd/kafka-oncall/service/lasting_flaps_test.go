//go:build long

package service

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/judge"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// maxEditsPerDay is what a card may cost while its trouble lasts.
const maxEditsPerDay = 150

// chooseLastingSpan returns how long a story of lasting trouble is played.
func chooseLastingSpan(usual time.Duration) time.Duration {
	if *fullWeek {
		return 3 * day
	}
	return usual
}

// evictOnce has one consumer of orders miss its poll limit, and return.
func (o *office) evictOnce() {
	o.orders.Hang(1)
	time.Sleep(5 * time.Minute)
	o.orders.Leave(1)
	o.orders.Hang(0)

	time.Sleep(30 * time.Second)
	o.orders.Join(1)
}

// countChecks restarts the server, and counts the diagnoses of its incidents from then on.
func (o *office) countChecks() *atomic.Int64 {
	var checks atomic.Int64

	o.stop()
	o.service.clusters.Close()
	o.service, o.stop = startServer(o.t, o.cfg, o.kafka, func(deps *bot.Deps) {
		deps.Classify = func(evidence diagnose.Evidence, limits diagnose.Limits) diagnose.Diagnosis {
			checks.Add(1)
			return rules.Classify(evidence, limits)
		}
	})
	time.Sleep(10 * time.Minute)

	return &checks
}

// footprint is what a server holds.
type footprint struct {
	heapMB             float64
	stateBytes, series int
}

func measureFootprint(t *testing.T, service *Service, storePath string) (size footprint) {
	t.Helper()

	metrics := httptest.NewRecorder()
	service.Server.Handler().ServeHTTP(metrics, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", nil))
	size.series = strings.Count(metrics.Body.String(), "\nkafka_oncall_")

	stored, err := store.OpenToRead(t.Context(), store.Options{Path: storePath})
	check(t, err)
	defer stored.Close()

	rows, err := stored.Incidents(t.Context(), string(incident.Closed))
	check(t, err)
	for _, row := range rows {
		size.stateBytes += len(row.Body)
	}

	return size
}

// wantNoGrowth compares a server's footprints on its last two days.
func wantNoGrowth(t *testing.T, days []footprint) {
	t.Helper()
	t.Logf("heap in MB, bytes of state and series, by day: %v", days)
	if len(days) < 3 {
		return
	}

	before, last := days[len(days)-2], days[len(days)-1]
	if last.series > before.series || last.stateBytes > before.stateBytes*21/20 || last.heapMB > before.heapMB*1.1+2 {
		t.Errorf("the server grew from %+v to %+v", before, last)
	}
}

// wantLastingCard wants one card, which has a step in each of its versions, and few of those after its first hours.
func wantLastingCard(t *testing.T, messages []judge.Message, settled, end time.Duration) {
	t.Helper()

	edits := 0
	for _, message := range messages {
		if !message.IsCard {
			continue
		}

		if message.Thread != messages[0].Thread {
			t.Fatalf("a second card: %s", message)
		}
		if !slices.ContainsFunc(message.Lines, func(line string) bool { return strings.HasPrefix(line, "Next: ") }) {
			t.Errorf("no step in %s", message)
		}
		if message.At > settled {
			edits++
		}
	}

	perDay := edits * int(day/time.Minute) / int((end-settled)/time.Minute)
	t.Logf("%d edits a day", perDay)
	if perDay > maxEditsPerDay {
		t.Errorf("%d edits a day, want at most %d", perDay, maxEditsPerDay)
	}
}

func TestHourlyEvictionsKeepTheirStepAndCount(t *testing.T) {
	sample.NeedsAll(t)

	inOffice(t, func(t *testing.T, o *office) {
		checks := o.countChecks()
		began := time.Since(officeOpens)
		hours := int(chooseLastingSpan(9*time.Hour) / time.Hour)

		var days []footprint
		for hour := 1; hour <= hours; hour++ {
			o.evictOnce()
			time.Sleep(54*time.Minute + 30*time.Second)

			if hour > 3 {
				o.wantText(o.card("orders"), "🟠", "max.poll.interval.ms", fmt.Sprintf("· happened %d times", hour))
			}
			if hour%24 == 0 {
				size := measureFootprint(t, o.service, o.cfg.Server.Store)
				size.heapMB = measureHeapMB()
				days = append(days, size)
			}
		}

		messages := o.readTranscript()
		wantLastingCard(t, messages, began, time.Since(officeOpens))
		wantNoGrowth(t, days)

		if perHour := checks.Load() / int64(hours); perHour > 20 {
			t.Errorf("%d checks an hour", perHour)
		}

		isLateReply := func(m judge.Message) bool { return !m.IsCard && !m.IsEdit && m.At > began+7*time.Hour }
		if i := slices.IndexFunc(messages, isLateReply); i >= 0 {
			t.Errorf("a flap got %s", messages[i])
		}
	})
}

// The heap isn't compared, as it holds all of Prometheus's samples too.
func TestUnfixedThrashingKeepsItsStep(t *testing.T) {
	span := chooseLastingSpan(3 * time.Hour)

	var days []footprint
	threads := brokerPlay{
		events: []draw.StoryEvent{outgrowCache(3, 0)},
		change: func(story *draw.Story) { story.Overtime = span },
		watch: func(t *testing.T, service *Service, storePath string) {
			for range span / day {
				time.Sleep(day)
				days = append(days, measureFootprint(t, service, storePath))
			}
		},
	}.play(t)

	wantThreads(t, threads, 1)
	threads[0].wantCard(10*minute, 20*minute, "Broker 3", "+ max.incremental.fetch.session.cache.slots")
	threads[0].wantNever(0, "🟢")

	wantLastingCard(t, threads[0].messages, min(span-time.Hour, 2*time.Hour), span+30*minute)
	wantNoGrowth(t, days)
}

func TestAfterFlapsAChangeShowsAsSoonAsEver(t *testing.T) {
	inOffice(t, func(_ *testing.T, o *office) {
		for range 4 {
			o.evictOnce()
			time.Sleep(40 * time.Minute)
		}

		o.orders.Hang(1)
		time.Sleep(3*time.Minute + 10*time.Second)
		o.wantText(o.card("orders"), "🔴", "It is flapping", "· happened 5 times")

		o.orders.Hang(0)
		time.Sleep(55 * time.Minute)
		o.wantText(o.card("orders"), "🟠", "It is over for now", "Next: ")

		time.Sleep(8 * time.Minute)
		o.wantText(o.card("orders"), "🟢")
	})
}

func TestALongOutageIsCheckedRarelyAndItsEndShowsAtOnce(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		checks := o.countChecks()
		o.orders.Leave(2)
		time.Sleep(3 * time.Hour)

		checks.Store(0)
		settled := time.Since(officeOpens)
		time.Sleep(2 * time.Hour)

		wantLastingCard(t, o.readTranscript(), settled, time.Since(officeOpens))
		if checks.Load() > 10 {
			t.Errorf("%d checks in two hours", checks.Load())
		}

		o.orders.Join(2)
		time.Sleep(90 * time.Second)
		o.wantText(o.card("orders"), "Looks better")
	})
}

// Nine minutes in twelve, no consumer of the group reads.
func TestAGroupThatIsMostlyDownKeepsItsPage(t *testing.T) {
	sample.NeedsAll(t)

	inCompany(t, withSlack, func(t *testing.T, c *company) {
		flap := func() {
			c.orders.Hang(2)
			time.Sleep(4*time.Minute + 30*time.Second)

			for range 9 {
				if !c.isPaged() {
					t.Errorf("no page fires at %s", time.Now().Format(time.TimeOnly))
				}
				time.Sleep(30 * time.Second)
			}

			c.orders.Hang(0)
			time.Sleep(3 * time.Minute)
		}

		for range 7 {
			flap()
		}

		c.wantText(c.lastIn(ordersChannel, 1), "It is flapping", "· happened 7 times")
		c.wantWakings("at further flaps", 0, func() {
			flap()
			flap()
		})
		c.wantWakings("at an outage that lasts", 1, func() {
			c.orders.Hang(2)
			time.Sleep(22 * time.Minute)
		})
	})
}

// isPaged reports whether the pager has an open critical page.
func (c *company) isPaged() bool {
	return slices.ContainsFunc(c.logCriticalPages().pages, func(page loggedPage) bool { return page.isOpen })
}
