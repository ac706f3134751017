package collect

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

func TestGroupPolicySaysWhatIsWrong(t *testing.T) {
	for want, p := range map[string]watch.GroupPolicy{
		"match is missing": {Ignore: true}, "no pattern": {Match: "a[", Ignore: true}, "either": {Match: "a"}, "too short": {Match: "a", MaxLag: time.Second},
		"session_timeout 45µs is out of range":      {Match: "a", SessionTimeout: 45000},
		"max_poll_interval 48h0m0s is out of range": {Match: "a", MaxPollInterval: 48 * time.Hour},
	} {
		if err := p.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%+v: %v, want %q", p, err, want)
		}
	}
}

func TestAStatedKindMustBeKnown(t *testing.T) {
	for kind, valid := range map[diagnose.ReaderKind]bool{diagnose.ReaderJob: true, diagnose.ReaderConsumer: true, diagnose.ReaderSource: false, "flink": false} {
		if err := (watch.GroupPolicy{Match: "*", Kind: kind}).Validate(); (err == nil) != valid {
			t.Errorf("%s: %v", kind, err)
		}
	}
}
