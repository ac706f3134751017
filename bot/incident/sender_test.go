package incident

import (
	"testing"
	"time"
)

func held(fps ...string) Asked { return Asked{Known: true, Firing: fps} }

func (a Asked) quiet(by string, until time.Time, fps ...string) Asked {
	for _, fp := range fps {
		a.Muted = append(a.Muted, Muted{Fingerprint: fp, By: by, Until: until})
	}
	return a
}

// What Alertmanager keeps quiet about has neither ended nor does it fire for anybody, and
// its end comes without a webhook.
func TestWhatTheSenderKeepsQuietAbout(t *testing.T) {
	p := DefaultPolicy()
	p.Ask = 10 * m
	a, b := fired("a", Broker(3), start), fired("b", Broker(3), start)
	open := happening{0, delivery(a, b), "a:opened/new_subject b:opened/new_subject root look#1 news@10m0s", Firing}
	due := func(at time.Duration, n int64) happening {
		return happening{at, TimerDue{TimerNews, n}, "ask[a b]", Firing}
	}
	for name, story := range map[string][]happening{
		"silenced in Alertmanager, and over without a word": {
			open, due(10*m, 1),
			{10 * m, held("a", "b").quiet("ben", at(2*h), "a", "b"), "edit news@20m0s say:silenced silence@2h0m0s", Firing},
			due(20*m, 3),
			{20 * m, held(), "news@30m0s news@22m0s", Firing}, // perhaps it was restarted
			due(22*m, 5),
			{22 * m, held(), "say:resolved close@12h22m0s edit", Resolved},
		},
		"the silence is taken away": {
			open, due(10*m, 1),
			{10 * m, held("a", "b").quiet("ben", at(2*h), "a", "b"), "edit news@20m0s say:silenced silence@2h0m0s", Firing},
			due(20*m, 3),
			{20 * m, held("a", "b"), "edit news@30m0s say:silence_over", Firing},
		},
		"another alert holds one back": {
			open, due(10*m, 1),
			{10 * m, held("a", "b").quiet("", time.Time{}, "b"), "edit news@20m0s", Firing},
		},
		"nothing is ended by a sender that never knew it": {
			open, due(10*m, 1),
			{10 * m, held(), "news@20m0s", Firing},
			due(20*m, 2),
			{20 * m, Asked{}, "news@30m0s", Firing},
		},
		"the end of one alert leaves another, which is asked about": {
			open,
			{5 * m, delivery(resolved(a, at(4*m))), "a:resolved/known_fingerprint edit ask[b]", Partly},
		},
	} {
		t.Run(name, func(t *testing.T) { tell(t, p, story) })
	}
}
