package logs_test

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestEveryEvictedMemberCounts(t *testing.T) {
	const (
		by      = "INFO [GroupCoordinator 1]: Group mail removed "
		late    = by + "dynamic members who haven't joined: "
		both    = "lost 2 consumers"
		kafkaGo = "app@h (github.com/segmentio/kafka-go)-"
	)
	checkSpellings(t, []spelling{
		{"Scala", stamped(0, late+"HashSet(m-1-0c3d, m-3-11ff) (kafka.coordinator.group.GroupCoordinator)"), diagnose.RebalanceTimeout, both, "a consumer"},
		{"Java", stamped(0, late+"[m-1-0c3d, m-3-11ff, m-4-2b2b, m-5-9e01]"), diagnose.RebalanceTimeout, "lost 4 consumers", ""},
		{"no sync", stamped(0, by+"members who haven't sent their sync requests: [m-1-0c3d, m-3-11ff]"), diagnose.JoinSyncRace, both, ""},
		{"kafka-go", stamped(0, late+"Set("+kafkaGo+"4be0, "+kafkaGo+"77aa)"), diagnose.RebalanceTimeout, both, ""},
		{"cut off", stamped(0, late+"[m-1-0c3d, m-3-11ff, m-"), diagnose.RebalanceTimeout, both, ""},
		{"one", stamped(0, late+"[m-1-0c3d], thread-1, pod-2]"), diagnose.RebalanceTimeout, "lost a consumer", "the first"},
	})
	d, _ := classify(t, stamped(0, late+"[m-1-0c3d, m-3-11ff]"))
	if m := d.Primary().Members; len(m) != 2 || m[1].Consumer != "m-3-11ff" || m[1].State != "dropped out" {
		t.Errorf("members: %+v", m)
	}
}
