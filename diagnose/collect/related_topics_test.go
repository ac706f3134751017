package collect

import (
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kfake"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestTopicsThatAreNamedAfterAGroupsOwnAreRead(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "dc1.pay", "dc1.pay-retry-5000", "dc1.pay-dlt", "dc1.pay-archive", "dc1.checkpoints.internal"))
		f.CreateOffsetsLog(4)
		f.Produce("dc1.pay", 1, 10)
		f.Produce("dc1.pay-retry-5000", 1, 3)
		f.Commit("billing", "dc1.pay", 1, 10)
		f.Commit("billing-retry-5000", "dc1.pay-retry-5000", 1, 3)
		time.Sleep(10 * time.Minute)
		f.Produce("dc1.pay", 1, 30)
		f.Produce("dc1.pay-retry-5000", 1, 29)
		want := []diagnose.Diversion{
			{Topic: "dc1.pay-dlt", Source: "dc1.pay", SourceRecords: 30, Seconds: 120},
			{Topic: "dc1.pay-retry-5000", Source: "dc1.pay", Records: 29, SourceRecords: 30, Seconds: 120, Own: true},
		}
		for _, target := range []diagnose.Target{{Group: "billing"}, {Topic: "dc1.pay"}} {
			g := f.collect(f.runner(nil, nil), diagnose.Request{Target: target}).Sorted().Groups[0]
			if !slices.Equal(g.Diversions, want) || !g.Progress.Topics[0].Mirrored || !g.Progress.BesideMirror {
				t.Errorf("%+v: diversions %+v (%+v), topics %+v", target, g.Diversions, g.DiversionsReading, g.Progress.Topics)
			}
		}
	})
}

func TestAStatedKindMustBeKnown(t *testing.T) {
	for kind, valid := range map[diagnose.ReaderKind]bool{diagnose.ReaderJob: true, diagnose.ReaderConsumer: true, diagnose.ReaderSource: false, "flink": false} {
		if err := (GroupPolicy{Match: "*", Kind: kind}).Validate(); (err == nil) != valid {
			t.Errorf("%s: %v", kind, err)
		}
	}
}

func TestAccessNamesAMirrorUntilItsGroupsAreStated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "pay", "dc1.checkpoints.internal"))
		r := f.runner(nil, nil)
		if got := r.Access(t.Context()).CheckpointTopic; got != "dc1.checkpoints.internal" {
			t.Errorf("found %q", got)
		}
		r.SetPolicies(GroupPolicies{{Match: "billing", Kind: diagnose.ReaderMirror}})
		if got := r.Access(t.Context()).CheckpointTopic; got != "" {
			t.Errorf("its standbys are stated, and it still names %q", got)
		}
	})
}
