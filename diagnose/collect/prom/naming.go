package prom

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Parts of MBean names that exporters treat specially.
const (
	socketMetrics  = "socket-server-metrics"
	requestsPerSec = "RequestsPerSec"
)

// signalBeans are the MBeans of all signals, the auxiliary ones included.
func signalBeans() map[diagnose.Signal]diagnose.MBean {
	out := map[diagnose.Signal]diagnose.MBean{
		auxPartitions: {Domain: "kafka.server", Type: "ReplicaManager", Name: "PartitionCount", Attribute: "Value"},
		auxController: {Domain: "kafka.controller", Type: "KafkaController", Name: "ActiveControllerCount", Attribute: "Value"},
		auxUnclean:    {Domain: "kafka.controller", Type: "ControllerStats", Name: "UncleanLeaderElectionsPerSec", Attribute: "Count"},
		auxRequests:   {Domain: "kafka.network", Type: "RequestMetrics", Name: requestsPerSec, Attribute: "Count", Request: "ApiVersions"},
	}

	for _, s := range diagnose.BrokerSignals() {
		out[s] = s.MBean()
	}

	return out
}

// A naming gives the selectors under which an exporter configuration serves an MBean, best
// first; none if it drops it.
type naming func(diagnose.MBean) []string

// mapSignals derives the selectors of all signals, and the witness.
func (d *dialect) mapSignals(selectors naming) {
	d.signals = map[diagnose.Signal][]string{}
	d.naming = selectors
	for s, b := range signalBeans() {
		if found := selectors(b); len(found) > 0 {
			d.signals[s] = found
		}
	}

	// The exporter's own collector, whatever its rules are.
	d.signals[diagnose.SignalBrokerGC] = []string{"jvm_gc_collection_seconds_sum"}

	// Newer brokers have a meter that leaves out the handlers of a controller in the same process.
	own := diagnose.SignalHandlerIdle.MBean()
	own.Name = "Broker" + own.Name
	d.signals[diagnose.SignalHandlerIdle] = append(selectors(own), d.signals[diagnose.SignalHandlerIdle]...)

	// The requests that every client starts with. A fresh broker that no client has called
	// shows the controller's registrations instead (measured).
	witness := diagnose.SignalErrorsAny.MBean()
	witness.Request = "(ApiVersions|Fetch|BrokerRegistration|ControllerRegistration|Metadata)"
	witness.Error = "NONE"

	if found := selectors(witness); len(found) > 0 {
		d.witness = found[0]
	}
}

// nameWithoutRules is the JMX exporter's default: a name for each type and attribute, keys as labels.
func nameWithoutRules(b diagnose.MBean) []string {
	name := joinName(b.Domain, b.Type, b.Attribute)
	switch {
	case b.Type == socketMetrics:
		// Agents from 1.0 on take _total away from what is no counter to them.
		return []string{strings.TrimSuffix(name, "_total"), name}
	case b.Name == "":
		return []string{name}
	}

	return plainLabels.matchKeys(b, with(name, is("name", b.Name)))
}

// nameInLowerCase is what most rule files do. They differ in what becomes of a meter's PerSec,
// and in the names of socket counters, where %s is the attribute without -total. The suffixes
// that change between agent versions do not touch the other names.
func nameInLowerCase(perSec string, sockets ...string) naming {
	return func(b diagnose.MBean) (out []string) {
		name := strings.ToLower(joinName(b.Domain, b.Type, b.Name))
		switch {
		case b.Type == socketMetrics:
			for _, format := range sockets {
				out = append(out, fmt.Sprintf(format, joinName(strings.TrimSuffix(b.Attribute, "-total"))))
			}
		case b == diagnose.SignalProcessStart.MBean():
			out = []string{"process_start_time_seconds"}
		case b.Attribute == "Value":
			out = []string{name}
		case b.Attribute == "Count" && strings.HasSuffix(name, "persec"):
			out = []string{strings.TrimSuffix(name, "persec") + perSec}
		case b.Attribute == "Count" && perSec == "_total":
			out = []string{name + "_count_total", name + "_count"}
		case b.Attribute == "Count":
			out = []string{name + strings.TrimPrefix(perSec, "persec")}
		default:
			out = matchQuantile(b, name)
		}

		return plainLabels.matchKeys(b, out...)
	}
}

// nameAsBitnami follows the rules of Bitnami's chart, which keep only Value and Count.
// The rest is there if the rules that check prints were added.
func nameAsBitnami(b diagnose.MBean) []string {
	kind := b.Type
	switch {
	case b.Domain == "java.lang":
		return []string{strings.ToLower(joinName(b.Domain, b.Type, b.Attribute))}
	case b.Attribute != "Value" && b.Attribute != "Count":
		return nameInLowerCase("_total", "kafka_server_socket_server_metrics_%s_total")(b)
	case b.Domain == "kafka.server" && b.Type != topicMetrics: // read by topic
		kind += "_total"
	}

	return labelled{request: "request", fused: true}.matchKeys(b, strings.ToLower(joinName(b.Domain, kind, b.Name, b.Attribute)))
}

var underscores = strings.NewReplacer(".", "_", "-", "_")

func joinName(parts ...string) string { return underscores.Replace(strings.Join(parts, "_")) }

// matchQuantile finds a percentile by the label quantile, which is 0.50 or 0.5; none for other attributes.
func matchQuantile(b diagnose.MBean, name string) []string {
	digits, ok := strings.CutSuffix(b.Attribute, "thPercentile")
	if !ok {
		return nil
	}
	return slices.Compact([]string{with(name, is("quantile", "0."+digits)), with(name, is("quantile", "0."+strings.TrimRight(digits, "0")))})
}

var plainLabels = labelled{request: "request", err: "error"}

// matchKeys narrows series to the MBean's request and error.
func (l labelled) matchKeys(b diagnose.MBean, series ...string) []string {
	switch {
	case b.Request == "":
		return series
	case l.fused && b.Error != "":
		return each(series, is(l.request, b.Request+fusedError+b.Error))
	case l.fused && b.Name == requestsPerSec:
		return each(series, fmt.Sprintf("%s=~%q", l.request, b.Request+fusedVersion+".*"))
	case b.Error != "":
		return each(series, is(l.request, b.Request)+","+is(l.err, b.Error))
	}

	return each(series, is(l.request, b.Request))
}

// is matches a label with a name, or with a pattern in brackets.
func is(label, names string) string {
	if strings.Contains(names, "(") {
		return fmt.Sprintf("%s=~%q", label, names)
	}
	return fmt.Sprintf("%s=%q", label, names)
}

// with adds a matcher to a series that may have one already.
func with(series, matchers string) string {
	if head, ok := strings.CutSuffix(series, "}"); ok {
		return head + "," + matchers + "}"
	}
	return series + "{" + matchers + "}"
}

func each(series []string, matchers string) []string {
	var out []string
	for _, s := range series {
		out = append(out, with(s, matchers))
	}
	return out
}
