package watch

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestWatcherServesSlotsAndDemand(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(4, "t"), kfake.BrokerConfigs(map[string]string{diagnose.SettingCacheSlots: "2000"}))
		f.Member("orders", "t")
		f.Member("without-sessions", "t", kgo.ClientID("rdkafka"))
		leaver := f.Member("billing", "t")

		for _, group := range []string{"orders", "without-sessions", "billing"} {
			f.WaitStable(group, 1)
		}

		registry := prometheus.NewRegistry()
		w := f.watch(Config{Registerer: registry})
		runChangeLog(t, w)

		// The last round before each scrape describes no group.
		time.Sleep(2*time.Minute + 35*time.Second)
		if got := readGauge(t, registry, "kafka_oncall_fetch_session_slots"); got != 2000 {
			t.Errorf("%v slots, want 2000", got)
		}
		if got := readGauge(t, registry, "kafka_oncall_fetch_session_demand"); got != 2 {
			t.Errorf("a demand of %v, want 2", got)
		}

		leaver.Close()
		time.Sleep(time.Minute)
		if got := readGauge(t, registry, "kafka_oncall_fetch_session_demand"); got != 1 {
			t.Errorf("a demand of %v after a member left, want 1", got)
		}
	})
}

func TestSlotsAreKnownOnlyFromARecentReading(t *testing.T) {
	caches := newWatchedCaches()
	at := time.Unix(100000, 0)
	note := func(broker int32, value *string) {
		caches.noteSettings(broker, []kmsg.DescribeConfigsResponseResourceConfig{{Name: diagnose.SettingCacheSlots, Value: value}}, at)
	}

	note(1, new("1000"))
	note(1, new("10000"))
	note(2, nil)

	if slots, known := caches.findSlots(1, at.Add(time.Minute)); !known || slots != 10000 {
		t.Errorf("%d slots, known %v; want the newer reading", slots, known)
	}
	if _, known := caches.findSlots(1, at.Add(time.Hour)); known {
		t.Error("a reading holds for an hour")
	}
	if _, known := caches.findSlots(2, at); known {
		t.Error("a hidden value counts as read")
	}
}
