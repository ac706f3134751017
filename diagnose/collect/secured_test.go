package collect

import (
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

func TestSASLReachesTheDiagnosis(t *testing.T) {
	inFakeTime(t, func(t *testing.T) {
		f := guarded(t, readerRights)
		e := f.collect(f.runner(nil, nil), diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if !rules.Classify(e, diagnose.DefaultLimits()).Connection.Secured {
			t.Error("its commands would lack --command-config")
		}
	})
}
