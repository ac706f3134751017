package bot_test

import (
	"context"
	"errors"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/bot/env"
	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// Over a real socket: it listens, answers, and stops with a diagnosis and a
// connection open.
func TestListenAndStop(t *testing.T) {
	r := bottest.NewRig(t)
	r.Config.Listen, r.Config.StopTimeout = "127.0.0.1:0", 600*time.Millisecond
	looking := make(chan struct{}, 1)
	r.Oracle.Say = func(ctx ctxT, _ diagnose.Request) (diagnose.Diagnosis, error) {
		looking <- struct{}{}
		<-ctx.Done()
		return diagnose.Diagnosis{}, ctx.Err()
	}
	r.Start()
	url := "http://" + r.Server.Addr().String()
	resp, err := http.Post(url+"/webhook/alertmanager", "application/json", strings.NewReader(bottest.Webhook(bottest.Burst("3"))))
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%v %v", resp, err)
	}
	_ = resp.Body.Close()
	<-looking
	idle, err := net.Dial("tcp", r.Server.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	defer idle.Close()
	resp, err = http.Get(url + "/-/healthy")
	if err != nil {
		t.Fatal(err)
	}
	body, _ := io.ReadAll(resp.Body)
	_ = resp.Body.Close()
	if string(body) != "healthy\n" {
		t.Errorf("%q", body)
	}
	start := time.Now()
	_ = r.Server.Stop(context.Background())
	if took := time.Since(start); took > 3*time.Second {
		t.Errorf("stopping took %s", took)
	}
	if resp, err := http.Get(url + "/-/healthy"); err == nil {
		_ = resp.Body.Close()
		t.Error("it still answers")
	}
}

// A web page can make a browser post without a question beforehand, as long as
// it sends plain text. Alertmanager sends none of these headers.
func TestBrowsersMayNotPost(t *testing.T) {
	r := bottest.NewRig(t).Start()
	defer r.Stop()
	for name, header := range map[string][2]string{
		"newer browser": {"Sec-Fetch-Site", "cross-site"},
		"older browser": {"Origin", "https://elsewhere.example"},
	} {
		req := httptest.NewRequest(http.MethodPost, "/webhook/alertmanager", strings.NewReader(bottest.Webhook(bottest.Burst("3"))))
		req.Header.Set("Content-Type", "text/plain")
		req.Header.Set(header[0], header[1])
		w := httptest.NewRecorder()
		r.Server.Handler().ServeHTTP(w, req)
		if w.Code != http.StatusForbidden {
			t.Errorf("%s: %d", name, w.Code)
		}
	}
}

// A server that cannot start leaves nothing open.
func TestFailedStartCleansUp(t *testing.T) {
	busy, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer busy.Close()
	r := bottest.NewRig(t)
	r.Config.Listen = busy.Addr().String()
	r.Open()
	if err := r.Server.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "listening on") {
		t.Fatalf("started on a busy address: %v", err)
	}
	s, err := store.Open(t.Context(), store.Options{Path: r.Config.Store})
	if err != nil {
		t.Fatalf("the store was left open: %v", err)
	}
	_ = s.Close()
}

func TestTwoServersOverOneFile(t *testing.T) {
	r := bottest.NewRig(t)
	r.Open()
	defer r.Stop()
	other := &bottest.Rig{T: t, Config: r.Config, Slack: r.Slack, Oracle: r.Oracle, Log: r.Log}
	_, err := bot.New(other.Config, bot.Deps{Collector: r.Oracle, Poster: r.Slack, Responder: r.Slack, Playbooks: r.Server.Playbooks()})
	if !errors.Is(err, store.ErrInUse) {
		t.Errorf("got %v, want ErrInUse", err)
	}
}

func TestConfigProblemsAreNamed(t *testing.T) {
	c := bot.DefaultConfig()
	c.Parallel, c.CheckTimeout, c.Store = 0, 0, ""
	c.Routes = []routing.Route{{Channel: "#x"}}
	c.Clusters, c.LinkHosts, c.MaxNewThreads, c.MaxOpenIncidents = []routing.Cluster{{}}, []string{"https://wiki"}, 0, 0
	c.Incident.CheckTimes = []time.Duration{time.Minute, time.Second}
	err := c.Validate()
	for _, want := range []string{"channel:", "store:", "parallel:", "look_timeout:", "routes[0]:", "clusters[0]:", "link_hosts[0]:", "max_new_threads:", "max_open_incidents:", "incident.looks:"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s is not named in %v", want, err)
		}
	}
	if err := (bot.DefaultConfig()).Validate(); err == nil {
		t.Error("a configuration without a channel passed")
	}
}

// Anybody may ask whether the server is ready, and it writes to the disk to know.
func TestReadinessIsKeptForASecond(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		asked := 0
		r.Open(func(d *bot.Deps) {
			d.Ready = []httpapi.Check{{Name: "count", Do: func(context.Context) error { asked++; return nil }}}
		})
		r.Begin()
		defer r.Stop()
		for range 20 {
			r.Get("/-/ready")
		}
		if asked != 1 {
			t.Errorf("checked %d times in one moment", asked)
		}
		bottest.Pass(2 * time.Second)
		if code, _ := r.Get("/-/ready"); code != http.StatusOK || asked != 2 {
			t.Errorf("a second later: %d, checked %d times", code, asked)
		}
	})
}

// A time that cannot be stored, or that is still to come, spoils neither its own
// alert nor those beside it.
func TestImpossibleTimes(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t).Start()
		defer r.Stop()
		a := bottest.Burst("3")
		r.Post(bottest.Webhook(a))
		bottest.Pass(10 * time.Second)
		for _, end := range []string{"9999-12-31T23:59:59-01:00", "0000-01-01T00:00:00+01:00", "2999-01-01T00:00:00Z"} {
			ended := a
			ended.Ends = time.Date(2001, 1, 2, 3, 4, 5, 0, time.UTC)
			body := strings.ReplaceAll(bottest.Webhook(ended), "2001-01-02T03:04:05Z", end)
			if code := r.Post(body); code != http.StatusOK {
				t.Fatalf("%s: %d", end, code)
			}
			bottest.Pass(time.Minute)
			if st := r.ListOpen()[0]; st.Phase != incident.Resolved {
				t.Errorf("%s: %s", end, st.Phase)
			}
			r.Post(bottest.Webhook(a.Again()))
			bottest.Pass(time.Minute)
			if st := r.ListOpen()[0]; st.Phase != incident.Firing {
				t.Errorf("after an end at %s it does not fire again: %s", end, st.Phase)
			}
		}
	})
}

type asker func(fps []string) (incident.Asked, error)

// StillFiring asks the function.
func (a asker) StillFiring(_ context.Context, fps []string) (incident.Asked, error) { return a(fps) }

// An alert that was silenced sends no resolution: the sender's API is asked.
func TestSilenceIsAskedAbout(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Incident.News = 2 * time.Minute
		r.Config.Incident.CheckTimes, r.Config.Incident.Every = nil, time.Hour
		asked := 0
		r.Asker = asker(func(fps []string) (incident.Asked, error) {
			if asked++; asked == 1 {
				return incident.Asked{Known: true, Firing: fps}, nil
			}
			return incident.Asked{Known: true}, nil
		})
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2*time.Minute + 10*time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		bottest.Pass(2*time.Minute + 10*time.Second)
		r.WantThread("🟢 A broker's restart — Over\n  Why I think so\n")
		if asked != 2 {
			t.Errorf("asked %d times", asked)
		}
	})
}

// A rule that breaks costs one check, not the process.
func TestBrokenDiagnosis(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		broken := true
		r.Oracle.Say = func(ctxT, diagnose.Request) (diagnose.Diagnosis, error) {
			if broken {
				broken = false
				panic("index out of range")
			}
			return bottest.NewDiagnosis(diagnose.Quiet, diagnose.Confirmed), nil
		}
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.WantThread("⚪ I couldn't look into KafkaFetchSessionErrors — Urgency unknown\n")
		bottest.Pass(66 * time.Second)
		if got := r.Slack.Thread(); !strings.HasPrefix(got, "🟢 No problem found") {
			t.Error(got)
		}
	})
}

// An event that nobody can read is dropped, and those behind it are worked.
func TestUnreadableEventsAreDropped(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Open()
		for _, it := range []store.Item{{Kind: "nonsense", Body: []byte("{}")}, {Kind: env.EventAlerts, Body: []byte("no JSON")}} {
			it.Received = time.Now()
			if err := bot.EnvOf(r.Server).Store.Append(t.Context(), it); err != nil {
				t.Fatal(err)
			}
		}
		r.Begin()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(2 * time.Second)
		r.WantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		if n := strings.Count(r.Log.String(), "an event was dropped"); n != 2 {
			t.Errorf("%d dropped", n)
		}
	})
}

// Slack's requests come in beside the webhook.
func TestRequestsOfSlackAreServed(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		echo := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { _, _ = w.Write([]byte(req.URL.Path)) })
		r.Open(func(d *bot.Deps) { d.Requests = echo })
		defer r.Stop()
		w := httptest.NewRecorder()
		r.Server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/slack/events", nil))
		if w.Body.String() != "/slack/events" {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	})
}
