package groups

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// stormOf is a group with the given memberships, one a minute, each written as
// "a=0,1 b=2": the partitions of topic t; "a=u0" is one of topic u.
func stormOf(assignor string, memberships ...string) *groupHistory {
	e := diagnose.Evidence{At: synthetic.T0, WindowSeconds: 900, GroupsReading: synthetic.Ok("kafka")}
	g := diagnose.Group{ID: "orders", Reading: synthetic.Ok("kafka"), History: diagnose.GroupHistory{Reading: synthetic.Ok("kafka"), Baseline: true}}
	for i, m := range memberships {
		r := diagnose.GroupRecord{At: synthetic.Ago(time.Duration(len(memberships)-i) * time.Minute), Generation: int32(i + 5), Assignor: assignor}
		for _, f := range strings.Fields(m) {
			id, held, _ := strings.Cut(f, "=")
			rm := diagnose.RecordMember{ID: id}
			for _, p := range strings.Split(held, ",") {
				if p == "" {
					continue
				}
				topic, n := "t", strings.TrimPrefix(p, "u")
				if n != p {
					topic = "u"
				}
				rm.Partitions = append(rm.Partitions, diagnose.TopicPartition{Topic: topic, Partition: int32(n[0] - '0')})
			}
			r.Members = append(r.Members, rm)
		}
		g.History.Records = append(g.History.Records, r)
	}
	e.Groups = []diagnose.Group{g}
	return historyOf(e)
}

func TestWhatAStormIsAbout(t *testing.T) {
	for name, c := range map[string]struct {
		assignor    string
		memberships []string
		kind, words string
		joined      int
	}{
		"one join, then the topic grows": {"range", []string{"a=0,1", "a=0 b=1", "a=0,1 b=2", "a=0,1 b=2,3", "a=0,1,2 b=3,4"},
			"metadata", "the number of assigned partitions of t changed", 1},
		"the topic grows once, then members join": {"range", []string{"a=0,1", "a=0,1,2", "a=0,1 b=2", "a=0 b=1 c=2", "a=0 b=1 c=2 d="},
			"scaling", "3 members joined", 3},
		"members join and hold what others gave up a rebalance later": {"cooperative-sticky", []string{"a=0,1,2", "a=0,1 b=", "a=0,1 b=2", "a=0 b=2 c=", "a=0 b=2 c=1"},
			"scaling", "2 members joined", 2},
		"a topic of one partition moves": {"cooperative-sticky", []string{"a=0,1,u0", "a=0,1 b=", "a=0,1 b=u0", "a=0 b=u0 c="},
			"scaling", "2 members joined", 2},
		"the only change is one of five": {"range", []string{"a=0,1", "a=0 b=1", "a=0 b=1", "a=0 b=1", "a=0 b=1", "a=0 b=1"},
			"unknown", "the members, topics and partitions stayed the same", 1},
		"a topic comes and goes": {"range", []string{"a=0", "a=0,u0", "a=0", "a=0,u0"},
			"metadata", "the number of assigned partitions of u changed", 0},
		"a topic leaves": {"range", []string{"a=0,u0", "a=0", "a=0,u0", "a=0"},
			"metadata", "the number of assigned partitions of u changed", 0},
	} {
		ch := stormOf(c.assignor, c.memberships...).findChanges()
		if ch.kind != c.kind || !strings.HasPrefix(ch.words, c.words) || ch.joined != c.joined {
			t.Errorf("%s: %s, %q, %d joined; want %s, %q, %d", name, ch.kind, ch.words, ch.joined, c.kind, c.words, c.joined)
		}
	}
}
