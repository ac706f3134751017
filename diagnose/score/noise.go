package score

import (
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Noises list what else may go on beside a fault, as it does on clusters of others.
func Noises() []Degradation {
	return []Degradation{
		{"missed-scrapes", "Prometheus misses every third scrape of the brokers", missScrapes},
		{"neighbour-deploys", "another group of each coordinator is deployed: three members leave and come back, one a minute", neighbourDeploys},
		{"neighbour-loses-member", "another group of each coordinator loses a member that was silent, and comes back for its commits", neighbourLoses},
		{"busy-broker", "heartbeats take half a second at worst, and clients come and go all the time", busyBroker},
	}
}

const neighbour = "a-neighbour"

func missScrapes(e *diagnose.Evidence) {
	every := int64(max(1, e.Metrics.ScrapeSeconds))
	for i := range e.Brokers {
		for s, m := range e.Brokers[i].Signals {
			e.Brokers[i].Signals[s] = eachSeries(m, func(in []diagnose.Sample) []diagnose.Sample {
				return slices.DeleteFunc(in, func(x diagnose.Sample) bool { return (x.T.Unix()/every)%3 == 1 })
			})
		}
	}
}

func neighbourDeploys(e *diagnose.Evidence) {
	for i := range 3 {
		at := e.At.Add(-time.Duration(e.WindowSeconds)*time.Second/2 + time.Duration(i)*time.Minute)
		for k := range e.Brokers {
			grow(&e.Brokers[k], diagnose.SignalLeaveRequests, at, 1)
			grow(&e.Brokers[k], diagnose.SignalHeartbeat27, at.Add(time.Second), 2)
			grow(&e.Brokers[k], diagnose.SignalJoinRequests, at.Add(time.Second), 2)
			grow(&e.Brokers[k], diagnose.SignalJoinRequests, at.Add(15*time.Second), 3)
			grow(&e.Brokers[k], diagnose.SignalConnectionsMade, at.Add(15*time.Second), 2)
		}
		lose(e, at)
	}
}

func neighbourLoses(e *diagnose.Evidence) {
	at := e.At.Add(-time.Duration(e.WindowSeconds) * time.Second / 2)
	for k := range e.Brokers {
		grow(&e.Brokers[k], diagnose.SignalHeartbeat25, at.Add(20*time.Second), 1)
		grow(&e.Brokers[k], diagnose.SignalOffsetCommit25, at.Add(20*time.Second), 3)
		grow(&e.Brokers[k], diagnose.SignalJoinRequests, at.Add(20*time.Second), 3)
	}
	lose(e, at)
}

func busyBroker(e *diagnose.Evidence) {
	const slow = 500
	for i := range e.Brokers {
		for s, m := range e.Brokers[i].Signals {
			louder := map[diagnose.Signal]func(float64, int) float64{
				diagnose.SignalHeartbeatP99:    func(v float64, _ int) float64 { return max(v, slow) },
				diagnose.SignalConnectionsMade: func(v float64, k int) float64 { return v + float64(k) },
			}[s]
			if louder == nil {
				continue
			}
			e.Brokers[i].Signals[s] = eachSeries(m, func(in []diagnose.Sample) []diagnose.Sample {
				for k := range in {
					in[k].V = louder(in[k].V, k)
				}
				return in
			})
		}
	}
}

// lose lets the watcher miss a member of the neighbour on each coordinator.
func lose(e *diagnose.Evidence, at time.Time) {
	if !e.Watcher.Usable() || at.Before(e.Watcher.Since) {
		return
	}
	e.Watcher.Losses = slices.Clone(e.Watcher.Losses)
	for _, b := range e.Brokers {
		e.Watcher.Losses = append(e.Watcher.Losses, diagnose.Loss{
			Group: neighbour, Coordinator: b.ID, MemberID: neighbour + at.Format("150405"), ClientID: neighbour, Host: "/10.9.9.9", After: at.Add(-5 * time.Second), By: at,
		})
	}
	slices.SortStableFunc(e.Watcher.Losses, func(a, b diagnose.Loss) int { return a.By.Compare(b.By) })
}

// grow lets a counter grow at a moment. One that was not born yet is then.
func grow(b *diagnose.Broker, s diagnose.Signal, at time.Time, n float64) {
	m, exported := b.Signals[s]
	if !exported || !m.Usable() && m.Known() != diagnose.StatusEmpty {
		return
	}
	m.Series = slices.Clone(m.Series)
	if len(m.Series) == 0 {
		m.Status, m.Series = diagnose.StatusOK, []diagnose.Series{{}}
	}
	have := m.Series[0].Samples
	var out []diagnose.Sample
	for _, x := range scrapes(b) {
		if x.T.After(at) && (len(have) == 0 || x.T.Before(have[0].T)) {
			out = append(out, diagnose.Sample{T: x.T, V: n})
		}
	}
	for _, x := range have {
		if x.T.After(at) {
			x.V += n
		}
		out = append(out, x)
	}
	m.Series[0].Samples = out
	b.Signals[s] = m
}

// scrapes are samples of a gauge that is always there.
func scrapes(b *diagnose.Broker) []diagnose.Sample {
	if s := b.Signals[diagnose.SignalLeaders].Series; len(s) > 0 {
		return s[0].Samples
	}
	return nil
}

func eachSeries(m diagnose.Metric, change func([]diagnose.Sample) []diagnose.Sample) diagnose.Metric {
	m.Series = slices.Clone(m.Series)
	for i := range m.Series {
		m.Series[i].Samples = change(slices.Clone(m.Series[i].Samples))
	}
	return m
}
