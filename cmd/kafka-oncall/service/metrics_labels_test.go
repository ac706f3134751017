package service

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

func TestMetricsAnswerWhileUnhealthyGroupsShareALabel(t *testing.T) {
	sample.SkipLong(t)
	synctest.Test(t, func(t *testing.T) {
		kafka := newCluster()
		first := kafka.AddGroup("orders\xfe", "events", 2, 20, time.Now())
		second := kafka.AddGroup("orders\xff", "events", 2, 20, time.Now())
		service := serveInMemory(t, loadScriptedConfig(t, 10*time.Second), kafka, func(d *bot.Deps) { d.Poster = &channel{} })
		time.Sleep(settled)

		first.Leave(2)
		second.Leave(2)
		time.Sleep(5 * time.Minute)

		page := httptest.NewRecorder()
		service.Server.Handler().ServeHTTP(page, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/metrics", http.NoBody))

		series := strings.Count(page.Body.String(), "\nkafka_oncall_group_unwell{")
		if page.Code != http.StatusOK || series != 1 {
			t.Errorf("/metrics answers %d with %d unwell groups, want 200 with 1", page.Code, series)
		}
	})
}
