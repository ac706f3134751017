package alertmanager

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

// Mapping says where an alert's labels name the things an incident is about.
// Each list is tried in order; the first label that is present and not empty
// wins. Annotations name none of them: they are read only for the name of an error.
type Mapping struct {
	Cluster []string `yaml:"cluster"`
	Broker  []string `yaml:"broker"`
	Pod     []string `yaml:"pod"`
	// Volume labels name a volume claim, which is named after its pod.
	Volume []string `yaml:"volume"`
	// Instance labels name a scrape target that has to be resolved.
	Instance []string `yaml:"instance"`
	Group    []string `yaml:"group"`
	Topic    []string `yaml:"topic"`
	Severity []string `yaml:"severity"`
	// BrokerPod must match a pod's name, with the broker id as its first
	// sub-match: a consumer's pod has an ordinal too.
	BrokerPod string `yaml:"broker_pod"`
	// Clusters maps a label's value to the cluster's configured name.
	Clusters map[string]string `yaml:"clusters"`
	// DefaultCluster is used when nothing in an alert tells clusters apart.
	DefaultCluster string `yaml:"default_cluster"`
	// Brokers maps an instance, pod or volume to a broker id.
	Brokers map[string]int32 `yaml:"brokers"`
	// Kinds overrule what an alert measures.
	Kinds []KindRule `yaml:"kinds"`
	// Ignore lists alerts, by normalised name, that open nothing.
	Ignore []string `yaml:"ignore"`

	pod *regexp.Regexp
	// brokerOf asks the collectors' resolver, nil when there is none.
	brokerOf   func(cluster, instance string) (int32, bool)
	configured []string
	inventory  func(cluster string) diagnose.Inventory
}

// DefaultMapping holds the labels that Strimzi, the Grafana and Confluent
// rules, kafka_exporter, kminion and the usual jmx_exporter set-ups use.
// "cluster" may be the Kubernetes cluster, so names that only mean Kafka come
// first; env and job are last resorts.
func DefaultMapping() Mapping {
	return Mapping{
		Cluster:   []string{"kafka_cluster", "strimzi_io_cluster", "kafka_cr", "exported_cluster", "cluster", "cluster_name", "dimension_Cluster_Name", "clusterArn", "env", "job", "juju_application", "app"},
		Broker:    []string{"broker_id", "brokerId", "node_id", "dimension_Broker_ID", "broker", "coordinator"},
		Pod:       []string{"kubernetes_pod_name", "pod", "pod_name", "k8s_pod_name", "juju_unit", "strimzi_io_name"},
		Volume:    []string{"persistentvolumeclaim"},
		Instance:  []string{"instance", "host", "hostname"},
		Group:     []string{"consumergroup", "consumer_group", "group", "group_id", "groupId", "consumer_group_id", "dimension_Consumer_Group", "redpanda_group"},
		Topic:     []string{"topic", "topic_name", "dimension_Topic", "redpanda_topic"},
		Severity:  []string{"severity", "priority", "level"},
		BrokerPod: `^(?:.*-)?(?:kafka|brokers?|controllers?|dual-role|pool(?:-[a-z0-9]+)?)-(\d{1,9})$`,
		Ignore:    []string{"watchdog", "infoinhibitor", "deadmansswitch"},
	}
}

// KindRule gives a kind to every alert whose normalised name (lower case,
// letters only) contains one of the words.
type KindRule struct {
	Kind     incident.Kind `yaml:"kind"`
	Contains []string      `yaml:"contains"`
}

// Compile checks the mapping and prepares it. brokerOf may be nil.
func (m Mapping) Compile(brokerOf func(cluster, instance string) (int32, bool)) (Mapping, error) {
	pod, err := regexp.Compile(m.BrokerPod)
	if err != nil {
		return Mapping{}, err
	}
	m.pod = pod
	m.brokerOf = brokerOf
	return m, nil
}

// Labels lists every label the mapping may read, for [Bounds.Keep].
func (m Mapping) Labels() []string {
	var out []string
	for _, l := range [][]string{m.Cluster, m.Broker, m.Pod, m.Volume, m.Instance, m.Group, m.Topic, m.Severity} {
		out = append(out, l...)
	}
	return out
}

// Mapped is what an alert is about.
type Mapped struct {
	Cluster string
	Broker  *int32
	// BrokerHint names a broker that could not be resolved to an id.
	BrokerHint string
	Group      string
	Topic      string
	Severity   string
	Kind       incident.Kind
	Ignored    bool
	// Expression is from the alert's link, or from the rule of its name.
	Expression string
	// Measure names what it measures, "" if that is unknown.
	Measure string
	// ErrorName is the error that its annotations name, unless it measures a known Kafka signal.
	ErrorName diagnose.ErrorName
	// ClusterAdvice is set where no configured cluster was found, and says what to set.
	ClusterAdvice string

	measure measure.Measure
}

// Explainable reports whether any class of causes can move what the alert measures.
func (m Mapped) Explainable() bool {
	// Unreachable Kafka is the answer to every alert.
	return slices.ContainsFunc(diagnose.Catalogue(), func(e diagnose.Entry) bool {
		return e.Class != diagnose.KafkaUnreachable && e.Measures.Has(m.measure)
	})
}

// Map finds what an alert is about: by its expression, then its labels, then its name.
func (m Mapping) Map(alert Alert) Mapped {
	name := normal(alert.Name())
	clusters := m.listCandidates()
	a := parseAlert(alert, clusters)
	cluster, advice := m.findCluster(a, clusters)
	out := Mapped{
		Cluster: cluster.name, ClusterAdvice: advice, Expression: a.expression, measure: a.measure,
		Group:    m.findGroup(a, cluster),
		Topic:    First(a.labels, m.Topic),
		Severity: strings.ToLower(First(alert.Labels, m.Severity)),
		Kind:     m.findKind(name, a.measure),
		Ignored:  slices.ContainsFunc(m.Ignore, func(n string) bool { return normal(n) == name }),
	}

	if a.measure != measure.Unknown {
		out.Measure = a.measure.String()
	}

	out.Broker, out.BrokerHint = m.findBroker(a, cluster)

	out.ErrorName = a.errorName
	if a.errorName != "" {
		// An instance that is no known broker is the client or its log shipper, and neither error is a topic's.
		out.BrokerHint = ""
		out.Topic = ""
	}

	return out
}

// defaultClientID is what a Java consumer calls itself unless it is told otherwise.
var defaultClientID = regexp.MustCompile(`^consumer-(.+)-\d+$`)

func (m Mapping) findGroup(a parsedAlert, c candidate) string {
	group := First(a.labels, m.Group)

	// Sites also call a set of scrape targets or of rules a group.
	measuresNoGroup := a.measure != measure.Unknown && !a.measure.Has(measure.OfGroup) && a.errorName == ""
	if group == a.labels["group"] && measuresNoGroup && a.expression != "" {
		return ""
	}

	// These are guesses, so the cluster has to have such a group.
	var guesses []string
	if sub := defaultClientID.FindStringSubmatch(a.labels["client_id"]); sub != nil {
		guesses = sub[1:]
	}

	if a.measure.Has(measure.OfGroup) || a.errorName != "" {
		group = cmp.Or(group, First(a.conditions, m.Group))
		guesses = append(guesses, a.labels["name"])
	}

	for _, guess := range guesses {
		if group == "" && guess != "" && c.HasGroup != nil && c.HasGroup(guess) {
			return guess
		}
	}

	return group
}

func (m Mapping) findKind(normalName string, of measure.Measure) incident.Kind {
	for _, r := range m.Kinds {
		for _, w := range r.Contains {
			if w != "" && strings.Contains(normalName, normal(w)) {
				return r.Kind
			}
		}
	}

	switch {
	case of.Has(measure.Connect):
		return incident.KindOther
	case of.Has(measure.FetchSessions):
		return incident.KindFetch
	case of.Has(measure.Lag | measure.Rewind):
		return incident.KindLag
	case of.Has(measure.Membership):
		return incident.KindMembership
	case of.Has(measure.OfBroker | measure.OfCluster | measure.Load):
		return incident.KindBroker
	}

	return incident.KindOther
}

// Subject picks what an alert is about. The instance of a lag or partition
// alert is the exporter's, so it is a hint only where nothing better is named.
func (m Mapped) Subject() incident.Subject {
	group := incident.Subject{Kind: incident.SubjectGroup, Name: m.Group}
	topic := incident.Subject{Kind: incident.SubjectTopic, Name: m.Topic}
	instance := incident.Subject{Kind: incident.SubjectInstance, Name: m.BrokerHint}
	broker := incident.Subject{}

	if m.Broker != nil {
		broker = incident.Broker(*m.Broker)
	}

	order := []incident.Subject{broker, group, topic, instance}
	switch m.Kind {
	case incident.KindLag:
		order = []incident.Subject{group, topic}
	case incident.KindMembership:
		order = []incident.Subject{group, broker, instance}
	case incident.KindOther:
		order = []incident.Subject{group, topic, broker, instance}
	case incident.KindFetch, incident.KindBroker, incident.KindUnknownCluster, incident.KindRest, incident.KindEarlier, incident.KindSelf, incident.KindTest:
	}

	i := slices.IndexFunc(order, func(s incident.Subject) bool { return s.Name != "" })
	if i < 0 {
		return incident.Subject{Kind: incident.SubjectCluster}
	}

	return order[i]
}

// First returns the first of the named labels that is there and not empty.
func First(labels map[string]string, names []string) string {
	for _, n := range names {
		if v := strings.TrimSpace(labels[n]); v != "" {
			return v
		}
	}
	return ""
}

// normal lower-cases a name and keeps its letters, so that
// "UnderReplicatedPartitions > 0" and "under_replicated_partitions" are one.
func normal(name string) string {
	var b strings.Builder
	for _, r := range strings.ToLower(name) {
		if r >= 'a' && r <= 'z' {
			b.WriteRune(r)
		}
	}
	return b.String()
}
