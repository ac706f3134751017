package preflight

import (
	"fmt"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

func TestPagesAreFollowedThroughTheRoutes(t *testing.T) {
	to := routeTree{Route: &route{Receiver: "kafka-oncall", GroupBy: []string{"alertname"}, Routes: []*route{
		{Matchers: []string{`team="shop"`}, GroupBy: []string{"incident", "severity", "escalation"}, Routes: []*route{{Receiver: "shop-pager"}}},
		{Matchers: []string{`team="search"`}, Receiver: "search-pager"},
	}}}
	to.Receivers = []receiver{{Name: "shop-pager"}, {Name: "search-pager"}}
	for team, want := range map[string]string{"shop": "go to receiver shop-pager", "search": "can merge into one page", "": "page nobody"} {
		f := &findings{}
		if f.followPage(to, []botWebhook{{receiver: "kafka-oncall"}}, "prod", team); !strings.Contains(f.all[0].What, want) {
			t.Errorf("team %q: %v, want %q", team, f.all, want)
		}
	}
	f, labels := &findings{}, map[string]string{"team": "shop"}
	f.reportDoublePages(to, []Alert{{Name: "KafkaGroupUnread", repeatsIncident: true, labels: labels}, {Name: "Own", labels: labels}}, []string{"shop-pager"})
	if len(f.all) != 1 || !strings.HasSuffix(f.all[0].What, "also gets KafkaGroupUnread") {
		t.Errorf("double pages: %v", f.all)
	}
}

func TestOwnersAndIdlePatternsAreReported(t *testing.T) {
	cfg := bot.Config{Config: routing.Config{Channel: "C1", Teams: []routing.Team{{Name: "shop", Channel: "C2", Groups: []string{"orders*", "cart"}}}, Routes: []routing.Route{{Match: map[string]string{"group": "gone"}, Channel: "C3"}}}}
	f, names := &findings{}, diagnose.Names{Groups: []string{"orders", "orders-eu", "stray"}}
	f.reportOwners(cfg, "prod", names.Groups)
	f.reportIdlePatterns(cfg, map[string]diagnose.Names{"prod": names})
	for _, want := range []string{"{prod {C2 shop} [orders orders-eu] false}", "No team owns group stray", `pattern "cart" matches no group`, "routes[0] matches no group"} {
		if got := fmt.Sprint(f.all); !strings.Contains(got, want) || len(f.all) != 4 {
			t.Errorf("%s lacks %s", got, want)
		}
	}
}

// Some versions of Mimir show only the receivers' names.
func TestHiddenIntegrationsAreOnlyAWarning(t *testing.T) {
	to := readRouting(t, "route: {receiver: pager, group_by: [incident, team, severity, escalation]}\nreceivers: [{name: pager}, {name: other}]")

	f := &findings{}
	f.followPage(to, nil, "prod", "shop")

	if len(f.all) != 1 || f.all[0].State != Warning || !strings.Contains(f.all[0].What, "may page nobody") {
		t.Errorf("got %v, want one warning", f.all)
	}
}

func TestAnOlderPageRouteIsOnlyAWarning(t *testing.T) {
	for groupBy, lacks := range map[string]string{
		"incident":                             "severity and escalation",
		"incident, severity":                   "escalation",
		"incident, team, severity, escalation": "",
		"'...'":                                "",
	} {
		const receivers = "receivers: [{name: pager, pagerduty_configs: [{routing_key: key}]}]"
		to := readRouting(t, "route: {receiver: pager, group_by: ["+groupBy+"]}\n"+receivers)

		f := &findings{}
		f.followPage(to, nil, "prod", "shop")

		_, named, _ := strings.Cut(f.all[0].What, "group_by lacks ")
		if named != lacks || (f.all[0].State == Warning) != (lacks != "") {
			t.Errorf("group_by [%s] gets %v, want it to lack %q", groupBy, f.all, lacks)
		}
	}
}
