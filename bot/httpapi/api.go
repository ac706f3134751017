package httpapi

import (
	"encoding/json"
	"errors"
	"net/http"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
)

// api answers scripts, in the form of `kafka-oncall diagnose -o json` and `incident list
// -o json`. docs/openapi.yaml describes it; a test holds the two together.
type api struct {
	server *Server
	// diagnosisSlots has room for the diagnoses that are made at once.
	diagnosisSlots chan struct{}
}

// Bounds of the API.
const (
	// MaxDiagnoses is how many are made at once. Each costs Kafka some dozens of requests, and those for alerts go first.
	MaxDiagnoses = 2
	// MaxBody is in bytes.
	MaxBody            = 16 << 10
	maxIncidentsListed = 200
	// retryAfter is when a client is told to ask again.
	retryAfter = 5 * time.Second

	// maxErrorText bounds an error that comes from elsewhere, and maxQuotedInput a client's own text in one.
	maxErrorText   = 500
	maxQuotedInput = 100
)

func (s *Server) newAPI(cfg *routing.Settings) *api {
	if len(cfg.APITokens) == 0 {
		s.Log.Info("the API is off: api.bearer_token_files names no token")
	}
	return &api{server: s, diagnosisSlots: make(chan struct{}, MaxDiagnoses)}
}

// explainRoutes answers any other path under /api/.
func (a *api) explainRoutes(http.ResponseWriter, *http.Request) (any, error) {
	const text = "There is POST /api/v1/diagnose, GET /api/v1/changes, GET /api/v1/incidents and GET /api/v1/incidents/ID."
	return nil, clientError{http.StatusNotFound, text}
}

// clientError is an error that the client may read. Any other is only logged.
type clientError struct {
	code int
	text string
}

func (e clientError) Error() string { return e.text }

// serveJSON returns a handler that writes an endpoint's result, or its error, as JSON.
func (a *api) serveJSON(endpoint func(http.ResponseWriter, *http.Request) (any, error)) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		result, err := endpoint(w, r)
		if err != nil {
			a.writeError(w, r, err)
			return
		}

		body, err := json.Marshal(result)
		if err != nil {
			a.writeError(w, r, err)
			return
		}

		writeJSON(w, http.StatusOK, body)
	})
}

func (a *api) writeError(w http.ResponseWriter, r *http.Request, err error) {
	if refusal, ok := errors.AsType[clientError](err); ok {
		writeJSONError(w, refusal.text, refusal.code)
		return
	}

	a.server.Log.Error("a question to the API was not answered", "path", r.URL.Path, "error", err)
	writeJSONError(w, "That didn't work; the bot's log has the reason.", http.StatusInternalServerError)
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
