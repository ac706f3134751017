package question

import "strings"

// labels put each kind as a question, for a button.
var labels = map[Kind]string{
	Sleep: "How urgent is it?", Lost: "Is data lost?", Twice: "Any duplicates?", Fixed: "Is it fixed?", Recurs: "Will it come back?",
	Impact: "What is the impact?", Else: "Who else is affected?", Subject: "Is NAME affected?", Brokers: "Are the brokers healthy?",
	Since: "Since when?", Until: "When will it end?", Lag: "How far behind?", Changed: "What changed?", Happened: "What happened?",
	Before: "Has it happened before?", Why: "What is the cause?", Sure: "How sure are you?", Side: "Is it Kafka or us?", Suspect: `Is "CAUSE" the cause?`,
	Where: "Where is it?", Meaning: "What does it mean?", Value: "What is SETTING?", Status: "How does it stand?", Next: "What now?",
	Steps: "What are the steps?", Avoid: "What should I avoid?", Verify: "How do I check the step?", Rights: "What access do I need?",
	Risk: "Is the step safe?", DoIt: "Can you do it?", Should: "What about REMEDY?", Silence: "Should I silence it?", Owner: "Who is on it?",
	Notify: "Will you tell me?", Did: "I did something: check", CheckAgain: "Check again", Help: "What can I ask?",
}

// Label puts the question in a few words.
func (q Question) Label() string {
	return strings.NewReplacer("NAME", q.About.Name, "CAUSE", q.Cause, "SETTING", q.Remedy.Setting, "REMEDY", q.Remedy.Words()).Replace(labels[q.Kind])
}
