package bot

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

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inbox"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Over a real socket: it listens, answers, and stops with a diagnosis and a
// connection open.
func TestListenAndStop(t *testing.T) {
	r := newRig(t)
	r.cfg.Listen, r.cfg.StopTimeout = "127.0.0.1:0", 600*time.Millisecond
	looking := make(chan struct{}, 1)
	r.oracle.say = func(ctx ctxT, _ diagnose.Request) (diagnose.Diagnosis, error) {
		looking <- struct{}{}
		<-ctx.Done()
		return diagnose.Diagnosis{}, ctx.Err()
	}
	r.start()
	url := "http://" + r.server.Addr().String()
	resp, err := http.Post(url+"/webhook/alertmanager", "application/json", strings.NewReader(webhook(burst("3"))))
	if err != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("%v %v", resp, err)
	}
	_ = resp.Body.Close()
	<-looking
	idle, err := net.Dial("tcp", r.server.Addr().String())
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
	_ = r.server.Stop(context.Background())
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
	r := newRig(t).start()
	defer r.stop()
	for name, header := range map[string][2]string{
		"newer browser": {"Sec-Fetch-Site", "cross-site"},
		"older browser": {"Origin", "https://elsewhere.example"},
	} {
		req := httptest.NewRequest(http.MethodPost, "/webhook/alertmanager", strings.NewReader(webhook(burst("3"))))
		req.Header.Set("Content-Type", "text/plain")
		req.Header.Set(header[0], header[1])
		w := httptest.NewRecorder()
		r.server.Handler().ServeHTTP(w, req)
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
	r := newRig(t)
	r.cfg.Listen = busy.Addr().String()
	r.open()
	if err := r.server.Start(t.Context()); err == nil || !strings.Contains(err.Error(), "listening on") {
		t.Fatalf("started on a busy address: %v", err)
	}
	s, err := store.Open(t.Context(), store.Options{Path: r.cfg.Store})
	if err != nil {
		t.Fatalf("the store was left open: %v", err)
	}
	_ = s.Close()
}

func TestTwoServersOverOneFile(t *testing.T) {
	r := newRig(t)
	r.open()
	defer r.stop()
	other := &rig{t: t, cfg: r.cfg, slack: r.slack, oracle: r.oracle, log: r.log}
	_, err := New(other.cfg, Deps{Collector: r.oracle, Poster: r.slack, Responder: r.slack, Playbooks: r.server.Playbooks()})
	if !errors.Is(err, store.ErrInUse) {
		t.Errorf("got %v, want ErrInUse", err)
	}
}

func TestConfigProblemsAreNamed(t *testing.T) {
	c := DefaultConfig()
	c.Parallel, c.LookTimeout, c.Store = 0, 0, ""
	c.Routes = []Route{{Channel: "#x"}}
	c.Clusters, c.LinkHosts, c.MaxNewThreads, c.MaxOpenIncidents = []Cluster{{}}, []string{"https://wiki"}, 0, 0
	c.Incident.Looks = []time.Duration{time.Minute, time.Second}
	err := c.Validate()
	for _, want := range []string{"channel:", "store:", "parallel:", "look_timeout:", "routes[0]:", "clusters[0]:", "link_hosts[0]:", "max_new_threads:", "max_open_incidents:", "incident.looks:"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s is not named in %v", want, err)
		}
	}
	if err := (DefaultConfig()).Validate(); err == nil {
		t.Error("a configuration without a channel passed")
	}
}

// Anybody may ask whether the server is ready, and it writes to the disk to know.
func TestReadinessIsKeptForASecond(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		asked := 0
		r.open(func(d *Deps) { d.Ready = []Check{{"count", func(context.Context) error { asked++; return nil }}} })
		r.begin()
		defer r.stop()
		for range 20 {
			get(r, "/-/ready")
		}
		if asked != 1 {
			t.Errorf("checked %d times in one moment", asked)
		}
		pass(2 * time.Second)
		if code, _ := get(r, "/-/ready"); code != http.StatusOK || asked != 2 {
			t.Errorf("a second later: %d, checked %d times", code, asked)
		}
	})
}

// A time that cannot be stored, or that is still to come, spoils neither its own
// alert nor those beside it.
func TestImpossibleTimes(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t).start()
		defer r.stop()
		a := burst("3")
		r.post(webhook(a))
		pass(10 * time.Second)
		for _, end := range []string{"9999-12-31T23:59:59-01:00", "0000-01-01T00:00:00+01:00", "2999-01-01T00:00:00Z"} {
			ended := a
			ended.ends = time.Date(2001, 1, 2, 3, 4, 5, 0, time.UTC)
			body := strings.ReplaceAll(webhook(ended), "2001-01-02T03:04:05Z", end)
			if code := r.post(body); code != http.StatusOK {
				t.Fatalf("%s: %d", end, code)
			}
			pass(time.Minute)
			if st := r.listOpen()[0]; st.Phase != incident.Resolved {
				t.Errorf("%s: %s", end, st.Phase)
			}
			r.post(webhook(a.again()))
			pass(time.Minute)
			if st := r.listOpen()[0]; st.Phase != incident.Firing {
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
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.cfg.Incident.News = 2 * time.Minute
		r.cfg.Incident.Looks, r.cfg.Incident.Every = nil, time.Hour
		asked := 0
		r.asker = asker(func(fps []string) (incident.Asked, error) {
			if asked++; asked == 1 {
				return incident.Asked{Known: true, Firing: fps}, nil
			}
			return incident.Asked{Known: true}, nil
		})
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2*time.Minute + 10*time.Second)
		r.wantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		pass(2*time.Minute + 10*time.Second)
		r.wantThread("🟢 A broker's restart — Over\n  Why I think so\n")
		if asked != 2 {
			t.Errorf("asked %d times", asked)
		}
	})
}

// A rule that breaks costs one look, not the process.
func TestBrokenDiagnosis(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		broken := true
		r.oracle.say = func(ctxT, diagnose.Request) (diagnose.Diagnosis, error) {
			if broken {
				broken = false
				panic("index out of range")
			}
			return finding(diagnose.Quiet, diagnose.Confirmed), nil
		}
		r.start()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		r.wantThread("⚪ I couldn't look into KafkaFetchSessionErrors — Urgency unknown\n")
		pass(66 * time.Second)
		if got := r.slack.thread(); !strings.HasPrefix(got, "🟢 No problem found") {
			t.Error(got)
		}
	})
}

// An event that nobody can read is dropped, and those behind it are worked.
func TestUnreadableEventsAreDropped(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		r.open()
		for _, it := range []store.Item{{Kind: "nonsense", Body: []byte("{}")}, {Kind: inbox.Alerts, Body: []byte("no JSON")}} {
			it.Received = time.Now()
			if err := EnvOf(r.server).Store.Append(t.Context(), it); err != nil {
				t.Fatal(err)
			}
		}
		r.begin()
		defer r.stop()
		r.post(webhook(burst("3")))
		pass(2 * time.Second)
		r.wantThread("🟢 A broker's restart — Nothing to do\n  Why I think so\n")
		if n := strings.Count(r.log.String(), "an event was dropped"); n != 2 {
			t.Errorf("%d dropped", n)
		}
	})
}

// Slack's requests come in beside the webhook.
func TestRequestsOfSlackAreServed(t *testing.T) {
	in(t, func(t *testing.T) {
		r := newRig(t)
		echo := http.HandlerFunc(func(w http.ResponseWriter, req *http.Request) { _, _ = w.Write([]byte(req.URL.Path)) })
		r.open(func(d *Deps) { d.Requests = echo })
		defer r.stop()
		w := httptest.NewRecorder()
		r.server.Handler().ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/slack/events", nil))
		if w.Body.String() != "/slack/events" {
			t.Errorf("%d %s", w.Code, w.Body)
		}
	})
}
