package preflight

import (
	"context"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Alert is what would become of an alert of one of the site's rules.
type Alert struct {
	Name string `json:"name"`
	// Routed says whether Alertmanager sends it to the bot, nil if that can't be told.
	Routed *bool `json:"routed"`
	// Cluster is empty if none was found, or the alert is about the bot. Subject is an example, empty if the rule has no series now.
	Cluster string `json:"cluster"`
	Subject string `json:"subject"`
	Measure string `json:"measure"`
	// Explainable says that a class of causes exists for its measure.
	Explainable bool `json:"explainable"`

	labels map[string]string
	// foreign says that it need not reach the bot: it is ignored, or about a cluster that isn't configured.
	foreign bool
	// repeatsIncident says that it fires on what the bot has measured of Kafka.
	repeatsIncident bool
}

func listNames(alerts []Alert) (names []string) {
	for _, a := range alerts {
		names = append(names, a.labels["alertname"])
	}
	return names
}

// inventoryReader is what a Cluster may also be.
type inventoryReader interface {
	Inventory(ctx context.Context, e diagnose.Evidence, earlier diagnose.Inventory) diagnose.Inventory
}

// buildMapping returns the mapping that the running bot would have.
func (s Setup) buildMapping(ctx context.Context, seen []diagnose.Evidence) (alertmanager.Mapping, error) {
	var names []string
	inventories := map[string]diagnose.Inventory{}
	for i, site := range s.Sites {
		names = append(names, site.Name)
		if r, ok := site.Cluster.(inventoryReader); ok && !seen[i].At.IsZero() {
			inventories[site.Name] = r.Inventory(ctx, seen[i], diagnose.Inventory{})
		}
	}

	mapping, err := s.Bot.Labels.Compile(nil)
	return mapping.WithClusters(names, func(name string) diagnose.Inventory { return inventories[name] }), err
}

// checkRules proves that there are alerts about each cluster, and that the bot will know what
// they are about. The first result shares the alerts that are returned.
func (s Setup) checkRules(ctx context.Context, seen []diagnose.Evidence) ([]Result, []Alert) {
	mapping, err := s.buildMapping(ctx, seen)
	if err != nil {
		return nil, nil // the configuration's own check says so
	}

	c := &ruleCheck{findings: findings{about: "Alert rules"}, mapping: mapping, unplaced: map[string][]string{}}
	listed := map[string]bool{} // by URL: whether that server has rules
	for _, site := range s.Sites {
		if _, asked := listed[site.Prometheus.URL]; !asked && s.expectsAlerts(site) {
			listed[site.Prometheus.URL] = false
			for _, rule := range c.readRules(ctx, site) {
				listed[site.Prometheus.URL] = true
				c.tryRule(rule)
			}
		}
	}

	state := Warning
	for _, site := range s.Sites {
		if listed[site.Prometheus.URL] && !slices.ContainsFunc(c.alerts, func(a Alert) bool { return a.Cluster == site.Name }) {
			state = Fault
			c.add(Warning, "I found no alert rule that has series of "+site.Name, "Check that the rules' metric names and selectors fit this cluster.")
		}
	}

	for _, advice := range slices.Sorted(maps.Keys(c.unplaced)) {
		names := unique(c.unplaced[advice])
		c.add(state, "I can't tell the cluster of "+say.Some(names, len(names)), advice)
	}

	if len(c.all) == 0 && len(c.alerts) > 0 {
		c.fine(say.Plural(len(c.alerts)-len(c.untried), "alert", "alerts") + ", and I know what they are about")
	}
	if untried := unique(c.untried); len(untried) > 0 && len(c.untried) < len(c.alerts) {
		c.fine("not checked, as I found no series: " + say.Some(untried, len(untried)))
	}
	if len(c.all) > 0 {
		c.all[0].Alerts = c.alerts
	}

	return c.all, c.alerts
}

// ruleCheck collects what becomes of each rule's alerts.
type ruleCheck struct {
	findings
	mapping alertmanager.Mapping
	alerts  []Alert
	// untried are the rules without series, unplaced those without a cluster, by advice.
	untried  []string
	unplaced map[string][]string
}

// longestName bounds a name in the table of alerts, in characters.
const longestName = 80

func (c *ruleCheck) tryRule(rule diagnose.AlertRule) {
	if rule.Trouble != "" {
		c.add(Fault, fmt.Sprintf("Prometheus can't evaluate %s: %s", rule.Name, rule.Trouble), "Correct the rule, and reload Prometheus.")
	}

	examples := rule.Labels
	if len(examples) == 0 {
		examples = []map[string]string{rule.FixedLabels}
		c.untried = append(c.untried, rule.Name)
	}

	link := "?" + url.Values{"g0.expr": {rule.Expression}}.Encode()
	var found []Alert
	var advice []string

	for _, labels := range examples {
		m := c.mapping.Map(alertmanager.Alert{Labels: labels, GeneratorURL: link})
		a := Alert{Name: richtext.Clean(rule.Name, longestName), Measure: m.Measure, Explainable: m.Explainable(), labels: labels, foreign: m.Ignored}
		a.repeatsIncident = readsOwnSeries(rule) && !card.IsSelfAlert(rule.Name)
		subject := richtext.Clean(m.Subject().String(), longestName)

		switch {
		case len(rule.Labels) == 0:
		case card.IsSelfAlert(rule.Name):
			a.Subject = "the bot itself"
			a.Measure = "its own health"
			a.Explainable = true
		case m.ClusterAdvice != "":
			a.Subject = subject
			a.foreign = m.Cluster != ""
			advice = append(advice, m.ClusterAdvice)
		default:
			a.Cluster = m.Cluster
			a.Subject = subject
			c.checkSubject(rule.Name, m, labels)
		}

		found = append(found, a)
	}

	c.alerts = append(c.alerts, found...)

	// A rule may well cover other clusters beside the configured ones.
	if len(advice) == len(found) {
		c.unplaced[advice[0]] = append(c.unplaced[advice[0]], rule.Name)
	}
}

// readsOwnSeries reports whether a rule fires on the bot's metrics. Users' own rules and older copies of
// the shipped ones have no label that says so.
func readsOwnSeries(rule diagnose.AlertRule) bool {
	isLabelled := rule.FixedLabels[alertrule.ShippedLabel] == alertrule.ReadsBot

	return isLabelled || strings.Contains(rule.Expression, incident.OwnSeries)
}

// checkSubject reports an alert whose group or broker the bot would not find.
func (f *findings) checkSubject(rule string, m alertmanager.Mapped, labels map[string]string) {
	switch sub := m.Subject(); {
	case m.Kind == incident.KindLag && sub.Kind == incident.SubjectCluster:
		names := slices.Sorted(maps.Keys(labels))
		names = slices.DeleteFunc(names, func(name string) bool { return name == alertrule.ShippedLabel })
		f.add(Warning, fmt.Sprintf("I can't tell from %s which group it is about: its labels are %s", rule, say.List(names)),
			"If one of them names the group, put it in the configuration, under labels.group.")
	case (m.Kind == incident.KindFetch || m.Kind == incident.KindBroker) && sub.Kind == incident.SubjectInstance:
		fix := fmt.Sprintf("If that is a broker, set labels.brokers: {%q: ID}.", sub.Name)
		if !slices.ContainsFunc(f.all, func(r Result) bool { return r.Fix == fix }) {
			f.add(Warning, fmt.Sprintf("I can't tell from %s which broker it is about: it names %s", rule, sub.Name), fix)
		}
	}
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
