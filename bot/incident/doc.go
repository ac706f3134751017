// Package incident is the life of an incident as a pure function:
//
//	state, effects = policy.Step(state, event, plans, now)
//
// An [Event] is what happened: alerts were delivered, a check has ended, a timer is due, somebody pressed a button.
// An [Effect] is what the caller has to do: post the card, edit it, reply in its thread, run a check, set a timer.
// Nothing here reads a clock, waits, or knows Slack, SQLite or Alertmanager.
//
// Say an alert fires for the group orders, whose consumers hang. [Index.Place] finds no [Case] of that group, so a new
// one waits in a new [State] for its first check. With that verdict, [Index.ChooseThread] decides in which thread the
// case stays. From then on each check gives it a [Reading], and its [Episode] adds those up to a cause and a [Level].
// The level decides the card's colour and, unless a [Mute] covers it, the mention and the [Page].
//
// An event only records what it says, and [Policy.Step] derives the rest, each part in one place. Begin reading at
// step.go, which has that order, and go on to the method follow in case.go. The rules are in
// docs/maintainers/specification.md, and the simulator (test/sim) holds the server to the promises of docs/slack.md.
//
// # Terms
//
//   - An incident is a thread in Slack with its cases. The card is the thread's first message, and shows the worst
//     case, which is the lead.
//   - A [Subject] is a group, broker, topic or connector, or the cluster. Brokers have a case for each [Fault].
//   - A check is one run of the diagnoses for an incident's cases. The effect that asks for it is a [RunCheck].
//   - An episode lasts from the start of a case's trouble to its recovery. It is troubled once a check has measured
//     something wrong, which an alert alone doesn't show.
//   - An occurrence lasts until all cases of a thread have recovered. A relapse begins the next one.
//   - The cause is the finding that a case shows. A later finding that only follows from it is a consequence, and a
//     restart that is to fix it is the remedy. Another cause is a rival until a second check agrees.
//   - A group has stopped if it has records to read and commits nothing. It is in a loop if its members are evicted
//     again and again, and held up if an outage of brokers hides how it is doing.
//   - An outage is a case whose urgency is Act now.
//   - A mention is a reply that names the people on call. A page is an alert that the bot posts to Alertmanager, and a
//     [Hold] is why a case has none.
//   - A list is an incident for subjects that get no thread of their own. The manual's overflow card is [KindRest].
//   - The sender is Alertmanager or Grafana. The watcher finds trouble without an alert, and gives the case a report.
//   - [Alert.IsOwn] means that an alert only repeats the bot's judgement. [HoldOwnAlert] is named from the user's side,
//     as in the manual's "your own alert".
//
// # Files
//
// The incident:
//
//	step.go      applies an event, and derives the rest
//	state.go     what is stored, and which case leads
//	effects.go   what the caller has to do; decision.go has what may become of an alert
//	policy.go    the times and choices that can be configured
//	log.go       the entries that history and the postmortem read
//
// Alerts, and the thread of a case:
//
//	alert.go     an alert; subject.go has its subject, and the key of a case
//	index.go     which case takes an alert or a report
//	delivery.go  what a delivery does
//	sender.go    what Alertmanager says of alerts and silences when it is asked
//	explain.go   which finding explains each alert
//	thread.go    which thread a case gets; join.go takes it there, and links.go links two threads
//
// Checks:
//
//	check.go     when the next one is due, and how its results reach the cases
//	request.go   what it diagnoses; earlier.go adds what the rules need of the past
//	reading.go   what it says of one subject; traits.go reads what the diagnosis doesn't tell
//	finding.go   small questions about one finding
//
// One case over time:
//
//	case.go      takes a reading, and begins or ends an episode
//	episode.go   what the readings add up to, and when the subject has recovered
//	cause.go     which cause the card shows
//	level.go     how bad the trouble is
//	stop.go      a group's stop; losses.go has its evictions, and flaps.go its relapses
//	brokers.go   the faults of brokers; caches.go follows full fetch session caches through their restarts
//	heldup.go    groups that an outage of brokers holds up
//	fix.go       whether the advised change was made, and has worked
//
// People:
//
//	edits.go     when the card is edited; replies.go says when the thread gets a reply
//	mute.go      acknowledging, silencing and closing; plan.go has planned work
//	hold.go      why a case doesn't page; page.go has the pages, and mention.go the mentions
//	done.go      whether a step has worked; answers.go has the answers to its question
//	notes.go     notes, logs and corrections that people give
package incident
