package alertmanager

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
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
		Cluster: []string{
			"kafka_cluster", "strimzi_io_cluster", "kafka_cr", "exported_cluster", "cluster", "cluster_name",
			"dimension_Cluster_Name", "clusterArn", "env", "job", "juju_application", "app",
		},
		Broker:   []string{"broker_id", "brokerId", "node_id", "dimension_Broker_ID", "broker", "coordinator"},
		Pod:      []string{"kubernetes_pod_name", "pod", "pod_name", "k8s_pod_name", "juju_unit", "strimzi_io_name"},
		Volume:   []string{"persistentvolumeclaim"},
		Instance: []string{"instance", "host", "hostname"},
		Group: []string{
			"consumergroup", "consumer_group", "group", "group_id", "groupId", "consumer_group_id",
			"dimension_Consumer_Group", "redpanda_group",
		},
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
	return slices.Concat(m.Cluster, m.Broker, m.Pod, m.Volume, m.Instance, m.Group, m.Topic, m.Severity)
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

	measure alertrule.Measure
}

// Explainable reports whether any class of causes can move what the alert measures.
func (m Mapped) Explainable() bool {
	// Unreachable Kafka is the answer to every alert.
	return slices.ContainsFunc(diagnose.Catalogue(), func(entry diagnose.Entry) bool {
		return entry.Class != diagnose.KafkaUnreachable && entry.Measures.Has(m.measure)
	})
}

// Map finds what an alert is about: by its expression, then its labels, then its name.
func (m Mapping) Map(alert Alert) Mapped {
	name := normalizeName(alert.Name())
	candidates := m.listCandidates()
	parsed := parseAlert(alert, candidates)
	cluster, advice := m.findCluster(parsed, candidates)

	mapped := Mapped{
		Cluster:       cluster.name,
		ClusterAdvice: advice,
		Group:         m.findGroup(parsed, cluster),
		Topic:         First(parsed.labels, m.Topic),
		Severity:      strings.ToLower(First(alert.Labels, m.Severity)),
		Kind:          m.findKind(name, parsed.measure),
		Ignored:       slices.ContainsFunc(m.Ignore, func(ignored string) bool { return normalizeName(ignored) == name }),
		Expression:    parsed.expression,
		ErrorName:     parsed.errorName,
		measure:       parsed.measure,
	}
	mapped.Broker, mapped.BrokerHint = m.findBroker(parsed, cluster)

	if parsed.measure != alertrule.Unknown {
		mapped.Measure = parsed.measure.String()
	}

	if parsed.errorName != "" {
		// An instance that is no known broker is the client or its log shipper, and none of these errors is a topic's.
		mapped.BrokerHint = ""
		mapped.Topic = ""
	}

	return mapped
}

// defaultClientID is what a Java consumer calls itself unless it is told otherwise.
var defaultClientID = regexp.MustCompile(`^consumer-(.+)-\d+$`)

// findGroup returns the consumer group that an alert is about, or "".
func (m Mapping) findGroup(alert parsedAlert, cluster candidate) string {
	group := First(alert.labels, m.Group)
	isAboutGroup := alert.measure.Has(alertrule.OfGroup) || alert.errorName != ""

	// Sites also use the label "group" for a set of scrape targets or of rules.
	measuresSomethingElse := alert.measure != alertrule.Unknown && !isAboutGroup
	if group == alert.labels["group"] && measuresSomethingElse && alert.expression != "" {
		return ""
	}

	if isAboutGroup {
		group = cmp.Or(group, First(alert.conditions, m.Group))
	}
	if group != "" || cluster.HasGroup == nil {
		return group
	}

	// The rest are guesses, so the cluster has to have such a group.
	var guesses []string
	if match := defaultClientID.FindStringSubmatch(alert.labels["client_id"]); match != nil {
		guesses = append(guesses, match[1])
	}
	if isAboutGroup {
		guesses = append(guesses, alert.labels["name"])
	}

	for _, guess := range guesses {
		if guess != "" && cluster.HasGroup(guess) {
			return guess
		}
	}

	return ""
}

// findKind returns an alert's kind: by the first configured rule that fits its name, or else by what it measures.
func (m Mapping) findKind(normalName string, measured alertrule.Measure) incident.Kind {
	for _, rule := range m.Kinds {
		for _, word := range rule.Contains {
			if word != "" && strings.Contains(normalName, normalizeName(word)) {
				return rule.Kind
			}
		}
	}

	switch {
	case measured.Has(alertrule.Connect):
		return incident.KindOther
	case measured.Has(alertrule.FetchSessions):
		return incident.KindFetch
	case measured.Has(alertrule.Lag | alertrule.Rewind):
		return incident.KindLag
	case measured.Has(alertrule.Membership):
		return incident.KindMembership
	case measured.Has(alertrule.OfBroker | alertrule.OfCluster | alertrule.Load):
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

	var broker incident.Subject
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
	case incident.KindFetch, incident.KindBroker, incident.KindUnknownCluster, incident.KindRest,
		incident.KindEarlier, incident.KindHabit, incident.KindSelf, incident.KindTest:
		// These keep the order above.
	}

	i := slices.IndexFunc(order, func(s incident.Subject) bool { return s.Name != "" })
	if i < 0 {
		return incident.Subject{Kind: incident.SubjectCluster}
	}

	return order[i]
}

// First returns the first of the named labels that is there and not empty.
func First(labels map[string]string, names []string) string {
	for _, name := range names {
		if value := strings.TrimSpace(labels[name]); value != "" {
			return value
		}
	}
	return ""
}

// normalizeName lower-cases a name and keeps its letters, so that
// "UnderReplicatedPartitions > 0" and "under_replicated_partitions" are one.
func normalizeName(name string) string {
	var letters strings.Builder
	for _, r := range strings.ToLower(name) {
		if r >= 'a' && r <= 'z' {
			letters.WriteRune(r)
		}
	}
	return letters.String()
}
