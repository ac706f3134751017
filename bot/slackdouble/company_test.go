package slackdouble

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestPageOpensAPrivateChannelOnlyToItsMembers(t *testing.T) {
	d, err := New(NewCompany())
	if err != nil {
		t.Fatal(err)
	}
	page := d.Page(Front{})
	for _, user := range []string{PaymentsUser, OrdersUser} {
		query, isMember := "?channel="+PaymentsChannel+"&user="+user, user == PaymentsUser
		r := httptest.NewRequest(http.MethodPost, "http://127.0.0.1/do"+query, strings.NewReader(`{"Channel":"`+PaymentsChannel+`","Text":"the ledger is late"}`))
		r.Header.Set("X-Slack-Double", "1")
		w := httptest.NewRecorder()
		page.ServeHTTP(w, r)
		writes := w.Code == http.StatusOK
		reads := strings.Contains(get(page, "localhost", "/fragment"+query).Body.String(), "<b>carla</b>")
		finds := strings.Contains(get(page, "localhost", "/"+query).Body.String(), "# payments")
		if writes != isMember || reads != isMember || finds != isMember {
			t.Errorf("%s writes: %t, reads: %t, finds it: %t", user, writes, reads, finds)
		}
	}
}
