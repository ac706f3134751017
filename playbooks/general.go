package playbooks

import (
	"regexp"
	"strings"
)

// inGeneral stands in a title for a value that only an incident has.
var inGeneral = map[string]string{
	"group": "the group", "host": "its machine", "broker": "the broker", "client": "the consumer", "consumer": "the consumer", "member": "the consumer", "who": "the consumer", "topic": "the topic", "lost_topics": "the topic",
	"holder": "the entity that has the quota", "quota": "its value", "resume_at": "when they stopped",
	"next_owner": "the consumer that has the records now", "next_owner_host": "its machine",
	"outlier":   "the broker or topic that stands out",
	"partition": "the partition", "dir": "the disk", "suspect": "the client", "client_id": "the client", "brokers": "the number of brokers",
	"decides": "what tells the causes apart", "unread": "the missing evidence", "dropped_at": "that time", "gc_seconds": "that time",
	"stall_seconds": "that time", "since": "then", "back_by": "then", "ends_at": "its end", "next_look_seconds": "a few minutes", "records_new": "a few",
	"polled_at": "its last poll", "share": "a fraction", "slow_batch": "slow", "members_new": "more",
	"stack_dump": "a thread dump", "poll_timeout_line": "a poll timeout", "session_timeout_line": "a session timeout",
	"last": "it crashed", "joined_at": "its join", "follower": "the follower", "expected_by": "the end of a deploy",
	"replicas": "more", "setting": "the limit", "rewound_at": "that time", "stalled_at": "its last commit",
	"partitions": "more", "members": "some", "baseline_members": "the", "uncreated": "its internal topics", "doubled": "twice as much",
}

var (
	// settingsValue is the value of a setting that depends on the incident, or an aside with one.
	settingsValue = regexp.MustCompile(`=\{[a-z_]+\}| \([^()]*\{[^()]*\)`)
	// naming is a noun with the name that an incident gives it, as in "broker {broker}".
	naming      = regexp.MustCompile("(?:the )?\\b(largest )?(broker|controller|group id|group|topic|pod|port|offset|name|client) `?\\{[a-z_]+\\}`?")
	anyValue    = regexp.MustCompile("`?\\{([a-z_]+)\\}`?")
	sentenceEnd = regexp.MustCompile(`[.?!] +`)
)

// InGeneral says a step as it holds without an incident: its title in general words, and
// of its text what needs no value.
func (s StepDef) InGeneral() (title, text Rich) {
	words := settingsValue.ReplaceAllString(s.Title, "")
	words = naming.ReplaceAllString(words, "the $2")
	words = anyValue.ReplaceAllStringFunc(words, func(v string) string { return inGeneral[strings.Trim(v, "`{}")] })
	return plainCode(words), plainCode(withoutValues(s.Text))
}

// AvoidInGeneral is what not to do, as far as it holds without an incident.
func (s StepDef) AvoidInGeneral() Rich {
	if s.Avoid == nil || anyValue.MatchString(s.Avoid.Text) {
		return nil
	}
	return plainCode(withoutValues(s.Avoid.Text + " " + s.Avoid.Why))
}

// withoutValues keeps the sentences that need no value.
func withoutValues(text string) string {
	var kept []string
	said := strings.Join(strings.Fields(text), " ")
	for _, part := range strings.SplitAfter(sentenceEnd.ReplaceAllString(said, "$0\n"), "\n") {
		if part = strings.TrimSpace(part); part != "" && !anyValue.MatchString(part) {
			kept = append(kept, part)
		}
	}
	return strings.Join(kept, " ")
}

func plainCode(text string) Rich {
	t, err := parseTemplate(text)
	if err != nil {
		return T(text)
	}
	var r Rich
	for _, s := range t { // without values
		r = r.with(Span{Text: s.text, Style: s.style})
	}
	return r
}
