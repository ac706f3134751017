package prom

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/common/model"
	"github.com/prometheus/prometheus/model/labels"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// The brokers' bean SharePartitionMetrics, AcquisitionLockTimeoutPerSec, as recorded from
// 4.4.0: without exporter rules, and with those of jmx_exporter's examples and of Strimzi.
const (
	locksPlain = "kafka_server_SharePartitionMetrics_Count"
	locksRuled = "kafka_server_sharepartitionmetrics_acquisitionlocktimeout_total"
	lockMeter  = "AcquisitionLockTimeoutPerSec"
)

// ShareLocks reads how many records of a share group nobody finished in time.
func (p *Client) ShareLocks(ctx context.Context, at time.Time, rng time.Duration, group string) diagnose.ShareLocks {
	sel := selector{match: []*labels.Matcher{
		labels.MustNewMatcher(labels.MatchRegexp, model.MetricNameLabel, locksPlain+"|"+locksRuled),
		labels.MustNewMatcher(labels.MatchRegexp, "name", lockMeter+"|"),
	}}

	a := p.ask(ctx, sel.and(p.set.cluster).overRange(max(rng.Round(time.Second), time.Minute)), at)
	out := diagnose.ShareLocks{Reading: a.reading}
	for _, s := range a.matrix {
		topic, ok := lockedTopic(s.Metric, group)
		n, err := strconv.ParseInt(string(s.Metric["partition"]), 10, 32)
		if samples := clean(s.Values, 1); ok && err == nil && len(samples) > 0 {
			out.Partitions = append(out.Partitions, diagnose.ShareLock{TopicPartition: diagnose.TopicPartition{Topic: topic, Partition: int32(n)}, RanOut: samples})
		}
	}

	slices.SortFunc(out.Partitions, func(a, b diagnose.ShareLock) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Partition, b.Partition))
	})

	if len(a.matrix) == 0 && a.reading.Usable() {
		out.Status = diagnose.StatusNotExported
		out.Error = "Prometheus has nothing about the locks of share groups"
		out.Hint = "The brokers count it as " + lockMeter + " of the bean SharePartitionMetrics; let the JMX exporter serve that."
	}

	return out
}

// notInLabel is what the exporter writes as one underscore.
var notInLabel = regexp.MustCompile(`[^a-zA-Z0-9]+`)

// lockedTopic is the topic of a group's series. The example rules take two of the bean's
// three keys, and the group becomes a part of the topic's label: group_billing_topic="bills".
func lockedTopic(m model.Metric, group string) (string, bool) {
	if m[model.MetricNameLabel] == locksPlain {
		return string(m["topic"]), string(m["group"]) == group
	}
	topic, ok := m[model.LabelName(notInLabel.ReplaceAllString("group="+group+", topic", "_"))]
	return string(topic), ok
}
