package lost

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
)

// Specs declares the facts that every finding about lost members gives its playbook. Most are about the member that the
// card describes.
func Specs() []diagnose.FactSpec {
	return slices.Concat([]diagnose.FactSpec{
		{Name: "group", Unit: diagnose.UnitText, Meaning: "the group"},
		{Name: "member", Unit: diagnose.UnitText, Meaning: "member id of the lost member (of several: the newest that is still gone, else the newest)"},
		{Name: "who", Unit: diagnose.UnitText, Meaning: "the name that people know it by: its client id, else its member id"},
		{Name: "dropped_at", Unit: diagnose.UnitTime, Meaning: "when it was evicted, at the latest"},
		{Name: "lost_members", Unit: diagnose.UnitCount, Meaning: "how many members were lost alike in the window"},
		{Name: "members", Unit: diagnose.UnitCount, Meaning: "members of the group now"},
		{Name: "baseline_members", Unit: diagnose.UnitCount, Meaning: "members before the first loss"},
	}, optionalSpecs)
}

// Optional declares a fact that a finding may lack.
func Optional(name string, unit diagnose.Unit, meaning string) diagnose.FactSpec {
	return diagnose.FactSpec{Name: name, Unit: unit, Meaning: meaning, Optional: true}
}

// PickSpecs returns some of [Specs], as optional facts.
func PickSpecs(names ...string) (picked []diagnose.FactSpec) {
	for _, spec := range Specs() {
		if slices.Contains(names, spec.Name) {
			picked = append(picked, Optional(spec.Name, spec.Unit, spec.Meaning))
		}
	}

	return picked
}

var optionalSpecs = []diagnose.FactSpec{
	Optional("client_id", diagnose.UnitText, "its client id"),
	Optional("look_alike", diagnose.UnitText, "another cause that leaves the very same traces, in words"),
	Optional("host", diagnose.UnitText, "its host as the broker saw it"),
	Optional("instance_id", diagnose.UnitText, "its group.instance.id, for a static member"),
	Optional("library", diagnose.UnitText, "its client library: java, librdkafka, franz-go, sarama, kafka-go, kafka-python, aiokafka or kafkajs"),
	Optional("framework", diagnose.UnitText, "spring or connect-worker, where its log shows that"),
	Optional("first_at", diagnose.UnitTime, "when the first member of a loop was evicted"),
	Optional("first_joined_at", diagnose.UnitTime, "when it joined, at the earliest; in a loop, when the first evicted member did"),
	Optional("delta_seconds", diagnose.UnitSeconds, "last commit to drop, at most"),
	Optional("session_timeout_seconds", diagnose.UnitSeconds, "its session timeout: session.timeout.ms from the group's own record; of a KIP-848 group consumer.session.timeout.ms of the group, else group.consumer.session.timeout.ms of the broker"),
	Optional("heartbeat_interval_seconds", diagnose.UnitSeconds, "its heartbeat interval where a setting shows it (KIP-848), else the longest to reckon with"),
	Optional("session_max_seconds", diagnose.UnitSeconds, "the longest session timeout that the broker takes, its default where the setting was not read"),
	Optional("raised_session_seconds", diagnose.UnitSeconds, "the present members' session timeout, where that has been raised since"),
	Optional("behind_commits", diagnose.UnitText, "yes where librdkafka logs that a heartbeat timed out behind a commit, unless its commits are known to be rare"),
	Optional("rebalance_timeout_seconds", diagnose.UnitSeconds, "its rebalance timeout = max.poll.interval.ms for Java and librdkafka, from the group's own record"),
	Optional("return_seconds", diagnose.UnitSeconds, "drop to its return as a member; missing while it is away"),
	Optional("longest_silence_seconds", diagnose.UnitSeconds, "the session timeout and the time until the member was back, the longest of those lost alike"),
	Optional("away_seconds", diagnose.UnitSeconds, "how long it has been away; missing once it is back"),
	Optional("stall_seconds", diagnose.UnitSeconds, "longest time between two polls in its own metrics"),
	Optional("metrics_cover_drop", diagnose.UnitText, "yes where its own metrics were scraped all through its silence, or after its return while the longest poll is remembered"),
	Optional("gc_seconds", diagnose.UnitSeconds, "garbage collection of its JVM while it was silent, without concurrent collectors"),
	Optional("throttled_percent", diagnose.UnitPercent, "share of its CPU periods that were throttled while it was silent"),
	Optional("namespace", diagnose.UnitText, "the namespace of its pod"),
	Optional("pod", diagnose.UnitText, "its pod"),
	Optional("ended", diagnose.UnitText, "what its pod shows of the end of the process, as in: container app of pod shop/orders-0 was restarted by 02:27:15 (OOMKilled)"),
	Optional("end_reason", diagnose.UnitText, "the reason that Kubernetes gives, as in OOMKilled, Error"),
	Optional("pod_gone", diagnose.UnitText, "yes if that pod has been deleted, so that Kubernetes has no log of it"),
	Optional("lost_consumers", diagnose.UnitCount, "how many consumers those were, where one rejoined and was lost again"),
	Optional("loop_seconds", diagnose.UnitSeconds, "the longest time between two evictions of a loop, while the next one is to be expected"),
	Optional("deployed_at", diagnose.UnitTime, "when the last member to go was closed normally, where that was after this loss"),
	Optional("per_record_seconds", diagnose.UnitSeconds, "its processing time a record, from its commits while the group had a backlog"),
	Optional("per_record_at_most_seconds", diagnose.UnitSeconds, "the time a record by its commits where it may have waited for records: an upper bound"),
	Optional("protocol", diagnose.UnitText, "classic, or else consumer (KIP-848) or streams, whose session is a setting of the group and not of its clients"),
	Optional("poll_limit_seconds", diagnose.UnitSeconds, "max.poll.interval.ms of the lost members, where they may have one and all have the same"),
	Optional("reason", diagnose.UnitText, "what held it up, where evidence shows that. For a session timeout: froze, gc, throttled, restart, network or crash. For a poll timeout: bad-record, release, no-work, dependency, slow-work, shared-service or backlog"),
	Optional("poll_timeout_open", diagnose.UnitText, "yes while a poll timeout is among the other causes that are left"),
	Optional("poll_timeout_logged", diagnose.UnitText, "yes where one of the lost members has logged what its library writes after a poll timeout"),
	Optional("session_timeout_logged", diagnose.UnitText, "yes where one of them has logged what its library writes after a session timeout"),
	Optional("poll_timeout_not_logged", diagnose.UnitText, "yes where the log of one of them covers its loss, would have a poll timeout's line, and has none"),
	Optional("process_log", diagnose.UnitText, "what its log shows of its process: ended (a fatal error or exit, and no start since), restarted or lived"),
	Optional("log_gap_seconds", diagnose.UnitSeconds, "how long its otherwise steady log was silent before it learnt of its loss, where its process lived"),
	Optional("logged_batch_records", diagnose.UnitCount, "max.poll.records, as the consumer last logged it"),
	Optional("logged_poll_limit_seconds", diagnose.UnitSeconds, "max.poll.interval.ms, as the consumer last logged it"),
	Optional("logged_session_seconds", diagnose.UnitSeconds, "session.timeout.ms, as the consumer last logged it"),
	Optional("process_in_log", diagnose.UnitText, "ran or froze, where the log of one of them shows what its process did while it was silent"),
	Optional("same_process", diagnose.UnitText, "yes where Kafka or metrics show that a lost member's process outlived its eviction, no where they show that one ended"),
	Optional("late_work_ended", diagnose.UnitText, "yes where one of the lost members has logged its rejected commit, or the error of its late poll, after its last poll timeout"),
	Optional("dependency_errors", diagnose.UnitCount, "the failed calls to a database or service in its log, where those went on during its late poll"),
	Optional("possible_libraries", diagnose.UnitText, "the client libraries that the format of the subscription or the log's words leave, with spaces between them"),
}

// BatchSpecs declares the further facts of a poll timeout.
func BatchSpecs() []diagnose.FactSpec {
	return append([]diagnose.FactSpec{
		Optional("batches", diagnose.UnitText, "full where it was behind when it stopped, small where it had kept up until then, finishing where restarted consumers work off the backlog"),
		Optional("slowest_batch_seconds", diagnose.UnitSeconds, "the longest time from an evicted member's last poll to its return; while none is back from a full batch, a quarter more than the limit"),
		Optional("backlog_records", diagnose.UnitCount, "about how many records were unread when it stopped, the fewest of its evictions, where batches is full"),
		Optional("longest_poll_seconds", diagnose.UnitSeconds, "the longest time between two polls that both happened, by its own metrics or its log, where that exceeds the limit"),
		Optional("raised_poll_limit_seconds", diagnose.UnitSeconds, "max.poll.interval.ms of the present members, where that has been raised since the eviction"),
		Optional("worked_before", diagnose.UnitText, "yes where it had committed new records before its late poll"),
		Optional("stopped_together", diagnose.UnitText, "yes where several consumers stopped committing within a minute, and none has committed since"),
		Optional("polled_at", diagnose.UnitTime, "about when it last polled"),
		Optional("released_at", diagnose.UnitTime, "when the deploy was that the group hasn't committed since, where the reason is release"),
		Optional("next_owner", diagnose.UnitText, "the name of a member that holds its records now, and doesn't commit them either"),
		Optional("next_owner_host", diagnose.UnitText, "the host of that member"),
		SyncDueSpec,
	}, OptionalCrashSiteSpecs()...)
}

// SyncDueSpec declares a fact of a join that wasn't finished.
var SyncDueSpec = Optional("sync_due_at", diagnose.UnitTime, "when the next member would be dropped, while one that has joined since is not known to have sent its SyncGroup")

// CrashSiteSpecs declares the facts of [CrashSite.ListFacts].
func CrashSiteSpecs() []diagnose.FactSpec {
	return append([]diagnose.FactSpec{
		{Name: "partition", Unit: diagnose.UnitText, Meaning: "the partition whose consumers were lost most often, as topic-number"},
		{Name: "topic", Unit: diagnose.UnitText, Meaning: "its topic"},
		{Name: "number", Unit: diagnose.UnitCount, Meaning: "its number"},
		{Name: "offset", Unit: diagnose.UnitCount, Meaning: "the offset where it stands"},
		{Name: "client", Unit: diagnose.UnitText, Meaning: "the client id of the last one that was lost on that partition"},
		{Name: "last", Unit: diagnose.UnitTime, Meaning: "when that was lost"},
		Optional("record_logged", diagnose.UnitText, "yes where a log shows that a consumer fails on a record"),
	}, facts.FailingRecordSpecs()...)
}

// OptionalCrashSiteSpecs declares them for a class that only sometimes has such a partition.
func OptionalCrashSiteSpecs() []diagnose.FactSpec {
	specs := CrashSiteSpecs()
	for i := range specs {
		specs[i].Optional = true
	}

	return specs
}

// UndecidedSpecs declares the facts of a loss without a cause.
func UndecidedSpecs() []diagnose.FactSpec {
	return append(PickSpecs(
		"protocol", "member", "who", "client_id", "host", "instance_id", "framework", "dropped_at", "namespace", "pod", "library",
		"possible_libraries", "poll_timeout_open", "session_timeout_seconds", "session_max_seconds", "poll_limit_seconds",
		"longest_silence_seconds", "same_process", "poll_timeout_logged", "poll_timeout_not_logged", "session_timeout_logged",
		"process_in_log", "late_work_ended", "process_log", "log_gap_seconds", "dependency_errors", "logged_batch_records",
		"logged_poll_limit_seconds", "logged_session_seconds"),
		Optional("came_back", diagnose.UnitText, "yes or no: whether the lost member has rejoined"),
		Optional("keeps_returning", diagnose.UnitText, "yes where it had been lost before, and was back again within its max.poll.interval.ms"),
	)
}
