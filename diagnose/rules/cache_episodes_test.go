package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

const (
	errors70  = diagnose.SignalErrors70
	evictions = diagnose.SignalEvictions
)

// thrashing is broker 3 with 83 clients on 64 slots, and so many waves of 60 evictions until some time ago.
func thrashing(lastWave time.Duration, waves int) synthetic.BrokerSpec {
	return synthetic.Small(synthetic.Alike(synthetic.Waves(60, synthetic.Every120(lastWave, waves)...)))
}

// restartedAmidThrashing thrashed until it started again. With leadersBack 0 it leads nothing yet.
func restartedAmidThrashing(started, leadersBack time.Duration) synthetic.BrokerSpec {
	var back time.Time
	if leadersBack > 0 {
		back = synthetic.Ago(leadersBack)
	}

	b := thrashing(started+45*time.Second, 4)
	b.Procs = synthetic.Restarted(3, synthetic.Ago(started), back).Procs
	b.Sessions = func(t time.Time) float64 {
		if t.After(synthetic.Ago(started)) && (back.IsZero() || t.Before(back)) {
			return 0
		}
		return 64
	}
	return b
}

// neighbour is broker 2, whose own 22 clients fit. While it led broker 3's partitions it evicted 24 sessions in use.
func neighbour(from time.Duration) synthetic.BrokerSpec {
	b := synthetic.Stable(2)
	b.Slots = 64
	b.Connections = 250 // those of broker 3's consumers stay open
	b.Events = synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(from - 20*time.Second), N: 24}})
	b.Sessions = func(t time.Time) float64 {
		if t.Before(synthetic.Ago(from)) {
			return 22
		}
		return 64
	}
	return b
}

// leadMore gives a broker 40 more leaders between two moments.
func leadMore(b *diagnose.Broker, from, until time.Duration) {
	for i, s := range b.Signals[diagnose.SignalLeaders].Series[0].Samples {
		if s.T.After(synthetic.Ago(from)) && s.T.Before(synthetic.Ago(until)) {
			b.Signals[diagnose.SignalLeaders].Series[0].Samples[i].V += 40
		}
	}
}

func dropRequestMetrics(b *diagnose.Broker) {
	for signal := range b.Signals {
		if signal.MBean().Lazy() || signal == diagnose.SignalErrorsAny || strings.HasPrefix(string(signal), "fetch_bytes") {
			b.Signals[signal] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusNotExported}}
		}
	}
}

// askAbout diagnoses the last of the brokers.
func askAbout(change func(*diagnose.Broker), brokers ...synthetic.BrokerSpec) diagnose.Diagnosis {
	e := synthetic.World(brokers...).Evidence()
	if change != nil {
		change(&e.Brokers[len(e.Brokers)-1])
	}
	return Classify(e, diagnose.DefaultLimits())
}

func wantTooSmall(t *testing.T, f diagnose.Finding, class diagnose.Class) {
	t.Helper()
	if f.Class != class || f.Subject != "broker 3" || !sessions.IsTooSmall(f) || f.IsOver() || f.Urgency != diagnose.CanWait {
		t.Errorf("want %s on broker 3, too small and going on; got %s (%s): %s. %s", class, f.Class, f.Urgency, f.Headline, f.Summary)
	}
}

func TestThrashingEndsAfterTwoSilentWavesAndAScrape(t *testing.T) {
	for lastWave, wantOver := range map[time.Duration]bool{4 * time.Minute: false, 5 * time.Minute: true} {
		b := thrashing(lastWave, 3)
		b.Consumers = 58

		var found diagnose.Finding
		for _, f := range askAbout(nil, synthetic.Stable(1), b).Findings {
			if f.Class == diagnose.CacheThrash {
				found = f
			}
		}

		isPast := strings.HasSuffix(found.Headline, "was thrashing") && found.Urgency == diagnose.NothingToDo
		if found.Class == "" || found.IsOver() != wantOver || isPast != wantOver {
			t.Errorf("last wave %s ago: over %v, %q (%s)", lastWave, found.IsOver(), found.Headline, found.Urgency)
		}
	}
}

func TestCacheThatIsStillTooSmallLeadsItsPastThrashing(t *testing.T) {
	d := askAbout(nil, synthetic.Stable(1), thrashing(6*time.Minute, 3))

	wantTooSmall(t, d.Primary(), diagnose.CacheSaturated)
	if len(d.Findings) != 2 || d.Findings[1].Class != diagnose.CacheThrash || !d.Findings[1].IsOver() {
		t.Errorf("the thrashing that has ended isn't told: %+v", d.Findings[1:])
	}
}

func TestThrashingOfClientsThatHaveLeftIsOver(t *testing.T) {
	b := thrashing(6*time.Minute, 3)
	b.Consumers = 0
	b.Connections = 5
	theyLeft := func(b *diagnose.Broker) { b.ConnectionsPeak = 400 }

	d := askAbout(theyLeft, synthetic.Stable(1), b)

	if f := d.Primary(); f.Class != diagnose.CacheThrash || !f.IsOver() || len(d.Findings) != 1 {
		t.Errorf("%+v", d.Findings)
	}
}

func TestRestartEndsNoThrashing(t *testing.T) {
	t.Run("it has waited five minutes for its leaders", func(t *testing.T) {
		b := restartedAmidThrashing(5*time.Minute, 0)
		b.Consumers = 0
		toCome := func(b *diagnose.Broker) { b.Demand.PreferredConsumers = new(81) }

		f := askAbout(toCome, synthetic.Stable(1), b).Primary()

		wantTooSmall(t, f, diagnose.CacheThrash)
		if consumers, _ := f.Fact("demand_consumers"); consumers.Number != 81 {
			t.Errorf("the slots are sized for %v consumers", consumers.Number)
		}
	})

	t.Run("its consumers fetch seldom, and a neighbour had errors", func(t *testing.T) {
		b := restartedAmidThrashing(3*time.Minute, 100*time.Second)
		b.Events = map[diagnose.Signal][]synthetic.Event{evictions: b.Events[evictions], errors70: slices.Clone(b.Events[errors70])}
		for _, ago := range []time.Duration{95, 75, 55, 35, 15} {
			b.Events[errors70] = append(b.Events[errors70], synthetic.Event{At: synthetic.Ago(ago * time.Second), N: 12})
		}

		d := askAbout(nil, neighbour(190*time.Second), b)

		wantTooSmall(t, d.Primary(), diagnose.CacheThrash)
		if slices.ContainsFunc(d.Findings, func(f diagnose.Finding) bool { return f.Class == diagnose.MisroutedSessions }) {
			t.Errorf("misrouting is blamed: %+v", d.Findings)
		}
	})
}

func TestRestartWithMoreSlots(t *testing.T) {
	for slots, want := range map[int]diagnose.Class{72: diagnose.CacheThrash, 1000: diagnose.RestartBurst} {
		b := restartedAmidThrashing(2*time.Minute, 0)
		b.Slots = slots

		if f := askAbout(nil, synthetic.Stable(1), b).Primary(); f.Class != want {
			t.Errorf("%d slots for 83 clients: %s, want %s: %s", slots, f.Class, want, f.Headline)
		}
	}
}

func TestNeighbourThatLedOtherPartitions(t *testing.T) {
	for name, c := range map[string]struct {
		from, until time.Duration
		headline    string
		over        bool
	}{
		"they have just moved back":    {4 * time.Minute, 2 * time.Minute, "thrashed while it led", false},
		"quiet counts from their move": {8 * time.Minute, 3 * time.Minute, "thrashed while it led", false},
		"five minutes ago":             {7 * time.Minute, 5 * time.Minute, "thrashed while it led", true},
		"it leads them still":          {2 * time.Minute, 0, "thrashes while it leads", false},
	} {
		t.Run(name, func(t *testing.T) {
			e := synthetic.World(synthetic.Stable(1), neighbour(c.from), thrashing(30*time.Second, 5)).Evidence()
			leadMore(&e.Brokers[1], c.from, c.until)
			if c.until == 0 {
				e.Brokers[1].Demand.Consumers = 101
				e.Brokers[1].Demand.PreferredConsumers = new(20)
			}

			e.Target.Broker = nil
			wantTooSmall(t, Classify(e, diagnose.DefaultLimits()).Primary(), diagnose.CacheThrash)

			e.Target.Broker = new(int32(2))
			f := Classify(e, diagnose.DefaultLimits()).Primary()
			isGreen := f.Urgency == diagnose.NothingToDo
			if !strings.Contains(f.Headline, c.headline) || f.IsOver() != c.over || isGreen != c.over {
				t.Errorf("broker 2: %q, over %v, %s", f.Headline, f.IsOver(), f.Urgency)
			}
		})
	}
}

func TestEpisodeKeepsItsCauseWhileItLeavesTheWindow(t *testing.T) {
	b := neighbour(12 * time.Minute)
	b.Events = map[diagnose.Signal][]synthetic.Event{
		errors70:  append(slices.Clone(b.Events[errors70]), synthetic.Event{At: synthetic.Ago(9 * time.Minute), N: 2}),
		evictions: append(slices.Clone(b.Events[evictions]), synthetic.Event{At: synthetic.Ago(9 * time.Minute), N: 12}),
	}
	tookOver := func(b *diagnose.Broker) { leadMore(b, 12*time.Minute, 9*time.Minute) }

	f := askAbout(tookOver, synthetic.Stable(1), b).Primary()

	if f.Class != diagnose.CacheThrash || !f.IsOver() {
		t.Errorf("%s: %s", f.Class, f.Headline)
	}
}

func TestLargerThrashingLeads(t *testing.T) {
	smaller := thrashing(30*time.Second, 5)
	smaller.Id = 2
	smaller.Consumers = 66

	e := synthetic.World(smaller, thrashing(30*time.Second, 5)).Evidence()
	e.Target.Broker = nil

	wantTooSmall(t, Classify(e, diagnose.DefaultLimits()).Primary(), diagnose.CacheThrash)
}

func TestOneEvictionHidesNoFullCache(t *testing.T) {
	b := synthetic.Small(synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(150 * time.Second), N: 1}}))
	b.Consumers = 5 // the others are outside groups
	b.Connections = 250

	d := askAbout(nil, synthetic.Burstless(2, synthetic.Ago(3*time.Minute)), b)

	if f := d.Primary(); f.Class != diagnose.CacheSaturated || f.Urgency != diagnose.CanWait || len(d.Findings) != 1 {
		t.Errorf("%+v", d.Findings)
	}
}

func TestFollowersRestartMakesNoFullCacheGreen(t *testing.T) {
	for name, change := range map[string]func(*diagnose.Broker){"with request errors": nil, "without": dropRequestMetrics} {
		b := synthetic.Small(synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(150 * time.Second), N: 3}}))
		b.Consumers = 5 // the others are outside groups, and their full fetches don't show
		b.Bytes = synthetic.Stable(3).Bytes

		f := askAbout(change, synthetic.Burstless(2, synthetic.Ago(3*time.Minute)), b).Primary()

		if f.Urgency != diagnose.CanWait {
			t.Errorf("%s: %s (%s)", name, f.Headline, f.Urgency)
		}
	}
}

func TestFullCacheGoesBeforeTheEndingErrorsOfItsNeighbour(t *testing.T) {
	e := synthetic.World(synthetic.Stable(1), neighbour(4*time.Minute), synthetic.Small(nil)).Evidence()
	leadMore(&e.Brokers[1], 4*time.Minute, 2*time.Minute)
	e.Target.Broker = nil
	e.ErrorName = diagnose.FetchSessionIDNotFound

	wantTooSmall(t, Classify(e, diagnose.DefaultLimits()).Primary(), diagnose.CacheSaturated)
}

func TestRarerCausesLeaveACacheTooSmall(t *testing.T) {
	t.Run("a deploy leaves more dead sessions than live ones are evicted", func(t *testing.T) {
		waves := synthetic.Every120(30*time.Second, 5)
		b := synthetic.Small(map[diagnose.Signal][]synthetic.Event{evictions: synthetic.Waves(60, waves...), errors70: synthetic.Waves(20, waves...)})

		wantTooSmall(t, askAbout(nil, synthetic.Stable(1), b).Primary(), diagnose.CacheThrash)
	})

	t.Run("a follower restarts", func(t *testing.T) {
		b := synthetic.Small(synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(150 * time.Second), N: 4}}))

		wantTooSmall(t, askAbout(nil, synthetic.Burstless(2, synthetic.Ago(3*time.Minute)), b).Primary(), diagnose.FollowerChurn)
	})

	t.Run("a follower restarted long ago", func(t *testing.T) {
		b := synthetic.Small(synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(450 * time.Second), N: 4}}))

		wantTooSmall(t, askAbout(nil, synthetic.Burstless(2, synthetic.Ago(8*time.Minute)), b).Primary(), diagnose.CacheSaturated)
	})

	t.Run("a follower's restart disturbs another broker", func(t *testing.T) {
		other := synthetic.Small(synthetic.Alike([]synthetic.Event{{At: synthetic.Ago(270 * time.Second), N: 4}}))
		other.Id = 1
		e := synthetic.World(other, synthetic.Burstless(2, synthetic.Ago(5*time.Minute)), thrashing(30*time.Second, 1)).Evidence()
		e.Target.Broker = nil

		wantTooSmall(t, Classify(e, diagnose.DefaultLimits()).Primary(), diagnose.CacheThrash)
	})
}

func TestCacheIsJudgedWithoutRequestMetrics(t *testing.T) {
	t.Run("the demand is known", func(t *testing.T) {
		f := askAbout(dropRequestMetrics, synthetic.Stable(1), thrashing(30*time.Second, 5)).Primary()

		wantTooSmall(t, f, diagnose.CacheThrash)
		_, countsErrors := f.Fact("errors")
		if f.Confidence != diagnose.Likely || countsErrors || cites(f, "FETCH_SESSION_ID_NOT_FOUND") {
			t.Errorf("%s, with %+v", f.Confidence, f.Citations)
		}
	})

	t.Run("the demand is unknown", func(t *testing.T) {
		b := thrashing(30*time.Second, 5)
		b.Consumers = -1

		f := askAbout(dropRequestMetrics, synthetic.Stable(1), b).Primary()

		if f.Class != diagnose.Undecided || !mayBe(f, diagnose.CacheThrash) || !mayBe(f, diagnose.DeadSessionTurnover) {
			t.Errorf("%s: %s", f.Class, f.Summary)
		}
	})
}

func TestLibraryWithoutANameIsNoSuspect(t *testing.T) {
	b := synthetic.Stable(3)
	b.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalErrors71: synthetic.Waves(8, synthetic.Every120(30*time.Second, 5)...)}
	unnamed := synthetic.Connected(diagnose.Software{Name: "unknown", Version: "unknown", Connections: 5})

	f := askAbout(unnamed, synthetic.Stable(1), b).Primary()

	if f.Class != diagnose.EpochMismatch || textOf(f, "suspect") != "" || !cites(f, "clients that give no name") {
		t.Errorf("%s, suspect %q: %+v", f.Class, textOf(f, "suspect"), f.Citations)
	}
}

func TestChartGivesOneWaveAsATotalWithoutAnEarlierBurst(t *testing.T) {
	b := thrashing(3*time.Minute, 1)
	earlier := synthetic.Event{At: synthetic.Ago(15 * time.Minute), N: 30}
	b.Events[errors70] = append(slices.Clone(b.Events[errors70]), earlier)

	e := synthetic.World(synthetic.Stable(1), b).Evidence()
	limits := diagnose.DefaultLimits()

	if words := Chart(e, Classify(e, limits), limits).Words; !strings.HasPrefix(words, "I counted 60 errors between") {
		t.Error(words)
	}
}
