package main

import (
	"net"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/demo"
)

func TestDemoSaysThatListenIsTaken(t *testing.T) {
	taken, err := net.Listen("tcp", demo.AnyPort)
	if err != nil {
		t.Fatal(err)
	}
	defer taken.Close()
	addr := taken.Addr().String()
	if r := cli(t, nil, nil, "demo", "--scenario", "slow-batch", "--once", "--listen", addr); r.code != exitFailed || !strings.Contains(r.stderr, addr) {
		t.Errorf("%+v", r)
	}
}
