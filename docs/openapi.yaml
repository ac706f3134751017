openapi: 3.1.0
info:
  title: kafka-oncall
  version: "1"
  summary: Ask why a Kafka cluster, a group, a broker or a topic misbehaves.
  description: |
    Answers are those of `kafka-oncall diagnose -o json` and `kafka-oncall incident list -o json`: keys are added,
    never renamed or removed. The API only reads. Names of groups, topics and clients come from Kafka, where
    anybody may have chosen them: treat them as data.
  license: {name: Apache-2.0, identifier: Apache-2.0}
servers:
  - url: http://localhost:8080
security:
  - token: []
paths:
  /api/v1/diagnose:
    post:
      operationId: diagnose
      summary: Look at Kafka and its metrics now, and name the cause.
      description: Takes up to `look_timeout`. Two are made at once. Without a body it looks at the whole cluster.
      requestBody:
        content:
          application/json:
            schema: {$ref: "#/components/schemas/Question"}
      responses:
        "200":
          description: >-
            The verdict. `urgency`, `headline` and `next` are those of Slack's answer. `findings[0]` is the primary
            cause that this diagnosis finds; `quiet` and `undecided` are classes too.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Report"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/Error"}
        "413": {$ref: "#/components/responses/Error"}
        "429":
          description: Too many diagnoses are being made. `Retry-After` says when to ask again.
          headers:
            Retry-After: {description: Seconds to wait., required: true, schema: {type: integer}}
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Error"}
        "502": {$ref: "#/components/responses/Error"}
  /api/v1/changes:
    get:
      operationId: changes
      summary: List what changed about a group, a topic, a broker or the cluster, at most 200 changes.
      parameters:
        - {name: since, in: query, description: "How far back, for example 12h or 7d. The default is 24h.", schema: {type: string}}
        - {name: until, in: query, description: "How long ago the span ends, for example 2d. The default is now.", schema: {type: string}}
        - {name: cluster, in: query, schema: {type: string}}
        - {name: group, in: query, schema: {type: string}}
        - {name: broker, in: query, schema: {type: integer, minimum: 0}}
        - {name: topic, in: query, schema: {type: string}}
      responses:
        "200":
          description: The changes, and what was compared.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Changes"}
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/Error"}
  /api/v1/incidents:
    get:
      operationId: incidents
      summary: List past and present incidents, newest first, at most 200.
      parameters:
        - {name: since, in: query, description: "Leave out what had ended before, for example 12h or 7d.", schema: {type: string}}
        - {name: cluster, in: query, schema: {type: string}}
        - {name: group, in: query, schema: {type: string}}
        - {name: broker, in: query, schema: {type: integer, minimum: 0}}
        - {name: topic, in: query, schema: {type: string}}
      responses:
        "200":
          description: The incidents.
          headers:
            X-Truncated:
              description: Says whether older incidents are left out. If so, narrow the list, or run `kafka-oncall incident list`, which has all.
              schema: {type: boolean}
          content:
            application/json:
              schema:
                type: array
                items:
                  $ref: "#/components/schemas/Incident"
                  unevaluatedProperties: false
        "400": {$ref: "#/components/responses/Error"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/Error"}
  /api/v1/incidents/{id}:
    get:
      operationId: incident
      summary: Tell one incident, with what happened when and the verdict that stands.
      parameters:
        - {name: id, in: path, required: true, schema: {type: string}}
      responses:
        "200":
          description: The incident.
          content:
            application/json:
              schema: {$ref: "#/components/schemas/Told"}
        "401": {$ref: "#/components/responses/Unauthorized"}
        "404": {$ref: "#/components/responses/Error"}
components:
  securitySchemes:
    token: {type: http, scheme: bearer, description: "A token of `api.bearer_token_files`."}
  responses:
    Error:
      description: What is wrong, and what to do about it.
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
    Unauthorized:
      description: The token is missing or wrong.
      headers:
        WWW-Authenticate: {required: true, schema: {const: Bearer}}
      content:
        application/json:
          schema: {$ref: "#/components/schemas/Error"}
  schemas:
    Changes:
      description: What changed around a subject, and what was compared.
      type: object
      required: [from, to, around]
      additionalProperties: false
      properties:
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        around: {description: "The subject, with its topics, brokers and clients.", type: object}
        onset: {description: When the trouble began. Absent without any., type: string, format: date-time}
        just_before: {description: "The changes that belong to the trouble, best fit first.", type: array, items: {$ref: "#/components/schemas/Change"}}
        releases: {description: "The changes that brought the only consumers that fail.", type: array, items: {$ref: "#/components/schemas/Change"}}
        is_job: {description: "The subject is a group whose members come and go with each of its runs.", type: boolean}
        recovered: {description: "When the subject's trouble before this one was over. Only an incident's diagnosis has it.", type: string, format: date-time}
        list: {description: "All that may touch the subject, oldest first.", type: array, items: {$ref: "#/components/schemas/Change"}}
        omitted: {type: integer}
        compared:
          description: How well each aspect was compared. An empty list of changes says nothing beyond this.
          type: array
          items:
            type: object
            required: [aspect, status]
            additionalProperties: true
            properties:
              aspect: {type: string}
              status: {type: string}
              since: {type: string, format: date-time}
              as_of: {type: string, format: date-time}
              error: {type: string}
    Change:
      description: One difference between two readings. It happened between from and to; one that came in steps went on to until.
      type: object
      required: [aspect, of, kind, from, to]
      additionalProperties: false
      properties:
        aspect: {type: string}
        of:
          type: object
          required: [kind]
          additionalProperties: false
          properties:
            kind: {description: "cluster, broker, topic, group, client or ip", type: string}
            name: {type: string}
            prefixed: {type: boolean}
            user: {type: string}
        kind: {description: "appeared, gone, recreated, started, partitions, replicas, setting, members, new_hosts, new_client_ids, subscription, assignor, protocol, offsets, allow, deny or rate", type: string}
        key: {description: "The setting, quota or operation.", type: string}
        item: {description: "The topic, partition or principal.", type: string}
        host: {type: string}
        before: {type: string}
        after: {type: string}
        names: {description: "A new group's topics, or new members' hosts or client ids.", type: array, items: {type: string}}
        first: {description: "The ACL is its resource's first.", type: boolean}
        joined: {type: integer}
        stayed: {type: integer}
        left: {type: integer}
        from: {type: string, format: date-time}
        to: {type: string, format: date-time}
        until: {type: string, format: date-time}
    Error:
      type: object
      required: [error]
      additionalProperties: false
      properties:
        error: {type: string, minLength: 1}
    Question:
      description: About a group, a broker or a topic, or about the whole cluster.
      type: object
      additionalProperties: false
      properties:
        cluster: {type: string, description: May be left out where there is only one.}
        group: {type: string}
        broker: {type: integer, minimum: 0}
        topic: {type: string}
        since: {type: string, description: "Span to judge, 1m to 24h.", examples: [30m]}
        error:
          description: >-
            The error whose cause to find, in upper or lower case: FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH
            or UNKNOWN_MEMBER_ID. It decides what is read, and which finding comes first.
          type: string
          examples: [FETCH_SESSION_ID_NOT_FOUND]
    Class:
      description: The code of a cause. Codes never change their meaning; docs/classes has a page for each.
      type: string
      pattern: ^[a-z0-9-]+$
    Confidence: {enum: [confirmed, likely, provisional, open]}
    Report:
      type: object
      required: [schema, at, target, findings, ruled_out, blind_spots, next_step, next_look_seconds, not_judged, blast_radius]
      additionalProperties: false
      properties:
        schema: {const: 1}
        at: {type: string, format: date-time}
        target:
          description: What was asked about.
          type: object
          required: [cluster, broker, group, topic]
          additionalProperties: false
          properties:
            cluster: {type: string}
            broker: {type: [integer, "null"]}
            group: {type: [string, "null"]}
            topic: {type: [string, "null"]}
        urgency:
          description: >-
            The colour of Slack's answer to the same question, or of the incident's card. It includes open incidents,
            so it may be worse than every finding. The API always gives it, and the command line never does.
          enum: [act-now, today, can-wait, nothing-to-do, unknown]
        headline: {type: string, description: The headline that goes with `urgency`.}
        next: {type: string, description: "What that answer or card says to do, in words. Absent if it says nothing."}
        error_name:
          description: The error that was looked for, if the question or its alert names one.
          enum: [FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH, UNKNOWN_MEMBER_ID]
        error_note:
          description: The answer about that error, where the first finding is about something else, such as an outage.
          type: string
        findings:
          description: Primary cause first.
          type: array
          minItems: 1
          items: {$ref: "#/components/schemas/Finding"}
        ruled_out:
          type: array
          items: {$ref: "#/components/schemas/Because"}
        blind_spots:
          description: What could not be read, and which causes that leaves open.
          type: array
          items:
            type: object
            required: [reading, status, leaves_open]
            additionalProperties: false
            properties:
              reading: {type: string}
              status: {enum: [ok, partial, empty, forbidden, timeout, unreachable, unsupported, not_exported, skipped, failed]}
              leaves_open: {type: array, items: {$ref: "#/components/schemas/Class"}}
              detail: {type: string}
        next_step:
          description: >-
            The one thing to do, null where there is none. In the API it is the playbook's step that `next` tells, and
            null where `next` says something else, such as to wait or to read a thread.
          type: [object, "null"]
          required: [playbook, step, title, safety, text]
          additionalProperties: false
          properties:
            playbook: {$ref: "#/components/schemas/Class"}
            step: {type: string}
            title: {type: string}
            safety: {enum: [look, change-client, change-broker, restart]}
            text: {type: string}
        next_look_seconds: {type: integer, minimum: 0, description: "When to look again, 0 = no need."}
        not_judged: {type: array, items: {$ref: "#/components/schemas/Class"}}
        health:
          description: How each subject is doing, whatever the cause; worst first. See api.md.
          type: array
          items:
            type: object
            required: [subject, state, urgency]
            additionalProperties: false
            properties:
              subject: {type: string}
              state: {enum: [well, recovering, unwell, unknown]}
              urgency: {enum: [act-now, today, can-wait, nothing-to-do, unknown]}
              lacks_offsets: {type: boolean, description: The group lacks committed offsets. A consumer that starts goes by auto.offset.reset.}
              signs:
                type: array
                items:
                  type: object
                  required: [kind, state, urgency]
                  additionalProperties: false
                  properties:
                    kind: {type: string}
                    state: {enum: [well, recovering, unwell, unknown]}
                    urgency: {enum: [act-now, today, can-wait, nothing-to-do, unknown]}
                    since: {type: string, format: date-time}
                    due: {type: string, format: date-time, description: "When it has caught up, loses records, or can be judged."}
                    count: {type: integer, description: "Partitions, members or requests."}
                    partial: {type: boolean, description: "With `stalled` and `unread`: another consumer of the group makes progress, or has nothing to read."}
                    expected: {type: string, enum: [usual, hour, short, confirmed], description: "Why the wait is expected: it is a job's or a sink's usual one, has come at this time of day, is short and has come twice, or somebody has said so."}
                    brokers_served: {type: boolean, description: "The bot has lately reached no broker, and that doesn't explain this sign: it began earlier, or other groups went on committing."}
                    same_members: {type: boolean, description: "With `churn`: the group keeps rebalancing, and no member comes or goes."}
                    pattern: {type: string, enum: [restarts, swings, growth], description: "With `churn`: the same hosts keep restarting, the group keeps growing and shrinking, or one host keeps adding members."}
                    partition: {type: object, properties: {topic: {type: string}, partition: {type: integer}}}
                    records: {type: integer, description: "Lag, or records rewound, skipped or deleted."}
                    group_lag: {type: integer, description: "The whole group's lag, where that is more than `records`."}
                    lag_falls: {type: boolean, description: "With `group_lag` or `queued_count`: the whole group's lag has fallen in the last minutes."}
                    queued_count: {type: integer, description: "With `behind`: the partitions that wait while their consumers work off others."}
                    queued_partition: {type: object, description: "The one of them that has waited longest.", properties: {topic: {type: string}, partition: {type: integer}}}
                    behind_seconds: {type: integer}
                    per_minute: {type: number, description: "Growth of the lag, or rate of errors."}
                    habit_seconds: {type: integer, description: Usual pause between commits or runs.}
                    unproven_since: {type: string, format: date-time, description: "The wait is left open, because the bot has watched the group since then and hasn't seen it work."}
                    request: {type: string}
                    error: {type: string}
        open_incidents:
          description: >-
            The target's open incidents whose cards aren't green, worst first. Only in the answer of POST /api/v1/diagnose,
            and absent if there is none. The findings may be milder than these; `urgency` includes them.
          type: array
          items:
            type: object
            required: [id, headline, urgency]
            additionalProperties: false
            properties:
              id: {type: string}
              headline: {type: string}
              urgency: {description: "The card's colour, named like a finding's urgency.", type: string}
              url: {description: Its thread in Slack., type: string}
        changes:
          description: What changed around the first finding's subject, and what was compared. See maintainers/specification.md.
          $ref: "#/components/schemas/Changes"
        bearing:
          description: Evidence that may matter to a first finding that is only a symptom, such as a quota. No rule rests on it.
          type: array
          items: {type: object, required: [path, value, source], additionalProperties: true}
        observations:
          description: What differs from its own past, whether or not a finding explains it. See maintainers/specification.md.
          type: array
          items:
            type: object
            required: [kind, subject, text]
            additionalProperties: false
            properties:
              kind: {type: string, description: "`writes-fell`, `partitions-silent`, `lasting-error`, `repeated-stalls` or `last-reading`. More may come."}
              subject: {type: string}
              since: {type: string, format: date-time, description: "When it began, or when the last reading was taken. Absent if unknown."}
              text: {type: string}
        evictions:
          description: A count for each group in question that has had an eviction lately, or a restart amid trouble.
          type: array
          items:
            type: object
            required: [group]
            additionalProperties: false
            properties:
              group: {type: string}
              count: {type: integer, description: The members that were evicted from `first` to `last`.}
              at_least: {type: boolean, description: There may have been more.}
              first: {type: string, format: date-time}
              last: {type: string, format: date-time}
              class: {type: string, description: "The cause of most of them since the last restart, or else before it."}
              basis: {type: string, description: "What that cause rests on: `measured`, `log` or `answer`."}
              may_be_restarts: {type: boolean, description: "They weren't seen to stall before they went, so something may have restarted them."}
              consumer: {type: string, description: Absent unless all of them hit one consumer.}
              host: {type: string}
              loop_until: {type: string, format: date-time, description: "Until when a further eviction is to be expected. Absent after a single one, and after a restart."}
              restart:
                description: The last restart since the trouble began. Only the server knows of one.
                type: object
                required: [at, stopped]
                additionalProperties: false
                properties:
                  at: {type: string, format: date-time}
                  stopped: {type: integer, description: The members that it stopped.}
                  without_leave: {type: integer, description: How many of them are known to have sent no LeaveGroup.}
                  announced: {type: boolean, description: Somebody pressed Done on a step that needs a restart.}
                  calm: {type: boolean, description: "No member has gone since, except by closing normally."}
                  relapses: {type: integer, description: Evictions of restarted consumers since.}
                  waited_seconds: {type: integer, description: "The longest rebalance since, if that lasted for minutes."}
        topic:
          description: How the topic stands, for a question about one. A rate that is unknown is absent.
          type: object
          required: [name]
          additionalProperties: false
          properties:
            name: {type: string}
            writes_per_second: {type: number, description: Records a second in the last minutes.}
            earlier_per_second: {type: number, description: "The same before a fall, or else in up to an hour before."}
            yesterday_per_second: {type: number, description: The same at this time yesterday.}
            rejected_writes: {type: boolean, description: Whether brokers reject its writes. Absent if unknown.}
            errors: {type: array, items: {type: string}, description: The codes of rejected writes that may be its own.}
            readers: {type: array, items: {type: string}, description: The groups that were judged; see `health`.}
            partitions:
              type: array
              items:
                type: object
                required: [partition, leader]
                additionalProperties: false
                properties:
                  partition: {type: integer}
                  leader: {type: integer, description: "A broker id, -1 without a leader."}
                  last_write: {type: string, format: date-time, description: The timestamp of its newest record.}
                  pause_seconds: {type: integer, description: The longest pause found before some partitions fell silent. Absent where none was looked for.}
        history_from:
          description: Where the groups' history in the offsets topic begins for this answer. Absent where none was read.
          type: string
          format: date-time
        survey:
          description: The groups behind an answer about the whole cluster.
          type: object
          required: [groups, unjudged]
          additionalProperties: false
          properties:
            groups: {type: integer}
            unjudged: {type: integer}
        furthest_behind:
          description: The three of those groups with the most lag in records, the worst first. They may be healthy.
          type: array
          items:
            type: object
            required: [group, lag]
            additionalProperties: false
            properties:
              group: {type: string}
              lag: {type: integer}
        blast_radius:
          description: What else it touches.
          type: object
          required: [lag_records]
          additionalProperties: false
          properties:
            groups: {type: array, items: {type: string}}
            topics: {type: array, items: {type: string}}
            lag_records: {type: integer, minimum: -1, description: Unread records of these groups; -1 = not known.}
            other_groups: {type: string}
        more_partitions: {type: integer, description: How many of the group's partitions are not listed.}
        more_standing_out: {type: integer, description: How many of those stand out.}
        partitions:
          description: Those of the group that was asked about, what stands out first; at most 200.
          type: array
          items:
            type: object
            required: [partition, stands_out, waiting, behind_seconds]
            additionalProperties: false
            properties:
              partition: {type: string, description: Topic and number.}
              leader: {type: integer, description: "A broker id, -1 without a leader."}
              consumer: {type: string, description: Client id of its reader.}
              member: {type: string, description: "The start of its member id, where another member has that client id and host."}
              memberless: {type: boolean, description: "Its kind of reader never joins the group, so no consumer is missing."}
              stands_out: {type: boolean, description: "It is stuck, lags more and more, or is unassigned."}
              waiting: {type: integer, description: Unread records.}
              lag_unknown: {type: boolean, description: The end of the partition couldn't be read. The value of waiting is then no measurement.}
              behind_seconds: {type: integer, description: Age of the oldest unread record.}
              gains_per_minute: {type: number, description: By how many records a minute it falls behind; negative while it catches up.}
              still_since: {type: string, format: date-time}
              level_at: {type: string, format: date-time, description: When it will have caught up at this pace.}
    Finding:
      type: object
      required: [class, family, headline, confidence, subject, citations, alternatives, decides, summary, urgency]
      additionalProperties: false
      properties:
        class: {$ref: "#/components/schemas/Class"}
        family: {type: string}
        headline: {type: string}
        confidence: {$ref: "#/components/schemas/Confidence"}
        urgency: {enum: [act-now, today, can-wait, nothing-to-do, unknown]}
        subject: {type: string, examples: [group orders]}
        summary: {type: string}
        citations:
          description: The observations that it rests on, strongest first.
          type: array
          items:
            type: object
            required: [path, value, source]
            additionalProperties: false
            properties:
              path: {type: string, description: Where it stands in the evidence.}
              restated: {type: boolean, description: The headline and summary tell the same.}
              excludes: {$ref: "#/components/schemas/Class", description: A class that it is cited against.}
              value: {type: string}
              source: {type: string}
              link: {type: string}
        alternatives:
          description: Causes that can't be told from it with what was read.
          type: array
          items: {$ref: "#/components/schemas/Because"}
        decides: {type: string, description: What would tell them apart.}
        missing: {type: array, items: {type: string}}
        explains: {type: array, items: {$ref: "#/components/schemas/Class"}}
        facts:
          type: array
          items:
            description: A number or a text, by its unit.
            type: object
            required: [name, unit]
            additionalProperties: false
            properties:
              name: {type: string}
              unit: {enum: ["", count, s, ms, bytes, percent, time, text, link]}
              number: {type: number}
              text: {type: string}
        basis: {const: logs, description: It rests on log text alone.}
        reader:
          description: The software behind its group or connector, unless that is a plain consumer.
          type: object
          additionalProperties: false
          required: [kind, sure]
          properties:
            kind: {type: string}
            name: {type: string, description: A connector's name.}
            sure: {type: boolean, description: False where only a convention suggests the kind.}
            own_protocol: {const: true, description: Its group is a streams group (KIP-1071).}
        unrelated: {const: true, description: It can't explain the alert that fires.}
        scope:
          description: The partitions and consumers that it is about, worst first, up to 50 of each.
          type: object
          additionalProperties: false
          properties:
            partitions:
              type: array
              items:
                type: object
                required: [topic, partition]
                properties: {topic: {type: string}, partition: {type: integer}}
            members:
              type: array
              items:
                type: object
                required: [name]
                properties: {id: {type: string}, name: {type: string}, host: {type: string}}
    Because:
      type: object
      required: [class, because]
      additionalProperties: false
      properties:
        class: {$ref: "#/components/schemas/Class"}
        because: {type: string}
        foremost: {type: string, description: "The first subject's part of `because`, where that is about several."}
    Incident:
      type: object
      required: [id, cluster, subject, alert, began, times, seconds, headline, state]
      properties:
        id: {type: string}
        cluster: {type: string}
        team: {type: string, description: Missing where no team owns it.}
        subject: {type: string, examples: [group orders]}
        alert: {type: string, description: "The worst that fired; KafkaWatcherTrouble stands for the bot's own watcher."}
        began: {type: string, format: date-time}
        ended: {type: string, format: date-time, description: Missing while it is open.}
        times: {type: integer, description: How often it fired.}
        seconds: {type: integer, description: How long it fired in all.}
        headline: {type: string, description: "That of its card while it is open, and its cause afterwards."}
        urgency: {description: The colour of its card., enum: [act-now, today, can-wait, nothing-to-do, unknown]}
        class: {$ref: "#/components/schemas/Class"}
        confidence: {$ref: "#/components/schemas/Confidence"}
        state: {enum: [firing, silenced, partly over, over, no news, end unknown]}
        planned_by: {type: string, description: Who had planned the work that covered all of its trouble. Missing without such a plan.}
        closed:
          type: object
          description: Missing unless somebody closed its card. `state` then still tells whether the trouble goes on.
          required: [by, order, at]
          properties:
            by: {type: string, description: Their name in Slack.}
            order: {type: string, examples: [resolved, nothing_wrong, job, ignored]}
            at: {type: string, format: date-time}
    Told:
      $ref: "#/components/schemas/Incident"
      type: object
      required: [timeline, diagnosis]
      unevaluatedProperties: false
      properties:
        timeline:
          type: array
          items:
            type: object
            required: [at, words]
            additionalProperties: false
            properties:
              at: {type: string, format: date-time}
              who: {type: string, description: Who did it; missing for the bot and for alerts.}
              words: {type: string}
        diagnosis:
          description: The verdict that stands, null where there is none. Its first finding has the card's urgency.
          anyOf:
            - {$ref: "#/components/schemas/Report"}
            - {type: "null"}
