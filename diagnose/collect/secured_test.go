package collect

import (
	"testing"
	"testing/synctest"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestSASLReachesTheDiagnosis(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ReaderRights)
		e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if !rules.Classify(e, diagnose.DefaultLimits()).Connection.Secured {
			t.Error("its commands would lack --command-config")
		}
	})
}
