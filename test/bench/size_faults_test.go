package bench

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/scriptedkafka"
)

// wideSize has so many brokers that each partition of a group has a leader of its own.
var wideSize = scriptedkafka.Size{Brokers: 30, Topics: 300, Groups: 300, Uncompacted: 30 * time.Minute}

// compareFaults gives each program a cluster of its own, and plays the same on all at once.
func compareFaults(b *testing.B, programs []string) {
	b.Setenv("GOMAXPROCS", "1")
	size := pickSize(wideSize, smallestSize)
	prometheus := promstore.NewServer(storeHealthyBrokers(b, size.Brokers), time.Now)

	var sites []*site
	for _, program := range programs {
		sites = append(sites, startWithPrometheus(b, program, size, prometheus))
	}

	columns := make([]column, len(sites))
	var playing sync.WaitGroup
	for i, s := range sites {
		playing.Go(func() { columns[i] = s.playFaults(b) })
	}
	playing.Wait()

	for i, s := range sites {
		s.keepChannel(b, programNames[i])
	}
	printColumns(columns)
}

func startWithPrometheus(b *testing.B, program string, size scriptedkafka.Size, prometheus http.Handler) *site {
	kafka, bootstrap := serveLarge(b, size, 2*time.Millisecond)
	s := &site{kafka: kafka, size: size}

	counting := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		s.queries.Add(1)
		prometheus.ServeHTTP(w, r)
	}))
	b.Cleanup(counting.Close)

	s.process = serveWatching(b, program, "c", []string{bootstrap}, counting.URL, "watch: {open_threads: true}")
	return s
}

// healthyBroker takes the labels of a broker. It has no counters of requests, which would have to follow the faults.
const healthyBroker = `up{%[1]s} 1
process_start_time_seconds{%[1]s} 1700000000
kafka_server_kafkaserver_brokerstate{%[1]s} 3
kafka_server_replicamanager_leadercount{%[1]s} 200
kafka_server_replicamanager_partitioncount{%[1]s} 600
kafka_server_replicamanager_underreplicatedpartitions{%[1]s} 0
kafka_server_replicamanager_isrshrinks_total{%[1]s} 0
kafka_server_replicamanager_isrexpands_total{%[1]s} 0
kafka_server_fetchsessioncache_numincrementalfetchsessions{%[1]s} 200
kafka_server_fetchsessioncache_numincrementalfetchpartitionscached{%[1]s} 600
kafka_server_fetchsessioncache_incrementalfetchsessionevictions_total{%[1]s} 0
kafka_server_socket_server_metrics_connection_creation_total{%[1]s,listener="PLAINTEXT"} 200
`

// storeHealthyBrokers has a scrape for each 15 s of the run, and of the time before it.
func storeHealthyBrokers(b *testing.B, brokers int) *promstore.Store {
	const reach = 40 * time.Minute
	store := promstore.New()
	now := time.Now()

	for id := 1; id <= brokers; id++ {
		target := store.NewTarget(func(string) bool { return true })
		page := fmt.Sprintf(healthyBroker, fmt.Sprintf(`job="kafka",instance="kafka-%d:9404",broker_id="%d"`, id, id))

		for offset := -reach; offset < reach; offset += 15 * time.Second {
			if err := target.AddScrape(page, now.Add(offset)); err != nil {
				b.Fatal(err)
			}
		}
	}
	return store
}

// playFaults breaks the groups after 11 minutes, because the bot needs 10 to tell a service from a job.
func (s *site) playFaults(b *testing.B) column {
	minute := pickSize(time.Minute, 50*time.Millisecond)

	time.Sleep(2 * minute)
	rest := s.measure(b, 5*minute, func() {})
	deploys := s.measure(b, 2*minute, func() { s.deployTwenty(minute) })
	time.Sleep(2*minute + minute/4) // between two samples

	broken := time.Now()
	early := s.measure(b, 3*minute, func() { s.faults = breakGroups(s.kafka, 20) })
	named := s.measure(b, 4*minute, func() {})

	mended := time.Now()
	for _, f := range s.faults {
		f.mend()
	}
	time.Sleep(4 * minute)

	return slices.Concat(tabulateLoads(rest, deploys, early, named), s.tabulateDelays(broken, mended))
}

// tabulateLoads takes the faults' first three minutes as early, and the next four as named.
func tabulateLoads(rest, deploys, early, named load) column {
	mean := func(early, named float64) float64 { return (3*early + 4*named) / 7 }
	var c column

	c.addNumber("requests a minute at rest", "%.0f", rest.requests, "–")
	c.addNumber("  with 40 faults, mean of 7 minutes", "%.1f×", mean(early.requests, named.requests)/rest.requests, "≤ 8×")
	c.addNumber("  once they are named, minutes 4 to 7", "%.1f×", named.requests/rest.requests, "≤ 4×")

	c.addNumber("fetched in a minute at rest", "%.1f MB", rest.fetchedMB, "–")
	c.addNumber("  in a minute of ten deploys", "%.1f MB", deploys.fetchedMB, "–")
	c.addNumber("  against rest", "%.1f×", deploys.fetchedMB/rest.fetchedMB, "≤ 5×")

	c.addNumber("queries to Prometheus a minute at rest", "%.0f", rest.queries, "–")
	c.addNumber("  with ten deploys", "%.0f", deploys.queries, "–")
	c.addNumber("  with 40 faults", "%.0f", mean(early.queries, named.queries), "–")

	c.addNumber("cores with 40 faults", "%.2f", mean(early.cores, named.cores), "–")
	c.addNumber("most memory", "%.0f MiB", named.mostMB, "–")
	return c
}

func (s *site) tabulateDelays(broken, mended time.Time) column {
	var cards, mentions, recoveries []time.Time
	var evictions []fault
	var outages []string

	for _, f := range s.faults {
		reached := s.findMilestones(f.group)
		cards = append(cards, reached.card)

		if f.trigger != nil { // the other member takes over, so it is no outage
			evictions = append(evictions, f)
			continue
		}
		outages = append(outages, f.group)
		mentions = append(mentions, reached.mention)
		recoveries = append(recoveries, reached.green)
	}

	var c column
	c.addText("from the faults to their cards", describeWaits(broken, cards...), "≤ one sample after the peer")
	c.addText("  to the mentions of outages that a card names", describeWaits(broken, mentions...), "≤ one sample after the peer")
	c.addText("outages on a red card with a mention", fmt.Sprintf("%d of %d", s.countMentioned(outages, mended), len(outages)), "all")
	c.addText("from their end to green cards", describeWaits(mended, recoveries...), "≤ one check after the peer")
	c.addText("evictions with their trigger", s.describeDelays(fault.findTrigger, 5*time.Minute, evictions), "all in 5 minutes")
	return c
}
