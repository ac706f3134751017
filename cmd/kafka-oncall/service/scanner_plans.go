package service

import (
	"slices"
	"strconv"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/kafka-oncall/kafka-oncall/bot/watcher"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// Planned work must not page, so the series on which the shipped rules fire leave it out.

func newPlannedOutageDesc(cluster string) *prometheus.Desc {
	return prometheus.NewDesc("kafka_oncall_planned_outage",
		"1 while planned work covers the cluster's leaderless partitions and rejected writes. Absent otherwise.", nil, prometheus.Labels{"cluster": cluster})
}

// isPlanned reports whether a plan of the cluster lasts, and fits.
func (l *scanner) isPlanned(fits func(ledger.Plan) bool) bool {
	all := l.plans.Load()
	now := l.now()
	return all != nil && slices.ContainsFunc(*all, func(p ledger.Plan) bool { return p.Cluster == l.cluster && p.Until.After(now) && fits(p) })
}

func (l *scanner) isGroupPlanned(t watcher.Trouble) bool {
	return l.isPlanned(func(p ledger.Plan) bool {
		return p.CoversGroup(t.Subject.Name) && (p.CoversLoss || !ledger.IsLoss(t.Class, t.Sign.Kind))
	})
}

func (l *scanner) isBrokerPlanned(name string) bool {
	id, err := strconv.ParseInt(name, 10, 32)
	return err == nil && l.isPlanned(func(p ledger.Plan) bool { return p.CoversBrokers(int32(id)) })
}

// isOutagePlanned reports whether a plan covers losses, and every broker that is offline.
func (l *scanner) isOutagePlanned(troubles []watcher.Trouble) bool {
	var offline []int32
	for _, t := range troubles {
		offline = append(offline, t.Traits.Offline...)
	}
	return l.isPlanned(func(p ledger.Plan) bool { return p.CoversLoss && p.CoversBrokers(offline...) })
}
