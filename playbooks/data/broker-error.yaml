class: broker-error
meaning: A broker logs an error in its own configuration or storage.
impact: The broker doesn't start, stops, or leaves some of its work undone. Its partitions may be under-replicated or offline.
symptoms:
  errors: [INCONSISTENT_CLUSTER_ID, DUPLICATE_BROKER_REGISTRATION]
  logs: ["Fatal error during KafkaServer startup", "Exiting Kafka due to fatal exception"]
steps:
  - id: read-the-cause
    title: Read the last `Caused by` of the first error in `server.log`
    safety: look
    text: Later errors usually follow from the shutdown.
    avoid:
      remedy: delete-files
      text: Don't empty its log directory to make it start.
      why: It may hold a partition's only replica.
    verify:
      read: The broker's log.
      shows: The error is gone.
      wait: 5m
