class: request-failed
meaning: A client logs a protocol error that none of the other causes explains.
impact: That request had no effect, or has to be retried.
symptoms:
  errors: [INVALID_REPLICATION_FACTOR, INVALID_PRODUCER_EPOCH, POLICY_VIOLATION, UNKNOWN_SERVER_ERROR]
steps:
  - id: read-the-broker-log
    title: Read the broker's `server.log` at the time of the error
    safety: look
    text: It often has the reason that the error code leaves out.
    verify:
      read: The client's log.
      shows: The error is gone.
      wait: 5m
