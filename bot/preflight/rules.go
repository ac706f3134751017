package preflight

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// checkRules proves that there are alerts about each cluster, and that the bot will know what
// they are about. It returns their labels.
func (s Setup) checkRules(ctx context.Context, seen []diagnose.Evidence) (out []Result, alerts []map[string]string) {
	mapping, err := s.Bot.Labels.Compile(func(_, instance string) (int32, bool) { return brokerAt(seen, instance) })
	if err != nil {
		return nil, nil // the configuration's own check says so
	}
	listed := map[string]bool{} // by URL: whether that server has rules
	var untried []string
	told := map[string]bool{}
	f := &findings{about: "Alert rules"}
	strange := map[string]string{}
	for _, site := range s.Sites {
		if _, asked := listed[site.Prometheus.URL]; asked {
			continue
		}
		rules := f.readRules(ctx, site)
		listed[site.Prometheus.URL] = len(rules) > 0
		for _, rule := range rules {
			if len(rule.Labels) == 0 {
				untried = append(untried, rule.Name)
			}
			if rule.Trouble != "" {
				f.add(Fault, fmt.Sprintf("Prometheus can't evaluate %s: %s", rule.Name, rule.Trouble), "Correct the rule, and reload Prometheus.")
			}
			for _, labels := range rule.Labels {
				m := mapping.Map(alertmanager.Alert{Labels: labels})
				if m.Cluster == "" && len(s.Sites) == 1 {
					m.Cluster = s.Sites[0].Name
				}
				told[m.Cluster] = true
				if !slices.ContainsFunc(s.Sites, func(x Site) bool { return x.Name == m.Cluster }) {
					strange[m.Cluster] = rule.Name
					continue
				}
				alerts = append(alerts, labels)
				f.subject(rule.Name, m, labels)
			}
		}
	}
	s.untold(f, told, listed, strange)
	if len(f.all) == 0 && len(alerts) > 0 {
		what := say.Plural(len(alerts), "alert", "alerts") + ", and I know what they are about"
		if untried = unique(untried); len(untried) > 0 {
			what += "; not checked, as I found no series: " + say.Some(untried, len(untried))
		}
		f.fine(what)
	}
	return f.all, alerts
}

// untold reports clusters that no alert would be about. strange are names that alerts have,
// each with a rule.
func (s Setup) untold(f *findings, told, listed map[string]bool, strange map[string]string) {
	for _, site := range s.Sites {
		if told[site.Name] || !listed[site.Prometheus.URL] {
			continue
		}
		if len(strange) == 0 {
			f.add(Warning, "I found no alert rule that has series of "+site.Name, "Check that the rules' metric names and selectors fit this cluster.")
			continue
		}
		names := slices.Sorted(maps.Keys(strange))
		if names[0] == "" {
			f.add(Fault, "Alerts don't say which cluster they are about, for example "+strange[""], "Give the scrape job of each cluster a label:", "labels: {cluster: "+site.Name+"}")
			continue
		}
		f.add(Fault, fmt.Sprintf("No alert would be about %s: they say %s", site.Name, say.List(names)), "If that is the same cluster, say so in the configuration:",
			"labels:", fmt.Sprintf("  clusters: {%q: %s}", names[0], site.Name))
	}
}

// subject reports an alert whose group or broker the bot would not find.
func (f *findings) subject(rule string, m alertmanager.Mapped, labels map[string]string) {
	what := ""
	switch sub := m.Subject(); {
	case m.Kind == incident.KindLag && sub.Kind == incident.SubjectCluster:
		what = "which group"
	case m.Kind == incident.KindFetch && sub.Kind == incident.SubjectInstance:
		what = "which broker"
	default:
		return
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(labels)), func(n string) bool { return n == "alertname" || n == "severity" })
	f.add(Warning, fmt.Sprintf("I can't tell from %s %s it is about: its labels are %s", rule, what, say.List(names)),
		"Name the right label in the configuration, under labels."+strings.TrimPrefix(what, "which ")+".")
}

// readRules returns a server's alert rules about Kafka, and reports what keeps them from
// Alertmanager. The server that answers queries need not be the one that evaluates rules.
func (f *findings) readRules(ctx context.Context, site Site) []diagnose.AlertRule {
	const elsewhere = "If vmalert, a ruler or Grafana evaluates them, check there that it has rules like those of deploy/prometheus/ and sends to Alertmanager."
	rules, r := site.AlertRules(ctx)
	if !r.Usable() {
		f.add(Warning, "I couldn't read the alert rules of "+site.Name+": "+r.Error, elsewhere)
		return nil
	}
	if r.Status == diagnose.StatusPartial {
		f.add(Warning, "I didn't check all alert rules of "+site.Name+": "+r.Error, "Check where the others go with amtool config routes test.")
	}
	var answer struct {
		Data struct {
			Active []struct{} `json:"activeAlertmanagers"`
		} `json:"data"`
	}
	// Only a server that sends alerts itself has this list.
	_, t := site.Prometheus.get(ctx, "/api/v1/alertmanagers", &answer)
	switch sends := t == nil && answer.Data.Active != nil; {
	case !sends && len(rules) == 0:
		f.add(Warning, "The metrics server of "+site.Name+" lists no alert rules about Kafka, and may not be the one that has them", elsewhere)
	case !sends:
		f.add(Warning, "I can't see whether the alerts of "+site.Name+" are sent to an Alertmanager", elsewhere)
	case len(rules) == 0:
		f.add(Fault, "Prometheus has no alert rules about Kafka", "Unless another server evaluates them, add the files of deploy/prometheus/ to rule_files in prometheus.yml, and reload it:",
			"rule_files: [rules-brokers.yaml, rules-groups.yaml, rules-bot.yaml]")
	case len(answer.Data.Active) == 0:
		f.add(Fault, "Prometheus sends its alerts to no Alertmanager", "Name yours in prometheus.yml, and reload it:",
			"alerting:", "  alertmanagers:", `    - static_configs: [{targets: ["alertmanager:9093"]}]`)
	}
	return rules
}

func brokerAt(seen []diagnose.Evidence, instance string) (int32, bool) {
	for _, e := range seen {
		for _, b := range e.Brokers {
			if instances(diagnose.Evidence{Brokers: []diagnose.Broker{b}})[instance] {
				return b.ID, true
			}
		}
	}
	return 0, false
}
