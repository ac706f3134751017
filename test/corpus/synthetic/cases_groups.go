package synthetic

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// causeCases are the synthetic cases of the classes that are told apart by who
// else suffered, by who was listed when, and by who called afterwards.
func causeCases() []synthCase {
	return slices.Concat(
		unreachableCases(), replacedCases(), pollStaticCases(), leaderCases(), heldCases(), troubleCases(), metadataCases(),
		removedCases(), strayCases(), duplicateCases(), StormCases(),
	)
}

// buildEvidence is the evidence of a tale after a change.
func buildEvidence(x Tale, changes ...func(x *Tale)) diagnose.Evidence {
	for _, c := range changes {
		c(&x)
	}
	return x.Evidence()
}

// onEvidence changes the evidence that a tale gives.
func onEvidence(change func(e *diagnose.Evidence)) func(x *Tale) {
	return func(x *Tale) { x.Change = change }
}

func called(at float64, beats, commits float64) func(x *Tale) {
	return func(x *Tale) {
		x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(at)), beats}}, diagnose.SignalOffsetCommit25: {{Ago(Lasting(at)), commits}}}
	}
}

func unreachableCases() []synthCase {
	class, truth := "client-unreachable", "the network between the client and its coordinator was silent"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.CoordinatorTrouble}
	polls := func(ms float64) func(x *Tale) {
		return func(x *Tale) {
			x.Polls = map[string]func(time.Time) float64{Alice.Client: func(time.Time) float64 { return ms }, Bob.Client: func(time.Time) float64 { return 700 }}
		}
	}
	return []synthCase{
		{class, "client-kept-polling", "time-between-poll-max stayed at 0.6 s while the broker heard nothing for 45 s", truth, diagnose.ClientUnreachable, diagnose.Confirmed, not, buildEvidence(Stalled(), polls(600))},
		{class, "no-watcher", "as client-kept-polling, the watcher was not running; the offsets topic has the baseline", truth, diagnose.ClientUnreachable, diagnose.Confirmed, not, buildEvidence(Stalled(), polls(600), onEvidence(NoWatcher))},
		{class, "queued-commits", "six commits for three partitions were refused on its return, no heartbeat", truth, diagnose.ClientUnreachable, diagnose.Confirmed, not, buildEvidence(Stalled(), polls(900), called(121, 0, 18))},
		{class, "commits-only", "an application without auto-commit: only one heartbeat was refused", truth, diagnose.ClientUnreachable, diagnose.Confirmed, not, buildEvidence(Stalled(), polls(1100), called(121, 1, 0))},
		{class, "near-poll-30s", "time-between-poll-max 30 s, as long as two thirds of the session timeout: enough only with a heartbeat interval of 15 s", "the process stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.ClientUnreachable}, buildEvidence(Stalled(), polls(30_000))},
		{class, "near-poll-42s", "time-between-poll-max 42 s: the session timeout less the default heartbeat interval", "the process stood still", diagnose.SessionTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.ClientUnreachable}, buildEvidence(Stalled(), polls(42_000))},
		{class, "near-no-client-metrics", "client metrics are not exported: from the broker both look the same", truth, diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.ClientUnreachable}, buildEvidence(Stalled())},
		{class, "near-closed", "kept polling, and a LeaveGroup request took it out", "the client was closed and started again", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.ClientUnreachable}, buildEvidence(Stalled(), polls(600), func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(135)), 1}}}
		})},
	}
}

// besideOne is a member that was killed and started again at once: both lives
// are listed until the old one's session runs out.
func besideOne() Tale {
	x := Stalled()
	x.Events = nil
	x.Turns = []Turn{x.Turns[0], {Start: Ago(Lasting(165)), At: Ago(Lasting(133)), Members: []Who{AliceAgain, Bob}, listed: []string{Alice.Id}}}
	return x
}

// streams is a Kafka Streams restart, pod after pod: no LeaveGroup, each old
// member is listed beside its successor for a session timeout.
func streams() Tale {
	x := Tale{Turns: []Turn{Settled(Alice, Bob, Carol)}, Silent: map[string][]Span2{}, Stable: 11}
	now := []Who{Alice, Bob, Carol}
	for i, old := range []Who{Alice, Bob, Carol} {
		from := 480 - 120*float64(i)
		next := Person(string(rune('a'+i)), 2)
		now = append(without(now, old), next)
		x.Silent[old.Id] = []Span2{{Ago(Lasting(from + 20)), T0}}
		x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(from)), At: Ago(Lasting(from - 30)), Members: now, listed: []string{old.Id}})
	}
	return x
}

func replacedCases() []synthCase {
	class, truth := "process-replaced", "the process was killed and a new one was started at once"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.CoordinatorTrouble}
	return []synthCase{
		{class, "beside", "a new process of the same client id joined while the old one was still listed", truth, diagnose.ProcessReplaced, diagnose.Likely, not, buildEvidence(besideOne())},
		{class, "streams-deploy", "three pods of a Kafka Streams application, one after the other, none left", "a Kafka Streams application was deployed", diagnose.ProcessReplaced, diagnose.Likely, not, buildEvidence(streams())},
		{class, "same-record", "snapshots were not taken; one record drops the old member and lists the new one, 45 s after its last commit", truth, diagnose.ProcessReplaced, diagnose.Likely, not[:4], buildEvidence(besideOne(), onEvidence(func(e *diagnose.Evidence) {
			NoWatcher(e)
			e.Groups[0].Snapshots = e.Groups[0].Snapshots[len(e.Groups[0].Snapshots)-1:]
			e.Groups[0].Snapshots[0].At = e.Groups[0].Snapshots[0].Until
		}))},
		{class, "no-offsets", "no READ on __consumer_offsets: the watcher saw both listed", truth, diagnose.ProcessReplaced, diagnose.Likely, not[:4], buildEvidence(besideOne(), onEvidence(NoOffsets))},
		{class, "streams-deploy-slow-start", "the same, but the last pod's successor took longer to start than its session lasted", "a Kafka Streams application was deployed", diagnose.ProcessReplaced, diagnose.Likely, not, buildEvidence(streams(), func(x *Tale) {
			last := len(x.Turns) - 1
			next := Person("c", 2)
			x.Turns[last].listed, x.Turns[last].Members = nil, without(x.Turns[last].Members, next)
			x.Turns[last].Start = x.Turns[last].At.Add(-3 * time.Second)
			x.Turns = append(x.Turns, Turn{Start: x.Turns[last].At.Add(8 * time.Second), At: x.Turns[last].At.Add(10 * time.Second), Members: append(slices.Clone(x.Turns[last].Members), next)})
		})},
		{class, "near-called", "both listed, and a heartbeat with the old id was refused", "the process stood still; a second one had been added", diagnose.SessionTimeout, diagnose.Provisional, []diagnose.Class{diagnose.ProcessReplaced}, buildEvidence(besideOne(), called(121, 1, 0))},
		{class, "near-left", "the old one left before the new one came", "a rolling deploy", diagnose.RollingDeploy, diagnose.Confirmed, []diagnose.Class{diagnose.ProcessReplaced}, lagging(deploy(Ago(Lasting(400)), 3), -500).Evidence()},
		{class, "near-away-first", "the new one came 13 s after the drop", "the process was killed and came back later", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.ProcessReplaced}, buildEvidence(Stalled(), func(x *Tale) { x.Events = nil })},
	}
}

// staticBusy is a static member that took too long over a batch: it fell silent
// for 300 s, its heartbeats stopped, and 45 s later it was dropped.
func staticBusy() Tale {
	x := Overslept()
	static := Alice
	static.Instance = "a"
	x.Turns = []Turn{Settled(static, Bob), {Start: Ago(Lasting(75)), At: Ago(Lasting(73)), Members: []Who{Bob}}}
	x.Events = nil
	return x
}

func staticBack(x *Tale) {
	again := AliceAgain
	again.Instance = "a"
	x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(40)), At: Ago(Lasting(38)), Members: []Who{again, Bob}})
}

func pollStaticCases() []synthCase {
	class, truth := "poll-interval-static", "one batch was too slow; a static member does not leave"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.ProcessGone, diagnose.ClientUnreachable, diagnose.RollingDeploy}
	busy := func(x *Tale) {
		x.Polls = map[string]func(time.Time) float64{Alice.Client: func(t time.Time) float64 {
			if t.After(Ago(Lasting(45))) {
				return 375_000
			}
			return 600
		}}
	}
	return []synthCase{
		{class, "away", "dropped 347 s after its last commit with 300 s and 45 s, no LeaveGroup, still away", truth, diagnose.PollIntervalStatic, diagnose.Provisional, not, buildEvidence(staticBusy())},
		{class, "back", "the same, and back under its instance id", truth, diagnose.PollIntervalStatic, diagnose.Likely, not, buildEvidence(staticBusy(), staticBack)},
		{class, "client-metrics", "time-between-poll-max 375 s", truth, diagnose.PollIntervalStatic, diagnose.Confirmed, not, buildEvidence(staticBusy(), staticBack, busy)},
		{class, "no-broker-metrics", "counters are not exported", truth, diagnose.PollIntervalStatic, diagnose.Likely, not, buildEvidence(staticBusy(), staticBack, onEvidence(NoBrokerMetrics))},
		{class, "near-45s", "a static member, dropped 47 s after its last commit", "the process stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.PollIntervalStatic}, buildEvidence(Stalled(), func(x *Tale) {
			static, again := Alice, AliceAgain
			static.Instance, again.Instance = "a", "a"
			x.Turns[0] = Settled(static, Bob)
			x.Turns[2].Members = []Who{again, Bob}
		})},
		{class, "librdkafka", "dropped 331 s after its last commit: its last heartbeat came 10 s before its poll limit, and its last commit after its last poll", truth, diagnose.PollIntervalStatic, diagnose.Provisional, not, buildEvidence(staticBusy(), func(x *Tale) {
			x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(91)), Ago(Lasting(89))
		})},
		{class, "near-322s", "dropped 322 s after its last commit, three seconds below poll limit and session less a heartbeat and a commit", "the process was killed after 277 s without records", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.PollIntervalStatic}, buildEvidence(staticBusy(), func(x *Tale) {
			x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(100)), Ago(Lasting(98))
		})},
		{class, "called", "the same silence, and a call with the old id was refused", "a client that commits by hand does that past its poll limit (measured with librdkafka on 4.4.0)", diagnose.PollIntervalStatic, diagnose.Likely, nil, buildEvidence(staticBusy(), staticBack, called(41, 1, 0))},
		{class, "near-dynamic", "a dynamic member, as silent, and it left by itself", "one batch was too slow", diagnose.PollInterval, diagnose.Confirmed, []diagnose.Class{diagnose.PollIntervalStatic}, Overslept().Evidence()},
	}
}

// Frozen is a coordinator that stood still for 50 s: everybody is dropped as it
// wakes.
func Frozen() Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{Start: Ago(Lasting(133)), At: Ago(Lasting(133))},
			{Start: Ago(Lasting(132)), At: Ago(Lasting(129)), Members: []Who{AliceAgain, Person("b", 2)}},
		},
		Silent: map[string][]Span2{Alice.Id: {{Ago(Lasting(183)), T0}}, Bob.Id: {{Ago(Lasting(183)), T0}}},
		Events: map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(132)), 4}}, diagnose.SignalOffsetCommit25: {{Ago(Lasting(132)), 36}}},
		Strangers: []diagnose.Loss{
			{Group: "billing", Coordinator: 2, MemberID: "billing-1", ClientID: "billing", Host: "/10.2.7.77", After: Ago(Lasting(140)), By: Ago(Lasting(130))},
			{Group: "payments", Coordinator: 2, MemberID: "payments-1", ClientID: "payments", Host: "/10.2.7.78", After: Ago(Lasting(140)), By: Ago(Lasting(130))},
		},
		gaps: [][2]time.Time{{Ago(Lasting(183)), Ago(Lasting(133))}},
	}
}

// swept dates the others' losses badly: between two samples 20 s apart.
func swept(stable int) func(x *Tale) {
	return func(x *Tale) {
		x.Stable = stable
		for i := range x.Strangers {
			x.Strangers[i].After, x.Strangers[i].By = Ago(Lasting(150)), Ago(Lasting(130))
		}
	}
}

// spared is a group of that coordinator which lost nobody.
func spared() Tale {
	x := Frozen()
	x.Turns = x.Turns[:1]
	x.Silent = map[string][]Span2{Alice.Id: {{Ago(Lasting(183)), Ago(Lasting(133))}}, Bob.Id: {{Ago(Lasting(183)), Ago(Lasting(133))}}}
	x.Events = nil
	x.Stable = 2
	return x
}

func alone1(x *Tale) { x.Strangers = nil }

func seen(x *Tale) { x.gaps = nil }

func troubleCases() []synthCase {
	class, truth := "coordinator-trouble", "the coordinator's process stood still for 50 s"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.RemovedByAdmin}
	started := func(x *Tale) {
		alone1(x)
		seen(x)
		x.Started = Ago(Lasting(180))
		x.Silent = map[string][]Span2{Alice.Id: {{Ago(Lasting(195)), T0}}, Bob.Id: {{Ago(Lasting(195)), T0}}}
		x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(132)), 2}}}
	}
	slow := func(ms float64) func(x *Tale) {
		return func(x *Tale) {
			seen(x)
			x.Strangers[0].After, x.Strangers[0].By = Ago(Lasting(230)), Ago(Lasting(220))
			x.Strangers = x.Strangers[:1]
			x.Change = func(e *diagnose.Evidence) {
				m := diagnose.Metric{Reading: Ok("prometheus: heartbeat_ms.p99"), Series: []diagnose.Series{{}}}
				for t := Ago(20 * time.Minute); !t.After(T0); t = t.Add(15 * time.Second) {
					v := 4.0
					if t.After(Ago(Lasting(260))) && t.Before(Ago(Lasting(120))) {
						v = ms
					}
					m.Series[0].Samples = append(m.Series[0].Samples, diagnose.Sample{T: t, V: v})
				}
				e.Brokers[1].Signals[diagnose.SignalHeartbeatP99] = m
			}
		}
	}
	ask := func(e diagnose.Evidence, broker int32) diagnose.Evidence {
		e.Target = diagnose.Target{Cluster: "kafka-prod", Broker: &broker}
		return e
	}
	return []synthCase{
		{class, "frozen", "not scraped for 50 s, three groups dropped as it woke", truth, diagnose.CoordinatorTrouble, diagnose.Confirmed, not, buildEvidence(Frozen())},
		{class, "frozen-broker-asked", "the same, asked about the broker", truth, diagnose.CoordinatorTrouble, diagnose.Confirmed, not, ask(buildEvidence(Frozen()), 2)},
		{class, "frozen-scrapes-not-visible", "the same without metrics of brokers: three groups lost everybody in one moment", truth, diagnose.CoordinatorTrouble, diagnose.Confirmed, not, buildEvidence(Frozen(), seen, onEvidence(NoBrokerMetrics))},
		{class, "frozen-one-group", "one group only, but the broker was not scraped for 50 s up to the drop", truth, diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(Frozen(), alone1)},
		{class, "frozen-one-member", "not scraped for 50 s, nobody of the group committed meanwhile, and one of its two members was dropped as it woke", truth, diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(Frozen(), alone1, func(x *Tale) {
			x.Turns = []Turn{Settled(Alice, Bob), {Start: Ago(Lasting(133)), At: Ago(Lasting(132)), Members: []Who{Bob}}, {Start: Ago(Lasting(130)), At: Ago(Lasting(129)), Members: []Who{AliceAgain, Bob}}}
			x.Silent[Bob.Id] = []Span2{{Ago(Lasting(183)), Ago(Lasting(133))}}
		})},
		{class, "near-frozen-served", "the same, but the other member's commits were accepted all the time", "the process stood still while Prometheus was moved", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), alone1, func(x *Tale) {
			x.Turns = []Turn{Settled(Alice, Bob), {Start: Ago(Lasting(133)), At: Ago(Lasting(132)), Members: []Who{Bob}}, {Start: Ago(Lasting(130)), At: Ago(Lasting(129)), Members: []Who{AliceAgain, Bob}}}
			x.Silent[Bob.Id] = nil
		})},
		{class, "spared", "the group kept its members: its coordinator was not scraped for 50 s, nothing was committed meanwhile, and two other groups lost members", truth, diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(lagging(spared(), 0))},
		{class, "near-spared-served", "the same, but the group's commits went on", "Prometheus was moved, and two clients stood still", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(lagging(spared(), 0), func(x *Tale) { x.Silent = nil })},
		{class, "near-spared-earlier", "the same, but the others lost their members 40 s before it was silent", "two clients stood still before the broker did", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(lagging(spared(), 0), func(x *Tale) {
			for i := range x.Strangers {
				x.Strangers[i].After, x.Strangers[i].By = Ago(Lasting(240)), Ago(Lasting(230))
			}
		})},
		{class, "started", "the coordinator started 47 s before all were dropped, one session timeout", "clients got through too late after a fail-over", diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(Frozen(), started)},
		{class, "overloaded", "heartbeats took 2.6 s while two groups lost members", "the broker's request threads were busy", diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(Frozen(), slow(2600))},
		{class, "watcher-blind", "nothing was scraped and the watcher got no answer for 20 s: everybody of this group and members of two others were lost between the same two looks", truth, diagnose.CoordinatorTrouble, diagnose.Likely, not, buildEvidence(Frozen(), seen, swept(0), onEvidence(NoBrokerMetrics))},
		{class, "near-watcher-blind", "the same, and two groups kept their members", "a host with consumers of three groups stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), seen, swept(2), onEvidence(NoBrokerMetrics))},
		{class, "near-one-group", "one group lost everybody at once, and nothing else shows how the coordinator was", truth, diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), alone1, seen)},
		{class, "near-one-host", "another group lost a member in the same look of the watcher, while commits of the others were accepted", "a host with consumers of two groups stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Stalled(), func(x *Tale) {
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "billing-1", ClientID: "billing", Host: "/10.2.7.31", After: Ago(Lasting(140)), By: Ago(Lasting(133))}}
		})},
		{class, "near-nothing-scraped", "one group lost everybody, and no broker was scraped for 50 s: the monitoring stood still", "the application's host was frozen while Prometheus was moved", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), alone1, onEvidence(func(e *diagnose.Evidence) {
			for i := range e.Brokers {
				for sig, m := range e.Brokers[i].Signals {
					for k := range m.Series {
						m.Series[k].Samples = slices.DeleteFunc(m.Series[k].Samples, func(x diagnose.Sample) bool { return x.T.After(Ago(Lasting(190))) && x.T.Before(Ago(Lasting(125))) })
					}
					e.Brokers[i].Signals[sig] = m
				}
			}
		}))},
		{class, "near-started-and-served", "the coordinator started shortly before, but it took commits of the others all the time", "the process stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Stalled(), func(x *Tale) { x.Started = Ago(Lasting(170)) })},
		{class, "near-900ms", "heartbeats took 0.9 s while two groups lost members at different times", "two clients stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), slow(900))},
		{class, "near-redpanda", "the same on a Kafka-like system, whose coordinator is another", truth, diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.CoordinatorTrouble}, buildEvidence(Frozen(), onEvidence(func(e *diagnose.Evidence) { e.Cluster.Flavour = "redpanda" }))},
	}
}

// Wiped is a group whose state was lost: it begins again at generation 1.
func Wiped() Tale {
	first := Settled(Alice, Bob)
	first.Generation = 40
	return Tale{
		Turns: []Turn{
			first,
			{Start: Ago(Lasting(130)), At: Ago(Lasting(128)), Members: []Who{AliceAgain, Person("b", 2)}, Generation: 1},
		},
		Events: map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(131)), 2}}, diagnose.SignalCommit22: {{Ago(Lasting(131)), 6}}},
		Stable: 11,
	}
}

func metadataCases() []synthCase {
	class, truth := "group-metadata-lost", "__consumer_offsets was truncated after an unclean election"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.CoordinatorTrouble, diagnose.RemovedByAdmin, diagnose.RollingDeploy, diagnose.StrayCommits}
	truncated := func(x *Tale) {
		x.Events = map[diagnose.Signal][]Event{diagnose.SignalCommit69: {{Ago(Lasting(131)), 6}}}
		x.Change = func(e *diagnose.Evidence) {
			h := &e.Groups[0].History
			h.Records = h.Records[1:]
			h.Commits = slices.DeleteFunc(h.Commits, func(c diagnose.Commit) bool { return c.At.Before(Ago(Lasting(128))) })
			h.Baseline = false
		}
	}
	epochs := func(after int32, state string, members int) func(x *Tale) {
		return func(x *Tale) {
			x.Turns = x.Turns[:1]
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalGroupBeat69: {{Ago(Lasting(131)), 2}}}
			x.Change = func(e *diagnose.Evidence) {
				g := &e.Groups[0]
				g.Protocol = "consumer"
				g.History = diagnose.GroupHistory{Reading: diagnose.Reading{Status: diagnose.StatusUnsupported, Hint: "KIP-848 records are not decoded"}, OffsetsPartition: -1}
				g.Snapshots[0].Epoch, g.Snapshots[0].Until = 17, Ago(Lasting(140))
				next := diagnose.GroupSnapshot{At: Ago(Lasting(120)), Until: T0, State: state, Epoch: after}
				if members > 0 {
					next.Members = slices.Clone(g.Snapshots[0].Members)
				}
				g.Snapshots = append(g.Snapshots, next)
				e.Watcher.Losses = nil
				if members == 0 {
					for _, m := range g.Snapshots[0].Members {
						e.Watcher.Losses = append(e.Watcher.Losses, diagnose.Loss{Group: g.ID, Coordinator: 2, MemberID: m.ID, ClientID: m.ClientID, Host: m.Host, After: Ago(Lasting(140)), By: Ago(Lasting(120))})
					}
				}
			}
		}
	}
	return []synthCase{
		{class, "generation-falls", "generation 40 and then 1, commits refused with ILLEGAL_GENERATION (3.9)", truth, diagnose.GroupMetadataLost, diagnose.Confirmed, not, buildEvidence(Wiped())},
		{class, "log-truncated", "the old records are gone as well; the watcher had seen the group Stable; commits refused with GROUP_ID_NOT_FOUND (4.x)", truth, diagnose.GroupMetadataLost, diagnose.Confirmed, not, buildEvidence(Wiped(), truncated)},
		{class, "no-broker-metrics", "refused commits are not exported", truth, diagnose.GroupMetadataLost, diagnose.Likely, not, buildEvidence(Wiped(), onEvidence(NoBrokerMetrics))},
		{class, "kip848-gone", "a KIP-848 group turned into an empty classic one, heartbeats refused with GROUP_ID_NOT_FOUND; its clients stopped", truth, diagnose.GroupMetadataLost, diagnose.Confirmed, not, buildEvidence(Wiped(), epochs(-1, "Empty", 0))},
		{class, "kip848-epoch-falls", "epoch 17 and then 2, the same members", truth, diagnose.GroupMetadataLost, diagnose.Confirmed, not, buildEvidence(Wiped(), epochs(2, "Stable", 2))},
		{class, "near-generation-41", "the generation rises, all members were replaced", "a full restart", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(Wiped(), func(x *Tale) {
			x.Turns[1].Generation = 41
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(131)), 2}}}
		})},
		{class, "near-clocks", "two records in the wrong order: generation 3 and then 2, written by two coordinators", "the clocks of two brokers differ by a second", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(lagging(Wiped(), 0), func(x *Tale) {
			x.Turns = []Turn{
				{Start: Ago(3 * time.Hour), At: Ago(3 * time.Hour), Members: []Who{Alice, Bob}, Generation: 1},
				{Start: Ago(Lasting(130)), At: Ago(Lasting(130)), Members: []Who{Alice, Bob}, Generation: 3},
				{Start: Ago(Lasting(129)), At: Ago(Lasting(129)), Members: []Who{Alice, Bob}, Generation: 2},
			}
			x.Events = nil
		})},
		{class, "near-redpanda", "the same on a Kafka-like system, whose coordinator is another", "the group was made anew", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(Wiped(), onEvidence(func(e *diagnose.Evidence) { e.Cluster.Flavour = "redpanda" }))},
		{class, "near-deleted", "the group was empty and was deleted before it began again at generation 1", "an operator deleted the group between two versions of the application", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(Wiped(), func(x *Tale) {
			x.Turns = []Turn{x.Turns[0], {Start: Ago(Lasting(300)), At: Ago(Lasting(300)), Generation: 41}, x.Turns[1]}
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(300)), 2}}}
		})},
		{class, "near-deleted-log", "the old records are gone, and the watcher had seen the group Empty before its first record", "an operator deleted the empty group", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(Wiped(), func(x *Tale) {
			x.Turns = []Turn{x.Turns[0], {Start: Ago(Lasting(300)), At: Ago(Lasting(300)), Generation: 41}, x.Turns[1]}
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(300)), 2}}}
			x.Change = func(e *diagnose.Evidence) {
				h := &e.Groups[0].History
				h.Records, h.Baseline = h.Records[2:], false
			}
		})},
		{class, "near-new-group", "the first record is generation 1 and nobody knew the group before", "a new group was started", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupMetadataLost}, buildEvidence(lagging(Wiped(), 0), func(x *Tale) {
			x.Turns = []Turn{x.Turns[1]}
			x.Events = nil
			x.Change = func(e *diagnose.Evidence) {
				g := &e.Groups[0]
				g.Snapshots = slices.DeleteFunc(g.Snapshots, func(s diagnose.GroupSnapshot) bool { return s.Until.Before(Ago(Lasting(128))) })
				g.Snapshots[0].At = Ago(Lasting(120))
			}
		})},
	}
}

// Removed is an operator's removal of all members: one LeaveGroup request.
func Removed() Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{Start: Ago(Lasting(120)), At: Ago(Lasting(120))},
			{Start: Ago(Lasting(119)), At: Ago(Lasting(118)), Members: []Who{AliceAgain, Person("b", 2)}},
		},
		Events: map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(120)), 1}}, diagnose.SignalHeartbeat25: {{Ago(Lasting(119)), 2}}},
		Stable: 11,
	}
}

func removedCases() []synthCase {
	class, truth := "removed-by-admin", "an operator removed the members"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.CoordinatorTrouble}
	return []synthCase{
		{class, "all", "one LeaveGroup request took out both members at once, and both called with their old ids afterwards", truth, diagnose.RemovedByAdmin, diagnose.Confirmed, not, buildEvidence(Removed())},
		{class, "one-by-one", "two LeaveGroup requests, one a member", truth, diagnose.RemovedByAdmin, diagnose.Confirmed, not, buildEvidence(Removed(), func(x *Tale) {
			x.Events[diagnose.SignalLeaveRequests] = []Event{{Ago(Lasting(120)), 2}}
		})},
		{class, "one-member", "one member was taken out, the other went on", truth, diagnose.RemovedByAdmin, diagnose.Confirmed, not, buildEvidence(Removed(), func(x *Tale) {
			x.Turns[1].Members, x.Turns[2].Members = []Who{Bob}, []Who{AliceAgain, Bob}
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(120)), 1}}, diagnose.SignalOffsetCommit25: {{Ago(Lasting(118)), 3}}}
		})},
		{class, "no-offsets", "no READ on __consumer_offsets: fewer LeaveGroup requests than members, and calls afterwards", truth, diagnose.RemovedByAdmin, diagnose.Likely, not[:4], buildEvidence(Removed(), onEvidence(NoOffsets))},
		{class, "near-closed", "the same, and nobody called afterwards", "the application was closed and started again at once", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.RemovedByAdmin}, buildEvidence(Removed(), func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(120)), 2}}}
		})},
		{class, "near-no-leave", "called afterwards, but no LeaveGroup request came", "the process stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.RemovedByAdmin}, buildEvidence(Stalled())},
		{class, "near-no-broker-metrics", "counters are not exported: taken out or closed is not visible", truth, diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.RemovedByAdmin}, buildEvidence(Removed(), onEvidence(NoBrokerMetrics))},
	}
}

// densely refuses commits in n scrapes, one after the other, up to now.
func densely(x *Tale, n int) {
	x.every, x.Events = 5*time.Second, map[diagnose.Signal][]Event{}
	for i := range n {
		x.Events[diagnose.SignalOffsetCommit25] = append(x.Events[diagnose.SignalOffsetCommit25], Event{Ago(time.Duration(i)*5*time.Second + 2*time.Second), 4})
	}
	slices.Reverse(x.Events[diagnose.SignalOffsetCommit25])
}

func strayCases() []synthCase {
	class, truth := "stray-commits", "an admin tool commits to a live group"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.Quiet}
	stray := Tale{Turns: []Turn{Settled(Alice, Bob)}, Stable: 11, Events: map[diagnose.Signal][]Event{diagnose.SignalOffsetCommit25: Waves(8, Ago(Lasting(500)), Ago(Lasting(300)), Ago(Lasting(100)))}}
	with := func(change func(x *Tale)) diagnose.Evidence { return buildEvidence(stray, change) }
	broker := int32(2)
	return []synthCase{
		{class, "steady", "commits are refused all the time and nobody lost membership", truth, diagnose.StrayCommits, diagnose.Likely, not, buildEvidence(stray)},
		{class, "only-group", "the coordinator has this group only", truth, diagnose.StrayCommits, diagnose.Confirmed, not, with(func(x *Tale) { x.Stable = 1 })},
		{class, "broker-asked", "asked about the broker", truth, diagnose.StrayCommits, diagnose.Likely, not, func() diagnose.Evidence {
			e := buildEvidence(stray)
			e.Target = diagnose.Target{Cluster: "kafka-prod", Broker: &broker}
			return e
		}()},
		{class, "no-watcher", "the watcher was not running: another group may be losing members", truth, diagnose.StrayCommits, diagnose.Likely, not, with(onEvidence(NoWatcher))},
		{class, "first-minutes", "refused 40 times within 50 s, and the members hold 6 partitions", truth, diagnose.StrayCommits, diagnose.Provisional, not, with(func(x *Tale) { densely(x, 10) })},
		{class, "near-seven-scrapes", "refused 28 times within 35 s, and the members hold 6 partitions", "too few, in too short a time", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.StrayCommits}, with(func(x *Tale) { densely(x, 7) })},
		{class, "near-at-once", "12 commits refused in one scrape", "a member of another group may have come back", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.StrayCommits}, with(func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalOffsetCommit25: {{Ago(Lasting(200)), 12}}}
		})},
		{class, "near-two-scrapes", "refused in two scrapes, 60 s apart", "too short to call it steady", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.StrayCommits}, with(func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalOffsetCommit25: {{Ago(Lasting(200)), 4}, {Ago(Lasting(140)), 4}}}
		})},
		{class, "near-heartbeats", "heartbeats are refused too", "somebody is dropped and returns again and again", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.StrayCommits}, with(func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{
				diagnose.SignalOffsetCommit25: x.Events[diagnose.SignalOffsetCommit25],
				diagnose.SignalHeartbeat25:    {{Ago(Lasting(300)), 1}},
			}
		})},
		{class, "near-lost-member", "a member was dropped and came back", "the process stood still", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.StrayCommits}, Stalled().Evidence()},
	}
}

// duplicateStaticID is a static member whose instance id was taken over while it ran on.
func duplicateStaticID() Tale {
	static, again := Alice, AliceAgain
	static.Instance, again.Instance = "inst-a", "inst-a"
	again.Host = "/10.2.9.9"
	return Tale{
		Turns: []Turn{
			Settled(static, Bob),
			{Start: Ago(Lasting(180)), At: Ago(Lasting(180)), Generation: 4, Members: []Who{again, Bob}},
		},
		Events: map[diagnose.Signal][]Event{diagnose.SignalCommitFenced: {{Ago(Lasting(178)), 3}}},
		Stable: 11,
	}
}

func duplicateCases() []synthCase {
	class, truth := "duplicate-static-id", "two processes were started with one group.instance.id"
	not := []diagnose.Class{diagnose.RollingDeploy, diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.StrayCommits}
	pingPong := func(x *Tale) {
		static := Alice
		static.Instance = "inst-a"
		for i, at := range []float64{150, 120} {
			again := static
			again.Id = Alice.Id + "-" + string(rune('x'+i))
			x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(at)), At: Ago(Lasting(at)), Generation: 4, Members: []Who{again, Bob}})
			x.Events[diagnose.SignalCommitFenced] = append(x.Events[diagnose.SignalCommitFenced], Event{Ago(Lasting(at - 2)), 3})
		}
	}
	kip848 := func(first float64, change func(g *diagnose.Group)) func(x *Tale) {
		return func(x *Tale) {
			x.Turns = x.Turns[:1]
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalUnreleased: {{Ago(Lasting(first)), 1}}}
			x.Stable = 1
			x.Change = func(e *diagnose.Evidence) {
				g := &e.Groups[0]
				g.Protocol = "consumer"
				g.History = diagnose.GroupHistory{Reading: diagnose.Reading{Status: diagnose.StatusUnsupported, Hint: "KIP-848 records are not decoded"}, OffsetsPartition: -1}
				for i := range g.Snapshots {
					g.Snapshots[i].Epoch = 9
				}
				change(g)
				for i := 1; i < len(g.Snapshots); i++ {
					a, b := g.Snapshots[i-1], g.Snapshots[i]
					for _, m := range a.Members {
						if !slices.ContainsFunc(b.Members, func(n diagnose.Member) bool { return n.ID == m.ID }) {
							e.Watcher.Losses = append(e.Watcher.Losses, diagnose.Loss{Group: g.ID, Coordinator: 2, MemberID: m.ID, ClientID: m.ClientID, Host: m.Host, After: a.Until, By: b.At})
						}
					}
				}
			}
		}
	}
	same := func(*diagnose.Group) {}
	killed := func(g *diagnose.Group) {
		was := g.Snapshots[0]
		g.Snapshots[0].Until = Ago(Lasting(140))
		next := was
		next.At, next.Until, next.Epoch = Ago(Lasting(130)), T0, 11
		next.Members = slices.Clone(was.Members)
		next.Members[0].ID = "orders-a-9"
		slices.SortFunc(next.Members, func(a, b diagnose.Member) int { return strings.Compare(a.ID, b.ID) })
		g.Snapshots = append(g.Snapshots, next)
	}
	return []synthCase{
		{class, "taken-over", "the id changed hands without a rebalance, and three commits of the old holder were fenced", truth, diagnose.DuplicateStaticID, diagnose.Confirmed, not, buildEvidence(duplicateStaticID())},
		{class, "fenced-on-heartbeat", "the old holder was fenced on its next heartbeat, before it committed", truth, diagnose.DuplicateStaticID, diagnose.Confirmed, not, buildEvidence(duplicateStaticID(), func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalBeatFenced: {{Ago(Lasting(178)), 1}}}
		})},
		{class, "in-turn", "both are restarted by their supervisor and push each other out", truth, diagnose.DuplicateStaticID, diagnose.Confirmed, not, buildEvidence(duplicateStaticID(), pingPong)},
		{class, "kip848", "a KIP-848 group: the newcomer was refused, the holder is still there 180 s later", truth, diagnose.DuplicateStaticID, diagnose.Confirmed, not, buildEvidence(duplicateStaticID(), kip848(180, same))},
		{class, "kip848-at-once", "refused 30 s ago: a killed process that comes back waits as well", truth, diagnose.DuplicateStaticID, diagnose.Provisional, not, buildEvidence(duplicateStaticID(), kip848(30, same))},
		{class, "near-restart", "the id changed hands and nobody was fenced", "a static member was restarted within its session timeout", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.DuplicateStaticID, diagnose.Undecided}, buildEvidence(duplicateStaticID(), func(x *Tale) { x.Events = nil })},
		{class, "near-restart-lag-read", "the same with lag that falls", "a static member was restarted within its session timeout", diagnose.RollingDeploy, diagnose.Confirmed, []diagnose.Class{diagnose.DuplicateStaticID, diagnose.Undecided}, buildEvidence(lagging(duplicateStaticID(), -500), func(x *Tale) { x.Events = nil })},
		{class, "near-fenced-not-visible", "the id changed hands; errors are not exported", truth, diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.DuplicateStaticID, diagnose.RollingDeploy}, buildEvidence(duplicateStaticID(), onEvidence(NoBrokerMetrics))},
		{class, "near-beats-not-visible", "the id changed hands; no commit was refused, and refused heartbeats are not exported", truth, diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.DuplicateStaticID, diagnose.RollingDeploy}, buildEvidence(duplicateStaticID(), func(x *Tale) {
			x.Events = nil
			x.Change = func(e *diagnose.Evidence) {
				for i := range e.Brokers {
					e.Brokers[i].Signals[diagnose.SignalBeatFenced] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusNotExported}}
				}
			}
		})},
		{class, "near-kip848-killed", "refused, and the holder's session ran out 50 s later", "a static member was killed and came back", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.DuplicateStaticID}, buildEvidence(duplicateStaticID(), kip848(185, killed))},
	}
}

// Restless is a group that rebalances every minute with the same members.
func Restless(n int) Tale {
	x := Tale{Turns: []Turn{Settled(Alice, Bob, Carol)}, Stable: 11}
	for i := range n {
		at := 480 - 60*float64(i)
		x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(at + 3)), At: Ago(Lasting(at)), Members: []Who{Alice, Bob, Carol}})
	}
	return x
}

func StormCases() []synthCase {
	class, truth := "rebalance-storm", "a consumer changes its subscription every minute"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.RollingDeploy, diagnose.ProcessGone, diagnose.PollInterval}
	topics := func(x *Tale) {
		x.Change = func(e *diagnose.Evidence) {
			for i := range e.Groups[0].History.Records {
				for k := range i {
					m := &e.Groups[0].History.Records[i].Members[0]
					m.Partitions = append(slices.Clone(m.Partitions), diagnose.TopicPartition{Topic: "orders-" + string(rune('a'+k)), Partition: 0})
				}
			}
		}
	}
	scaling := Tale{Turns: []Turn{Settled(Alice, Bob)}, Stable: 11}
	now := []Who{Alice, Bob}
	for i := range 4 {
		now = append(slices.Clone(now), Person(string(rune('c'+i)), 1))
		at := 420 - 90*float64(i)
		scaling.Turns = append(scaling.Turns, Turn{Start: Ago(Lasting(at + 3)), At: Ago(Lasting(at)), Members: now})
	}
	clients := func(x *Tale) {
		x.Turns = x.Turns[:1]
		x.Change = func(e *diagnose.Evidence) {
			NoWatcher(e)
			NoOffsets(e)
			e.ClientsReading = Ok("prometheus: client metrics")
			m := diagnose.Metric{Reading: Ok("prometheus: rebalance_total"), Series: []diagnose.Series{{}}}
			for t := Ago(12 * time.Minute); !t.After(T0); t = t.Add(15 * time.Second) {
				m.Series[0].Samples = append(m.Series[0].Samples, diagnose.Sample{T: t, V: 4 + float64(t.Sub(Ago(12*time.Minute))/(2*time.Minute))})
			}
			e.Clients = []diagnose.Client{{ClientID: Alice.Client, Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalRebalances: m}}}
		}
	}
	return []synthCase{
		{class, "same-members", "six rebalances in 5 min, members and partitions the same", truth, diagnose.RebalanceStorm, diagnose.Likely, not, buildEvidence(Restless(6))},
		{class, "new-topics", "every rebalance brings a topic more: a pattern subscription", "somebody creates topics that match the pattern", diagnose.RebalanceStorm, diagnose.Confirmed, not, buildEvidence(Restless(5), topics)},
		{class, "scaling", "four members joined one after the other", "an autoscaler adds members one by one", diagnose.RebalanceStorm, diagnose.Confirmed, not, buildEvidence(scaling)},
		{class, "by-client", "no offsets topic and no watcher: rebalance-total of a client", truth, diagnose.RebalanceStorm, diagnose.Likely, not[:1], buildEvidence(Restless(6), clients)},
		{class, "near-two", "two rebalances in the window", "normal", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.RebalanceStorm}, buildEvidence(lagging(Restless(2), 0))},
		{class, "near-deploy", "six rebalances by a rolling deploy", "three consumers were closed and started again", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.RebalanceStorm}, deploy(Ago(Lasting(400)), 3).Evidence()},
		{class, "near-evicted", "rebalances because a member is dropped again and again", "the process stands still again and again", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.RebalanceStorm}, Stalled().Evidence()},
		{class, "near-started", "a group that was started: its members came one by one", "a new application", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.RebalanceStorm}, buildEvidence(lagging(scaling, 0), func(x *Tale) {
			x.Turns = slices.Clone(x.Turns[1:])
			for i := range x.Turns {
				x.Turns[i].Generation = int32(i + 1)
			}
		})},
		{class, "starting", "a group that was started seven minutes ago: its members still come one by one, the last 20 s ago", "an autoscaler starts an application pod by pod", diagnose.RebalanceStorm, diagnose.Provisional, not, buildEvidence(lagging(scaling, 0), func(x *Tale) {
			x.Turns = slices.Clone(x.Turns)
			for i := range x.Turns {
				at := 440 - 105*float64(i)
				x.Turns[i].Start, x.Turns[i].At, x.Turns[i].Generation = Ago(Lasting(at+3)), Ago(Lasting(at)), int32(i+1)
			}
		})},
		{class, "near-coordinator-start", "three rebalances right after its coordinator started", "members came back one by one after a broker restart", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.RebalanceStorm}, buildEvidence(lagging(Restless(3), 0), func(x *Tale) { x.Started = Ago(Lasting(485)) })},
	}
}

func membershipCases() []synthCase {
	return slices.Concat(sessionCases(), goneCases(), pollCases(), joinCases(), deployCases(), doubtCases(), causeCases())
}

var (
	Alice, Bob, Carol = Person("a", 1), Person("b", 1), Person("c", 1)
	AliceAgain        = Person("a", 2)
)

func Lasting(n float64) time.Duration { return time.Duration(n * float64(time.Second)) }

// Settled is the group as it has been for three hours.
func Settled(members ...Who) Turn {
	return Turn{Start: Ago(3 * time.Hour), At: Ago(3 * time.Hour), Members: members}
}

// Stalled is a member that froze 180 s ago, was dropped 45 s later, and came
// back another 15 s later.
func Stalled() Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{Start: Ago(Lasting(135)), At: Ago(Lasting(133)), Members: []Who{Bob}},
			{Start: Ago(Lasting(120)), At: Ago(Lasting(118)), Members: []Who{AliceAgain, Bob}},
		},
		Silent: map[string][]Span2{Alice.Id: {{Ago(Lasting(179)), T0}}},
		Events: map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(121)), 1}}, diagnose.SignalOffsetCommit25: {{Ago(Lasting(121)), 3}}},
		Stable: 11,
	}
}

// FrozenPolls is time-between-poll-max of a client that stood still.
func FrozenPolls(from, to time.Time) map[string]func(time.Time) float64 {
	return map[string]func(time.Time) float64{
		Alice.Client: func(t time.Time) float64 {
			switch {
			case t.After(from) && t.Before(to):
				return -1 // not scraped
			case !t.Before(to) && t.Sub(to) <= time.Minute:
				return float64(to.Sub(from).Milliseconds())
			default:
				return 600
			}
		},
		Bob.Client: func(time.Time) float64 { return 700 },
	}
}

func sessionCases() []synthCase {
	class, truth := "session-timeout", "the process stood still for 60 s"
	not := []diagnose.Class{diagnose.PollInterval, diagnose.ProcessGone, diagnose.RollingDeploy, diagnose.JoinSyncRace}
	with := func(change func(x *Tale)) diagnose.Evidence { x := Stalled(); change(&x); return x.Evidence() }
	return []synthCase{
		{class, "default-timeouts", "session 45 s, poll 300 s, dropped 47 s after the last commit; no client metrics", truth, diagnose.SessionTimeout, diagnose.Likely, not, Stalled().Evidence()},
		{class, "client-stood-still", "time-between-poll-max 58 s, no scrape meanwhile", truth, diagnose.SessionTimeout, diagnose.Confirmed, not, with(func(x *Tale) { x.Polls = FrozenPolls(Ago(Lasting(179)), Ago(Lasting(121))) })},
		{class, "no-broker-metrics", "error and request counters are not exported", truth, diagnose.SessionTimeout, diagnose.Likely, not, with(func(x *Tale) { x.Change = NoBrokerMetrics })},
		{class, "no-watcher", "the watcher was not running; the offsets topic has the baseline", truth, diagnose.SessionTimeout, diagnose.Likely, not, with(func(x *Tale) { x.Change = NoWatcher })},
		{class, "forbidden-offsets", "no READ on __consumer_offsets: admin API, watcher and metrics only", truth, diagnose.SessionTimeout, diagnose.Likely, not, with(func(x *Tale) { x.Change = NoOffsets })},
		{class, "near-29s", "dropped 29 s after the last commit, one second below 2/3 of the session timeout", "the member left", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.SessionTimeout}, with(func(x *Tale) {
			x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(152)), Ago(Lasting(151))
			x.Events, x.Change = nil, NoBrokerMetrics
		})},
		{class, "not-scraped-since", "the coordinator was last scraped before it came back, so nobody could see whether it called with its old id", truth, diagnose.SessionTimeout, diagnose.Likely, not, with(func(x *Tale) {
			x.Events, x.gaps = nil, [][2]time.Time{{Ago(Lasting(124)), T0.Add(time.Second)}}
		})},
		{class, "near-left", "as silent as a session timeout, but a LeaveGroup request took it out", "the process finished its work for 45 s and closed", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.SessionTimeout}, with(func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(135)), 1}}}
		})},
	}
}

func goneCases() []synthCase {
	class, truth := "process-gone", "the process was killed"
	gone := func(change func(x *Tale)) diagnose.Evidence {
		x := Stalled()
		x.Turns, x.Events = x.Turns[:2], nil
		change(&x)
		return x.Evidence()
	}
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.RollingDeploy, diagnose.JoinSyncRace}
	return []synthCase{
		{class, "away", "away for 133 s with a session timeout of 45 s; nobody called with its id", truth, diagnose.ProcessGone, diagnose.Likely, not, gone(func(*Tale) {})},
		{class, "restarted", "a new process of the same client id came 15 s after the drop; nobody called with the old id", truth + " and started again", diagnose.ProcessGone, diagnose.Likely, not, gone(func(x *Tale) {
			x.Turns = Stalled().Turns
		})},
		{class, "near-called", "as away, but one heartbeat with the old id was refused", "the process lives", diagnose.SessionTimeout, diagnose.Provisional, []diagnose.Class{diagnose.ProcessGone}, gone(func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(60)), 1}}}
		})},
		{class, "near-88s", "away for 88 s, two seconds below twice the session timeout", truth, diagnose.SessionTimeout, diagnose.Provisional, []diagnose.Class{diagnose.ProcessGone}, gone(func(x *Tale) {
			x.Silent = map[string][]Span2{Alice.Id: {{Ago(Lasting(134)), T0}}}
			x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(90)), Ago(Lasting(88))
		})},
	}
}

// Overslept is a member that took 320 s over one batch: it left after 300 s.
func Overslept() Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{Start: Ago(Lasting(120)), At: Ago(Lasting(117)), Members: []Who{Bob}},
			{Start: Ago(Lasting(100)), At: Ago(Lasting(98)), Members: []Who{AliceAgain, Bob}},
		},
		Silent: map[string][]Span2{Alice.Id: {{Ago(Lasting(419)), T0}}},
		Events: map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(120)), 1}}},
		Stable: 11,
	}
}

func pollCases() []synthCase {
	class, truth := "poll-interval", "one batch took 320 s, the limit is 300 s"
	with := func(change func(x *Tale)) diagnose.Evidence { x := Overslept(); change(&x); return x.Evidence() }
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.RollingDeploy, diagnose.JoinSyncRace}
	// slowSurvivor: a session timeout whose record comes 310 s after the last
	// commit, since the other member rejoined only then.
	slowSurvivor := func(x *Tale) {
		x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(374)), Ago(Lasting(110))
		x.Silent[Bob.Id] = []Span2{{Ago(Lasting(419)), Ago(Lasting(110))}}
		x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(350)), 1}}}
	}
	return []synthCase{
		{class, "default-timeouts", "session 45 s, poll 300 s; LeaveGroup, 303 s of silence, back after 20 s", truth, diagnose.PollInterval, diagnose.Confirmed, not, Overslept().Evidence()},
		{class, "away", "still busy", truth, diagnose.PollInterval, diagnose.Provisional, not, with(func(x *Tale) { x.Turns = x.Turns[:2] })},
		{class, "no-broker-metrics", "error and request counters are not exported: its heartbeats went on far past the session timeout", truth, diagnose.PollInterval, diagnose.Likely, not, with(func(x *Tale) { x.Change = NoBrokerMetrics })},
		{class, "first-batch", "a new member took 300 s over its first batch and left without a commit", "the first batch was too slow", diagnose.PollInterval, diagnose.Likely, not, with(func(x *Tale) {
			x.Turns = []Turn{Settled(Bob), {Start: Ago(Lasting(421)), At: Ago(Lasting(420)), Members: []Who{Alice, Bob}}, x.Turns[1], x.Turns[2]}
			x.Silent[Alice.Id] = []Span2{{Ago(Lasting(430)), T0}}
		})},
		{class, "sixty-seconds", "rebalance timeout 60 s, which is also what franz-go, Sarama and Connect use", "one batch took 80 s, the limit is 60 s", diagnose.PollInterval, diagnose.Confirmed, not, with(func(x *Tale) {
			x.poll = time.Minute
			x.Silent[Alice.Id] = []Span2{{Ago(Lasting(179)), T0}}
		})},
		{class, "near-299s", "dropped 299 s after the last commit, one second below the limit", "the process was closed after 299 s of work", diagnose.RollingDeploy, diagnose.Likely, []diagnose.Class{diagnose.PollInterval}, with(func(x *Tale) {
			x.Turns[1].Start, x.Turns[1].At = Ago(Lasting(123)), Ago(Lasting(121))
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(123)), 1}}}
		})},
		{class, "near-slow-survivor", "a session timeout beside a slow survivor: the record comes 310 s after the last commit", "the process stood still for 60 s", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.PollInterval}, with(slowSurvivor)},
		{class, "near-kgo", "the same, by a client that has no poll limit", "a franz-go client was closed while it was busy", diagnose.RollingDeploy, diagnose.Provisional, []diagnose.Class{diagnose.PollInterval}, with(func(x *Tale) {
			kgo := Alice
			kgo.Client = "kgo"
			x.Turns = []Turn{Settled(kgo, Bob), {Start: Ago(Lasting(120)), At: Ago(Lasting(117)), Members: []Who{Bob}}}
		})},
		{class, "near-two-sick-groups", "another group of the coordinator lost a member at the same time, the survivor was slow, and the watcher had just been started: neither LeaveGroup nor error 25 can be attributed", "the process stood still for 60 s", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.PollInterval}, with(func(x *Tale) {
			slowSurvivor(x)
			x.Events[diagnose.SignalLeaveRequests] = []Event{{Ago(Lasting(300)), 1}}
			x.Change = func(e *diagnose.Evidence) {
				e.Watcher.Since, e.Watcher.Losses = Ago(Lasting(310)), x.Strangers
				g := &e.Groups[0]
				g.Snapshots = g.Snapshots[len(g.Snapshots)-1:]
				g.Snapshots[0].At = g.Snapshots[0].Until
			}
			x.Strangers = []diagnose.Loss{{Group: "billing", Coordinator: 2, MemberID: "billing-1", ClientID: "billing", Host: "/10.2.7.77", After: Ago(Lasting(300)), By: Ago(Lasting(290))}}
		})},
		{class, "near-idle", "its partitions had no records, so there are no commits to measure by", "the process was closed", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.PollInterval}, with(func(x *Tale) { x.idle = map[string]bool{Alice.Id: true} })},
	}
}

func joinCases() []synthCase {
	class, truth := "join-sync-race", "a client joined, heartbeated and never synced"
	tell := func(drop time.Time, change func(x *Tale)) diagnose.Evidence {
		x := Tale{
			Turns: []Turn{
				Settled(Alice, Bob),
				{Start: Ago(Lasting(421)), At: Ago(Lasting(420)), Members: []Who{Alice, Bob, Carol}},
				{Start: drop, At: drop.Add(100 * time.Millisecond), Members: []Who{Alice, Bob}},
			},
			Silent: map[string][]Span2{Carol.Id: {{Ago(time.Hour), T0}}},
			Events: map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(115)), 2}}, diagnose.SignalSyncGroup25: {{Ago(Lasting(100)), 1}}},
			Stable: 11,
		}
		change(&x)
		return x.Evidence()
	}
	exact := Ago(Lasting(120))
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RollingDeploy}
	return []synthCase{
		{class, "default-timeouts", "dropped 300 s after joining, poll limit 300 s; SyncGroup refused afterwards", truth, diagnose.JoinSyncRace, diagnose.Confirmed, not, tell(exact, func(*Tale) {})},
		{class, "heartbeat-only", "the refused SyncGroup was not seen", truth, diagnose.JoinSyncRace, diagnose.Confirmed, not, tell(exact, func(x *Tale) { delete(x.Events, diagnose.SignalSyncGroup25) })},
		{class, "near-committed", "it had committed once", "the process stood still after its first batch", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.JoinSyncRace}, tell(exact, func(x *Tale) {
			x.Silent[Carol.Id] = []Span2{{Ago(Lasting(414)), T0}}
			x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(90)), At: Ago(Lasting(89)), Members: []Who{Alice, Bob, Person("c", 2)}})
		})},
		{class, "near-45s", "dropped 45 s after joining: the session timeout", "the new process died at once", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.JoinSyncRace}, tell(Ago(Lasting(375)), func(x *Tale) { x.Events = nil })},
		{class, "near-first-batch", "dropped 300 s after joining, but by a LeaveGroup request", "its first batch took too long", diagnose.PollInterval, diagnose.Provisional, []diagnose.Class{diagnose.JoinSyncRace}, tell(exact, func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{exact, 1}}}
		})},
	}
}

// deploy is three members replaced one after the other, a minute apart; n of
// them are back.
func deploy(from time.Time, back int) Tale {
	x := Tale{Turns: []Turn{Settled(Alice, Bob, Carol)}, Events: map[diagnose.Signal][]Event{}, Silent: map[string][]Span2{}, Stable: 11}
	old := []Who{Alice, Bob, Carol}
	now := []Who{Alice, Bob, Carol}
	for i := range back + 1 {
		if i == len(old) {
			break
		}
		at := from.Add(time.Duration(i) * time.Minute)
		now = without(now, old[i])
		x.Turns = append(x.Turns, Turn{Start: at, At: at.Add(2 * time.Second), Members: now})
		x.Events[diagnose.SignalLeaveRequests] = append(x.Events[diagnose.SignalLeaveRequests], Event{at, 1})
		if i < back {
			next := Person(string(rune('a'+i)), 2)
			now = append(now, next)
			x.Turns = append(x.Turns, Turn{Start: at.Add(20 * time.Second), At: at.Add(22 * time.Second), Members: now})
		}
	}
	return x
}

// lagging adds lag that changes by so many records every 30 s.
func lagging(x Tale, by int64) Tale {
	for i := range int64(10) {
		x.Lag = append(x.Lag, diagnose.LagPoint{At: Ago(time.Duration(270-30*i) * time.Second), Total: 20_000 + by*i})
	}
	return x
}

func without(in []Who, w Who) []Who {
	var out []Who
	for _, x := range in {
		if x != w {
			out = append(out, x)
		}
	}
	return out
}

func deployCases() []synthCase {
	class, truth := "rolling-deploy", "three consumers were closed and started again one after the other"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.JoinSyncRace}
	wide := func(e *diagnose.Evidence) { e.WindowSeconds = 900 }
	with := func(x Tale, change func(e *diagnose.Evidence)) diagnose.Evidence {
		x.Change = change
		return x.Evidence()
	}
	return []synthCase{
		{class, "done", "three LeaveGroup requests, three new members, lag falls", truth, diagnose.RollingDeploy, diagnose.Confirmed, not, lagging(deploy(Ago(Lasting(400)), 3), -500).Evidence()},
		{class, "lag-not-read", "as done, without lag", truth, diagnose.RollingDeploy, diagnose.Likely, not, deploy(Ago(Lasting(400)), 3).Evidence()},
		{class, "under-way", "the third is away for 60 s", truth, diagnose.RollingDeploy, diagnose.Provisional, not, deploy(Ago(Lasting(180)), 2).Evidence()},
		{class, "no-broker-metrics", "request counters are not exported: each left within a commit interval", truth, diagnose.RollingDeploy, diagnose.Likely, not, with(deploy(Ago(Lasting(400)), 3), NoBrokerMetrics)},
		{class, "lag-rises", "all are back and lag goes on rising", truth + ", with a slower version", diagnose.RollingDeploy, diagnose.Likely, not, lagging(deploy(Ago(Lasting(400)), 3), 5000).Evidence()},
		{class, "missing-598s", "the third has been away for 598 s", truth, diagnose.RollingDeploy, diagnose.Provisional, not, with(deploy(Ago(Lasting(720)), 2), wide)},
		{class, "near-missing-603s", "the third has been away for 603 s, past the 10 min in which a deploy is benign", "the third consumer does not start", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.RollingDeploy, diagnose.Quiet}, with(deploy(Ago(Lasting(725)), 2), wide)},
		{class, "near-killed", "members replaced without leaving, each dropped 45 s after its last commit", "the pods were killed", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.RollingDeploy}, func() diagnose.Evidence {
			x := Stalled()
			x.Events = nil
			return x.Evidence()
		}()},
	}
}

func doubtCases() []synthCase {
	class := "undecided"
	return []synthCase{
		{class, "group-without-prometheus", "three members all the time, lag 12; there is no Prometheus", "somebody may commit to the group from outside, or nobody", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.Quiet}, func() diagnose.Evidence {
			e := Ask(Orders(LagSpec{Totals: Ramp(12, 12), Span: 600 * time.Second, Produce: 6000, Took: 6000}))
			for i := range e.Brokers {
				e.Brokers[i].Identity, e.Brokers[i].Signals = diagnose.Reading{Status: diagnose.StatusSkipped}, nil
			}
			e.Metrics = diagnose.MetricsSource{Reading: diagnose.Reading{Status: diagnose.StatusSkipped, Hint: "no Prometheus is configured"}}
			return e
		}()},
		{class, "no-baseline", "the first record that is left was written after the drop, and the watcher was not running", "a process stood still", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.Quiet, diagnose.SessionTimeout, diagnose.RollingDeploy}, func() diagnose.Evidence {
			x := Stalled()
			x.Change = func(e *diagnose.Evidence) {
				NoWatcher(e)
				g := &e.Groups[0]
				g.History.Records, g.History.Baseline = g.History.Records[2:], false
				g.Snapshots = g.Snapshots[len(g.Snapshots)-1:]
				g.Snapshots[0].At = g.Snapshots[0].Until
			}
			return x.Evidence()
		}()},
	}
}

func NoBrokerMetrics(e *diagnose.Evidence) {
	for i := range e.Brokers {
		for sig, m := range e.Brokers[i].Signals {
			if sig != diagnose.SignalProcessStart {
				e.Brokers[i].Signals[sig] = diagnose.Metric{Reading: diagnose.Reading{Status: diagnose.StatusNotExported, Source: m.Source, Hint: "the exporter drops it"}}
			}
		}
	}
}

func NoWatcher(e *diagnose.Evidence) { e.Watcher = diagnose.Watcher{} }

func NoOffsets(e *diagnose.Evidence) {
	e.Groups[0].History = diagnose.GroupHistory{OffsetsPartition: -1, Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Error: "reading __consumer_offsets was refused", Hint: "grant READ on __consumer_offsets"}}
}

// scrapedPod is alice's pod, scraped every 15 s until `until`, with counters by
// signal. terminated is the reason of the last end from `ended` on.
type scrapedPod struct {
	until      time.Time
	counters   map[diagnose.Signal]func(t time.Time) float64
	terminated string
	ended      time.Time
}

func (p scrapedPod) add(e *diagnose.Evidence) {
	pod := diagnose.Pod{
		Namespace: "shop", Name: "orders-0", IP: strings.TrimPrefix(Alice.Host, "/"), Node: "node-3",
		Started: Ago(26 * time.Hour), FirstSeen: Ago(20 * time.Minute), LastSeen: p.until, Signals: map[diagnose.Signal]diagnose.Metric{},
	}
	for sig, value := range p.counters {
		s := diagnose.Series{Labels: map[string]string{"container": "app"}}
		for t := Ago(20 * time.Minute); !t.After(p.until); t = t.Add(15 * time.Second) {
			s.Samples = append(s.Samples, diagnose.Sample{T: t, V: value(t)})
		}
		pod.Signals[sig] = diagnose.Metric{Reading: Ok("prometheus: kube_pod_container_status_restarts_total"), Series: []diagnose.Series{s}}
	}
	if p.terminated != "" {
		s := diagnose.Series{Labels: map[string]string{"container": "app", "reason": p.terminated}}
		for t := p.ended; !t.After(p.until); t = t.Add(15 * time.Second) {
			s.Samples = append(s.Samples, diagnose.Sample{T: t, V: 1})
		}
		pod.Signals[diagnose.SignalPodTerminated] = diagnose.Metric{Reading: Ok("prometheus: kube_pod_container_status_last_terminated_reason"), Series: []diagnose.Series{s}}
	}
	e.Pods, e.PodList = Ok("prometheus: kube_pod_info"), []diagnose.Pod{pod}
}

// steps is a counter that is at `from` and one more from a moment on.
func steps(from float64, at time.Time) func(time.Time) float64 {
	return func(t time.Time) float64 {
		if t.Before(at) {
			return from
		}
		return from + 1
	}
}

// collecting is a counter of seconds that grows by n between two moments.
func collecting(n float64, from, to time.Time) func(time.Time) float64 {
	return func(t time.Time) float64 {
		switch share := t.Sub(from).Seconds() / to.Sub(from).Seconds(); {
		case share <= 0:
			return 7
		case share >= 1:
			return 7 + n
		default:
			return 7 + n*share
		}
	}
}

// withGC adds the collectors of alice's JVM. She is not scraped while she
// stands still.
func withGC(e *diagnose.Evidence, young, cycles func(time.Time) float64, from, to time.Time) {
	e.ClientsReading = Ok("prometheus: client metrics")
	m := diagnose.Metric{Reading: Ok("prometheus: jvm_gc_collection_seconds_sum")}
	for gc, value := range map[string]func(time.Time) float64{"G1 Young Generation": young, "G1 Concurrent GC": cycles} {
		s := diagnose.Series{Labels: map[string]string{"gc": gc}}
		for t := Ago(12 * time.Minute); !t.After(T0); t = t.Add(15 * time.Second) {
			if t.Before(from) || !t.Before(to) {
				s.Samples = append(s.Samples, diagnose.Sample{T: t, V: value(t)})
			}
		}
		m.Series = append(m.Series, s)
	}
	for i := range e.Clients {
		if e.Clients[i].ClientID == Alice.Client {
			e.Clients[i].Signals[diagnose.SignalGC] = m
		}
	}
}

func podCases() []synthCase {
	const session, gone = "session-timeout", "process-gone"
	froze, woke := Ago(Lasting(179)), Ago(Lasting(121))
	stood := func(change func(e *diagnose.Evidence)) diagnose.Evidence {
		x := Stalled()
		x.Polls, x.Change = FrozenPolls(froze, woke), change
		return x.Evidence()
	}
	// away is alice killed three minutes ago; nobody has called since.
	away := func(p *scrapedPod) diagnose.Evidence {
		x := Stalled()
		x.Turns, x.Events = x.Turns[:2], nil
		x.Change = func(e *diagnose.Evidence) {
			if p != nil {
				p.add(e)
			}
		}
		return x.Evidence()
	}
	restarted := func(p scrapedPod) *scrapedPod {
		p.until = T0
		return &p
	}
	never := Always(2)
	notGone := []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval, diagnose.RollingDeploy}
	return []synthCase{
		{session, "gc-named", "the JVM collected for 51 s while the member was silent; G1's concurrent collector is not counted", "one full collection of 51 s", diagnose.SessionTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.ProcessGone, diagnose.ClientUnreachable},
			stood(func(e *diagnose.Evidence) {
				withGC(e, collecting(51, froze, woke), collecting(400, Ago(10*time.Minute), T0), froze, woke)
			})},
		{session, "gc-refuted-throttled", "0.4 s of collections while the member was silent, CPU throttled in 96 % of the periods", "the CPU quota was used up", diagnose.SessionTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.ProcessGone, diagnose.ClientUnreachable},
			stood(func(e *diagnose.Evidence) {
				withGC(e, collecting(0.4, froze, woke), collecting(400, Ago(10*time.Minute), T0), froze, woke)
				scrapedPod{until: T0, counters: map[diagnose.Signal]func(time.Time) float64{
					diagnose.SignalPodPeriods: collecting(600, froze.Add(-15*time.Second), woke), diagnose.SignalPodThrottled: collecting(576, froze.Add(-15*time.Second), woke), diagnose.SignalPodRestarts: never,
				}}.add(e)
			})},
		{gone, "oom-killed", "its container was restarted (OOMKilled) while the member was silent; it has not come back", "the container was killed for memory", diagnose.ProcessGone, diagnose.Confirmed, notGone,
			away(restarted(scrapedPod{counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: steps(2, Ago(Lasting(165))), diagnose.SignalPodOOM: steps(0, Ago(Lasting(165)))}, terminated: "OOMKilled", ended: Ago(Lasting(165))}))},
		{gone, "pod-gone", "its pod is not listed any more since the member fell silent", "the node was lost", diagnose.ProcessGone, diagnose.Confirmed, []diagnose.Class{diagnose.SessionTimeout, diagnose.PollInterval},
			away(&scrapedPod{until: Ago(Lasting(170)), counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: never}})},
		{gone, "restarted-after-the-drop", "its container was restarted 75 s after the drop, as a liveness probe does with a process that hangs", "the process was killed", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.PollInterval, diagnose.RollingDeploy},
			away(restarted(scrapedPod{counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: steps(2, Ago(Lasting(60)))}, terminated: "Error", ended: Ago(Lasting(60))}))},
		{gone, "near-pod-runs-on", "dropped and away like a dead process, but its pod runs on without a restart", "the process hangs", diagnose.SessionTimeout, diagnose.Provisional, []diagnose.Class{diagnose.ProcessGone},
			away(restarted(scrapedPod{counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: never}}))},
		{gone, "near-restart-before", "its container was restarted four minutes before the member fell silent", "the process hangs", diagnose.SessionTimeout, diagnose.Provisional, []diagnose.Class{diagnose.ProcessGone},
			away(restarted(scrapedPod{counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: steps(2, Ago(7*time.Minute))}, terminated: "Error", ended: Ago(7 * time.Minute)}))},
		{gone, "near-called-after-restart", "somebody called with the old member id after the drop, and later its container was restarted", "the process stood still, and somebody restarted it", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.ProcessGone},
			func() diagnose.Evidence {
				x := Stalled()
				x.Change = func(e *diagnose.Evidence) {
					scrapedPod{until: T0, counters: map[diagnose.Signal]func(time.Time) float64{diagnose.SignalPodRestarts: steps(2, Ago(Lasting(30)))}, terminated: "Error", ended: Ago(Lasting(30))}.add(e)
				}
				return x.Evidence()
			}()},
	}
}

// justStarted is evidence of a bot that was started after the fact: no watcher, one
// look at the group.
func justStarted(e *diagnose.Evidence) {
	NoWatcher(e)
	g := &e.Groups[0]
	last := g.Snapshots[len(g.Snapshots)-1]
	last.At, last.Until = T0, T0
	g.Snapshots = []diagnose.GroupSnapshot{last}
}

// LastPolls adds last-poll-seconds-ago of alice, who polled last at a moment and
// next at another; scrapes in a hole are missing.
func LastPolls(e *diagnose.Evidence, last, next time.Time, hole Span2) {
	m := diagnose.Metric{Reading: Ok("prometheus: last_poll_seconds_ago"), Series: []diagnose.Series{{}}}
	for t := Ago(12 * time.Minute); !t.After(T0); t = t.Add(15 * time.Second) {
		v := 0.0
		if t.After(last) && t.Before(next) {
			v = t.Sub(last).Seconds()
		}
		if t.Before(hole.From) || !t.Before(hole.To) {
			m.Series[0].Samples = append(m.Series[0].Samples, diagnose.Sample{T: t, V: v})
		}
	}
	e.ClientsReading = Ok("prometheus: client metrics")
	e.Clients = []diagnose.Client{{ClientID: Alice.Client, Signals: map[diagnose.Signal]diagnose.Metric{diagnose.SignalLastPoll: m}}}
}

// LeaderStuck is a group whose leader did not hand out the assignment when carol
// joined: 45 s in CompletingRebalance, 300 s in PreparingRebalance.
func LeaderStuck() Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{stuck: Ago(Lasting(495)), Start: Ago(Lasting(450)), At: Ago(Lasting(150)), Members: []Who{Bob, Carol}, listed: []string{Alice.Id}, Generation: 6},
		},
		Silent: map[string][]Span2{Alice.Id: {{Ago(Lasting(497)), T0}}},
		Events: map[diagnose.Signal][]Event{diagnose.SignalHeartbeat27: Waves(11, Ago(Lasting(440)), Ago(Lasting(300)))},
		Stable: 11,
	}
}

func leaderCases() []synthCase {
	class, truth := "sick-leader", "the leader's assignor hung; its heartbeats went on"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.RebalanceTimeout, diagnose.JoinSyncRace}
	return []synthCase{
		{class, "away", "45 s in CompletingRebalance, 300 s in PreparingRebalance with the leader listed", truth, diagnose.SickLeader, diagnose.Likely, not, buildEvidence(LeaderStuck())},
		{class, "back", "the same, and the leader joined again", truth, diagnose.SickLeader, diagnose.Likely, not, buildEvidence(LeaderStuck(), func(x *Tale) {
			x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(120)), At: Ago(Lasting(118)), Members: []Who{AliceAgain, Bob, Carol}, Generation: 7})
		})},
		{class, "no-heartbeat-27", "REBALANCE_IN_PROGRESS was not counted", truth, diagnose.SickLeader, diagnose.Likely, not, buildEvidence(LeaderStuck(), func(x *Tale) { x.Events = nil })},
		{class, "records-only", "nobody looked: generation 4 to 6 with no new member, and nobody committed for 345 s, 45 and 300 one after the other", truth, diagnose.SickLeader, diagnose.Likely, not, buildEvidence(LeaderStuck(), func(x *Tale) {
			x.Turns[1].Members, x.Change = []Who{Bob}, justStarted
		})},
		{class, "near-records-carol", "the same, but carol joined meanwhile, which skips a generation too", "the leader's process was killed while carol joined; the survivor was slow", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.SickLeader}, buildEvidence(LeaderStuck(), func(x *Tale) { x.Change = justStarted })},
		{class, "near-records-300s", "a generation is missing and the group stood still for 300 s only", "the leader's process was killed", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.SickLeader}, buildEvidence(LeaderStuck(), func(x *Tale) {
			x.Turns[1].Members, x.Turns[1].stuck, x.Change = []Who{Bob}, time.Time{}, justStarted
			x.Silent = map[string][]Span2{Alice.Id: {{Ago(Lasting(500)), T0}}}
		})},
		{class, "near-follower", "the member that held the group up did not lead it, and no sync was missing", "a revoke callback of a follower hung", diagnose.RebalanceTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.SickLeader}, buildEvidence(Held(Bob, Alice))},
		{class, "near-leader-died", "the leader fell silent as a whole: 45 s in CompletingRebalance and then dropped", "the leader's process was killed in the middle of a rebalance", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.SickLeader}, buildEvidence(LeaderStuck(), func(x *Tale) {
			x.Turns[1] = Turn{stuck: Ago(Lasting(495)), Start: Ago(Lasting(450)), At: Ago(Lasting(430)), Members: []Who{Bob, Carol}, Generation: 6}
			x.Events = nil
		})},
		{class, "near-slow-assignor", "10 s in CompletingRebalance, and it was the leader that did not rejoin", "a revoke callback of the leader hung", diagnose.RebalanceTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.SickLeader}, buildEvidence(LeaderStuck(), func(x *Tale) { x.Turns[1].stuck = Ago(Lasting(460)) })},
	}
}

// Held is a group that waited 300 s for one member to rejoin as carol joined.
func Held(slow, other Who) Tale {
	return Tale{
		Turns: []Turn{
			Settled(Alice, Bob),
			{Start: Ago(Lasting(450)), At: Ago(Lasting(150)), Members: []Who{other, Carol}, listed: []string{slow.Id}},
		},
		Silent: map[string][]Span2{slow.Id: {{Ago(Lasting(452)), T0}}},
		Stable: 11,
	}
}

func heldCases() []synthCase {
	class, truth := "rebalance-timeout", "a revoke callback blocked for six minutes"
	not := []diagnose.Class{diagnose.SessionTimeout, diagnose.ProcessGone, diagnose.PollInterval, diagnose.SickLeader, diagnose.JoinSyncRace, diagnose.ClientUnreachable}
	back := func(x *Tale) {
		x.Turns = append(x.Turns, Turn{Start: Ago(Lasting(100)), At: Ago(Lasting(98)), Members: []Who{Person("b", 2), Alice, Carol}})
		x.Events = map[diagnose.Signal][]Event{diagnose.SignalJoinGroup25: {{Ago(Lasting(101)), 1}}, diagnose.SignalHeartbeat25: {{Ago(Lasting(101)), 1}}}
	}
	connect := func(x *Tale) {
		x.session, x.poll = 10*time.Second, time.Minute
		x.Turns[1].Start = Ago(Lasting(210))
		x.Silent = map[string][]Span2{Bob.Id: {{Ago(Lasting(212)), T0}}}
	}
	sixty := func(x *Tale) {
		connect(x)
		x.session = time.Minute
	}
	return []synthCase{
		{class, "away", "listed through 300 s of PreparingRebalance, then dropped", truth, diagnose.RebalanceTimeout, diagnose.Confirmed, not, buildEvidence(Held(Bob, Alice))},
		{class, "back", "the same, and it came back with its old id first", truth, diagnose.RebalanceTimeout, diagnose.Confirmed, not, buildEvidence(Held(Bob, Alice), back)},
		{class, "connect", "session 10 s, rebalance timeout 60 s, as Kafka Connect has them", "a connector blocked in its stop", diagnose.RebalanceTimeout, diagnose.Confirmed, not, buildEvidence(Held(Bob, Alice), connect)},
		{class, "records-only", "nobody looked: both worked until carol joined, and nobody committed for 300 s", truth, diagnose.RebalanceTimeout, diagnose.Likely, not[1:], buildEvidence(Held(Alice, Bob), func(x *Tale) { x.Change = justStarted })},
		{class, "records-and-beats", "nobody looked and nobody joined: heartbeats were told of a rebalance 10 s after its last commit, sooner than its session can have run out", truth, diagnose.RebalanceTimeout, diagnose.Likely, not[1:], buildEvidence(Held(Alice, Bob), func(x *Tale) {
			x.Turns[1].Members, x.Change = []Who{Bob}, justStarted
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat27: {{Ago(Lasting(440)), 1}, {Ago(Lasting(425)), 1}, {Ago(Lasting(410)), 1}}}
		})},
		{class, "client-busy", "nobody looked, the partitions had no records, and its client was scraped all the time while it did not poll for 310 s", truth, diagnose.RebalanceTimeout, diagnose.Likely, not[1:], buildEvidence(Held(Alice, Bob), func(x *Tale) {
			x.idle = map[string]bool{Alice.Id: true, Bob.Id: true}
			x.Change = func(e *diagnose.Evidence) {
				justStarted(e)
				LastPolls(e, Ago(Lasting(452)), Ago(Lasting(100)), Span2{})
			}
		})},
		{class, "near-client-frozen", "the same, but its client was not scraped for 60 s", "the process stood still", diagnose.SessionTimeout, diagnose.Confirmed, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Stalled(), func(x *Tale) {
			x.Change = func(e *diagnose.Evidence) {
				LastPolls(e, Ago(Lasting(180)), Ago(Lasting(121)), Span2{Ago(Lasting(180)), Ago(Lasting(121))})
			}
		})},
		{class, "near-records-late-beats", "as records-and-beats, but the first heartbeat was told of a rebalance when its session had run out", "the process was killed, and the survivor was slow", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Alice, Bob), func(x *Tale) {
			x.Turns[1].Members, x.Change = []Who{Bob}, justStarted
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat27: {{Ago(Lasting(405)), 1}, {Ago(Lasting(390)), 1}, {Ago(Lasting(375)), 1}}}
		})},
		{class, "near-records-255s", "nobody looked: the group stood still for 255 s only as carol joined", "the process was killed as carol joined, and the survivor was slow", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Alice, Bob), func(x *Tale) {
			x.Turns[1].Start, x.Change = Ago(Lasting(405)), justStarted
			x.Silent = map[string][]Span2{Alice.Id: {{Ago(Lasting(407)), T0}}}
		})},
		{class, "near-leave", "the same silence, and a LeaveGroup request took it out", "one batch was too slow: it left by itself", diagnose.PollInterval, diagnose.Provisional, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Bob, Alice), func(x *Tale) {
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(150)), 1}}}
		})},
		{class, "near-slow-survivor", "the group waited for somebody else: the victim was not listed in the rebalance", "the process stood still beside a slow survivor", diagnose.SessionTimeout, diagnose.Likely, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Bob, Alice), back, func(x *Tale) {
			x.Turns[1].listed = nil
			x.Silent[Bob.Id] = []Span2{{Ago(Lasting(494)), T0}}
			x.Silent[Alice.Id] = []Span2{{Ago(Lasting(455)), Ago(Lasting(150))}}
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalHeartbeat25: {{Ago(Lasting(410)), 1}}}
		})},
		{class, "left-late", "as away, with a heartbeat of 15 s before it heard: the LeaveGroup request of a client that noticed its poll limit came with the drop", truth, diagnose.RebalanceTimeout, diagnose.Confirmed, not, buildEvidence(Held(Bob, Alice), func(x *Tale) {
			x.Silent = map[string][]Span2{Bob.Id: {{Ago(Lasting(436)), T0}}}
			x.background = map[string]bool{Bob.Id: true}
			x.Events = map[diagnose.Signal][]Event{diagnose.SignalLeaveRequests: {{Ago(Lasting(150)), 1}}}
		})},
		{class, "commits-go-on", "listed all the time, and its commits went on: some clients commit while a callback blocks", truth, diagnose.RebalanceTimeout, diagnose.Confirmed, not, buildEvidence(Held(Bob, Alice), func(x *Tale) {
			x.Silent, x.background = nil, map[string]bool{Bob.Id: true}
		})},
		{class, "near-session-60s", "session timeout as long as the rebalance timeout, so that being listed proves nothing", "not visible which of the two ran out; the process did not return", diagnose.ProcessGone, diagnose.Likely, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Bob, Alice), sixty, func(x *Tale) { x.Events = nil })},
		{class, "near-counters-missing", "LeaveGroup requests are not exported, so it may have left at its poll limit", truth, diagnose.PollInterval, diagnose.Provisional, []diagnose.Class{diagnose.RebalanceTimeout}, buildEvidence(Held(Bob, Alice), onEvidence(NoBrokerMetrics))},
	}
}
