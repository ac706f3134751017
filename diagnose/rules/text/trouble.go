package text

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// Where no class explains a log, its loudest error usually does.

// trouble is what lines of a kind usually mean.
type trouble struct {
	kind    diagnose.LogKind
	means   string
	decides string
	rest    []diagnose.Alternative
}

// troubles are in the order in which one explains another.
var troubles = []trouble{
	{
		diagnose.LogDiskTrouble, "A broker's disk is full or broken. It stops serving the partitions on it.", "the free space of the broker's log directories",
		[]diagnose.Alternative{{Class: diagnose.DiskFull, Because: "a log directory without space fails like this"}},
	},
	{diagnose.LogNoFiles, "The process has no file handles left, so it can't open files or connections. Raise its limit (ulimit -n).", "the limit of open files of that process, and how many it has open", nil},
	{
		diagnose.LogTLSFailed, "TLS failed. Usually a certificate has expired, or the other side doesn't trust it.",
		"the date and issuer of the certificate that the broker serves; a renewed one is used once the keystore is reloaded", nil,
	},
	{
		diagnose.LogNotLoggedIn, "The login failed: a wrong password, an expired token, or a wrong security.protocol.",
		"whether the same credentials work with kafka-topics on that host", nil,
	},
	{diagnose.LogNotAllowed, "The client lacks an ACL, or logs in as another user. Grant only the refused name: a wildcard ACL can lock others out.", "the ACLs of its user for this group and topic", nil},
	{
		diagnose.LogOldProtocol, "The new group protocol isn't switched on in this cluster. With group.protocol=classic the consumer works as before.",
		"whether kafka-features describe shows group.version=1", nil,
	},
	{
		diagnose.LogLetterLost, "Kafka gave up records of a share group, and couldn't put them on the group's dead-letter topic. They are gone for that group.",
		"whether that topic exists, with errors.deadletterqueue.group.enable=true", nil,
	},
	{
		diagnose.LogNoAssignor, "The consumer asks for an assignor that the brokers don't have, and stops. Set its group.remote.assignor to uniform or range.",
		"group.remote.assignor of the client, and group.consumer.assignors of the brokers", nil,
	},
	{
		diagnose.LogTimeoutRefused, "The client asks for a timeout that the brokers don't allow. Use a shorter one in the client, or raise the brokers' limit.",
		"the timeout in the client, and the broker setting that the line names", nil,
	},
	{diagnose.LogGroupFull, "The group has as many members as group.max.size allows, and no more can join.", "group.max.size, and how many consumers should run", nil},
	{
		diagnose.LogBadRecord, "One record can't be deserialized. Most consumers stop at it each time, and move on only when it is skipped or handled.", "the record at that offset", nil,
	},
	{
		diagnose.LogBigRecord, "One record is larger than the consumer's fetch size, and it can't get past it. Raise max.partition.fetch.bytes above that record's size.",
		"the size of the record at that offset", nil,
	},
	{
		diagnose.LogOffsetGone, "The records at the consumer's position are deleted already: it was further behind than the topic's retention. It goes on where auto.offset.reset says.",
		"the topic's retention, and how long the consumer stood still", nil,
	},
	{diagnose.LogProducerFenced, "A newer producer uses the same transactional id, and the older one has to stop. After a restart or rebalance that is normal.", "whether two processes use that transactional id", nil},
	{diagnose.LogNoTopic, "That topic doesn't exist on this cluster, or the client has no right to see it.", "the topic's name, and kafka-topics --list with the client's user", nil},
	{
		diagnose.LogFewReplicas, "Too few copies of a partition are in sync, so it takes no writes (min.insync.replicas).",
		"which brokers are down, and whether the topic has more copies than min.insync.replicas asks for",
		[]diagnose.Alternative{{Class: diagnose.UnderReplicated, Because: "copies that fall behind leave too few in sync"}},
	},
	{
		diagnose.LogNoLeader, "Some partitions have no leader. If that lasts, their only copy is on a broker that is down.", "the leaders in kafka-topics --describe --unavailable-partitions",
		[]diagnose.Alternative{{Class: diagnose.PartitionsOffline, Because: "a partition without a live copy has no leader"}},
	},
	{
		diagnose.LogWrongAddress, "A broker tells its clients the address localhost, which only works on its own host. Set advertised.listeners to an address that clients reach.",
		"advertised.listeners of that broker", nil,
	},
	{
		diagnose.LogNoConnection, "Usually that broker is down. Or its address can't be reached from this host.", "whether the broker is up, and whether this host reaches the address in the line",
		[]diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "nothing answers at a stopped broker's address"}, {Class: diagnose.KafkaUnreachable, Because: "a firewall or a wrong address looks alike from here"}},
	},
	{
		diagnose.LogNoCoordinator, "The group has no working coordinator. After a broker's restart that takes seconds; if it lasts, __consumer_offsets is in trouble.",
		"whether all partitions of __consumer_offsets have a leader",
		[]diagnose.Alternative{{Class: diagnose.CoordinatorTrouble, Because: "a coordinator that doesn't come up is refused like this"}},
	},
	{
		diagnose.LogNoAnswer, "The broker took the request and didn't answer in time: it is overloaded, or the network loses packets.", "the broker's request times, and its log at that time",
		[]diagnose.Alternative{{Class: diagnose.CoordinatorTrouble, Because: "an overloaded coordinator answers late"}},
	},
	{
		diagnose.LogReadTimeout, "The client stopped waiting for an answer. A join is answered only when the rebalance ends, so Sarama's Net.ReadTimeout has to be longer than that.",
		"Net.ReadTimeout and Consumer.Group.Rebalance.Timeout of the client", nil,
	},
	{
		diagnose.LogFlushTimeout, "More records wait in the connector's producer than reach the brokers within offset.flush.timeout.ms. They are sent again, so some may be there twice.",
		"the producer's rate, and offset.flush.timeout.ms of the worker", nil,
	},
	{diagnose.LogStateLocked, "Two processes of that application use one state directory on this host. The second one can't start; give each a state.dir of its own.", "which processes have that state.dir", nil},
	{diagnose.LogEnded, "That error ended a consumer, or kept it from starting. Most don't start again by themselves, and their records wait.", "the whole error below that line, and whether the consumer runs again", nil},
	{
		diagnose.LogRecordFailed, "The application's own code throws this error at a record. Spring tries it again, by default nine times, and then skips the record.",
		"the last error below that line, and the record at that offset", nil,
	},
	{
		diagnose.LogStateRebuilt, "Kafka Streams found its local state unusable. It reads it again from Kafka, and processes nothing of that part until then.",
		"how far the restore is, and whether the process was killed before", nil,
	},
	{
		diagnose.LogNoOffset, "The group has no committed offset there. It is new, or it stood empty for longer than the retention of offsets (offsets.retention.minutes).",
		"when the group last had members, and its auto.offset.reset", nil,
	},
	{diagnose.LogOtherError, "That is the loudest error in this log. What it means for Kafka isn't known here.", "what the application does when it writes this line", nil},
}

// loud are lines that say the same.
type loud struct {
	trouble
	count       int
	first, last time.Time
	at          []int
}

// Outage says that the brokers refused connections before anybody lost a member. A client
// that reaches no broker loses its membership as well, and that is no cause.
func (s *Log) Outage() bool {
	c := s.brokers()
	refused := c.Where(func(f diagnose.LogFinding) bool { return f.By != "" })
	from, _ := refused.span(diagnose.LogNoConnection)
	lost, _ := c.span(LossKinds...)
	return refused.count(diagnose.LogNoConnection) >= 2 && !from.IsZero() && !lost.IsZero() && from.Before(lost) &&
		!c.Has(diagnose.LogFenced, diagnose.LogAdminRemoved, diagnose.LogGroupNotStored, diagnose.LogOffsetsDeleted, diagnose.LogProcessStop)
}

// Ended says that an error ended a consumer of the scope. It closes on its way out, as in a
// deploy, and that is no cause.
func (c Scope) Ended() bool {
	closing := []diagnose.LogKind{diagnose.LogMemberClosed, diagnose.LogMemberLeft, diagnose.LogLeaveSent}
	return c.Has(diagnose.LogEnded) && !c.Where(func(f diagnose.LogFinding) bool { return !slices.Contains(closing, f.Kind) }).Has(LossKinds...)
}

// again says that a client reached a broker after a moment.
func (s *Log) again(since time.Time) bool {
	_, last := s.brokers().span(diagnose.LogCoordinatorFound, diagnose.LogJoined, diagnose.LogSynced, diagnose.LogNotCoordinator, diagnose.LogFetchUnknown)
	return !since.IsZero() && last.After(since)
}

// Trouble is the loudest error of a log that nothing else explains. Errors that are known
// come before others, and causes before what follows from them.
func (s *Log) Trouble() []diagnose.Finding {
	said := map[string]*loud{}
	var all []*loud
	for i, f := range s.All {
		k := slices.IndexFunc(troubles, func(t trouble) bool { return t.kind == f.Kind })
		if k < 0 || s.E.Target.Group != "" && s.Of[i] != "" && s.Of[i] != s.E.Target.Group {
			continue
		}
		id := string(f.Kind) + strings.Map(func(r rune) rune {
			if r >= '0' && r <= '9' {
				return -1
			}
			return r
		}, f.Detail)
		l := said[id]
		if l == nil {
			l = &loud{trouble: troubles[k], first: f.First, last: f.Last}
			said[id], all = l, append(all, l)
		}
		l.count, l.at = l.count+f.Count, append(l.at, i)
		if !f.First.IsZero() && (l.first.IsZero() || f.First.Before(l.first)) {
			l.first = f.First
		}
		if f.Last.After(l.last) {
			l.last = f.Last
		}
	}
	if len(all) == 0 {
		return nil
	}
	rank := func(l *loud) int {
		return slices.IndexFunc(troubles, func(t trouble) bool { return t.kind == l.kind })
	}
	slices.SortStableFunc(all, func(a, b *loud) int {
		return cmp.Or(cmp.Compare(a.weak(), b.weak()), cmp.Compare(b.count/10, a.count/10), cmp.Compare(rank(a), rank(b)), cmp.Compare(b.count, a.count))
	})
	return []diagnose.Finding{s.loudest(all)}
}

// weak is above 0 for lines that may mean nothing.
func (l *loud) weak() int {
	return slices.Index([]diagnose.LogKind{diagnose.LogOtherError, diagnose.LogNoOffset}, l.kind) + 1
}

// maxLoud bounds the further errors that are named.
const maxLoud = 3

func (s *Log) loudest(all []*loud) diagnose.Finding {
	l := all[0]
	summary := l.means
	if l.kind == diagnose.LogNoConnection && s.again(l.last) {
		summary = "It was reached again afterwards, so that broker was restarted, or the network to it failed for a while."
	}
	var at []int
	for i, x := range all[:min(len(all), maxLoud)] {
		at = append(at, x.at[0])
		if i > 0 && x.kind != l.kind {
			summary += " Also " + s.times(x) + "."
		}
	}
	return diagnose.NewFinding(diagnose.Undecided, diagnose.Outcome{
		Answer: diagnose.Unknown, Subject: "log", Headline: s.times(l), Summary: summary, Decides: l.decides, Alternatives: l.rest, Missing: []string{OnlyText},
		Citations: Scope{S: s}.cite(at),
	}, nil)
}

// times says how often a line came, and since when.
func (s *Log) times(l *loud) string {
	words := s.All[l.at[0]].Detail
	if l.count > 1 {
		words = say.Count(l.count) + " × " + words
	}
	if !l.first.IsZero() {
		form := "15:04"
		if s.E.LogText.To.Sub(s.E.LogText.From) > 24*time.Hour {
			form = "2006-01-02 15:04"
		}
		words += ", since " + l.first.Format(form)
	}
	return words
}
