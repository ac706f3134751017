package alertmanager

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// findBroker returns the id of the broker that an alert names. If the id can't be found, hint is what the alert calls
// the broker.
func (m Mapping) findBroker(alert parsedAlert, cluster candidate) (id *int32, hint string) {
	if alert.source == fromController {
		return nil, "" // it reports on the whole cluster
	}

	brokerLabel := First(alert.labels, m.Broker)
	if id, ok := parseBrokerID(brokerLabel); ok {
		return &id, ""
	}

	if alert.source == fromExporter || alert.source == fromClient {
		return nil, "" // pod and instance are its own, even on a broker's host
	}

	names := m.listBrokerNames(alert)
	for _, name := range names {
		if id, ok := m.Brokers[name]; ok {
			return &id, ""
		}
	}

	if id, ok := m.lookUpBroker(alert, cluster); ok {
		return &id, ""
	}

	instance := First(alert.labels, m.Instance)
	for _, name := range names {
		if id, ok := m.readOrdinal(name, cluster); ok && name != instance {
			return &id, ""
		}
	}

	if id, ok := parseBrokerID(instance); ok {
		return &id, ""
	}

	hint = cmp.Or(brokerLabel, First(alert.labels, m.Volume), First(alert.labels, m.Pod), instance)
	if alert.measure.Has(alertrule.BrokerUp) && servesCluster.MatchString(alert.labels["job"]+" "+hint) {
		return nil, "" // the target that is down is no broker
	}

	return nil, hint
}

// servesCluster matches the jobs and pods of what runs beside the brokers.
var servesCluster = regexp.MustCompile(`(?i)(kafka|lag).?exporter|kminion|burrow|controller`)

// listBrokerNames returns what may name a broker, most exact first. Beside a volume, pod and
// instance are those of the kubelet.
func (m Mapping) listBrokerNames(alert parsedAlert) []string {
	if volume := First(alert.labels, m.Volume); volume != "" {
		return []string{volume}
	}

	var names []string
	for _, label := range slices.Concat(m.Broker, m.Pod, m.Instance) {
		if value := alert.labels[label]; value != "" {
			names = append(names, value)
		}
	}

	return names
}

// lookUpBroker compares the alert's names with those that the cluster's brokers were seen to have.
func (m Mapping) lookUpBroker(alert parsedAlert, cluster candidate) (int32, bool) {
	if volume := First(alert.labels, m.Volume); volume != "" {
		return cluster.findOnlyBroker(func(known string) bool {
			podName := dropPodSuffix(shortenHost(known))
			return containsWords(volume, podName)
		})
	}

	// Another pod on a broker's node is not that broker, unless it reports on the node.
	instance := First(alert.labels, m.Instance)
	instanceNamesBroker := First(alert.labels, m.Pod) == "" || alert.source == fromNode

	for _, name := range m.listBrokerNames(alert) {
		if m.brokerOf != nil {
			if id, ok := m.brokerOf(cluster.name, name); ok {
				return id, true
			}
		}

		hasSameName := func(known string) bool { return known == name }
		if id, ok := cluster.findOnlyBroker(hasSameName); ok {
			return id, true
		}

		hasSamePod := func(known string) bool { return dropPodSuffix(known) == dropPodSuffix(name) }
		if id, ok := cluster.findOnlyBroker(hasSamePod); ok {
			return id, true
		}

		if name == instance && !instanceNamesBroker {
			continue
		}

		hasSameHost := func(known string) bool { return isSameHost(known, name) }
		if id, ok := cluster.findOnlyBroker(hasSameHost); ok {
			return id, true
		}
	}

	return 0, false
}

// findOnlyBroker returns the broker that has a name which fits. ok is false unless there is exactly one.
func (c candidate) findOnlyBroker(fits func(name string) bool) (found int32, ok bool) {
	matches := 0
	for id, names := range c.Brokers {
		if slices.ContainsFunc(names, fits) {
			found = id
			matches++
		}
	}

	return found, matches == 1
}

// readOrdinal takes a broker's id out of a pod's or volume's name, which may go on after it (kafka-1-x7k2p). A number
// that the cluster has no broker for is a controller's id, or no id at all.
func (m Mapping) readOrdinal(name string, cluster candidate) (int32, bool) {
	name = strings.ReplaceAll(name, "/", "-") // a Juju unit, such as kafka/1

	// Try the whole name, and then drop one word after the other from its end.
	for end := len(name); end > 0; end = strings.LastIndexByte(name[:end], '-') {
		match := m.pod.FindStringSubmatch(name[:end])
		if len(match) != 2 {
			continue
		}

		id, isID := parseBrokerID(match[1])
		_, isKnown := cluster.Brokers[id]
		return id, isID && (isKnown || len(cluster.Brokers) == 0)
	}

	return 0, false
}

// podSuffix matches the random text that Kubernetes appends to a numbered name for each new pod. It has no vowels.
var podSuffix = regexp.MustCompile(`(-\d{1,4})(-[2-9bcdf]{6,10})?-[2-9b-df-hj-np-tv-xz]{5}$`)

func dropPodSuffix(name string) string { return podSuffix.ReplaceAllString(name, "$1") }

func parseBrokerID(text string) (int32, bool) {
	id, err := strconv.ParseInt(text, 10, 32)
	return int32(id), err == nil && id >= 0
}

// isSameHost compares two addresses. It ignores ports, and a domain that only one of them has.
func isSameHost(a, b string) bool {
	hostA := dropPort(a) + "."
	hostB := dropPort(b) + "."
	return strings.HasPrefix(hostA, hostB) || strings.HasPrefix(hostB, hostA)
}

func dropPort(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	return strings.ToLower(address)
}

// shortenHost returns an address without its port and domain. An IP address stays whole.
func shortenHost(address string) string {
	host := dropPort(address)
	if net.ParseIP(host) == nil {
		host, _, _ = strings.Cut(host, ".")
	}
	return host
}
