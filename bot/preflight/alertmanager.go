package preflight

import (
	"cmp"
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/goccy/go-yaml"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// webhookPath is where the bot takes alerts.
const webhookPath = "/webhook/alertmanager"

// routeTree is the part of Alertmanager's configuration that says who is told.
type routeTree struct {
	Route       *route       `yaml:"route"`
	Receivers   []receiver   `yaml:"receivers"`
	Inhibitions []inhibition `yaml:"inhibit_rules"`
}

type receiver struct {
	Name     string    `yaml:"name"`
	Webhooks []webhook `yaml:"webhook_configs"`
	// isEmpty says that it shows no integration, so that it drops what it gets.
	isEmpty bool
}

type webhook struct {
	URL      string `yaml:"url"`
	Resolved *bool  `yaml:"send_resolved"`
	HTTP     struct {
		Authorization *struct {
			File string `yaml:"credentials_file"`
		} `yaml:"authorization"`
	} `yaml:"http_config"`
}

// route is a node of Alertmanager's tree.
type route struct {
	Receiver string            `yaml:"receiver"`
	Match    map[string]string `yaml:"match"`
	MatchRE  map[string]string `yaml:"match_re"`
	Matchers []string          `yaml:"matchers"`
	GroupBy  []string          `yaml:"group_by"`
	Continue bool              `yaml:"continue"`
	Routes   []*route          `yaml:"routes"`
}

// receivers are those that an alert goes to.
func (r *route) receivers(labels map[string]string, above string) (names []string) {
	for _, leaf := range r.listLeaves(labels, route{Receiver: above}) {
		names = append(names, leaf.Receiver)
	}
	return names
}

// listLeaves walks the tree as Alertmanager does, and returns the receiver and grouping of each route at which an alert ends.
func (r *route) listLeaves(labels map[string]string, above route) (all []route) {
	if !r.matches(labels) {
		return nil
	}
	if above.Receiver = cmp.Or(r.Receiver, above.Receiver); r.GroupBy != nil {
		above.GroupBy = r.GroupBy
	}

	for _, child := range r.Routes {
		found := child.listLeaves(labels, above)
		all = append(all, found...)
		if len(found) > 0 && !child.Continue {
			break
		}
	}

	if len(all) == 0 {
		return []route{above}
	}

	return all
}

var matcher = regexp.MustCompile(`^\s*"?([^"=!~\s]+)"?\s*(=~|!~|!=|=)\s*"?(.*?)"?\s*$`)

func (r *route) matches(labels map[string]string) bool {
	for name, value := range r.Match {
		if labels[name] != value {
			return false
		}
	}

	for name, pattern := range r.MatchRE {
		if !whole(pattern, labels[name]) {
			return false
		}
	}

	for _, text := range r.Matchers {
		m := matcher.FindStringSubmatch(text)
		if m == nil {
			continue
		}

		value := strings.NewReplacer(`\\`, `\`, `\"`, `"`).Replace(m[3])
		fits := labels[m[1]] == value
		if strings.HasSuffix(m[2], "~") {
			fits = whole(value, labels[m[1]])
		}

		if fits == strings.HasPrefix(m[2], "!") {
			return false
		}
	}

	return true
}

func whole(pattern, value string) bool {
	re, err := regexp.Compile("^(?:" + pattern + ")$")
	return err == nil && re.MatchString(value)
}

// checkAlertmanager proves that alerts are sent to the bot, and notes it in each.
func (s Setup) checkAlertmanager(ctx context.Context, alerts []Alert) ([]Result, delivery) {
	f := &findings{about: "Alertmanager"}
	if s.Alertmanager.URL == "" {
		if slices.ContainsFunc(s.Sites, s.expectsAlerts) {
			f.add(Warning, "I don't know where Alertmanager is, so I can't see whether it sends me alerts",
				"Set alertmanager.url. I also ask there whether an alert still fires, and silence it if you want.")
		} else if len(s.Sites) > 0 {
			f.fine("none is set, so I checked no alert rules or routes")
		}

		return f.all, deliveryUnknown
	}

	to, t := s.routing(ctx, f)
	if t != nil {
		f.add(Fault, t.what, t.fix)
		return f.all, deliveryPossible
	}

	if hooks, delivered := to.findBotWebhooks(&findings{}); len(hooks) == 0 && s.postsIncidents() && !slices.ContainsFunc(s.Sites, s.expectsAlerts) {
		return f.all, delivered // it is only the way out
	}

	hooks, delivered := to.findBotWebhooks(f)
	if len(hooks) == 0 {
		return f.all, delivered
	}

	var names, unseen []string
	for _, hook := range hooks {
		if !to.Route.containsRoute(func(r *route) bool { return r.Receiver == hook.receiver }) {
			continue
		}

		names = append(names, hook.receiver)
		if hook.hidden {
			unseen = append(unseen, "URL")
		}

		if !s.checkWebhook(hook, f) {
			unseen = append(unseen, "token")
		}
	}

	const test = "Send a test: kafka-oncall test-alert"
	switch {
	case len(names) == 0:
		delivered = deliveryNone
		for i := range alerts {
			alerts[i].Routed = new(false)
		}
		f.add(Fault, "No route leads to receiver "+hooks[0].receiver, routeFix, to.routeLines(hooks[0].receiver, listNames(alerts)...)...)
	case !slices.ContainsFunc(alerts, func(a Alert) bool { return a.Subject != "" }):
		f.add(Warning, "I know no alert's labels, so I can't tell whether any takes the route to "+names[0], test)
	case to.Route.containsRoute((*route).hasUnreadableMatcher):
		f.add(Warning, "I can't read a matcher of the routes, so I can't tell where alerts go", test)
	default:
		f.followRoutes(to, hooks, alerts, s.Bot.Incident.Paging)
		if !slices.ContainsFunc(alerts, func(a Alert) bool { return a.Routed == nil || *a.Routed }) {
			delivered = deliveryNone
		}
	}

	if len(f.all) == 0 {
		what := "it routes alerts to receiver " + say.List(unique(names))
		if len(unseen) > 0 {
			what += ", whose " + say.List(unique(unseen)) + " only test-alert can check"
		}
		f.fine(what)
	}

	return f.all, delivered
}

// followRoutes reports alerts that miss the bot, or reach nobody else.
func (f *findings) followRoutes(to routeTree, hooks []botWebhook, alerts []Alert, paging incident.Paging) {
	name := hooks[0].receiver
	var lost, unsure, alone []string
	for i, a := range alerts {
		told := to.Route.receivers(a.labels, "")
		others := len(dropBot(told, hooks))
		alerts[i].Routed = new(others < len(told))

		switch {
		case a.foreign:
		case others == len(told) && a.Subject == "":
			unsure, alerts[i].Routed = append(unsure, a.Name), nil // its series' labels may yet fit a route
		case others == len(told):
			lost = append(lost, a.Name)
		case paging == incident.PageAll && !card.IsSelfAlert(a.Name), paging == incident.PageOwn && a.repeatsIncident: // its incident pages
		case others == 0 && a.Subject != "":
			alone = append(alone, a.Name)
		}
	}

	lost = unique(lost)
	alone = unique(alone)
	if len(lost) > 0 {
		f.add(Fault, "Alertmanager doesn't send me "+say.Some(lost, len(lost)), routeFix, to.routeLines(name, listNames(alerts)...)...)
	} else if unsure = unique(unsure); len(unsure) > 0 {
		f.add(Warning, "Alertmanager may not send me "+say.Some(unsure, len(unsure)), routeFix, to.routeLines(name, listNames(alerts)...)...)
	}

	if len(alone) > 0 {
		f.alone(alone, name, to.Route.Receiver)
	}
}

// alone warns of alerts that nobody else hears of: the bot calls nobody.
func (f *findings) alone(alerts []string, mine, top string) {
	what := "Alertmanager sends " + say.Some(alerts, len(alerts)) + " to nobody but me, and I wake nobody"
	if top == mine {
		f.add(Warning, what, "If somebody is to be called, give Alertmanager a receiver for that, and a route to it.")
		return
	}
	f.add(Warning, what, "If "+top+" is to have them too, put this last among the routes of alertmanager.yml, and reload it:", "- receiver: "+top)
}

func unique(names []string) []string {
	slices.Sort(names)
	return slices.Compact(names)
}

func (s Setup) routing(ctx context.Context, f *findings) (routeTree, *trouble) {
	var answer struct {
		Config struct {
			Original string `json:"original"`
		} `json:"config"`
	}

	var to routeTree
	ahead, t := s.Alertmanager.get(ctx, "/api/v2/status", &answer)
	if t != nil {
		return to, t
	}

	f.clock("Alertmanager", ahead)
	if err := yaml.Unmarshal([]byte(answer.Config.Original), &to); err != nil || to.Route == nil {
		return to, &trouble{"Something else than Alertmanager answers at " + s.Alertmanager.shown(), "Correct " + s.Alertmanager.Key + ".url."}
	}

	return to, nil
}

// checkWebhook looks at how alerts are sent. It returns false if the token couldn't be compared.
func (s Setup) checkWebhook(w botWebhook, f *findings) bool {
	caution := ""
	if w.hidden {
		caution = "I know this receiver only by its name: if it pages somebody, leave it and add one for me. "
	}

	if w.Resolved != nil && !*w.Resolved {
		f.add(Fault, "Alertmanager doesn't tell me when an alert ends", caution+"Correct receiver "+w.receiver+" in alertmanager.yml:", "send_resolved: true")
	}
	if len(s.Bot.WebhookTokens) == 0 {
		return true
	}

	auth := w.HTTP.Authorization
	if auth == nil {
		f.add(Fault, "Alertmanager sends no token, so I refuse its alerts", caution+"Add this to receiver "+w.receiver+" in alertmanager.yml, with the same token as in webhook.bearer_token_files:",
			"http_config:", "  authorization:", "    credentials_file: /etc/alertmanager/kafka-oncall.token")
		return true
	}

	// On the same machine the two files can be compared.
	token, err := textfile.ReadRaw(auth.File, textfile.MaxSecret)
	if err == nil && !slices.Contains(s.Bot.WebhookTokens, secret.Text(strings.TrimSpace(string(token)))) {
		f.add(Fault, "Alertmanager sends another token than I want, so I refuse its alerts", caution+"Copy the file of webhook.bearer_token_files to "+auth.File+".")
	}

	return err == nil
}
