package lint

import (
	"cmp"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/goccy/go-yaml/ast"

	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const offsetsFactor = "offsets.topic.replication.factor"

// cluster is what a file tells of the cluster of a broker.
type cluster struct {
	// brokers is 0 where the file doesn't tell.
	brokers int
	// plainDefaults says that what the file doesn't set has Kafka's default.
	plainDefaults bool
}

// checkBrokerCount holds replication factors against the number of brokers. It only advises,
// since more brokers may stand in another file.
func (c *checker) checkBrokerCount(s scope) {
	brokers := int64(c.doc.cluster.brokers)
	for _, p := range []struct{ factor, topic, effect string }{
		{offsetsFactor, "__consumer_offsets", "no group gets a coordinator"},
		{"transaction.state.log.replication.factor", "__transaction_state", "no transactional producer can start"},
		{"share.coordinator.state.topic.replication.factor", "__share_group_state", "no share group can read"},
		{"default.replication.factor", "a new topic", "only topics with a factor of their own can be created"},
	} {
		at, replicas, origin := s.set[p.factor], s.number(p.factor, c.o.Version), ""
		if brokers == 0 || replicas <= brokers || s.unsure(p.factor) {
			continue
		}

		if at == nil {
			// Many clusters have no transactions or share groups, and never miss their topics.
			if p.factor != offsetsFactor || !c.doc.cluster.plainDefaults {
				continue
			}
			origin = " (the default of " + p.factor + ")"
		}

		c.add(Advice, at, note{
			check: "broker-count", source: "KIP-115",
			message: fmt.Sprintf("this file has %s, too few for %d replicas of %s%s: %s", richtext.Count(int(brokers), "broker"), replicas, p.topic, origin, p.effect),
			fix:     fmt.Sprintf("%s=%d, or run %d brokers", p.factor, brokers, replicas),
		})
	}
}

// kafkaResource is an operator's Kafka or a workload, more of whose brokers may follow later in the file.
type kafkaResource struct {
	doc  *Doc
	name string
	own  cluster
}

// noteBrokers remembers the brokers of a Kubernetes object that has just been read.
func (o *object) noteBrokers(kind, api string) {
	text := func(keys ...string) string { return o.t.text(o.root, keys...) }
	strimzi, namespace := strings.Contains(api, "strimzi.io/"), text("metadata", "namespace")+"/"
	replicas := parseReplicas(cmp.Or(text("spec", "kafka", "replicas"), text("spec", "replicas")))

	switch {
	case strimzi && kind == "KafkaNodePool":
		if roles, _ := o.t.joinScalars(o.t.get(o.root, "spec", "roles")); strings.Contains(roles, "broker") {
			o.f.pooled[namespace+text("metadata", "labels", "strimzi.io/cluster")] += replicas
		}
	case kind == "Kafka" && (strimzi || strings.Contains(api, "confluent.io/")):
		if text("metadata", "annotations", "strimzi.io/node-pools") == "enabled" {
			replicas = 0 // Strimzi ignores its own number then
		}
		o.f.kafkas = append(o.f.kafkas, kafkaResource{o.f.docs[o.before], namespace + text("metadata", "name"), cluster{replicas, strimzi}})
	case kind == "StatefulSet", kind == "Deployment":
		o.noteWorkload(kind, namespace, replicas)
	}
}

// noteWorkload counts brokers that run without an operator. Those of a namespace are taken for one cluster.
func (o *object) noteWorkload(kind, namespace string, replicas int) {
	name := "workloads in " + namespace
	for _, container := range o.t.items(o.t.get(o.root, "spec", "template", "spec", "containers")) {
		d := o.containers[o.t.resolve(container)]
		if d == nil || d.Kind != Broker || d.base().text("process.roles") == "controller" {
			continue
		}

		s := d.base()
		o.f.pooled[name] += replicas

		// A Deployment is often one broker of several, each in a file of its own.
		whole := kind == "StatefulSet"
		if strings.Contains(s.text("process.roles"), "controller") {
			whole = strings.Count(s.text("controller.quorum.voters"), ",") < replicas
		}

		if whole {
			plain := plainImage.MatchString(o.t.text(container, "image")) && !o.hasAny(container, "envFrom", "command", "args")
			o.f.kafkas = append(o.f.kafkas, kafkaResource{d, name, cluster{plainDefaults: plain}})
		}
	}
}

// countChartBrokers gives a broker's settings in Helm values the number that the values ask for.
func (o *object) countChartBrokers() {
	chart := cmp.Or(o.t.get(o.root, "kafka"), o.t.get(o.root, "cp-kafka"), o.root)
	count := cmp.Or(o.t.text(chart, "brokers"), o.t.text(chart, "replicaCount"), o.t.text(chart, "replicas"))

	// Pools of nodes have default sizes that the values don't show.
	if count == "" || o.hasAny(chart, "controller", "broker", "nodePools") {
		return
	}

	for _, d := range o.f.docs[o.before:] {
		d.cluster.brokers = parseReplicas(count)
	}
}

// manyBrokers stands for a number that is filled in later. No replication factor exceeds it.
const manyBrokers = 1 << 15

func parseReplicas(text string) int {
	n, err := strconv.ParseUint(text, 10, 15)
	if err != nil {
		return manyBrokers
	}
	return int(n)
}

// countOperatorBrokers gives each Kafka resource its number of brokers.
func (f *yamlFile) countOperatorBrokers() {
	const defaultFactor = 3
	for _, k := range f.kafkas {
		d := k.doc
		d.cluster = cluster{cmp.Or(f.pooled[k.name], k.own.brokers), k.own.plainDefaults}
		if d.Skipped != "" && d.cluster.plainDefaults && d.cluster.brokers > 0 && d.cluster.brokers < defaultFactor {
			// It has no settings, and the defaults are what is wrong.
			d.Kind = Broker
			d.Skipped = ""
			d.settings = []*setting{{Property: textfile.Property{Line: d.Line, Column: 1}, foreign: true}}
		}
	}
}

// plainImage starts from Kafka's defaults. Others bring a server.properties for one broker.
var plainImage = regexp.MustCompile(`(?:apache/kafka(?:-native)?|confluentinc/cp-(?:kafka|server|enterprise-kafka))(?:[:@]|$)`)

// countComposeBrokers gives the brokers of a Compose file their number.
func (o *object) countComposeBrokers() {
	services := o.t.pairs(o.t.get(o.root, "services"))
	var docs []*Doc
	brokers := 0

	for _, p := range services {
		service := o.t.resolve(p.value)
		d, image := o.containers[service], o.t.text(service, "image")
		if d == nil || d.Kind != Broker {
			// A broker's image with a command of its own is a tool, such as one that creates topics.
			if (brokerImage.MatchString(image) && !o.hasAny(service, "command", "entrypoint")) || o.hasAny(service, "extends") {
				brokers += o.countContainers(service)
			}
			continue
		}

		s := d.base()
		if strings.Count(s.text("controller.quorum.voters")+s.text("zookeeper.connect"), ",") >= len(services) {
			return // the cluster goes on in other files
		}

		if s.text("process.roles") != "controller" {
			d.cluster.plainDefaults = plainImage.MatchString(image) && !o.hasAny(service, "env_file", "extends", "command", "entrypoint")
			docs, brokers = append(docs, d), brokers+o.countContainers(service)
		}
	}

	if o.hasAny(o.root, "include") {
		return
	}

	for _, d := range docs {
		d.cluster.brokers = brokers
	}
}

func (o *object) countContainers(service ast.Node) int {
	return parseReplicas(cmp.Or(o.t.text(service, "deploy", "replicas"), o.t.text(service, "scale"), "1"))
}

func (o *object) hasAny(n ast.Node, keys ...string) bool {
	for _, key := range keys {
		if o.t.get(n, key) != nil {
			return true
		}
	}
	return false
}
