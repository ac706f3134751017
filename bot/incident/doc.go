// Package incident is the life of an incident as a pure function:
//
//	state, effects = policy.Step(state, event, now)
//
// An [Event] is what happened: alerts were delivered, a diagnosis is ready, a timer is due, somebody pressed a button.
// An [Effect] is what the caller has to do: post the card, edit it, reply in its thread, run a check, set a timer.
// Nothing here reads a clock, waits, or knows Slack, SQLite or Alertmanager.
//
// An event only records what it says. After every event the rest is derived, each part in one place: the [Stage], who
// is notified, the pages, the [Mention], the card's edit and the next check. Begin reading at step.go, which has that
// order. docs/slack.md has the promises that follow from it, and the simulator (test/sim) holds the server to
// them.
//
// The thread gets a reply only when its reader has to do something else. Slack notifies everybody in a thread of a
// reply, and nobody of an edit.
//
// [Index] finds the incident that an alert belongs to: by fingerprint, then by subject, then by what an incident's
// diagnosis explains.
//
// # Terms
//
//   - The card is the incident's message in Slack, and the root of its thread.
//   - A check is one run of a diagnosis for the incident. Exported names call it a [Look].
//   - The cause is the finding that the card shows. A later finding that only follows from it is a consequence, and
//     a restart that is to fix it is the remedy. The rules recognise that restart, and count the evictions.
//   - A [Subject] is a group, broker, topic or connector, or the cluster. The lead is the group whose diagnosis the card
//     shows.
//   - A [Trouble] is what is wrong with a subject, and its [Key] identifies it. One open card holds it. Until then it
//     is a stray, and it is a guest on a card that holds it only because it can get none of its own.
//   - A [Standing] is how a subject is doing by one check, and its [Course] is what all checks have seen so far. A
//     subject has ailed once it was measured to be in trouble.
//   - An [Outage] is a subject whose urgency is Act now.
//   - A mention is a reply that names the people on call. A [Page] is an alert that the bot posts to Alertmanager.
//   - A group has stopped if it has records to read and commits nothing. It is in a loop if its members are evicted
//     again and again.
//   - A gathering incident only lists alerts that get no thread of their own.
//   - An occurrence lasts from the start of trouble to the recovery. A relapse begins the next one, in the same thread.
//     Each field of [State] declares whether it lives for the thread, an occurrence or a check.
//   - The sender is Alertmanager or Grafana. The watcher is the part of the bot that finds trouble without an alert.
//   - An alert is the bot's if it only repeats the bot's judgement ([Alert.IsOwn]), and otherwise the user's.
//     [HoldOwnAlert] is named from the user's side, as in the manual's "your own alert".
//   - [Retired] is the silence that lasts until a group has members again. What the manual calls a retired group is a
//     [Dismissal].
//   - The card keeps its cause through a later phase of the same trouble ([State.Kept]), and may then show the steps of
//     the present diagnosis. Another cause is its rival, until a second check agrees and it takes the card.
//   - After its end, an incident is over once a check no longer finds the cause, and waking while a new alert awaits
//     its diagnosis.
//
// # Files
//
// The machine:
//
//	step.go         applies an event, and derives the rest
//	policy.go       the times and choices that can be configured
//	state.go        what is stored; upgrade.go and masking.go read what earlier releases stored
//	event.go        the events; effects.go has the effects, and decision.go what may become of an alert
//	stage.go        the stages, and the ways between them
//	episode.go      the recovery, and the relapse; flaps.go tells one more flap from another outage
//	look.go         when the next check is made; target.go says what it diagnoses, and pace.go when both slow down
//	happened.go     the timeline's entries; span.go dates an occurrence
//
// Alerts:
//
//	alert.go        an alert, its kind and its subject
//	delivery.go     what a delivery does
//	sender.go       what Alertmanager says when it is asked; silence.go has the silences
//	index.go        which incident takes an alert; related.go and absorb.go merge incidents
//	gather.go       incidents that only list alerts; overflow.go takes a subject off one
//	answers.go      what explains each alert of a card
//
// What a check measures:
//
//	standing.go     how a subject is doing; traits.go reads what the diagnosis doesn't tell
//	course.go       the same over time; halt.go and extent.go follow a stop, and loop.go a loop of evictions
//	missing.go      a consumer that stays away; hung.go one that may still hang
//	ailing.go       which subjects of a card are still in trouble
//
// What the card shows:
//
//	judge.go        what a diagnosis does to the card
//	verdict.go      the diagnosis that named the cause, and the latest; earlier.go passes them to the next check
//	origin.go       how the cause began, for checks whose evidence no longer reaches back that far
//	key.go          which findings are one trouble, and whether a check finds it present, absent or unseen
//	troubles.go     the troubles that a card of brokers holds; strays.go finds a card for the others
//	relapse.go      what reopens a card that has ended
//	roll.go         what a broker's restart excuses; consequence.go says what only follows from a group's trouble
//	cause.go        what a finding is about, and which groups have stopped for one cause
//	takeover.go     how a new cause takes the card; colour.go keeps its colour steady
//	own.go          which of its own findings leads
//	emptied.go      whether an eviction explains an empty group
//	turn.go         which checks changed the cause or the colour, so that their evidence is kept
//	others.go       several groups on one card; alongside.go groups whose troubles began together
//	outage.go       what an outage of brokers did to groups; broker_elsewhere.go one that is on another owner's card
//	caches.go       the fetch session caches of several brokers, through their restarts; slots.go has their fix
//
// People:
//
//	notify.go       whether each outage notifies anybody, or why not
//	mention.go      who is mentioned, and what they know; page.go has the pages
//	escalation.go   how a page rings again, after a silence or when an outage gets worse
//	done.go         whether a step has worked; done_answer.go has its answers, and fix.go the advised change
//	dismissal.go    cards that somebody closed; plan.go has planned work
//	notes.go        notes and logs that people give; correction.go what they say the cause was
//	owner.go        handing an incident to another team
package incident
