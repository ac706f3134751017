package service

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect"
)

// addYoungTopic adds a topic whose first record is 20 minutes old.
func (s *topicSite) addYoungTopic(name string) {
	s.kafka.CreateTopic(name, 2, 10)
	s.kafka.PauseWrites(name, time.Now().Add(-60*day), time.Now().Add(-20*time.Minute))
}

func TestStoppedMirrorGetsOneCardWhateverItsStandbysLag(t *testing.T) {
	for name, tc := range map[string]struct {
		topic    string
		behind   int64
		policies collect.GroupPolicies
		headline string
	}{
		"caught up": {topic: "dc1.invoices", headline: "Topic dc1.invoices has had no write"},
		"behind":    {topic: "dc1.invoices", behind: 80, headline: "billing gets no new offsets"},
		"stated":    {topic: "invoices", policies: collect.GroupPolicies{{Match: "billing", Kind: diagnose.ReaderMirror}}, headline: "Topic invoices has had no write"},
	} {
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
				s.wantCard("copying again", true)
			})
		})
	}
}

func TestTopicOfAJobIsWatchedLikeAnyOther(t *testing.T) {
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
