package lint

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

const (
	cloudStream = "spring.cloud.stream.kafka."
	incoming    = "mp.messaging.incoming."
)

func service(image string, lines ...string) string {
	return "services:\n  s:\n    image: " + image + "\n    environment:\n      " + strings.Join(lines, "\n      ")
}

// formats are files as frameworks and tools have them. want is every error and warning as
// "line check"; says stands in one of them.
var formats = []struct{ name, text, want, says, unchecked string }{
	{"Spring lacks the key.yml", "spring.kafka.consumer:\n  session-timeout-ms: 60000\n  max-pol-records: 5\n  concurrency: 2\n  topic: t",
		"2 unknown-key, 3 unknown-key, 4 unknown-key", "spring.kafka.consumer.properties.session.timeout.ms=", "spring.kafka.consumer.topic"},
	{"Spring reads it through a reference.properties", "spring.kafka.linger=5\nspring.kafka.producer.properties.linger.ms=${spring.kafka.linger}", "", "", "spring.kafka.linger"},
	{"Spring converts values.yml", "spring.kafka:\n  security.protocol: SSL\n  bootstrap_servers: [a:1, b:1]\n  producer: {batchSize: 32KB, retries: }\n  consumer: {isolation-level: READ_COMMITTED, heartbeat-interval: PT2S, enable-auto-commit: off}", "", "", ""},
	{"but not in a map.properties", "spring.kafka.producer.properties.batch.size=32KB\nspring.kafka.producer.acks=2", "1 bad-value, 2 bad-value", "", ""},
	{"the map wins.properties", "spring.kafka.consumer.properties.heartbeat.interval.ms=1000\nspring.kafka.consumer.heartbeat-interval=40s", "", "", ""},
	{"Streams in Spring.properties", "spring.kafka.streams.properties.num.stream.threads=2\nspring.kafka.properties.commit.interval.ms=500\nspring.kafka.consumer.properties.session.timeout.ms=90000\nspring.kafka.streams.properties.main.consumer.heartbeat.interval.ms=30000",
		"4 heartbeat-ratio", "main.consumer.heartbeat.interval.ms=15000", ""},
	{"Spring's documents.properties", "spring.kafka.consumer.heartbeat-interval=30s\n#---\nspring.config.activate.on-profile=dev\nspring.kafka.consumer.heartbeat-interval=3s", "1 heartbeat-ratio", "", ""},
	{"a binder.yml", "spring:\n  kafka.properties.session.timeout.ms: 15000\n  cloud.stream.kafka.binder:\n    consumerProperties: {heartbeat.interval.ms: 9000}\n    auto-create-topics: false",
		"4 heartbeat-ratio", "consumerProperties.heartbeat.interval.ms=5000", cloudStream + "binder.auto-create-topics"},
	{"a binding overrides.properties", cloudStream + "binder.configuration.max.poll.records=9000\n" + cloudStream + "bindings.a.consumer.configuration.max.poll.records=9", "", "", ""},
	{"another does not.properties", cloudStream + "binder.configuration.max.poll.records=9000\n" + cloudStream + "bindings.a.consumer.configuration.max.poll.records=9\nspring.cloud.stream.bindings.b.group=g", "1 poll-budget", "", ""},
	{"a binding overrides the consumers' map.properties", cloudStream + "binder.consumer-properties.max.poll.records=9000\n" + cloudStream + "bindings.a.consumer.configuration.max.poll.records=9", "", "", ""},
	{"a binding without kafka.yml", "spring.cloud.stream.bindings.a.consumer:\n  concurrency: 2\n  configuration:\n    max.poll.interval.ms: 600000",
		"4 unknown-key", cloudStream + "bindings.a.consumer.configuration.max.poll.interval.ms=", ""},
	{"beside the map.properties", cloudStream + "binder.max.poll.records=5\n" + cloudStream + "default.producer.linger.ms=5\n" + cloudStream + "default.producer.topic.replication-factor=3",
		"1 unknown-key, 2 unknown-key", cloudStream + "binder.configuration.max.poll.records=", cloudStream + "default.producer.topic.replication-factor"},
	{"Maven fills it in.yml", "spring:\n  profiles.active: @activated.profile@\n  kafka.consumer:\n    max-poll-records: @batch@\n    heartbeat-interval: 30s", "5 heartbeat-ratio", "", ""},
	{"a block pasted twice.yml", "spring:\n  kafka:\n    consumer.group-id: g\n  kafka:\n    producer.acks: all", "4 duplicate-key", "first in line 2", ""},
	{"copied from a web page.properties", "group.id=g\nsession.timeout.ms\u00a0= 45000\nfetch.min.bytes=5\u200b", "2 encoding, 3 encoding", "(U+00A0) is part of the key", ""},
	{"kafka.env", "KAFKA_PROCESS_ROLES='broker'\nexport KAFKA_NODE_ID=\"1\" # first\nKAFKA_MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS=1\nTZ=UTC",
		"3 fetch-slots", "KAFKA_MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS=10000", ""},
	{"variables with another prefix.yml", service("apache/kafka", "KAFKA_NODE_ID: 1") + "\n  k: {environment: [KSQL_CONSUMER_SESSION_TIMEOUT_MS=1, OAUTH_CLIENT_ID=a]}", "", "", "KSQL_CONSUMER_SESSION_TIMEOUT_MS"},
	{"one of two binders.properties", "spring.cloud.stream.binders.eu.environment." + cloudStream + "binder.configuration.session.timeout.ms=100", "1 session-bounds", "", ""},
	{"Quarkus' channels.properties", "kafka.heartbeat.interval.ms=20000\n" + incoming + "a.session.timeout.ms=60000\n" + incoming + "b.topic=t\n" + incoming + "c.max.poll.record=1\nquarkus.http.port=1",
		"1 heartbeat-ratio, 4 unknown-key", "kafka.heartbeat.interval.ms=15000", incoming + "b.topic"},
	{"Quarkus' profiles.yml", "mp.messaging.incoming.a.max.poll.interval.ms: 600000\n'%prod':\n  mp.messaging.incoming.a.max.poll.interval.ms: 46000", "3 poll-budget", "%prod." + incoming + "a.max.poll.records=230", ""},
	{"not a Kafka channel.properties", incoming + "a.connector=smallrye-amqp\n" + incoming + "a.client-id=x", "", "", incoming + "a.connector " + incoming + "a.client-id"},
	{"Compose.yml", service("apache/kafka:4.0.0", "KAFKA_MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS: 4", "KAFKA_HEAP_OPTS: -Xmx2g", "KAFKA_NODE_ID:", "KAFKA_CREATE_TOPICS: t"),
		"5 fetch-slots", "KAFKA_MAX_INCREMENTAL_FETCH_SESSION_CACHE_SLOTS=10000", "KAFKA_CREATE_TOPICS"},
	{"Bitnami's list.yml", service("bitnami/kafka", "- KAFKA_CFG_NUM_PARTITION=3", "- KAFKA_ENABLE_KRAFT=yes"), "5 unknown-key", "KAFKA_CFG_NUM_PARTITIONS?", "KAFKA_ENABLE_KRAFT"},
	{"Confluent's version.yml", service("confluentinc/cp-kafka:7.5.1", "KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR: 1", "KAFKA_MIN_INSYNC_REPLICAS: 2"), "5 min-isr", "(2): no consumer group", ""},
	{"a worker and an application.yml", service("w", "CONNECT_CONSUMER_MAX_POLL_RECORDS: 4000") + "\n  ui: {environment: {KAFKA_RETRIES: many}}", "5 poll-budget", "CONNECT_CONSUMER_MAX_POLL_RECORDS=1500", "KAFKA_RETRIES"},
	{"images that take no settings.yml", service("apache/kafka", "KAFKA_NODE_ID: 1") + "\n  z: {image: a/zookeeper, environment: [KAFKA_ADVERTISED_PORT=x]}\n  t: {image: strimzi/kafka, environment: [KAFKA_LISTENERS=x]}", "", "", "KAFKA_ADVERTISED_PORT KAFKA_LISTENERS"},
	{"a prefix of its own.properties", "debug=true\nshop.kafka.session.timeout.ms=15000\nshop.kafka.consumer.heartbeat-interval-ms=9000\nshop.kafka.topic=t", "3 heartbeat-ratio", "", "shop.kafka.topic"},
	{"Micronaut.yml", "kafka.consumers.orders.max.poll.records: 4000", "1 poll-budget", "", ""},
	{"another program's map.yml", "c: {client.id: a, db.a: 1, db.b: 1, db.c: 1, db.d: 1, db.e: 1}", "", "", "client.id db.a db.b db.c db.d db.e"},
	{"a value of Kafka 3.properties", "application.id=a\nprocessing.guarantee=exactly_once", "", "", ""},
	{"the wrong client.properties", "spring.kafka.producer.group-id=g", "1 unknown-key", "spring.kafka.consumer.group-id=", ""},
	{"a Pod.yml", "apiVersion: v1\nkind: Pod\nspec:\n  containers:\n  - env:\n    - {name: SPRING_KAFKA_CONSUMER_MAX_POLL_RECORDS, value: '4000'}\n    - {name: SPRING_KAFKA_PROPERTIES_LINGER_MS, valueFrom: {}}", "6 poll-budget", "", ""},
	{"a connector from curl", `{"name":"n","config":{"connector.class":"a.Sink","consumer.override.max.poll.interval.ms":"46000"}}`, "1 poll-budget", "consumer.override.max.poll.records=230", "connector.class"},
	{"a connector without override.properties", "connector.class=a.Sink\nconsumer.max.poll.records=9\nbatch.size=big", "2 unknown-key", "consumer.override.max.poll.records=", "connector.class batch.size"},
	{"a connector without clients.json", `{"connector.class": "a.Source"}`, "", "", "connector.class"},
}

func TestFormats(t *testing.T) {
	for _, c := range formats {
		docs, err := ParseAll(c.name, []byte(c.text), "")
		var got, said, unchecked []string
		for _, d := range docs {
			findings := Check(d, Options{PerRecord: 100 * time.Millisecond})
			unchecked = append(unchecked, d.Unchecked(findings)...)
			for _, f := range findings {
				if f.Severity != Advice {
					got, said = append(got, fmt.Sprint(f.Line, " ", f.Check)), append(said, f.Message, f.Fix)
				}
			}
		}
		if err != nil || strings.Join(got, ", ") != c.want || !strings.Contains(strings.Join(said, " "), c.says) || strings.Join(unchecked, " ") != c.unchecked {
			t.Errorf("%s: %v\nfound %q\nsaid %q\nunchecked %q", c.name, err, got, said, unchecked)
		}
	}
}

func TestTooManyClients(t *testing.T) {
	var text []byte
	for i := range 40 {
		text = fmt.Appendf(text, "%%p%d.%sc%[1]d.topic=t\n", i, incoming)
	}
	if _, err := Parse("f", text, ""); err == nil || !strings.Contains(err.Error(), "more than 1000 clients") {
		t.Error(err)
	}
}

func TestHOCONIsNotJudgedAsProperties(t *testing.T) {
	_, err := Parse("application.conf", []byte("kafka-clients {\n  session.timeout.ms = 10000 # a comment\n}\n"), "")
	if err == nil || !strings.Contains(err.Error(), "HOCON") {
		t.Error(err)
	}
}
