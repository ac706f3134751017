extends: poll-interval
teams: [shop]
steps:
  - id: pause-the-import
    title: Pause the nightly import
    text: It floods the topic of `{group}`.
    command: shopctl import pause
    safety: change-client
---
extends: poll-interval
steps:
  - id: limit-the-call
    text: Our timeouts are in [the wiki](https://wiki.example.com/kafka/{group}).
  - id: move-work-off
    drop: true
---
extends: poll-interval
steps:
  - id: check-our-database
    when: group startsWith "orders"
    if: the group reads orders
    title: Open [the database's dashboard](https://grafana.example.com/d/postgres)
    text: Look for locks.
    safety: look
    asks:
      name: locked
      question: Is a table locked?
      yes: a table is locked
      no: no table is locked
  - id: call-the-database-team
    when: locked == "yes"
    if: a table is locked
    title: Page the database team
    text: They can end the session that holds the lock.
    safety: look
