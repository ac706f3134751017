package prom

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Meters of BrokerTopicMetrics. With a series for each topic and broker they are too many
// to read raw, so Prometheus reduces them.
const (
	topicMetrics  = "BrokerTopicMetrics"
	bytesIn       = "BytesInPerSec"
	bytesRejected = "BytesRejectedPerSec"
	failedProduce = "FailedProduceRequestsPerSec"
)

// Traffic reads the three busiest topics of each broker of a result.
func (p *Client) Traffic(ctx context.Context, at time.Time, of Result) (diagnose.Reading, []diagnose.TopicTraffic) {
	rate := p.buildTopicRate(of, bytesIn, labels.MustNewMatcher(labels.MatchNotEqual, "topic", ""))
	if rate == "" {
		return diagnose.Reading{Status: diagnose.StatusNotExported, AsOf: at.UTC()}, nil
	}

	// max, because two jobs may scrape one broker.
	rate = "max by (instance, pod, topic) (" + rate + ")"
	a := p.ask(ctx, fmt.Sprintf("topk by (instance, pod) (3, %[1]s) or sum by (instance, pod) (%[1]s)", rate), at)
	var out []diagnose.TopicTraffic
	totals := map[int32]float64{}

	for _, s := range a.vector {
		id, known := findBroker(of, string(cmp.Or(s.Metric["instance"], s.Metric["pod"])))
		switch topic := string(s.Metric["topic"]); {
		case known && topic == "":
			totals[id] += float64(s.Value)
		case known && s.Value > 0:
			out = append(out, diagnose.TopicTraffic{Broker: id, Topic: topic, BytesPerSecond: float64(s.Value)})
		}
	}

	for i, t := range out {
		out[i].Share = t.BytesPerSecond / max(t.BytesPerSecond, totals[t.Broker])
	}

	return a.reading, out
}

func findBroker(in Result, target string) (int32, bool) {
	for _, b := range in.Brokers {
		if slices.ContainsFunc(b.Signals[diagnose.SignalLeaders].Series, func(s diagnose.Series) bool {
			return cmp.Or(s.Labels["instance"], s.Labels["pod"]) == target
		}) {
			return b.ID, true
		}
	}

	return 0, false
}

// WriteMeters says which of a topic's meters have just counted.
type WriteMeters struct{ Accepted, Oversized, Failed bool }

// Writes says whether brokers have just accepted and rejected writes to a topic.
func (p *Client) Writes(ctx context.Context, at time.Time, of Result, topic string) (r diagnose.Reading, m WriteMeters) {
	var parts []string
	for _, meter := range []string{bytesIn, bytesRejected, failedProduce} {
		if rate := p.buildTopicRate(of, meter, labels.MustNewMatcher(labels.MatchEqual, "topic", topic)); rate != "" {
			parts = append(parts, fmt.Sprintf(`label_replace(sum(%s), "meter", %q, "", "")`, rate, meter))
		}
	}

	if len(parts) == 0 {
		return diagnose.Reading{Status: diagnose.StatusNotExported, AsOf: at.UTC()}, m
	}

	a := p.ask(ctx, strings.Join(parts, " or "), at)
	for _, s := range a.vector {
		m.Accepted = m.Accepted || (s.Value > 0 && s.Metric["meter"] == bytesIn)
		m.Oversized = m.Oversized || (s.Value > 0 && s.Metric["meter"] == bytesRejected)
		m.Failed = m.Failed || (s.Value > 0 && s.Metric["meter"] == failedProduce)
	}

	if len(a.vector) == 0 && a.reading.Usable() {
		a.reading.Status = diagnose.StatusNotExported
	}

	return a.reading, m
}

// buildTopicRate returns the PromQL for a meter's present rate, "" where the dialect lacks it.
func (p *Client) buildTopicRate(of Result, meter string, topic *labels.Matcher) string {
	if of.naming == nil {
		return ""
	}

	span := max(time.Minute, time.Duration(4*of.Source.ScrapeSeconds)*time.Second)
	for _, text := range of.naming(diagnose.MBean{Domain: "kafka.server", Type: topicMetrics, Name: meter, Attribute: "Count"}) {
		if sel, err := parseSelector(text); err == nil {
			return "rate(" + sel.and(selector{match: []*labels.Matcher{topic}}).and(p.set.cluster).overRange(span) + ")"
		}
	}

	return ""
}
