# Configuration of the Prometheus JMX exporter for Kafka brokers and controllers.
# It exports what kafka-oncall and rules-brokers.yaml read, and little else:
#
#   KAFKA_OPTS=-javaagent:/opt/jmx_prometheus_javaagent.jar=9404:/opt/kafka-broker.yaml
#
# The agent adds the JVM's own metrics, such as garbage collection.
includeObjectNames:
  # Which broker this is, and when it started.
  - java.lang:type=Runtime
  - kafka.server:type=app-info,*
  - kafka.server:type=KafkaServer,name=BrokerState

  # Fetch sessions, and the clients that connect.
  - kafka.server:type=FetchSessionCache,*
  - kafka.server:type=socket-server-metrics,*

  # Requests and their errors.
  - kafka.network:type=RequestMetrics,name=ErrorsPerSec,*
  - kafka.network:type=RequestMetrics,name=RequestsPerSec,*
  - kafka.network:type=RequestMetrics,name=RequestBytes,request=FetchConsumer
  - kafka.network:type=RequestMetrics,name=TotalTimeMs,request=Heartbeat

  # Where writes wait on a slow broker.
  - kafka.network:type=RequestMetrics,name=RequestQueueTimeMs,request=Produce
  - kafka.network:type=RequestMetrics,name=LocalTimeMs,request=Produce
  - kafka.network:type=RequestMetrics,name=RemoteTimeMs,request=Produce
  - kafka.network:type=RequestMetrics,name=ResponseQueueTimeMs,request=Produce
  - kafka.server:type=KafkaRequestHandlerPool,*

  # Leaders and replicas.
  - kafka.server:type=ReplicaManager,*
  - kafka.controller:type=KafkaController,name=ActiveControllerCount
  - kafka.controller:type=ControllerStats,name=UncleanLeaderElectionsPerSec

  # These grow with the cluster: up to three series for each topic, and one for
  # each partition that a share group reads.
  - kafka.server:type=BrokerTopicMetrics,name=BytesInPerSec,*
  - kafka.server:type=BrokerTopicMetrics,name=BytesRejectedPerSec,*
  - kafka.server:type=BrokerTopicMetrics,name=FailedProduceRequestsPerSec,*
  - kafka.server:type=SharePartitionMetrics,name=AcquisitionLockTimeoutPerSec,*

# These rules only choose attributes. The series keep the exporter's default names.
rules:
  - pattern: '<>(Value|Count|Mean|50thPercentile|99thPercentile):'
  - pattern: '<>(StartTime|StartTimeMs):'
  - pattern: '<>(connections|connection-creation-total|failed-authentication-total):'
