package collect

import (
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/kafkatest"
)

func TestADiagnosisReadsItsSubjectAgain(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		f := guarded(t, kafkatest.ChangeLogRights)
		f.Member("orders", "t", kgo.ClientID("billing"))
		f.WaitStable("orders", 2)
		w, ask := f.watch(watch.Config{}), diagnose.Request{Target: diagnose.Target{Group: "orders"}}
		if err := w.ChangeLog().Open(nil, nil, time.Now()); err != nil {
			t.Fatal(err)
		}
		go w.RunChangeLog(t.Context())
		time.Sleep(40 * time.Second) // the background reads next in 35 s
		f.SetRetention("t", "60000")
		f.SetQuota("billing", 2048)
		f.SetQuota("neighbour", 1)
		isSetting := func(s string) bool { return !strings.Contains(s, "retention") && !strings.Contains(s, "rate") }
		e := f.collect(f.runner(nil, w), ask)
		want := []string{"client billing setting consumer_byte_rate >2048", "topic t setting retention.ms >60000"}
		if got := slices.DeleteFunc(kafkatest.SpellChanges(e.Changes.List), isSetting); !slices.Equal(got, want) {
			t.Errorf("%q, want %q", got, want)
		}
		for _, c := range f.collect(f.runner(nil, nil), ask).Changes.Compared {
			fromHistory := slices.Contains([]diagnose.Aspect{diagnose.AspectGroups, diagnose.AspectTimeouts, diagnose.AspectOffsets}, c.Aspect)
			if c.Usable() != fromHistory {
				t.Errorf("without a server: %+v", c)
			}
		}
	})
}
