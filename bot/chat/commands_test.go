package chat

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// A channel means a cluster.
func TestClusters(t *testing.T) {
	s := &Chat{Env: env.Env{Settings: &routing.CurrentSettings{}}}
	s.Settings.Store(&routing.Settings{Config: routing.Config{Clusters: []routing.Cluster{{Name: "a", Channels: []string{"C1"}}, {Name: "b"}}}})
	for _, c := range []struct{ named, channel, want, problem string }{
		{"", "C1", "a", ""},
		{"", "C2", "b", ""}, // the only one that it may ask about
		{"b", "C1", "b", ""},
		{"a", "C2", "", "own channel only"},
		{"x", "C1", "", "I do not know"},
	} {
		got, problem := s.clusterFor(c.named, c.channel)
		if got != c.want || (problem == "") != (c.problem == "") || !strings.Contains(problem, c.problem) {
			t.Errorf("%+v: got %q, %q", c, got, problem)
		}
	}
}
