package alertmanager

import (
	"cmp"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The kinds of labels differ in what an unknown value says about an alert's cluster. A label of Mapping.Cluster that is
// in neither list names Kafka clusters only.
var (
	// siteLabels may name Kafka's cluster or the place where it runs.
	siteLabels = []string{"cluster", "exported_cluster", "cluster_name", "dimension_Cluster_Name", "env"}
	// targetLabels differ between a cluster's brokers, exporters and clients.
	targetLabels = []string{
		"juju_application", "app", "job", "namespace", "kubernetes_namespace", "service", "container", "instance", "pod",
	}
)

// candidate is a configured cluster that an alert may be about.
type candidate struct {
	name string
	diagnose.Inventory
}

// WithClusters returns a mapping that chooses among these clusters. inventory may be nil.
func (m Mapping) WithClusters(names []string, inventory func(cluster string) diagnose.Inventory) Mapping {
	m.configured = names
	m.inventory = inventory
	return m
}

func (m Mapping) listCandidates() []candidate {
	candidates := make([]candidate, len(m.configured))
	for i, name := range m.configured {
		candidates[i].name = name
		if m.inventory != nil {
			candidates[i].Inventory = m.inventory(name)
		}
	}

	return candidates
}

// findCluster drops the clusters that a label contradicts, and takes the best fit of the rest. If none is left, or
// several fit alike, advice names the setting that would decide. The name found is then not a configured one, because a
// diagnosis of the wrong cluster is worse than none.
func (m Mapping) findCluster(alert parsedAlert, candidates []candidate) (found candidate, advice string) {
	labelValue := First(alert.labels, m.Cluster)
	name := cmp.Or(m.Clusters[labelValue], labelValue)
	if len(candidates) == 0 {
		return candidate{name: cmp.Or(name, m.DefaultCluster)}, ""
	}

	if i := slices.Index(m.configured, name); i >= 0 {
		return candidates[i], ""
	}

	var (
		best      []candidate
		bestScore []int
		// conflictLabel is what rules out the likeliest of the dropped clusters. It would not help to map a label
		// that rules out an unlikely one.
		conflictLabel string
		conflictScore []int
	)

	for _, cluster := range candidates {
		score := m.scoreCluster(alert, cluster)

		if label := m.findConflict(alert, cluster); label != "" {
			if slices.Compare(score, conflictScore) >= 0 {
				conflictLabel = label
				conflictScore = score
			}
			continue
		}

		switch slices.Compare(score, bestScore) {
		case 1:
			best = []candidate{cluster}
			bestScore = score
		case 0:
			best = append(best, cluster)
		}
	}

	switch len(best) {
	case 0:
		return m.nameUnknownCluster(conflictLabel, alert.labels[conflictLabel])
	case 1:
		return best[0], ""
	}

	return candidate{}, "Several clusters fit alike. Set labels.default_cluster, or map a label's value in labels.clusters."
}

// nameUnknownCluster returns a cluster that is named after the label which fits no configured one, and what to set.
func (m Mapping) nameUnknownCluster(label, value string) (unknown candidate, advice string) {
	advice = fmt.Sprintf("%s=%q fits no configured cluster. Add that cluster, or set labels.clusters: {%[2]q: NAME}.",
		label, value)

	if slices.Contains(m.configured, value) { // it must not be taken for that cluster
		return candidate{name: label + "=" + value}, advice
	}

	return candidate{name: value}, advice
}

// namesCluster reports whether a label's value is a cluster's configured name, its id, or its brokers' name for it.
func (m Mapping) namesCluster(value string, cluster candidate) bool {
	if value == "" {
		return false
	}
	if cmp.Or(m.Clusters[value], value) == cluster.name || value == cluster.ID {
		return true
	}

	// Exporters may have the brokers' name for the cluster under another label.
	return slices.ContainsFunc(m.Cluster, func(label string) bool {
		namesOnlyKafka := !slices.Contains(siteLabels, label) && !slices.Contains(targetLabels, label)
		return namesOnlyKafka && slices.Contains(cluster.Labels[label], value)
	})
}

// findConflict returns a label by which the alert is about another cluster, or "".
func (m Mapping) findConflict(alert parsedAlert, cluster candidate) string {
	selectorLabels := slices.Sorted(maps.Keys(cluster.brokerSelector()))

	for _, label := range slices.Concat(m.Cluster, selectorLabels, []string{"namespace", "kubernetes_namespace"}) {
		value := alert.labels[label]
		if value == "" || m.namesCluster(value, cluster) || cluster.hasLabel(label, value) {
			continue
		}

		if m.rulesOutCluster(alert, label, cluster) {
			return label
		}
	}

	return ""
}

// rulesOutCluster reports whether a label, whose value the cluster isn't known to have, shows that an alert is about
// another cluster. An alert on `up` for an unknown job, such as kafka-metrics, may seem to be another cluster's
// until labels.clusters maps that job.
func (m Mapping) rulesOutCluster(alert parsedAlert, label string, cluster candidate) bool {
	isInSelector := cluster.brokerSelector()[label] != nil
	hasOtherValue := isInSelector || len(cluster.Labels[label]) > 0

	switch {
	case strings.HasSuffix(label, "namespace"): // exporters and clients may run in any
		return hasOtherValue && m.isInKafkaNamespace(alert)
	case slices.Contains(targetLabels, label):
		if !m.comesFromKafka(alert) || cluster.isOwnController(alert, label) {
			return false
		}
		return isInSelector || slices.Contains(cluster.Labels[label], cluster.name)
	case label == "cluster" && m.namesCluster(alert.labels["exported_cluster"], cluster):
		return false // that is where the exporter runs
	case alert.source == fromClient && label == "strimzi_io_cluster":
		return false // a Connect cluster has its own name there
	case cluster.Labels == nil || !slices.Contains(siteLabels, label):
		return hasOtherValue || !cluster.selects(alert.labels)
	}

	return hasOtherValue
}

// isInKafkaNamespace reports whether an alert's namespace is Kafka's own: the alert comes from Kafka, or is about a
// volume or a broker's pod.
func (m Mapping) isInKafkaNamespace(alert parsedAlert) bool {
	return m.comesFromKafka(alert) ||
		First(alert.labels, m.Volume) != "" ||
		m.pod.MatchString(First(alert.labels, m.Pod))
}

var (
	// ownMetric matches what a broker or controller reports of itself.
	ownMetric = regexp.MustCompile(`(?i)(^|:)(up$|(jvm|java|jmx|process|redpanda|kafka_controller|kafka_server)_)`)
	// observer matches what watches Kafka from outside, under a job of its own.
	observer       = regexp.MustCompile(`(?i)exporter|minion|burrow|oncall|probe|blackbox|kubelet|kube-state|cadvisor|^nodes?\b`)
	controllerRole = regexp.MustCompile(`-?\b(controllers?|kraft|quorum|zookeeper|zk)\b`)
	genericWord    = regexp.MustCompile(`^(kafka|jmx|exporter|metrics|headless|monitoring|integrations|\d*)$`)
)

// comesFromKafka reports whether the alert's target labels are those of a broker or a controller.
func (m Mapping) comesFromKafka(alert parsedAlert) bool {
	if alert.source == fromBroker {
		return true
	}

	pod := First(alert.labels, m.Pod)
	program := alert.labels["job"] + " " + alert.labels["app"] + " " + pod
	isObserver := observer.MatchString(program) && !strings.Contains(program, "jmx")
	if alert.source == fromClient || isObserver {
		return false
	}

	isBrokerPod := m.pod.MatchString(pod)
	if alert.metric == "" {
		return isBrokerPod
	}
	if !ownMetric.MatchString(alert.metric) {
		return false
	}

	// A consumer has up and jvm_… too.
	return isBrokerPod || alert.source == fromController || First(alert.labels, m.Group) == ""
}

// isOwnController reports whether a target label is that of one of the cluster's dedicated controllers. An instance
// also is if its job is.
func (c candidate) isOwnController(alert parsedAlert, label string) bool {
	if c.namesControllers(label, alert.labels[label]) {
		return true
	}
	return label == "instance" && c.namesControllers("job", alert.labels["job"])
}

// namesControllers reports whether a label's value names the cluster's dedicated controllers, which the brokers'
// selector leaves out: kafka-controller and kafka-prod-controller are kafka-prod's, and kafka-staging-controller is not.
func (c candidate) namesControllers(label, value string) bool {
	value = separators.Replace(value)
	if !controllerRole.MatchString(value) {
		return false
	}

	withoutRole := strings.Trim(controllerRole.ReplaceAllString(value, ""), "-")
	if c.hasLabel(label, withoutRole) {
		return true
	}

	knownWords := c.name + "-" + strings.Join(c.Labels[label], "-")
	for word := range strings.SplitSeq(withoutRole, "-") {
		if !genericWord.MatchString(word) && !containsWords(knownWords, word) {
			return false
		}
	}

	return true
}

// scoreCluster lists what speaks for a cluster, strongest first. Scores are compared element by element.
func (m Mapping) scoreCluster(alert parsedAlert, cluster candidate) []int {
	isNamed := false
	sharedLabels := 0
	mentionLength := 0 // of two clusters that a target's name mentions, the one with the longer name wins

	for label, value := range alert.labels {
		if m.labelNamesCluster(label, value, cluster) {
			isNamed = true
		}
		if cluster.hasLabel(label, value) {
			sharedLabels++
		}

		namesTarget := slices.Contains(targetLabels, label) ||
			slices.Contains(m.Pod, label) ||
			slices.Contains(m.Volume, label)
		if namesTarget && containsWords(value, cluster.name) {
			mentionLength = len(cluster.name)
		}
	}

	_, hasBrokerName := m.lookUpBroker(alert, cluster)
	brokerID, namesBrokerID := parseBrokerID(First(alert.labels, m.Broker))
	_, hasBrokerID := cluster.Brokers[brokerID]

	hasGroup := cluster.HasGroup != nil && cluster.HasGroup(m.findGroup(alert, cluster))
	hasTopic := cluster.HasTopic != nil && cluster.HasTopic(First(alert.labels, m.Topic))

	return []int{
		oneIf(isNamed),
		oneIf(cluster.selects(alert.labels)),
		oneIf(hasBrokerName),
		sharedLabels,
		oneIf(hasGroup),
		oneIf(hasTopic),
		oneIf(namesBrokerID && hasBrokerID),
		mentionLength,
		oneIf(cluster.name == m.DefaultCluster),
	}
}

// labelNamesCluster reports whether a label names a cluster outright. A mapped value or the cluster's id counts in any
// label, and another name for it only in one of Mapping.Cluster.
func (m Mapping) labelNamesCluster(label, value string, cluster candidate) bool {
	if m.Clusters[value] == cluster.name {
		return true
	}
	return m.namesCluster(value, cluster) && (value == cluster.ID || slices.Contains(m.Cluster, label))
}

func oneIf(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

// hasLabel reports whether the cluster's series were seen with a label's value, or one of its selectors accepts it.
func (c candidate) hasLabel(label, value string) bool {
	if slices.Contains(c.Labels[label], value) {
		return true
	}

	return slices.ContainsFunc(c.Selectors, func(selector diagnose.Selector) bool {
		fits := selector[label]
		return fits != nil && fits(value)
	})
}

// brokerSelector returns the selector of the cluster's brokers, which is its first, or nil without one.
func (c candidate) brokerSelector() diagnose.Selector {
	if len(c.Selectors) == 0 {
		return nil
	}
	return c.Selectors[0]
}

// selects reports whether the labels fit all of one selector.
func (c candidate) selects(labels map[string]string) bool {
	return slices.ContainsFunc(c.Selectors, func(selector diagnose.Selector) bool {
		for label, fits := range selector {
			if labels[label] == "" || !fits(labels[label]) {
				return false
			}
		}

		return len(selector) > 0
	})
}

var separators = strings.NewReplacer(".", "-", "_", "-", "/", "-", ":", "-")

// containsWords finds kafka-1 in data-kafka-1, and not in data-kafka-10.
func containsWords(text, words string) bool {
	return strings.Contains("-"+separators.Replace(text)+"-", "-"+separators.Replace(words)+"-")
}
