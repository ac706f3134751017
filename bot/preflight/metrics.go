package preflight

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

const withoutMetrics = "I can't see fetch sessions, request errors or broker restarts"

const withClientMetrics = "If it scrapes Java consumers too, I can tell GC, a freeze, the network and a crash apart, and warn before an eviction."

// checkMetrics proves that each cluster's metrics are there, complete, and its own.
func (s Setup) checkMetrics(ctx context.Context) (out []Result, seen []diagnose.Evidence) {
	all := make([]*findings, len(s.Sites))
	seen = make([]diagnose.Evidence, len(s.Sites))
	var wg sync.WaitGroup

	for i, site := range s.Sites {
		all[i] = &findings{about: "Metrics of " + site.Name}
		if site.Prometheus.URL == "" && s.opensThreads(site) {
			all[i].fine("no Prometheus is set, so " + withoutMetrics)
			continue
		}

		if site.Prometheus.URL == "" {
			all[i].add(Warning, "No Prometheus is set, so "+withoutMetrics, "Groups, lag, partitions and disks are read from Kafka. For the rest, set "+site.nameSetting("prometheus.url", "--prometheus")+". "+withClientMetrics)
			continue
		}

		wg.Go(func() {
			ahead, t := site.Prometheus.get(ctx, "/api/v1/query?query=time()", &struct{}{})
			if t != nil {
				all[i].add(Fault, t.what, t.fix)
				return
			}

			all[i].clock("Prometheus", ahead)
			seen[i] = site.Collect(ctx, diagnose.Request{Target: diagnose.Target{Cluster: site.Name}})
			all[i].metrics(ctx, site, seen[i])
			all[i].reportPartialAnswer(ctx, site, seen[i])
		})
	}

	wg.Wait()
	for i, f := range all {
		f.apart(s.Sites, seen, i)
		out = append(out, f.all...)
	}

	return out, seen
}

// metrics reports what the cluster's exporters show.
func (f *findings) metrics(ctx context.Context, site Site, e diagnose.Evidence) {
	if m := e.Metrics; !m.Usable() || m.Status == diagnose.StatusEmpty {
		state := Fault
		what := cmp.Or(m.Error, "Prometheus has no broker metrics for "+site.Name)
		if (m.Status == diagnose.StatusEmpty && m.Error == "") || e.RunsWithoutBrokerMetrics() { // not a misspelt selector
			state = Warning
			what = what + ", so " + withoutMetrics
		}

		f.add(state, what, m.Hint+" ("+site.nameSetting("prometheus", "--prometheus, --selector")+")")
		return
	}

	if len(e.Brokers) == 0 {
		f.add(Warning, "I know no broker, so I couldn't check whose metrics are there", "Run this again when Kafka answers.")
	}

	whole := 0
	for _, b := range e.Brokers {
		stale, failure := inspectSignals(b)
		switch {
		case b.Identity.Status == diagnose.StatusNotExported:
			f.add(Fault, fmt.Sprintf("Prometheus has no metrics of broker %d", b.ID), "Add its exporter to the scrape job, or fix it."+site.Prometheus.down(ctx, b.Host))
		case !b.Identity.Usable():
			f.add(Fault, fmt.Sprintf("I can't tell which metrics are broker %d's: %s", b.ID, say.Lower(b.Identity.Error)), b.Identity.Hint)
		case stale:
			f.add(Fault, fmt.Sprintf("Prometheus gets no metrics of broker %d any more", b.ID), "Fix its exporter."+site.Prometheus.down(ctx, b.Host))
		case failure != "":
			f.add(Warning, fmt.Sprintf("I couldn't check all metrics of broker %d: %s", b.ID, failure), "Run this again. If it stays so, look at Prometheus' log and its query limits.")
		default:
			whole++
		}
	}

	f.reportMissingSignals(e)
	if whole > 0 {
		f.fine(fmt.Sprintf("%s (%s)", say.Plural(whole, "broker", "brokers"), e.Metrics.Dialect))
	}
}

// reportPartialAnswer names the warning with which Thanos answers while a store is down, and the needed series that
// its answer lacks.
func (f *findings) reportPartialAnswer(ctx context.Context, site Site, e diagnose.Evidence) {
	var isPartial bool
	var missing []string

	for _, signal := range diagnose.BrokerSignals() {
		for _, broker := range e.Brokers {
			metric := broker.Signals[signal]

			// A stale metric is partial because its exporter has stopped, which is reported for that broker.
			if metric.Status != diagnose.StatusPartial || metric.Stale {
				continue
			}

			isPartial = true
			if _, isNeeded := needed[signal]; isNeeded && len(metric.Series) == 0 {
				missing = appendOnce(missing, cmp.Or(signal.MBean().Name, signal.MBean().Attribute, string(signal)))
			}
		}
	}

	if !isPartial {
		return
	}

	var answer struct {
		Warnings []string `json:"warnings"`
	}
	_, _ = site.Prometheus.get(ctx, "/api/v1/query?query=count(up)", &answer) // without it, the warning goes unquoted

	state := Warning
	what := "Prometheus gives only a partial answer"
	if len(answer.Warnings) > 0 {
		what += fmt.Sprintf(", with the warning %q", richtext.Clean(answer.Warnings[0], maxWarning))
	}
	if len(missing) > 0 {
		state = Fault
		what += ". It lacks " + say.List(missing)
	}

	f.add(state, what, "Under Thanos, one of its stores is down. Start that, and run this again.")
}

const maxWarning = 300

// inspectSignals says whether a broker's metrics have ended, and why a query for one failed.
func inspectSignals(b diagnose.Broker) (stale bool, failure string) {
	failed := []diagnose.Status{diagnose.StatusFailed, diagnose.StatusTimeout, diagnose.StatusUnreachable, diagnose.StatusForbidden}
	for _, s := range diagnose.BrokerSignals() {
		m := b.Signals[s]
		stale = stale || m.Stale
		if slices.Contains(failed, m.Status) {
			failure = cmp.Or(failure, m.Error, m.Status.Words())
		}
	}

	return stale, failure
}

// apart reports other configured clusters that turn out to be the same one.
func (f *findings) apart(sites []Site, seen []diagnose.Evidence, i int) {
	for j := range i {
		if id := seen[i].Cluster.ID; id != "" && id == seen[j].Cluster.ID {
			f.add(Fault, fmt.Sprintf("%s and %s are the same Kafka cluster", sites[j].Name, sites[i].Name),
				fmt.Sprintf("Correct bootstrap_servers in %s.kafka or %s.kafka.", sites[j].Key, sites[i].Key))
		}

		ours := instances(seen[i])
		for at := range instances(seen[j]) {
			if ours[at] && sites[i].Prometheus.URL == sites[j].Prometheus.URL {
				f.add(Fault, fmt.Sprintf("%s and %s read the same metrics, for example those of %s", sites[j].Name, sites[i].Name, at),
					fmt.Sprintf("Narrow prometheus.selector in %s and %s, so that each matches one cluster.", sites[j].Key, sites[i].Key))
				break
			}
		}
	}
}

func instances(e diagnose.Evidence) map[string]bool {
	out := map[string]bool{}
	for _, b := range e.Brokers {
		for _, m := range b.Signals {
			for _, s := range m.Series {
				if at := s.Labels["instance"]; at != "" {
					out[at] = true
				}
			}
		}
	}

	return out
}

// down names scrape targets that Prometheus can't read, of a host or of anything called
// Kafka.
func (a API) down(ctx context.Context, host string) string {
	var answer struct {
		Data struct {
			Active []struct {
				Labels    map[string]string `json:"labels"`
				URL       string            `json:"scrapeUrl"`
				LastError string            `json:"lastError"`
				Health    string            `json:"health"`
			} `json:"activeTargets"`
		} `json:"data"`
	}

	if _, t := a.get(ctx, "/api/v1/targets?state=active", &answer); t != nil {
		return "" // some services have no such list
	}

	for _, t := range answer.Data.Active {
		named := strings.Contains(strings.ToLower(fmt.Sprint(t.Labels)), "kafka") || (host != "" && strings.Contains(t.URL, host))
		if t.Health == "down" && named {
			return fmt.Sprintf(" Prometheus says of %s: %s.", t.URL, strings.TrimRight(t.LastError, "."))
		}
	}

	return ""
}
