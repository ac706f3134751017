package caches

import (
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/corpus/cachemodel"
)

const (
	// Measured on real brokers: an incremental fetch has 29 bytes, and a full one of 20 partitions has 707.
	incrementalBytes  = 29
	bytesForPartition = 34
	// percentileWindow is about how far back the percentiles of Kafka's histograms look.
	percentileWindow = 5 * time.Minute
)

// counters start again with the broker's process.
type counters struct {
	startedAt                       time.Duration
	fetches, fullFetches, fullBytes int
	notFoundErrors, epochErrors     int
	connectionsMade, leaves         int
}

func (c *counters) countFetch(answer cachemodel.Answer, partitions int) {
	c.fetches++
	if answer.IsFull() {
		c.fullFetches++
		c.fullBytes += incrementalBytes + partitions*bytesForPartition
	}
}

// metrics are a broker's MBeans at one moment.
type metrics struct {
	counters
	isUp                                  bool
	sessions, cachedPartitions, evictions int
	replicas, leaders, underReplicated    int
	javaConnections, unnamedConnections   int
}

func (w *world) readMetrics(b *broker) metrics {
	m := metrics{
		counters: b.counters, isUp: b.isUp,
		sessions: b.cache.Sessions(), cachedPartitions: b.cache.Partitions(), evictions: b.cache.Evictions(),
	}

	lacksReplica := false
	for _, other := range w.brokers {
		m.replicas += w.partitions[other.id]
		if w.leaders[other.id] == b.id {
			m.leaders += w.partitions[other.id]
		}
		lacksReplica = lacksReplica || w.run.Cluster.IsFenced(other.id, w.Now)
	}
	if lacksReplica {
		m.underReplicated = m.leaders
	}

	for _, c := range w.clients {
		switch {
		case !c.links[b.id].isConnected:
		case c.role == follower, c.role == leaker, c.role == duplicator:
			m.unnamedConnections++
		default:
			m.javaConnections++
		}
	}

	// Each member has a connection of its own to its coordinator.
	for name, g := range w.groups {
		if w.run.Cluster.FindCoordinator(name, w.Now) == b.id {
			m.javaConnections += len(g.members)
		}
	}
	return m
}

// NameInstance returns the label `instance` of a broker's series.
func NameInstance(broker int32) string { return fmt.Sprintf("kafka-%d:9404", broker) }

// page is the answer to a scrape.
type page struct {
	strings.Builder
	targetLabels string
}

func (p *page) add(name, labels string, value int64) {
	if labels != "" {
		labels += ","
	}
	p.WriteString(name + "{" + labels + p.targetLabels + "} " + strconv.FormatInt(value, 10) + "\n")
}

func (p *page) addBean(name, bean string, value int) { p.add(name, `name="`+bean+`"`, int64(value)) }

// addLazy leaves out a series that Kafka creates only at its first event.
func (p *page) addLazy(name, labels string, value int) {
	if value > 0 {
		p.add(name, labels, int64(value))
	}
}

// ScrapeBroker returns what Prometheus stores of a JMX exporter without rules, in a story that began at start.
func (r Run) ScrapeBroker(broker int32, start time.Time, at time.Duration) string {
	p := &page{targetLabels: fmt.Sprintf(`cluster="prod",job="kafka",instance=%q`, NameInstance(broker))}
	m := r.metrics[broker][at/time.Second]
	if !m.isUp {
		p.add("up", "", 0)
		return p.String()
	}

	started := start.Add(m.startedAt)
	p.add("up", "", 1)
	p.add("process_start_time_seconds", "", started.Unix())
	p.add("kafka_server_app_info_StartTimeMs", fmt.Sprintf(`id="%d"`, broker), started.UnixMilli())
	p.addBean("kafka_server_KafkaServer_Value", "BrokerState", 3)
	p.addBean("kafka_server_ReplicaManager_Value", "PartitionCount", m.replicas)
	p.addBean("kafka_server_ReplicaManager_Value", "LeaderCount", m.leaders)
	p.addBean("kafka_server_ReplicaManager_Value", "UnderReplicatedPartitions", m.underReplicated)

	p.addBean("kafka_server_FetchSessionCache_Value", "NumIncrementalFetchSessions", m.sessions)
	p.addBean("kafka_server_FetchSessionCache_Value", "NumIncrementalFetchPartitionsCached", m.cachedPartitions)
	p.addBean("kafka_server_FetchSessionCache_Count", "IncrementalFetchSessionEvictionsPerSec", m.evictions)

	r.addConnections(p, m)
	if !r.Truth.LacksRequestMetrics {
		earlier := r.metrics[broker][max(0, at-percentileWindow)/time.Second]
		addRequests(p, m.counters)
		addRequestBytes(p, m.counters, earlier.counters)
	}
	return p.String()
}

func (r Run) addConnections(p *page, m metrics) {
	const (
		socket      = `listener="PLAINTEXT",networkProcessor="0"`
		connections = "kafka_server_socket_server_metrics_connections"
		software    = socket + `,clientSoftwareName=%q,clientSoftwareVersion=%q`
	)

	java := "4.1.0"
	if r.Truth.IsOldJava {
		java = "3.7.2"
	}
	p.add("kafka_server_socket_server_metrics_connection_creation", socket, int64(m.connectionsMade))
	p.addLazy(connections, fmt.Sprintf(software, "apache-kafka-java", java), m.javaConnections)
	p.addLazy(connections, fmt.Sprintf(software, "unknown", "unknown"), m.unnamedConnections)
}

func addRequests(p *page, c counters) {
	const count = "kafka_network_RequestMetrics_Count"

	// The controller and the bot greet a broker before any consumer does.
	greetings := 1 + c.connectionsMade
	p.addLazy(count, `name="RequestsPerSec",request="ApiVersions",version="3"`, greetings)
	p.addLazy(count, `name="ErrorsPerSec",request="ApiVersions",error="NONE"`, greetings)

	p.addLazy(count, `name="RequestsPerSec",request="LeaveGroup",version="5"`, c.leaves)
	p.addLazy(count, `name="RequestsPerSec",request="FetchConsumer",version="13"`, c.fetches)
	p.addLazy(count, `name="ErrorsPerSec",request="Fetch",error="NONE"`, c.fetches-c.notFoundErrors-c.epochErrors)
	p.addLazy(count, `name="ErrorsPerSec",request="Fetch",error="FETCH_SESSION_ID_NOT_FOUND"`, c.notFoundErrors)
	p.addLazy(count, `name="ErrorsPerSec",request="Fetch",error="INVALID_FETCH_SESSION_EPOCH"`, c.epochErrors)
}

// addRequestBytes writes the mean of all fetches, and the percentiles of those since the earlier reading.
func addRequestBytes(p *page, now, earlier counters) {
	const labels = `name="RequestBytes",request="FetchConsumer"`

	if earlier.startedAt != now.startedAt {
		earlier = counters{}
	}
	fetches := now.fetches - earlier.fetches
	full := now.fullFetches - earlier.fullFetches

	findPercentile := func(percent int) int64 {
		switch {
		case fetches == 0:
			return 0
		case 100*full > (100-percent)*fetches:
			return int64((now.fullBytes - earlier.fullBytes) / full)
		default:
			return incrementalBytes
		}
	}

	allBytes := now.fullBytes + (now.fetches-now.fullFetches)*incrementalBytes
	p.add("kafka_network_RequestMetrics_Count", labels, int64(now.fetches))
	p.add("kafka_network_RequestMetrics_Mean", labels, int64(allBytes/max(1, now.fetches)))
	p.add("kafka_network_RequestMetrics_50thPercentile", labels, findPercentile(50))
	p.add("kafka_network_RequestMetrics_99thPercentile", labels, findPercentile(99))
}

// ScrapeLogs returns the series of a log shipper that counts the consumers' lines with FETCH_SESSION_ID_NOT_FOUND.
func (r Run) ScrapeLogs(at time.Duration) string {
	p := &page{targetLabels: `cluster="prod",job="logs"`}
	p.add("up", "", 1)

	label := "file"
	if r.Truth.LogsNameGroups {
		label = "consumergroup"
	}
	for _, g := range r.Truth.Groups {
		p.add("log_matches_total", fmt.Sprintf(`pattern="p17",%s=%q`, label, g.Name), int64(r.logLines[g.Name][at/time.Second]))
	}
	return p.String()
}
