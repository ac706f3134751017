package alertmanager

import (
	"cmp"
	"net"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/measure"
)

// findBroker returns the id of the broker that an alert names, or else its name for it.
func (m Mapping) findBroker(a parsedAlert, c candidate) (id *int32, hint string) {
	if a.source == fromController {
		return nil, "" // it reports on the whole cluster
	}

	named := First(a.labels, m.Broker)
	if id, ok := brokerID(named); ok {
		return &id, ""
	}

	if a.source == fromExporter || a.source == fromClient {
		return nil, "" // pod and instance are its own, even on a broker's host
	}

	names := m.listBrokerNames(a)
	for _, name := range names {
		if id, ok := m.Brokers[name]; ok {
			return &id, ""
		}
	}

	if id, ok := m.lookUpBroker(a, c); ok {
		return &id, ""
	}

	instance := First(a.labels, m.Instance)
	volume := First(a.labels, m.Volume)
	for _, name := range names {
		if id, ok := m.readOrdinal(name, c); ok && name != instance {
			return &id, ""
		}
	}

	if id, ok := brokerID(instance); ok {
		return &id, ""
	}

	hint = cmp.Or(named, volume, First(a.labels, m.Pod), instance)
	if a.measure.Has(measure.BrokerUp) && servesCluster.MatchString(a.labels["job"]+" "+hint) {
		return nil, ""
	}

	return nil, hint
}

// servesCluster matches the jobs and pods of what runs beside the brokers.
var servesCluster = regexp.MustCompile(`(?i)(kafka|lag).?exporter|kminion|burrow|controller`)

// listBrokerNames returns what may name a broker, most exact first. Beside a volume, pod and
// instance are those of the kubelet.
func (m Mapping) listBrokerNames(a parsedAlert) []string {
	if volume := First(a.labels, m.Volume); volume != "" {
		return []string{volume}
	}

	var out []string
	for _, label := range slices.Concat(m.Broker, m.Pod, m.Instance) {
		if value := a.labels[label]; value != "" {
			out = append(out, value)
		}
	}

	return out
}

// lookUpBroker compares the alert's names with those that the cluster's brokers were seen to have.
func (m Mapping) lookUpBroker(a parsedAlert, c candidate) (int32, bool) {
	if volume := First(a.labels, m.Volume); volume != "" {
		return c.findOnlyBroker(func(known string) bool { return containsWords(volume, dropPodSuffix(shortenHost(known))) })
	}

	// Another pod on a broker's node is not that broker, unless it reports on the node.
	byHost := First(a.labels, m.Pod) == "" || a.source == fromNode
	for _, name := range m.listBrokerNames(a) {
		if m.brokerOf != nil {
			if id, ok := m.brokerOf(c.name, name); ok {
				return id, true
			}
		}

		if id, ok := c.findOnlyBroker(func(known string) bool { return known == name }); ok {
			return id, true
		}
		if id, ok := c.findOnlyBroker(func(known string) bool { return dropPodSuffix(known) == dropPodSuffix(name) }); ok {
			return id, true
		}

		if byHost || name != First(a.labels, m.Instance) {
			if id, ok := c.findOnlyBroker(func(known string) bool { return isSameHost(known, name) }); ok {
				return id, true
			}
		}
	}

	return 0, false
}

func (c candidate) findOnlyBroker(fits func(name string) bool) (found int32, ok bool) {
	n := 0
	for id, names := range c.Brokers {
		if slices.ContainsFunc(names, fits) {
			found = id
			n = n + 1
		}
	}

	return found, n == 1
}

// readOrdinal takes the id out of a pod's or volume's name, which may go on after it
// (kafka-1-x7k2p). An id that the cluster doesn't have is a controller's, or no id.
func (m Mapping) readOrdinal(name string, c candidate) (int32, bool) {
	name = strings.ReplaceAll(name, "/", "-") // a Juju unit
	for end := len(name); end > 0; end = strings.LastIndexByte(name[:end], '-') {
		if sub := m.pod.FindStringSubmatch(name[:end]); len(sub) == 2 {
			id, ok := brokerID(sub[1])
			_, known := c.Brokers[id]
			return id, ok && (known || len(c.Brokers) == 0)
		}
	}

	return 0, false
}

// podSuffix is what Kubernetes appends to a numbered name, anew for each pod. It has no vowels.
var podSuffix = regexp.MustCompile(`(-\d{1,4})(-[2-9bcdf]{6,10})?-[2-9b-df-hj-np-tv-xz]{5}$`)

func dropPodSuffix(name string) string { return podSuffix.ReplaceAllString(name, "$1") }

func brokerID(s string) (int32, bool) {
	n, err := strconv.ParseInt(s, 10, 32)
	return int32(n), err == nil && n >= 0
}

// isSameHost ignores ports, and a domain that only one side has.
func isSameHost(a, b string) bool {
	a, b = dropPort(a)+".", dropPort(b)+"."
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

func dropPort(address string) string {
	if host, _, err := net.SplitHostPort(address); err == nil {
		address = host
	}
	return strings.ToLower(address)
}

func shortenHost(address string) string {
	host := dropPort(address)
	if net.ParseIP(host) == nil {
		host, _, _ = strings.Cut(host, ".")
	}
	return host
}
