// Package wording words the cards, the replies in their threads, and the answers to questions.
//
// It turns a [View] into a [richtext.Message], and loads no playbook: package playbooks puts the steps into the view first.
//
// # The files
//
//   - view.go, history.go, stage.go, situation.go: what is known of an incident.
//   - card.go: the card. Start at [BuildCard]. Each card_*.go words one of its lines, or one kind of card.
//   - title.go, urgency.go, notification.go, outcomes.go, layout_parts.go: the card's other parts.
//   - thread.go, more.go: the first reply, and what is behind More.
//   - replies.go, step_result.go: later news in the thread.
//   - answer*.go, open_incidents.go: the answer to a request for a diagnosis.
//   - asked*.go: the answers to questions in a thread.
//   - alerts.go, change*.go, evidence.go, harm*.go, members.go, partitions.go, suspects.go: what several messages say.
//   - shared_steps.go: the ids of the steps that no playbook holds.
//   - lists.go, limits.go: small tools.
//
// Tests that need a real playbook, and the golden files, are in package playbooks.
package wording
