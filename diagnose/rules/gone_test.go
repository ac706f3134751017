package rules

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
)

// clientsGone is the same broker evidence two minutes later, with every client
// ended right after the first check: who was there is left in the samples of before.
// Java clients close their sessions; left says that nobody closes these.
func clientsGone(e diagnose.Evidence, left bool) diagnose.Evidence {
	const later = 2 * time.Minute
	e = evidencetest.LightClone(e)
	end := e.At
	e.At, e.WindowSeconds = end.Add(later), e.WindowSeconds+int(later.Seconds())
	every := time.Duration(max(1, e.Metrics.ScrapeSeconds) * float64(time.Second))
	for i := range e.Brokers {
		b := &e.Brokers[i]
		b.ConnectionsPeak = max(b.ConnectionsPeak, b.Demand.Connections)
		b.Demand.Consumers, b.Demand.ByGroup, b.Demand.ByClient, b.Demand.ByHost = 0, nil, nil, nil
		b.Demand.Connections = min(b.Demand.Connections, b.Demand.Followers+1)
		b.Software, b.SoftwareGone = nil, slices.Concat(b.SoftwareGone, b.Software)
		for sig, m := range b.Signals {
			m.Series = slices.Clone(m.Series)
			for k, s := range m.Series {
				if len(s.Samples) == 0 || end.Sub(s.Samples[len(s.Samples)-1].T) > 2*every {
					continue
				}
				last := s.Samples[len(s.Samples)-1]
				if sig == diagnose.SignalSessions && !left {
					last.V = min(last.V, float64(b.Demand.Followers))
				}
				s.Samples = slices.Clone(s.Samples)
				for last.T = last.T.Add(every); !last.T.After(e.At); last.T = last.T.Add(every) {
					s.Samples = append(s.Samples, last)
				}
				m.Series[k] = s
			}
			b.Signals[sig] = m
		}
	}
	return e
}

// groupsGone is the same for the groups: all members left, as in a clean stop.
func groupsGone(e diagnose.Evidence) diagnose.Evidence {
	end := e.At
	e = clientsGone(e, true)
	at := end.Add(time.Minute)
	leaves := map[int32]float64{}
	for i := range e.Groups {
		g := &e.Groups[i]
		if n := len(g.Snapshots); n > 0 && len(g.Snapshots[n-1].Members) > 0 {
			leaves[g.Coordinator] += float64(len(g.Snapshots[n-1].Members))
			last := g.Snapshots[n-1]
			g.Snapshots = append(slices.Clone(g.Snapshots), diagnose.GroupSnapshot{At: at, Until: e.At, State: "Empty", Epoch: last.Epoch})
		}
		if n := len(g.History.Records); n > 0 && len(g.History.Records[n-1].Members) > 0 {
			last := g.History.Records[n-1]
			g.History.Records = append(slices.Clone(g.History.Records), diagnose.GroupRecord{At: at, StateAt: at, Protocol: last.Protocol, Generation: last.Generation + 1})
		}
	}
	for _, b := range e.Brokers {
		all := b.Signals[diagnose.SignalLeaveRequests].Series
		if len(all) == 0 {
			continue
		}
		for i := range all[0].Samples {
			if x := &all[0].Samples[i]; x.T.After(at) {
				x.V += leaves[b.ID]
			}
		}
	}
	return e
}

// A verdict about what happened does not change because its clients have ended
// since: who was there at the time counts. A likely one may become what it named as
// an alternative. Lag, anomalies, stalls, rebalances and warnings are about now, and
// what is provisional waits for time to pass.
func TestVerdictsOutliveTheirClients(t *testing.T) {
	for _, c := range evidencetest.Corpus(t) {
		was := Classify(c.Ev, diagnose.DefaultLimits()).Primary()
		group := strings.HasPrefix(was.Subject, "group ")
		_, churns := was.Fact("short_lived")
		seen, _ := was.Fact("errors")
		waits := was.Confidence == diagnose.Provisional && (group || was.Class != diagnose.RestartBurst || seen.Number == 0)
		rejected := group && was.Class == diagnose.ClientMisconfigured // only while its clients retry
		warns := was.Class == diagnose.CacheNearLimit || was.Class == diagnose.NearEviction
		if !was.Class.Decides() || rejected || warns || was.Class == diagnose.LagStableGroup || was.Class == diagnose.Anomaly || churns || was.Family == diagnose.FamilyStall || waits {
			continue
		}
		// Java clients close their sessions; nobody closes those that were left behind.
		left := slices.Contains([]diagnose.Class{diagnose.LeakingClient, diagnose.DeadSessionTurnover, diagnose.MisroutedSessions}, was.Class)
		later := map[string]diagnose.Evidence{"clients": clientsGone(c.Ev, left)}
		if was.Confidence == diagnose.Confirmed && was.Class != diagnose.RebalanceStorm {
			later["members"] = groupsGone(c.Ev)
		}
		for name, e := range later {
			d := Classify(e, diagnose.DefaultLimits())
			p := d.Primary()
			named := slices.ContainsFunc(was.Alternatives, func(a diagnose.Alternative) bool { return a.Class == p.Class })
			// Where all members have left, that comes first.
			stands := func(f diagnose.Finding) bool {
				// What leaked, or filled the cache, is left behind as dead sessions.
				filled := was.Class == diagnose.LeakingClient || was.Class == diagnose.CacheSaturated
				after := filled && f.Class == diagnose.DeadSessionTurnover
				return f.Subject == was.Subject && (f.Class == was.Class || f.Class == diagnose.GroupWithoutMembers || after)
			}
			if !named && !slices.ContainsFunc(d.Findings, stands) {
				t.Errorf("%s without its %s: %s (%s) became %s (%s): %s", c.Name, name, was.Class, was.Confidence, p.Class, p.Confidence, p.Summary)
			}
		}
	}
}

// A consumer died within a minute of its start. Ten minutes later, only snapshots show the group without it.
func TestAYoungMembersLossStaysNoPollTimeout(t *testing.T) {
	finding := classifyRecording(t, "join-in-oldest-record", asRecorded).Primary()

	if finding.Class != diagnose.ProcessGone || mayBe(finding, diagnose.PollInterval) {
		t.Errorf("%s, or %v", finding.Class, finding.Alternatives)
	}
}

// Three static members died, and their sessions ended moments apart. Only one had a partition.
func TestAnEmptiedGroupHasLostItsIdleMembersToo(t *testing.T) {
	finding := classifyRecording(t, "all-dead-one-owner", asRecorded).Primary()

	if want := "Group gamidar06 lost 3 consumers; I can't tell why"; finding.Headline != want {
		t.Errorf("%q, want %q", finding.Headline, want)
	}
	if owner := "127.6.0.5"; !strings.Contains(finding.Summary, owner) {
		t.Errorf("%q doesn't name the partition's owner, %s", finding.Summary, owner)
	}
}

// Each record takes 10 s and is committed, so both consumers commit in the second in which their poll limit runs out.
func TestACommitAtThePollLimitMakesNoDeploy(t *testing.T) {
	finding := classifyRecording(t, "evicted-as-both-commit", asRecorded).Primary()

	if finding.Class != diagnose.PollInterval {
		t.Errorf("%s leads: %s", finding.Class, finding.Headline)
	}
}
