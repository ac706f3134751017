package probe

import (
	"slices"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/cluster"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/sweep"
)

func TestGroupsOfOnePartitionAreDatedInTurn(t *testing.T) {
	now, orders := time.Unix(1_800_000_000, 0), diagnose.TopicPartition{Topic: "orders"}
	var open []*WaitingRecord
	for group, offset := range map[string]int64{"healthy": 690, "stuck": 106, "hung": 191} {
		open = append(open, &WaitingRecord{GroupPartition: sweep.GroupPartition{Group: group, TopicPartition: orders}, offset: offset, from: cluster.Mark{Offset: 0, At: now.Add(-10 * time.Minute)}, to: cluster.Mark{Offset: 700, At: now}})
	}
	var asked []int64
	for u := pickUnread(open, now)[orders]; u != nil; u = pickUnread(open, now)[orders] {
		asked = append(asked, u.offset)
		u.rounds++
	}
	if want := []int64{106, 106, 191, 191, 690, 690}; !slices.Equal(asked, want) {
		t.Errorf("asked for offsets %v, want %v", asked, want)
	}
}

func TestARecordIsDatedInFewRoundsAndInABurstToo(t *testing.T) {
	start := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)
	now, written := start.Add(450*time.Second), start.Add(56*time.Second)
	for burst, most := range map[int64]int{0: datingRounds, 400: datingRounds + burstRounds} {
		// A record comes every 4 s, and the burst with the one at offset 14.
		firstAfter := func(at time.Time) cluster.Mark {
			n := int64((at.Sub(start) + 4*time.Second - 1) / (4 * time.Second))
			m := cluster.Mark{Offset: n, At: start.Add(time.Duration(n) * 4 * time.Second)}
			if m.At.After(written) {
				m.Offset += burst
			}
			return m
		}
		u := &WaitingRecord{offset: 14, from: firstAfter(start), to: firstAfter(now.Add(-130 * time.Second))}
		for ; u.wantsRound(now); u.rounds++ {
			at := u.guess(now, u.rounds%2 == 0)
			u.learn(firstAfter(at), at)
		}
		if late := u.to.At.Sub(written); late < 0 || late > time.Minute || u.rounds > most {
			t.Errorf("with a burst of %d it is dated %v late, after %d rounds", burst, late, u.rounds)
		}
	}
}
