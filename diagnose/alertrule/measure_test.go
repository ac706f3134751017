package alertrule

import "testing"

func TestExpressions(t *testing.T) {
	for want, expressions := range map[Measure][]string{
		BrokerUp: {`up{job="kafka"} == 0`, `absent(kafka_server_replicamanager_leadercount)`, `kafka_server_KafkaServer_Value{name="BrokerState"} != 3`,
			`up{job!="connect",pod=~".+-kafka-[0-9]{1,3}"} == 0`, `max by (cluster) (kafka_oncall_kafka_reachable) == 0`,
			`max by (cluster, broker) (kafka_oncall_broker_trouble{sign="unresponsive"})`,
			`kube_pod_status_phase{phase="Pending"} > 0`, `node_systemd_unit_state{name="kafka.service",state="active"} == 0`},
		BrokerUp | Memory: {`kube_pod_container_status_last_terminated_reason{reason="OOMKilled"} == 1`},
		OfGroup:           {`kafka_consumer_coordinator_commit_rate == 0`, `kafka_consumer_coordinator_assigned_partitions == 0`},
		BrokerCount:       {`kafka_brokers < 3`, `count by (env) (kafka_server_replicamanager_partitioncount) < 3`, `kafka_controller_kafkacontroller_fencedbrokercount > 0`},
		Restarts:          {`changes(process_start_time_seconds[1h]) > 2`, `increase(kube_pod_container_status_restarts_total[1h]) > 0`, `kafka_oncall_broker_trouble{sign="restarts"}`},
		Controller: {`sum(kafka_controller_kafkacontroller_activecontrollercount) != 1`, `up{job="zookeeper"} == 0`, `kafka_oncall_controllers_late > 0`,
			`absent(kafka_controller_kafkacontroller_activecontrollercount == 1)`, `sum(kafka_controller_active_count) != 1`},
		OfflinePartitions: {`kafka_controller_KafkaController_Value{name="OfflinePartitionsCount"} > 0`, `kafka_topic_partition_leader == -1`, `redpanda_cluster_unavailable_partitions > 0`,
			`kafka_oncall_broker_trouble{sign="offline-partitions"}`},
		UnderReplicated: {`kafka_server_replicamanager_total_underreplicatedpartitions_value > 0`, `kafka_cluster_partition_atminisr > 0`,
			`kafka_topic_partition_replicas - kafka_topic_partition_in_sync_replica > 0`, `kafka_oncall_partitions_under_replicated > 0 unless on (cluster) kafka_oncall_broker_up == 0`},
		ISRChurn:        {`rate(kafka_server_replicamanager_isrshrinks_total[5m]) > 0`, `kafka_server_ReplicaFetcherManager_Value{name='MaxLag'} > 50`, `kafka_server_fetcherlagmetrics_consumerlag > 9`},
		UncleanElection: {`kafka_controller_controllerstats_uncleanleaderelectionspersec != 0`},
		DiskSpace:       {`kubelet_volume_stats_available_bytes * 100 / kubelet_volume_stats_capacity_bytes < 15`, `predict_linear(node_filesystem_avail_bytes[1h], 4 * 3600) < 0`},
		LogDir:          {`kafka_log_logmanager_offlinelogdirectorycount > 0`, `kafka_oncall_disk_failed == 1`},
		Load: {`kafka_server_kafkarequesthandlerpool_requesthandleravgidle_percent < 0.3`, `kafka_network_requestmetrics_totaltimems{request="Heartbeat"} > 500`,
			`rate(node_disk_io_time_seconds_total[5m]) > 0.9`, `rate(process_cpu_seconds_total[5m]) > 3`},
		Memory:        {`jvm_memory_used_bytes / jvm_memory_max_bytes > 0.9`, `rate(jvm_gc_collection_seconds_sum[5m]) > 0.1`, `jvm_threads_deadlocked > 0`},
		Balance:       {`kafka_controller_kafkacontroller_preferredreplicaimbalancecount > 0`, `kafka_topic_partition_leader_is_preferred == 0`},
		Inventory:     {`kafka_controller_kafkacontroller_globalpartitioncount > 4000`, `count(count by (version) (redpanda_build_info)) != 1`, `kafka_topic_partition_replicas == 1`},
		Certificate:   {`probe_ssl_earliest_cert_expiry - time() < 86400`},
		Traffic:       {`increase(kafka_topic_partition_current_offset{topic="lag-dlq"}[5m]) > 0`},
		Silence:       {`changes(kafka_topic_partition_current_offset[10m]) == 0`, `sum(rate(kafka_server_brokertopicmetrics_messagesin_total{topic="disk"}[5m])) by (topic) < 0.5`},
		RequestErrors: {`rate(kafka_server_brokertopicmetrics_failedproducerequests_total[5m]) > 0`, `rate(kafka_network_requestmetrics_errors_total{error!="NONE"}[5m]) > 1`},
		FetchSessions: {`increase(kafka_network_requestmetrics_errors_total{error="FETCH_SESSION_ID_NOT_FOUND"}[5m]) > 0`, `kafka_oncall:fetch_sessions:count >= 950`,
			`max_over_time(kafka_oncall_fetch_session_demand[5m]) >= 0.8 * (kafka_oncall_fetch_session_slots > 0)`},
		Lag: {`sum(kafka_consumergroup_lag{consumergroup=~"connect-.*"}) > 1000`, `redpanda_kafka_max_offset - on (topic) group_right redpanda_kafka_consumer_group_committed_offset > 9`,
			`kafka_oncall_group_unwell{sign="behind"}`, `kafka_oncall_group_still_seconds > 300`, `{__name__=~"kminion_kafka_consumer_group_topic_lag"} > 1`, `sum(kafka_burrow_partition_lag{gro`},
		Membership: {`kafka_consumergroup_members == 0`, `increase(kafka_oncall:unknown_member_errors:total[10m]) > 0`, `kafka_consumer_time_between_poll_max > 1e5`,
			`kafka_consumer_coordinator_last_heartbeat_seconds_ago > 15`, `kminion_kafka_consumer_group_info{state="PreparingRebalance"}`},
		Rewind:        {`delta(kafka_burrow_partition_current_offset[1m]) < 0`},
		Connect:       {`kafka_connect_worker_connector_failed_task_count > 0`, `absent(container_last_seen{container=~".+-mirrormaker2"})`},
		Connect | Lag: {`kafka_connect_mirror_record_age_ms_avg > 10000`},
		Unknown:       {``, `sum by (disk) (feature_flags) > 1`, `kafka_server_socket_server_metrics_connection_count > 9000`, `}{"`},
	} {
		for _, e := range expressions {
			if got := MeasureAlert(e, nil, ""); got != want {
				t.Errorf("%s is about %v, want %v", e, got, want)
			}
		}
	}
}

func TestSeriesThenLabelsThenName(t *testing.T) {
	type labels = map[string]string
	for _, c := range []struct {
		expression string
		labels     labels
		name       string
		want       Measure
	}{
		{"kafka_consumergroup_lag > 1", labels{"mountpoint": "/"}, "BrokerDown", Lag},
		{"site:ratio > 1", labels{"mountpoint": "/"}, "BrokerDown", DiskSpace},
		{"site:ratio > 1", nil, "BrokerDown", BrokerUp},
		{"up == 0", labels{"job": "kafka-connect"}, "TargetDown", Connect},
		{"kafka_network_requestmetrics_errors_total > 0", labels{"error": "UNKNOWN_MEMBER_ID"}, "", Membership},
		{"", labels{"consumergroup": "orders"}, "OrdersLate", OfGroup},
		{"", labels{"consumergroup": "orders"}, "KafkaGroupMemberLost", Membership},
		{"count(kafka_server_replicamanager_partitioncount) != 3", nil, "", BrokerCount},
		{`sum by (topic) (kafka_log_Log_Value{name="Size"}) > 1e12`, nil, "", Inventory | DiskSpace},
		{"rate(node_disk_write_time_seconds_total[5m]) > 1", nil, "", Load},
		{"rate(node_disk_read_time_seconds_total[5m]) > 1", nil, "", Load},
		{"rate(node_disk_flush_requests_time_seconds_total[5m]) > 1", nil, "", Load},
		{"", nil, "KafkaDiskSlow", Load},
		{"kafka_network_requestmetrics_totaltimems > 500", labels{"job": "connect/metrics"}, "", Load},
		{`up{job="debezium-kafka"} == 0`, nil, "", BrokerUp},
		{`up{job="debezium-kafka-connect"} == 0`, nil, "", Connect},
		{"node_timex_offset_seconds > 1", nil, "", Clock},
		{"", nil, "HostClockSkew", Clock},
		{"", nil, "KafkaISRExpandRate", ISRChurn},
		{"", nil, "Kafka disk filling up > 80%", DiskSpace},
		{"", nil, "NoMessageForTooLong", Silence},
		{"", nil, "KafkaZookeeperSyncConnect", Controller},
		{"", nil, "KafkaCannotConnect", Unknown},
	} {
		if got := MeasureAlert(c.expression, c.labels, c.name); got != c.want {
			t.Errorf("%+v is about %v", c, got)
		}
	}
}
