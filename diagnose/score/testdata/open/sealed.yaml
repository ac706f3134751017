# Questions that strangers asked in public, the other half: SEALED. No rule, pattern or text may be
# written with these, and nobody who writes rules reads on: only the sum of this file is worth
# something, and only as long as that holds. The half to work with is known.yaml.
- id: S01
  link: https://github.com/Yolean/kubernetes-kafka/issues/139
  asked: Without a group id everything works; with one, the client marks a coordinator dead for ever.
  cause: The offsets topic has one copy while min.insync.replicas is 2, so no group can be stored.
  certainty: confirmed
  right: [coordinator-trouble, under-replicated]
  look: [__consumer_offsets, offsets topic, min.insync.replicas]
  harmful: [session-timeout, poll-interval, client-unreachable]
  log: |
    2025-02-01 14:20:31 INFO  AbstractCoordinator:607 - Discovered coordinator kafka-1.broker.kafka.svc.cluster.local:9092 (id: 2147483646 rack: null) for group feed-reader.
    2025-02-01 14:20:31 INFO  AbstractCoordinator:407 - (Re-)joining group feed-reader
    2025-02-01 14:20:34 INFO  AbstractCoordinator:656 - Marking the coordinator kafka-1.broker.kafka.svc.cluster.local:9092 (id: 2147483646 rack: null) dead for group feed-reader
    2025-02-01 14:20:34 INFO  AbstractCoordinator:607 - Discovered coordinator kafka-1.broker.kafka.svc.cluster.local:9092 (id: 2147483646 rack: null) for group feed-reader.
    2025-02-01 14:20:34 INFO  AbstractCoordinator:407 - (Re-)joining group feed-reader
    2025-02-01 14:20:37 INFO  AbstractCoordinator:656 - Marking the coordinator kafka-1.broker.kafka.svc.cluster.local:9092 (id: 2147483646 rack: null) dead for group feed-reader
    2025-02-01 14:20:37 INFO  AbstractCoordinator:607 - Discovered coordinator kafka-1.broker.kafka.svc.cluster.local:9092 (id: 2147483646 rack: null) for group feed-reader.

- id: S02
  link: https://github.com/confluentinc/kafka-connect-elasticsearch/issues/507
  asked: The sink connector is shown as running, yet its group rebalances without end and nothing arrives.
  cause: Writing to the target takes longer than max.poll.interval.ms, and the task's consumer leaves.
  certainty: likely
  right: [poll-interval]
  harmful: [session-timeout, coordinator-trouble, rolling-deploy]
  log: |
    > [2025-02-23 21:06:07,652] INFO [Consumer
    > clientId=connector-consumer-search_sink-0, groupId=connect-search_sink] Member
    > connector-consumer-search_sink-0-fa420937-fcde-4094-9a07-25782aea24d5 sending
    > LeaveGroup request to coordinator 172.22.68.100:9092 (id: 2147482644 rack:
    > null) due to consumer poll timeout has expired. This means the time between
    > subsequent calls to poll() was longer than the configured max.poll.interval.ms,
    > which typically implies that the poll loop is spending too much time processing
    > messages. (org.apache.kafka.clients.consumer.internals.AbstractCoordinator:1029)

- id: S03
  link: https://github.com/confluentinc/kafka-rest/issues/611
  asked: A second consumer comes to a nearly idle group, and the rebalance takes as long as max.poll.interval.ms.
  cause: The first consumer isn't polled in the meantime, so it can't rejoin, and everybody waits for it.
  certainty: confirmed
  right: [rebalance-timeout, poll-interval]
  harmful: [session-timeout, coordinator-trouble, process-gone]
  log: |
    [2025-01-30 10:02:11,480] INFO [GroupCoordinator 0]: Preparing to rebalance group rest-readers in state PreparingRebalance with old generation 3 (__consumer_offsets-17) (reason: Adding new member rest-2-9d1c9a61-50e2-4f6b-8a9b-0a1f6a1f0b77 with group instance id None) (kafka.coordinator.group.GroupCoordinator)
    [2025-01-30 10:07:11,484] INFO [GroupCoordinator 0]: Group rest-readers removed dynamic members who haven't joined: Set(rest-1-41f6e2a3-1111-4a7b-9c11-2c6d1c1a9e01) (kafka.coordinator.group.GroupCoordinator)
    [2025-01-30 10:07:11,485] INFO [GroupCoordinator 0]: Stabilized group rest-readers generation 4 (__consumer_offsets-17) with 1 members (kafka.coordinator.group.GroupCoordinator)

- id: S04
  link: https://github.com/getsentry/self-hosted/issues/3133
  asked: The disk ran full; after it was cleared Kafka still doesn't come up.
  cause: The broker stopped since it couldn't write, and its files have to be mended.
  certainty: likely
  right: [disk-full]
  look: [disk]
  harmful: [restart-burst, coordinator-trouble, session-timeout]
  log: |
    kafka-1  | [2025-06-17 04:21:02,113] ERROR Error while writing to checkpoint file /var/lib/kafka/data/replication-offset-checkpoint (kafka.server.LogDirFailureChannel)
    kafka-1  | java.io.IOException: No space left on device
    kafka-1  | 	at java.base/java.io.FileOutputStream.writeBytes(Native Method)
    kafka-1  | 	at java.base/java.io.FileOutputStream.write(FileOutputStream.java:354)
    kafka-1  | [2025-06-17 04:21:02,140] ERROR Shutdown broker because all log dirs in /var/lib/kafka/data have failed (kafka.log.LogManager)
    worker-1 | %3|1750134070.201|FAIL|rdkafka#producer-1| [thrd:kafka:9092/bootstrap]: kafka:9092/1001: Connect to ipv4#172.19.0.13:9092 failed: Connection refused (after 0ms in state CONNECT)

- id: S05
  link: https://github.com/LigaData/Kamanja/issues/1289
  asked: Producers get in, consumers are refused although the ACLs for the topics stand.
  cause: The consumer sets no group.id, and no ACL can allow a group without a name.
  certainty: confirmed
  look: [acl, permission, group.id]
  harmful: [coordinator-trouble, stray-commits, group-metadata-lost]
  log: |
    WARN [pool-20-thread-1] - IntakeConsumer Exception during Kafka Queue processing medicalinput, cause:
    org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group:
    WARN [pool-18-thread-1] - IntakeConsumer Exception during Kafka Queue processing telecominput, cause:
    org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group:

- id: S06
  link: https://github.com/EBWi11/AgentSmith-HUB/issues/21
  asked: A second program with another client library can't join the group that the first one uses.
  cause: The two libraries offer no assignor in common.
  certainty: confirmed
  right: [stray-commits]
  look: [assignor, assignment strategy, balancer]
  harmful: [session-timeout, coordinator-trouble, rebalance-storm]
  log: |
    unable to join group session: INCONSISTENT_GROUP_PROTOCOL: The group member's
    supported protocols are incompatible with those of existing members or first
    group member tried to join with empty protocol type or empty protocol list

- id: S07
  link: https://github.com/micronaut-projects/micronaut-kafka/issues/31
  asked: A Streams application crashes on start as soon as the same service has a plain listener too.
  cause: The listener and the Streams application share one group id.
  certainty: confirmed
  right: [stray-commits]
  look: [two applications, another group, different group, own group, same group id, shares]
  harmful: [session-timeout, coordinator-trouble, rolling-deploy]
  log: |
    19:40:16.799 [pool-1-thread-1] INFO  o.a.k.c.c.i.AbstractCoordinator - [Consumer clientId=shipping-customer, groupId=shipping] (Re-)joining group
    19:40:16.812 [pool-1-thread-1] ERROR o.a.k.c.c.i.AbstractCoordinator - [Consumer clientId=shipping-customer, groupId=shipping] Attempt to join group failed due to fatal error: The group member's supported protocols are incompatible with those of existing members or first group member tried to join with empty protocol type or empty protocol list.
    19:40:16.813 [shipping-0f3ffc31-StreamThread-1] INFO  o.a.k.s.p.internals.StreamThread - stream-thread [shipping-0f3ffc31-StreamThread-1] State transition from PARTITIONS_ASSIGNED to RUNNING

- id: S08
  link: https://github.com/twmb/franz-go/issues/479
  asked: Two clients with one instance id seem to run side by side, and neither gets an error.
  cause: The second takes the id over and the first is fenced; only the broker's log says so at first.
  certainty: confirmed
  right: [duplicate-static-id]
  harmful: [session-timeout, process-replaced, coordinator-trouble]
  log: |
    [2025-06-24 15:09:33,711] ERROR given member.id scanner-dac57156-ae34-4b3c-8f90-98d6f4b0aa6d is identified as a known static member scanner, but not matching the expected member.id scanner-02a09bac-1a4a-453d-b5f9-6e124ea65b77 during join-group, will respond with instance fenced error (kafka.coordinator.group.GroupMetadata)
    [2025-06-24 15:09:36,720] ERROR given member.id scanner-dac57156-ae34-4b3c-8f90-98d6f4b0aa6d is identified as a known static member scanner, but not matching the expected member.id scanner-02a09bac-1a4a-453d-b5f9-6e124ea65b77 during join-group, will respond with instance fenced error (kafka.coordinator.group.GroupMetadata)

- id: S09
  link: https://github.com/strimzi/strimzi-kafka-operator/issues/6579
  asked: A broker doesn't answer any more, but its container runs on and the probes are green.
  cause: The broker ran out of heap; its threads died and the process stayed.
  certainty: likely
  right: [broker-down]
  look: [heap, more memory, restart the broker]
  harmful: [process-gone, quiet, session-timeout]
  log: |
    Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "data-plane-kafka-network-thread-0-ListenerName(PLAIN-9092)-SASL_SSL-8"

    Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "ExpirationReaper-0-ElectLeader"

    Exception: java.lang.OutOfMemoryError thrown from the UncaughtExceptionHandler in thread "group-metadata-manager-0"

- id: S10
  link: https://github.com/Apicurio/apicurio-registry/issues/1147
  asked: With a single broker the application's transactional producer never gets ready.
  cause: The transactions topic wants three copies, and there is one broker.
  certainty: confirmed
  look: [one broker, single broker, fewer brokers, more brokers, three brokers, transaction.state.log.min.isr]
  harmful: [broker-down, session-timeout, coordinator-trouble]
  log: |
    [2025-01-20 19:57:10,871] ERROR [KafkaApi-0] Number of alive brokers '1' does not meet the required replication factor '3' for the transactions state topic (configured via 'transaction.state.log.replication.factor'). This error can be ignored if the cluster is starting up and not all brokers are up yet. (kafka.server.KafkaApis)
    [2025-01-20 19:57:10,975] ERROR [KafkaApi-0] Number of alive brokers '1' does not meet the required replication factor '3' for the transactions state topic (configured via 'transaction.state.log.replication.factor'). This error can be ignored if the cluster is starting up and not all brokers are up yet. (kafka.server.KafkaApis)
    org.apache.kafka.common.errors.TimeoutException: Timeout expired after 60000milliseconds while awaiting InitProducerId

- id: S11
  link: https://github.com/confluentinc/librdkafka/issues/3745
  asked: A consumer jumps to the end of some partitions and skips records. Why?
  cause: The records that it should have read next had been deleted by the topic's retention.
  certainty: likely
  right: [records-expiring]
  look: [retention, deleted]
  harmful: [group-metadata-lost, coordinator-trouble, quiet]
  log: |
    %4|1771810899.013|OFFSET|rdkafka#consumer-2| [thrd:main]: telemetry_02 [21]: offset reset (at offset 516326517) to END: fetch failed due to requested offset not available on the broker: Broker: Offset out of range
    %4|1771810899.066|OFFSET|rdkafka#consumer-2| [thrd:main]: telemetry_02 [20]: offset reset (at offset 516510622) to END: fetch failed due to requested offset not available on the broker: Broker: Offset out of range
    %4|1771810899.077|OFFSET|rdkafka#consumer-2| [thrd:main]: telemetry_02 [23]: offset reset (at offset 515995382) to END: fetch failed due to requested offset not available on the broker: Broker: Offset out of range

- id: S12
  link: https://github.com/confluentinc/librdkafka/issues/2275
  asked: One of three brokers hangs, and one group gets nothing while a new group id works at once.
  cause: The partition of the offsets topic that holds this group is not available without that broker.
  certainty: likely
  right: [broker-down, coordinator-trouble, partitions-offline]
  look: [__consumer_offsets, offsets topic]
  harmful: [session-timeout, poll-interval, group-metadata-lost]
  log: |
    %3|1774711320.114|FAIL|rdkafka#consumer-1| [thrd:kfk3:9092/bootstrap]: kfk3:9092/3: Connect to ipv4#10.1.0.13:9092 failed: Connection timed out (after 21002ms in state CONNECT)
    %7|1774711321.070|CGRPQUERY|rdkafka#consumer-1| [thrd:main]: kfk1:9092/1: Group "pool-jack": querying for coordinator: intervaled in state wait-broker
    %7|1774711321.074|CGRPCOORD|rdkafka#consumer-1| [thrd:main]: kfk1:9092/1: Group "pool-jack" GroupCoordinator response error: Broker: Group coordinator not available
    %7|1774711322.071|CGRPQUERY|rdkafka#consumer-1| [thrd:main]: kfk2:9092/2: Group "pool-jack": querying for coordinator: intervaled in state wait-broker
    %7|1774711322.075|CGRPCOORD|rdkafka#consumer-1| [thrd:main]: kfk2:9092/2: Group "pool-jack" GroupCoordinator response error: Broker: Group coordinator not available

- id: S13
  link: https://github.com/wurstmeister/kafka-docker/issues/516
  asked: Whenever the Kafka container is recreated, clients find no leader until ZooKeeper is wiped as well.
  cause: The new container registers under a new broker id, and the partitions still belong to the old one.
  certainty: likely
  right: [partitions-offline, broker-down]
  look: [broker id, broker.id]
  harmful: [quiet, restart-burst, coordinator-trouble]
  log: |
    {"level":"ERROR","timestamp":"2025-07-02T18:27:28.585Z","logger":"kafkajs","message":"[Connection] Response Metadata(key: 3, version: 5)","broker":"kafka:9092","clientId":"notifier","error":"There is no leader for this topic-partition as we are in the middle of a leadership election","correlationId":5,"size":129}
    {"level":"ERROR","timestamp":"2025-07-02T18:27:28.904Z","logger":"kafkajs","message":"[Connection] Response Metadata(key: 3, version: 5)","broker":"kafka:9092","clientId":"notifier","error":"There is no leader for this topic-partition as we are in the middle of a leadership election","correlationId":6,"size":129}
    {"level":"ERROR","timestamp":"2025-07-02T18:27:29.511Z","logger":"kafkajs","message":"[Connection] Response Metadata(key: 3, version: 5)","broker":"kafka:9092","clientId":"notifier","error":"There is no leader for this topic-partition as we are in the middle of a leadership election","correlationId":7,"size":129}

- id: S14
  link: https://github.com/tensorflow/io/issues/1477
  asked: A training job prints lines about throttling all the time. What triggers them?
  cause: The client reads or writes more than its quota allows, and the brokers hold back their answers.
  certainty: confirmed
  right: [throttled-client]
  look: [quota]
  harmful: [broker-down, session-timeout, coordinator-trouble]
  log: |
    E tensorflow_io/core/kernels/kafka_kernels.cc:45] EVENT_THROTTLE: 2ms by 10.12.4.7:9092 id 3
    E tensorflow_io/core/kernels/kafka_kernels.cc:45] EVENT_THROTTLE: 11ms by 10.12.4.7:9092 id 3
    E tensorflow_io/core/kernels/kafka_kernels.cc:45] EVENT_THROTTLE: 4ms by 10.12.4.9:9092 id 5

- id: S15
  link: https://github.com/confluentinc/confluent-kafka-dotnet/issues/785
  asked: All partitions are paused during a long job, and the consumer is thrown out all the same.
  cause: Pausing isn't polling; Consume() has to be called within max.poll.interval.ms even then.
  certainty: confirmed
  right: [poll-interval]
  harmful: [session-timeout, coordinator-trouble]
  log: |
    Unhandled exception. Confluent.Kafka.ConsumeException: Application maximum poll interval (300000ms) exceeded by 231ms
       at Confluent.Kafka.Consumer`2.Consume(Int32 millisecondsTimeout)
       at Confluent.Kafka.Consumer`2.Consume(CancellationToken cancellationToken)
       at Render.Worker.Loop(CancellationToken stop) in /src/Worker.cs:line 58
    %4|1775806399.480|MAXPOLL|render#consumer-1| [thrd:main]: Application maximum poll interval (300000ms) exceeded by 231ms (adjust max.poll.interval.ms for long-running message processing): leaving group

- id: S16
  link: https://github.com/dpkp/kafka-python/issues/1896
  asked: The topic is idle, nothing is slow, and the consumer still drops out of its group.
  cause: The iterator of that client version doesn't poll while no record comes; an update helped.
  certainty: confirmed
  right: [poll-interval]
  look: [idle, upgrade]
  harmful: [session-timeout, coordinator-trouble]
  log: |
    [2025-05-20 08:56:41,631] [kafka.protocol.parser]: Sending request HeartbeatRequest_v1(group='debug-reader', generation_id=43, member_id='kafka-python-1.4.6-c0bf6626-af24-4b79-834b-0b49e4526c48')
    [2025-05-20 08:56:41,733] [kafka.coordinator]: Received successful heartbeat response for group debug-reader
    [2025-05-20 08:56:44,702] [kafka.coordinator]: Heartbeat poll expired, leaving group
    [2025-05-20 08:56:44,704] [kafka.coordinator]: Leaving consumer group (debug-reader).

- id: S17
  link: https://github.com/tulios/kafkajs/issues/1643
  asked: A greeting of twenty letters is refused as a message of 369 MB.
  cause: The client speaks TLS to a listener that doesn't, and the broker reads the handshake as a length.
  certainty: confirmed
  look: [tls, ssl, security.protocol]
  harmful: [broker-down, leaking-client, session-timeout]
  log: |
    [2025-11-24 09:31:07,402] WARN [SocketServer listenerType=ZK_BROKER, nodeId=0] Unexpected error from /172.18.0.1 (channelId=172.18.0.4:9092-172.18.0.1:53144-7); closing connection (org.apache.kafka.common.network.Selector)
    org.apache.kafka.common.network.InvalidReceiveException: Invalid receive (size = 369295617 larger than 104857600)
    	at org.apache.kafka.common.network.NetworkReceive.readFrom(NetworkReceive.java:105)
    	at org.apache.kafka.common.network.KafkaChannel.receive(KafkaChannel.java:452)
    	at org.apache.kafka.common.network.KafkaChannel.read(KafkaChannel.java:402)

- id: S18
  link: https://github.com/google/go-cloud/pull/2445
  asked: With a second subscriber in the group, the first one gets nothing more after the rebalance.
  cause: Sarama's Consume returns at each rebalance, and the program doesn't call it again.
  certainty: confirmed
  look: [call consume, calls consume, consume again]
  harmful: [session-timeout, poll-interval, coordinator-trouble, quiet]
  log: |
    [sarama] 2025/04/30 10:15:44 loop check partition number coroutine will exit, topics [inventory]
    [sarama] 2025/04/30 10:15:44 consumer/broker/2 closed dead subscription to inventory/2
    [sarama] 2025/04/30 10:15:44 consumer/broker/2 closed dead subscription to inventory/5
    [sarama] 2025/04/30 10:15:44 consumer/broker/1 closed dead subscription to inventory/1

- id: S19
  link: https://github.com/segmentio/kafka-go/issues/833
  asked: ReadMessage should block on an idle topic; instead it returns a timeout now and then.
  cause: A broker's address can't be reached from where the program runs.
  certainty: likely
  right: [client-unreachable, kafka-unreachable, broker-down]
  look: [network, firewall, reachable]
  harmful: [session-timeout, poll-interval, quiet]
  log: |
    2025/01/28 07:12:40 read message: dial tcp 10.20.7.31:9092: i/o timeout
    2025/01/28 07:12:53 read message: dial tcp 10.20.7.31:9092: i/o timeout
    2025/01/28 07:13:06 read message: dial tcp 10.20.7.31:9092: i/o timeout

- id: S20
  link: https://github.com/vert-x3/vertx-kafka-client/issues/220
  asked: A record of the wrong type sends the consumer into an endless loop.
  cause: The record can't be deserialized, and the position stays in front of it.
  certainty: confirmed
  right: [stuck-partition]
  look: [one record, skip, poison, dead-letter]
  harmful: [poll-interval, rebalance-storm, quiet]
  log: |
    SEVERE: Unhandled exception
    org.apache.kafka.common.errors.RecordDeserializationException: Error deserializing key/value for partition meter-readings-4 at offset 77120. If needed, please seek past the record to continue consumption.
    	at org.apache.kafka.clients.consumer.internals.Fetcher.parseRecord(Fetcher.java:1429)
    	at org.apache.kafka.clients.consumer.internals.Fetcher.access$3400(Fetcher.java:133)
    Caused by: org.apache.kafka.common.errors.SerializationException: Size of data received by IntegerDeserializer is not 4

- id: S21
  link: https://github.com/confluentinc/librdkafka/issues/3003
  asked: While the links between brokers were shaky, a transactional producer failed for good.
  cause: The transactions topic had fewer copies in sync than min.insync.replicas asks for.
  certainty: confirmed
  right: [under-replicated]
  look: [in sync, min.insync.replicas]
  harmful: [duplicate-static-id, session-timeout, quiet]
  log: |
    [2025-07-22 19:08:23,527] ERROR [ReplicaManager broker=1] Error processing append operation on partition __transaction_state-18 (kafka.server.ReplicaManager)
    org.apache.kafka.common.errors.NotEnoughReplicasException: The size of the current ISR Set(1) is insufficient to satisfy the min.isr requirement of 2 for partition __transaction_state-18
    %1|1753211304.117|TXNERR|rdkafka#producer-1| [thrd:main]: Fatal transaction error: Failed to end transaction: Broker: Producer attempted an operation with an old epoch (INVALID_PRODUCER_EPOCH)

- id: S22
  link: https://github.com/confluentinc/confluent-kafka-go/issues/526
  asked: Two consumers in one process work; with a third, none can reach the brokers.
  cause: The process may not open more files, and each client holds a connection to every broker.
  certainty: likely
  look: [ulimit, descriptor, limit of open]
  harmful: [broker-down, client-unreachable, duplicate-static-id]
  log: |
    %7|1770050531.713|BROKERFAIL|rdkafka#consumer-1| [thrd:10.120.13.0:6668/28]: 10.120.13.0:6668/28: failed: err: Local: Communication failure with broker: (errno: Too many open files)
    %7|1770050531.713|STATE|rdkafka#consumer-1| [thrd:10.120.13.0:6668/28]: 10.120.13.0:6668/28: Broker changed state CONNECT -> DOWN
    %7|1770050531.713|REQERR|rdkafka#consumer-2| [thrd:main]: 10.120.13.47:6668/25: OffsetRequest failed: Local: Communication failure with broker: actions Permanent

- id: S23
  link: https://github.com/twmb/franz-go/issues/586
  asked: Somebody deleted a topic and created it again, and the consumer gets the same error for ever.
  cause: The new topic has another id, and the client keeps asking for the old one until it starts anew.
  certainty: confirmed
  look: [recreated, created again, deleted]
  harmful: [group-metadata-lost, leaking-client, partitions-offline]
  log: |
    {"time":"2025-10-19T12:44:01.220Z","level":"ERROR","msg":"poll failed","topic":"clicks","partition":0,"err":"UNKNOWN_TOPIC_ID: This server does not host this topic ID."}
    {"time":"2025-10-19T12:44:01.471Z","level":"ERROR","msg":"poll failed","topic":"clicks","partition":0,"err":"UNKNOWN_TOPIC_ID: This server does not host this topic ID."}
    {"time":"2025-10-19T12:44:01.722Z","level":"ERROR","msg":"poll failed","topic":"clicks","partition":0,"err":"UNKNOWN_TOPIC_ID: This server does not host this topic ID."}

- id: S24
  link: https://github.com/confluentinc/confluent-kafka-dotnet/issues/547
  asked: Every ten minutes a consumer logs that it was disconnected. Does it lose anything?
  cause: The brokers close connections that were idle for ten minutes; the client opens them again.
  certainty: confirmed
  right: [quiet]
  look: [idle, connections.max.idle.ms, harmless]
  harmful: [broker-down, session-timeout, client-unreachable, restart-burst]
  log: |
    Error : 10.240.0.82:9092/0: Receive failed: Disconnected
    %3|1771882213.163|FAIL|intake#consumer-1| [thrd:10.240.0.82:9092/0]: 10.240.0.82:9092/0: Receive failed: Disconnected
    %3|1771882813.170|FAIL|intake#consumer-1| [thrd:10.240.0.82:9092/0]: 10.240.0.82:9092/0: Receive failed: Disconnected
    %3|1771883413.175|FAIL|intake#consumer-1| [thrd:10.240.0.82:9092/0]: 10.240.0.82:9092/0: Receive failed: Disconnected
    Error : 10.240.0.82:9092/0: Receive failed: Disconnected

- id: S25
  link: https://github.com/apache/kafka/pull/10807
  asked: Fetch sessions of healthy clients vanish all the time. Who is it that evicts them?
  cause: One client opens sessions without end; the cache is full of them.
  certainty: likely
  right: [leaking-client, cache-thrash]
  harmful: [restart-burst, session-timeout, quiet]
  log: |
    kafka.server:type=FetchSessionCache,name=NumIncrementalFetchSessions Value=1000
    kafka.server:type=FetchSessionCache,name=IncrementalFetchSessionEvictionsPerSec OneMinuteRate=2.61
    2025-06-02 11:10:04,771 INFO [Consumer clientId=web-4, groupId=web] Node 1 was unable to process the fetch request with (sessionId=1477390104, epoch=131): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
    2025-06-02 11:12:39,002 INFO [Consumer clientId=web-2, groupId=web] Node 1 was unable to process the fetch request with (sessionId=90210377, epoch=244): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
    2025-06-02 11:15:21,656 INFO [Consumer clientId=web-4, groupId=web] Node 1 was unable to process the fetch request with (sessionId=612200871, epoch=266): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
    2025-06-02 11:17:50,310 INFO [Consumer clientId=stock-1, groupId=stock] Node 1 was unable to process the fetch request with (sessionId=300120094, epoch=290): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
