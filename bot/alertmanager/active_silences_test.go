package alertmanager

import (
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"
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

func TestSilenceOnALabelThatTheWatcherLacksDoesNotHold(t *testing.T) {
	all := silenceMatcher{Matcher: Matcher{Name: "severity", Value: ".+"}, Regex: true}
	for name, c := range map[string]struct {
		matcher silenceMatcher
		holds   bool
		logged  string
	}{
		"other environments":    {silenceMatcher{Matcher: Matcher{Name: "env", Value: "prod"}, Equal: new(false)}, false, "env"},
		"one environment":       {silenceMatcher{Matcher: Matcher{Name: "env", Value: "test"}}, false, ""},
		"every environment":     {silenceMatcher{Matcher: Matcher{Name: "env", Value: ".*"}, Regex: true}, true, ""},
		"all but a known group": {silenceMatcher{Matcher: Matcher{Name: "group", Value: "pay"}, Equal: new(false)}, true, ""},
	} {
		s := Silences{[]activeSilence{{ID: "s1", Ends: time.Unix(2e9, 0), Matchers: []silenceMatcher{all, c.matcher}}}}
		ofBroker := map[string]string{"cluster": "prod", "severity": "critical"}
		if holds, logged := !s.Find("fp", ofBroker).Until.IsZero(), s.ListUnknownLabels(ofBroker)["s1"]; holds != c.holds || logged != c.logged {
			t.Errorf("%s: holds is %t, and the label for the log %q", name, holds, logged)
		}
	}
}
