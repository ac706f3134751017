# Questions that strangers asked in public, half of them: rules and patterns may be written with
# these. The other half is sealed.yaml. README.md beside this file explains the keys.
- id: K01
  link: https://github.com/quarkusio/quarkus/issues/44561
  asked: A Streams service stays up and reads nothing any more since each record takes longer. Was it thrown out?
  cause: The added work made a batch last longer than max.poll.interval.ms, and the thread's consumer left the group.
  certainty: likely
  right: [poll-interval]
  harmful: [session-timeout, client-unreachable, cache-thrash]
  log: |
    2025-03-11T07:42:18.336+0000 WARN  [or.ap.ka.cl.co.in.ConsumerCoordinator]
    (kafka-coordinator-heartbeat-thread | shipments) [Consumer
    clientId=shipments-4d1f-StreamThread-2-consumer, groupId=shipments] consumer
    poll timeout has expired. This means the time between subsequent calls to
    poll() was longer than the configured max.poll.interval.ms, which typically
    implies that the poll loop is spending too much time processing messages. You
    can address this either by increasing max.poll.interval.ms or by reducing the
    maximum size of batches returned in poll() with max.poll.records.

- id: K02
  link: https://github.com/wurstmeister/kafka-docker/issues/445
  asked: The console consumer shows nothing although records arrive; the broker's log goes on and on about its group.
  cause: __consumer_offsets has one copy while min.insync.replicas is 2, so the coordinator can't store any group.
  certainty: confirmed
  right: [under-replicated, coordinator-trouble]
  look: [offsets.topic.replication.factor, one copy, min.insync.replicas]
  harmful: [rebalance-storm, poll-interval, session-timeout, rolling-deploy]
  log: |
    kafka-1_1 | [2025-01-27 16:08:47,820] INFO [GroupCoordinator 1]: Stabilized group console-consumer-35635 generation 1281 (__consumer_offsets-23) (kafka.coordinator.group.GroupCoordinator)
    kafka-1_1 | [2025-01-27 16:08:47,820] INFO [GroupCoordinator 1]: Assignment received from leader for group console-consumer-35635 for generation 1281 (kafka.coordinator.group.GroupCoordinator)
    kafka-1_1 | [2025-01-27 16:08:47,821] ERROR [ReplicaManager broker=1] Error processing append operation on partition __consumer_offsets-23 (kafka.server.ReplicaManager)
    kafka-1_1 | org.apache.kafka.common.errors.NotEnoughReplicasException: The size of the current ISR Set(1) is insufficient to satisfy the min.isr requirement of 2 for partition __consumer_offsets-23
    kafka-1_1 | [2025-01-27 16:08:47,822] INFO [GroupCoordinator 1]: Preparing to rebalance group console-consumer-35635 in state PreparingRebalance with old generation 1281 (__consumer_offsets-23) (reason: error when storing group assignment during SyncGroup (member: consumer-1-6a7d1f1c-5d0e-4f0a-8b7c-0f6f0a2b1c11)) (kafka.coordinator.group.GroupCoordinator)
    kafka-1_1 | [2025-01-27 16:08:47,926] INFO [GroupCoordinator 1]: Stabilized group console-consumer-35635 generation 1282 (__consumer_offsets-23) (kafka.coordinator.group.GroupCoordinator)
    kafka-1_1 | [2025-01-27 16:08:47,927] ERROR [ReplicaManager broker=1] Error processing append operation on partition __consumer_offsets-23 (kafka.server.ReplicaManager)
    kafka-1_1 | org.apache.kafka.common.errors.NotEnoughReplicasException: The size of the current ISR Set(1) is insufficient to satisfy the min.isr requirement of 2 for partition __consumer_offsets-23

- id: K03
  link: https://github.com/logstash-plugins/logstash-input-kafka/issues/285
  asked: Logstash stopped reading a few topics that had always worked.
  cause: One record is larger than the consumer's fetch size, and the old client can't get past it.
  certainty: confirmed
  right: [stuck-partition]
  look: [one record, too large, bigger than, skip]
  harmful: [poll-interval, process-gone, rolling-deploy, quiet]
  log: |
    [2025-06-22T10:35:55,720][DEBUG][org.apache.kafka.clients.consumer.KafkaConsumer] The Kafka consumer has closed.
    Exception in thread "Ruby-0-Thread-20: /opt/logstash/vendor/bundle/jruby/1.9/gems/logstash-input-kafka-5.1.11/lib/logstash/inputs/kafka.rb:229" org.apache.kafka.common.errors.RecordTooLargeException: There are some messages at [Partition=Offset]: {activity.processed-2=40674602} whose size is larger than the fetch size 1048576 and hence cannot be ever returned. Increase the fetch size on the client (using max.partition.fetch.bytes), or decrease the maximum message size the broker will allow (using message.max.bytes).

- id: K04
  link: https://github.com/confluentinc/librdkafka/issues/2637
  asked: Two of three brokers let the consumer in, the third refuses with an expired certificate although a new one was installed.
  cause: That broker still serves the old certificate.
  certainty: likely
  look: [renew, tls, keystore, reload]
  harmful: [broker-down, session-timeout, restart-burst, client-unreachable]
  log: |
    %7|1774778033.962|STATE|rdkafka#consumer-1| [thrd:sasl_ssl://kfk-86.example.net:9094/bootstrap]: sasl_ssl://kfk-86.example.net:9094/26: Broker changed state DOWN -> CONNECT
    %7|1774778033.962|CONNECT|rdkafka#consumer-1| [thrd:sasl_ssl://kfk-86.example.net:9094/bootstrap]: sasl_ssl://kfk-86.example.net:9094/26: Connected to ipv4#10.88.72.50:9094
    %3|1774778033.976|FAIL|rdkafka#consumer-1| [thrd:sasl_ssl://kfk-86.example.net:9094/bootstrap]: sasl_ssl://kfk-86.example.net:9094/26: Failed to verify broker certificate: certificate has expired (after 14ms in state CONNECT)
    %3|1774778033.976|ERROR|rdkafka#consumer-1| [thrd:sasl_ssl://kfk-86.example.net:9094/bootstrap]: 1/3 brokers are down

- id: K05
  link: https://github.com/strimzi/strimzi-kafka-operator/issues/3487
  asked: The brokers' small volumes run full every few days although the topics hold next to nothing.
  cause: __consumer_offsets is never compacted and fills the disk.
  certainty: confirmed
  right: [disk-full]
  look: [disk]
  harmful: [broker-down, coordinator-trouble, restart-burst]
  log: |
    2025-08-10 05:12:44,907 ERROR Error while appending records to __consumer_offsets-9 in dir /var/lib/kafka/data-0/kafka-log0 (kafka.server.LogDirFailureChannel) [data-plane-kafka-request-handler-3]
    java.io.IOException: No space left on device
    	at sun.nio.ch.FileDispatcherImpl.write0(Native Method)
    	at sun.nio.ch.FileDispatcherImpl.write(FileDispatcherImpl.java:60)
    	at org.apache.kafka.common.record.MemoryRecords.writeFullyTo(MemoryRecords.java:93)
    	at kafka.log.LogSegment.append(LogSegment.scala:157)
    2025-08-10 05:12:44,911 WARN [ReplicaManager broker=0] Stopping serving replicas in dir /var/lib/kafka/data-0/kafka-log0 (kafka.server.ReplicaManager) [LogDirFailureHandler]
    2025-08-10 05:12:44,960 ERROR Shutdown broker because all log dirs in /var/lib/kafka/data-0/kafka-log0 have failed (kafka.log.LogManager) [LogDirFailureHandler]

- id: K06
  link: https://github.com/dpkp/kafka-python/issues/2070
  asked: A ten-second sleep while handling a record ends in endless rebalances. Don't heartbeats have a thread of their own?
  cause: They do; but poll() isn't called within max_poll_interval_ms, and the client leaves.
  certainty: likely
  right: [poll-interval]
  harmful: [session-timeout, coordinator-trouble]
  log: |
    2025-06-25 09:14:03,118 WARNING kafka.coordinator Heartbeat poll expired, leaving group
    2025-06-25 09:14:03,121 INFO kafka.coordinator Leaving consumer group (invoices).
    2025-06-25 09:14:13,340 INFO kafka.coordinator (Re-)joining group invoices
    2025-06-25 09:14:16,402 WARNING kafka.coordinator Heartbeat failed for group invoices because it is rebalancing
    2025-06-25 09:14:19,404 WARNING kafka.coordinator Heartbeat failed for group invoices because it is rebalancing
    2025-06-25 09:14:22,407 WARNING kafka.coordinator Heartbeat failed for group invoices because it is rebalancing

- id: K07
  link: https://github.com/tulios/kafkajs/issues/708
  asked: eachBatch has finished everything, and kafkajs still says that the coordinator doesn't know this member.
  cause: Going through all fetched batches took longer than sessionTimeout, and no heartbeat was sent meanwhile.
  certainty: confirmed
  right: [session-timeout, poll-interval]
  look: [slow record]
  harmful: [coordinator-trouble, process-gone, rolling-deploy]
  log: |
    {"level":"DEBUG","timestamp":"2025-04-22T11:02:07.114Z","logger":"kafkajs","message":"[Connection] Request Fetch(key: 1, version: 11)","broker":"kafka-2:9092","clientId":"catalog","correlationId":88,"expectResponse":true,"size":164}
    {"level":"ERROR","timestamp":"2025-04-22T11:02:47.662Z","logger":"kafkajs","message":"[Connection] Response Heartbeat(key: 12, version: 3)","broker":"kafka-1:9092","clientId":"catalog","error":"The coordinator is not aware of this member","correlationId":91,"size":10}
    {"level":"ERROR","timestamp":"2025-04-22T11:02:47.663Z","logger":"kafkajs","message":"[Runner] The coordinator is not aware of this member, re-joining the group","groupId":"catalog-sync","memberId":"catalog-1b0c6c57-52a8-4a51-b0f2-1d1b8f4c7c22","error":"The coordinator is not aware of this member","retryCount":0,"retryTime":298}

- id: K08
  link: https://github.com/twmb/franz-go/issues/321
  asked: Admin calls work, yet the subscription never gets a record, and PollFetches says nothing about it.
  cause: The client asks for a session timeout that the brokers don't allow, so it can't join.
  certainty: confirmed
  look: [lower, shorter, "client's session timeout", brokers allow, broker allows]
  harmful: [session-timeout, poll-interval, coordinator-trouble]
  log: |
    application-1  | [INFO] beginning to manage the group lifecycle; group: stock-check
    application-1  | [INFO] joining group; group: stock-check
    application-1  | [ERROR] join and sync loop errored; group: stock-check, err: INVALID_SESSION_TIMEOUT: The session timeout is not within the range allowed by the broker (as configured by group.min.session.timeout.ms and group.max.session.timeout.ms)., consecutive_errors: 33, backoff: 2.5s
    application-1  | [INFO] joining group; group: stock-check
    application-1  | [ERROR] join and sync loop errored; group: stock-check, err: INVALID_SESSION_TIMEOUT: The session timeout is not within the range allowed by the broker (as configured by group.min.session.timeout.ms and group.max.session.timeout.ms)., consecutive_errors: 34, backoff: 2.5s

- id: K09
  link: https://github.com/confluentinc/confluent-kafka-go/issues/605
  asked: Switching to the cooperative assignor by a rolling update, the new pods can't join.
  cause: Members with range and members with cooperative-sticky can't be in one group; all have to stop first.
  certainty: confirmed
  look: [assignor, assignment strategy, stop all]
  harmful: [rolling-deploy, rebalance-storm, session-timeout, coordinator-trouble]
  log: |
    %7|1773480121.204|JOIN|ledger#consumer-1| [thrd:main]: kafka-0.kafka:9092/0: Joining group "ledger" with 1 subscribed topic(s) and member id ""
    %7|1773480121.209|JOINGROUP|ledger#consumer-1| [thrd:main]: JoinGroup response: GenerationId -1, Protocol , LeaderId , my MemberId ledger-7fd6e6f2, member metadata count 0: Broker: Inconsistent group protocol
    2026/03/14 09:22:01 consumer error: JoinGroup failed: Broker: Inconsistent group protocol

- id: K10
  link: https://github.com/karafka/karafka/issues/1173
  asked: Since group.instance.id is set, one process with two subscriptions prints fatal errors in a row.
  cause: Both consumers of the process use the same group.instance.id and fence each other.
  certainty: confirmed
  right: [duplicate-static-id]
  harmful: [session-timeout, process-gone, restart-burst]
  log: |
    rdkafka: [thrd:main]: Fatal error: Broker: Static consumer fenced by other consumer with same group.instance.id: Fatal consumer error: Broker: Static consumer fenced by other consumer with same group.instance.id
    rdkafka: [thrd:main]: Fatal error: Broker: Static consumer fenced by other consumer with same group.instance.id: Fatal consumer error: Broker: Static consumer fenced by other consumer with same group.instance.id
    rdkafka: [thrd:main]: Fatal error: Broker: Static consumer fenced by other consumer with same group.instance.id: Fatal consumer error: Broker: Static consumer fenced by other consumer with same group.instance.id

- id: K11
  link: https://github.com/platformatic/kafka/issues/315
  asked: Since one Node service went live, consumers of all other teams log FETCH_SESSION_ID_NOT_FOUND.
  cause: Its client opens a new fetch session with every fetch and pushes everybody else's out of the cache.
  certainty: confirmed
  right: [leaking-client, cache-thrash]
  harmful: [restart-burst, session-timeout, quiet]
  log: |
    [2026-06-09 08:00:01,004] DEBUG Completed request:{"isForwarded":false,"requestHeader":{"requestApiKey":1,"requestApiVersion":17,"correlationId":5101,"clientId":"pricing-node","requestApiKeyName":"FETCH"},"request":{"maxWaitMs":500,"minBytes":1,"maxBytes":10485760,"isolationLevel":1,"sessionId":0,"sessionEpoch":0,"topics":[]}} (kafka.request.logger)
    [2026-06-09 08:00:01,512] DEBUG Completed request:{"isForwarded":false,"requestHeader":{"requestApiKey":1,"requestApiVersion":17,"correlationId":5102,"clientId":"pricing-node","requestApiKeyName":"FETCH"},"request":{"maxWaitMs":500,"minBytes":1,"maxBytes":10485760,"isolationLevel":1,"sessionId":0,"sessionEpoch":0,"topics":[]}} (kafka.request.logger)
    [2026-06-09 08:00:02,017] DEBUG Completed request:{"isForwarded":false,"requestHeader":{"requestApiKey":1,"requestApiVersion":17,"correlationId":5103,"clientId":"pricing-node","requestApiKeyName":"FETCH"},"request":{"maxWaitMs":500,"minBytes":1,"maxBytes":10485760,"isolationLevel":1,"sessionId":0,"sessionEpoch":0,"topics":[]}} (kafka.request.logger)
    2026-06-09 08:04:40,118 INFO [Consumer clientId=billing-1, groupId=billing] Node 2 was unable to process the fetch request with (sessionId=1190342, epoch=210): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
    2026-06-09 08:07:12,640 INFO [Consumer clientId=risk-3, groupId=risk] Node 2 was unable to process the fetch request with (sessionId=88120455, epoch=388): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)
    2026-06-09 08:09:58,021 INFO [Consumer clientId=billing-1, groupId=billing] Node 2 was unable to process the fetch request with (sessionId=71230091, epoch=604): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)

- id: K12
  link: https://github.com/tulios/kafkajs/issues/1520
  asked: One of three brokers is dead, and now not even an unrelated topic can be created.
  cause: Partitions with their only copy on the dead broker have no leader.
  certainty: confirmed
  right: [partitions-offline, broker-down]
  look: [only copy, broker is down, broker runs]
  harmful: [quiet, session-timeout, coordinator-trouble]
  log: |
    {"level":"ERROR","timestamp":"2025-01-16T13:20:11.402Z","logger":"kafkajs","message":"[Connection] Connection error: connect ECONNREFUSED 10.4.0.13:9092","broker":"kafka-3:9092","clientId":"admin-tool"}
    {"level":"ERROR","timestamp":"2025-01-16T13:20:11.981Z","logger":"kafkajs","message":"[Connection] Response Metadata(key: 3, version: 6)","broker":"kafka-1:9092","clientId":"admin-tool","error":"There is no leader for this topic-partition as we are in the middle of a leadership election","correlationId":3,"size":2214}
    {"level":"ERROR","timestamp":"2025-01-16T13:20:12.299Z","logger":"kafkajs","message":"[Connection] Response Metadata(key: 3, version: 6)","broker":"kafka-1:9092","clientId":"admin-tool","error":"There is no leader for this topic-partition as we are in the middle of a leadership election","correlationId":4,"size":2214}

- id: K13
  link: https://github.com/IBM/sarama/issues/2820
  asked: With a rebalance timeout of ten minutes, joining the group ends in an i/o timeout each time.
  cause: Net.ReadTimeout is shorter than the time for which the coordinator may hold back its answer to a join.
  certainty: confirmed
  look: [net.readtimeout, read timeout]
  harmful: [client-unreachable, coordinator-trouble, session-timeout, broker-down]
  log: |
    SARAMA: 09:30:06 client/coordinator requesting coordinator for consumergroup dependency-processor from 10.0.4.21:9092
    SARAMA: 09:30:06 client/coordinator coordinator for consumergroup dependency-processor is #3 (10.0.4.23:9092)
    SARAMA: 09:30:06 Connected to broker at 10.0.4.23:9092 (registered as #3)
    SARAMA: 09:30:36 Closed connection to broker 10.0.4.23:9092
    {"level":"error","ts":1762405436.306836,"msg":"consumer returned with error = read tcp 100.119.0.4:38146->10.0.4.23:9092: i/o timeout, exiting"}

- id: K14
  link: https://github.com/confluentinc/examples/issues/175
  asked: An ACL was created as the guide says, and the consumer still may not use its group.
  cause: The ACL names another group than the one that the program has in its code.
  certainty: confirmed
  look: [acl, permission, read on the group]
  harmful: [coordinator-trouble, stray-commits, group-metadata-lost]
  log: |
    [WARNING]
    org.apache.kafka.common.errors.GroupAuthorizationException: Not authorized to access group: demo-consumer-1
    [INFO] ------------------------------------------------------------------------
    [INFO] BUILD FAILURE
    [INFO] ------------------------------------------------------------------------

- id: K15
  link: https://github.com/spring-projects/spring-kafka/issues/1287
  asked: One invalid record makes the listener print the same exception for ever, gigabytes of it.
  cause: The record can't be deserialized, so the position never moves past it.
  certainty: confirmed
  right: [stuck-partition]
  look: [errorhandlingdeserializer, skip, one record, poison, dead-letter]
  harmful: [poll-interval, rebalance-storm, quiet]
  log: |
    2025-10-29 10:11:32.601 ERROR 1 --- [ntainer#0-0-C-1] essageListenerContainer$ListenerConsumer : Consumer exception

    org.apache.kafka.common.errors.SerializationException: Error deserializing key/value for partition product-in-0 at offset 1842. If needed, please seek past the record to continue consumption.
    Caused by: org.apache.kafka.common.errors.SerializationException: Can't deserialize data [[123, 34, 105, 100]] from topic [product-in]

    2025-10-29 10:11:32.604 ERROR 1 --- [ntainer#0-0-C-1] essageListenerContainer$ListenerConsumer : Consumer exception

    org.apache.kafka.common.errors.SerializationException: Error deserializing key/value for partition product-in-0 at offset 1842. If needed, please seek past the record to continue consumption.
    Caused by: org.apache.kafka.common.errors.SerializationException: Can't deserialize data [[123, 34, 105, 100]] from topic [product-in]

- id: K16
  link: https://github.com/strimzi/strimzi-kafka-operator/issues/3586
  asked: After the cluster was deployed anew on its old volumes, the offsets topic vanishes every three minutes.
  cause: The topic operator deletes __consumer_offsets again and again, and with it all groups.
  certainty: likely
  right: [group-metadata-lost, coordinator-trouble]
  look: [topic operator, who deletes]
  harmful: [restart-burst, session-timeout, rolling-deploy]
  log: |
    2025-09-02 08:41:40,201 INFO Log for partition __consumer_offsets-12 is renamed to /var/lib/kafka/data-0/kafka-log0/__consumer_offsets-12.9f1b6c3e2d4f4b7c8a11d0b1a7a4c2d0-delete and is scheduled for deletion (kafka.log.LogManager) [data-plane-kafka-request-handler-2]
    2025-09-02 08:41:40,253 INFO  <opicsWatcher:96> [calhost:2181] Created topics: [__consumer_offsets]
    2025-09-02 08:41:40,640 INFO [Consumer clientId=consumer-1, groupId=payouts] Group coordinator kafka-0.kafka-brokers:9092 (id: 2147483647 rack: null) is unavailable or invalid, will attempt rediscovery (org.apache.kafka.clients.consumer.internals.AbstractCoordinator)
    2025-09-02 08:44:41,007 INFO Log for partition __consumer_offsets-12 is renamed to /var/lib/kafka/data-0/kafka-log0/__consumer_offsets-12.1c0d2e3f4a5b6c7d8e9f0a1b2c3d4e5f-delete and is scheduled for deletion (kafka.log.LogManager) [data-plane-kafka-request-handler-5]
    2025-09-02 08:44:41,480 INFO [Consumer clientId=consumer-1, groupId=payouts] Group coordinator kafka-0.kafka-brokers:9092 (id: 2147483647 rack: null) is unavailable or invalid, will attempt rediscovery (org.apache.kafka.clients.consumer.internals.AbstractCoordinator)

- id: K17
  link: https://github.com/Parsely/pykafka/issues/504
  asked: A job that runs once in a while starts from scratch, as if it had never committed.
  cause: Its group was empty for longer than offsets.retention.minutes, and the broker dropped the offsets.
  certainty: confirmed
  right: [group-metadata-lost]
  look: [retention]
  harmful: [coordinator-trouble, removed-by-admin, quiet]
  log: |
    [2025-03-16 03:10:00,004] INFO [GroupMetadataManager brokerId=1] Group monthly-report transitioned to Dead in generation 6 (kafka.coordinator.group.GroupMetadataManager)
    [2025-03-16 03:10:00,005] INFO [GroupMetadataManager brokerId=1] Removed 2 expired offsets in 1 milliseconds. (kafka.coordinator.group.GroupMetadataManager)
    2025-03-17 11:21:15,758 INFO [Consumer clientId=report-1, groupId=monthly-report] Found no committed offset for partition bookings-0 (org.apache.kafka.clients.consumer.internals.ConsumerCoordinator)
    2025-03-17 11:21:15,771 INFO [Consumer clientId=report-1, groupId=monthly-report] Resetting offset for partition bookings-0 to position FetchPosition{offset=0, offsetEpoch=Optional.empty, currentLeader=LeaderAndEpoch{leader=Optional[kafka-1:9092 (id: 1 rack: null)], epoch=4}}. (org.apache.kafka.clients.consumer.internals.SubscriptionState)

- id: K18
  link: https://github.com/j3-signalroom/apache_flink-kickstarter/issues/787
  asked: A Flink job that writes exactly once dies when its sink starts.
  cause: The sink asks for a transaction timeout that is longer than the brokers allow.
  certainty: confirmed
  look: [transaction.timeout.ms, lower, shorter]
  harmful: [coordinator-trouble, duplicate-static-id, open-transaction]
  log: |
    2025-10-28 13:21:11
    org.apache.kafka.common.KafkaException: Unexpected error in
    InitProducerIdResponse; The transaction timeout is larger than the maximum value
    allowed by the broker (as configured by transaction.max.timeout.ms).
    	at org.apache.kafka.clients.producer.internals.TransactionManager$InitProducerIdHandler.handleResponse(TransactionManager.java:1463)
    	at org.apache.kafka.clients.producer.internals.TransactionManager$TxnRequestHandler.onComplete(TransactionManager.java:1363)
    	at org.apache.kafka.clients.ClientResponse.onComplete(ClientResponse.java:154)

- id: K19
  link: https://github.com/embeddedkafka/embedded-kafka/issues/613
  asked: With group.protocol=consumer the consumer dies at once although the broker is new enough.
  cause: The new protocol isn't switched on in that cluster.
  certainty: confirmed
  look: [group.version, kafka-features, rebalance.protocols, switched on, not enabled]
  harmful: [coordinator-trouble, process-gone, session-timeout]
  log: |
    17:55:45.814 [consumer_background_thread] INFO  o.a.k.c.c.i.ConsumerMembershipManager - [Consumer clientId=consumer-orders-1, groupId=orders] Member gdoKIWoSQYq7mxs4BwiqtQ with epoch 0 transitioned from UNSUBSCRIBED to JOINING.
    17:55:45.822 [consumer_background_thread] ERROR o.a.k.c.c.i.ConsumerHeartbeatRequestManager - [Consumer clientId=consumer-orders-1, groupId=orders] ConsumerGroupHeartbeatRequest failed due to unsupported version response on broker side: The cluster does not support the new CONSUMER group protocol. Set group.protocol=classic on the consumer configs to revert to the CLASSIC protocol until the cluster is upgraded.
    17:55:45.822 [consumer_background_thread] INFO  o.a.k.c.c.i.ConsumerMembershipManager - [Consumer clientId=consumer-orders-1, groupId=orders] Member gdoKIWoSQYq7mxs4BwiqtQ with epoch 0 transitioned from JOINING to FATAL.

- id: K20
  link: https://github.com/confluentinc/confluent-kafka-dotnet/issues/2102
  asked: After the password was rotated, a running consumer tries to log in again and again, and fails.
  cause: It keeps the old credentials until it is created anew.
  certainty: likely
  look: [password, secret, new login]
  harmful: [broker-down, kafka-unreachable, session-timeout]
  log: |
    %3|1772263746.512|FAIL|rdkafka#consumer-1| [thrd:sasl_ssl://b-3.kfk.example.com:9096/3]: sasl_ssl://b-3.kfk.example.com:9096/3: SASL authentication error: Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-512 (after 31ms in state AUTH_REQ)
    %3|1772263748.530|FAIL|rdkafka#consumer-1| [thrd:sasl_ssl://b-1.kfk.example.com:9096/1]: sasl_ssl://b-1.kfk.example.com:9096/1: SASL authentication error: Authentication failed during authentication due to invalid credentials with SASL mechanism SCRAM-SHA-512 (after 28ms in state AUTH_REQ, 4 identical error(s) suppressed)
    %3|1772263748.530|ERROR|rdkafka#consumer-1| [thrd:sasl_ssl://b-1.kfk.example.com:9096/1]: 3/3 brokers are down

- id: K21
  link: https://github.com/confluentinc/librdkafka/issues/3064
  asked: The consumer's session times out now and then. Is raising the timeout right?
  cause: One broker took more than ten seconds to answer a heartbeat; with that broker stopped it was over.
  certainty: confirmed
  right: [coordinator-trouble, client-unreachable]
  look: [broker is slow, broker was slow, other groups, answers late]
  harmful: [poll-interval, rolling-deploy, quiet]
  log: |
    2025-09-09 10:10:55 SESSTMOUT, [thrd:main]: Consumer group session timed out (in join-state steady) after 10008 ms without a successful response from the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group (level: 4)
    2025-09-09 10:11:16 SESSTMOUT, [thrd:main]: Consumer group session timed out (in join-state steady) after 10101 ms without a successful response from the group coordinator (broker 1, last error was Success): revoking assignment and rejoining group (level: 4)

- id: K22
  link: https://github.com/confluentinc/kafka-connect-jdbc/issues/161
  asked: A source connector writes nothing any more and fails to commit its offsets every minute.
  cause: More records wait in its producer than reach the brokers within offset.flush.timeout.ms.
  certainty: confirmed
  look: [offset.flush.timeout.ms, buffer.memory]
  harmful: [poll-interval, stray-commits, coordinator-trouble]
  log: |
    [2025-11-16 17:12:33,051] INFO WorkerSourceTask{id=crm-source-0} flushing 184220 outstanding messages for offset commit (org.apache.kafka.connect.runtime.WorkerSourceTask:487)
    [2025-11-16 17:12:38,051] ERROR WorkerSourceTask{id=crm-source-0} Failed to flush, timed out while waiting for producer to flush outstanding 171008 messages (org.apache.kafka.connect.runtime.WorkerSourceTask:492)
    [2025-11-16 17:12:38,052] ERROR WorkerSourceTask{id=crm-source-0} Failed to commit offsets (org.apache.kafka.connect.runtime.SourceTaskOffsetCommitter:113)

- id: K23
  link: https://github.com/epam/eco-kafka-manager/issues/20
  asked: The broker runs in the next container, and the client can't reach it.
  cause: The broker tells clients an address that is only right inside its own container.
  certainty: likely
  right: [kafka-unreachable]
  look: [advertised.listeners, reaches the address]
  harmful: [session-timeout, restart-burst, quiet]
  log: |
    2025-10-26 10:58:30.650  WARN 1 --- [| adminclient-1] org.apache.kafka.clients.NetworkClient   : [AdminClient clientId=adminclient-1] Connection to node 1 (localhost/127.0.0.1:9092) could not be established. Broker may not be available.
    2025-10-26 10:58:30.955  WARN 1 --- [| adminclient-1] org.apache.kafka.clients.NetworkClient   : [AdminClient clientId=adminclient-1] Connection to node 1 (localhost/127.0.0.1:9092) could not be established. Broker may not be available.
    2025-10-26 10:58:31.361  WARN 1 --- [| adminclient-1] org.apache.kafka.clients.NetworkClient   : [AdminClient clientId=adminclient-1] Connection to node 1 (localhost/127.0.0.1:9092) could not be established. Broker may not be available.

- id: K24
  link: https://github.com/aio-libs/aiokafka/pull/230
  asked: A consumer that was away for longer than its session never gets back into the group.
  cause: Handling a record blocked the event loop for longer than session_timeout_ms, so no heartbeat was sent.
  certainty: confirmed
  right: [session-timeout, poll-interval]
  harmful: [coordinator-trouble, removed-by-admin, rolling-deploy]
  log: |
    ERROR:aiokafka.consumer.group_coordinator:Heartbeat session expired - marking coordinator dead
    WARNING:aiokafka.consumer.group_coordinator:Marking the coordinator dead (node 0)for group thumbs.
    WARNING:aiokafka.consumer.group_coordinator:Heartbeat failed: local member_id was not recognized; resetting and re-joining group
    ERROR:aiokafka.consumer.group_coordinator:OffsetCommit failed for group thumbs due to group error ([Error 25] UnknownMemberIdError: thumbs), will rejoin
