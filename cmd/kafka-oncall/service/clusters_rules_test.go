package service

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

func TestSetRulesHoldsForOpenTrouble(t *testing.T) {
	inOffice(t, func(t *testing.T, o *office) {
		clusters := o.service.clusters
		step := func(rule watch.GroupPolicy, wait time.Duration, want ...string) {
			t.Helper()
			clusters.SetRules([]config.Cluster{{Name: "unknown"}, {Name: "prod", Groups: watch.GroupPolicies{rule}}})
			time.Sleep(wait)
			if got := o.listPaged(); !slices.Equal(got, want) {
				t.Errorf("%s after %+v, %q are in trouble, want %q", wait, rule, got, want)
			}
		}
		o.orders.Leave(2)
		o.billing.Leave(2)
		time.Sleep(10 * time.Minute)
		step(watch.GroupPolicy{Match: "orders", MaxLag: time.Minute}, 0, "billing", "orders")
		step(watch.GroupPolicy{Match: "ord*", Ignore: true}, 0, "billing")
		step(watch.GroupPolicy{Match: "ord*", Ignore: true}, 2*time.Minute, "billing")
		step(watch.GroupPolicy{Match: "other", Ignore: true}, 90*time.Second, "billing", "orders")
		step(watch.GroupPolicy{Match: "orders", MaxLag: 2 * time.Hour}, 10*time.Second, "billing")

		e, err := clusters.Collect(t.Context(), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		check(t, err)
		if g := e.Groups[0]; g.MaxLagSeconds != 7200 || len(g.Lag) < 10 {
			t.Errorf("a diagnosis has max_lag %d s and %d samples", g.MaxLagSeconds, len(g.Lag))
		}
		clusters.SetRules([]config.Cluster{{Name: "prod", Topics: watch.TopicPolicies{{Match: "inv*", Ignore: true}}}})
		if !clusters.IsTopicConfigured("prod", "invoices") || clusters.IsConfigured("prod", "orders") {
			t.Error("the rules were not replaced")
		}
	})
}
