// Package richtext holds what a message is made of, and small tools for its text. It knows no incident and no playbook.
//
// # The files
//
//   - message.go, title.go: [Message], with its spans, details, buttons and title.
//   - step.go: [Step], a playbook's step with its values filled in.
//   - snippets.go: the commands and diffs that people copy.
//   - text.go, clean.go: joining sentences, and bounding text from outside.
//   - value.go, moment.go, link.go, terms.go: how numbers, times, links and Kafka's terms are written.
//   - markdown.go: a text as Markdown.
package richtext
