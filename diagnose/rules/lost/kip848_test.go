package lost

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/corpus/synthetic"
)

// kip848Group is a group of the members a, b and c, which have a poll limit of 12 s and commit every second.
type kip848Group struct {
	// records follow the first one, which is 5 minutes old.
	records []diagnose.GroupRecord
	// lastCommit is that of a, or of all members if allStop is set. Commits resume 10 s before the check.
	lastCommit time.Time
	allStop    bool
	// rejected counts the heartbeats that got UNKNOWN_MEMBER_ID 21 s before the check.
	rejected int
	// session is the coordinator's setting in milliseconds, or "" if that wasn't read.
	session  string
	isStatic bool
}

func (k kip848Group) evidence() diagnose.Evidence {
	tale := synthetic.Tale{Turns: []synthetic.Turn{synthetic.Settled(synthetic.Alice)}, Stable: 3}
	tale.Events = map[diagnose.Signal][]synthetic.Event{diagnose.SignalGroupBeat25: nil}
	for range k.rejected {
		tale.Events[diagnose.SignalGroupBeat25] = append(tale.Events[diagnose.SignalGroupBeat25], synthetic.Event{At: ago(21), N: 1})
	}

	evidence := tale.Evidence()
	evidence.Watcher.Losses = nil

	group := &evidence.Groups[0]
	group.Protocol, group.Snapshots = "consumer", nil
	group.History.Baseline, group.History.Commits = true, nil
	group.History.Records = append([]diagnose.GroupRecord{epochRecord(300, 7, memberA, memberB, memberC)}, k.records...)

	for _, record := range group.History.Records {
		for i, member := range record.Members {
			if k.isStatic && strings.HasPrefix(member.ID, "a") {
				record.Members[i].InstanceID = "i-1"
			}
		}
	}

	for at := ago(240); at.Before(synthetic.T0); at = at.Add(time.Second) {
		for partition := range int32(3) {
			if hasStopped := at.After(k.lastCommit) && at.Before(ago(10)) && (partition == 0 || k.allStop); !hasStopped {
				commit := diagnose.Commit{At: at, TopicPartition: diagnose.TopicPartition{Topic: "orders", Partition: partition}, Offset: at.Unix()}
				group.History.Commits = append(group.History.Commits, commit)
			}
		}
	}

	for i := range evidence.Brokers {
		if k.session != "" {
			evidence.Brokers[i].Settings = map[string]diagnose.Setting{"group." + sessionSetting: readSetting(k.session)}
		}
	}

	return evidence
}

var memberA, memberB, memberC = epochMember("a", 7, 0), epochMember("b", 7, 1), epochMember("c", 7, 2)

func epochMember(id string, epoch, partition int32) diagnose.RecordMember {
	return diagnose.RecordMember{
		ID: id, ClientID: "orders-" + id[:1], Host: "/10.2.7.31", RebalanceTimeoutMS: 12000, Epoch: epoch,
		State: diagnose.MemberStable, StateAt: ago(300), Partitions: []diagnose.TopicPartition{{Topic: "orders", Partition: partition}},
	}
}

func epochRecord(secondsAgo float64, epoch int32, members ...diagnose.RecordMember) diagnose.GroupRecord {
	return diagnose.GroupRecord{At: ago(secondsAgo), Protocol: "consumer", Generation: epoch, Members: members}
}

// dropA is the record in which b and c go on without a.
func dropA(secondsAgo float64, epoch int32) diagnose.GroupRecord {
	return epochRecord(secondsAgo, epoch, memberB, memberC)
}

// returnA is the record in which a is back under its id.
func returnA(secondsAgo float64) diagnose.GroupRecord {
	return epochRecord(secondsAgo, 9, epochMember("a", 9, 0), memberB, memberC)
}

func readSetting(value string) diagnose.Setting {
	return diagnose.Setting{Reading: synthetic.Ok("kafka: DescribeConfigs"), Value: value}
}

// In each case, a commits last 60 s before the check.
func TestCausesInAKIP848Group(t *testing.T) {
	type (
		records = []diagnose.GroupRecord
		classes = []diagnose.Class
	)

	askA := func(secondsAgo float64) diagnose.GroupRecord {
		a := memberA
		a.State, a.StateAt, a.Revoking = diagnose.MemberUnrevoked, ago(secondsAgo), a.Partitions

		return epochRecord(secondsAgo, 8, a, memberB, memberC)
	}
	leaveForNow := func(secondsAgo float64, count int) diagnose.GroupRecord {
		record := epochRecord(secondsAgo, 7, memberA, memberB, memberC)
		for i := range count {
			record.Members[i].Epoch, record.Members[i].StateAt = diagnose.EpochLeftForNow, record.At
		}

		return record
	}

	for name, c := range map[string]struct {
		group          kip848Group
		want           diagnose.Class
		open, excluded classes
	}{
		"its session ran out, and it is back under its id": {
			group: kip848Group{records: records{dropA(54, 8), returnA(20)}, session: "6000", rejected: 1},
			want:  diagnose.SessionTimeout, excluded: classes{diagnose.ProcessGone, diagnose.RebalanceTimeout},
		},
		"librdkafka falls silent at its poll limit, and is fenced a session later": {
			group: kip848Group{records: records{dropA(42.5, 8), returnA(20)}, session: "6000", rejected: 1},
			want:  diagnose.PollInterval, excluded: classes{diagnose.ProcessGone, diagnose.RollingDeploy},
		},
		"as long, and the session timeout is unknown": {
			group: kip848Group{records: records{dropA(42.5, 8), returnA(20)}, rejected: 1},
			open:  classes{diagnose.SessionTimeout, diagnose.PollInterval},
		},
		"it kept its partition for a rebalance timeout": {
			group: kip848Group{records: records{askA(58), dropA(46, 9), returnA(20)}, session: "6000", rejected: 1},
			want:  diagnose.RebalanceTimeout,
		},
		"it was asked for its partition when its poll was already late": {
			group: kip848Group{records: records{askA(50), dropA(47.5, 9), returnA(20)}, session: "6000", rejected: 1},
			want:  diagnose.PollInterval, excluded: classes{diagnose.RebalanceTimeout},
		},
		"franz-go sends no heartbeats from its callback": {
			group: kip848Group{records: records{askA(60), dropA(54, 9), returnA(20)}, session: "6000", rejected: 1},
			want:  diagnose.SessionTimeout,
		},
		"a static member closed": {
			group: kip848Group{records: records{leaveForNow(60, 1), dropA(54, 8)}, session: "6000", isStatic: true},
			want:  diagnose.RollingDeploy, excluded: classes{diagnose.SessionTimeout, diagnose.ProcessGone},
		},
		"all static members closed at once": {
			group: kip848Group{records: records{leaveForNow(60, 3), epochRecord(54, 8)}, allStop: true, session: "6000", isStatic: true},
			want:  diagnose.RollingDeploy, excluded: classes{diagnose.RemovedByAdmin},
		},
		"a static member left at its poll limit": {
			group: kip848Group{records: records{leaveForNow(48, 1), dropA(42, 8)}, session: "6000", isStatic: true},
			want:  diagnose.PollIntervalStatic, excluded: classes{diagnose.SessionTimeout, diagnose.PollInterval},
		},
		"it closed, and is back as a new process": {
			group: kip848Group{records: records{dropA(59, 8), epochRecord(50, 9, epochMember("a-new", 9, 0), memberB, memberC)}, session: "6000"},
			want:  diagnose.RollingDeploy, excluded: classes{diagnose.SessionTimeout},
		},
		"all were fenced within two milliseconds": {
			group: kip848Group{
				records: records{dropA(54, 8), epochRecord(53.999, 9, memberC), epochRecord(53.998, 10), epochRecord(20, 12, memberA, memberB, memberC)},
				allStop: true, session: "6000", rejected: 3,
			},
			want: diagnose.SessionTimeout,
		},
	} {
		t.Run(name, func(t *testing.T) {
			c.group.lastCommit = ago(60)
			l := judgeLosses(t, c.group.evidence())[0]

			if c.want != "" && !l.Is(c.want) {
				t.Errorf("%s, because %s; want %s", l.Class(), l.Row.Because, c.want)
			}
			for _, class := range slices.Concat(c.open, c.excluded) {
				if isOpen := (Losses{l}).MayHave(class); isOpen != slices.Contains(c.open, class) {
					t.Errorf("%s is open: %t (%s)", class, isOpen, l.exclude(class))
				}
			}
			if !slices.Equal(l.Member.Partitions, memberA.Partitions) {
				t.Errorf("it held %v, want %v", l.Member.Partitions, memberA.Partitions)
			}
		})
	}
}
