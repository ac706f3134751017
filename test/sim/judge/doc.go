// Package judge scores a Slack channel against the truth of a run, simulated or real. It imports nothing of the bot,
// and reads a message as its reader would: its colour, its playbook's name, the groups that it names, and its figures and claims.
//
// scorecard.go has the rows and their targets. These files define what the rows count:
//
//   - episode.go and faults.go: what an outage is, and when its mention is due
//   - alarms.go and lookalike.go: mentions and threads without a fault
//   - cause.go and trigger.go: right and wrong causes
//   - statement*.go: false statements
//   - second_fault.go: a second fault, or a step, that a card lacks
//   - calm.go: needless changes of a card
//   - found*.go: cards that disagree with the bot's own diagnoses
//   - promise*.go: the promises of docs/slack.md
//   - paging*.go: outages with neither a page nor a true reason
//   - answered.go and bot_failure.go: what a responder's action or the bot's own failure excuses
//   - story*.go: answers about fetch session caches
//
// A true trigger isn't always the right cause: a session timeout is the cause of a freeze, but only a symptom of a
// crash. A card that names a true symptom, or says that it can't tell, is neither right nor wrong.
//
// The bot's wording is matched in card.go, trigger.go, second_fault.go, story_grade.go, statement*.go and *_words.go.
// Change those with the cards: a test fails for each pattern that [ListUnmatchedPatterns] returns.
// Sentences about several groups, and those that begin with "Earlier", aren't checked.
//
// A run is too short for a relapse after an hour. That is left to the tests of bot and bot/incident, as are the
// commands that no responder gives, alerts that name only a coordinator, and Alertmanager's inhibitions and time
// intervals.
package judge
