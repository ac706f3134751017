//go:build long

package service

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// addYoungTopic adds a topic whose first record is 20 minutes old.
func (s *topicSite) addYoungTopic(name string) {
	s.kafka.CreateTopic(name, 2, 10)
	s.kafka.PauseWrites(name, time.Now().Add(-60*day), time.Now().Add(-20*time.Minute))
}

func TestStoppedMirrorGetsOneCardWhateverItsStandbysLag(t *testing.T) {
	sample.SkipLong(t)
	for name, tc := range sample.Cases(1, map[string]struct {
		topic    string
		behind   int64
		policies watch.GroupPolicies
		headline string
		ending   string
	}{
		"caught up": {topic: "dc1.invoices", headline: "Topic dc1.invoices has had no write"},
		"behind":    {topic: "dc1.invoices", behind: 80, headline: "billing gets no new offsets", ending: "gets offsets again"},
		"patient":   {topic: "dc1.invoices", behind: 80, policies: watch.GroupPolicies{{Match: "billing", MaxLag: 15 * time.Minute}}, headline: "Topic dc1.invoices has had no write"},
		"stated":    {topic: "invoices", policies: watch.GroupPolicies{{Match: "billing", Kind: diagnose.ReaderMirror}}, headline: "Topic invoices has had no write"},
	}) {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				s := newTopicSite(t)
				s.cfg.Clusters[0].Groups = tc.policies
				s.addYoungTopic(tc.topic)
				s.kafka.CreateTopic("dc1.checkpoints.internal", 1, 1)
				s.kafka.AddGroupWithoutMembers("billing", tc.topic, tc.behind)
				s.serve()
				s.stop(tc.topic, 30*time.Minute)
				time.Sleep(20 * time.Minute)
				s.wantCard("stopped", false, tc.headline, "check that MirrorMaker runs")
				time.Sleep(20 * time.Minute)
				s.wantCard("copying again", true, tc.ending)
			})
		})
	}
}

func TestTopicOfAJobIsWatchedLikeAnyOther(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t)
		for _, name := range []string{"payments", "forgotten"} {
			s.kafka.CreateTopic(name, 2, 10)
		}
		s.addYoungTopic("backfill")
		s.kafka.AddGroupWithoutMembers("fraud", "payments", 0)
		s.kafka.AddGroupWithoutMembers("import", "backfill", 0)
		s.kafka.AddGroup("old", "forgotten", 0, 0, time.Now().Add(-6*day))
		s.serve()
		for _, name := range []string{"payments", "forgotten", "backfill"} {
			s.stop(name, time.Hour)
		}
		time.Sleep(20 * time.Minute)
		s.wantCard("silent", false, "Topic payments has had no write", "producers")
	})
}

func newMirrorSite(t *testing.T, topics ...string) *topicSite {
	t.Helper()
	s := newTopicSite(t)
	for _, name := range append(topics, "dc1.checkpoints.internal") {
		s.kafka.CreateTopic(name, 2, 10)
	}
	return s
}

func TestStandbysWithAndWithoutLagShareTheirMirrorsCard(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newMirrorSite(t, "dc1.a", "dc1.b")
		s.kafka.AddGroupWithoutMembers("billing", "dc1.a", 0)
		s.kafka.AddGroupWithoutMembers("shipping", "dc1.b", 80)
		s.serve()
		s.stop("dc1.a", 20*time.Minute)
		s.stop("dc1.b", 20*time.Minute)
		time.Sleep(15 * time.Minute)
		s.wantCard("stopped", false, "shipping gets no new offsets")
		time.Sleep(15 * time.Minute)
		s.wantCard("copying again", true)
	})
}

func TestOldTroubleOfAStandbyHidesNoStopOfItsMirror(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newMirrorSite(t, "dc1.a")
		s.kafka.AddGroup("live", "dc1.a", 1, 1000, time.Now())
		standby := s.kafka.AddGroupWithoutMembers("shipping", "dc1.a", 0)
		s.serve()
		standby.SetBehind(1 << 40)
		time.Sleep(15 * time.Minute)
		s.stop("dc1.a", time.Hour)
		time.Sleep(10 * time.Minute)
		s.wantThread(2, false, false, "Topic dc1.a has had no write")
	})
}

func TestStandbyOfATopicThatOftenPausesGetsNoCardForThat(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newMirrorSite(t, "dc1.a")
		s.kafka.AddGroupWithoutMembers("shipping", "dc1.a", 40)
		s.serve()
		for range 3 {
			s.stop("dc1.a", 4*time.Minute)
			time.Sleep(10 * time.Minute)
		}
		s.stop("dc1.a", 3*time.Hour)
		time.Sleep(20 * time.Minute)
		for _, th := range s.channel.listThreads() {
			if !th.isOverAt(time.Now()) {
				t.Errorf("a pause like the others: %v", th)
			}
		}
		time.Sleep(time.Hour)
		if threads := s.channel.listThreads(); threads[len(threads)-1].isOverAt(time.Now()) {
			t.Errorf("a far longer one: %v", threads)
		}
	})
}

func TestJobCountsAsAReaderOfATopicWhoseRecordsFail(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newTopicSite(t, "shared")
		s.kafka.CreateTopic("payments", 2, 10)
		s.kafka.AddGroupWithoutMembers("fraud", "payments", 0)
		s.kafka.AddGroupWithoutMembers("second-reader", "shared", 0)
		for _, topic := range []string{"payments-dlq", "shared-dlq"} {
			s.kafka.CreateTopic(topic, 2, 10)
			s.kafka.PauseWrites(topic, time.Now().Add(-day), time.Now().Add(10*time.Minute))
		}
		s.serve()
		time.Sleep(15 * time.Minute)
		s.wantCard("both flooded", false, "fraud keeps up, but its records seem to fail")
	})
}

func TestStandbysThatShareACardAreNotSaidToRead(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		s := newMirrorSite(t, "dc1.a")
		for _, id := range []string{"billing", "mail", "shipping"} {
			s.kafka.AddGroupWithoutMembers(id, "dc1.a", 80)
		}
		s.serve()
		s.stop("dc1.a", 10*time.Minute)
		time.Sleep(20 * time.Minute)
		s.wantCard("copying again", true, "3 groups get offsets again")
	})
}
