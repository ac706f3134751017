package groups

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// The broker of a KIP-848 group logs no leave reason, so nobody is sent to look
// for one.
func TestKIP848AsksForTheClientsLog(t *testing.T) {
	for protocol, want := range map[string]string{"classic": "search the broker's", "consumer": "the broker logs no reason"} {
		l := historyOf(synthetic.Stalled().Evidence()).losses[0]
		l.history.group.Protocol = protocol
		if got := rollingDeploy.describeCheck(l); !strings.HasPrefix(got, "The log of client") || !strings.Contains(got, want) {
			t.Errorf("%s: %s", protocol, got)
		}
	}
}

// A stopgap above what the broker takes would be refused.
func TestLongestSession(t *testing.T) {
	for _, tc := range []struct{ protocol, setting, value, want string }{
		{"classic", "", "", "30m0s"},
		{"consumer", "", "", "1m0s"},
		{"classic", "group.max.session.timeout.ms", "302500", "5m0s"},
		{"consumer", "group.consumer.max.session.timeout.ms", "90000", "1m30s"},
		{"consumer", "group.max.session.timeout.ms", "90000", "1m0s"},
		{"consumer", "group.consumer.max.session.timeout.ms", "4000", "4s"},
	} {
		s := historyOf(synthetic.Stalled().Evidence())
		s.group.Protocol = tc.protocol
		s.coordinator().Settings = map[string]diagnose.Setting{tc.setting: {Reading: synthetic.Ok("kafka: DescribeConfigs"), Value: tc.value}}
		if got := s.longestSession(); got.String() != tc.want {
			t.Errorf("%+v: %v", tc, got)
		}
	}
}

// The pause that costs a session is the session less one heartbeat interval.
func TestSilenceSureToExpire(t *testing.T) {
	for _, tc := range []struct {
		protocol, beat string
		session        time.Duration
		want           time.Duration
	}{
		{"classic", "", 45 * time.Second, 42 * time.Second},
		{"consumer", "", 45 * time.Second, 40 * time.Second},
		{"consumer", "10000", 45 * time.Second, 35 * time.Second},
		{"classic", "", 3 * time.Second, 2 * time.Second},
	} {
		l := historyOf(synthetic.Stalled().Evidence()).losses[0]
		l.history.group.Protocol, l.member.SessionTimeoutMS = tc.protocol, int32(tc.session.Milliseconds())
		if tc.beat != "" {
			l.history.group.Settings = map[string]diagnose.Setting{"consumer.heartbeat.interval.ms": {Reading: synthetic.Ok("kafka: DescribeConfigs"), Value: tc.beat}}
		}
		if got := l.silenceSureToExpire(); got != tc.want {
			t.Errorf("%+v: %s", tc, got)
		}
	}
}

// The interval that bounds the pause is the set one where a source shows it, else the
// longest that is likely.
func TestLongestHeartbeat(t *testing.T) {
	for _, tc := range []struct {
		protocol, beat string
		session        time.Duration
		want           string
	}{
		{"classic", "", 45 * time.Second, "15 s"},
		{"classic", "", 10 * time.Second, "3.3 s"},
		{"classic", "", 6 * time.Second, "3 s"}, // the session shortened, heartbeat.interval.ms left alone
		{"classic", "", 3 * time.Second, "1 s"},
		{"classic", "9000", 45 * time.Second, "15 s"}, // a setting of other protocols
		{"consumer", "", 45 * time.Second, "15 s"},
		{"consumer", "5000", 45 * time.Second, "5 s"},
		{"consumer", "60000", 45 * time.Second, "15 s"}, // cannot be: longer than the session
	} {
		l := historyOf(synthetic.Stalled().Evidence()).losses[0]
		l.history.group.Protocol, l.member.SessionTimeoutMS = tc.protocol, int32(tc.session.Milliseconds())
		if tc.beat != "" {
			l.history.group.Settings = map[string]diagnose.Setting{"consumer.heartbeat.interval.ms": {Reading: synthetic.Ok("kafka: DescribeConfigs"), Value: tc.beat}}
		}
		if got := l.longestHeartbeat(); say.Seconds(got) != tc.want {
			t.Errorf("%+v: %s", tc, say.Seconds(got))
		}
	}
}
