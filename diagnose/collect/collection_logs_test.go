package collect

import (
	"context"
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/loki"
)

func TestLokiLearnsThePodsOfLostMembers(t *testing.T) {
	now := time.Date(2031, 3, 1, 10, 0, 0, 0, time.UTC)
	ago := func(minutes time.Duration) time.Time { return now.Add(-minutes * time.Minute) }
	members := []diagnose.RecordMember{{ID: "a", Host: "/10.0.0.1"}, {ID: "b", Host: "/10.0.0.2"}, {ID: "c", Host: "/10.0.0.3"}}

	group := diagnose.Group{ID: "mail"}
	group.History.Records = []diagnose.GroupRecord{
		{At: ago(60), Members: members},
		{At: ago(30), Members: members[:2]}, // before the window
		{At: ago(5), Members: members[:1]},
	}

	c := &collection{r: &Runner{cfg: RunnerConfig{Loki: &loki.Client{}}}, groups: []diagnose.Group{group}}
	c.q.At, c.q.Window = now, 10*time.Minute
	c.pods.pods = []diagnose.Pod{{Namespace: "shop", Name: "mail-1", IP: "10.0.0.2", FirstSeen: ago(20), LastSeen: now}}
	c.watcher.Losses = []diagnose.Loss{{Group: "mail", Host: "/10.0.0.9", By: ago(2)}, {Group: "other", Host: "/10.0.0.2", By: ago(1)}}

	want := []loki.Loss{{At: ago(2)}, {At: ago(5), Pod: "mail-1", Namespace: "shop"}}
	if got := c.listLossesForLogs(); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// onePod is a Prometheus by which all members run in the pod orders-0.
type onePod struct{ fakeMetrics }

func (*onePod) Pods(_ context.Context, at time.Time, _ time.Duration, hosts, _ []string) (diagnose.Reading, []diagnose.Pod) {
	pod := diagnose.Pod{Namespace: "shop", Name: "orders-0", IP: diagnose.MemberAddress(hosts[0]), LastSeen: at}

	return diagnose.Reading{Status: diagnose.StatusOK, AsOf: at}, []diagnose.Pod{pod}
}

func TestADiagnosisReadsTheLostMembersPod(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if query := r.FormValue("query"); query != `{namespace="shop", pod="orders-0"}` {
			t.Errorf("asked %s", query)
		}

		w.Header().Set("Connection", "close") // an idle socket would stop the fake clock
		fmt.Fprintf(w, `{"data":{"resultType":"streams","result":[{"stream":{"pod":"orders-0"},"values":[["%s","Heartbeat poll expired"]]}]}}`, r.FormValue("start"))
	}))
	defer server.Close()

	synctest.Test(t, func(t *testing.T) {
		logs, err := loki.New(loki.Config{URL: server.URL, Queries: []string{`{namespace="{{member_namespace}}", pod="{{member_pod}}"}`}})
		if err != nil {
			t.Fatal(err)
		}

		kafka := busy(t)
		runner := kafka.runner(&onePod{}, nil)
		runner.cfg.Loki = logs

		evidence := kafka.collect(runner, diagnose.Request{Target: diagnose.Target{Group: "orders"}})
		if found := evidence.LogText.Findings; !evidence.Logs.OK() || len(found) != 1 || found[0].Origin != "orders-0" {
			t.Errorf("%+v, %+v", evidence.Logs, found)
		}
	})
}
