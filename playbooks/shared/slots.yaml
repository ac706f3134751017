# Calculations for users' playbooks: a step names one in `uses`. The formulas
# are those of diagnose/kafkaconfig.

# Slots for the consumers and replica fetchers that need a session.
slots-for-demand:
  - name: planned
    expr: sessions_planned(demand_consumers, demand_followers)
    unit: count
    show: "{demand_consumers} consumers × 1.25 for deploys + 2 × {demand_followers} followers = {planned}"
  - name: skew
    expr: skew_for(planned)
    unit: count
  - name: want
    expr: planned * skew
    unit: count
    show: "{planned} × {skew} as the 8 shards fill unevenly = {want}"
  - name: per_session
    expr: 'has(partitions_per_session) ? partitions_per_session : 50'
    unit: count
    round: up 1
  - name: arrivals
    when: has(new_connections_per_second)
    expr: arrival_slots(new_connections_per_second)
    unit: count
    round: up 1
  - name: one_a_second
    expr: cache_bytes(arrival_slots(1.0), per_session)
    unit: bytes
  - name: arrivals_heap
    when: has(arrivals)
    expr: cache_bytes(arrivals, per_session)
    unit: bytes
    show: "120 s × {new_connections_per_second} new connections a second, at most so many short-lived clients = {arrivals} slots more ({arrivals_heap})"
    otherwise: "not included: 120 slots ({one_a_second}) if a short-lived client starts every second"
  - name: slots_new
    expr: 'slots_wanted(planned, has(new_connections_per_second) ? new_connections_per_second : 0.0)'
    unit: count
    show: "the total, rounded up to a multiple of 8 and to at least the default of 1,000 → {slots_new}"
  - name: heap
    expr: cache_bytes(slots_new, per_session)
    unit: bytes
    show: "about {heap} of heap per broker at {per_session} partitions a session"

# The same by client connections, where consumers could not be counted.
slots-for-connections:
  - name: planned
    expr: sessions_planned(connections, 0.0)
    unit: count
    show: "{connections} connections × 1.25 for deploys = {planned}"
  - name: skew
    expr: skew_for(planned)
    unit: count
  - name: want
    expr: planned * skew
    unit: count
    show: "{planned} × {skew} as the 8 shards fill unevenly = {want}"
  - name: arrivals
    when: has(new_connections_per_second)
    expr: arrival_slots(new_connections_per_second)
    unit: count
    round: up 1
  - name: one_a_second
    expr: cache_bytes(arrival_slots(1.0), 50.0)
    unit: bytes
  - name: arrivals_heap
    when: has(arrivals)
    expr: cache_bytes(arrivals, 50.0)
    unit: bytes
    show: "120 s × {new_connections_per_second} new connections a second, at most so many short-lived clients = {arrivals} slots more ({arrivals_heap})"
    otherwise: "not included: 120 slots ({one_a_second}) if a short-lived client starts every second"
  - name: slots_new
    expr: 'slots_wanted(planned, has(new_connections_per_second) ? new_connections_per_second : 0.0)'
    unit: count
    show: "the total, rounded up to a multiple of 8 and to at least the default of 1,000 → {slots_new}"
  - name: heap
    expr: cache_bytes(slots_new, 50.0)
    unit: bytes
    show: "about {heap} of heap per broker at 50 partitions a session"
