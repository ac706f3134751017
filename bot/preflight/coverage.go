package preflight

import (
	"maps"
	"slices"
	"strings"

	"github.com/prometheus/common/model"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// reportCoverage says of each cluster how much the running bot sees.
func (f *findings) reportCoverage(metrics scrape) {
	clusters := metrics.readCoverage()
	for _, name := range slices.Sorted(maps.Keys(clusters)) {
		c := clusters[name]
		var remedies []string
		for _, r := range diagnose.GapReasons {
			if r != diagnose.GapNew && c.Groups.Count(r)+c.Brokers.Count(r) > 0 {
				remedies = append(remedies, r.Remedy())
			}
		}

		switch what := "cluster " + name + ": " + c.Describe(); {
		case len(remedies) > 0:
			f.add(Warning, "The running bot doesn't see all of "+what, strings.Join(remedies, " "))
		case c.Brokers.Judged > 0:
			f.fine("it watches " + what)
		case metrics.sum("kafka_oncall_watcher_sweeps_total", model.LabelSet{"cluster": model.LabelValue(name), "result": "failed"}) > 0:
			f.add(Warning, "The running bot doesn't see "+what, "Its log says why.")
		default:
			f.fine("it has only begun to watch cluster " + name)
		}
	}
}

// readCoverage returns the counts by cluster. Metrics name no unseen group.
func (s scrape) readCoverage() map[string]diagnose.Coverage {
	out := map[string]diagnose.Coverage{}
	for _, sample := range s {
		name := string(sample.Metric["cluster"])
		n := max(0, int(sample.Value))
		c := out[name]
		var census *diagnose.Census

		switch sample.Metric["__name__"] {
		case diagnose.CoverageGroupsSeries:
			census = &c.Groups
		case diagnose.CoverageBrokersSeries:
			census = &c.Brokers
		default:
			continue
		}

		switch sample.Metric["state"] {
		case diagnose.CoverageJudged:
			census.Judged = n
		case diagnose.CoverageIgnored:
			census.Ignored = n
		case diagnose.CoverageUnseen:
			census.Unseen = append(census.Unseen, slices.Repeat([]diagnose.CoverageGap{{Reason: diagnose.GapReason(sample.Metric["reason"])}}, n)...)
		}

		out[name] = c
	}

	return out
}
