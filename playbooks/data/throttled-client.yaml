class: throttled-client
meaning: Brokers throttle these consumers because they have reached their `consumer_byte_rate` quota.
impact: They can't consume any faster, so lag grows.
symptoms:
  alerts: [KafkaGroupLagGrows, fetch-throttle-time-avg]
steps:
  - id: see-the-quotas
    title: Check the `consumer_byte_rate` quota of `{client}`
    tells: Raise it unless it is intended.
    safety: look
    text: >-
      Without an entry for this client id, the default applies. If there is none either, it is a user quota: replace
      `clients` with `users`.
    command: kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --describe --entity-type clients
    avoid: &shared
      text: Don't add consumers with the same client id.
      why: They share its quota.
    verify: &faster
      read: What the group reads, and its quota.
      shows: It reads more than is written.
      wait: 10m
  - id: raise-the-quota
    title: Raise `consumer_byte_rate` of `{client}` to {doubled} a second
    safety: change-broker
    compute:
      - name: doubled
        expr: quota * 2
        unit: bytes
        show: "{quota} × 2 = {doubled}"
    text: >-
      It works at once, without a restart. If the quota belongs to a user, set it there: `--entity-type users
      --entity-name USER`.
    command: >-
      kafka-configs.sh --bootstrap-server "$BOOTSTRAP" --alter --entity-type clients --entity-name {client}
      --add-config consumer_byte_rate={doubled}
    avoid:
      text: Don't remove the quota.
      why: It keeps one client from slowing down all others.
    verify: *faster
