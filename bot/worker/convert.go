package worker

import (
	"maps"
	"net/url"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/paging"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// convertAlert turns a received alert into what an incident keeps of it.
func (w *Worker) convertAlert(received alertmanager.Alert, mapped alertmanager.Mapped) incident.Alert {
	summary := alertmanager.First(received.Annotations, []string{"summary", "message", "description"})
	runbook := alertmanager.First(received.Annotations, []string{"runbook_url", "runbook"})

	return incident.Alert{
		Fingerprint:   received.Fingerprint,
		Name:          received.Name(),
		Kind:          mapped.Kind,
		Firing:        received.Firing,
		StartsAt:      received.StartsAt,
		EndsAt:        received.EndsAt,
		Severity:      mapped.Severity,
		Subject:       mapped.Subject(),
		Topic:         mapped.Topic,
		Labels:        w.limitLabels(received.Labels),
		Summary:       richtext.Clean(summary, card.MaxText),
		RunbookURL:    w.rewriteLink(runbook),
		Shipped:       isShipped(received),
		ReadsBot:      received.Labels[alertrule.ShippedLabel] == alertrule.ReadsBot,
		SourceURL:     w.rewriteLink(received.GeneratorURL),
		Expression:    mapped.Expression,
		Measure:       mapped.Measure,
		ClusterAdvice: richtext.Clean(mapped.ClusterAdvice, card.MaxText),
		ErrorName:     mapped.ErrorName,
	}
}

// isShipped reports whether an alert comes from a rule that ships with the bot. The rules of earlier releases have no
// label, and are known by their runbook links.
func isShipped(alert alertmanager.Alert) bool {
	return alert.Labels[alertrule.ShippedLabel] != "" ||
		strings.HasPrefix(alert.Annotations[paging.AnnotationRunbook], paging.ClassPages)
}

// maxLabelBytes is how much an incident keeps of an alert's labels: more than a card shows, and too little to fill
// memory.
const maxLabelBytes = 2048

// limitLabels returns the labels that fit into maxLabelBytes: first those that the bot reads, then the others by name.
func (w *Worker) limitLabels(labels map[string]string) map[string]string {
	kept := map[string]string{}
	room := maxLabelBytes

	keep := func(name string) {
		value, exists := labels[name]
		_, isKept := kept[name]
		size := len(name) + len(value)

		if exists && !isKept && size <= room {
			kept[name] = value
			room -= size
		}
	}

	for _, name := range w.Config().LabelsRead() {
		keep(name)
	}
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		keep(name)
	}

	return kept
}

// maxLinkBytes is the length of the longest link that is kept.
const maxLinkBytes = 2048

// rewriteLink rewrites an alert's link by the longest prefix in Settings.Links that fits. It returns "" for a link that
// leads anywhere else than the configuration allows.
func (w *Worker) rewriteLink(link string) string {
	longest := ""
	for prefix := range w.Config().Links {
		if strings.HasPrefix(link, prefix) && len(prefix) > len(longest) {
			longest = prefix
		}
	}
	link = w.Config().Links[longest] + strings.TrimPrefix(link, longest)

	parsed, err := url.Parse(link)
	isHTTP := err == nil && (parsed.Scheme == "http" || parsed.Scheme == "https")
	if !isHTTP || len(link) > maxLinkBytes || parsed.User != nil {
		return ""
	}

	if !w.Config().LinksTo(parsed.Hostname()) {
		w.Log.Debug("a link was left out; link_hosts can allow its host", "host", parsed.Hostname())
		return ""
	}

	return parsed.String()
}
