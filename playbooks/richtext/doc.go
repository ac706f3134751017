// Package richtext holds what a message is made of, and small tools for its text. It knows no incident and no playbook.
//
// Package playbooks has an alias for most types here, so their exported fields and methods are public. What only our
// own code needs of them is a function, such as [TraitsOf].
//
// # The files
//
//   - message.go, title.go: [Message], with its spans, details, buttons and title.
//   - step.go: [Step], a playbook's step with its values filled in.
//   - snippets.go: the commands and diffs that people copy.
//   - text.go, clean.go: joining sentences, and bounding text from outside.
//   - value.go, moment.go, link.go, terms.go: how numbers, times, links and Kafka's terms are written.
package richtext
