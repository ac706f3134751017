# The steps that no playbook holds, because they serve many causes. The code decides where each stands.
# Incidents store a step's id, so it never changes.

# Comes first while the reason for a loss is open. log_answer.go has its five answers, and `yes` words Can't tell.
log_question:
  id: ask-about-the-log
  if: the reason for its eviction is open
  title: Read the log of `{who}`{on_host} around {dropped_at}
  text: >-
    {line_limits}A restart is an exit or a new start. Failed requests are timeouts and disconnects.
    A gap is a log that pauses, or just stops. Give me that log for exact steps.
  command: kubectl logs --namespace {namespace} {pod} --all-containers --timestamps {log_options}
  safety: look
  asks:
    question: What does the log show? Pick the first answer that fits.
    yes: the consumer's log shows why it was lost
    no: the consumer's log doesn't show why it was lost
  verify: {read: The log of this client., shows: You know why it was lost., wait: 10m}

# What the card says of an answer to that question, if it offers the answer.
log_hints:
  poll-timeout: Pick “Poll timeout” if the log has `{poll_timeout_line}`{poll_log_needs}. That line doesn't count if the whole log was silent before it.
  sync-rejected: Pick “SyncGroup rejected” if `SyncGroup failed` says that the coordinator doesn't know the member.
  failed-requests: Pick “Failed requests” only for errors from before the eviction.

# Follows Can't tell to that question, unless the playbook goes on with a check of its own.
without_log:
  id: look-without-the-log
  if: its log doesn't tell
  title: Check `{who}`{on_host} for a restart, long GC or CPU throttling around {dropped_at}
  tells: Raise no timeout on a guess, because that prolongs every hang or crash.
  text: If you can't read its log, ask its owners for it. Give me that log for exact steps.
  safety: look
  verify: {read: The metrics of its process., shows: You know why it was lost., wait: 10m}

# Follows a question that would otherwise be the last step, so that every answer leads somewhere.
after_last_question:
  id: bring-in-the-owner
  title: Bring in the team that owns it, and send them this diagnosis
  text: Tell them what you have checked, and what you couldn't.
  safety: look
  verify: {read: Their answer., shows: Somebody has taken over., wait: 15m}

# For a logged error that says more than its cause's playbook. diagnose/logs has what to check for each.
logged_error:
  id: from-the-log
  title: Check {decides}

# Where the operator of each kind of reader looks first when it has stopped.
readers:
  connect-sink: &connector
    id: check-the-connector
    title: Ask Kafka Connect for the connector's state
    tells: Resume it if PAUSED, read `trace` if FAILED, else check its destination.
    text: A failed task stays down while its worker keeps running. Fix its error, then restart that task through Connect's API.
    command: curl -sS "$CONNECT"/connectors/{connector_path}/status
    safety: look
    avoid:
      remedy: restart-worker
      text: Don't restart the worker.
      why: That interrupts its other connectors.
    verify: &moves {read: The group's committed offsets., shows: They move again., wait: 2m}
  connect-source: *connector
  streams:
    id: look-at-the-reader
    title: Read the application's last exception
    tells: If there is none, check that it runs.
    text: By default an exception in a stream thread shuts the whole instance down, while its process may live on.
    safety: look
    avoid:
      remedy: restart-consumer, restart-group
      text: Don't just restart it.
      why: It may meet the same record.
    verify: *moves
  mirror:
    id: look-at-the-reader
    title: Check that MirrorMaker runs and reaches the source cluster
    tells: If so, check the group there.
    text: Its offsets are copied from the source cluster. They stop when the mirror stops, or the group there does.
    safety: look
    avoid:
      remedy: restart-consumer, restart-group, add-consumers
      text: Don't start consumers here.
      why: That would be a failover.
    verify: *moves
  job:
    id: look-at-the-reader
    title: Check the job's checkpoints and exceptions
    tells: Look for restarts or back-pressure.
    text: Flink commits when a checkpoint completes. For other software, read its log from the last commit on.
    safety: look
    avoid:
      remedy: reset-offsets, reset-to-earliest, reset-to-latest, skip-record
      text: Don't reset the group's offsets.
      why: A job that restores state ignores them.
    verify: *moves

# About the one change that came just before a trouble. A release has the id roll-back-the-release, and any other
# ask-about-the-change. {entity} is what changed, as in "topic orders".
changes:
  release:
    title: If this was a release, roll it back
    tells: The trouble began after the new consumers came at about {time}.
    text: I can't tell a release from a restart that brings the same version.
  lost-topic:
    title: Find out whether topic {item} was deleted
    tells: No new consumer joined when the group stopped reading it.
    text: &doubt The trouble began after that; I can't tell whether because of it.
  new-topic:
    title: Check whether {entity} is meant to read topic {item}
    tells: No new consumer joined then, so it probably matches their pattern.
    text: *doubt
  new-setting:
    title: Ask whether the new {key} of {entity} is meant
    tells: If not, have it removed.
    text: *doubt
  changed-setting:
    title: Ask whether the change to {key} of {entity} is meant
    tells: If not, have it set back to {before}.
    text: *doubt
  acl:
    title: Ask who manages ACLs whether the change on {entity} is meant
    tells: Authorization errors in the clients' log confirm that it hit them.
    text: *doubt
  partitions:
    title: Check that the clients of {entity} handle its new partitions
    tells: Keys now go to other partitions. Added partitions can't be removed.
    text: *doubt
  reassignment:
    title: Ask whether the reassignment of {entity} still runs
    tells: Without a throttle it competes with clients.
    text: *doubt
  record-size:
    title: Find out which producer now writes larger records to {entity}
    tells: If that is meant, the consumers must be made to cope with them.
    text: *doubt
  write-rate:
    title: Find out which producer raised the writes to {entity}
    tells: If that is meant, the consumers must be made to cope with it.
    text: *doubt
  offset-reset:
    title: Ask whether the offset reset of {entity} is meant
    tells: If not, stop it and reset {item} to {before}.
    text: *doubt
  deletion:
    title: Ask whether the deletion of {entity} is meant
    tells: Its records can't be brought back.
    text: *doubt
