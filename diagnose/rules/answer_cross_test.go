package rules

import (
	"flag"
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/evidencetest"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/sample"
)

// alertTopic says, from how Kafka works and without the catalogue's measures, which faults
// must lead under an alert, which may, and which of them may be green. It is model-labelled.
type alertTopic struct {
	// alerts are two expressions in different dialects, and a name that comes without one.
	alerts           [3]string
	must, may, green string
}

const (
	brokerGone  = " kafka-unreachable broker-down broker-unresponsive disk-failed "
	unserved    = brokerGone + " advertised-address partitions-offline under-min-isr broker-overloaded "
	refused     = " access-denied login-failed topic-missing limit-reached client-misconfigured "
	lostMembers = ` session-timeout client-unreachable process-gone process-replaced poll-interval poll-interval-static join-sync-race sick-leader
		rebalance-timeout coordinator-trouble group-metadata-lost removed-by-admin duplicate-static-id rebalance-storm crash-loop group-without-members no-coordinator `
	notReading = ` stuck-partition slow-batch unowned-partition open-transaction hot-partition throttled-client records-expiring offset-out-of-range
		offset-rewound lag-stable-group share-lock-short streams-not-ready `
	sessionErrors = " cache-thrash follower-churn epoch-mismatch misrouted-sessions "
	sessionCache  = " restart-burst cache-saturated dead-session-turnover cache-near-limit leaking-client sessions-disabled "
)

var alertTopics = map[string]alertTopic{
	"under-replicated": {[3]string{`kafka_cluster_partition_underreplicated > 0`, `kafka_topic_partition_in_sync_replica < 3`, "UnderReplicatedPartitions > 0"},
		brokerGone + "under-replicated under-min-isr isr-flapping", unserved + "controller-trouble follower-churn restart-burst", "restart-burst"},
	"below minimum ISR": {[3]string{`kafka_server_replicamanager_underminisrpartitioncount > 0`, `kafka_cluster_Partition_Value{name="UnderMinIsr"} > 0`, "UnderMinIsr"},
		brokerGone + "under-replicated under-min-isr", unserved + "isr-flapping controller-trouble follower-churn restart-burst", "restart-burst"},
	"churn": {[3]string{`rate(kafka_server_replicamanager_isrshrinks_total[5m]) > 0`, `kafka_server_replicafetchermanager_maxlag > 1000`, "ISRExpandRate"},
		brokerGone + "under-replicated under-min-isr isr-flapping", unserved + "controller-trouble follower-churn restart-burst unclean-election", "restart-burst"},
	"broker gone": {[3]string{`kafka_brokers < 3`, `count(up{job="kafka"}) < 3`, "BrokerCountLow"}, brokerGone, "advertised-address controller-trouble", ""},
	"offline partitions": {[3]string{`kafka_controller_kafkacontroller_offlinepartitionscount > 0`, `kafka_topic_partition_leader < 0`, "OfflinePartitions"},
		brokerGone + "partitions-offline", "controller-trouble", ""},
	"controller": {[3]string{`sum(kafka_controller_kafkacontroller_activecontrollercount) != 1`, `up{job="zookeeper"} == 0`, "AbnormalControllerState"},
		"controller-trouble kafka-unreachable", brokerGone, ""},
	"disk space": {[3]string{`kubelet_volume_stats_available_bytes < 5e9`, `node_filesystem_avail_bytes / node_filesystem_size_bytes < 0.15`, "RunningOutOfSpace"},
		"disk-full disk-failed", "kafka-unreachable", ""},
	"log directory": {[3]string{`kafka_log_logmanager_offlinelogdirectorycount > 0`, `kafka_log_LogManager_Value{name="LogDirectoryOffline"} > 0`, "OfflineLogDirectoryCount"},
		"disk-failed", brokerGone + "disk-full", ""},
	"busy": {[3]string{`kafka_network_socketserver_networkprocessoravgidlepercent < 0.3`, `kafka_network_requestmetrics_totaltimems > 900`, "High CPU"},
		"broker-overloaded broker-unresponsive isr-flapping", brokerGone + "cache-thrash cache-saturated sessions-disabled", ""},
	"memory": {[3]string{`jvm_memory_bytes_used > 9e9`, `rate(jvm_gc_collection_seconds_sum[5m]) > 0.2`, "Threads Deadlocked"}, "", "kafka-unreachable broker-unresponsive broker-overloaded", ""},
	"unclean election": {[3]string{`kafka_controller_controllerstats_uncleanleaderelections_total > 0`, `kafka_controller_ControllerStats_Count{name="UncleanLeaderElectionsPerSec"} > 0`, "UncleanLeaderElection"},
		"unclean-election", brokerGone, ""},
	"skew": {[3]string{`kafka_controller_kafkacontroller_preferredreplicaimbalancecount > 0`, `stddev(kafka_server_replicamanager_leadercount) > 9`, "BrokerSkew"},
		"broker-down", brokerGone + "under-replicated under-min-isr restart-burst broker-overloaded", ""},
	"restarts":     {[3]string{`changes(process_start_time_seconds[1h]) > 2`, `increase(kube_pod_container_status_restarts_total[5m]) > 2`, "ContainerRestarted"}, "restart-burst", brokerGone, ""},
	"counts":       {[3]string{`sum(kafka_server_replicamanager_partitioncount) > 4000`, `kafka_controller_kafkacontroller_globaltopiccount > 900`, "TooManyPartitions"}, "", "", ""},
	"versions":     {[3]string{`kafka_topic_partition_replicas == 1`, `count(count by (version) (redpanda_build_info)) > 1`, "UnsupportedVersion"}, "", "", ""},
	"certificates": {[3]string{`probe_ssl_earliest_cert_expiry - time() < 1e6`, `x509_cert_not_after - time() < 1e6`, "CertificateExpiring"}, "", "", ""},
	"dead letters": {[3]string{`delta(kafka_topic_partition_current_offset{topic="dlq"}[5m]) > 0`, `rate(kafka_server_brokertopicmetrics_messagesin_total[5m]) > 9`, "DLQGrowing"}, "", "broker-overloaded", ""},
	"silent topic": {[3]string{`changes(kafka_topic_partition_current_offset[10m]) == 0`, `rate(kafka_server_brokertopicmetrics_bytesinpersec[5m]) < 1`, "NoMessageForTooLong"},
		"topic-silent writes-rejected under-min-isr partitions-offline", unserved + refused + "connect-task-failed anomaly", ""},
	"Connect": {[3]string{`kafka_connect_worker_connector_failed_task_count > 0`, `absent(container_last_seen{container=~".+-mirrormaker2"})`, "ConnectFailedConnector"},
		"connect-task-failed", unserved + refused + "no-coordinator writes-rejected application-error", ""},
	"request errors": {[3]string{`rate(kafka_network_requestmetrics_errors_total[5m]) > 1`, `rate(kafka_server_brokertopicmetrics_failedproducerequests_total[5m]) > 0`, "RequestErrors"},
		"writes-rejected under-min-isr access-denied", unserved + refused + sessionErrors + "restart-burst no-coordinator coordinator-trouble stray-commits offset-out-of-range topic-silent anomaly", ""},
	"fetch sessions": {[3]string{`increase(kafka_oncall:fetch_session_errors:total[5m]) > 0`, `kafka_server_fetchsessioncache_numincrementalfetchsessions > 950`, "FetchSessionErrors"},
		sessionErrors + sessionCache, "kafka-unreachable", "restart-burst dead-session-turnover"},
	"group: lag": {[3]string{`kafka_consumergroup_lag > 1000`, `kafka_burrow_partition_lag > 1000`, "TooLargeConsumerGroupLag"},
		lostMembers + notReading, unserved + refused + "cache-thrash misrouted-sessions stray-commits application-error connect-task-failed anomaly", ""},
	"group: members": {[3]string{`kafka_consumergroup_members < 2`, `increase(kafka_consumer_coordinator_rebalance_total[10m]) > 3`, "GroupMemberLost"},
		lostMembers + "rolling-deploy", unserved + refused + "restart-burst misrouted-sessions stray-commits slow-batch near-eviction streams-not-ready offset-out-of-range application-error connect-task-failed", "rolling-deploy restart-burst"},
	"group: rewound": {[3]string{`delta(kafka_consumergroup_current_offset[5m]) < 0`, `delta(kafka_burrow_partition_current_offset[1m]) < 0`, "OffsetDecreased"},
		"offset-rewound group-metadata-lost", "offset-out-of-range kafka-unreachable unclean-election", ""},
}

// nameFault tells apart the grave and the mild form of a class.
func nameFault(e diagnose.Evidence, f diagnose.Finding) string {
	failed := slices.ContainsFunc(e.Basics.Disks, func(d diagnose.Disk) bool { return d.Failed })
	offline := slices.ContainsFunc(e.Basics.Absent, func(a diagnose.AbsentBroker) bool { return f.Subject == fmt.Sprint("broker ", a.ID) })
	switch {
	case f.Class == diagnose.DiskFull && (failed || offline):
		return "disk-failed"
	case f.Class == diagnose.UnderReplicated && e.Basics.Partitions.BelowMin > 0:
		return "under-min-isr"
	case f.Class == diagnose.FollowerChurn && strings.Contains(f.Headline, " restarted"):
		return "restart-echo"
	}
	return string(f.Class)
}

func fireAlert(e diagnose.Evidence, name, expression string) diagnose.Evidence {
	e.Trigger, e.Alert = &diagnose.Trigger{AlertName: name, Expression: expression, StartsAt: e.At.Add(-time.Minute)}, diagnose.Alert{}
	return e
}

var everyCase = flag.Bool("every-case", false, "with -tags long: cross the alerts with every case, not one of each fault and urgency")

func TestEveryAlertOnEveryFault(t *testing.T) {
	sample.SkipLong(t)
	led := map[diagnose.Class]bool{}
	pairs, explained, seen := 0, 0, map[string]bool{}
	smallFirst := slices.SortedStableFunc(slices.Values(evidencetest.WholeCorpus(t)), func(a, b evidencetest.CorpusCase) int { return a.Size - b.Size })
	for i, c := range smallFirst {
		c.Ev.Trigger = nil
		asked := Classify(c.Ev, diagnose.DefaultLimits()).Findings
		fault := nameFault(c.Ev, asked[0]) + string(asked[0].Urgency)
		if asked[0].Basis == diagnose.BasisLogs || seen[fault] && !*everyCase {
			continue
		}
		seen[fault] = true
		wide := c.Ev
		wide.Target.Group = "" // only an alert about groups names one
		found := Classify(wide, diagnose.DefaultLimits()).Findings
		for _, name := range slices.Sorted(maps.Keys(alertTopics)) {
			topic := alertTopics[name]
			if isSettled := led[c.Primary] || !c.Primary.Decides(); isSettled && !sample.Has(c.Name+name, 4) {
				continue
			}
			e, faults := wide, found
			if strings.HasPrefix(name, "group: ") {
				e, faults = c.Ev, asked
			}
			alert := topic.alerts[i%3]
			if e = fireAlert(e, "Alert", alert); i%3 == 2 {
				e = fireAlert(e, alert, "")
			}
			got := Classify(e, diagnose.DefaultLimits()).Findings
			if pairs++; got[0].Class.Decides() {
				explained++
				led[got[0].Class] = true
			}
			if wrong := topic.check(e, faults, got); wrong != "" {
				t.Errorf("%s on %s: %s: %s (%s)", name, c.Name, wrong, got[0].Headline, got[0].Class)
			}
		}
	}
	for _, c := range smallFirst {
		if c.Primary != "" && c.Primary.Decides() && !led[c.Primary] && c.Ev.LogText.Lines == 0 {
			t.Errorf("%s leads under no alert (%s)", c.Primary, c.Name)
		}
	}
	t.Logf("%d topics, %d pairs, %d led by a cause", len(alertTopics), pairs, explained)
}

// check compares the answer to an alert with the faults that are found without one.
func (topic alertTopic) check(e diagnose.Evidence, faults, got []diagnose.Finding) string {
	among := func(list string, f diagnose.Finding) bool {
		return slices.Contains(strings.Fields(list), nameFault(e, f))
	}
	lead := got[0]
	if nameFault(e, lead) == "restart-echo" { // a neighbour's restart counts as the broker's own
		lead.Class = diagnose.RestartBurst
	}
	sink := topic.must == "connect-task-failed" && strings.HasPrefix(lead.Subject, "group connect-")
	switch {
	case lead.Urgency == diagnose.NothingToDo && !among(topic.green, lead):
		return "falsely green"
	case lead.Class.Decides() && !among(topic.must+" "+topic.may, lead) && !sink:
		return "unrelated headline"
	case lead.Class == diagnose.Undecided && topic.may == "" && e.TargetReading.Status != diagnose.StatusEmpty:
		return "unrelated doubt"
	case strings.Contains(lead.Summary, "look normal"):
		return "called normal"
	}
	for i, f := range faults {
		at := slices.IndexFunc(got, func(g diagnose.Finding) bool { return g.Class == f.Class && g.Subject == f.Subject })
		switch {
		case at < 0 && f.Urgency == diagnose.ActNow:
			return fmt.Sprintf("%s is hidden", f.Class)
		case at > 0 && among(topic.must, f) && !f.Aside && (got[at].Unrelated || i == 0 && f.Urgency != diagnose.NothingToDo && !among(topic.must, lead)):
			return fmt.Sprintf("%s is demoted", f.Class)
		}
	}
	return ""
}
