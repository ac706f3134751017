package alertmanager

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
)

func TestTimeIntervalMutesOnlyOnTheBotsRoute(t *testing.T) {
	route := func(receiver, mutedBy string) string {
		return fmt.Sprintf(`{"receiver":{"name":%q},"alerts":[{"fingerprint":"other","status":{"mutedBy":[]}},{"fingerprint":"a","status":{"mutedBy":[%s]}}]}`, receiver, mutedBy)
	}
	const nights, current = `"nights"`, `{"mutedBy":[]}`
	muted := []incident.Suppressed{{Fingerprint: "a", Interval: "nights"}}
	for name, c := range map[string]struct {
		status string
		routes []string
		want   []incident.Suppressed
	}{
		"the bot's route":        {current, []string{route("pager", ""), route("monitoring/kafka/kafka-oncall", nights)}, muted},
		"only the pager's":       {current, []string{route("pager", nights), route("kafka-oncall", "")}, nil},
		"one of the bot's two":   {current, []string{route("kafka-oncall", nights), route("kafka-oncall", "")}, nil},
		"all, by other names":    {current, []string{route("pager", nights), route("chat", nights)}, muted},
		"some, by other names":   {current, []string{route("pager", nights), route("chat", "")}, nil},
		"in no group yet":        {current, nil, nil},
		"groups can't be read":   {current, []string{route("kafka-oncall", nights), "<html>"}, nil},
		"before mutedBy":         {`{}`, []string{route("kafka-oncall", nights)}, nil},
		"inhibited at same time": {`{"mutedBy":[],"inhibitedBy":["b"]}`, []string{route("kafka-oncall", nights)}, []incident.Suppressed{{Fingerprint: "a"}}},
	} {
		mux := http.NewServeMux()
		mux.HandleFunc("/api/v2/alerts", func(w http.ResponseWriter, _ *http.Request) {
			fmt.Fprintf(w, `[{"fingerprint":"a","status":%s}]`, c.status)
		})
		mux.HandleFunc("/api/v2/alerts/groups", func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintf(w, "[%s]", strings.Join(c.routes, ",")) })
		srv := httptest.NewServer(mux)
		got, err := NewClient(srv.URL, srv.Client()).StillFiring(t.Context(), []string{"a"})
		srv.Close()
		if err != nil || len(got.Firing) != 1 || !slices.Equal(got.Muted, c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}
