# Made-up logs in the libraries' wording, model-labelled. says: part of "headline (urgency) summary".
- id: commit-at-the-old-coordinator
  want: [coordinator-trouble]
  says: no member was evicted
  log: "WARN [Consumer clientId=a, groupId=mail] Offset commit failed on partition out-4 at offset 7: This is not the correct coordinator."
- id: commit-timed-out
  want: [broker-unresponsive]
  log: "WARN [Consumer clientId=a, groupId=mail] Offset commit failed on partition out-4 at offset 7: The request timed out."
- id: session-at-the-old-coordinator
  want: [coordinator-trouble]
  says: the process ran
  log: "%4|1931277909.100|SESSTMOUT|m#consumer-2| [thrd:main]: Consumer group session timed out (in join-state steady) after 10000 ms without a successful response from the group coordinator (broker 1, last error was Broker: Not coordinator)"
- id: topic-in-the-headline
  want: [topic-missing]
  says: Topic out doesn't exist
  log: "[2031-03-01T10:00:00,100][WARN ][o.a.k.NetworkClient][p] Error while fetching metadata with correlation id 2 : {out=UNKNOWN_TOPIC_OR_PARTITION}"
- id: slow-sarama-handler
  want: [slow-batch]
  says: MaxProcessingTime (can-wait)
  log: consumer/broker/1 abandoned subscription to out/0 because consuming was taking too long
- id: idle
  want: [quiet]
  log: "%6|1931277909.100|FAIL|m#producer-1| [thrd:b:9092/1]: b:9092/1: Disconnected (after 600104ms in state UP)"
- id: not-idle
  want: [request-failed]
  log: "%6|1931277909.100|FAIL|m#producer-1| [thrd:b:9092/1]: b:9092/1: Disconnected (after 1204ms in state UP)"
- id: exceptions-left-by-grep
  want: [writes-rejected]
  says: 2 ×
  log: |
    org.apache.kafka.common.errors.TimeoutException: Expiring 2 record(s) for out-1:120000 ms has passed since batch creation
    org.apache.kafka.common.errors.TimeoutException: Expiring 5 record(s) for out-1:120004 ms has passed since batch creation
- id: name-after-noise
  want: [kafka-unreachable]
  says: doesn't resolve
  log: |
    10:00:00 WARN no banner file
    10:00:01 WARN Couldn't resolve server b:9092 from bootstrap.servers as DNS resolution failed for b
- id: cluster-id
  want: [broker-error]
  says: cluster id differs (act-now)
  log: |
    [2031-03-01 10:00:00,000] ERROR Exiting Kafka due to fatal exception (kafka.Kafka$)
    kafka.common.InconsistentClusterIdException: The Cluster ID a doesn't match stored clusterId Some(b) in meta.properties.
- id: streams-partitions
  want: [streams-not-ready]
  says: about topic sum-a-changelog
  log: |
    10:00:00 ERROR stream-client [sum] All stream threads have died.
    Exception in thread "sum-StreamThread-1" org.apache.kafka.streams.errors.StreamsException: Existing internal topic sum-a-changelog has invalid partitions: expected: 6; actual: 3.
- id: last-cause
  want: [login-failed]
  says: isn't trusted
  log: |
    10:00:00 ERROR could not read
    org.apache.kafka.common.errors.SerializationException: Error deserializing key/value for partition out-0 at offset 1
      at a.b.Reader.throwTopicAuthorizationException(Reader.java:1)
    Caused by: sun.security.validator.ValidatorException: PKIX path building failed
- id: unknown-cause
  want: [undecided]
  says: "InvalidRequestException, since 10:00"
  log: |
    09:59:00 WARN no banner file
    09:59:01 WARN no banner file
    10:00:00 ERROR could not send
    java.lang.RuntimeException: wrapped
      at a.b.Mailer.send(Mailer.java:1)
    Caused by: post.office.InvalidRequestException: no stamps left
- id: error-after-a-close
  want: [undecided]
  says: message is in line 2
  log: |
    10:00:00 INFO [Consumer clientId=a, groupId=mail] Member a-1 sending LeaveGroup request to coordinator b:9092 due to the consumer is being closed
    10:05:00 ERROR out of envelopes
- id: unknown-error-without-a-level
  want: [undecided]
  says: "My guess from its wording: TLS"
  log: "mailer: could not renew the certificate"
- id: settings-are-no-errors
  want: [undecided]
  says: I know no cause in them
  log: |
    10:00:00 INFO SinkConnectorConfig values:
      errors.log.enable = false
      connection.failed.authentication.delay.ms = 100
    10:00:01 DEBUG fetched partition out-0, error=NONE, failed=0
- id: rebalance-without-a-deploy
  want: [rolling-deploy]
  says: (can-wait)
  log: |
    10:00:00 INFO Preparing to rebalance group mail in state PreparingRebalance with old generation 900 (reason: Adding new member a-1)
    10:00:01 INFO Stabilized group mail generation 901
- id: close-without-a-return
  want: [rolling-deploy]
  says: (can-wait)
  log: 10:00:00 INFO [Consumer clientId=a, groupId=mail] Member a-1 sending LeaveGroup request to coordinator b:9092 due to the consumer is being closed
- id: reason-of-a-rejoin
  want: [coordinator-trouble]
  log: "INFO [Consumer clientId=a, groupId=mail] Request joining group due to: rebalance failed due to NotCoordinatorException"
- id: no-open-connection
  want: [kafka-unreachable]
  says: "A client has lost its connections to the brokers"
  log: "10:00:00 ERROR mailer: 2/2 brokers are down\n10:10:00 ERROR mailer: 2/2 brokers are down"
- id: broker-left
  want: [broker-down]
  says: "The controller has lost a broker"
  log: "INFO [QuorumController id=1] Fencing broker 4 because its session has timed out."
- id: foreign-assignment
  want: [client-misconfigured]
  says: "A consumer is assigned a topic that it doesn't read"
  log: "java.lang.IllegalArgumentException: Assigned partition mail-2 for non-subscribed topic"
- id: coordinator-unknown
  want: [coordinator-trouble]
  says: "A consumer has to look for its coordinator again"
  log: "WARNING mail: Coordinator unknown during heartbeat"
- id: spark-fetch
  want: [request-failed]
  says: "A Spark task gets no records in time"
  log: "WARN Lost task 1.0: Failed to get records for mail out 2 77 after polling for 512"
- id: offset-gaps
  want: [client-misconfigured]
  says: "Spark expects offsets without gaps"
  log: "ERROR Got wrong record for mail out-2 even after seeking to offset 9"
- id: checkpoint
  want: [application-error]
  says: "Flink's checkpoints fail"
  log: "WARN Checkpoint 12 of job mail expired before completing."
- id: sink-commit
  want: [application-error]
  says: "A sink task can't commit its offsets"
  log: "WARN WorkerSinkTask{id=mail-0} Commit of offsets timed out"
- id: unflushed
  want: [application-error]
  says: "A producer was closed with records unsent"
  log: "WARN Producer terminating with 4 messages (90 bytes) still in queue or transit"
- id: nothing-to-commit
  want: [undecided]
  says: "A consumer commits with no new offset"
  log: "ERROR commit: Local: No offset stored"
- id: client-misuse
  want: [application-error]
  says: "The application calls its client in the wrong state"
  log: "java.lang.IllegalStateException: Consumer is not subscribed to any topics"
- id: tool-option
  want: [client-misconfigured]
  says: "A Kafka tool doesn't know an option"
  log: "Exception in thread \"main\" joptsimple.UnrecognizedOptionException: broker-list is not a recognized option"
- id: jvm-start
  want: [client-misconfigured]
  says: "The JVM can't start"
  log: "Unrecognized VM option 'UseOldThing'"
- id: registry-leader
  want: [application-error]
  says: "Schema Registry can't use its topic or its leader"
  log: "ERROR StoreException: Failed to write Noop record to kafka store."
- id: batch-expired
  want: [writes-rejected]
  says: "gave up"
  log: "ERROR send to topic out ended with error: Batch Expired"
- id: unreadable-response
  want: [client-misconfigured]
  says: "versions"
  log: "ERROR mail: Local: Bad message format\nWARN mail: Local: Waiting for coordinator"
- id: empty-fetch
  want: [quiet]
  says: "A kafka-go reader found no new records"
  log: "ERROR no messages received from kafka within the allocated time for partition 2 of out: [7] Request Timed Out: late"
- id: empty-fetch-hides-no-error
  want: [undecided]
  says: message is in line 2
  log: "ERROR no messages received from kafka within the allocated time for partition 2 of out: [7] Request Timed Out: late\nERROR printer is out of paper"
- id: partition-unknown
  want: [request-failed]
  says: "A client finds no such partition, or no leader for it"
  log: "ERROR offsets of out-2: Local: Unknown partition"
- id: reset-while-connecting
  want: [kafka-unreachable]
  says: "expects TLS"
  log: "Failed to connect to broker b:9092: read: connection reset by peer"
- id: fatal-after-harmless
  want: [undecided]
  says: "A broker had a fatal error"
  log: "[2026-12-20 10:00:00,123] INFO [Consumer clientId=c1, groupId=orders] Node 2 was unable to process the fetch request with (sessionId=1000, epoch=3): FETCH_SESSION_ID_NOT_FOUND. (org.apache.kafka.clients.FetchSessionHandler)\n[2026-12-20 10:05:00,000] FATAL Exiting Kafka due to something odd (kafka.Kafka)"
- id: fatal-among-louder-errors
  want: [undecided]
  says: message is in line 3
  log: "ERROR out of paper\nERROR out of paper\nFATAL out of ink"
- id: unclean-election
  want: [unclean-election]
  says: "Topic orders had an unclean"
  log: "[2026-12-20 10:05:00,000] INFO [QuorumController id=1] UNCLEAN partition change for orders-0 with topic ID abc: isr: [1] -> [2], leader: 1 -> 2 (org.apache.kafka.controller.ReplicationControlManager)"
- id: code-is-no-topic
  want: [topic-missing]
  says: "Topic order doesn't"
  log: "2026-12-25 12:27:26,864 ERROR KafkaError{code=UNKNOWN_TOPIC_OR_PART,val=3,str=\"Subscribed topic not available: order: Broker: Unknown topic or partition\"}"
- id: code-is-no-leaderless-topic
  want: [partitions-offline]
  says: "A topic has"
  log: "ERROR KafkaError{code=LEADER_NOT_AVAILABLE,val=5}"
- id: unknown-while-fetching
  want: [undecided]
  says: "A consumer logged this while fetching records. I don't know this exact error. Clients usually retry"
  log: "ERROR kafka reader: trouble reading partition 4 at offset 9: odd"
- id: unknown-while-joining
  want: [undecided]
  says: "Kafka Streams had a fatal error while joining"
  log: "Exception in thread \"StreamThread-1\" a.b.OddException: odd during rebalance"
- id: cause-decides-over-activity
  want: [undecided]
  says: "A producer logged this while producing. I don't know this exact error. My guess from its wording: TLS"
  log: "ERROR [Producer clientId=p] could not publish record\nCaused by: a.b.OddException: odd certificate"
- id: mail-is-not-produced
  want: [undecided]
  says: "I don't know what it means for Kafka"
  log: "ERROR could not deliver message to Bob"
- id: position-timeout
  want: [request-failed]
  says: "timed out looking up its offset"
  log: "org.apache.kafka.common.errors.TimeoutException: Timeout of 30000ms expired before the position for partition parcels-2 could be determined"
- id: iam-denied-in-franz-go
  want: [login-failed]
  says: "IAM login fails"
  log: "ERROR ping: Access denied: SASL_AUTHENTICATION_FAILED: SASL Authentication failed."
- id: names-are-no-theme
  want: [undecided]
  says: "I don't know what it means for Kafka"
  log: "ERROR [schema-reader] c.a.network.TopicMailer - Closing time at the post office partition=3"
- id: nil-pointer-is-no-lack-of-memory
  want: [undecided]
  says: "a bug, or an unexpected input"
  log: "panic: runtime error: invalid memory address or nil pointer dereference"
- id: kafka-error-before-a-louder-one
  want: [undecided]
  says: "its client library, or an earlier error. Thrown in org.apache.kafka.clients.Odd.run."
  log: |
    10:00:00 ERROR no stamps left
    10:00:01 ERROR no stamps left
    10:00:02 ERROR oops
    java.lang.IllegalStateException: odd
      at java.base/java.util.Objects.check(Objects.java:1)
      at org.apache.kafka.clients.Odd.run(Odd.java:7)
      at a.b.Mailer.send(Mailer.java:1)
- id: thrower-in-json
  want: [undecided]
  says: "Thrown in post.Ink.dry."
  log: '{"level":"ERROR","message":"oops","stack_trace":"a.b.OddException: odd\n\tat a.b.Mailer.send(Mailer.java:1)\nCaused by: post.InkException: wet\n\tat post.Ink.dry(Ink.java:2)"}'
- id: thrower-in-python
  want: [undecided]
  says: "Thrown in post/ink.py:9."
  log: |
    Traceback (most recent call last):
      File "/app/mail.py", line 3, in main
      File "/app/post/ink.py", line 9, in dry
    ValueError: wet
- id: ruby-frames-are-no-errors
  want: [undecided]
  says: message is in line 1
  log: |
    10:00:00 [warn]: out of ink
    10:00:00 [warn]: /app/mail.rb:5:in `send'
    10:00:00 [warn]: /app/mail.rb:9:in `send'
- id: end-takes-the-step-of-its-cause
  want: [application-error]
  says: "Nothing answers at that address. The line doesn't say whether it is a broker's or another service's. Thrown in post.Office.call."
  log: |
    10:00:00 ERROR WorkerSinkTask{id=mail-0} Task threw an uncaught and unrecoverable exception
    a.b.OddException: odd
    Caused by: java.net.ConnectException: Connection refused
      at post.Office.call(Office.java:2)
- id: end-with-a-cause-before-a-louder-one
  want: [broker-error]
  says: "IllegalArgumentException, since 10:00 (act-now)"
  log: |
    10:00:00 ERROR Fatal error during broker startup
    10:00:00 ERROR Fatal error during broker startup
    10:00:01 ERROR Exiting Kafka due to fatal exception
    java.lang.IllegalArgumentException: unsupported ink
- id: end-points-to-the-error-before
  want: [broker-error]
  says: Before it came an unknown error, in line 1
  log: "10:00:00 ERROR out of ink\n10:00:01 ERROR Exiting Kafka due to fatal exception"
- id: end-long-after-an-error
  want: [broker-error]
  never: ink
  log: "08:00:00 ERROR out of ink\n10:00:01 ERROR Exiting Kafka due to fatal exception"
- id: error-before-a-last-close
  want: [undecided]
  says: message is in line 1
  log: |
    10:00:00 ERROR out of envelopes
    10:00:01 INFO [Consumer clientId=a, groupId=mail] Member a-1 sending LeaveGroup request to coordinator b:9092 due to the consumer is being closed
- id: coordinator-lost-again-and-again
  want: [undecided]
  says: "keeps losing its coordinator (today)"
  log: |
    10:00:00 INFO Marking the coordinator b:9092 (id: 2147483646 rack: null) dead for group mail
    10:00:01 INFO Marking the coordinator b:9092 (id: 2147483646 rack: null) dead for group mail
    10:00:02 INFO Marking the coordinator b:9092 (id: 2147483646 rack: null) dead for group mail
- id: coordinator-found-is-not-reached
  want: [kafka-unreachable]
  log: |
    10:00:00 WARN [Consumer clientId=a, groupId=mail] Connection to node 2147483646 (b/10.0.0.1:9092) could not be established. Broker may not be available.
    10:00:01 INFO [Consumer clientId=a, groupId=mail] Discovered group coordinator b:9092 (id: 2147483646 rack: null)
- id: read-timeout-outside-a-join
  want: [broker-unresponsive]
  never: Rebalance
  log: "mailer: could not write: read tcp 10.0.0.3:5555->10.0.0.4:9092: i/o timeout"
- id: read-timeout-of-another-service
  want: [undecided]
  says: something didn't answer in time
  log: "mailer: read tcp 10.0.0.3:5555->10.0.0.4:25: i/o timeout"
- id: login-cut
  want: [login-failed]
  says: No credentials were rejected
  log: "WARN Connection to node 2 (b/10.0.0.1:9093) terminated during authentication."
- id: operator-waits
  want: [undecided]
  says: while reconciling
  log: "ERROR Reconciliation #4(timer) Kafka(post/mail): gave up at the timeout"
- id: levels-of-glog
  want: [undecided]
  says: "(unknown) That is the most serious error"
  log: "E0301 10:00:00.000001       1 mail.go:4] can't lick stamps"
- id: container-exited
  want: [undecided]
  says: message is in line 1
  log: mailer-1 exited with code 2
- id: exit-hides-no-error
  want: [undecided]
  says: message is in line 1
  log: "ERROR out of ink\nmailer-1 exited with code 2"
- id: serializer-reaches-nothing
  want: [undecided]
  says: Connection refused
  log: "ERROR send failed\norg.apache.kafka.common.errors.SerializationException: Error serializing Avro message\nCaused by: java.net.ConnectException: Connection refused"
- id: follower-ahead-of-its-leader
  want: [broker-error]
  says: rather than truncate
  log: "FATAL Exiting because log truncation is not allowed for partition mail-0, current leader's latest offset 7 is less than replica's latest offset 9"
- id: fatal-fault-behind-another-zone
  want: [broker-error]
  says: IllegalStateException, since 10:00
  log: "Mar  1 13:00:00 host kafka[7]: [2026-03-01 10:00:00,100] ERROR Encountered fatal fault: cannot load\nMar  1 13:00:00 host kafka[7]: java.lang.IllegalStateException: no such stamp"
- id: commit-before-any-join
  want: [undecided]
  says: "It may never have been one"
  log: "%4|1931277909.100|COMMITFAIL|m#consumer-2| [thrd:main]: Offset commit (manual) failed for 2/2 partition(s) in join-state init: Broker: Unknown member: out[1]@7(Broker: Unknown member)"
- id: commit-without-a-generation
  want: [undecided]
  says: "It may never have been one"
  log: "INFO [Consumer clientId=a, groupId=mail] OffsetCommit failed with Generation{generationId=-1, memberId='', protocol='null'}: The coordinator is not aware of this member."
- id: code-as-a-number
  want: [undecided]
  says: is out of its group
  log: level=WARN msg="commit rejected" group=mail error_code=22
- id: code-as-a-number-in-json
  want: [access-denied]
  log: '{"level":"error","msg":"fetch rejected","topic":"out","errorCode":29}'
- id: code-of-another-system
  want: [undecided]
  never: ACL
  log: ERROR printer is out of paper errorCode=29
- id: codec-not-built-in
  want: [client-misconfigured]
  says: lacks a compression codec (act-now)
  log: "%3|1931277909.100|ERROR|m#consumer-2| [thrd:app]: Decompression (codec 0x4) of message at 7 of 99 bytes failed: Local: Not implemented"
- id: codec-not-installed
  want: [client-misconfigured]
  says: lacks a compression codec
  log: "kafka.errors.UnsupportedCodecError: UnsupportedCodecError: Libraries for lz4 compression codec not found"
- id: pattern-matches-no-topic
  want: [topic-missing]
  says: finds no topic for its subscription
  log: '%7|1931277909.100|SUBSCRIPTION|m#consumer-2| [thrd:main]: Group "mail": no topics in metadata matched subscription'
- id: sarama-starts-at-error-level
  want: [quiet]
  says: normal start (nothing-to-do)
  log: |
    ERROR Initializing new client
    ERROR client/metadata fetching metadata for all topics from broker k:9092
    ERROR Successfully initialized new client
- id: sarama-does-not-get-through
  want: [undecided]
  never: most serious error
  log: WARN Initializing new client
- id: iam-connection-rate
  want: [limit-reached]
  says: limits the rate of new IAM connections
  log: "[ERROR] unable to initialize sasl; broker: 1, err: [0a1b]: Too many connects: SASL_AUTHENTICATION_FAILED: SASL Authentication failed"
- id: principal-changes
  want: [login-failed]
  says: identity changed between two logins
  log: "%3|1931277909.100|FAIL|m#consumer-2| [thrd:k]: k:9098/1: SASL authentication error: Cannot change principals during re-authentication from IAM.a: IAM.b"
- id: closed-before-any-login
  want: [kafka-unreachable]
  says: No login was tried
  log: "unable to request metadata: broker closed the connection immediately after a request was issued, which happens when SASL is required but not provided: is SASL missing?"
- id: closed-during-the-login
  want: [login-failed]
  says: No credentials were rejected
  log: "Error while performing SASL handshake k:9092: EOF"
- id: sync-rejected-in-kafka-go
  want: [join-sync-race]
  log: "Failed to sync group mail: [25] Unknown Member ID: the member id is not in the current generation"
- id: sync-rejected-in-kafkajs
  want: [join-sync-race]
  log: '{"level":"ERROR","message":"[Connection] Response SyncGroup(key: 14, version: 3)","clientId":"mail","error":"The coordinator is not aware of this member"}'
- id: code-in-a-nested-object
  want: [access-denied]
  log: '{"level":"warn","msg":"fetch failed","response":{"error_code":29}}'
- id: kafka-go-starts-at-error-level
  want: [quiet]
  says: normal start
  log: |
    ERROR entering loop for consumer group, mail
    ERROR joined group mail as member app@h (github.com/segmentio/kafka-go)-4be0 in generation 2
    ERROR Joined group mail as member app@h (github.com/segmentio/kafka-go)-4be0 in generation 2
- id: time-in-the-message
  want: [login-failed]
  never: "09:12"
  log: |
    2031-03-01T10:00:00Z ERROR token expired at 2031-03-01T09:12:00Z: SASL authentication failed
    2031-03-01T10:00:09Z ERROR token expired at 2031-03-01T09:12:00Z: SASL authentication failed
- id: connect-leader-lacks-the-config
  want: [client-misconfigured]
  says: Connect workers can't agree
  log: "INFO [Worker clientId=c, groupId=etl] Was selected to perform assignments, but do not have latest config found in sync request."
- id: commit-rejected-names-assign
  want: [undecided]
  says: never joined
  log: "WARNING OffsetCommit for group mail failed: [Error 25] UnknownMemberIdError: mail"
