package alertmanager

import (
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"reflect"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

func TestClientAlerts(t *testing.T) {
	for _, version := range []string{"0.25", "0.35"} {
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/prefix/api/v2/alerts" {
				t.Errorf("asked %s", r.URL.Path)
			}
			_, _ = w.Write([]byte(sample(t, version+"/api_v2_alerts.json")))
		}))
		got, err := NewClient(srv.URL+"/prefix/", srv.Client()).Alerts(t.Context())
		srv.Close()
		if err != nil || len(got) == 0 || len(got[0].Fingerprint) != 16 {
			t.Errorf("%s: %+v %v", version, got, err)
		}
	}
}

func TestClientErrorsHideTheURL(t *testing.T) {
	bad := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(500) }))
	defer bad.Close()
	closed := httptest.NewServer(nil)
	closed.Close()
	for _, url := range []string{bad.URL, closed.URL, "http://user:secret@%zz"} {
		_, err := NewClient(url, http.DefaultClient).Alerts(t.Context())
		if err == nil || strings.Contains(err.Error(), "127.0.0.1") || strings.Contains(err.Error(), "secret") {
			t.Errorf("%s: %v", url, err)
		}
	}
}

// A silenced or inhibited alert still fires, and nothing is sent about it.
func TestStillFiring(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v2/silences" {
			_, _ = w.Write([]byte(`[{"id":"x","endsAt":"2026-12-22T09:00:00.000Z","createdBy":"ana"},{"id":"y","endsAt":"2026-12-22T10:00:00.000Z"}]`))
			return
		}
		_, _ = w.Write([]byte(`[{"fingerprint":"a","status":{"state":"active"}},{"fingerprint":"b","status":{"state":"suppressed","silencedBy":["x"]}},
{"fingerprint":"d","status":{"state":"suppressed","inhibitedBy":["a"]}}]`))
	}))
	defer srv.Close()
	c := NewClient(srv.URL, srv.Client())
	got, err := c.StillFiring(t.Context(), []string{"a", "b", "c", "d"})
	want := incident.Asked{Known: true, Firing: []string{"a", "b", "d"}, Muted: []incident.Suppressed{
		{Fingerprint: "b", By: "ana", Until: time.Date(2026, 12, 22, 9, 0, 0, 0, time.UTC)}, {Fingerprint: "d"},
	}}
	if err != nil || !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v, %v", got, want, err)
	}
	srv.Close()
	if got, err := c.StillFiring(t.Context(), []string{"a"}); got.Known || err == nil {
		t.Errorf("a failed question counts as an answer: %v", err)
	}
}

func TestSilence(t *testing.T) {
	now := time.Date(2026, 12, 22, 2, 0, 0, 0, time.UTC)
	for _, c := range []struct {
		name, answer, safe string
		code               int
	}{
		{"taken", `{"silenceID":"x"}`, "", 200},
		{"refused", `"bad matcher."`, "Alertmanager refused it: bad matcher.", 400},
		{"a proxy in between", `<html>secret.internal</html>`, "Alertmanager refused it with status 403.", 403},
	} {
		var got string
		srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			body, _ := io.ReadAll(r.Body)
			got = r.Method + " " + r.URL.Path + " " + string(body)
			w.WriteHeader(c.code)
			_, _ = w.Write([]byte(c.answer))
		}))
		err := NewClient(srv.URL, srv.Client()).Silence(t.Context(), Silence{Matchers: []Matcher{{"alertname", "A"}}, Ends: now.Add(time.Hour), By: "ana", Comment: "why"}, now)
		srv.Close()
		const want = `POST /api/v2/silences {"matchers":[{"name":"alertname","value":"A","isRegex":false,"isEqual":true}],` +
			`"startsAt":"2026-12-22T02:00:00Z","endsAt":"2026-12-22T03:00:00Z","createdBy":"ana","comment":"why"}`
		if got != want {
			t.Errorf("%s: sent %s", c.name, got)
		}
		var safe interface{ Safe() string }
		if (err == nil) != (c.safe == "") || err != nil && (!errors.As(err, &safe) || safe.Safe() != c.safe) {
			t.Errorf("%s: %v", c.name, err)
		}
	}
}

// A silence must not keep quiet what is about anything else.
func TestIdentify(t *testing.T) {
	group, broker := incident.Subject{Kind: incident.SubjectGroup, Name: "orders"}, incident.Broker(3)
	for _, c := range []struct {
		name    string
		subject incident.Subject
		labels  string
		want    string
	}{
		{"a group", group, "alertname=Lag cluster=prod consumergroup=orders topic=pay pod=exporter-1 severity=page", "alertname=Lag cluster=prod consumergroup=orders"},
		{"a broker", broker, "alertname=Cache cluster=prod broker_id=3 instance=b3:7071 pod=kafka-3", "alertname=Cache broker_id=3 cluster=prod"},
		{"a broker with a group", broker, "alertname=Cache broker_id=3 group=orders", "alertname=Cache broker_id=3 group=orders"},
		{"a broker known by its pod", broker, "alertname=Cache pod=kafka-3 instance=b3:7071", "alertname=Cache pod=kafka-3"},
		{"a topic", incident.Subject{Kind: incident.SubjectTopic, Name: "pay"}, "alertname=Old topic=pay partition=1", "alertname=Old topic=pay"},
		{"the cluster", incident.Subject{Kind: incident.SubjectCluster}, "alertname=NoController cluster=prod severity=page", "alertname=NoController cluster=prod"},
		{"nobody knows what", incident.Subject{Kind: incident.SubjectCluster}, "alertname=Custom severity=page team=x", "alertname=Custom severity=page team=x"},
		{"a shipped rule", incident.Subject{Kind: incident.SubjectCluster}, "alertname=KafkaOncallNoLeader job=bot kafka_oncall_rule=bot", "alertname=KafkaOncallNoLeader job=bot"},
		{"no name", group, "consumergroup=orders", ""},
		{"a label that was cut", group, "alertname=Lag consumergroup=or…", ""},
	} {
		labels := map[string]string{}
		for _, l := range strings.Fields(c.labels) {
			k, v, _ := strings.Cut(l, "=")
			labels[k] = v
		}
		var got []string
		for _, m := range DefaultMapping().Identify(incident.Alert{Subject: c.subject, Labels: labels}) {
			got = append(got, m.Name+"="+m.Value)
		}
		if strings.Join(got, " ") != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}
