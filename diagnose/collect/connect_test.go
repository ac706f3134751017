package collect

import (
	"net/http"
	"net/http/httptest"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/connect"
)

func TestASinkIsMatchedToItsGroup(t *testing.T) {
	worker := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = w.Write([]byte(`{"s3-1":{"status":{"type":"sink","connector":{"state":"FAILED"}}}}`))
	}))
	defer worker.Close()
	c, err := connect.New(connect.Config{URL: worker.URL})
	if err != nil {
		t.Fatal(err)
	}
	task := []diagnose.GroupSnapshot{{Members: []diagnose.Member{{ClientID: "connector-consumer-s3-1-0"}}}}
	for _, tc := range []struct {
		group         diagnose.Group
		listed, asked bool
		want          string
	}{
		{diagnose.Group{ID: "connect-s3-1"}, true, true, "connect-s3-1"},
		{diagnose.Group{ID: "overridden", Snapshots: task}, true, true, "overridden"},
		{diagnose.Group{ID: "workers", ProtocolType: "connect"}, true, true, "connect-s3-1"},
		{diagnose.Group{ID: "orders"}, false, false, ""},
	} {
		groups := []diagnose.Group{tc.group}
		got := readConnect(t.Context(), c, "", groups, func(string) bool { return tc.listed })
		asked := concernsConnect(diagnose.Target{Group: tc.group.ID}, groups)
		if len(got.Failed) != 1 || got.Failed[0].Group != tc.want || asked != tc.asked {
			t.Errorf("%s: asked %t, %+v", tc.group.ID, asked, got)
		}
	}
}
