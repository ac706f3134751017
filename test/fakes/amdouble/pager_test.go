//go:build long

package amdouble

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

// desk is a pager in fake time, with a client.
type desk struct {
	*Pager
	t     *testing.T
	start time.Time
}

func atDesk(t *testing.T, do func(d desk)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) { do(desk{New(), t, time.Now()}) })
}

func (d desk) call(method, path, body string) (status int, answer string) {
	d.t.Helper()

	response, err := d.RoundTrip(httptest.NewRequestWithContext(d.t.Context(), method, "/api/v2/"+path, strings.NewReader(body)))
	if err != nil {
		d.t.Fatal(err)
	}
	defer response.Body.Close()

	text, err := io.ReadAll(response.Body)
	if err != nil {
		d.t.Fatal(err)
	}
	return response.StatusCode, string(text)
}

func formatIn(d time.Duration) string { return time.Now().Add(d).Format(time.RFC3339) }

func (d desk) post(group string, endsIn time.Duration) {
	d.call(http.MethodPost, "alerts", fmt.Sprintf(`[{"labels": {"group": %q}, "endsAt": %q}]`, group, formatIn(endsIn)))
}

func (d desk) silence(matchers string, lasts time.Duration) (status int) {
	status, _ = d.call(http.MethodPost, "silences", fmt.Sprintf(`{"matchers": [%s], "endsAt": %q}`, matchers, formatIn(lasts)))
	return status
}

// wantSpells compares the spells as "group from-until", in minutes.
func (d desk) wantSpells(want ...string) {
	d.t.Helper()

	var got []string
	for _, s := range d.ListSpells() {
		got = append(got, fmt.Sprintf("%s %g-%g", s.Labels["group"], s.From.Sub(d.start).Minutes(), s.Until.Sub(d.start).Minutes()))
	}
	if !slices.Equal(got, want) {
		d.t.Errorf("the spells are %q, want %q", got, want)
	}
}

const onOrders = `{"name": "group", "value": "orders"}`

func TestAnAlertLastsUntilItResolvesOrExpires(t *testing.T) {
	atDesk(t, func(d desk) {
		d.post("renewed", 2*time.Minute)
		d.post("expired", 2*time.Minute)
		d.post("resolved", 15*time.Minute)
		d.post("never fired", -time.Minute)

		time.Sleep(time.Minute)
		d.post("renewed", 5*time.Minute)
		d.post("resolved", -time.Minute)

		time.Sleep(2 * time.Minute)
		d.post("expired", time.Minute)

		d.wantSpells("renewed 0-6", "expired 0-2", "resolved 0-1", "expired 3-4")
		if _, listed := d.call(http.MethodGet, "alerts", ""); strings.Contains(listed, "resolved") || !strings.Contains(listed, "renewed") {
			t.Errorf("it lists %s, want the alerts that fire", listed)
		}
	})
}

func TestASilenceCoversWhatAllItsMatchersFit(t *testing.T) {
	for matchers, covers := range map[string]bool{
		onOrders:                              true,
		`{"name": "group", "value": "order"}`: false,
		`{"name": "group", "value": "ord.*", "isRegex": true}`:             true,
		`{"name": "group", "value": "ord", "isRegex": true}`:               false,
		onOrders + `, {"name": "team", "value": "shop"}`:                   false,
		onOrders + `, {"name": "team", "value": "shop", "isEqual": false}`: true,
	} {
		atDesk(t, func(d desk) {
			d.post("orders", 10*time.Minute)
			time.Sleep(time.Minute)
			d.silence(matchers, 2*time.Minute)

			if _, listed := d.call(http.MethodGet, "alerts", ""); strings.Contains(listed, "silence-1") != covers {
				t.Errorf("under %s it lists %s", matchers, listed)
			}
			if covers {
				d.wantSpells("orders 0-1", "orders 3-10")
			} else {
				d.wantSpells("orders 0-10")
			}
		})
	}
}

func TestADeletedSilenceExpires(t *testing.T) {
	atDesk(t, func(d desk) {
		d.silence(onOrders, time.Hour)
		d.post("orders", 10*time.Minute)

		time.Sleep(4 * time.Minute)
		d.call(http.MethodDelete, "silence/silence-1", "")

		d.wantSpells("orders 4-10")
		if _, listed := d.call(http.MethodGet, "silences", ""); !strings.Contains(listed, `"state":"expired"`) {
			t.Errorf("it lists %s, want an expired silence", listed)
		}
	})
}

func TestASilenceOnEverythingIsRefused(t *testing.T) {
	atDesk(t, func(d desk) {
		if status := d.silence(`{"name": "group", "value": ".*", "isRegex": true}`, time.Hour); status != http.StatusBadRequest {
			t.Errorf("it answers %d", status)
		}
	})
}

func TestARouteWithholdsWhatIsSilenced(t *testing.T) {
	atDesk(t, func(d desk) {
		received := make(chan string, 10)
		route := d.NewRoute(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
			var hook webhook
			if err := json.NewDecoder(r.Body).Decode(&hook); err != nil {
				t.Error(err)
			}
			for _, a := range hook.Alerts {
				received <- fmt.Sprint(a.Labels["group"], " ", a.Status, " at ", time.Since(d.start).Truncate(time.Minute))
			}
		}))
		go func() {
			if err := route.Run(d.t.Context()); err != nil {
				t.Error(err)
			}
		}()
		notify := func(group string, status alertState) {
			body := fmt.Sprintf(`{"alerts": [{"status": %q, "labels": {"group": %q}}]}`, status, group)
			route.ServeHTTP(httptest.NewRecorder(), httptest.NewRequestWithContext(d.t.Context(), http.MethodPost, "/", strings.NewReader(body)))
		}

		d.silence(`{"name": "group", "value": "orders|brief", "isRegex": true}`, 5*time.Minute)
		for _, group := range []string{"orders", "brief", "billing"} {
			notify(group, firing)
		}
		time.Sleep(time.Minute)
		notify("brief", resolved)
		time.Sleep(10 * time.Minute)

		var got []string
		for len(received) > 0 {
			got = append(got, <-received)
		}
		if want := []string{"billing firing at 0s", "orders firing at 5m0s"}; !slices.Equal(got, want) {
			t.Errorf("the receiver got %q, want %q", got, want)
		}
	})
}

func TestASilencedEndHidesARelapseUntilTheRepeatInterval(t *testing.T) {
	atDesk(t, func(d desk) {
		d.post("orders", 5*time.Minute)
		d.post("billing", 5*time.Minute)
		time.Sleep(time.Minute)
		d.silence(onOrders, 10*time.Minute)

		time.Sleep(19 * time.Minute)
		d.post("orders", time.Hour)
		d.post("billing", time.Hour)
		time.Sleep(50 * time.Minute)

		got := map[string][]string{}
		for _, sent := range d.ListNotifications(Grouping{By: []string{"group"}, Interval: time.Minute, Repeat: time.Hour}) {
			group := sent.GroupLabels["group"]
			got[group] = append(got[group], fmt.Sprintf("%d firing at %g", len(sent.Firing), sent.At.Sub(d.start).Minutes()))
		}

		for group, want := range map[string][]string{
			"billing": {"1 firing at 0", "0 firing at 5", "1 firing at 20"},
			"orders":  {"1 firing at 0", "1 firing at 61"},
		} {
			if !slices.Equal(got[group], want) {
				t.Errorf("of %s the receiver got %q, want %q", group, got[group], want)
			}
		}
	})
}
