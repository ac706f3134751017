package watch

import (
	"testing"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestUnhealthyGroupsThatShareALabelFailNoScrape(t *testing.T) {
	watcher := newIdleWatcher(t, Config{})
	watcher.brokers.basics = watchedBasics{asked: true, reachable: true}

	health := &diagnose.Health{State: diagnose.Unhealthy, Signs: []diagnose.Sign{{Kind: diagnose.SignStalled}}}
	for _, id := range []string{"orders\xfe", "orders\xff", "billing"} {
		watcher.groups.byID[id] = &watchedGroup{id: id, health: health}
	}

	registry := prometheus.NewRegistry()
	registry.MustRegister(newBasicsMetrics(watcher))

	series, err := testutil.GatherAndCount(registry, "kafka_oncall_group_unwell")
	if err != nil || series != 2 {
		t.Errorf("the scrape has %d series, want 2: %v", series, err)
	}
}
