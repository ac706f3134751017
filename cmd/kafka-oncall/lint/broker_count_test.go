package lint

import (
	"strings"
	"testing"
)

func TestBrokerCountWithoutAnOperator(t *testing.T) {
	const factor = "{offsets.topic.replication.factor: 3}"
	workload := func(kind, replicas, roles, voters string) string {
		return "---\napiVersion: apps/v1\nkind: " + kind + "\nspec: {replicas: " + replicas + ", template: {spec: {containers: [{image: apache/kafka, env: [" +
			"{name: KAFKA_PROCESS_ROLES, value: '" + roles + "'}, {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: '" + voters + "'}]}]}}}\n"
	}
	beside := func(command, id string) string {
		return "services:\n  a: {image: confluentinc/cp-kafka, environment: [KAFKA_PROCESS_ROLES=broker]}\n" +
			"  b: {image: confluentinc/cp-kafka, command: '" + command + "', environment: [KAFKA_NODE_ID=" + id + ", KAFKA_OFFSETS_TOPIC_REPLICATION_FACTOR=1]}"
	}
	for _, c := range []struct{ name, text, want string }{
		{"a tool is no broker", beside("kafka-acls --list", "unused"), "has 1 broker,"},
		{"a broker that runs a tool", beside("kafka-acls --list & /etc/confluent/docker/run", "2"), "has 2 brokers"},
		{"controllers don't count", workload("StatefulSet", "2", "broker", "1@a:1") + workload("StatefulSet", "3", "controller", "1@a:1"), "has 2 brokers"},
		{"a StatefulSet for each zone", strings.Repeat(workload("StatefulSet", "1", "broker", "1@a:1"), 3), ""},
		{"its own quorum", workload("Deployment", "1", "broker,controller", "1@a:1"), "has 1 broker,"},
		{"one of a quorum", workload("StatefulSet", "1", "broker,controller", "1@a:1,2@b:1,3@c:1"), ""},
		{"one Deployment of several", workload("Deployment", "1", "broker", "1@a:1"), ""},
		{"Helm values", "replicaCount: 2\nconfig: " + factor, "has 2 brokers"},
		{"a subchart", "replicaCount: 5\nkafka: {replicas: 1, config: " + factor + "}", "has 1 broker,"},
		{"the application's replicas", "replicaCount: 1\nkafka: {config: " + factor + "}", ""},
		{"pools", "replicaCount: 1\ncontroller: {config: " + factor + "}", ""},
		{"a chart's own default", "replicaCount: 1\nconfig: {log.retention.hours: 4}", ""},
	} {
		got := describeFindings(t, "f.yaml", c.text, "", Options{})
		if !strings.Contains(got, c.want) || strings.Contains(got, "\n") || (got == "") != (c.want == "") {
			t.Errorf("%s: %s\nwant %s", c.name, got, c.want)
		}
	}
}
