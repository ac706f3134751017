package text

import (
	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// trouble is what error lines of a kind usually mean.
type trouble struct {
	kind    diagnose.LogKind
	class   diagnose.Class
	urgency diagnose.Urgency
	// transient errors also come with every restart or rebalance, and clients retry them.
	transient bool
	means     string
	decides   string
	rest      []diagnose.Alternative
}

// troubles are in the order in which one explains another. The last two name no cause.
var troubles = []trouble{
	{
		kind: diagnose.LogDiskTrouble, class: diagnose.DiskFull, urgency: diagnose.ActNow,
		means:   "A broker's disk is full or broken. It stops serving the partitions on it.",
		decides: "the free space of the broker's log directories",
	},
	{
		kind: diagnose.LogNoFiles, class: diagnose.LimitReached, urgency: diagnose.ActNow,
		means:   "The process has no file descriptors left, so it can't open files or connections.",
		decides: "the limit of open files of that process, and how many it has open",
	},
	{
		kind: diagnose.LogTLSFailed, class: diagnose.LoginFailed, urgency: diagnose.ActNow,
		means:   "TLS failed. Usually a certificate has expired, or the other side doesn't trust it.",
		decides: "the date and issuer of the certificate that the broker serves; a renewed one is used once the keystore is reloaded",
	},
	{
		kind: diagnose.LogNotLoggedIn, class: diagnose.LoginFailed, urgency: diagnose.ActNow,
		means:   "The login failed: a wrong password, an expired token, or a wrong security.protocol.",
		decides: "whether the same credentials work with kafka-topics on that host",
	},
	{
		kind: diagnose.LogNotAllowed, class: diagnose.AccessDenied, urgency: diagnose.ActNow,
		means:   "The client lacks an ACL, or logs in as another user.",
		decides: "the ACLs of its user for this group and topic",
	},
	{
		kind: diagnose.LogOldProtocol, class: diagnose.ClientMisconfigured, urgency: diagnose.ActNow,
		means:   "The consumer group protocol (KIP-848) isn't enabled on this cluster, so the consumer can't join.",
		decides: "whether kafka-features describe shows group.version=1",
	},
	{
		kind: diagnose.LogLetterLost, class: diagnose.TopicMissing, urgency: diagnose.ActNow,
		means:   "Records of a share group were archived, and couldn't be written to its dead-letter topic. They are gone for that group.",
		decides: "whether that topic exists, with errors.deadletterqueue.group.enable=true",
	},
	{
		kind: diagnose.LogNoAssignor, class: diagnose.ClientMisconfigured, urgency: diagnose.ActNow,
		means:   "The consumer asks for a group.remote.assignor that the brokers don't have, and stops.",
		decides: "group.remote.assignor of the client, and group.consumer.assignors of the brokers",
	},
	{
		kind: diagnose.LogTimeoutRefused, class: diagnose.LimitReached, urgency: diagnose.ActNow,
		means:   "The client asks for a timeout that the brokers don't allow. Use a shorter one in the client, or raise the brokers' limit.",
		decides: "the timeout in the client, and the broker setting that the line names",
	},
	{
		kind: diagnose.LogGroupFull, class: diagnose.LimitReached, urgency: diagnose.Today,
		means:   "The group has as many members as group.max.size allows, and no more can join.",
		decides: "group.max.size, and how many consumers should run",
	},
	{
		kind: diagnose.LogBadRecord, class: diagnose.ApplicationError, urgency: diagnose.ActNow,
		means:   "One record can't be deserialized (a poison pill). Most consumers stop at it each time, and move on only when it is skipped or handled.",
		decides: "the record at that offset",
	},
	{
		kind: diagnose.LogBigRecord, class: diagnose.LimitReached, urgency: diagnose.ActNow,
		means:   "One record is larger than the consumer's fetch size, and it can't get past it.",
		decides: "the size of the record at that offset",
	},
	{
		kind: diagnose.LogOffsetGone, class: diagnose.RecordsExpiring, urgency: diagnose.Today,
		means:   "The consumer's offset is out of range: usually retention has deleted records that it hadn't read. It goes on where auto.offset.reset says.",
		decides: "the topic's retention, and how long the consumer was stopped",
		rest:    []diagnose.Alternative{{Class: diagnose.OffsetOutOfRange, Because: "a topic that was created again gives the same error"}},
	},
	{
		kind: diagnose.LogProducerFenced, class: diagnose.ClientMisconfigured, urgency: diagnose.CanWait, transient: true,
		means:   "A newer producer with the same transactional.id has fenced this one. After a restart or rebalance that is normal.",
		decides: "whether two processes use that transactional id",
	},
	{
		kind: diagnose.LogNoTopic, class: diagnose.TopicMissing, urgency: diagnose.Today, transient: true,
		means:   "That topic doesn't exist on this cluster, or an ACL hides it from the client.",
		decides: "the topic's name, and kafka-topics --list with the client's user",
	},
	{
		kind: diagnose.LogFewReplicas, class: diagnose.UnderReplicated, urgency: diagnose.ActNow, transient: true,
		means:   "Too few replicas of a partition are in sync, so it takes no writes (min.insync.replicas).",
		decides: "which brokers are down, and whether the topic has more replicas than min.insync.replicas asks for",
	},
	{
		kind: diagnose.LogNoLeader, class: diagnose.PartitionsOffline, urgency: diagnose.ActNow, transient: true,
		means:   "Some partitions have no leader. If that lasts, their only replica is on a broker that is down.",
		decides: "the leaders in kafka-topics --describe --unavailable-partitions",
	},
	{
		kind: diagnose.LogWrongAddress, class: diagnose.AdvertisedAddress, urgency: diagnose.ActNow, transient: true,
		means:   "A broker advertises localhost, which only works on its own host.",
		decides: "advertised.listeners of that broker",
		rest:    []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "if the client runs on the same host, the address is right"}},
	},
	{
		kind: diagnose.LogNoConnection, class: diagnose.KafkaUnreachable, urgency: diagnose.ActNow, transient: true,
		means:   "Usually that broker is down. Or its address can't be reached from this host.",
		decides: "whether the broker is up, and whether this host reaches the address in the line",
		rest:    []diagnose.Alternative{{Class: diagnose.BrokerDown, Because: "nothing answers at a stopped broker's address"}},
	},
	{
		kind: diagnose.LogNoCoordinator, class: diagnose.NoCoordinator, urgency: diagnose.ActNow, transient: true,
		means:   "The group has no working coordinator. After a broker's restart that takes seconds; if it lasts, __consumer_offsets is in trouble.",
		decides: "whether all partitions of __consumer_offsets have a leader",
	},
	{
		kind: diagnose.LogNoAnswer, class: diagnose.BrokerUnresponsive, urgency: diagnose.Today, transient: true,
		means:   "The broker took the request and didn't answer in time: it is overloaded, or the network loses packets.",
		decides: "the broker's request times, and its log at that time",
		rest:    []diagnose.Alternative{{Class: diagnose.ClientUnreachable, Because: "a network that loses packets looks the same to the client"}},
	},
	{
		kind: diagnose.LogReadTimeout, class: diagnose.LimitReached, urgency: diagnose.Today, transient: true,
		means:   "The client stopped waiting for an answer. A join is answered only when the rebalance ends, so Sarama's Net.ReadTimeout has to be longer than that.",
		decides: "Net.ReadTimeout and Consumer.Group.Rebalance.Timeout of the client",
	},
	{
		kind: diagnose.LogFlushTimeout, class: diagnose.LimitReached, urgency: diagnose.Today, transient: true,
		means:   "The connector's producer can't flush its records within offset.flush.timeout.ms. They are sent again, so some may be duplicated.",
		decides: "the producer's rate, and offset.flush.timeout.ms of the worker",
	},
	{
		kind: diagnose.LogStateLocked, class: diagnose.ClientMisconfigured, urgency: diagnose.Today,
		means:   "Two processes of that application use one state directory on this host. The second one can't start.",
		decides: "which processes have that state.dir",
	},
	{
		kind: diagnose.LogEnded, class: diagnose.ApplicationError, urgency: diagnose.ActNow,
		means:   "That error stopped a consumer, or kept it from starting. Most don't restart by themselves, so lag grows.",
		decides: "the whole error below that line, and whether the consumer runs again",
	},
	{
		kind: diagnose.LogRecordFailed, class: diagnose.ApplicationError, urgency: diagnose.Today,
		means:   "The application's own code throws this error at a record. Spring tries it again, by default nine times, and then skips the record.",
		decides: "the last error below that line, and the record at that offset",
	},
	{
		kind: diagnose.LogStateRebuilt, class: diagnose.ApplicationError, urgency: diagnose.CanWait, transient: true,
		means:   "Kafka Streams found its local state unusable. The task is paused until it is restored from the changelog.",
		decides: "how far the restore is, and whether the process was killed before",
	},
	{
		kind: diagnose.LogNoOffset, class: diagnose.Undecided, urgency: diagnose.UrgencyUnknown,
		means:   "The group has no committed offset there. It is new, or it was empty for longer than offsets.retention.minutes.",
		decides: "when the group last had members, and its auto.offset.reset",
	},
	{
		kind: diagnose.LogOtherError, class: diagnose.Undecided, urgency: diagnose.UrgencyUnknown,
		means:   "That is the most frequent error in this log. I don't know what it means for Kafka.",
		decides: "what the application does when it writes this line",
	},
}
