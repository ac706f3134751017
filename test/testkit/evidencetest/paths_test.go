package evidencetest

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestHasPath(t *testing.T) {
	yes := true
	e := diagnose.Evidence{
		Cluster: diagnose.Cluster{ShardedCache: &yes},
		Brokers: []diagnose.Broker{
			{ID: 3, Slots: diagnose.Setting{Value: "1000"}, Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalErrors70: {}}, Settings: map[string]diagnose.Setting{"num.replica.fetchers": {Value: "2"}}},
			{ID: 30},
		},
		Groups: []diagnose.Group{
			{ID: "orders", Lag: []diagnose.LagPoint{{Total: 7}}, History: diagnose.GroupHistory{Records: []diagnose.GroupRecord{{Generation: 4}}}},
			{ID: "odd].lag", Coordinator: 2},
		},
		Clients: []diagnose.Client{{ClientID: "c1", Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalPollMax: {}}}},
		Watcher: diagnose.Watcher{Losses: []diagnose.Loss{{Group: "orders"}}},
	}
	for _, path := range []string{
		"brokers[3]", "brokers[30]", "brokers[3].slots", "brokers[3].slots.value", "brokers[3].errors.fetch_session_id_not_found",
		"brokers[3].demand", "brokers[3].settings.num.replica.fetchers", "brokers[3].signals.errors.fetch_session_id_not_found",
		"groups[orders].lag", "groups[orders].lag[0].total", "groups[orders].history.records[0].generation", "groups[odd].lag].coordinator",
		"clients[c1].client.time_between_poll_max_ms", "watcher.losses[0]", "watcher.status", "cluster.sharded_cache", "cluster.status", "window_seconds",
	} {
		if !HasPath(e, path) {
			t.Errorf("%s is not found", path)
		}
	}
	for _, path := range []string{
		"", "brokers[4]", "brokers[x]", "brokers[3].evictions", "brokers[3]slots", "brokers[3].leading", "groups[none]", "groups[orders].lag[1]",
		"groups[orders].lag[-1]", "groups[orders].lag[x]", "clients[c2]", "watcher.losses[9]", "watcher.losses[0].group.x", "cluster.nothing", "target.broker", "..", "[0]",
	} {
		if HasPath(e, path) {
			t.Errorf("%s is found", path)
		}
	}
}
