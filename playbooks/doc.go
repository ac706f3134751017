// Package playbooks turns a diagnosis into words and the next step.
//
// A playbook is data: one YAML file per class under data/, with the meaning,
// the impact and ordered steps.
//
//	set, err := playbooks.Default()            // the embedded ones
//	step, ok := set.Next(diagnosis, done)      // the next step, values filled in
//	runbook, ok := set.Runbook(class)          // all branches, without an incident
//	msg := wording.Card(view)                  // what to say about an incident
//
// [Set.Next] picks the first step that applies to the facts of the primary finding
// and that is not done yet, and computes its values with the arithmetic shown. Package wording builds the
// messages that Slack and the terminal render. Nothing here knows Slack, reads
// a clock or does I/O besides loading files.
//
// # The files
//
//   - playbook.go, set.go, load.go, built_in.go, shared.go, compile.go: reading playbooks.
//   - extend.go, own_steps.go, site*.go, preview.go: users' changes to them.
//   - renamed.go: the earlier ids of steps, which incidents have stored.
//   - lint*.go, settings.go: their mistakes.
//   - next.go, branch.go, question.go, outcomes.go: choosing a step. worked.go and effect.go judge it afterwards.
//   - shared_steps.go, readerstep.go, changestep.go: the steps that no playbook holds.
//   - group_steps.go, logstep.go, missing_offsets.go, process_check.go, late_poll.go, hang_question.go, longer_timeout.go: particular steps.
//   - values.go, scope.go, *_facts.go: the facts that steps go by.
//   - fill.go, template.go, unnamed.go, command.go, shell.go, diff.go, hazard.go, library.go, spring.go: putting values into a step.
//   - runbook*.go: the runbooks.
//   - report.go, layout.go: the JSON report, and a user's own layout of a card.
//
// # Writing a playbook
//
// A step has an id, a title, a safety level, a text, and a `verify` that says
// how one sees that it worked. Everything else is optional:
//
//	steps:
//	  - id: raise-slots
//	    title: Set max.incremental.fetch.session.cache.slots={slots_new} on all brokers
//	    safety: change-broker          # look, change-client, change-broker, restart
//	    when: slots_new > slots        # one comparison, or the name of a condition
//	    compute:
//	      - name: slots_new
//	        expr: max(1000, demand_consumers * 1.25 * 1.25)
//	        unit: count
//	        round: up 8                # up, down or nearest, and a multiple
//	        show: "{demand_consumers} × 1.25 × 1.25 = {slots_new.exact} → {slots_new}"
//	    text: …                        # `code`, **bold**, {fact} and links; nothing else is markup
//	    command: …                     # text facts in it are quoted, see QuoteArgument
//	    avoid: {text: …, why: …}       # the popular wrong fix; happened: true if the reason tells what happened
//	    verify: {read: …, shows: …, wait: 6m}
//
// A step that changes a setting or code shows that as a diff. Lines of the form name=value are
// settings: they are said in the client's words, and the added ones are the step's command. A
// removed line whose fact is missing is left out.
//
//	diff: |-
//	  - max.poll.records={logged_batch_records}
//	  + max.poll.records={records_per_poll}
//
// A playbook with several cases has branches, which card and runbook share. The card offers `steps`,
// then the branch that a fact names, and then that branch's `then`:
//
//	decide_by: poll_delay        # without it, or if it names no branch, the first branch
//	branches:
//	  - id: too-much-work        # the runbook keeps this order, so put the main fix first
//	    if: a poll brings too much work
//	    then: slow-call
//	    steps: […]
//
// The short runbook (see [RunbookOptions]) has the title, `tells` and diff of each step without an `if`.
// `avoid` and `verify` at the top of a file hold for every step without its own. `avoid: {}` refuses
// that warning, and a step whose `remedy` it forbids doesn't get it.
//
// A step that was renamed or merged lists its earlier ids in `was`, so that open incidents keep
// their done steps and answers.
//
// `if` says the step's condition in words, for the runbook: "the group had a backlog". In a file without
// branches, steps that follow each other with the same `if` share a heading.
// Write `if: always` where `when` only
// chooses between wordings of one step; a heading shows each title once. Without an incident,
// {group} reads "the group", and a sentence that needs another value is left out. Where that
// doesn't do, give the step words of its own:
//
//	general:
//	  title: …
//	  text: …                    # in place of tells and text
//
// The runbook's frame stands beside the steps, and all of it is optional:
//
//	runbook:
//	  first: …                   # what to look at before choosing a branch
//	  command: …                 # a command for that, which only reads
//	  order: [raise-slots]       # the steps to read first; the card goes by the file's order
//	  same_as: {a-step: b-step}  # a-step repeats the fix of b-step: in that branch it is left out, and in another
//	                             # it has only its title, its general text and a reference
//	  example: {slots: 1000}     # values of facts, for diffs and texts
//	  sign: …                    # how to tell it from other causes; an undecided answer shows the first sentence
//	  fix: …                     # its main fix, to stand beside that
//	  libraries: […]             # another sign or fix `for` some libraries
//	  prevent: […]
//	  spring: […]                # what that takes with Spring Boot
//
// People find a playbook by its `symptoms` (names, errors, alerts, logs), and by the settings
// that its meaning, titles and commands name.
//
// `remedy`, on a step or in its `avoid`, says which "should I …?" in a thread it answers:
// "restart-group, add-consumers", or raise, lower or change and a setting. Lint lists the names.
//
// A step is left out while a fact that it names is not known, in a text or in `when`:
// what is unknown is neither yes nor no. has(fact) asks whether it is known. Only the consumer's name
// ({who}, {consumer}, {client}, {member}) may be missing from a sentence, which then says "the consumer".
//
// A question that takes more than one comparison has a name, which says what it means:
//
//	conditions:
//	  stands_still: committing == "no" and lag_records > 0
//
// `unless` is written like `when`, and leaves a step out where it is known to hold.
//
// A check asks where the next step depends on what it finds. Later steps go by the answer's name, which is "yes", "no",
// or "unknown" before an answer and after "can't tell" (see [wording.Situation]):
//
//	asks:
//	  name: slow_database        # steps that share a name are asked once
//	  question: Is the database slow?
//	  yes: the database is slow  # clauses for the postmortem
//	  no: the database is quick
//	  when: …                    # optional: ask only there
//	  yes_when: …                # optional: facts that answer in a person's place; no_when likewise
//	  if_yes: blocked-call       # optional: leave for that branch; if_no likewise
//
// Where a question would be the last step, a shared one follows it, which brings in the owner.
//
// A step has worked once its class is ruled out. Where that shows earlier, or elsewhere,
// `verify` has a condition as well: a question like `when`, or holds("class"),
// ruled_out("class"), can_tell("class").
//
// Slots, heap, batches and heartbeats are worked out by functions, so that your
// steps needn't repeat the sums: sessions_planned(consumers,
// followers), skew_for(sessions), slots_for(sessions), arrival_slots(per_second),
// slots_wanted(sessions, arrivals_per_second), cache_bytes(sessions,
// partitions), fit_records(limit, per_record), max_heartbeat(session),
// pause_needed(session, heartbeat); package kafkaconfig has the reasons.
//
// The sums for slots are shared: `uses: slots-for-demand` (facts demand_consumers,
// demand_followers) or `uses: slots-for-connections` (fact connections) stands in
// place of `compute` and gives slots_new with all that it is made from. They fit
// only the clients that were counted, so the built-in steps use the fact slots_needed.
//
// `uses` may also name a step of shared/group_steps.yaml, or one of a built-in playbook, as in
// `uses: poll-interval/more-time`. That step fills in the keys that this one lacks. A playbook's
// step comes without its `when`, `unless`, `if` and `was`.
//
// A value with its own `when` is left out where the condition does not hold, and
// its `otherwise` says what is missing.
//
// Settings and callbacks of clients stand under Java's names. Where the rules know the
// client's library (fact library), they are said in its words: session.timeout.ms is
// kgo.SessionTimeout for franz-go. A text with the word Java in it is left as it is.
// Where a library works another way, a step has texts for it:
//
//	libraries:
//	  - for: [librdkafka]        # title, tells, text, command, diff, avoid; what is left out
//	    text: …                  # is the step's own, but the command; `diff: none` has no diff
//
// Where the group is one of KIP-848 (fact protocol), its session and heartbeats are
// settings of the group, and its clients refuse theirs: session.timeout.ms is said as
// consumer.session.timeout.ms. A step that sets one has texts for it, which stand before
// those of a library:
//
//	kip848:
//	  title: …                   # as above, but it inherits no diff
//
// A streams group gets the same texts, with streams.session.timeout.ms. In a runbook, and where the
// protocol is unknown, a step that changes the session, the heartbeats or the assignor says that it
// is for the classic protocol.
//
// A step that raises session.timeout.ms={value} above the client's poll limit (fact
// poll_limit_seconds) gets a max.poll.interval.ms to go with it, unless it sets one itself.
// Where that limit is unknown, the step says to check it. A longer session or rebalance timeout
// also gets the request timeout that the library needs to wait for a JoinGroup. For libraries with a
// rebalance timeout of their own, write that as rebalance.timeout.ms. A step that allows pauses
// of over two minutes names the max_lag that keeps the bot from reporting them.
// Where nothing has measured the poll limit, a diff's line with {poll_limit_needed_ms} is left out, and the
// step says to double that setting.
//
// While the fact poll_timeout_open is yes, any step that raises the session begins with "If". Then,
// and while a session timeout's reason is open, a built-in playbook begins with a question about
// the consumer's log, which has up to five [richtext.Choice]s. After a poll timeout, the steps are those of
// poll-interval, and after a rejected SyncGroup those of join-sync-race. After a restart, failed
// requests or a gap they are those of session-timeout, where
// the fact log_shows has the answer, unless the playbook's own steps fit it. The answer also settles
// the questions named restarted and log_has_gap. shared/steps.yaml has that question, and the other
// steps that no playbook holds.
//
// A file with `extends` changes a playbook by the ids of its steps and branches, as
// docs/custom-playbooks.md shows. With another `class` too, the result is that class's playbook,
// and inherits all but the symptoms. [Set.ForTeam] picks a team's changes.
//
// [CommonFacts] has what follows from the library: batch_default is the number of
// records that a poll returns at most (missing where there is no such thing),
// rebalance_setting what sets the rebalance timeout.
//
// Facts are what the class's rule provides (diagnose.Rule.Provides) plus those
// of [CommonFacts], and the decisions and advised values that this package derives from
// them, such as poll_delay. Inside a code span numbers are written plain, as one copies
// them: 2072; elsewhere for reading: 2,072.
package playbooks
