package httpapi

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/internal/check"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/inspect"
	"github.com/kafka-oncall/kafka-oncall/bot/internal/settings"
	"github.com/kafka-oncall/kafka-oncall/bot/past"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/advice"
	"github.com/kafka-oncall/kafka-oncall/internal/nearest"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// api answers scripts, in the form of `kafka-oncall diagnose -o json` and `incident list
// -o json`. docs/openapi.yaml describes it; a test holds the two together.
type api struct {
	s *Server
	// looking has room for the diagnoses that are made at once.
	looking chan struct{}
}

// Bounds of the API. A diagnosis costs Kafka some dozens of requests, and those for alerts
// go first.
const (
	MaxDiagnoses = 2
	MaxBody      = 16 << 10
	apiIncidents = 200
	apiAgain     = 5 * time.Second
)

func (s *Server) newAPI(cfg *settings.Settings) *api {
	if len(cfg.APITokens) == 0 {
		s.Log.Info("the API is off: api.bearer_token_files names no token")
	}
	return &api{s: s, looking: make(chan struct{}, MaxDiagnoses)}
}

func (a *api) explainRoutes(http.ResponseWriter, *http.Request) (any, error) {
	return nil, refused{http.StatusNotFound, "There is POST /api/v1/diagnose, GET /api/v1/changes, GET /api/v1/incidents and GET /api/v1/incidents/ID."}
}

// refused is an error that whoever asked may read.
type refused struct {
	code int
	text string
}

func (r refused) Error() string { return r.text }

// answer writes what do returns, or why there is nothing, as JSON.
func (a *api) answer(do func(http.ResponseWriter, *http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		out, err := do(w, r)

		var body []byte
		if err == nil {
			body, err = json.Marshal(out)
		}

		if err == nil {
			writeJSON(w, http.StatusOK, body)
			return
		}

		why, mayBeRead := errors.AsType[refused](err)
		if !mayBeRead {
			a.s.Log.Error("a question to the API was not answered", "path", r.URL.Path, "error", err)
			why = refused{http.StatusInternalServerError, "That didn't work; the bot's log has the reason."}
		}

		writeJSONError(w, why.text, why.code)
	})
}

// writeJSONError is [http.Error] for the API.
func writeJSONError(w http.ResponseWriter, text string, code int) {
	body, _ := json.Marshal(map[string]string{"error": text}) // a string always encodes
	writeJSON(w, code, body)
}

func writeJSON(w http.ResponseWriter, code int, body []byte) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(code)
	_, _ = w.Write(append(body, '\n'))
}

func (a *api) diagnose(w http.ResponseWriter, r *http.Request) (any, error) {
	ask, err := a.question(w, r)
	if err != nil {
		return nil, err
	}

	select {
	case a.looking <- struct{}{}:
		defer func() { <-a.looking }()
	default:
		w.Header().Set("Retry-After", strconv.Itoa(int(apiAgain.Seconds())))
		return nil, refused{http.StatusTooManyRequests, fmt.Sprintf("%d diagnoses are being made for others. Ask again in %.0f s.", MaxDiagnoses, apiAgain.Seconds())}
	}

	start, bound := time.Now(), a.s.Config().LookTimeout

	// The server's own bound may be shorter than a diagnosis. Not every writer has one.
	_ = http.NewResponseController(w).SetWriteDeadline(start.Add(bound + apiAgain))
	ctx, cancel := context.WithTimeout(r.Context(), bound)
	defer cancel()

	j := check.Job{Purpose: check.PurposeAPI, Request: ask}
	e, d, err := a.s.Checks.Diagnose(ctx, j)
	if r.Context().Err() != nil {
		return nil, refused{http.StatusServiceUnavailable, "Stopped before the answer was there. Ask again."}
	}

	a.s.Checks.RecordDiagnosis(j, start, d, err)
	switch {
	case err != nil:
		return nil, refused{http.StatusBadGateway, check.ExplainFailure(err, bound)}
	case e.Unread():
		return nil, refused{http.StatusBadGateway, "Nothing could be read. " + strings.Join(playbooks.WhyUnread(e), ". ")}
	case e.Mistyped():
		return nil, refused{http.StatusNotFound, playbooks.Clean(d.Primary().Summary, 500)}
	}

	report := playbooks.NewReport(d, a.s.Config().Playbooks, nil)
	report.OpenIncidents, err = a.s.Chat.ReadOpenIncidents(r.Context(), ask.Target, &d)

	return report, err
}

// question reads what is asked. No body asks about the whole cluster.
func (a *api) question(w http.ResponseWriter, r *http.Request) (diagnose.Request, error) {
	var q diagnose.Question
	dec := json.NewDecoder(http.MaxBytesReader(w, r.Body, MaxBody))
	dec.DisallowUnknownFields()
	err := dec.Decode(&q)

	if err == nil {
		if _, more := dec.Token(); !errors.Is(more, io.EOF) {
			err = errors.New("there is more after the JSON object")
		}
	}

	var big *http.MaxBytesError
	switch {
	case errors.As(err, &big):
		return diagnose.Request{}, refused{http.StatusRequestEntityTooLarge, fmt.Sprintf("The question is larger than %d bytes.", big.Limit)}
	case err != nil && !errors.Is(err, io.EOF):
		return diagnose.Request{}, refused{http.StatusBadRequest, playbooks.Clean(fmt.Sprintf(`The question can't be read: %v. Send for example {"group": "orders", "since": "30m"}.`, err), 500)}
	}

	ask, err := a.request(q)
	if err == nil && ask.Target.Cluster == "" && len(a.s.Config().Clusters) > 1 {
		err = a.askWhichCluster()
	}

	return ask, err
}

func (a *api) askWhichCluster() error {
	return refused{http.StatusBadRequest, "Which cluster? Name one of: " + strings.Join(a.clusters(), ", ") + "."}
}

func (a *api) clusters() []string {
	var names []string
	for _, c := range a.s.Config().Clusters {
		names = append(names, c.Name)
	}
	return names
}

// request checks a question, and that its cluster is one of the bot's.
func (a *api) request(q diagnose.Question) (diagnose.Request, error) {
	ask, err := q.Request()
	if err != nil {
		return ask, refused{http.StatusBadRequest, playbooks.Clean(err.Error(), 500)}
	}

	names := a.clusters()
	switch {
	case q.Cluster == "" && len(names) == 1:
		ask.Target.Cluster = names[0]
	case q.Cluster != "" && !slices.Contains(names, q.Cluster):
		return ask, refused{http.StatusNotFound, fmt.Sprintf("There is no cluster %s%s. There are: %s.", playbooks.Clean(q.Cluster, 100), nearest.DidYouMean(q.Cluster, names), strings.Join(names, ", "))}
	}

	return ask, nil
}

// incidents lists what was wrong, newest first.
func (a *api) incidents(_ http.ResponseWriter, r *http.Request) (any, error) {
	ask, err := a.filter(r.URL.Query())
	if err != nil {
		return nil, err
	}

	all, err := past.List(r.Context(), a.s.Store, ask, a.s.Now())
	if err != nil {
		return nil, err
	}

	return all, nil
}

// filter reads the parameters of a list.
func (a *api) filter(given url.Values) (past.Query, error) {
	t, since, err := a.readFilter(given)
	out := past.Query{Cluster: given.Get("cluster"), Since: since, Most: apiIncidents}
	if !t.IsCluster() {
		out.Subject = inspect.SubjectOf(t)
	}
	return out, err
}

// readFilter reads about what, and since when, something is asked. since is zero where it isn't given.
func (a *api) readFilter(given url.Values, more ...string) (t diagnose.Target, since time.Time, err error) {
	known := append([]string{"since", "cluster", "group", "broker", "topic"}, more...)
	for k := range given {
		if !slices.Contains(known, k) {
			return t, since, refused{http.StatusBadRequest, fmt.Sprintf("There is no parameter %s%s. There are: %s.", playbooks.Clean(k, 100), nearest.DidYouMean(k, known), strings.Join(known, ", "))}
		}
	}

	q := diagnose.Question{Cluster: given.Get("cluster"), Group: given.Get("group"), Topic: given.Get("topic")}
	if b := given.Get("broker"); b != "" {
		id, err := strconv.ParseInt(b, 10, 32)
		if err != nil {
			return t, since, refused{http.StatusBadRequest, fmt.Sprintf("broker %s: wants a whole number.", playbooks.Clean(b, 100))}
		}

		broker := int32(id)
		q.Broker = &broker
	}

	ask, err := a.request(q)
	if err != nil {
		return t, since, err
	}

	since, err = a.readAgo(given, "since")
	return ask.Target, since, err
}

// readAgo returns the moment that a parameter such as 12h names, zero without it.
func (a *api) readAgo(given url.Values, name string) (time.Time, error) {
	s := given.Get(name)
	if s == "" {
		return time.Time{}, nil
	}

	span, err := diagnose.ParseSpan(s)
	if err != nil {
		return time.Time{}, refused{http.StatusBadRequest, fmt.Sprintf("%s %s %v.", name, playbooks.Clean(s, 100), err)}
	}

	return a.s.Now().Add(-span), nil
}

// apiIncident is one incident with its timeline and the verdict that stands.
type apiIncident struct {
	past.Told
	Diagnosis *playbooks.Report `json:"diagnosis"`
}

func (a *api) incident(_ http.ResponseWriter, r *http.Request) (any, error) {
	id := r.PathValue("id")
	x, ok, err := past.Read(r.Context(), a.s.Store, id, a.s.Now())
	switch {
	case err != nil:
		return nil, err
	case !ok:
		return nil, refused{http.StatusNotFound, fmt.Sprintf("There is no incident %s. GET /api/v1/incidents lists those that are kept.", playbooks.Clean(id, 100))}
	case x.Incident.Into != "":
		return nil, refused{http.StatusNotFound, fmt.Sprintf("Incident %s was part of another one from the start: ask for %s.", playbooks.Clean(id, 100), x.Incident.Into)}
	}

	return apiIncident{Told: x.Told(), Diagnosis: advice.Report(x.Incident, a.s.Config().Playbooks)}, nil
}
