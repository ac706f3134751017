package slack

import (
	"log/slog"
	"testing"
)

func FuzzEnvelope(f *testing.F) {
	f.Add("slash_commands", []byte(`{"command":"/kafka-diagnose","user_id":"U1","trigger_id":"t","is_enterprise_install":"false"}`))
	f.Add("interactive", []byte(`{"type":"block_actions","user":{"id":"U1"},"actions":[{"action_id":"share","block_id":"b","type":"button","action_ts":"1"}]}`))
	f.Add("events_api", []byte(`{"event_id":"Ev1","event":{"type":"app_mention","user":"U1","text":"<@UB> help","ts":"1.2"}}`))
	s := NewSocket(Config{}, nil, slog.New(slog.DiscardHandler), nil)
	f.Fuzz(func(t *testing.T, kind string, payload []byte) {
		job, id := s.decode(envelope{ID: "e", Type: kind, Payload: payload})
		if (job == nil) != (id == "") {
			t.Errorf("job without an id, or an id without a job: %q", id)
		}
	})
}
