// Package incident is the life of an incident as a pure function:
//
//	state, effects = policy.Step(state, event, now)
//
// Events are what happened: alerts were delivered, a diagnosis is there, a
// timer is due, somebody pressed a button. Effects are what is to be done: post
// the root, edit it, say a line in its thread, look again, set a timer. Nothing
// here reads a clock, waits, or knows Slack, SQLite or Alertmanager.
//
// An event only records what it says. Four things are then derived, each in one place and after
// every event: the [Stage], the [Mention], the card's edit and the next diagnosis. Each field of
// [State] declares how long it lives. docs/slack.md has the promises that follow from this, and
// the simulator (internal/rigs/sim) holds the server to them.
//
//	step.go       the order of it all
//	stage.go      the stages, and the edges between them
//	episode.go    the recovery, and the one way back from it
//	mention.go    whether people are mentioned, and why
//	extent.go     how much of a group has stopped, and when that is news
//	look.go       when the next diagnosis is made
//	delivery.go   what alerts do; sender.go and silence.go what Alertmanager says of them
//	judge.go      what a diagnosis does to the card
//	verdict.go    the diagnosis that named the cause, and the latest one; earlier.go what the next one is told of them
//	answers.go    what explains each of its alerts
//	caches.go     the fetch session caches of several brokers, through their restarts
//	standing.go   how a subject is doing by one diagnosis; course.go and halt.go over time
//	cause.go      which findings are one trouble; effect.go what only follows from it
//	others.go     several groups on one card, and splitting them off
//	alongside.go  groups whose troubles began together; outage.go what brokers did to them
//	missing.go    a consumer that stays away, whichever cause leads
//	check.go      whether a step has worked; fix.go whether the advised change has; check_answer.go what a check found
//	dismissal.go  cards that somebody closed
//	upgrade.go    incidents that an earlier release stored
//
// A line is added to the thread only when its reader has to do something else, because Slack
// notifies everybody in a thread of a reply and nobody of an edit.
//
// [Index] finds the incident that an alert belongs to: by fingerprint, then by
// subject, then by what an incident's diagnosis explains.
package incident
