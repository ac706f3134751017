package servertest_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/httpapi"
	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// here asks about a whole cluster.
const here = `{"cluster":"kafka-prod"}`

// Everything that is documented is answered, and everything that is answered is
// documented.
func TestAPIKeepsItsDocument(t *testing.T) {
	const ask, list, one = "/api/v1/diagnose", "/api/v1/incidents", "/api/v1/incidents/{id}"
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}, {Name: "kafka-test"}}
		r.Config.Teams = []routing.Team{{Name: "platform"}}
		c := bottest.NewClient(t, r)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		r.Click("1", "acknowledge", "inc1.0")
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(bottest.Burst("3").Over()))
		bottest.Pass(time.Minute)
		r.Post(bottest.Webhook(bottest.Lagging("mail")))
		bottest.Pass(10 * time.Second)
		resolve := r.AnswerTo("resolve mail").Buttons[0]
		r.Click("2", resolve.Action, resolve.Value)
		bottest.Pass(time.Second)
		plan := r.AnswerTo("maintenance group audit for 1h in kafka-prod").Buttons[0]
		r.Click("3", plan.Action, plan.Value)
		bottest.Pass(time.Second)
		r.Post(bottest.Webhook(bottest.Lagging("audit")))
		bottest.Pass(10 * time.Second)
		const changes = "/api/v1/changes"
		long := strings.Repeat("x", httpapi.MaxBody)
		for _, x := range []struct {
			method, path, id, query, body string
			code                          int
			want                          string
		}{
			{"POST", ask, "", "", `{"cluster":"kafka-prod","broker":3,"since":"30m"}`, 200, `"findings":[{"class":"restart-burst"`},
			{"POST", ask, "", "", "", 400, "Name one of: kafka-prod, kafka-test."},
			{"POST", ask, "", "", `{"group":"a","topic":"b"}`, 400, "exclude each other"},
			{"POST", ask, "", "", `{"grup":"a"}`, 400, `Send for example`},
			{"POST", ask, "", "", `{} {}`, 400, "more after"},
			{"POST", ask, "", "", `{"since":"8d"}`, 400, "is too long: at most 24h"},
			{"POST", ask, "", "", `{"cluster":"kafka-prd"}`, 404, `did you mean \"kafka-prod\"?`},
			{"POST", ask, "", "", `{"group":"` + long + `"}`, 413, "larger than 16384 bytes"},
			{"GET", list, "", "", "", 200, `"state":"over"`},
			{"GET", list, "", "?broker=3&since=1h&cluster=kafka-prod", "", 200, `"id":"inc1"`},
			{"GET", list, "", "?group=nobody", "", 200, "[]"},
			{"GET", list, "", "?grup=orders", "", 400, `did you mean \"group\"?`},
			{"GET", list, "", "?since=soon", "", 400, "is no duration"},
			{"GET", list, "", "?broker=x", "", 400, "wants a whole number"},
			{"GET", list, "", "?cluster=x", "", 404, "There are: kafka-prod, kafka-test."},
			{"GET", one, "inc1", "", "", 200, `"who":"ana"`},
			{"GET", list, "", "?group=audit", "", 200, `"planned_by":"ana"`},
			{"GET", list, "", "?group=mail", "", 200, `"state":"firing","closed":{"by":"ana","order":"resolved"`},
			{"GET", one, "inc7", "", "", 404, "GET /api/v1/incidents lists"},
			{"GET", changes, "", "?cluster=kafka-prod&broker=3&since=7d", "", 200, `"aspect":"broker_settings","status":"skipped"`},
			{"GET", changes, "", "?cluster=kafka-prod&since=4d&until=2d", "", 200, `"compared"`},
			{"GET", changes, "", "?cluster=kafka-prod&since=2d&until=4d", "", 400, "further back than until"},
			{"GET", changes, "", "?group=mail", "", 400, "Name one of: kafka-prod, kafka-test."},
			{"GET", changes, "", "?cluster=x", "", 404, "There are: kafka-prod, kafka-test."},
		} {
			if code, got := c.Ask(x.method, x.path, x.id, x.query, x.body); code != x.code || !strings.Contains(got, x.want) {
				t.Errorf("%s %s%s %.40s: %d %s\nwant %d with %s", x.method, x.path, x.query, x.body, code, got, x.code, x.want)
			}
		}
		c.Token = "wrong"
		for method, paths := range map[string][]string{"POST": {ask}, "GET": {list, one, changes}} {
			for _, path := range paths {
				if code, got := c.Ask(method, path, "inc1", "", ""); code != 401 || strings.Contains(got, "s3cret") {
					t.Errorf("%s with a wrong token: %d %s", path, code, got)
				}
			}
		}
		c.Token = "s3cret"
		r.Oracle.Change(func(o *bottest.Oracle) {
			o.Say = func(context.Context, diagnose.Request) (diagnose.Diagnosis, error) {
				return diagnose.Diagnosis{}, errors.New("dial tcp 10.1.2.3: refused")
			}
		})
		if code, got := c.Ask("POST", ask, "", "", here); code != 502 || strings.Contains(got, "10.1.2.3") {
			t.Errorf("an error that isn't for others: %d %s", code, got)
		}
		busy(c, t, ask)
		r.Oracle.Change(func(o *bottest.Oracle) { o.Names = []string{"orders"} })
		if code, got := c.Ask("POST", ask, "", "", `{"cluster":"kafka-prod","group":"ordes"}`); code != 404 {
			t.Errorf("there is no such group: %d %s", code, got)
		}
		r.Oracle.Change(func(o *bottest.Oracle) { o.Unread = true })
		if code, got := c.Ask("POST", ask, "", "", here); code != 502 || !strings.Contains(got, "Nothing could be read. Kafka: not looked at.") {
			t.Errorf("no source answers: %d %s", code, got)
		}
		if left := append(c.Doc.Unanswered(), c.Doc.Unseen("Incident", "Told")...); len(left) > 0 {
			t.Errorf("documented, and never answered: %s", strings.Join(left, ", "))
		}
	})
}

// The commands of the documentation work as they stand.
func TestAPIExamples(t *testing.T) {
	page, err := os.ReadFile(evidencetest.RepoPath("docs/api.md"))
	if err != nil {
		t.Fatal(err)
	}
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRig(t)
		c := bottest.NewClient(t, r)
		r.Start()
		defer r.Stop()
		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)
		examples := regexp.MustCompile(`(?m)^    curl -s -H "Authorization: Bearer \$\(cat api-token\)" "?http://localhost:8080(/api/v1/\w+)(/\w+)?(\?[^" ]+)?"?(?: -d '([^']+)')?$`).FindAllStringSubmatch(string(page), -1)
		if n := strings.Count(string(page), "    curl"); n != len(examples) || n == 0 {
			t.Fatalf("%d commands, and %d are understood", n, len(examples))
		}
		for _, x := range examples {
			method, path, id := http.MethodGet, x[1], ""
			if x[2] != "" {
				path, id = path+"/{id}", "inc1"
			}
			if x[4] != "" {
				method = http.MethodPost
			}
			if code, got := c.Ask(method, path, id, x[3], x[4]); code != http.StatusOK {
				t.Errorf("%s: %d %s", x[0], code, got)
			}
		}
	})
}

// busy asks while others wait for their diagnoses.
func busy(c *bottest.Client, t *testing.T, path string) {
	c.R.Oracle.After(10*time.Second, diagnose.Quiet, diagnose.Confirmed)
	codes := make(chan int, httpapi.MaxDiagnoses)
	for range httpapi.MaxDiagnoses {
		go func() {
			code, _ := c.Ask(http.MethodPost, path, "", "", here)
			codes <- code
		}()
	}
	bottest.Pass(time.Second)
	if code, got := c.Ask(http.MethodPost, path, "", "", here); code != http.StatusTooManyRequests {
		t.Errorf("one more than may be made at once: %d %s", code, got)
	}
	for range httpapi.MaxDiagnoses {
		if code := <-codes; code != http.StatusOK {
			t.Errorf("those before: %d", code)
		}
	}
	if code, _ := c.Ask(http.MethodPost, path, "", "", here); code != http.StatusOK {
		t.Errorf("after them: %d", code)
	}
}

// Without a token of its own nobody may ask, not even with the webhook's.
func TestAPIIsOffWithoutAToken(t *testing.T) {
	r := bottest.NewRig(t)
	r.Config.WebhookTokens = []secret.Text{"webhook"}
	r.Open()
	defer r.Stop()
	w := httptest.NewRecorder()
	q := httptest.NewRequest(http.MethodPost, "/api/v1/diagnose", nil)
	q.Header.Set("Authorization", "Bearer webhook")
	r.Server.Handler().ServeHTTP(w, q)
	if w.Code != http.StatusNotFound || !strings.Contains(w.Body.String(), "api.bearer_token_files") || len(r.Oracle.Requests()) > 0 {
		t.Errorf("%d %s", w.Code, w.Body)
	}
	if !strings.Contains(r.Log.String(), "the API is off") {
		t.Error("the log doesn't say so")
	}
}
