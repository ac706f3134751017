package rules

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestOnlyQuotasThatHoldForAGroupAreCited(t *testing.T) {
	g := diagnose.Group{ID: "g"}
	for _, q := range [][2]string{{"", "app"}, {"", "other"}, {"", "*"}, {"*", ""}, {"alice", ""}} {
		g.Progress.Quotas = append(g.Progress.Quotas, diagnose.ClientQuota{User: q[0], ClientID: q[1], Key: "consumer_byte_rate", Value: 10})
	}
	var holders []string
	for _, c := range citeQuotas(&g, []string{"app"}) {
		holders = append(holders, strings.TrimSuffix(c.Value, " has the quota `consumer_byte_rate=10`"))
	}
	if got := strings.Join(holders, ", "); got != "client id app, the default client id, the default user" {
		t.Error(got)
	}
}
