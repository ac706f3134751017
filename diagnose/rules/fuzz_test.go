package rules

import (
	"encoding/json"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// tiny is evidence with few samples: small seeds make the fuzzer fast.
func tiny(f *testing.F, e diagnose.Evidence) []byte {
	for i := range e.Brokers {
		for sig, m := range e.Brokers[i].Signals {
			if len(m.Series) == 0 {
				delete(e.Brokers[i].Signals, sig)
			}
			for k, s := range m.Series {
				m.Series[k].Samples = s.Samples[max(0, len(s.Samples)-12):]
			}
		}
	}
	b, err := json.Marshal(e)
	if err != nil {
		f.Fatal(err)
	}
	return b
}

// FuzzDecode: any bytes give evidence that classifies and survives, or an
// error; never a panic.
func FuzzDecode(f *testing.F) {
	f.Add([]byte(`{"schema":0,"window":"1h"}`))
	f.Add([]byte(`{"schema":1,"at":"0001-01-01T00:00:01Z","window_seconds":1,"brokers":[{"id":1,"signals":{"process_start":{"status":"ok","series":[{"samples":[[0,1e300]]}]}}}]}`))
	f.Add(tiny(f, synthetic.World(synthetic.Restarted(3, synthetic.Ago(2*time.Minute), synthetic.Ago(time.Minute))).Evidence()))
	f.Add(tiny(f, synthetic.World(synthetic.Small(synthetic.Alike(synthetic.Waves(64, synthetic.Ago(time.Minute), synthetic.Ago(3*time.Minute))))).Evidence()))
	f.Add(tiny(f, synthetic.Ask(synthetic.Orders(synthetic.LagSpec{Totals: synthetic.Ramp(10, 9000), Span: 10 * time.Minute, Produce: 9000}))))
	f.Fuzz(func(t *testing.T, b []byte) {
		e, err := diagnose.Decode(b)
		if err != nil {
			return
		}
		d := Classify(e, diagnose.DefaultLimits())
		if len(d.Findings) == 0 {
			t.Fatal("no finding")
		}
		out, err := diagnose.Encode(e)
		if err != nil {
			t.Fatalf("decoded evidence does not encode: %v", err)
		}
		again, err := diagnose.Decode(out)
		if err != nil {
			t.Fatalf("encoded evidence does not decode: %v", err)
		}
		if a, b := evidencetest.Verdicts(d), evidencetest.Verdicts(Classify(again, diagnose.DefaultLimits())); len(a) != len(b) || a[0] != b[0] {
			t.Fatalf("%v became %v", a, b)
		}
	})
}
