package routing

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

// A route goes by the cluster that gets diagnosed, whatever other label says
// another name.
func TestRouteFollowsTheDiagnosedCluster(t *testing.T) {
	c := Config{Channel: "#all", Labels: alertmanager.DefaultMapping()}
	c.Routes = []Route{{Match: map[string]string{"cluster": "test"}, Channel: "#test"}, {Match: map[string]string{"group": "pay"}, Channel: "#pay"}}
	for _, x := range []struct {
		cluster string
		labels  map[string]string
		want    string
	}{
		{"test", map[string]string{"kafka_cluster": "test", "cluster": "k8s-prod"}, "#test"},
		{"prod", map[string]string{"kafka_cluster": "prod", "cluster": "test"}, "#all"},
		{"prod", map[string]string{"consumergroup": "pay"}, "#pay"},
		{"prod", map[string]string{"consumergroup": "orders", "group": "pay"}, "#all"},
	} {
		if got := c.ChannelFor(x.cluster, incident.Alert{Labels: x.labels}); got != x.want {
			t.Errorf("%s %v: %s, want %s", x.cluster, x.labels, got, x.want)
		}
	}
}
