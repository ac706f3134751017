package lint

import (
	"fmt"
	"strings"
	"testing"
)

// describeFindings writes each finding of one check as "line severity: message → fix".
func describeFindings(t *testing.T, name, text, check string, o Options) string {
	t.Helper()
	docs, err := ParseAll(name, []byte(text), "")
	if err != nil {
		t.Fatal(err)
	}
	var out []string
	for _, d := range docs {
		for _, f := range Check(d, o) {
			if check == "" || f.Check == check {
				out = append(out, fmt.Sprintf("%d %s: %s → %s", f.Line, f.Severity, f.Message, f.Fix))
			}
		}
	}
	return strings.Join(out, "\n")
}

func TestFixOverwritesNothing(t *testing.T) {
	const consumer, producer = "spring.kafka.consumer.", "spring.kafka.producer."
	for _, c := range []struct{ name, text, fix string }{
		{"a deserializer.properties", producer + "key-serializer=a.LongSerializer\n" + consumer + "key-serializer=a.LongDeserializer", consumer + "key-deserializer=…"},
		{"a serializer.yml", "spring.kafka:\n  consumer.valueDeserializer: a.JsonDeserializer\n  producer.valueDeserializer: a.JsonSerializer", producer + "value-serializer=…"},
		{"Kafka's spelling.properties", consumer + "value.serializer=a.AvroDeserializer", consumer + "value-deserializer=…"},
		{"no client.properties", "spring.kafka.value-serializer=a.AvroDeserializer", consumer + "value-deserializer=…"},
		{"a class that doesn't tell.properties", consumer + "value-serializer=a.serializer.Codec", consumer + "value-deserializer=…"},
		{"the wrong client.properties", consumer + "value-serializer=a.AvroSerializer", producer + "value-serializer=…"},
		{"variables.env", "SPRING_KAFKA_CONSUMER_KEY_SERIALIZER=a.LongDeserializer\nSPRING_KAFKA_PRODUCER_KEY_SERIALIZER=a.LongSerializer", "SPRING_KAFKA_CONSUMER_KEY_DESERIALIZER=…"},
		{"the other client has it.properties", producer + "valueSerializer=a.JsonSerializer\n" + consumer + "value-serializer=a.AvroSerializer", "delete the line: " + producer + "valueSerializer is already set in line 1"},
		{"in its map.properties", consumer + "properties.group.id=mail\n" + producer + "group-id=out", "delete the line: " + consumer + "properties.group.id is already set in line 1"},
		{"a key of Spring's own.properties", consumer + "concurrency=2\nspring.kafka.listener.concurrency=6", "delete the line: spring.kafka.listener.concurrency is already set in line 2"},
		{"another profile has it.properties", consumer + "group-id=mail\n#---\nspring.profiles=dev\n" + producer + "group-id=dev", consumer + "group-id=…"},
		{"the base document has it.yml", producer + "acks: all\n---\nspring.profiles: prod\n" + consumer + "acks: 0", producer + "acks=…, but only if it is to override " + producer + "acks,"},
		{"an earlier document has it.properties", producer + "acks=all\n#---\n" + consumer + "acks=0", producer + "acks=…, but only if"},
		{"all clients have it.properties", "spring.kafka.properties.acks=all\n" + consumer + "acks=0", producer + "acks=…, but only if it is to override spring.kafka.properties.acks, which is set already; else delete the line; if code of yours reads it"},
		{"only a profile has it.properties", consumer + "acks=0\n#---\nspring.profiles=dev\n" + producer + "acks=all", producer + "acks=…; if code"},
		{"a connector.properties", "connector.class=a.Sink\nconsumer.override.max.poll.records=50\nconsumer.max.poll.records=900", "delete the line: consumer.override.max.poll.records is already set in line 2"},
		{"a typo.properties", "group.id=g\nmax.poll.records=50\nmax.poll.record=900", "delete the line: max.poll.records is already set in line 2"},
		{"a typo for another client.properties", "application.id=a\nproducer.retry.backoff.ms=50\nconsumer.retry.backof.ms=900", "did you mean retry.backoff.ms?"},
	} {
		if got := describeFindings(t, c.name, c.text, "unknown-key", Options{}); !strings.Contains(got, "→ "+c.fix) || strings.Contains(got, "\n") {
			t.Errorf("%s: %s\nwant %s", c.name, got, c.fix)
		}
	}
}

func TestKeysBelowARetiredKey(t *testing.T) {
	const worker = "group.id=w\noffset.storage.topic=o\n"
	for _, c := range []struct {
		key     string
		version Version
		want    string
	}{
		{"internal.value.converter.schemas.enable", Version{2, 6}, ""},
		{"internal.value.converter.schemas.enable", Version{}, "3 advice: Kafka 3.0 and newer do not know this key"},
		{"internal.key.converter.schemas.cache.size", Version{3, 6}, "3 warning: Kafka 3.6 does not know this key: 2.8 was the last"},
		{"internal.key.converters.enable", Version{2, 6}, "3 warning: Kafka does not know this key"},
		{"rest.port.number", Version{2, 6}, "3 warning: Kafka does not know this key"},
	} {
		if got := describeFindings(t, "w.properties", worker+c.key+"=1", "", Options{Version: c.version}); !strings.HasPrefix(got, c.want) || c.want == "" && got != "" {
			t.Errorf("%s in %v: %s\nwant %s", c.key, c.version, got, c.want)
		}
	}
}

func TestBrokerCount(t *testing.T) {
	const (
		kafka  = "apiVersion: kafka.strimzi.io/v1beta2\nkind: Kafka\nmetadata: {name: bus}\n"
		three  = "spec: {kafka: {config: {offsets.topic.replication.factor: 3}}}\n"
		broker = "{image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: broker}"
	)
	pool := func(cluster, role, replicas string) string {
		return "---\napiVersion: kafka.strimzi.io/v1\nkind: KafkaNodePool\nmetadata: {labels: {strimzi.io/cluster: " + cluster + "}}\nspec: {replicas: " + replicas + ", roles: [" + role + "]}\n"
	}
	compose := func(services ...string) string { return "services:\n  " + strings.Join(services, "\n  ") }
	for _, c := range []struct{ name, text, want string }{
		{"Strimzi", kafka + "spec:\n  kafka:\n    replicas: 2\n    config:\n      offsets.topic.replication.factor: 3",
			"8 advice: this file has 2 brokers, too few for 3 replicas of __consumer_offsets: no group gets a coordinator → offsets.topic.replication.factor=2, or run 3 brokers"},
		{"the default", kafka + "spec: {kafka: {replicas: 1, config: {num.partitions: 6}}}", "1 broker, too few for 3 replicas of __consumer_offsets (the default of"},
		{"no config", kafka + "spec: {kafka: {replicas: 1}}", "1 advice: this file has 1 broker,"},
		{"enough", kafka + "spec: {kafka: {replicas: 3, config: {num.partitions: 6}}}", ""},
		{"other topics", kafka + "spec: {kafka: {replicas: 3, config: {default.replication.factor: 4}}}", "4 replicas of a new topic"},
		{"filled in later", kafka + "spec: {kafka: {replicas: '${N}', config: {num.partitions: 6}}}", ""},
		{"pools", kafka + three + pool("bus", "controller", "3") + pool("bus", "broker", "2") + pool("other", "broker", "5"), "has 2 brokers"},
		{"two pools", kafka + three + pool("bus", "controller, broker", "1") + pool("bus", "broker", "2"), ""},
		{"pools elsewhere", strings.Replace(kafka, "bus}", "bus, annotations: {strimzi.io/node-pools: enabled}}", 1) + "spec: {kafka: {replicas: 1, config: {num.partitions: 6}}}", ""},
		{"Confluent", "apiVersion: platform.confluent.io/v1beta1\nkind: Kafka\nspec: {replicas: 1, configOverrides: {server: [transaction.state.log.replication.factor=3]}}", "of __transaction_state"},
		{"Compose", compose("a: "+broker+"}", "init: {image: apache/kafka, command: sh}", "c: {image: apache/kafka, environment: [KAFKA_PROCESS_ROLES=controller]}"),
			"has 1 broker, too few for 3 replicas of __consumer_offsets (the default of offsets.topic.replication.factor): no group gets a coordinator → KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1,"},
		{"an alias", compose("a: &a "+broker+"}", "b: *a", "c: {<<: *a}"), ""},
		{"scaled", compose("a: " + broker + ", deploy: {replicas: 3}}"), ""},
		{"more variables elsewhere", compose("a: " + broker + ", env_file: a.env}"), ""},
		{"an image with other defaults", compose("a: {image: bitnami/kafka, environment: [KAFKA_CFG_NODE_ID=1]}"), ""},
		{"but not for what is set", compose("a: {image: bitnami/kafka, environment: [KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=2]}"), "KAFKA_CFG_OFFSETS_TOPIC_REPLICATION_FACTOR=1,"},
		{"a file for each host", compose("a: {image: apache/kafka, environment: {KAFKA_PROCESS_ROLES: broker, KAFKA_CONTROLLER_QUORUM_VOTERS: '1@a:1,2@b:1,3@c:1'}}"), ""},
	} {
		got := describeFindings(t, "f.yaml", c.text, "broker-count", Options{})
		if !strings.Contains(got, c.want) || strings.Contains(got, "\n") || (got == "") != (c.want == "") {
			t.Errorf("%s: %s\nwant %s", c.name, got, c.want)
		}
	}
}

func TestPluginClassesAndKeys(t *testing.T) {
	const stock = "org.apache.kafka.common.serialization."
	for text, want := range map[string]string{
		"spring.kafka.consumer.key-deserializer=" + stock + "LongSerializer": "1 advice: this class is a Serializer",
		"acks=all\nvalue.serializer=" + stock + "LongDeserializer":           "2 advice: this class is a Deserializer",
		"acks=all\nvalue.serializer=" + stock + "LongSerializer":             "",
		"group.id=g\nvalue.deserializer=shop.TwoWaySerializer":               "",
		"log.dirs=/k\nkafka.csv.metrics.reporter.enabled=true":               "",
	} {
		if got := describeFindings(t, "f.properties", text, "", Options{}); !strings.HasPrefix(got, want) || want == "" && got != "" {
			t.Errorf("%s: %s\nwant %s", text, got, want)
		}
	}
}
