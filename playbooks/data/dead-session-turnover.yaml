class: dead-session-turnover
meaning: >-
  The fetch session cache is full of stale sessions. The broker removes one only when a new client needs its slot, and
  counts that as an eviction.
impact: >-
  Running clients are hardly affected. If short-lived clients arrive faster than stale sessions expire, new clients get no
  session and send full fetch requests.
symptoms:
  alerts: [KafkaFetchSessionCacheFull, IncrementalFetchSessionEvictionsPerSec]
runbook:
  first: >-
    Compare the broker's evictions with its `FETCH_SESSION_ID_NOT_FOUND` errors. If there are far fewer errors, the
    evicted sessions were stale. Then check whether new clients still get a session.
conditions:
  newcomers_outgrow_slots: >-
    refused == "yes" and slots_wanted(sessions_planned(demand_consumers, demand_followers), new_connections_per_second) > slots
  newcomers_are_not_counted: refused == "yes" and not has(new_connections_per_second)
steps:
  - id: nothing-to-do
    title: Nothing to do
    safety: look
    if: no new client is refused a session
    when: refused != "yes"
    text: >-
      The broker evicted {evictions} sessions in {window_seconds}, and nearly all of them were stale. {sessions} of {slots} slots are taken, but that includes stale sessions, so it doesn't
      show how many slots are needed.
    avoid: &noslots
      remedy: raise max.incremental.fetch.session.cache.slots
      text: Don't enlarge the cache for this.
      why: Stale sessions would fill it again.
    general:
      text: >-
        Nearly all evicted sessions were stale. The cache looks full, but that includes stale sessions, so it doesn't show
        how many slots are needed.
    verify: &held
      read: This broker's fetch session errors and evictions.
      shows: Still far fewer errors than evictions.
      condition: holds("dead-session-turnover")
      wait: 30m
  - id: find-the-short-lived
    title: Find cron jobs or probes that keep starting new consumers
    tells: Make them reuse one.
    safety: change-client
    if: new clients are refused a session, because stale ones hold the slots
    when: refused == "yes"
    text: >-
      {evictions} stale sessions were replaced in {window_seconds}, as fast as they expire, so new clients get none. Cron
      jobs, console consumers, health checks and Java clients before 3.5 leave a session behind at each run. Run them as
      one long-lived consumer, or update them: from 3.5 on close() ends the session.
    avoid: *noslots
    general:
      text: >-
        Cron jobs, console consumers, health checks and Java clients before 3.5 leave a session behind at each run. Run
        them as one long-lived consumer, or update them: from 3.5 on, close() ends the session.
    verify: &fewer
      read: Evictions of this broker in one 120 s wave.
      shows: Fewer than before, and new clients get a session.
      condition: ruled_out("leaking-client")
      wait: 30m
  - id: raise-slots-for-newcomers
    remedy: raise max.incremental.fetch.session.cache.slots
    title: If they must stay, set `max.incremental.fetch.session.cache.slots={slots_new}` (now {slots})
    safety: change-broker
    if: new clients are refused a session, and the short-lived ones must stay
    when: newcomers_outgrow_slots
    uses: slots-for-demand
    text: >-
      A stale session holds its slot for 120 s, so one short-lived client a second needs 120 slots besides those of the
      clients that stay. Raise the setting on all brokers that have fewer slots. That takes a rolling restart: plan it, this
      is no outage.
    command: max.incremental.fetch.session.cache.slots={slots_new}
    avoid: &firstlook
      text: Don't do this before looking for the clients.
      why: Fixing one cron job is cheaper than memory on every broker.
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` on all brokers
      text: >-
        A stale session holds its slot for 120 s, so one short-lived client a second needs 120 slots besides those of the
        clients that stay. The change takes a rolling restart. Plan it, since this is no outage.
    verify: *fewer
  - id: add-slots-for-each
    remedy: raise max.incremental.fetch.session.cache.slots
    title: If they must stay, add cache slots (at least {slots_more}; now {slots})
    safety: change-broker
    if: new clients are refused a session, and the short-lived ones must stay
    when: newcomers_are_not_counted
    compute:
      - name: at_least
        expr: evictions / window_seconds
        unit: count
        show: "at least {evictions} evictions ÷ {window_seconds} = {at_least} a second"
      - name: slots_more
        expr: arrival_slots(at_least)
        unit: count
        round: up 8
      - name: more_heap
        expr: cache_bytes(slots_more, 50.0)
        unit: bytes
        show: "→ × 120 s = {slots_more} slots more ({more_heap} of heap at 50 partitions a session); those that were refused a session come on top"
    text: >-
      A stale session holds its slot for 120 s, so one short-lived client a second needs 120 slots besides the {capacity}
      there are. The evictions count only those that got a session. It takes a rolling restart: plan it, this is no
      outage.
    avoid: *firstlook
    general:
      title: Raise `max.incremental.fetch.session.cache.slots` on all brokers
      text: A stale session holds its slot for 120 s, so one short-lived client a second needs 120 more slots.
    verify: *fewer
