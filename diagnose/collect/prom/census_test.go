package prom

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestARestartedPodsConnectionsCountOnce(t *testing.T) {
	java := func(connections int) *connected {
		clients := newConnected()
		clients.counts[[2]string{diagnose.JavaSoftware, "3.7.2"}] = connections
		clients.counted["PLAIN"] = true

		return clients
	}

	read := census{
		reading:  diagnose.Reading{Status: diagnose.StatusOK},
		exported: true,
		byTarget: map[string]*connected{"new address": java(600)},
		most:     map[string]*connected{"old address": java(700), "new address": java(650)},
	}

	got := read.of([]*target{{key: "old address"}, {key: "new address"}}, dialect{})
	if got.total != 600 || got.peak != 700 {
		t.Errorf("%d connections and at most %d, want 600 and 700", got.total, got.peak)
	}
}
