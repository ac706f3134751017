package logs_test

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

const (
	coordinatorInfo = "INFO [GroupCoordinator 2]: "
	rdkafkaMain     = "DEBUG rdkafka#consumer-3 [thrd:main]: "
	dirOffline      = "WARN Stopping serving logs in dir /data/a (kafka.log.LogManager)"
)

func rebalanceLine(reason string) string {
	return coordinatorInfo + "Preparing to rebalance group mail in state PreparingRebalance with old generation 6 (reason: " + reason + ")"
}

func TestWordsInNamesDecideNothing(t *testing.T) {
	const unknown = "I don't know what it means"
	checkSpellings(t, []spelling{
		{"an internal topic", "ERROR Nobody owns __consumer_offsets any more", diagnose.Undecided, unknown, "group's"},
		{"a partition", "ERROR Gave up on login-events-4", diagnose.Undecided, unknown, ""},
		{"a path", "ERROR Gave up on /srv/tls/notes", diagnose.Undecided, unknown, ""},
		{"a quoted name", "ERROR Job 'certificates' gave up", diagnose.Undecided, unknown, ""},
		{"a known word in a topic", "ERROR Gave up on topic oomkilled-pods", diagnose.Undecided, "An unknown error", "was killed"},
		{"a known word in a group", "ERROR [Consumer clientId=a, groupId=authorization_failed.mailer] Gave up", diagnose.Undecided, "An unknown error", "ACL"},
		{"a card", "ERROR Card authorization failed for order 7", diagnose.Undecided, "guess", "ACL"},
		{"another service's permission", "ERROR User mailer is not authorized to perform: s3:PutObject", diagnose.Undecided, "guess", "ACL"},
		{"another service's conflict", "ERROR Billing answered with error code: 409", diagnose.Undecided, "", "Schema Registry"},
		{"Kafka's permission", "ERROR Not authorized to access topics: [mail]", diagnose.AccessDenied, "ACL", ""},
		{"a first join", coordinatorInfo + "[GroupId mail] Dynamic member with unknown member id joins the consumer group.", diagnose.Undecided, "", "out of its group"},
		{
			"a controller's code", "ERROR Odd fault\njava.lang.RuntimeException: Two ids for __consumer_offsets\n\tat org.apache.kafka.controller.Odd.replay(Odd.java:4)",
			diagnose.Undecided, "kafka-metadata-quorum", "kafka-consumer-groups",
		},
		{
			"a failed replay", "ERROR Encountered fatal fault: Unable to apply PartitionRecord record at offset 5 on standby controller\n" +
				"java.lang.RuntimeException: No topic for this assignment of offsets", diagnose.ControllerTrouble, "can't replay the metadata log (act-now)", "kafka-consumer-groups",
		},
	})
}

func TestEveryThemeIsWordedAsAGuess(t *testing.T) {
	for _, c := range logs.ListCauses() {
		if c.IsTheme() && (c.Class != diagnose.Undecided || c.Headline != "" || strings.Contains(c.Means, "concerns")) {
			t.Errorf("%s states a subject as a fact", c.ID)
		}
	}
}

func TestSymptomIsNoCause(t *testing.T) {
	const (
		failed  = "ERROR Error while rolling a segment of mail-2 in dir /data/a (kafka.server.LogDirFailureChannel)\n"
		connect = "WARN [Producer clientId=a] Error connecting to node b-3:9092 (id: 3 rack: null)\n"
		commit  = "ERROR WorkerSinkTask{id=mail-0} Commit of offsets threw an unexpected exception for sequence number 4\n"
		expired = coordinatorInfo + "Member m-1-0c3d in group mail has failed, removing it from the group"
		loaded  = coordinatorInfo + "Loading group metadata for mail with generation 6"
	)
	checkSpellings(t, []spelling{
		{"a directory alone", dirOffline, diagnose.BrokerError, "log directory failed (act-now) It may be", "dmesg"},
		{"a full disk", failed + "java.io.IOException: No space left on device\n" + dirOffline, diagnose.DiskFull, "A disk is full (act-now)", ""},
		{"a permission", failed + "java.nio.file.AccessDeniedException: /data/a/x\n" + dirOffline, diagnose.BrokerError, "isn't accessible", "full"},
		{"an unknown reason", failed + "java.io.IOException: Structure needs cleaning\n" + dirOffline, diagnose.BrokerError, "See line 2: IOException", ""},
		{"the client's side", "WARN Produce to mail-2 got KAFKA_STORAGE_ERROR", diagnose.BrokerError, "can't use a log directory", "dmesg"},
		{"a name", connect + "java.net.UnknownHostException: b-3", diagnose.AdvertisedAddress, "doesn't resolve", ""},
		{"no name", connect + "java.net.SocketException: Network is unreachable", diagnose.KafkaUnreachable, "(SocketException)", "resolve"},
		{"a sink's own error", commit + "java.lang.IllegalStateException: bucket is gone", diagnose.Undecided, "IllegalStateException", "out of its group"},
		{"any SIGKILL", "mailer ended with exit code 137", diagnose.LimitReached, "any SIGKILL", "probably"},
		{"a client's own guess", "ERROR b:9092/1: Disconnected: might be caused by incorrect security.protocol configuration", diagnose.KafkaUnreachable, "or it was stopping", "different protocols"},
		{"undecodable", "ERROR kafka: insufficient data to decode packet, more bytes expected", diagnose.ClientMisconfigured, "can't be decoded", ""},
		{"a probe of versions", rdkafkaMain + "Protocol parse failure for ApiVersion v3 at 3/6", diagnose.Undecided, "asks again", ""},
		{"a controller resigns", "WARN [Controller 1] tick: failed with unknown server exception OddException. Renouncing leadership", diagnose.ControllerTrouble, "lost its leadership", "client"},
		{"after the coordinator moved", stamped(0, loaded) + stamped(30, expired), diagnose.Undecided, "another coordinator", ""},
		{"long after it moved", stamped(0, loaded) + stamped(300, expired), diagnose.SessionTimeout, "probably a session timeout", "another coordinator"},
	})
}

// A class that is only the usual cause of some lines is neither likely nor a named cause.
func TestGuessedClassStaysOpen(t *testing.T) {
	bystander := stamped(0, javaInfo+"Attempt to heartbeat failed since group is rebalancing") + stamped(2, javaInfo+joinedLine)
	for log, want := range map[string]diagnose.Confidence{
		bystander: diagnose.Open,
		stamped(0, "INFO SIGTERM received") + bystander:                diagnose.Likely,
		"ERROR Topic mail not present in metadata after 60000 ms":      diagnose.Open,
		"ERROR Produce to mail failed with UNKNOWN_TOPIC_OR_PARTITION": diagnose.Likely,
	} {
		if d, _ := classify(t, log); d.Primary().Confidence != want {
			t.Errorf("%s: %s is %s, want %s", log, d.Primary().Class, d.Primary().Confidence, want)
		}
	}
	checkSpellings(t, []spelling{
		{"a bystander", bystander, diagnose.RollingDeploy, "joined, left or was evicted", "harmless"},
		{"it hasn't rejoined", javaInfo + "Request joining group due to: group is already rebalancing", diagnose.Undecided, "don't show the end", ""},
		{"Sarama's session", "[sarama] loop check partition number goroutine will exit, topics [mail]", diagnose.Undecided, "Consume()", "harmless"},
		{
			"a rejected sync", javaInfo + "SyncGroup failed: The coordinator is not aware of this member.",
			diagnose.JoinSyncRace, "probably stalled between JoinGroup and SyncGroup", "Cause unknown",
		},
	})
}

func TestStatedReasonIsGiven(t *testing.T) {
	const (
		rejoins    = javaInfo + "Request joining group due to: "
		stable     = coordinatorInfo + "Stabilized group mail generation 7"
		byMetadata = rdkafkaMain + `Group "mail": subscription updated from metadata change: rejoining group in state up`
		gone       = "a subscribed topic left the metadata"
	)
	topics := func(change string) string {
		return rdkafkaMain + `Group "mail": effective subscription list changed from ` + change + " topic(s):\n"
	}
	checkSpellings(t, []spelling{
		{"a topic less", topics("5 to 4") + byMetadata, diagnose.TopicMissing, gone, ""},
		{"a topic more", topics("4 to 5") + byMetadata, diagnose.Undecided, "metadata of the subscribed topics changed", gone},
		{"Java's topic less", rejoins + "cached metadata has changed from (version4: {in=3, out=3}) at the beginning of the rebalance to (version5: {in=3})", diagnose.TopicMissing, gone, ""},
		{"Java's partitions", rejoins + "cached metadata has changed from (version4: {in=3}) at the beginning of the rebalance to (version5: {in=6})", diagnose.Undecided, "more partitions", gone},
		{"aiokafka's topic less", "INFO Metadata for topic has changed from {'in': 3, 'out': 3} to {'in': 3}.", diagnose.TopicMissing, gone, ""},
		{"Sarama's partitions", "consumergroup/mail loop check partition number goroutine find partitions in topics [in] changed from 3 to 6", diagnose.Undecided, "partitions changed", ""},
		{"kafka-go's partitions", "Partition changes found, rebalancing group: mail.", diagnose.Undecided, "partitions changed", ""},
		{"a subscription", stamped(0, rejoins+"subscription has changed from [a] at the beginning of the rebalance to [b]", javaInfo+joinedLine), diagnose.Undecided, "subscribe()", "normal start"},
		{"a storm", fourTimes(5, rebalanceLine("Updating metadata for member m-1-0c3d during Stable; client reason: rebalance enforced by user"), stable), diagnose.RebalanceStorm, "enforceRebalance()", ""},
		{"the leader", stamped(0, rebalanceLine("leader m-1-0c3d re-joining group during Stable"), stable), diagnose.RollingDeploy, "already in the group", ""},
		{"an unknown reason", rejoins + "the moon is full", diagnose.Undecided, "reason: one that I don't know, in line 1", "don't say why"},
		{"a leave's reason", javaInfo + "Member m-1-0c3d sending LeaveGroup request to coordinator b:9092 due to the moon is full", diagnose.Undecided, "Read its reason in line 1", "don't say why"},
		{"a start", stamped(0, rejoins+"need to re-join with the given member-id: m-1-0c3d", javaInfo+joinedLine), diagnose.Quiet, "normal start", ""},
	})
}

func TestFatalStateIsNamed(t *testing.T) {
	const dead, anew = "every send fails (act-now)", "until the producer is created anew"
	checkSpellings(t, []spelling{
		{"librdkafka's sends", "ERROR Delivery to mail failed: Local: Fatal error", diagnose.WritesRejected, dead, "leader"},
		{"librdkafka's own line", "%0|1931277909.100|FATAL|m#producer-1| [thrd:main]: Fatal error: Local: Inconsistent state: odd", diagnose.WritesRejected, dead, ""},
		{"Python, with its reason", `KafkaError{FATAL,code=OUT_OF_ORDER_SEQUENCE_NUMBER,val=45,str="ProduceRequest for mail [0] failed"}`, diagnose.WritesRejected, anew, "(today)"},
		{"Java", "INFO [Producer clientId=a] Transiting to fatal error state due to com.shop.OddException: odd", diagnose.WritesRejected, dead, ""},
		{
			"Java, with its reason", "ERROR [Producer clientId=a] Aborting producer batches due to fatal error\n" +
				"org.apache.kafka.common.errors.ClusterAuthorizationException: Cluster authorization failed.", diagnose.AccessDenied, anew, "",
		},
		{"a consumer", "ERROR Poll failed: Local: Fatal error", diagnose.ApplicationError, "has stopped working (act-now)", "send"},
		{"a member", javaInfo + "Member m1 with epoch 0 transitioned to fatal state", diagnose.ApplicationError, "create a new client", ""},
		{"a fenced producer", "ERROR Send to Kafka failed: PRODUCER_FENCED", diagnose.ClientMisconfigured, "must be closed", ""},
	})
}

func TestOneFindingForAFatalErrorAndItsEchoes(t *testing.T) {
	d, _ := classify(t, "ERROR Fatal transaction error: INVALID_PRODUCER_EPOCH\nERROR Commit of the transaction got INVALID_PRODUCER_EPOCH")
	if len(d.Findings) != 1 {
		t.Errorf("%d findings, want 1", len(d.Findings))
	}
}

func TestSkippedInputIsMentioned(t *testing.T) {
	nested := func(levels int, inner string) string {
		return strings.Repeat(`{"k":`, levels) + inner + strings.Repeat("}", levels)
	}
	const tooDeep = "nested too deeply"
	for log, want := range map[string]bool{
		nested(101, "7"):                            true,
		"mail-1 | " + nested(101, `"text"`):         true,
		nested(100, "7"):                            false,
		nested(1, `"`+strings.Repeat("{", 200)+`"`): false,
	} {
		d, _ := classify(t, log)
		if got := slices.ContainsFunc(d.Primary().Missing, func(s string) bool { return strings.Contains(s, tooDeep) }); got != want {
			t.Errorf("%.40s: the depth is mentioned: %t, want %t", log, got, want)
		}
	}
	for _, levels := range []int{3, 150} {
		if d, _ := classify(t, `{"id":1,"k":`+nested(levels, `"ERROR `+loginLine+`"`)+"}"); d.Primary().Class != diagnose.LoginFailed {
			t.Errorf("an error below %d unknown keys is taken for %s", levels, d.Primary().Class)
		}
	}

	r := logs.NewReader(logs.Options{Now: testNow, From: time.Date(2031, 3, 1, 9, 0, 0, 0, time.UTC)})
	for _, input := range []string{dirOffline + "\n", "\x7fELF\x02\x00\x00\x01\n", "\x00\x00" + stamped(0, "ERROR "+loginLine)} {
		if err := r.Add(strings.NewReader(input)); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := r.Text().Gaps, (diagnose.LogGaps{Unstamped: 1, NotText: 1}); got != want {
		t.Errorf("gaps %+v, want %+v", got, want)
	}
}
