package service

import "github.com/prometheus/client_golang/prometheus"

// The watcher's samples have series of their own. These faults show in none of them, or only after a longer wait.

const (
	brokerTroubleSeries = "kafka_oncall_broker_trouble"
	brokerTroubleHelp   = "1 once a diagnosed fault of a broker counts: unresponsive, restarts or offline-partitions."
)

// brokerSign is the label by which the shipped rules tell faults apart.
type brokerSign string

const (
	signUnresponsive      brokerSign = "unresponsive"
	signRestarts          brokerSign = "restarts"
	signOfflinePartitions brokerSign = "offline-partitions"
)

func newBrokerTroubleDesc(cluster string) *prometheus.Desc {
	return prometheus.NewDesc(brokerTroubleSeries, brokerTroubleHelp, []string{"broker", "sign"}, prometheus.Labels{"cluster": cluster})
}

// pickSign returns "" for a fault without a series.
func (f brokerFault) pickSign() brokerSign {
	switch {
	case f.grade == gradeRestartLoop:
		return signRestarts
	case f.grade == gradeNoFailover:
		return signOfflinePartitions
	case f.grade == gradeUrgent && f.isSilentBroker():
		return signUnresponsive
	}

	return ""
}

func (l *scanner) collectBrokerTrouble(ch chan<- prometheus.Metric) {
	type series struct {
		broker string
		sign   brokerSign
	}

	all := map[series]bool{}
	l.mu.Lock()
	for fault, h := range l.faults.byFault {
		if sign := fault.pickSign(); sign != "" && h.open && !h.found.IsZero() {
			all[series{fault.subject.Name, sign}] = true
		}
	}

	l.mu.Unlock()
	for s := range all {
		if s.sign != signOfflinePartitions && l.isBrokerPlanned(s.broker) {
			continue
		}
		ch <- prometheus.MustNewConstMetric(l.brokerDesc, prometheus.GaugeValue, 1, s.broker, string(s.sign))
	}
}
