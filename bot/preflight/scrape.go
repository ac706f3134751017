package preflight

import (
	"slices"
	"strings"

	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
)

// scrape holds the samples of a /metrics page.
type scrape model.Vector

// parseScrape reads Prometheus' text format. It stops where the page is something else.
func parseScrape(page string) (all scrape) {
	decoder := expfmt.SampleDecoder{Dec: expfmt.NewDecoder(strings.NewReader(page), expfmt.NewFormat(expfmt.TypeTextPlain)), Opts: &expfmt.DecodeOptions{}}
	for family := (model.Vector{}); decoder.Decode(&family) == nil; {
		all = append(all, family...)
	}
	return all
}

// sum adds up the series of a metric that have these labels, among others.
func (s scrape) sum(name model.LabelValue, labels model.LabelSet) (total int) {
	for _, sample := range s {
		if has := model.LabelSet(sample.Metric); has[model.MetricNameLabel] == name && has.Merge(labels).Equal(has) {
			total += int(sample.Value)
		}
	}
	return total
}

func (s scrape) countRejectedWebhooks() int {
	return s.sum("kafka_oncall_webhook_requests_total", model.LabelSet{"code": "401"})
}

func (s scrape) isFromBot() bool {
	return slices.ContainsFunc(s, func(sample *model.Sample) bool {
		return strings.HasPrefix(string(sample.Metric[model.MetricNameLabel]), "kafka_oncall_")
	})
}
