// Package incident is the life of an incident as a pure function:
//
//	state, effects = policy.Step(state, event, now)
//
// Events are what happened: alerts were delivered, a diagnosis is there, a
// timer is due, somebody pressed a button. Effects are what is to be done: post
// the root, edit it, say a line in its thread, look again, set a timer. Nothing
// here reads a clock, waits, or knows Slack, SQLite or Alertmanager.
//
// An incident is an episode of trouble; alerts and the watcher are its witnesses. It ends
// when its subjects were measured healthy twice and no alert fires. Where nothing that the
// bot measures was ever wrong, the alerts' end ends it. A resolved incident comes back in the
// same thread within [Policy.Reopen] as a new occurrence. Closed is final.
//
//	step.go      alerts come in, looks are planned
//	standing.go  how a subject is doing, by one diagnosis
//	cause.go     which findings are one trouble
//	judge.go     what a diagnosis does to the card
//	others.go    several groups on one card, and splitting them off
//	episode.go   the end, a relapse, flapping
//	fix.go       whether the advised change has worked
//	call.go      mentions
//
// A line is added to the thread only when its reader has to do something else, because Slack
// notifies everybody in a thread of a reply and nobody of an edit.
//
// [Index] finds the incident that an alert belongs to: by fingerprint, then by
// subject, then by what an incident's diagnosis explains.
package incident
