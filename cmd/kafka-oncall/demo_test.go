package main

import (
	"net"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/playback"
)

func TestEachScenarioHasItsRecording(t *testing.T) {
	for _, p := range plays() {
		r, err := playback.Load(p.name)
		if err != nil {
			t.Fatal(err)
		}
		if got := rules.Classify(r.Looks[0], diagnose.DefaultLimits()).Primary().Class; got != p.expect {
			t.Errorf("%s is judged %s", p.name, got)
		}
	}
}

func TestDemoSaysThatListenIsTaken(t *testing.T) {
	taken, err := net.Listen("tcp", anyPort)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	addr := taken.Addr().String()
	if r := cli(t, nil, nil, "demo", "--scenario", "slow-batch", "--once", "--listen", addr); r.code != exitFailed || !strings.Contains(r.stderr, addr) {
		t.Errorf("%+v", r)
	}
}
