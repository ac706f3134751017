package probe

import (
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// A refusal under the prefix kafka- must not pass for a refusal of all topics.
func TestProbeNamesAvoidNarrowerACLs(t *testing.T) {
	patterns := []diagnose.ResourcePattern{
		{Name: "*"}, {Name: "kafka-", Prefixed: true}, {Name: "a", Prefixed: true}, {Name: "ak", Prefixed: true}, {Name: "b-kafka-oncall-check"},
	}
	for i, want := range []string{"c-kafka-oncall-check", "kafka-kafka-oncall-check", "aa-kafka-oncall-check", "akkafka-oncall-check", "b-kafka-oncall-check"} {
		if got := pickProbeName(patterns[i], patterns); got != want {
			t.Errorf("%+v: got %s, want %s", patterns[i], got, want)
		}
	}
}

func TestOnlyTheAuthorizerDecidesAProbe(t *testing.T) {
	for err, want := range map[error]diagnose.Status{
		kerr.GroupAuthorizationFailed: diagnose.StatusForbidden,
		kerr.NotCoordinator:           diagnose.StatusOK,
		kerr.SaslAuthenticationFailed: diagnose.StatusFailed,
		kerr.UnknownServerError:       diagnose.StatusFailed,
		errUnanswered:                 diagnose.StatusFailed,
	} {
		if got := (rightsProbe{}).judgeAnswer(err).Status; got != want {
			t.Errorf("%v: got %s, want %s", err, got, want)
		}
	}
}
