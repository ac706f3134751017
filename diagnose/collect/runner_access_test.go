package collect

import (
	"fmt"
	"slices"
	"testing"
	"testing/synctest"

	"github.com/twmb/franz-go/pkg/kfake"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// Each right is tried by itself, so that a missing one is named alone. That of reading a
// group's settings is tried in e2e: the fake asks for none.
func TestAccessNamesTheMissingRight(t *testing.T) {
	all := append(slices.Clone(kafkatest.ReaderRights), kafkatest.Right{Resource: kmsg.ACLResourceTypeTopic, Name: "*", Operation: kmsg.ACLOperationDescribeConfigs})
	want := []string{"Describe group *", "Describe topic *", "Read topic __consumer_offsets", "Describe cluster ", "DescribeConfigs cluster ", "DescribeConfigs topic *"}
	for i := range sample.Size(len(all)+1, 2) {
		rights, missing := all, []string(nil)
		if i < len(all) {
			rights, missing = slices.Delete(slices.Clone(all), i, i+1), want[i:i+1]
		}
		t.Run(fmt.Sprint("without ", missing), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				a := guarded(t, rights).runner(nil, nil).Access(t.Context())
				var got []string
				for _, r := range a.Rights {
					if r.Status == diagnose.StatusForbidden {
						got = append(got, r.Operation+" "+r.Resource+" "+r.Name)
					}
				}
				if !slices.Equal(got, missing) || len(a.Rights) != 7 || a.Principal != "User:bot" || len(a.Brokers) != 2 || a.Ahead != 0 {
					t.Errorf("missing %q, want %q: %+v", got, missing, a)
				}
			})
		})
	}
}

// A login that fails has one of three reasons, and a fix for each.
func TestAccessNamesTheLogin(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ReaderRights)
		for _, tc := range []struct {
			sasl       readkafka.SASLConfig
			said, hint string
		}{
			{readkafka.SASLConfig{}, "it wants a login by SASL", "give --command-config, or set sasl.mechanism to PLAIN or SCRAM-SHA-256 or SCRAM-SHA-512"},
			{readkafka.SASLConfig{Mechanism: "OAUTHBEARER", OAuth: readkafka.OAuthConfig{TokenFile: "/dev/null"}}, "it doesn't take OAUTHBEARER", "set sasl.mechanism to PLAIN or SCRAM-SHA-256 or SCRAM-SHA-512"},
			{readkafka.SASLConfig{Mechanism: "SCRAM-SHA-512", Username: "bot", Password: "wrong"}, "it refuses the login of User:bot", "check the sasl block: user, and password or token"},
		} {
			f.k = newKafka(f.Connect(readkafka.Config{SASL: tc.sasl}))
			if a := f.runner(nil, nil).Access(t.Context()).Bootstrap[0]; a.Said != tc.said || a.Hint != tc.hint {
				t.Errorf("%s: %+v", tc.sasl.Mechanism, a)
			}
		}
	})
}

func TestAccessNamesAMirrorUntilItsGroupsAreStated(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := newFake(t, 1, kfake.SeedTopics(1, "pay", "dc1.checkpoints.internal"))
		r := f.runner(nil, nil)
		if got := r.Access(t.Context()).CheckpointTopic; got != "dc1.checkpoints.internal" {
			t.Errorf("found %q", got)
		}
		r.SetPolicies(watch.GroupPolicies{{Match: "billing", Kind: diagnose.ReaderMirror}})
		if got := r.Access(t.Context()).CheckpointTopic; got != "" {
			t.Errorf("its standbys are stated, and it still names %q", got)
		}
	})
}
