//go:build same

package same

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"path"
	"slices"
	"sync"
	"sync/atomic"
	"time"
)

type labels map[string]string

// alert is one of a webhook, and of Alertmanager's list.
type alert struct {
	Labels      labels    `json:"labels"`
	Annotations labels    `json:"annotations"`
	Fingerprint string    `json:"fingerprint"`
	StartsAt    time.Time `json:"startsAt"`
	EndsAt      time.Time `json:"endsAt"`
}

// alertmanagerAPI writes down the pages and silences that it gets, and lists what fires and what is silenced.
type alertmanagerAPI struct {
	calls  *transcript
	isAway atomic.Bool

	mu       sync.Mutex
	firing   map[string]alert
	silences []map[string]any
}

func (a *alertmanagerAPI) keep(sent alert) {
	a.mu.Lock()
	defer a.mu.Unlock()

	a.firing[sent.Fingerprint] = sent
	if !sent.EndsAt.IsZero() {
		delete(a.firing, sent.Fingerprint)
	}
}

func (a *alertmanagerAPI) RoundTrip(request *http.Request) (*http.Response, error) {
	var body []byte
	if request.Body != nil {
		body, _ = io.ReadAll(request.Body)
	}

	call := request.Method + " " + request.URL.Path
	if call == "POST /api/v2/alerts" {
		var pages []json.RawMessage
		if err := json.Unmarshal(body, &pages); err != nil {
			return nil, err
		}
		body = []byte(formatLine(sortByJSON(pages)))
	}

	a.calls.add("alertmanager %s %s", call, body)
	delay(call)

	if a.isAway.Load() {
		return nil, errors.New("connection refused")
	}

	a.mu.Lock()
	defer a.mu.Unlock()

	answer := httptest.NewRecorder()
	var err error

	switch {
	case call == "GET /api/v2/alerts":
		err = json.NewEncoder(answer).Encode(a.listFiring())
	case call == "GET /api/v2/silences":
		err = json.NewEncoder(answer).Encode(a.silences)
	case call == "POST /api/v2/silences":
		silence := map[string]any{"id": fmt.Sprint(time.Now().UnixMilli()), "status": labels{"state": "active"}}
		err = json.Unmarshal(body, &silence)
		a.silences = append(a.silences, silence)
	case request.Method == http.MethodDelete:
		id := path.Base(request.URL.Path)
		a.silences = slices.DeleteFunc(a.silences, func(silence map[string]any) bool { return silence["id"] == id })
	}
	return answer.Result(), err
}

func (a *alertmanagerAPI) listFiring() []alert {
	all := []alert{}
	for _, fingerprint := range slices.Sorted(maps.Keys(a.firing)) {
		all = append(all, a.firing[fingerprint])
	}
	return all
}
