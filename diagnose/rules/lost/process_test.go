package lost

import (
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

func pollingEvery(milliseconds float64) func(time.Time) float64 {
	return func(time.Time) float64 { return milliseconds }
}

// The member has a session of 45 s, and was silent from 180 s to 135 s before the check.
func TestWhatAProcessDid(t *testing.T) {
	type polls = map[string]func(time.Time) float64

	pause := func(until float64, unscraped synthetic.Span2) func(*diagnose.Evidence) {
		return func(e *diagnose.Evidence) { synthetic.LastPolls(e, ago(180), ago(until), unscraped) }
	}

	for name, c := range map[string]struct {
		polls  polls
		change func(*diagnose.Evidence)
		want   Deed
	}{
		"no metrics":                        {nil, nil, ""},
		"only another client's":             {polls{"other": pollingEvery(500)}, nil, ""},
		"short polls":                       {polls{"orders-a": pollingEvery(500)}, nil, CutOff},
		"a poll shorter than its session":   {polls{"orders-a": pollingEvery(30_000)}, nil, ""},
		"a poll as long as its session":     {polls{"orders-a": pollingEvery(42_000)}, nil, Froze},
		"a gap in its scrapes":              {synthetic.FrozenPolls(ago(179), synthetic.T0), nil, Froze},
		"no poll, while it was scraped":     {nil, pause(121, synthetic.Span2{}), StoppedPolls},
		"no poll, and no scrapes for 30 s":  {nil, pause(121, synthetic.Span2{From: ago(175), To: ago(145)}), Froze},
		"a poll that ended before the drop": {nil, pause(151, synthetic.Span2{}), ""},
	} {
		tale := synthetic.Stalled()
		tale.Polls, tale.Change = c.polls, c.change

		if l := judgeLosses(t, tale.Evidence())[0]; l.Process.Did != c.want {
			t.Errorf("%s: %q, want %q (%s)", name, l.Process.Did, c.want, l.Class())
		}
	}
}

// Each process tells itself by its longest poll, which is its place in the list in milliseconds.
func TestOnlyAProcessThatIsTiedToTheMemberCounts(t *testing.T) {
	const none = 0

	for name, c := range map[string]struct {
		clientID, host string
		instances      []string
		want           int64
	}{
		"the one on its host":                 {"app", "/10.0.0.2", []string{"10.0.0.1:9404", "10.0.0.2:9404"}, 2},
		"without a port":                      {"app", "/10.0.0.2", []string{"10.0.0.1", "10.0.0.2"}, 2},
		"Java writes an IPv6 address in full": {"app", "/fd00:0:0:0:0:0:0:2", []string{"[fd00::1]:9404", "[fd00::2]:9404"}, 2},
		"IPv6 without a port":                 {"app", "/fd00:0:0:0:0:0:0:2", []string{"[fd00::1]", "fd00::2"}, 2},
		"a longer address is another host":    {"app", "/10.0.0.2", []string{"10.0.0.21:9404", "10.0.0.22:9404"}, none},
		"the only one, behind NAT":            {"app", "/10.0.0.2", []string{"172.16.0.5:9404"}, 1},
		"the only one is another member":      {"app", "/10.0.0.2", []string{"10.0.0.9:9404"}, none},
		"any application may have that id":    {"consumer-1", "/10.0.0.2", []string{"172.16.0.5:9404"}, none},
		"replicas behind NAT look alike":      {"consumer-orders-1", "/10.0.0.2", []string{"172.16.0.5:9404", "172.16.0.6:9404"}, none},
	} {
		member, other := synthetic.Alice, synthetic.Bob
		member.Client, member.Host, other.Host = c.clientID, c.host, "/10.0.0.9"

		tale := synthetic.Stalled()
		tale.Turns = []synthetic.Turn{synthetic.Settled(member, other), rebalance(133, other)}
		evidence := tale.Evidence()

		evidence.ClientsReading, evidence.Clients = synthetic.Ok("prometheus"), nil
		for i, instance := range c.instances {
			polls := diagnose.Series{Samples: []diagnose.Sample{{T: ago(150), V: float64(i + 1)}}}
			signals := map[diagnose.Signal]diagnose.Metric{diagnose.SignalPollMax: {Reading: evidence.ClientsReading, Series: []diagnose.Series{polls}}}
			evidence.Clients = append(evidence.Clients, diagnose.Client{ClientID: c.clientID, Instance: instance, Signals: signals})
		}

		if got := judgeLosses(t, evidence)[0].Process.LongestPoll.Milliseconds(); got != c.want {
			t.Errorf("%s: process %d counts, want %d", name, got, c.want)
		}
	}
}

func TestHeartbeatsWithinTheirIntervalHaveNotEnded(t *testing.T) {
	for name, c := range map[string]struct {
		usualAges  []time.Duration
		beforeDrop time.Duration
		want       bool
	}{
		"every 3 s, and none for 20 s":  {[]time.Duration{0, 1, 2}, 20, true},
		"every 15 s":                    {[]time.Duration{2, 7, 12}, 14, false},
		"every 25 s":                    {[]time.Duration{4, 12, 20}, 24, false},
		"every 15 s, and none for 40 s": {[]time.Duration{2, 7, 7, 12}, 40, true},
	} {
		var ages []age
		for i, usual := range c.usualAges {
			ages = append(ages, age{at: ago(400 - 30*float64(i)), heartbeat: usual * time.Second})
		}
		ages = append(ages, age{at: ago(130), heartbeat: (c.beforeDrop + 5) * time.Second})

		features := Features{}
		features.Out = exactly(ago(135))

		if got := lostHeartbeatsBeforeDrop(ages, &features); got != c.want {
			t.Errorf("%s: %t, want %t", name, got, c.want)
		}
	}
}
