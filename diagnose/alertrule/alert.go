package alertrule

import (
	"cmp"
	"regexp"
	"strings"
)

// maxText bounds what is read of an expression or a name.
const maxText = 4000

// MeasureAlert returns what an alert measures: by the series of its expression, else by its labels,
// else by the words of its name. Any of the three may be empty. The expression is scanned,
// not parsed, so one that was cut short or is MetricsQL still counts.
func MeasureAlert(expression string, labels map[string]string, name string) Measure {
	name = name[:min(len(name), maxText)]
	all := scanSeries(expression[:min(len(expression), maxText)])
	m := cmp.Or(measureSeries(all, labels["error"]), measureLabels(labels), matchTerms(name))

	if m != Unknown && len(all) > 0 && brokerSeries.MatchString(all[0].name) {
		return m
	}

	// up, jvm_… and kube_… are the same for every program.
	program := ""
	if m == Unknown || m.Has(OfBroker|BrokerCount|Load) || len(all) == 0 {
		program = name + " " + labels["job"] + " " + labels["container"]
		for _, s := range all {
			program += " " + s.program
		}
	}

	if len(all) > 0 {
		program += " " + all[0].name
	}

	switch program = normalize(program); {
	case m != Certificate && (labels["connector"] != "" || connect.MatchString(unconnected.ReplaceAllString(program, ""))):
		if m == Lag || delay.MatchString(program) {
			return Connect | Lag
		}
		return Connect
	case m.Has(BrokerUp|BrokerCount|Restarts) && strings.Contains(program, "zookeeper"):
		return Controller
	case m == Unknown && (cmp.Or(labels["consumergroup"], labels["consumer_group"], labels["group_id"]) != "" || (len(all) > 0 && groupSeries.MatchString(all[0].name))):
		return OfGroup
	}

	return m
}

var (
	brokerSeries = regexp.MustCompile(`(?i)(^|:)kafka_(server|network|log|cluster|controller|coordinator)_`)
	groupSeries  = regexp.MustCompile(`(?i)(^|:)kafka_consumer_?(coordinator|fetch|group)`)
	connect      = regexp.MustCompile(`\b(connect|connectors?|kafkaconnect|mm2|debezium)\b|mirrormaker`)
	unconnected  = regexp.MustCompile(`(not|cant|to|zoo ?keeper|sync) connect\b|debezium kafka\b`)
	delay        = regexp.MustCompile(`\b(lag|age|latency)\b`)
)

func measureLabels(labels map[string]string) Measure {
	if labels["persistentvolumeclaim"] != "" || labels["mountpoint"] != "" {
		return DiskSpace
	}
	if code := labels["error"]; code != "" && labels["request"] != "" {
		return matchTerms("ErrorsPerSec " + code)
	}
	return matchTerms(labels["__name__"])
}

// auxiliary series mostly serve another: lag is an end offset less a committed one.
const auxiliary = Traffic | Silence | Inventory | Restarts | Balance | BrokerUp | BrokerCount

// measureSeries takes the first series that stands for itself, else the first that is known.
func measureSeries(all []series, errorCode string) Measure {
	first := Unknown
	for _, s := range all {
		m := matchTerms(s.name + " " + errorCode)
		switch {
		case m.Has(Traffic|Lag) && s.comparison == "<" && s.number == "0":
			m = Rewind
		case m == Traffic && (s.absent || s.comparison == "==" || strings.HasPrefix(s.comparison, "<")):
			m = Silence
		case m.Has(OfGroup):
		case s.absent:
			m = BrokerUp
		case s.counted && (strings.HasPrefix(s.comparison, "<") || (s.comparison == "!=" && s.number != "1")): // != 1 asks whether all agree
			m = BrokerCount
		}

		if m != Unknown && !m.Has(auxiliary) {
			return m
		}

		first = cmp.Or(first, m)
	}

	return first
}
