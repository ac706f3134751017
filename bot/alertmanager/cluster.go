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

// What a label's unknown value says. Any other label of Mapping.Cluster names Kafka clusters only.
var (
	// siteLabels may name Kafka's cluster or the place where it runs.
	siteLabels = []string{"cluster", "exported_cluster", "cluster_name", "dimension_Cluster_Name", "env"}
	// targetLabels differ between a cluster's brokers, exporters and clients.
	targetLabels = []string{"juju_application", "app", "job", "namespace", "kubernetes_namespace", "service", "container", "instance", "pod"}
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
	out := make([]candidate, len(m.configured))
	for i, name := range m.configured {
		out[i].name = name
		if m.inventory != nil {
			out[i].Inventory = m.inventory(name)
		}
	}

	return out
}

// findCluster drops the clusters that a label contradicts and takes the best fit of the rest.
// If there is none, or a tie, advice names the setting that decides, and the name is not a
// configured one: a diagnosis of the wrong cluster is worse than none.
func (m Mapping) findCluster(a parsedAlert, all []candidate) (found candidate, advice string) {
	first := First(a.labels, m.Cluster)
	first = cmp.Or(m.Clusters[first], first)
	if len(all) == 0 {
		return candidate{name: cmp.Or(first, m.DefaultCluster)}, ""
	}

	if i := slices.Index(m.configured, first); i >= 0 {
		return all[i], ""
	}

	var best []candidate
	var top, nearest []int
	conflict := ""

	for _, c := range all {
		score := m.scoreCluster(a, c)
		if label := m.findConflict(a, c); label != "" {
			// Mapping a label that rules out an unlikely cluster would not help.
			if slices.Compare(score, nearest) >= 0 {
				conflict = label
				nearest = score
			}
			continue
		}

		switch slices.Compare(score, top) {
		case 1:
			best = []candidate{c}
			top = score
		case 0:
			best = append(best, c)
		}
	}

	switch len(best) {
	case 0:
		value := a.labels[conflict]
		advice = fmt.Sprintf("%s=%q fits no configured cluster. Add that cluster, or set labels.clusters: {%[2]q: NAME}.", conflict, value)
		if slices.Contains(m.configured, value) {
			value = conflict + "=" + value
		}

		return candidate{name: value}, advice
	case 1:
		return best[0], ""
	}

	return candidate{}, "Several clusters fit alike. Set labels.default_cluster, or map a label's value in labels.clusters."
}

func (m Mapping) namesCluster(value string, c candidate) bool {
	// Exporters may have the brokers' name for the cluster under another label.
	seen := slices.ContainsFunc(m.Cluster, func(label string) bool {
		return !slices.Contains(siteLabels, label) && !slices.Contains(targetLabels, label) && slices.Contains(c.Labels[label], value)
	})
	return value != "" && (cmp.Or(m.Clusters[value], value) == c.name || value == c.ID || seen)
}

// findConflict returns a label by which the alert is about another cluster, or "".
func (m Mapping) findConflict(a parsedAlert, c candidate) string {
	var brokers diagnose.Selector
	if len(c.Selectors) > 0 {
		brokers = c.Selectors[0]
	}

	for _, label := range slices.Concat(m.Cluster, slices.Sorted(maps.Keys(brokers)), []string{"namespace", "kubernetes_namespace"}) {
		value := a.labels[label]
		if value == "" || m.namesCluster(value, c) || c.hasLabel(label, value) {
			continue
		}

		selected := brokers[label] != nil
		seen := len(c.Labels[label]) > 0
		conflicts := selected || seen

		switch {
		case strings.HasSuffix(label, "namespace"):
			conflicts = conflicts && (m.comesFromKafka(a) || First(a.labels, m.Volume) != "" || m.pod.MatchString(First(a.labels, m.Pod)))
		case slices.Contains(targetLabels, label):
			controllers := c.namesControllers(label, value) || (label == "instance" && c.namesControllers("job", a.labels["job"]))
			conflicts = m.comesFromKafka(a) && !controllers && (selected || slices.Contains(c.Labels[label], c.name))
		case label == "cluster" && m.namesCluster(a.labels["exported_cluster"], c):
			conflicts = false // that is where the exporter runs
		case a.source == fromClient && label == "strimzi_io_cluster":
			conflicts = false // a Connect cluster has its own name there
		case c.Labels == nil || !slices.Contains(siteLabels, label):
			conflicts = conflicts || !c.selects(a.labels)
		}

		if conflicts {
			return label
		}
	}

	return ""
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
func (m Mapping) comesFromKafka(a parsedAlert) bool {
	program := a.labels["job"] + " " + a.labels["app"] + " " + First(a.labels, m.Pod)
	switch {
	case a.source == fromBroker:
		return true
	case a.source == fromClient, observer.MatchString(program) && !strings.Contains(program, "jmx"):
		return false
	}

	brokerPod := m.pod.MatchString(First(a.labels, m.Pod))
	if a.metric == "" {
		return brokerPod
	}

	// A consumer has up and jvm_… too.
	return ownMetric.MatchString(a.metric) && (brokerPod || a.source == fromController || First(a.labels, m.Group) == "")
}

// namesControllers allows for dedicated controllers, which the brokers' selector leaves out:
// kafka-controller and kafka-prod-controller are kafka-prod's, and kafka-staging-controller is not.
func (c candidate) namesControllers(label, value string) bool {
	value = separators.Replace(value)
	if !controllerRole.MatchString(value) {
		return false
	}

	rest := strings.Trim(controllerRole.ReplaceAllString(value, ""), "-")
	known := c.name + "-" + strings.Join(c.Labels[label], "-")

	return c.hasLabel(label, rest) || !slices.ContainsFunc(strings.Split(rest, "-"), func(word string) bool {
		return !genericWord.MatchString(word) && !containsWords(known, word)
	})
}

// scoreCluster lists what speaks for a cluster, strongest first.
func (m Mapping) scoreCluster(a parsedAlert, c candidate) []int {
	named := false
	shared := 0
	mentioned := 0

	for label, value := range a.labels {
		named = named || m.Clusters[value] == c.name || (m.namesCluster(value, c) && (value == c.ID || slices.Contains(m.Cluster, label)))
		shared += count(c.hasLabel(label, value))
		if slices.Contains(targetLabels, label) || slices.Contains(m.Pod, label) || slices.Contains(m.Volume, label) {
			mentioned = max(mentioned, count(containsWords(value, c.name))*len(c.name))
		}
	}

	_, hosts := m.lookUpBroker(a, c)
	id, numbered := brokerID(First(a.labels, m.Broker))
	_, hasID := c.Brokers[id]

	return []int{
		count(named), count(c.selects(a.labels)), count(hosts), shared,
		count(c.HasGroup != nil && c.HasGroup(m.findGroup(a, c))),
		count(c.HasTopic != nil && c.HasTopic(First(a.labels, m.Topic))),
		count(numbered && hasID), mentioned, count(c.name == m.DefaultCluster),
	}
}

func count(holds bool) int {
	if holds {
		return 1
	}
	return 0
}

func (c candidate) hasLabel(label, value string) bool {
	return slices.Contains(c.Labels[label], value) ||
		slices.ContainsFunc(c.Selectors, func(s diagnose.Selector) bool { return s[label] != nil && s[label](value) })
}

// selects reports whether the labels fit all of one selector.
func (c candidate) selects(labels map[string]string) bool {
	return slices.ContainsFunc(c.Selectors, func(s diagnose.Selector) bool {
		for label, fits := range s {
			if labels[label] == "" || !fits(labels[label]) {
				return false
			}
		}

		return len(s) > 0
	})
}

var separators = strings.NewReplacer(".", "-", "_", "-", "/", "-", ":", "-")

// containsWords finds kafka-1 in data-kafka-1, and not in data-kafka-10.
func containsWords(text, words string) bool {
	return strings.Contains("-"+separators.Replace(text)+"-", "-"+separators.Replace(words)+"-")
}
