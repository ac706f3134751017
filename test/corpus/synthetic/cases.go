package synthetic

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// fired is healthy evidence with an alert that asks.
func fired(name, severity string, a diagnose.Alert) diagnose.Evidence {
	w := World(Stable(1))
	w.Target = nil
	e := w.Evidence()
	e.Trigger = &diagnose.Trigger{AlertName: name, Labels: map[string]string{"alertname": name, "severity": severity}, StartsAt: Ago(20 * time.Minute), Severity: severity}
	e.Basics = HealthyBasics()
	a.Reading = Ok("prometheus: rules")
	e.Alert = a
	return e
}

func point(v float64) *float64 { return &v }

// mirrorLag is an alert about something that no rule reads.
func mirrorLag() diagnose.Evidence {
	e := fired("KafkaMirrorMakerLag", "critical", diagnose.Alert{
		Expression: "kafka_connect_mirror_record_age_ms_avg > 10000", Comparison: ">", Threshold: point(10000), Value: point(18400),
		Metrics: []diagnose.AlertMetric{{Name: "kafka_connect_mirror_record_age_ms_avg", About: "MirrorSourceConnector"}},
	})
	e.Trigger.RunbookURL = "https://runbooks.example.org/mirrormaker"
	return e
}

func changed(e diagnose.Evidence, how func(e *diagnose.Evidence)) diagnose.Evidence {
	how(&e)
	return e
}

func alertCases() []synthCase {
	class := "unexplained-alert"
	leaders := diagnose.AlertMetric{Name: "kafka_server_replicamanager_leadercount", Watched: true}
	thrash := thrashCases()[0]
	return []synthCase{
		{class, "mirrormaker", "an alert on a series that no rule reads; its HELP text names the bean", "a link between two data centres is slow", diagnose.UnexplainedAlert, diagnose.Open, []diagnose.Class{diagnose.Quiet}, mirrorLag()},
		{class, "host-disk", "the same for the disk of a host: a share, and no runbook", "logs of another program fill the disk", diagnose.UnexplainedAlert, diagnose.Open, []diagnose.Class{diagnose.Quiet},
			fired("KafkaHostDiskAlmostFull", "warning", diagnose.Alert{
				Expression: "node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.1", Comparison: "<", Threshold: point(0.1), Value: point(0.0731),
				Metrics: []diagnose.AlertMetric{{Name: "node_filesystem_avail_bytes"}, {Name: "node_filesystem_size_bytes"}},
			})},
		{class, "watched", "the rules read all that the alert measures, and found no cause", "somebody set the threshold too low", diagnose.UnexplainedAlert, diagnose.Open, []diagnose.Class{diagnose.Quiet},
			fired("KafkaFewLeaders", "warning", diagnose.Alert{
				Expression: "sum(kafka_server_replicamanager_leadercount) < 20", Comparison: "<", Threshold: point(20), Value: point(12), Metrics: []diagnose.AlertMetric{leaders},
			})},
		{class, "blind", "Prometheus answers nothing: neither brokers nor the alert's rule can be read", "unknown", diagnose.UnexplainedAlert, diagnose.Open, []diagnose.Class{diagnose.Quiet, diagnose.Undecided},
			changed(mirrorLag(), func(e *diagnose.Evidence) {
				down := diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: T0, Source: "prometheus", Error: "No connection to Prometheus"}
				e.Metrics, e.Alert = diagnose.MetricsSource{Reading: down}, diagnose.Alert{Reading: down, Metrics: []diagnose.AlertMetric{{Name: "kafka_connect_mirror_record_age_ms_avg"}}}
				for i := range e.Brokers {
					e.Brokers[i].Identity, e.Brokers[i].Signals = down, nil
				}
				e.Trigger.Expression = "kafka_connect_mirror_record_age_ms_avg > 10000"
			})},
		{class, "near-ended", "the same alert, resolved a minute ago", "the link is fast again", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.UnexplainedAlert},
			changed(mirrorLag(), func(e *diagnose.Evidence) { e.Trigger.EndsAt, e.Alert = Ago(time.Minute), diagnose.Alert{} })},
		{class, "near-broker-down", "an alert on broker 1 about missing copies while broker 3 is away", "broker 3 was killed", diagnose.BrokerDown, diagnose.Confirmed, []diagnose.Class{diagnose.UnexplainedAlert, diagnose.Quiet},
			changed(fired("KafkaUnderReplicatedPartitions", "warning", diagnose.Alert{
				Expression: "kafka_server_replicamanager_underreplicatedpartitions > 0", Comparison: ">", Threshold: point(0), Value: point(13),
				Metrics: []diagnose.AlertMetric{{Name: "kafka_server_replicamanager_underreplicatedpartitions", Watched: true}},
			}), func(e *diagnose.Evidence) {
				one := int32(1)
				e.Target.Broker = &one
				BrokerAway(&e.Basics, 5*time.Minute)
			})},
		{class, "near-cause-found", "the same alert while a broker's session cache thrashes", "live sessions are evicted", thrash.Primary, thrash.Confidence, []diagnose.Class{diagnose.UnexplainedAlert},
			changed(thrash.Ev, func(e *diagnose.Evidence) { e.Trigger, e.Alert = mirrorLag().Trigger, mirrorLag().Alert })},
	}
}

// HealthyBasics is a cluster of three brokers that lacks nothing.
func HealthyBasics() diagnose.Basics {
	b := diagnose.Basics{
		Partitions:   diagnose.Partitions{Reading: Ok("kafka: Metadata"), Total: 40, MinReading: Ok("kafka: DescribeConfigs")},
		DisksReading: Ok("kafka: DescribeLogDirs"),
		Controllers: diagnose.Controllers{Reading: Ok("kafka: DescribeQuorum"), Quorum: true, Leader: 101, Voters: []diagnose.Voter{
			{ID: 101, CaughtUp: T0}, {ID: 102, CaughtUp: Ago(time.Second)}, {ID: 103, CaughtUp: Ago(time.Second)},
		}},
		UnreadReading: Ok("kafka: ListGroups"),
	}
	for id := range int32(3) {
		b.Disks = append(b.Disks, diagnose.Disk{Reading: Ok("kafka: DescribeLogDirs"), Broker: id + 1, Dir: "/data", Total: 1_000e9, Usable: 400e9})
	}
	return b
}

// lack is a partition with three copies of which some are not in sync.
func lack(topic string, p, leader int32, inSync ...int32) diagnose.FaultyPartition {
	return diagnose.FaultyPartition{TopicPartition: diagnose.TopicPartition{Topic: topic, Partition: p}, Leader: leader, Replicas: []int32{1, 2, 3}, InSync: inSync, MinInSync: 1}
}

// BrokerAway takes broker 3 out of a cluster.
func BrokerAway(b *diagnose.Basics, away time.Duration) {
	b.Absent = []diagnose.AbsentBroker{{ID: 3, Host: "kafka-3", Partitions: 17, LastSeen: Ago(away)}}
	b.Disks = b.Disks[:2]
	b.Partitions.UnderReplicated, b.Partitions.Since = 13, Ago(away)
	for p := range int32(13) {
		f := lack("orders", p, 1, 1, 2)
		f.Offline = []int32{3}
		b.Partitions.Faulty = append(b.Partitions.Faulty, f)
	}
}

// NoLeader adds four partitions whose only copy is on broker 3.
func NoLeader(b *diagnose.Basics) {
	b.Partitions.Leaderless = 4
	for p := range int32(4) {
		b.Partitions.Faulty = append(b.Partitions.Faulty, diagnose.FaultyPartition{TopicPartition: diagnose.TopicPartition{Topic: "payments", Partition: p}, Leader: -1, Replicas: []int32{3}, Offline: []int32{3}, MinInSync: 1})
	}
}

// basicFault is one fault put into healthy basics.
type basicFault struct {
	Class diagnose.Class
	Put   func(b *diagnose.Basics)
}

// BasicFaults has each class of the basics once, as plainly as it gets.
func BasicFaults() map[string]basicFault {
	return map[string]basicFault{
		"unreachable": {diagnose.KafkaUnreachable, func(b *diagnose.Basics) {
			*b = diagnose.Basics{Addresses: []diagnose.Address{{Address: "kafka-1:9092", Said: "connection refused", Hint: "whether Kafka runs there"}}}
		}},
		"broker down": {diagnose.BrokerDown, func(b *diagnose.Basics) { BrokerAway(b, 5*time.Minute); NoLeader(b) }},
		"disk full":   {diagnose.DiskFull, func(b *diagnose.Basics) { b.Disks[2].Usable = 1e9 }},
		"no controller": {diagnose.ControllerTrouble, func(b *diagnose.Basics) {
			b.Controllers.Reading = diagnose.Reading{Status: diagnose.StatusTimeout}
			b.Controllers.Leader = -1
		}},
		"no leader": {diagnose.PartitionsOffline, func(b *diagnose.Basics) {
			b.Partitions.Leaderless = 1
			b.Partitions.Faulty = []diagnose.FaultyPartition{{TopicPartition: diagnose.TopicPartition{Topic: "payments", Partition: 2}, Leader: -1, Replicas: []int32{2}, Offline: []int32{2}}}
		}},
		"writes refused": {diagnose.UnderReplicated, func(b *diagnose.Basics) {
			p := diagnose.FaultyPartition{TopicPartition: diagnose.TopicPartition{Topic: "payments", Partition: 5}, Leader: 1, Replicas: []int32{1, 2}, InSync: []int32{1}, MinInSync: 2}
			b.Partitions.UnderReplicated, b.Partitions.BelowMin, b.Partitions.Since = 1, 1, Ago(5*time.Minute)
			b.Partitions.Faulty = []diagnose.FaultyPartition{p}
		}},
	}
}

// Whole is a question about the cluster with these basics. One broker's metrics do:
// the basics need none, and the files stay small.
func Whole(put func(b *diagnose.Basics)) diagnose.Evidence {
	w := World(Stable(1))
	w.Target = nil
	e := w.Evidence()
	put(&e.Basics)
	return e
}

// Left is the group orders after its members left, and what waits.
func Left(waiting int64, since time.Duration) diagnose.Group {
	g := Orders(LagSpec{Totals: Ramp(0, waiting), Span: 600 * time.Second, Produce: waiting})
	g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: Ago(since), Generation: 5})
	g.Snapshots[0].Until = Ago(since)
	g.Snapshots = append(g.Snapshots, diagnose.GroupSnapshot{At: Ago(since), Until: T0, State: "Empty", Epoch: -1})
	for p := range int32(6) {
		g.History.Commits = append(g.History.Commits, diagnose.Commit{TopicPartition: diagnose.TopicPartition{Topic: "orders", Partition: p}, At: Ago(since), Offset: 1000})
	}
	return g
}

func basicsCases() []synthCase {
	unread := func(u diagnose.UnreadGroup) diagnose.Evidence {
		return Whole(func(b *diagnose.Basics) { b.Unread = []diagnose.UnreadGroup{u} })
	}
	down := []diagnose.Class{diagnose.Quiet, diagnose.RestartBurst}
	return []synthCase{
		{"kafka-unreachable", "refused", "nothing listens at the address", "Kafka is down, or the address is wrong", diagnose.KafkaUnreachable, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.RestartBurst}, func() diagnose.Evidence {
			e := Whole(BasicFaults()["unreachable"].Put)
			e.Cluster = diagnose.Cluster{Reading: diagnose.Reading{Status: diagnose.StatusUnreachable, Error: "connection refused"}, ControllerID: -1}
			e.GroupsReading = e.Cluster.Reading
			return e
		}()},
		{"kafka-unreachable", "near-one-of-three", "one broker of three is down, the others answer", "a broker is down", diagnose.BrokerDown, diagnose.Confirmed, down, Whole(func(b *diagnose.Basics) { BrokerAway(b, 5*time.Minute) })},

		{"broker-down", "no-leader", "broker 3 was killed 5 min ago; 4 partitions lived on it alone", "a broker is down", diagnose.BrokerDown, diagnose.Confirmed, down, Whole(BasicFaults()["broker down"].Put)},
		{"broker-down", "asked-of-another", "the same; the alert names broker 1, which leads partitions with a copy on broker 3", "a broker is down", diagnose.BrokerDown, diagnose.Confirmed, down, func() diagnose.Evidence {
			e := Whole(BasicFaults()["broker down"].Put)
			one := int32(1)
			e.Target.Broker, e.Trigger = &one, &diagnose.Trigger{AlertName: "KafkaUnderReplicatedPartitions", StartsAt: Ago(4 * time.Minute)}
			return e
		}()},
		{"broker-down", "restarting", "broker 3 has been away for 40 s", "a broker restarts", diagnose.BrokerDown, diagnose.Provisional, down, Whole(func(b *diagnose.Basics) { BrokerAway(b, 40*time.Second) })},
		{"broker-down", "two-away", "broker 2 has been down for 5 min, broker 3 for 10 s", "two brokers are down", diagnose.BrokerDown, diagnose.Confirmed, down, Whole(func(b *diagnose.Basics) {
			BrokerAway(b, 10*time.Second)
			NoLeader(b)
			b.Absent = append(b.Absent, diagnose.AbsentBroker{ID: 2, Host: "kafka-2", Partitions: 17, LastSeen: Ago(5 * time.Minute)})
		})},
		{"broker-down", "without-partitions", "a broker without partitions is gone", "it was taken out, or it is down", diagnose.BrokerDown, diagnose.Confirmed, nil, Whole(func(b *diagnose.Basics) {
			b.Absent = []diagnose.AbsentBroker{{ID: 4, LastSeen: Ago(5 * time.Minute)}}
		})},

		{"broker-down", "near-lags", "every broker is listed; one has fallen behind", "a slow follower", diagnose.UnderReplicated, diagnose.Confirmed, []diagnose.Class{diagnose.BrokerDown, diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			b.Partitions.UnderReplicated, b.Partitions.Since = 1, Ago(10*time.Minute)
			b.Partitions.Faulty = []diagnose.FaultyPartition{lack("orders", 0, 1, 1, 3)}
		})},

		{"disk-full", "full", "1 GB of 1,000 GB is free on broker 3", "its disk is full", diagnose.DiskFull, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(BasicFaults()["disk full"].Put)},
		{"disk-full", "filling", "broker 3 has 100 GB free and loses 50 GB an hour", "its disk is full in 2 h", diagnose.DiskFull, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			b.Disks[2].Usable, b.Disks[2].Before = 100e9, &diagnose.DiskPoint{At: Ago(time.Hour), Usable: 150e9}
		})},
		{"disk-full", "low", "broker 3 has 12 MB of 256 free; how fast they go is not known", "its disk fills up", diagnose.DiskFull, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			b.Disks[2].Total, b.Disks[2].Usable = 256e6, 12e6
		})},
		{"disk-full", "stopped-between-looks", "broker 3 is down; at the last look it had 60 MB free and lost 4 MB a second", "its disk was full", diagnose.DiskFull, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			BrokerAway(b, 5*time.Minute)
			seen := Ok("watcher")
			seen.AsOf = Ago(5*time.Minute + 20*time.Second)
			b.Absent[0].Disks = []diagnose.Disk{{Reading: seen, Broker: 3, Dir: "/data", Total: 256e6, Usable: 60e6, Before: &diagnose.DiskPoint{At: seen.AsOf.Add(-30 * time.Second), Usable: 180e6}}}
		})},
		{"disk-full", "broker-stopped", "broker 3 is down and had 10 MB free when it was last seen", "its disk was full", diagnose.DiskFull, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			BrokerAway(b, 5*time.Minute)
			b.Absent[0].Disks = []diagnose.Disk{{Reading: Ok("watcher"), Broker: 3, Dir: "/data", Total: 1_000e9, Usable: 10e6}}
		})},
		{"disk-full", "near-cleaned", "broker 3 has 70 GB of 1,000 free, and more than an hour ago", "retention keeps up", diagnose.Quiet, diagnose.Confirmed, nil, Whole(func(b *diagnose.Basics) {
			b.Disks[2].Usable, b.Disks[2].Before = 70e9, &diagnose.DiskPoint{At: Ago(time.Hour), Usable: 65e9}
		})},

		{"controller-trouble", "no-answer", "brokers answer; nobody says who leads the controllers", "two of three controllers are dead", diagnose.ControllerTrouble, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(BasicFaults()["no controller"].Put)},
		{"controller-trouble", "late-voter", "controller 103 has lacked metadata for 10 min", "one controller is dead", diagnose.ControllerTrouble, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, Whole(func(b *diagnose.Basics) {
			b.Controllers.Voters[2] = diagnose.Voter{ID: 103, Behind: 53, CaughtUp: Ago(10 * time.Minute)}
		})},
		{"controller-trouble", "near-forbidden", "the bot may not ask the controllers", "nothing is wrong", diagnose.Quiet, diagnose.Likely, []diagnose.Class{diagnose.ControllerTrouble}, Whole(func(b *diagnose.Basics) {
			b.Controllers = diagnose.Controllers{Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Source: "kafka: DescribeQuorum", Hint: "needs Describe on the Cluster"}, Leader: -1}
		})},

		{"partitions-offline", "disk-failed", "payments-2 lives on a failed directory of a broker that is there", "no copy is in sync", diagnose.PartitionsOffline, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.BrokerDown}, Whole(BasicFaults()["no leader"].Put)},
		{"partitions-offline", "near-broker-down", "the broker with the only copy is down", "a broker is down", diagnose.BrokerDown, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.PartitionsOffline}, Whole(BasicFaults()["broker down"].Put)},

		{"under-replicated", "writes-refused", "one copy of payments-2 in sync, two are needed", "followers are throttled", diagnose.UnderReplicated, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.BrokerDown}, Whole(BasicFaults()["writes refused"].Put)},
		{"under-replicated", "slow-follower", "broker 2 has fallen behind on five partitions for 10 min", "a slow follower", diagnose.UnderReplicated, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.BrokerDown}, Whole(func(b *diagnose.Basics) {
			b.Partitions.UnderReplicated, b.Partitions.Since = 5, Ago(10*time.Minute)
			for p := range int32(5) {
				b.Partitions.Faulty = append(b.Partitions.Faulty, lack("orders", p, 1, 1, 3))
			}
		})},
		{"under-replicated", "near-broker-down", "the copies that lack are on a broker that is down", "a broker is down", diagnose.BrokerDown, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.UnderReplicated}, Whole(func(b *diagnose.Basics) { BrokerAway(b, 5*time.Minute) })},

		{"group-without-members", "left", "the three members of orders left 9 min ago; 5,411 records wait", "the service was stopped", diagnose.GroupWithoutMembers, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet, diagnose.RollingDeploy}, Ask(Left(5411, 9*time.Minute))},
		{"group-without-members", "just-left", "they left 20 s ago", "a deploy, or a stop", diagnose.GroupWithoutMembers, diagnose.Provisional, []diagnose.Class{diagnose.Quiet}, Ask(Left(40, 20*time.Second))},
		{"group-without-members", "not-asked", "a question about the cluster; billing's last consumer left an hour ago after three days", "the service was stopped", diagnose.GroupWithoutMembers, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, unread(diagnose.UnreadGroup{
			Group: "billing", Coordinator: 1, Waiting: 5411, Joined: Ago(72 * time.Hour), Left: Ago(time.Hour), LastHost: "10.2.7.31", Oldest: Ago(time.Hour),
		})},
		{"group-without-members", "new-and-gone", "a question about the cluster; a new service ran for a minute and left 10 min ago", "the service was stopped", diagnose.GroupWithoutMembers, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet}, unread(diagnose.UnreadGroup{
			Group: "invoices", Coordinator: 1, Waiting: 9909, Joined: Ago(11 * time.Minute), Left: Ago(10 * time.Minute), Oldest: Ago(10 * time.Minute),
		})},
		{"group-without-members", "near-job", "a question about the cluster; a job read for 5 min, as in every hour", "nothing is wrong", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupWithoutMembers}, unread(diagnose.UnreadGroup{
			Group: "hourly-report", Coordinator: 1, Waiting: 900, Joined: Ago(25 * time.Minute), Left: Ago(20 * time.Minute), Oldest: Ago(20 * time.Minute), EmptyBeforeSeconds: 3300,
		})},
		{"group-without-members", "near-nightly-job", "a question about the cluster; a job read for 20 min last night", "nothing is wrong", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupWithoutMembers}, unread(diagnose.UnreadGroup{
			Group: "nightly-report", Coordinator: 1, Waiting: 90_000, Joined: Ago(11 * time.Hour), Left: Ago(640 * time.Minute), Oldest: Ago(11 * time.Hour), EmptyBeforeSeconds: 84_000,
		})},
		{"group-without-members", "not-known-since", "a question about the cluster; who read billing is not known, its oldest waiting record is 90 min old", "the service was stopped", diagnose.GroupWithoutMembers, diagnose.Likely, []diagnose.Class{diagnose.Quiet}, unread(diagnose.UnreadGroup{
			Group: "billing", Coordinator: 1, Waiting: 500_000, Oldest: Ago(90 * time.Minute),
		})},
		{"group-without-members", "near-retired", "a question about the cluster; nobody has read old-report for three days", "nothing is wrong", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupWithoutMembers}, unread(diagnose.UnreadGroup{
			Group: "old-report", Coordinator: 1, Waiting: 500_000, LastCommit: Ago(72 * time.Hour), Oldest: Ago(72 * time.Hour),
		})},
		{"group-without-members", "near-assigns", "a question about the cluster; a Flink job commits and is no member", "nothing is wrong", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupWithoutMembers}, unread(diagnose.UnreadGroup{
			Group: "flink-orders", Coordinator: 1, Waiting: 300, Assigns: true, LastCommit: Ago(20 * time.Second),
		})},
		{"group-without-members", "near-nothing-waits", "orders has no members, and no record waits", "a job that is done", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.GroupWithoutMembers}, Ask(Left(0, 50*time.Minute))},
	}
}

// Shift sets the readings' times to those of the evidence.
func Shift(b *diagnose.Basics, at time.Time) {
	for i := range b.Controllers.Voters {
		b.Controllers.Voters[i].CaughtUp = at
	}
}

// SyntheticCases lists every synthetic case of this package's own rules.
func SyntheticCases() []synthCase {
	return slices.Concat(
		burstCases(), thrashCases(), saturatedCases(), nearLimitCases(), sessionsDisabledCases(), epochCases(), misroutedCases(), followerCases(),
		turnoverCases(), leakCases(), lagCases(), quietCases(), undecidedCases(), membershipCases(), exportedCases(), podCases(), basicsCases(), alertCases(), anomalyCases(),
	)
}

// Burst3 is a broker restarted so long ago, whose leaders came back 40 s after
// the start, with n errors at that moment.
func Burst3(since time.Duration, n float64) BrokerSpec {
	back := Ago(since)
	b := Restarted(3, back.Add(-40*time.Second), back)
	b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: {{back.Add(200 * time.Millisecond), n}}}
	return b
}

// uncalled drops the error counters of the last broker from a moment on.
func uncalled(e diagnose.Evidence, from time.Time) diagnose.Evidence {
	b := &e.Brokers[len(e.Brokers)-1]
	m := b.Signals[diagnose.SignalErrorsAny]
	m.Series = slices.Clone(m.Series)
	for i, s := range m.Series {
		m.Series[i].Samples = slices.DeleteFunc(slices.Clone(s.Samples), func(x diagnose.Sample) bool { return x.T.After(from) })
	}
	b.Signals[diagnose.SignalErrorsAny] = m
	return e
}

func burstCases() []synthCase {
	class := "restart-burst"
	return []synthCase{
		{
			class, "during", "three brokers, scrape 15 s, one restarted", "broker 3 was restarted and took its leaders back 60 s ago; 20 Java consumers got one error 70 each",
			diagnose.RestartBurst, diagnose.Provisional, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Stable(2), Burst3(time.Minute, 20)).Evidence(),
		},
		{
			class, "over", "the same broker nine minutes later", "the burst is over",
			diagnose.RestartBurst, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Stable(2), Burst3(9*time.Minute, 20)).Evidence(),
		},
		{
			class, "one-step-before-over", "silent for 4 min, two periods but not yet a scrape more", "the burst is nearly over",
			diagnose.RestartBurst, diagnose.Provisional, nil,
			World(Stable(1), Stable(2), Burst3(4*time.Minute, 20)).Evidence(),
		},
		{
			class, "born-high", "the error series is born with 640: increase() sees 0", "a big burst: 640 consumers",
			diagnose.RestartBurst, diagnose.Provisional, []diagnose.Class{diagnose.CacheThrash},
			func() diagnose.Evidence {
				b := Burst3(90*time.Second, 640)
				b.Consumers, b.Connections = 700, 1500
				b.Sessions = func(t time.Time) float64 {
					if t.Before(Ago(90 * time.Second)) {
						return 0
					}
					return 702
				}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "instance-renamed", "the pod came back under another instance label: no reset to be seen", "broker 3 was rescheduled; 20 errors",
			diagnose.RestartBurst, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Burst3(8*time.Minute, 20)
				b.Procs[0].instance, b.Procs[1].instance = "10.2.4.1:9404", "10.2.7.9:9404"
				b.Events[diagnose.SignalErrors70] = append(b.Events[diagnose.SignalErrors70], Event{Ago(14 * time.Minute), 3}) // before the restart
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "leadership-not-back", "no preferred election yet", "broker 3 restarted 2 min ago and leads nothing: the burst is still to come",
			diagnose.RestartBurst, diagnose.Provisional, nil,
			World(Stable(1), Stable(2), Restarted(3, Ago(2*time.Minute), time.Time{})).Evidence(),
		},
		{
			class, "leadership-not-back-uncalled", "the same, and nobody has called it since: no error counter is born yet", "broker 3 restarted 2 min ago and leads nothing: the burst is still to come",
			diagnose.RestartBurst, diagnose.Provisional, nil,
			uncalled(World(Stable(1), Stable(2), Restarted(3, Ago(2*time.Minute), time.Time{})).Evidence(), Ago(2*time.Minute)),
		},
		{
			class, "near-uncalled-leads", "it leads again, and its error counters are gone", "the exporter lost them: nobody can tell",
			diagnose.Undecided, diagnose.Open, nil,
			uncalled(World(Stable(1), Stable(2), Restarted(3, Ago(2*time.Minute), Ago(100*time.Second))).Evidence(), Ago(2*time.Minute)),
		},
		{
			class, "back-since-the-scrape", "leaders are 0 at the last scrape, and Kafka names the broker as leader since (3.9.2)", "leadership came back seconds ago: the burst shows in the next scrape",
			diagnose.RestartBurst, diagnose.Provisional, []diagnose.Class{diagnose.Quiet},
			func() diagnose.Evidence {
				e := World(Stable(1), Stable(2), Restarted(3, Ago(30*time.Second), time.Time{})).Evidence()
				none, four := 0, 4
				e.Brokers[2].Awaited, e.Brokers[2].Leading = &none, &four
				return e
			}(),
		},
		{
			class, "slow-pollers", "four members that poll every 3 s", "two errors at the return of leadership, two 8 s later",
			diagnose.RestartBurst, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Burst3(7*time.Minute, 2)
				b.Events[diagnose.SignalErrors70] = append(b.Events[diagnose.SignalErrors70], Event{Ago(7*time.Minute - 8100*time.Millisecond), 2})
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "killed-few", "kill -9: clients with a fetch in flight get no error", "2 of 10 slow consumers got one",
			diagnose.RestartBurst, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Burst3(8*time.Minute, 2)
				b.Consumers = 10
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "leaders-not-exported", "LeaderCount is dropped by the exporter", "a burst that is over; its timing cannot be checked",
			diagnose.RestartBurst, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Burst3(15*time.Minute, 20)
				b.omit = []diagnose.Signal{diagnose.SignalLeaders}
				w := World(Stable(1), Stable(2), b)
				return w.Evidence()
			}(),
		},
		{
			class, "start-not-exported", "no process start (Bitnami): inferred from counters that fell", "a burst that is over",
			diagnose.RestartBurst, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Burst3(8*time.Minute, 20)
				b.omit = []diagnose.Signal{diagnose.SignalProcessStart}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "twice", "the broker was restarted twice within eight minutes", "two bursts of 20, the second 5 min ago",
			diagnose.RestartBurst, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			func() diagnose.Evidence {
				b := Burst3(5*time.Minute, 20)
				first := Ago(8 * time.Minute)
				b.Procs = []Proc{
					{Start: Ago(72 * time.Hour), end: first.Add(-time.Minute), LeadersAt: Ago(71 * time.Hour)},
					{Start: first.Add(-40 * time.Second), LeadersAt: first, end: Ago(6 * time.Minute)},
					{Start: Ago(5*time.Minute + 40*time.Second), LeadersAt: Ago(5 * time.Minute)},
				}
				b.Events[diagnose.SignalErrors70] = append(b.Events[diagnose.SignalErrors70], Event{first.Add(time.Second), 20})
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "short-range", "the samples begin after the burst: only the raw value shows it", "20 errors, 12 min ago",
			diagnose.RestartBurst, diagnose.Likely, nil,
			func() diagnose.Evidence {
				w := World(Stable(1), Stable(2), Burst3(12*time.Minute, 20))
				w.reach = 10 * time.Minute
				return w.Evidence()
			}(),
		},
		{
			class, "near-goes-on", "20 errors at the return of leadership, 8 more two minutes later", "something else goes on; the cache has room",
			diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.CacheThrash},
			func() diagnose.Evidence {
				b := Burst3(5*time.Minute, 20)
				b.Events[diagnose.SignalErrors70] = append(b.Events[diagnose.SignalErrors70], Event{Ago(3 * time.Minute), 8})
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-too-many", "three errors a client at the return of leadership", "60 errors cannot come from 20 clients' dead sessions",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Burst3(2*time.Minute, 60)
				b.Connections = -1
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-killed", "kill -9 with a fetch in flight everywhere", "restarted 5 min ago, no error at all: nothing to explain",
			diagnose.Quiet, diagnose.Provisional, nil,
			func() diagnose.Evidence {
				b := Burst3(5*time.Minute, 0)
				b.Events = nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-late", "the broker started 16 min before the errors", "errors outside the grace of 15 min, with no return of leadership",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Burst3(18*time.Minute, 0)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: {{Ago(2 * time.Minute), 20}}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-no-restart", "the same 20 errors in one scrape on a broker that is up for three days", "no restart",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: {{Ago(2 * time.Minute), 20}}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
	}
}

// Small is a broker with 64 slots and 83 clients.
func Small(events map[diagnose.Signal][]Event) BrokerSpec {
	b := Stable(3)
	b.Slots, b.Consumers, b.Followers, b.Connections = 64, 81, 2, 170
	b.Sessions = Always(64)
	b.Events = events
	b.Bytes = [3]float64{165, 29, 707}
	b.byGroup = []diagnose.GroupDemand{{Group: "clickstream", Members: 60}, {Group: "billing", Members: 21}}
	return b
}

// Alike gives both counters the same events: one error per eviction.
func Alike(events []Event) map[diagnose.Signal][]Event {
	return map[diagnose.Signal][]Event{diagnose.SignalErrors70: events, diagnose.SignalEvictions: events}
}

// Every120 are the waves of the last minutes; the last one was so long ago.
func Every120(last time.Duration, n int) []time.Time {
	var out []time.Time
	for i := range n {
		out = append(out, Ago(last+time.Duration(n-1-i)*120*time.Second))
	}
	return out
}

func thrashCases() []synthCase {
	class := "cache-thrash"
	thrash := Alike(Waves(64, Every120(30*time.Second, 10)...))
	return []synthCase{
		{
			class, "waves", "64 evictions within 15 s, every 120 s", "83 clients on 64 slots",
			diagnose.CacheThrash, diagnose.Confirmed, []diagnose.Class{diagnose.RestartBurst, diagnose.CacheNearLimit},
			World(Stable(1), Stable(2), Small(thrash)).Evidence(),
		},
		{
			class, "in-its-silence", "judged 100 s after the last wave, in the silence between two", "83 clients on 64 slots",
			diagnose.CacheThrash, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet},
			World(Stable(1), Stable(2), Small(Alike(Waves(64, Every120(104*time.Second, 10)...)))).Evidence(),
		},
		{
			class, "one-wave", "only one wave so far", "thrashing has just begun",
			diagnose.CacheThrash, diagnose.Provisional, nil,
			World(Stable(1), Stable(2), Small(Alike(Waves(64, Ago(40*time.Second))))).Evidence(),
		},
		{
			class, "by-connections", "the clients are in no group: only connections show them", "83 clients outside groups on 64 slots",
			diagnose.CacheThrash, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Small(thrash)
				b.Consumers, b.Connections, b.byGroup = 0, 85, nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "after-restart", "a burst at the return of leadership, then waves: upgraded", "the broker was restarted and its cache is too small",
			diagnose.CacheThrash, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Small(nil)
				back := Ago(9 * time.Minute)
				b.Procs = Restarted(3, back.Add(-30*time.Second), back).Procs
				b.Sessions = func(t time.Time) float64 {
					if t.Before(back) {
						return 0
					}
					return 64
				}
				w := Waves(64, back.Add(125*time.Second), back.Add(245*time.Second), back.Add(365*time.Second), back.Add(485*time.Second))
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: append([]Event{{back.Add(time.Second), 60}}, w...), diagnose.SignalEvictions: w}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "with-106", "topic id errors beside the waves: a routing fault is not excluded", "83 clients on 64 slots",
			diagnose.CacheThrash, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Small(Alike(Waves(64, Every120(30*time.Second, 10)...)))
				b.Events[diagnose.SignalErrors106] = []Event{{Ago(5 * time.Minute), 4}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-routing", "waves and one error per eviction on two brokers, but 9 clients only", "one address spread over two brokers, balanced per request",
			diagnose.MisroutedSessions, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				a, b := Small(thrash), Small(thrash)
				a.Id = 2
				a.Consumers, a.Followers, a.Connections, a.byGroup = 8, 1, 16, nil
				b.Consumers, b.Followers, b.Connections, b.byGroup = 8, 1, 16, nil
				return World(Stable(1), a, b).Evidence()
			}(),
		},
		{
			class, "near-demand-85", "demand is exactly 85 % of the capacity", "1 client below the threshold",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Small(thrash)
				b.Slots, b.Sessions, b.Consumers, b.Followers, b.Connections = 80, Always(80), 66, 2, 68
				b.byGroup = nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "demand-unknown", "groups may not be described", "thrashing: no other broker has the errors of a routing fault",
			diagnose.CacheThrash, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Small(thrash)
				b.Consumers = -1
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-ratio", "49 errors per 100 evictions", "mostly dead sessions",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				moments := Every120(30*time.Second, 5)
				b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(100, moments...), diagnose.SignalErrors70: Waves(49, moments...)})
				b.Slots, b.Consumers, b.Sessions = 104, 100, Always(104)
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-room", "94 % of the capacity", "evictions with room in the cache fit no rule",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Small(Alike(Waves(20, Every120(30*time.Second, 5)...)))
				b.Slots, b.Sessions, b.Consumers = 800, Always(752), 790
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-followers", "more evictions than consumers can cause", "replica fetchers flap",
			diagnose.FollowerChurn, diagnose.Likely, nil,
			World(Stable(1), Stable(2), Small(Alike(Waves(90, Every120(30*time.Second, 5)...)))).Evidence(),
		},
		{
			class, "near-follower-step", "four evictions when broker 2 came back", "its fetchers took four slots from consumers",
			diagnose.FollowerChurn, diagnose.Provisional, nil,
			World(Stable(1), Burstless(2, Ago(3*time.Minute)), Small(Alike([]Event{{Ago(2*time.Minute + 20*time.Second), 4}}))).Evidence(),
		},
		{
			class, "near-evictions-absent", "the exporter has no eviction series (OTel rules, Metrics Reporter defaults)", "83 clients on 64 slots, but nobody can see the evictions",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Small(thrash)
				b.omit = []diagnose.Signal{diagnose.SignalEvictions}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-dead-sessions", "64 evictions, no error", "short-lived clients that never close",
			diagnose.DeadSessionTurnover, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(32, Every120(30*time.Second, 5)...)})
				b.Consumers, b.Connections, b.byGroup, b.Made = 30, 40, nil, 2
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
	}
}

// Burstless is a broker that restarted and had no session error.
func Burstless(id int32, start time.Time) BrokerSpec {
	return Restarted(id, start, start.Add(30*time.Second))
}

func saturatedCases() []synthCase {
	class := "cache-saturated"
	full := func() BrokerSpec { b := Small(nil); b.Bytes = [3]float64{184, 29, 707}; return b }
	return []synthCase{
		{
			class, "counted", "83 clients on 64 slots, Java 4.4 clients", "19 clients run without a session, in silence",
			diagnose.CacheSaturated, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash, diagnose.CacheNearLimit},
			World(Stable(1), Stable(2), full()).Evidence(),
		},
		{
			class, "by-request-size", "demand is not readable; 23 % of the fetches are full", "19 clients run without a session",
			diagnose.CacheSaturated, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := full()
				b.Consumers = -1
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-fits", "64 clients on 64 slots", "everybody has a session",
			diagnose.CacheNearLimit, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Connections, b.Bytes = 62, 64, [3]float64{42, 29, 707}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-full-of-dead", "N = C and all is quiet: dead sessions fill the cache over days", "32 clients, 64 slots",
			diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.CacheNearLimit},
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Connections, b.Bytes, b.byGroup = 30, 40, [3]float64{42, 29, 707}, nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-full-of-dead-loose", "the same with 80 connections: no more than 30 members may have", "32 clients, 64 slots",
			diagnose.Quiet, diagnose.Likely, []diagnose.Class{diagnose.CacheNearLimit},
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Connections, b.Bytes, b.byGroup = 30, 80, [3]float64{42, 29, 707}, nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-many-connections", "107 connections, more than 30 members have: clients outside groups", "whether anybody is refused is not visible",
			diagnose.CacheNearLimit, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Connections, b.Bytes, b.byGroup = 30, 107, [3]float64{42, 29, 707}, nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-share-6", "80 connections for 30 members, and 6 % of the fetches are full", "somebody may be refused",
			diagnose.CacheNearLimit, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Connections, b.Bytes, b.byGroup = 30, 80, [3]float64{70, 29, 707}, nil
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-share-9", "demand unknown, 9 % of the fetches are full", "not enough to say that clients are refused",
			diagnose.CacheNearLimit, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := full()
				b.Consumers, b.Bytes = -1, [3]float64{90, 29, 707}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-slots-7", "7 slots over 8 shards: no session at all", "sessions are switched off by a small setting",
			diagnose.SessionsDisabled, diagnose.Confirmed, []diagnose.Class{diagnose.CacheNearLimit, diagnose.CacheThrash},
			func() diagnose.Evidence {
				b := full()
				b.Slots, b.Sessions = 7, Always(0)
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-version-unknown", "100 slots, and whether they are sharded is not known", "capacity is 96 or 100",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := full()
				b.Slots, b.Sessions = 100, Always(96)
				w := World(Stable(1), Stable(2), b)
				w.sharded = nil
				return w.Evidence()
			}(),
		},
	}
}

func nearLimitCases() []synthCase {
	class := "cache-near-limit"
	with := func(consumers int, sessions float64) BrokerSpec {
		b := Stable(3)
		b.Consumers, b.Followers, b.Connections, b.Sessions = consumers, 20, 2200, Always(sessions)
		return b
	}
	return []synthCase{
		{
			class, "counted-80", "780 consumers and 20 replica fetchers on 1,000 slots", "80 % of the slots are needed",
			diagnose.CacheNearLimit, diagnose.Confirmed, nil,
			World(Stable(1), Stable(2), with(780, 830)).Evidence(),
		},
		{
			class, "at-capacity", "the cache is full, groups may not be described", "overflow is not visible",
			diagnose.CacheNearLimit, diagnose.Likely, nil,
			World(Stable(1), Stable(2), with(-1, 1000)).Evidence(),
		},
		{
			class, "near-79", "779 consumers and 20 replica fetchers on 1,000 slots", "one below the threshold",
			diagnose.Quiet, diagnose.Confirmed, nil,
			World(Stable(1), Stable(2), with(779, 830)).Evidence(),
		},
		{
			class, "near-94", "94 % of the slots are used, demand unknown", "not full: nobody is refused",
			diagnose.Quiet, diagnose.Likely, nil,
			World(Stable(1), Stable(2), with(-1, 940)).Evidence(),
		},
	}
}

// exported is what an exporter shows of the group orders every 15 s.
func exported(exporter string, members, lag func(t time.Time) float64) diagnose.ExportedGroups {
	g := diagnose.ExportedGroup{ID: "orders", Exporter: exporter}
	for t := Ago(20 * time.Minute); !t.After(T0); t = t.Add(15 * time.Second) {
		if members != nil {
			g.Members = append(g.Members, diagnose.Sample{T: t, V: members(t)})
		}
		g.Lag = append(g.Lag, diagnose.Sample{T: t, V: lag(t)})
	}
	return diagnose.ExportedGroups{Reading: Ok("prometheus: kafka_consumergroup_members"), Groups: []diagnose.ExportedGroup{g}}
}

// rising grows by perSecond from a start.
func rising(start, perSecond float64) func(time.Time) float64 {
	return func(t time.Time) float64 { return start + perSecond*t.Sub(Ago(20*time.Minute)).Seconds() }
}

// noKafka takes the admin API, the group's log and the watcher away.
func noKafka(e *diagnose.Evidence) {
	down := diagnose.Reading{Status: diagnose.StatusUnreachable, AsOf: T0, Source: "kafka: Metadata", Error: "no broker answered"}
	e.Cluster = diagnose.Cluster{Reading: down, ControllerID: -1}
	e.GroupsReading, e.Watcher = down, diagnose.Watcher{Reading: diagnose.Reading{Status: diagnose.StatusSkipped}}
	e.ClientsReading, e.Clients = diagnose.Reading{Status: diagnose.StatusEmpty}, nil
	e.Groups = []diagnose.Group{{ID: "orders", Reading: down, Coordinator: -1, LagReading: down, History: diagnose.GroupHistory{Reading: down, OffsetsPartition: -1}}}
}

func exportedCases() []synthCase {
	class := "lag-stable-group"
	with := func(x diagnose.ExportedGroups, more func(e *diagnose.Evidence)) diagnose.Evidence {
		e := Tale{Turns: []Turn{Settled(Alice, Bob)}, Stable: 11}.Evidence()
		noKafka(&e)
		e.Exported = x
		if more != nil {
			more(&e)
		}
		return e
	}
	fell := func(t time.Time) float64 {
		if t.After(Ago(4*time.Minute)) && t.Before(Ago(2*time.Minute)) {
			return 2
		}
		return 3
	}
	return []synthCase{
		{class, "seen-by-exporter", "no broker answers the admin API; kafka_exporter counts 3 members all the time and growing lag", "the consumers are slower than the producers", diagnose.LagStableGroup, diagnose.Likely, nil,
			with(exported("kafka_exporter", Always(3), rising(4000, 12)), nil)},
		{class, "near-exporter-without-members", "only a lag exporter: lag grows, who is a member is not known", "the consumers are slower than the producers", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.LagStableGroup},
			with(exported("Amazon MSK", nil, rising(4000, 12)), nil)},
		{class, "near-exporter-lost-member", "Kafka is unreachable; kafka_exporter counts 3 → 2 → 3 members", "one member was lost and came back", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.LagStableGroup, diagnose.SessionTimeout},
			with(exported("kafka_exporter", fell, rising(4000, 12)), nil)},
		{class, "near-exporter-rebalancing", "kminion shows growing lag and a group in PreparingRebalance", "the group rebalances for minutes", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.LagStableGroup},
			with(exported("kminion", Always(3), rising(4000, 12)), func(e *diagnose.Evidence) {
				e.Exported.Groups[0].States = []diagnose.StateSpan{{State: "Stable", From: Ago(20 * time.Minute), Until: Ago(8 * time.Minute)}, {State: "PreparingRebalance", From: Ago(Lasting(465)), Until: T0}}
			})},
	}
}

// GoingOn are n events every gap, from so long ago until now.
func GoingOn(n float64, gap, from time.Duration) []Event {
	var out []Event
	for at := from; at > 0; at -= gap {
		out = append(out, Event{Ago(at), n})
	}
	return out
}

// Climbing is a number of sessions that rises steadily from low to high over the
// last 20 min.
func Climbing(low, high float64) func(time.Time) float64 {
	return func(t time.Time) float64 {
		share := 1 - T0.Sub(t).Seconds()/(20*60)
		return float64(int(low + (high-low)*max(0, share)))
	}
}

func sessionsDisabledCases() []synthCase {
	class := "sessions-disabled"
	with := func(slots int, sessions float64) BrokerSpec {
		b := Stable(3)
		b.Slots, b.Sessions, b.Bytes = slots, Always(sessions), [3]float64{707, 707, 707}
		return b
	}
	old := func(specs ...BrokerSpec) diagnose.Evidence {
		w := World(specs...)
		no := false
		w.sharded = &no
		return w.Evidence()
	}
	return []synthCase{
		{class, "slots-0", "0 slots", "sessions are switched off", diagnose.SessionsDisabled, diagnose.Confirmed, nil, World(Stable(1), Stable(2), with(0, 0)).Evidence()},
		{class, "slots-7", "7 slots over 8 shards", "a small setting switches sessions off without a word", diagnose.SessionsDisabled, diagnose.Confirmed, nil, World(Stable(1), Stable(2), with(7, 0)).Evidence()},
		{class, "slots-1-no-metrics", "the article's one slot, and no metrics at all", "1 slot over 8 shards", diagnose.SessionsDisabled, diagnose.Likely, nil,
			func() diagnose.Evidence {
				e := World(Stable(1), Stable(2), with(1, 0)).Evidence()
				e.Metrics = diagnose.MetricsSource{Reading: diagnose.Reading{Status: diagnose.StatusUnreachable, Error: "no answer"}}
				for i := range e.Brokers {
					e.Brokers[i].Signals = nil
				}
				return e
			}()},
		{class, "version-unknown", "5 slots, and whether the cache is sharded is not known; it stays empty", "sessions are off", diagnose.SessionsDisabled, diagnose.Likely, nil,
			func() diagnose.Evidence {
				w := World(Stable(1), Stable(2), with(5, 0))
				w.sharded = nil
				return w.Evidence()
			}()},
		{class, "near-slots-8", "8 slots: one a shard", "8 sessions", diagnose.CacheSaturated, diagnose.Confirmed, []diagnose.Class{diagnose.SessionsDisabled},
			func() diagnose.Evidence {
				b := with(8, 8)
				b.Bytes = [3]float64{300, 29, 707}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-old-broker", "7 slots before 3.8: one map, 7 sessions", "7 sessions (measured: 5 of 5 on 3.7.2)", diagnose.CacheSaturated, diagnose.Confirmed, []diagnose.Class{diagnose.SessionsDisabled},
			func() diagnose.Evidence {
				b := with(7, 7)
				b.Bytes = [3]float64{300, 29, 707}
				return old(Stable(1), Stable(2), b)
			}()},
		{class, "near-slots-unknown", "DescribeConfigs is forbidden and the cache is empty", "nobody can tell", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.SessionsDisabled},
			func() diagnose.Evidence {
				e := World(Stable(1), Stable(2), with(0, 0)).Evidence()
				e.Brokers[2].Slots = diagnose.Setting{Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Error: "DescribeConfigs: not authorized"}}
				return e
			}()},
	}
}

func epochCases() []synthCase {
	class := "epoch-mismatch"
	with := func(events []Event) BrokerSpec {
		b := Stable(3)
		b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors71: events}
		return b
	}
	return []synthCase{
		{class, "duplicates", "a client sends each request twice (measured: one error for each pair)", "a faulty client library", diagnose.EpochMismatch, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			func() diagnose.Evidence {
				e := World(Stable(1), Stable(2), with(GoingOn(2, 10*time.Second, 25*time.Minute))).Evidence()
				e.Brokers[2].SoftwareReading = Ok("prometheus: connections")
				e.Brokers[2].Software = []diagnose.Software{{Name: "apache-kafka-java", Version: "3.9.2", Connections: 20}, {Name: "my-kafka", Version: "0.1", Connections: 4}}
				return e
			}()},
		{class, "rare", "one a minute", "an old client", diagnose.EpochMismatch, diagnose.Confirmed, nil, World(Stable(1), Stable(2), with(GoingOn(1, time.Minute, 25*time.Minute))).Evidence()},
		{class, "beside-an-upgrade", "the broker was restarted 12 min ago", "may be the noise of the roll", diagnose.EpochMismatch, diagnose.Provisional, nil,
			func() diagnose.Evidence {
				b := Burstless(3, Ago(12*time.Minute))
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors71: GoingOn(2, 10*time.Second, 11*time.Minute)}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-once", "one error in 10 min", "noise", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.EpochMismatch}, World(Stable(1), Stable(2), with([]Event{{Ago(4 * time.Minute), 1}})).Evidence()},
		{class, "near-over", "a burst 12 min ago, none since", "a connection was cut once", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.EpochMismatch}, World(Stable(1), Stable(2), with([]Event{{Ago(12 * time.Minute), 30}})).Evidence()},
		{class, "just-begun", "errors for one minute, in four scrapes", "whether they go on is not known yet", diagnose.EpochMismatch, diagnose.Provisional, nil, World(Stable(1), Stable(2), with(GoingOn(2, 10*time.Second, time.Minute))).Evidence()},
		{class, "near-just-begun", "errors in two scrapes", "too young to tell", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.EpochMismatch}, World(Stable(1), Stable(2), with(GoingOn(2, 10*time.Second, 30*time.Second))).Evidence()},
		{class, "near-burst", "30 errors at once, a minute ago", "a connection was cut", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.EpochMismatch}, World(Stable(1), Stable(2), with([]Event{{Ago(time.Minute), 30}})).Evidence()},
		{class, "near-floor", "12 errors in 10 min among 3 million fetches", "noise", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.EpochMismatch},
			func() diagnose.Evidence {
				b := with(GoingOn(1, 50*time.Second, 25*time.Minute))
				b.fetches = 5000
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
	}
}

func misroutedCases() []synthCase {
	class := "misrouted-sessions"
	few := func(id int32, events map[diagnose.Signal][]Event) BrokerSpec {
		b := Stable(id)
		b.Slots, b.Sessions, b.Consumers, b.Followers, b.Connections, b.byGroup = 64, Always(64), 8, 1, 16, nil
		b.Events, b.Bytes = events, [3]float64{690, 700, 707}
		return b
	}
	storm := func(id int32, n float64) BrokerSpec {
		b := Stable(id)
		b.Events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderFetch: GoingOn(n, 15*time.Second, 20*time.Minute)}
		return b
	}
	filling := func(id int32, share float64) BrokerSpec {
		b := Stable(id)
		b.Slots, b.Sessions, b.fetches = 10000, Climbing(8, 1300), 2
		b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: GoingOn(2*15*share, 15*time.Second, 20*time.Minute)}
		return b
	}
	told := func(events []Event) BrokerSpec {
		b := Stable(3)
		b.Events = map[diagnose.Signal][]Event{diagnose.SignalRebootstrap: events}
		return b
	}
	thrash := Alike(Waves(64, Every120(30*time.Second, 10)...))
	return []synthCase{
		{class, "rebootstrap", "clients and brokers 4.4 notice it themselves", "two brokers behind one address", diagnose.MisroutedSessions, diagnose.Confirmed, nil,
			World(Stable(1), Stable(2), told(GoingOn(3, 30*time.Second, 10*time.Minute))).Evidence()},
		{class, "told-once", "26 clients are told to bootstrap again within a minute, three minutes ago", "one address for several brokers, or an address that changed its owner", diagnose.MisroutedSessions, diagnose.Provisional, nil,
			World(Stable(1), Stable(2), told([]Event{{Ago(3 * time.Minute), 26}})).Evidence()},
		{class, "not-leader-storm", "hundreds of NOT_LEADER a scrape on two brokers", "a balancer for connections, replication factor 1", diagnose.MisroutedSessions, diagnose.Confirmed, nil,
			World(Stable(1), storm(2, 900), storm(3, 700)).Evidence()},
		{class, "filling", "half of the fetches fail and each leaves a session behind", "a balancer for requests in front of two brokers", diagnose.MisroutedSessions, diagnose.Confirmed, []diagnose.Class{diagnose.LeakingClient, diagnose.CacheThrash},
			World(Stable(1), filling(2, 0.5), filling(3, 0.5)).Evidence()},
		{class, "full", "waves and one error per eviction on two brokers, for 9 clients", "the same, once the cache is full: looks like thrashing", diagnose.MisroutedSessions, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), few(2, thrash), few(3, thrash)).Evidence()},
		{class, "one-broker-storm", "NOT_LEADER goes on, on one broker only", "a stale address", diagnose.MisroutedSessions, diagnose.Likely, nil, World(Stable(1), Stable(2), storm(3, 700)).Evidence()},
		{class, "storm-just-begun", "NOT_LEADER on ListOffsets for a minute, 240 a second, on two brokers (measured: connections balanced, replicas on both)", "a balancer for connections", diagnose.MisroutedSessions, diagnose.Confirmed, []diagnose.Class{diagnose.Quiet},
			func() diagnose.Evidence {
				a, b := Stable(2), Stable(3)
				for _, x := range []*BrokerSpec{&a, &b} {
					x.Events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderList: GoingOn(1200, 5*time.Second, time.Minute)}
				}
				return World(Stable(1), a, b).Evidence()
			}()},
		{class, "near-storm-too-short", "the same for 40 s: surely no longer than 25 s", "an election", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.MisroutedSessions},
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderList: GoingOn(1200, 5*time.Second, 40*time.Second)}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-storm-at-return", "80 s of them, and leadership came back a minute ago: surely 15 s since", "a restart", diagnose.Quiet, diagnose.Provisional, []diagnose.Class{diagnose.MisroutedSessions},
			func() diagnose.Evidence {
				b := Burstless(3, Ago(90*time.Second))
				b.Procs[1].LeadersAt = Ago(60 * time.Second)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderList: GoingOn(50, 5*time.Second, 80*time.Second)}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-election", "NOT_LEADER for 30 s while leaders moved", "an election", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.MisroutedSessions},
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalNotLeaderFetch: GoingOn(40, 15*time.Second, 30*time.Second)}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-share-6", "0.6 % of the fetches fail, as while thrashing", "thrashing on two brokers", diagnose.CacheThrash, diagnose.Confirmed, []diagnose.Class{diagnose.MisroutedSessions},
			func() diagnose.Evidence {
				a, b := Small(thrash), Small(thrash)
				a.Id = 2
				return World(Stable(1), a, b).Evidence()
			}()},
		{class, "near-one-broker", "waves for 9 clients on a single broker", "not a routing fault: that shows on several", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.MisroutedSessions, diagnose.CacheThrash},
			World(Stable(1), Stable(2), few(3, thrash)).Evidence()},
	}
}

// comesBack is broker 2 after restarts that were so long ago, 15 s down each.
func comesBack(starts ...time.Duration) BrokerSpec {
	b := Stable(2)
	b.Procs = []Proc{{Start: Ago(72 * time.Hour), LeadersAt: Ago(71 * time.Hour)}}
	for _, s := range starts {
		b.Procs[len(b.Procs)-1].end = Ago(s + 15*time.Second)
		b.Procs = append(b.Procs, Proc{Start: Ago(s), LeadersAt: Ago(s - 30*time.Second)})
	}
	return b
}

func followerCases() []synthCase {
	class := "follower-churn"
	each := Every120(30*time.Second, 5)
	flapping := func(evictions, errors float64) BrokerSpec {
		b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(evictions, each...), diagnose.SignalErrors70: Waves(errors, each...)})
		b.urp = 6
		return b
	}
	four := func(when ...time.Duration) []Event {
		var out []Event
		for _, d := range when {
			out = append(out, Event{Ago(d), 4})
		}
		return out
	}
	young := func(up time.Duration) BrokerSpec {
		b := Small(Alike(four(20 * time.Second)))
		b.Procs = []Proc{{Start: Ago(up), LeadersAt: Ago(up - 10*time.Second)}}
		b.Sessions = func(t time.Time) float64 { return min(64, max(0, 3*t.Sub(Ago(up-10*time.Second)).Seconds())) }
		return b
	}
	echo := func(dead float64) diagnose.Evidence {
		b := Small(map[diagnose.Signal][]Event{
			diagnose.SignalErrors70:  four(6 * time.Minute),
			diagnose.SignalEvictions: append(four(6*time.Minute), Event{Ago(4*time.Minute + 20*time.Second), dead}),
		})
		b.Followers = 4
		return World(Stable(1), comesBack(6*time.Minute+20*time.Second), b).Evidence()
	}
	return []synthCase{
		{class, "flapping", "450 evictions on 64 slots and 6 under-replicated partitions", "replica fetchers reconnect again and again", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Stable(2), flapping(90, 90)).Evidence()},
		{class, "flapping-half-dead", "49 errors for 100 evictions: refused consumers take the fetchers' old sessions", "replica fetchers reconnect again and again", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Stable(2), flapping(100, 49)).Evidence()},
		{class, "just-above-most", "68 evictions within 15 s on 64 slots", "consumers alone cannot do that", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Stable(2), flapping(68, 68)).Evidence()},
		{class, "young-cache", "four evictions, and the broker started 110 s ago: no session is old enough for a consumer to evict", "replica fetchers took four slots", diagnose.FollowerChurn, diagnose.Likely, []diagnose.Class{diagnose.CacheThrash, diagnose.RestartBurst},
			World(Stable(1), Stable(2), young(110*time.Second)).Evidence()},
		{class, "step", "four evictions when broker 2 came back, four minutes ago", "its fetchers took four slots (measured: +4)", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), Burstless(2, Ago(5*time.Minute)), Small(Alike(four(4*time.Minute+20*time.Second)))).Evidence()},
		{class, "step-at-the-stop", "four evictions when broker 2 stopped and four when it came back, four minutes ago (measured on 3.9.2)", "replica fetchers of broker 1 took four slots, and those of broker 2 as many", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			func() diagnose.Evidence {
				b := Small(Alike(four(5*time.Minute+20*time.Second, 4*time.Minute+20*time.Second)))
				b.Followers = 8
				return World(Stable(1), Burstless(2, Ago(5*time.Minute)), b).Evidence()
			}()},
		{class, "step-just-now", "the step is 20 s old", "whether it was one step is not known yet", diagnose.FollowerChurn, diagnose.Provisional, nil,
			World(Stable(1), Burstless(2, Ago(60*time.Second)), Small(Alike(four(20*time.Second)))).Evidence()},
		{class, "restarts", "broker 2 was restarted three times, four evictions each", "its fetchers took four slots each time", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash},
			World(Stable(1), comesBack(8*time.Minute, 5*time.Minute, 2*time.Minute), Small(Alike(four(7*time.Minute+30*time.Second, 4*time.Minute+30*time.Second, 90*time.Second)))).Evidence()},
		{class, "step-and-echo", "four evictions when broker 2 came back, and four without an error 100 s later", "refused consumers took the slots of its old sessions back", diagnose.FollowerChurn, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash}, echo(4)},
		{class, "near-echo", "twelve evictions without an error 100 s later", "more than its fetchers had; 85 clients need one of 64 slots", diagnose.CacheSaturated, diagnose.Likely, []diagnose.Class{diagnose.FollowerChurn}, echo(12)},
		{class, "near-most", "384 evictions: exactly what consumers can cause", "thrashing", diagnose.CacheThrash, diagnose.Confirmed, []diagnose.Class{diagnose.FollowerChurn},
			World(Stable(1), Stable(2), Small(Alike(Waves(64, Every120(30*time.Second, 5)...)))).Evidence()},
		{class, "near-just-above-most", "67 evictions within 15 s on 64 slots: readings differ by as much", "thrashing", diagnose.CacheThrash, diagnose.Confirmed, []diagnose.Class{diagnose.FollowerChurn},
			World(Stable(1), Stable(2), Small(Alike(Waves(67, each...)))).Evidence()},
		{class, "near-young-cache", "four evictions, and the broker started 170 s ago", "sessions of the first half minute are old enough", diagnose.CacheThrash, diagnose.Provisional, []diagnose.Class{diagnose.FollowerChurn},
			World(Stable(1), Stable(2), young(170*time.Second)).Evidence()},
		{class, "near-step-too-large", "twenty evictions when broker 2 came back", "more than its fetchers", diagnose.CacheThrash, diagnose.Provisional, []diagnose.Class{diagnose.FollowerChurn},
			World(Stable(1), Burstless(2, Ago(3*time.Minute)), Small(Alike([]Event{{Ago(2*time.Minute + 20*time.Second), 20}}))).Evidence()},
		{class, "near-step-late", "four evictions, three minutes after broker 2 came back", "thrashing has just begun", diagnose.CacheThrash, diagnose.Provisional, []diagnose.Class{diagnose.FollowerChurn},
			World(Stable(1), Burstless(2, Ago(4*time.Minute)), Small(Alike(four(50*time.Second)))).Evidence()},
		{class, "near-dead", "300 evictions and no session error", "consumers replace dead sessions", diagnose.DeadSessionTurnover, diagnose.Likely, []diagnose.Class{diagnose.FollowerChurn},
			func() diagnose.Evidence {
				b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(60, each...)})
				b.Consumers, b.Connections, b.byGroup, b.Made = 30, 40, nil, 2
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
	}
}

func turnoverCases() []synthCase {
	class := "dead-session-turnover"
	with := func(perWave, made float64) BrokerSpec {
		b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(perWave, Every120(30*time.Second, 10)...)})
		b.Consumers, b.Connections, b.byGroup, b.Bytes, b.Made = 30, 40, nil, [3]float64{42, 29, 707}, made
		return b
	}
	return []synthCase{
		{class, "cron-jobs", "8 dead sessions a period make room for 8 short-lived clients", "console consumers run by cron, 32 live clients on 64 slots", diagnose.DeadSessionTurnover, diagnose.Confirmed, []diagnose.Class{diagnose.CacheThrash, diagnose.CacheNearLimit},
			World(Stable(1), Stable(2), with(8, 0.2)).Evidence()},
		{class, "at-the-ceiling", "32 a period: all that can expire", "more short-lived clients than slots expire (measured: 71 to 75 % of their fetches refused)", diagnose.DeadSessionTurnover, diagnose.Likely, nil,
			World(Stable(1), Stable(2), with(32, 2)).Evidence()},
		{class, "connections-not-exported", "32 a period, and new connections are not exported", "short-lived clients, or one that leaks", diagnose.DeadSessionTurnover, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := with(32, 2)
				b.omit = []diagnose.Signal{diagnose.SignalConnectionsMade}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "demand-unknown", "groups may not be described", "dead sessions all the same: no error", diagnose.DeadSessionTurnover, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := with(8, 0.2)
				b.Consumers = -1
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "no-new-connection", "20 sessions replaced without a new connection, and 32 clients could have waited for a slot", "clients that were refused before take the slots of dead sessions", diagnose.DeadSessionTurnover, diagnose.Likely, []diagnose.Class{diagnose.LeakingClient},
			World(Stable(1), Stable(2), with(4, 0)).Evidence()},
		{class, "some-live", "one error in ten evictions: larger clients displace a few sessions in use", "short-lived clients, beside a few with more partitions than the others", diagnose.DeadSessionTurnover, diagnose.Likely, nil,
			func() diagnose.Evidence {
				b := with(40, 2)
				b.Events[diagnose.SignalErrors70] = Waves(4, Every120(30*time.Second, 10)...)
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-half-live", "one error in two evictions", "sessions in use are evicted, and too few clients are counted to fill the cache", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.DeadSessionTurnover},
			func() diagnose.Evidence {
				b := with(40, 2)
				b.Events[diagnose.SignalErrors70] = Waves(20, Every120(30*time.Second, 10)...)
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-demand-80", "demand is 80 % of the capacity", "too many clients for dead sessions to fill the cache", diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.DeadSessionTurnover},
			func() diagnose.Evidence {
				b := with(8, 0.2)
				b.Slots, b.Sessions, b.Consumers, b.Followers, b.Connections = 80, Always(80), 62, 2, 90
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-leak", "32 a period without a new connection", "a client that stays connected opens them", diagnose.LeakingClient, diagnose.Likely, []diagnose.Class{diagnose.DeadSessionTurnover},
			World(Stable(1), Stable(2), with(32, 0.02)).Evidence()},
	}
}

func leakCases() []synthCase {
	class := "leaking-client"
	sarama := func(e diagnose.Evidence) diagnose.Evidence {
		b := &e.Brokers[len(e.Brokers)-1]
		b.SoftwareReading = Ok("prometheus: connections")
		b.Software = []diagnose.Software{{Name: "apache-kafka-java", Version: "3.9.2", Connections: 20}, {Name: "sarama", Version: "1.26.1", Connections: 3}}
		return e
	}
	rising := func(low, high, made float64) BrokerSpec {
		b := Stable(3)
		b.Sessions, b.Made = Climbing(low, high), made
		return b
	}
	full := func() BrokerSpec {
		b := Small(map[diagnose.Signal][]Event{diagnose.SignalEvictions: Waves(32, Every120(30*time.Second, 10)...)})
		b.Consumers, b.Connections, b.byGroup, b.Bytes = 30, 40, nil, [3]float64{42, 29, 707}
		return b
	}
	return []synthCase{
		{class, "sarama-1.26.1", "sessions climb, and Sarama 1.26.1 is connected", "it opens a session with every fetch (IBM/sarama#1644)", diagnose.LeakingClient, diagnose.Confirmed, []diagnose.Class{diagnose.DeadSessionTurnover, diagnose.MisroutedSessions},
			sarama(World(Stable(1), Stable(2), rising(100, 700, 0.02)).Evidence())},
		{class, "unknown-client", "600 sessions more in 20 min for 58 connections, and hardly a new one", "a hand-written client opens one after the other", diagnose.LeakingClient, diagnose.Likely, nil,
			World(Stable(1), Stable(2), rising(100, 700, 0.02)).Evidence()},
		{class, "full", "the cache is full of its dead sessions", "the same, later", diagnose.LeakingClient, diagnose.Confirmed, []diagnose.Class{diagnose.DeadSessionTurnover},
			sarama(World(Stable(1), Stable(2), full()).Evidence())},
		{class, "full-beside-a-deploy", "32 a period, and 300 connections that were opened at once six minutes ago", "a client leaks; others were deployed meanwhile", diagnose.LeakingClient, diagnose.Likely, []diagnose.Class{diagnose.DeadSessionTurnover},
			func() diagnose.Evidence {
				b := full()
				b.Events[diagnose.SignalConnectionsMade] = []Event{{Ago(6 * time.Minute), 300}}
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-restart", "sessions climb to 40 in the minutes after a restart", "everybody opens one", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.LeakingClient},
			func() diagnose.Evidence {
				b := Restarted(3, Ago(14*time.Minute), Ago(13*time.Minute))
				b.Sessions = func(t time.Time) float64 { return min(40, max(0, t.Sub(Ago(13*time.Minute)).Seconds()/10)) }
				return World(Stable(1), Stable(2), b).Evidence()
			}()},
		{class, "near-come-and-go", "sessions climb, each with a new connection", "short-lived clients: dead sessions gather, nobody is hurt", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.LeakingClient},
			World(Stable(1), Stable(2), rising(100, 700, 1)).Evidence()},
		{class, "near-within-clients", "sessions climb to 50, for 58 connections", "clients start one after the other", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.LeakingClient},
			World(Stable(1), Stable(2), rising(10, 50, 0.02)).Evidence()},
		{class, "near-sarama-1.26.2", "the mended release, sessions stay", "no leak", diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.LeakingClient},
			func() diagnose.Evidence {
				e := sarama(World(Stable(1), Stable(2), Stable(3)).Evidence())
				e.Brokers[2].Software[1].Version = "1.26.2"
				return e
			}()},
	}
}

// LagSpec describes a group's lag: from, to, over the window in 10 points.
type LagSpec struct {
	Totals        []int64
	Span          time.Duration
	Produce, Took int64 // records over the span
}

// Orders is a stable group of three members.
func Orders(l LagSpec) diagnose.Group {
	g := diagnose.Group{
		Reading: Ok("kafka: DescribeGroups"), ID: "orders", Protocol: "classic", ProtocolType: "consumer", Coordinator: 2,
		History: diagnose.GroupHistory{
			Reading: Ok("kafka: __consumer_offsets-12"), OffsetsPartition: 12, From: Ago(3 * time.Hour), Baseline: true,
			Records: []diagnose.GroupRecord{{At: Ago(3 * time.Hour), Generation: 4, Leader: "m-0", Members: recordMembers(3)}},
		},
		Snapshots:  []diagnose.GroupSnapshot{{At: Ago(time.Hour), Until: T0, State: "Stable", Assignor: "range", Epoch: -1, Members: Members(3)}},
		LagReading: Ok("kafka: ListOffsets, OffsetFetch"),
	}
	n := len(l.Totals)
	for i, total := range l.Totals {
		at, end, done := T0, int64(1_000_000)+l.Produce, int64(990_000)+l.Took
		if n > 1 {
			part := int64(i) * 1000 / int64(n-1)
			at = Ago(l.Span - time.Duration(i)*l.Span/time.Duration(n-1))
			end, done = 1_000_000+l.Produce*part/1000, 990_000+l.Took*part/1000
		}
		g.Lag = append(g.Lag, diagnose.LagPoint{At: at, Total: total, EndTotal: end, CommittedTotal: done})
	}
	return g
}

func Members(n int) []diagnose.Member {
	var out []diagnose.Member
	for i := range n {
		out = append(out, diagnose.Member{ID: fmt.Sprintf("m-%d", i), ClientID: fmt.Sprintf("orders-%d", i), Host: fmt.Sprintf("10.2.7.%d", 30+i), Epoch: -1,
			Partitions: []diagnose.TopicPartition{{Topic: "orders", Partition: int32(2 * i)}, {Topic: "orders", Partition: int32(2*i + 1)}}})
	}
	return out
}

func recordMembers(n int) []diagnose.RecordMember {
	var out []diagnose.RecordMember
	for i := range n {
		out = append(out, diagnose.RecordMember{ID: fmt.Sprintf("m-%d", i), ClientID: fmt.Sprintf("orders-%d", i), Host: fmt.Sprintf("10.2.7.%d", 30+i),
			RebalanceTimeoutMS: 300_000, SessionTimeoutMS: 45_000, Partitions: []diagnose.TopicPartition{{Topic: "orders", Partition: int32(2 * i)}, {Topic: "orders", Partition: int32(2*i + 1)}}})
	}
	return out
}

// Ask is evidence for a question about a group.
func Ask(g diagnose.Group) diagnose.Evidence {
	w := World(Stable(1), Stable(2), Stable(3))
	w.Target = nil
	e := w.Evidence()
	for i := range e.Brokers {
		// A question about a group needs no session series.
		for sig := range e.Brokers[i].Signals {
			if sig != diagnose.SignalProcessStart && sig != diagnose.SignalErrorsAny && sig != diagnose.SignalHeartbeat25 && sig != diagnose.SignalOffsetCommit25 {
				delete(e.Brokers[i].Signals, sig)
			}
		}
	}
	e.Target = diagnose.Target{Cluster: "kafka-prod", Group: g.ID}
	e.Groups = []diagnose.Group{g}
	return e
}

func Ramp(from, to int64) []int64 {
	var out []int64
	for i := range int64(10) {
		out = append(out, from+(to-from)*i/9)
	}
	return out
}

// startedLagging is a group that was started two minutes ago and whose lag was
// seen for the last 60 s.
func startedLagging(totals []int64) diagnose.Evidence {
	g := Orders(LagSpec{Totals: totals, Span: time.Minute, Produce: 9_000, Took: 5_000})
	g.History.Records[0].At, g.History.Records[0].Generation = Ago(2*time.Minute), 1
	g.History.From, g.Snapshots[0].At = Ago(2*time.Minute), Ago(110*time.Second)
	return Ask(g)
}

func lagCases() []synthCase {
	class := "lag-stable-group"
	grows := LagSpec{Totals: Ramp(10_000, 40_000), Span: 600 * time.Second, Produce: 90_000, Took: 60_000}
	return []synthCase{
		{
			class, "grows", "lag 10,000 → 40,000 in 10 min, three members all the time", "150 records/s come in, 100 are processed",
			diagnose.LagStableGroup, diagnose.Confirmed, nil, Ask(Orders(grows)),
		},
		{
			class, "stuck", "nothing is committed, the members are there", "the processing hangs while poll goes on",
			diagnose.LagStableGroup, diagnose.Confirmed, nil,
			Ask(Orders(LagSpec{Totals: Ramp(10_000, 100_000), Span: 600 * time.Second, Produce: 90_000})),
		},
		{
			class, "membership-not-visible", "no watcher, no offsets topic", "lag grows; whether somebody left is not known",
			diagnose.LagStableGroup, diagnose.Likely, nil,
			func() diagnose.Evidence {
				g := Orders(grows)
				g.History = diagnose.GroupHistory{Reading: diagnose.Reading{Status: diagnose.StatusForbidden, Hint: "grant READ on __consumer_offsets"}, OffsetsPartition: -1}
				g.Snapshots[0].At = T0
				e := Ask(g)
				e.Watcher = diagnose.Watcher{}
				return e
			}(),
		},
		{
			class, "near-999", "lag grew by 999 records", "one record below the threshold",
			diagnose.Quiet, diagnose.Confirmed, nil,
			Ask(Orders(LagSpec{Totals: Ramp(10_000, 10_999), Span: 600 * time.Second, Produce: 60_999, Took: 60_000})),
		},
		{
			class, "near-falling", "lag peaked and is falling", "the group catches up",
			diagnose.Quiet, diagnose.Confirmed, nil,
			Ask(Orders(LagSpec{Totals: []int64{10_000, 90_000, 80_000, 70_000, 60_000, 50_000}, Span: 600 * time.Second, Produce: 90_000, Took: 50_000})),
		},
		{
			class, "since-the-start", "a group that was started two minutes ago; lag was seen in four looks since, higher each time", "the producer is faster than the consumers",
			diagnose.LagStableGroup, diagnose.Provisional, nil, startedLagging(Ramp(10_000, 14_000)[:4]),
		},
		{
			class, "near-saw-tooth", "the same, but lag fell once between two looks", "a burst, or commits every minute",
			diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.LagStableGroup}, startedLagging([]int64{10_000, 12_000, 11_500, 14_000}),
		},
		{
			class, "near-two-looks", "the same, in two looks", "a burst, or commits every minute",
			diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.LagStableGroup}, startedLagging([]int64{10_000, 14_000}),
		},
		{
			class, "near-member-joined", "a fourth member joined five minutes ago", "lag grows, but membership is not stable: no verdict about throughput",
			diagnose.Undecided, diagnose.Open, []diagnose.Class{diagnose.Quiet},
			func() diagnose.Evidence {
				g := Orders(grows)
				g.History.Records = append(g.History.Records, diagnose.GroupRecord{At: Ago(5 * time.Minute), Generation: 5, Leader: "m-0", Members: recordMembers(4)})
				g.Snapshots[0].Until = Ago(5 * time.Minute)
				g.Snapshots = append(g.Snapshots, diagnose.GroupSnapshot{At: Ago(5 * time.Minute), Until: T0, State: "Stable", Assignor: "range", Epoch: -1, Members: Members(4)})
				return Ask(g)
			}(),
		},
		{
			class, "near-nobody-there", "the group is Empty since three hours ago and lag grows", "nobody consumes; no member was lost in the window",
			diagnose.GroupWithoutMembers, diagnose.Likely, []diagnose.Class{diagnose.Quiet, diagnose.LagStableGroup},
			func() diagnose.Evidence {
				g := Orders(grows)
				g.History.Records = []diagnose.GroupRecord{{At: Ago(3 * time.Hour), Generation: 5}}
				g.Snapshots = []diagnose.GroupSnapshot{{At: Ago(time.Hour), Until: T0, State: "Empty", Epoch: -1}}
				return Ask(g)
			}(),
		},
		{
			class, "near-one-sample", "one look at a lag of 40,000", "whether it grows is not known",
			diagnose.Undecided, diagnose.Open, nil,
			Ask(Orders(LagSpec{Totals: []int64{40_000}})),
		},
	}
}

func quietCases() []synthCase {
	class := "quiet"
	return []synthCase{
		{
			class, "broker", "three brokers up for three days, 24 of 1,000 slots", "nothing is wrong",
			diagnose.Quiet, diagnose.Confirmed, nil, World(Stable(1), Stable(2), Stable(3)).Evidence(),
		},
		{
			class, "group", "lag of 12 records, three members", "nothing is wrong",
			diagnose.Quiet, diagnose.Confirmed, nil, Ask(Orders(LagSpec{Totals: Ramp(12, 12), Span: 600 * time.Second, Produce: 6000, Took: 6000})),
		},
		{
			class, "cluster", "a question that names neither a broker nor a group", "nothing is wrong",
			diagnose.Quiet, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				w := World(Stable(1), Stable(2), Stable(3))
				w.Target = nil
				return w.Evidence()
			}(),
		},
		{
			class, "gap", "four minutes without a scrape, in the middle", "the counters show that nothing happened in the gap",
			diagnose.Quiet, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.gaps = [][2]time.Time{{Ago(8 * time.Minute), Ago(4 * time.Minute)}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "instance-renamed", "the scrape target was renamed without a restart; old errors go on in the new series", "nothing happened",
			diagnose.Quiet, diagnose.Confirmed, []diagnose.Class{diagnose.RestartBurst},
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors70: {{Ago(30 * time.Hour), 300}}}
				e := World(Stable(1), Stable(2), b).Evidence()
				for sig, m := range e.Brokers[2].Signals {
					if len(m.Series) == 1 {
						m.Series = renamed(m.Series[0])
						e.Brokers[2].Signals[sig] = m
					}
				}
				return e
			}(),
		},
		{
			class, "near-blind", "Prometheus did not answer", "nothing is known",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				e := World(Stable(1), Stable(2), Stable(3)).Evidence()
				e.Metrics = diagnose.MetricsSource{Reading: diagnose.Reading{Status: diagnose.StatusTimeout, Error: "the query took longer than 3 s"}}
				for i := range e.Brokers {
					e.Brokers[i].Signals = nil
					e.Brokers[i].Identity = diagnose.Reading{}
				}
				return e
			}(),
		},
		{
			class, "near-stale", "no scrape of broker 3 for five minutes", "the broker may be down",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.gaps = [][2]time.Time{{Ago(5 * time.Minute), T0}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-no-errors-exported", "no error counter of the broker is exported: absent is not zero", "whether there are errors is not known",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.omit = []diagnose.Signal{diagnose.SignalErrorsAny, diagnose.SignalErrors70}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
		{
			class, "near-epoch-errors", "two epoch errors in ten minutes", "one above the noise",
			diagnose.Undecided, diagnose.Open, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors71: {{Ago(7 * time.Minute), 1}, {Ago(2 * time.Minute), 1}}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
	}
}

// renamed splits a series in the middle, as a target that changed its name
// does.
func renamed(s diagnose.Series) []diagnose.Series {
	half := len(s.Samples) / 2
	return []diagnose.Series{
		{Labels: map[string]string{"instance": "10.2.4.1:9404"}, Samples: s.Samples[:half]},
		{Labels: map[string]string{"instance": "kafka-3:9404"}, Samples: s.Samples[half:]},
	}
}

func undecidedCases() []synthCase {
	class := "undecided"
	return []synthCase{
		{
			class, "near-one-epoch-error", "one epoch error in ten minutes", "noise",
			diagnose.Quiet, diagnose.Confirmed, nil,
			func() diagnose.Evidence {
				b := Stable(3)
				b.Events = map[diagnose.Signal][]Event{diagnose.SignalErrors71: {{Ago(7 * time.Minute), 1}}}
				return World(Stable(1), Stable(2), b).Evidence()
			}(),
		},
	}
}
