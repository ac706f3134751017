package prom

import (
	"fmt"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/fakes/promstore"
)

// Each recorded scrape gets one before it, in which the topic orders had no bytes yet.
func TestTopicMetersInEveryDialect(t *testing.T) {
	for sample := range sampleExpectations(t) {
		if dialectOf(sample) == "" || strings.HasSuffix(sample, "-before") {
			continue
		}
		var text strings.Builder
		for line := range strings.Lines(string(unzipped(t, sample))) {
			if f := strings.Fields(line); strings.Contains(line, `topic="orders"`) && len(f) == 3 {
				at, _ := strconv.ParseInt(f[2], 10, 64)
				fmt.Fprintln(&text, f[0], 0, at-30_000)
			}
			text.WriteString(line)
		}
		st := promstore.New()
		loaded, err := st.Load(strings.NewReader(text.String()), labels.Label{Name: "instance", Value: "b1"})
		if err != nil {
			t.Fatal(err)
		}
		p, at := prom(t, st, Config{}), loaded.Last.Add(time.Second)
		res := p.Brokers(t.Context(), at, lookBack, brokers(1))
		if r, got := p.Traffic(t.Context(), at, res); len(got) != 1 || got[0].Topic != "orders" || got[0].Broker != 1 || got[0].Share != 1 {
			t.Errorf("%s: traffic %+v, %+v", sample, got, r)
		}
		if r, got := p.Writes(t.Context(), at, res, "orders"); !r.OK() || got != (WriteMeters{Accepted: true}) {
			t.Errorf("%s: meters %+v, %+v", sample, got, r)
		}
		if r, _ := p.Writes(t.Context(), at, res, `no"such`); r.Status != diagnose.StatusNotExported {
			t.Errorf("%s: a topic without meters is %+v", sample, r)
		}
	}
}

func TestElectionsOfADedicatedController(t *testing.T) {
	st, at := recorded(t, "strimzi-4.4.0", labels.Label{Name: "instance", Value: "b1"})
	for _, controller := range []string{"c1", "c2"} {
		series := labels.FromStrings("__name__", "kafka_controller_controllerstats_uncleanleaderelections_total", "instance", controller)
		st.Append(series, at.Add(-time.Minute), 5)
		st.Append(series, at.Add(-time.Second), 7)
	}
	res := prom(t, st, Config{}).Brokers(t.Context(), at, lookBack, brokers(1))
	if n, _ := (diagnose.UncleanElections{Counter: res.UncleanElections}).Count(time.Time{}); n != 2 {
		t.Errorf("%d elections in %+v, want 2", n, res.UncleanElections)
	}
}
