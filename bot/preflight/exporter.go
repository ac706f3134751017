package preflight

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// needed are the signals that whole classes stand on, with what is not seen without them.
var needed = map[diagnose.Signal]string{
	diagnose.SignalProcessStart: "restarts of brokers",
	diagnose.SignalErrorsAny:    "errors that clients get",
	diagnose.SignalSessions:     "how full the fetch session cache is",
	diagnose.SignalEvictions:    "evictions from the fetch session cache",
	diagnose.SignalLeaders:      "each broker's leader count",
}

// missingSignal is a signal that the exporter of at least one broker leaves out.
type missingSignal struct {
	signal diagnose.Signal
	hint   string
}

// reportMissingSignals reports all that the exporter's configuration drops in one result, with the lines to add.
func (f *findings) reportMissingSignals(e diagnose.Evidence) {
	missing := listMissingSignals(e)

	var names, unseen []string
	for _, m := range missing {
		if isOptional(m.signal) {
			continue
		}

		bean := m.signal.MBean()
		names = appendOnce(names, cmp.Or(bean.Name, bean.Attribute))
		if what, ok := needed[m.signal]; ok {
			unseen = append(unseen, what)
		}
	}

	if len(names) == 0 {
		return
	}

	state := Warning
	what := "The exporter leaves out " + say.List(names)
	if len(unseen) > 0 {
		state = Fault
		what += ", so I can't see " + say.List(unseen)
	}

	fix, lines := adviseOnExporter(e.Metrics.Dialect, missing)
	f.add(state, what, fix, lines...)
}

// adviseOnExporter returns what to do about the signals, and the lines to paste.
func adviseOnExporter(dialect string, missing []missingSignal) (fix string, lines []string) {
	var beans []diagnose.MBean
	var advice []string
	for _, m := range missing {
		// The percentiles stand in for the mean, so it needs no advice of its own.
		needsAdvice := !isOptional(m.signal) && m.signal != diagnose.SignalFetchBytesMean

		if bean := m.signal.MBean(); kafkaconfig.CanRestoreMBean(dialect, bean) {
			beans = append(beans, bean)
		} else if needsAdvice {
			advice = appendOnce(advice, m.hint)
		}
	}

	addition := kafkaconfig.RestoreMBeans(dialect, beans)
	if len(addition.Lines) > 0 {
		advice = append(advice, addition.Instruction)
	}

	return strings.Join(advice, " "), addition.Lines
}

func listMissingSignals(e diagnose.Evidence) []missingSignal {
	var missing []missingSignal
	for _, s := range diagnose.BrokerSignals() {
		lacks := func(b diagnose.Broker) bool {
			return b.Identity.Usable() && b.Signals[s].Status == diagnose.StatusNotExported && !isReplaced(b, s)
		}

		if i := slices.IndexFunc(e.Brokers, lacks); i >= 0 {
			missing = append(missing, missingSignal{signal: s, hint: e.Brokers[i].Signals[s].Hint})
		}
	}

	return missing
}

// isOptional says that a signal's absence is worth no warning. Many clusters have no logins, and a client's
// log tells the same. The others only refine why a broker is slow, and its card says what is missing.
func isOptional(s diagnose.Signal) bool {
	isProduceTime := s.MBean().Request == "Produce" && !s.MBean().Lazy()
	return s == diagnose.SignalFailedLogins || s == diagnose.SignalBrokerGC || isProduceTime
}

// isReplaced says that another signal tells the same.
func isReplaced(b diagnose.Broker, s diagnose.Signal) bool {
	sizes := []diagnose.Signal{diagnose.SignalFetchBytesMean, diagnose.SignalFetchBytesP50, diagnose.SignalFetchBytesP99}
	isUsable := func(other diagnose.Signal) bool { return b.Signals[other].Usable() }
	return slices.Contains(sizes, s) && slices.ContainsFunc(sizes, isUsable)
}

func appendOnce(list []string, text string) []string {
	if slices.Contains(list, text) {
		return list
	}
	return append(list, text)
}
