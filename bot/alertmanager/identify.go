package alertmanager

import (
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
)

// Identify returns the matchers that tell an alert from those about anything else: its name, its cluster, and its
// subject. It returns none where that can't be told, because a silence would then keep other alerts quiet too.
func (m Mapping) Identify(a incident.Alert) []Matcher {
	var matchers []Matcher
	for _, name := range m.listIdentifyingLabels(a) {
		if value := a.Labels[name]; value != "" {
			matchers = append(matchers, Matcher{Name: name, Value: value})
		}
	}

	if len(matchers) == 0 {
		// Nothing says what it is about, so only this very alert is meant.
		for name, value := range a.Labels {
			if name != "alertname" && name != alertrule.ShippedLabel && value != "" {
				matchers = append(matchers, Matcher{Name: name, Value: value})
			}
		}
	}

	alertname := a.Labels["alertname"]
	slices.SortFunc(matchers, func(x, y Matcher) int { return strings.Compare(x.Name, y.Name) })
	matchers = slices.Insert(matchers, 0, Matcher{Name: "alertname", Value: alertname})
	matchers = slices.Compact(matchers)

	// A value that the bounds have shortened would match nothing.
	hasCutValue := slices.ContainsFunc(matchers, func(matcher Matcher) bool {
		return strings.HasSuffix(matcher.Value, cutMark)
	})
	if !a.IsAtAlertmanager() || alertname == "" || hasCutValue {
		return nil
	}

	return matchers
}

// listIdentifyingLabels returns the labels that may have told an alert's cluster and subject. The alert needn't have them.
func (m Mapping) listIdentifyingLabels(alert incident.Alert) []string {
	labels := slices.Concat(m.Cluster, m.Group, []string{"connector"})

	// A cluster that isn't named may have been found by any label of a selector.
	if !slices.Contains(m.configured, First(alert.Labels, m.Cluster)) {
		for _, cluster := range m.listCandidates() {
			for _, selector := range cluster.Selectors {
				labels = slices.AppendSeq(labels, maps.Keys(selector))
			}
		}
	}

	// A group that isn't named may have been found by its client's id.
	if First(alert.Labels, m.Group) == "" {
		labels = append(labels, "client_id")
	}

	switch alert.Subject.Kind {
	case incident.SubjectTopic:
		labels = append(labels, m.Topic...)
	case incident.SubjectBroker, incident.SubjectInstance:
		for _, names := range [][]string{m.Broker, m.Volume, m.Pod, m.Instance} {
			if First(alert.Labels, names) != "" {
				labels = append(labels, names...)
				break
			}
		}
	case incident.SubjectGroup, incident.SubjectCluster, incident.SubjectConnector:
	}

	return labels
}
