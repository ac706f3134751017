package incident

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestStopWhileBrokersServedFollowsNoOutage(t *testing.T) {
	stop := func(now diagnose.Class, served bool) *verdictScene {
		return groupVerdict("", now).outage(m).with(func(c *verdictScene) { c.x.Sign.Since, c.x.Sign.BrokersServed = at(-2*m), served })
	}
	checkVerdictRows(t, func(c *verdictScene) any { return c.followsOutage(c.x) }, []verdictRow{
		{"they may have been out", stop(diagnose.SlowBatch, false), true},
		{"they served", stop(diagnose.SlowBatch, true), false},
		{"its diagnosis blames them now", stop(diagnose.BrokerDown, true), true},
	})
}
