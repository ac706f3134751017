package alertmanager

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
)

func TestSilencesFitLabelsAsInAlertmanager(t *testing.T) {
	srv := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `[
{"createdBy":"ana","endsAt":"2030-01-01T00:00:00Z","status":{"state":"active"},"matchers":[
  {"name":"group","value":"pay-.*","isRegex":true},{"name":"severity","value":"critical","isRegex":false,"isEqual":false}]},
{"createdBy":"ben","endsAt":"2030-01-01T00:00:00Z","status":{"state":"pending"},"matchers":[{"name":"group","value":"mail"}]}]`)
	}))
	defer srv.Close()
	all, err := NewClient(srv.URL, srv.Client()).Silences(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{{"pay-eu", "warning", "ana"}, {"pay-eu", "critical", ""}, {"repay-eu", "warning", ""}, {"mail", "warning", ""}} {
		if got := all.Find("fp", map[string]string{"group": c[0], "severity": c[1]}); got.By != c[2] {
			t.Errorf("%v: silenced by %q", c, got.By)
		}
	}
}
