package preflight

import (
	"fmt"
	"net/url"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/alertmanager"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// botWebhook is a webhook that is taken for the bot's.
type botWebhook struct {
	webhook
	receiver string
	// hidden says that Alertmanager doesn't show the URL, so that only the name tells.
	hidden bool
}

// findBotWebhooks returns the best fits among all receivers. If there is none, it adds one finding.
func (r routeTree) findBotWebhooks(f *findings) ([]botWebhook, delivery) {
	var byBoth, byPath, byName []botWebhook
	var hidden []string
	var misdirected *url.URL
	misdirectedBy := ""

	for _, rc := range r.Receivers {
		for _, w := range rc.Webhooks {
			u, err := url.Parse(w.URL)
			hook := botWebhook{webhook: w, receiver: rc.Name, hidden: err != nil || u.Host == ""}
			if hook.hidden {
				if alertmanager.IsBotReceiver(rc.Name) && len(rc.Webhooks) == 1 {
					byName = append(byName, hook)
				}
				hidden = append(hidden, rc.Name)
				continue
			}

			service, _, _ := strings.Cut(u.Hostname(), ".")
			switch named := alertmanager.IsBotReceiver(rc.Name) || alertmanager.IsBotReceiver(service); {
			case named && strings.HasSuffix(u.Path, webhookPath): // a proxy may add a prefix
				byBoth = append(byBoth, hook)
			case u.Path == webhookPath:
				byPath = append(byPath, hook)
			case named:
				misdirected = u
				misdirectedBy = rc.Name
			}
		}
	}

	for _, hooks := range [][]botWebhook{byBoth, byPath, byName} {
		if len(hooks) > 0 {
			return hooks, deliveryPossible
		}
	}

	switch {
	case len(hidden) > 0:
		f.add(Warning, "I can't tell whether one of Alertmanager's receivers is me: "+say.List(unique(hidden)),
			"It hides their URLs. Give me a receiver of my own named kafka-oncall, or send a test: kafka-oncall test-alert")
		return nil, deliveryPossible
	case misdirected != nil:
		// A team may have given its pager this very name.
		f.add(Fault, fmt.Sprintf("Alertmanager's receiver %s posts to %s, where I take no alerts", misdirectedBy, misdirected.Path),
			fmt.Sprintf("If it pages somebody, leave it, and add a receiver like that of deploy/alertmanager/receiver.yaml. Only if %s is this bot, set:", misdirected.Host),
			"url: "+misdirected.Scheme+"://"+misdirected.Host+webhookPath)
	default:
		f.add(Fault, "Alertmanager has no receiver that leads to me", "Merge deploy/alertmanager/receiver.yaml into alertmanager.yml and reload it.")
	}

	return nil, deliveryNone
}

// dropBot returns the receivers other than the bot's.
func dropBot(receivers []string, hooks []botWebhook) []string {
	return slices.DeleteFunc(slices.Clone(receivers), func(name string) bool {
		return slices.ContainsFunc(hooks, func(h botWebhook) bool { return h.receiver == name })
	})
}

// containsRoute reports whether r or a route below it fits.
func (r *route) containsRoute(fits func(*route) bool) bool {
	return fits(r) || slices.ContainsFunc(r.Routes, func(child *route) bool { return child.containsRoute(fits) })
}

func (r *route) hasUnreadableMatcher() bool {
	return slices.ContainsFunc(r.Matchers, func(text string) bool { return !matcher.MatchString(text) })
}

// UnmarshalYAML also notes whether the receiver has any integration. Their kinds grow with each release of
// Alertmanager, but all keys end alike.
func (r *receiver) UnmarshalYAML(unmarshal func(any) error) error {
	type fields receiver
	if err := unmarshal((*fields)(r)); err != nil {
		return err
	}

	var keys map[string]any
	if err := unmarshal(&keys); err != nil {
		return err
	}

	r.isEmpty = true
	for key, value := range keys {
		integrations, _ := value.([]any)
		if strings.HasSuffix(key, "_configs") && len(integrations) > 0 {
			r.isEmpty = false
		}
	}

	return nil
}

// dropEmpty returns the receivers that notify somebody.
func (r routeTree) dropEmpty(names []string) []string {
	return slices.DeleteFunc(slices.Clone(names), func(name string) bool {
		return slices.ContainsFunc(r.Receivers, func(rc receiver) bool { return rc.Name == name && rc.isEmpty })
	})
}

// showsIntegrations reports whether any receiver has one. Some versions of Mimir show only the names.
func (r routeTree) showsIntegrations() bool {
	return slices.ContainsFunc(r.Receivers, func(rc receiver) bool { return !rc.isEmpty })
}
