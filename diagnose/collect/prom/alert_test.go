package prom

import (
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// An expression is taken apart into what is measured and where it fires.
func TestMeasure(t *testing.T) {
	for text, want := range map[string]string{
		`lag > 10000`:                               `lag > 10000`,
		`10000 < lag`:                               `lag > 10000`,
		`(sum by (group) (lag)) >= 5 * 60`:          `(sum by (group) (lag)) >= 300`,
		`free / size * 100 < 10 and size > 1024^3`:  `free / size * 100 < 10`,
		`rate(errors[5m]) > -1 unless on () paused`: `rate(errors[5m]) > -1`,
		`lag > on (group) limit`:                    `lag > ?`,
		`lag > 1 / 0`:                               `lag > ?`,
		`lag > bool 5`:                              `lag > bool 5  ?`,
		`absent(up)`:                                `absent(up)  ?`,
		`a > 1 or b > 2`:                            `a > 1 or b > 2  ?`,
		`lag >`:                                     `  ?`,
		``:                                          `  ?`,
		strings.Repeat("(", 5000):                   `  ?`,
	} {
		m := measure(text)
		threshold := "?"
		if m.threshold != nil {
			threshold = fmt.Sprint(*m.threshold)
		}
		if got := m.of + " " + m.sign + " " + threshold; got != want {
			t.Errorf("%.60s\n got %s\nwant %s", text, got, want)
		}
	}
}

// rulesAPI answers the rules, their queries and HELP texts. Anything else that is
// asked fails the test: what comes with an alert is never evaluated.
type rulesAPI struct {
	t       *testing.T
	rules   []map[string]any
	help    map[string]string
	results map[string]string
}

func (a rulesAPI) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	var data any
	switch r.URL.Path {
	case "/api/v1/rules":
		data = map[string]any{"groups": []any{map[string]any{"name": "g", "rules": a.rules}}}
	case "/api/v1/metadata":
		name := r.URL.Query().Get("metric")
		help, known := a.help[name]
		if !known {
			a.t.Errorf("asked for the HELP text of %q", name)
		}
		data = map[string]any{name: []any{map[string]any{"type": "gauge", "help": help}}}
	case "/api/v1/query":
		query := r.FormValue("query")
		if strings.Contains(query, "evil") {
			a.t.Errorf("ran what came with the alert: %s", query)
		}
		kind := "vector"
		if strings.HasSuffix(query, "]") {
			kind = "matrix"
		}
		data = map[string]any{"resultType": kind, "result": json.RawMessage("[" + a.results[query] + "]")}
	default:
		a.t.Errorf("unexpected call: %s", r.URL)
	}
	_ = json.NewEncoder(w).Encode(map[string]any{"status": "success", "data": data})
}

func rule(name, query string, alerts ...any) map[string]any {
	return map[string]any{
		"type": "alerting", "name": name, "query": query, "state": "firing", "health": "ok",
		"labels": map[string]string{"severity": "critical", "team": "{{ $labels.team }}"}, "alerts": alerts, "lastEvaluation": "2026-11-30T02:16:00Z",
	}
}

func firingAt(value, group string) any {
	return map[string]any{"state": "firing", "value": value, "activeAt": "2026-11-30T02:10:00Z", "labels": map[string]string{"group": group, "severity": "critical"}}
}

func TestAlertIsReadFromTheRules(t *testing.T) {
	const (
		mirror  = "kafka_connect_mirror_mirrorsourceconnector_record_age_ms"
		leaders = `kafka_server_ReplicaManager_Value{name="LeaderCount"}`
		isr     = `kafka_server_ReplicaManager_Value{name="AtMinIsrPartitionCount"}`
	)
	trigger := func(name, severity string) diagnose.Trigger {
		return diagnose.Trigger{
			AlertName: name, Expression: `topk(1e9, {__name__=~".+"}) > kafka_evil`,
			Labels: map[string]string{"alertname": name, "severity": severity, "group": "b", "team": "x", "replica": "p1"},
		}
	}
	api := rulesAPI{t: t, help: map[string]string{
		mirror: "Mirror lag kafka.connect.mirror:name=null,type=MirrorSourceConnector,attribute=record-age-ms", "kafka_server_ReplicaManager_Value": "Partitions at their minimum.",
	}, rules: []map[string]any{
		{"type": "recording", "name": "Lag", "query": "vector(1)", "health": "ok"},
		rule("Lag", mirror+" > 10000", firingAt("1", "a"), firingAt("1.84e+04", "b")),
		rule("Leaders", leaders+" < 20", firingAt("NaN", "b")),
		rule("Isr", isr+" > 0", firingAt("3", "a")),
	}}
	for _, tc := range []struct {
		name, severity string
		want           string
	}{
		{"Lag", "critical", "ok > 10000 at 18400 [{" + mirror + " false MirrorSourceConnector}]"},
		{"Leaders", "critical", "ok < 20 at ? [{kafka_server_ReplicaManager_Value true }]"},
		{"Isr", "critical", "ok > 0 at ? [{kafka_server_ReplicaManager_Value false kafka_server_ReplicaManager_Value (Partitions at their minimum)}]"},
		{"Lag", "warning", "empty  ? at ? [{kafka_evil false }]"},
		{"Unknown", "critical", "empty  ? at ? [{kafka_evil false }]"},
	} {
		p := promAt(t, api, Config{ExternalURL: "https://prom.example.org"})
		a := p.Alert(t.Context(), lookAt, lookBack, trigger(tc.name, tc.severity))
		got := fmt.Sprintf("%s %s %s at %s %v", a.Status, a.Comparison, orUnknown(a.Threshold), orUnknown(a.Value), a.Metrics)
		if got != tc.want {
			t.Errorf("%s %s:\n got %s\nwant %s", tc.name, tc.severity, got, tc.want)
		}
		if vouched := a.OK(); vouched != (a.Expression != "") || vouched != (a.Link != "") {
			t.Errorf("%s %s: expression %q, link %q", tc.name, tc.severity, a.Expression, a.Link)
		}
	}
}

func TestAlertHasHistoryAndPeers(t *testing.T) {
	const prod = ` and on (env) label_replace(vector(1), "env", "prod", "", "")`
	sample := func(labels, value string) string { return `{"metric":{` + labels + `},"value":[1,"` + value + `"]}` }
	api := rulesAPI{t: t, help: map[string]string{"size": ""}, rules: []map[string]any{rule("Sum", "sum by (env) (size) > 5"), rule("Each", "size > 5")}, results: map[string]string{
		"sum by (env) (size)":                         sample(`"env":"prod"`, "9") + "," + sample(`"env":"dev"`, "70"),
		"((sum by (env) (size))" + prod + ")[20m:1m]": `{"metric":{},"values":[[60,"2"],[120,"NaN"],[180,"9"]]}`,
		"(sum by (env, topic) (size))" + prod:         sample(`"env":"prod","topic":"a"`, "1") + "," + sample(`"env":"prod","topic":"b"`, "8"),
		"size":                                        sample(`"env":"prod","instance":"k1"`, "6") + "," + sample(`"env":"prod","instance":"k2"`, "3") + "," + sample(`"env":"dev","instance":"k3"`, "70"),
	}}
	for name, want := range map[string]string{"Sum": "9 2 topic [{b 8 false} {a 1 false}]", "Each": "6 0 instance [{k1 6 true} {k2 3 false}]"} {
		trigger := diagnose.Trigger{AlertName: name, Labels: map[string]string{"env": "prod", "instance": "k1", "note": "evil"}}
		a := promAt(t, api, Config{}).Alert(t.Context(), lookAt, lookBack, trigger)
		if got := fmt.Sprintf("%s %d %s %v", orUnknown(a.Value), len(a.History), a.PeerKind, a.Peers); got != want {
			t.Errorf("%s: got %s, want %s", name, got, want)
		}
	}
}

func TestAlertContextSurvivesRuleShapes(t *testing.T) {
	// Each broker has its own job, and the rule replaces the label severity.
	sample := func(id, value string) string {
		return `{"metric":{"kafka_cr":"k","job":"k-` + id + `","brokerId":"` + id + `","severity":"none"},"value":[1,"` + value + `"]}`
	}
	api := rulesAPI{t: t, help: map[string]string{"size": "", "other": ""}, rules: []map[string]any{rule("Either", "other > 1 or (size > 5 or other > 2)")}, results: map[string]string{
		"other > 1": sample("2", "4"), "size > 5": sample("1", "6"), "size": sample("1", "6") + "," + sample("2", "3"),
	}}
	trigger := diagnose.Trigger{AlertName: "Either", Labels: map[string]string{"brokerId": "1", "severity": "critical"}}
	a := promAt(t, api, Config{}).Alert(t.Context(), lookAt, lookBack, trigger)
	if got := fmt.Sprint(orUnknown(a.Value), a.Comparison, orUnknown(a.Threshold), a.Peers); got != "6>5[{1 6 true} {2 3 false}]" {
		t.Error(got)
	}
}

func TestTrafficChangeNamesTheTopic(t *testing.T) {
	sel, err := parseSelector(topicBytesIn)
	if err != nil {
		t.Fatal(err)
	}
	rate := "sum by (topic) (rate(" + sel.overRange(2*time.Minute) + "))"
	const steady = `{"metric":{"topic":"steady"},"value":[1,"900"]}`
	api := rulesAPI{t: t, results: map[string]string{
		"quantile_over_time(0.5, " + rate + "[15m:1m])": steady,
		rate: steady + `,{"metric":{"topic":"new"},"value":[1,"500"]}`,
	}}
	if got := promAt(t, api, Config{}).Alert(t.Context(), lookAt, lookBack, diagnose.Trigger{}).Traffic; got != (diagnose.TrafficChange{Topic: "new", After: 500, Total: 900}) {
		t.Errorf("%+v", got)
	}
}

func orUnknown(v *float64) string {
	if v == nil {
		return "?"
	}
	return fmt.Sprint(*v)
}

// Without its rules, Prometheus still leaves the series that the alert's link names.
func TestAlertWithoutRules(t *testing.T) {
	refuse := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { http.Error(w, "no", http.StatusForbidden) })
	a := promAt(t, refuse, Config{}).Alert(t.Context(), lookAt, lookBack, diagnose.Trigger{AlertName: "Lag", Expression: "kafka_consumergroup_lag > 5"})
	if a.Status != diagnose.StatusForbidden || !reflect.DeepEqual(a.Metrics, []diagnose.AlertMetric{{Name: "kafka_consumergroup_lag", Watched: true}}) {
		t.Errorf("%+v", a)
	}
}

// Every selector in the tables can be read, so that none is silently unwatched.
func TestWatchedSelectorsCanBeRead(t *testing.T) {
	for _, s := range promAt(t, http.NotFoundHandler(), Config{}).watched() {
		if s.name() == nil {
			t.Errorf("%s names no series", s)
		}
	}
}
