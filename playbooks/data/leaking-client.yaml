class: leaking-client
meaning: "One client leaks fetch sessions: it opens a new one for every fetch or run, and the stale ones fill the cache."
impact: >-
  Other clients get no session, or lose theirs, and send full fetch requests. That lasts as long as the leaking client runs.
symptoms:
  alerts: [KafkaFetchSessionCacheFull, NumIncrementalFetchSessions]
runbook:
  first: >-
    Find out which client libraries are connected to the broker. Its `connections` metric has them in the labels
    `clientSoftwareName` and `clientSoftwareVersion`.
steps:
  - id: nothing-to-do
    title: Nothing to do
    safety: look
    if: no new session was opened for more than 4 minutes
    when: has(over)
    text: The client has stopped, or was fixed. Its sessions stay in the cache until other clients need the slots.
    verify:
      read: Sessions and evictions of this broker.
      shows: Neither rises.
      wait: 10m
  - id: stop-the-suspect
    remedy: upgrade
    title: Find the service that uses {suspect}, and upgrade it
    safety: change-client
    if: a client library that is known to leak sessions is connected
    when: has(suspect)
    text: >-
      At least {opened} sessions were opened and left in {window_seconds}, and {suspect} has {suspect_connections}
      connections here. Sarama 1.26.0 and 1.26.1 do this with every fetch and 1.26.2 doesn't (IBM/sarama#1644); tools
      built on them, such as Burrow 1.3.2 and 1.3.3, flooded caches.
    avoid: &noslots
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache.
      why: The leak would fill it again.
    general:
      title: Find the service that uses that library, and upgrade it
      text: >-
        Sarama 1.26.0 and 1.26.1 open a session with every fetch, and 1.26.2 doesn't (IBM/sarama#1644). Tools built on
        them, such as Burrow 1.3.2 and 1.3.3, have flooded caches.
    verify: &steady
      read: Sessions and evictions of this broker.
      shows: Sessions stop growing, or evictions stop, for 10 min.
      wait: 15m
  - id: update-the-client
    remedy: upgrade, stop-consumers
    title: Upgrade the client {client_id}, or stop it
    safety: change-client
    if: a log names the client
    when: has(client_id)
    text: Sarama 1.26.0 and 1.26.1 open a session with every fetch; 1.26.2 doesn't (IBM/sarama#1644).
    avoid: *noslots
    general:
      title: Upgrade that client, or stop it
    verify: *steady
  - id: ask-the-likely
    title: Check for a newer version of the likeliest clients (here {likely_clients})
    safety: look
    if: no client library stands out
    when: not has(suspect)
    text: >-
      This is a guess from the library names that connected clients report. It picks libraries that aren't known to reuse
      sessions. It misses a client that wasn't connected just then, or that reports no name, as Sarama 1.26.0 and 1.26.1 do.
      The next step identifies the client.
    avoid: *noslots
    verify: *steady
  - id: find-the-client
    title: Set `kafka.request.logger` to DEBUG for 3 min, and count new sessions per client
    safety: look
    if: no client library stands out
    when: not has(suspect)
    text: >-
      At least {opened} sessions were abandoned in {window_seconds} with hardly any new connections, so the leaking client
      reuses its connection. That points to a custom client, or to Sarama 1.26.0 or 1.26.1. The `sed` command counts
      new sessions per connection, and shows each client id and address. A healthy client opens one or two.
    command: |-
      sed -nE 's/.*clientId"?[:=]"?([^",]*).*[sS]ession_?[iI]d"?[:=]0,"?[sS]ession_?[eE]poch"?[:=]0,.*response"?:[^[]*[sS]ession_?[iI]d"?[:=][1-9].*connection"?[: ]"?([^";]*).*/\1 \2/p' kafka-request.log | sort | uniq -c | sort -rn | awk '$1 > 2' | head
    avoid: *noslots
    general:
      text: >-
        First [turn on the request
        log](https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/command-line.md#turn-on-the-request-log). The command
        then counts the new sessions per connection, and shows each client id and address. A healthy client opens one or
        two. Upgrade or stop the client at the top of the list.
    verify: *steady
  - id: let-it-expire
    remedy: wait
    title: Wait for the leaked sessions to expire
    safety: look
    if: the client is fixed or stopped
    text: >-
      A stale session is evicted only when its slot is needed and it has been unused for 120 s. So the session count stays
      high after the client is gone.
    avoid:
      remedy: restart-broker, restart-other-brokers
      text: Don't restart brokers to empty the cache.
      why: Every consumer would get `FETCH_SESSION_ID_NOT_FOUND`.
    verify: *steady
