package classpages

import (
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// preferred names the case that gives a class its card, where the ranking picks an untypical one.
var preferred = map[diagnose.Class]string{
	"lag-stable-group":    "live-writes-rose",
	"offset-out-of-range": "live-below-start",
	"poll-interval":       "loop-2-rejoining",
	"process-gone":        "killed-twice",
	"restart-burst":       "live-4.4.0",
	"rolling-deploy":      "live-4.4.0",
	"session-timeout":     "live-4.4.0",
	"slow-batch":          "live-hangs",
}

// crowded are so many consumers that they need more slots than some platforms allow.
var crowded = []diagnose.Fact{diagnose.FactCount("demand_consumers", 6200)}

// madeUp are example values for steps that no case of the corpus reaches, by "class: step id".
var madeUp = map[string][]diagnose.Fact{
	"cache-near-limit: ask-the-platform":  crowded,
	"cache-saturated: ask-the-platform":   crowded,
	"cache-thrash: ask-the-platform":      crowded,
	"cache-thrash: update-the-broker":     {diagnose.FactText("broker_version", "2.3.1")},
	"epoch-mismatch: look-at-the-version": {diagnose.FactText("client_id", "orders-1")},
	"leaking-client: update-the-client":   {diagnose.FactText("client_id", "orders-1")},
	"poll-interval-static: see-whether-it-helped": {
		diagnose.FactTime("deployed_at", time.Date(2026, time.December, 1, 2, 30, 0, 0, time.UTC)),
	},
	"poll-interval-static: dump-the-next-owner": {diagnose.FactText("next_owner", "payments-2"), diagnose.FactText("next_owner_host", "10.2.7.32")},
	"poll-interval-static: cap-the-batch": {
		{Name: "per_record_seconds", Unit: diagnose.UnitSeconds, Number: 0.05}, diagnose.FactText("per_record_by", "its commits while the group had a backlog"),
	},
	"removed-by-admin: bring-them-back":          {diagnose.FactCount("members", 1), diagnose.FactCount("baseline_members", 3)},
	"session-timeout: look-at-the-network":       {diagnose.FactSeconds("stall_seconds", time.Second)},
	"throttled-client: raise-it-where-it-is-set": {diagnose.FactText("holder", "user reporting")},
	"broker-overloaded: add-network-threads":     {diagnose.FactCount("threads", 3)},
	"kafka-unreachable: check-the-settings":      {diagnose.FactText("check", "set security.protocol to SSL or SASL_SSL, or use a plaintext port")},
	"rebalance-storm: finish-the-rollout":        {diagnose.FactText("what", "the assignor changed, to range at last")},
	"records-expiring: keep-more-of-them":        {{Name: "more", Unit: diagnose.UnitBytes, Number: 2e9}},
	"streams-not-ready: fewer-copies":            {diagnose.FactCount("copies", 3), diagnose.FactCount("brokers", 2)},
	"streams-not-ready: list-the-acls":           {diagnose.FactText("uncreated", "shop-totals-changelog")},
	"stuck-partition: resume-at-log-start":       {diagnose.FactCount("log_start", 500), diagnose.FactCount("to_read", 287)},
	"unexplained-alert: check-the-data-source":   {diagnose.FactText("grafana_rule", "Consumer lag")},
	"unexplained-alert: check-the-outlier":       {diagnose.FactText("outlier", "broker 2")},
	"unexplained-alert: open-the-graph":          {{Name: "graph", Unit: diagnose.UnitLink, Text: "https://prometheus.example.com/graph"}},
}
