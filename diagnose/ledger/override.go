package ledger

import (
	"regexp"
	"strings"
	"time"
)

// Override is what somebody has said of a group: that it is a job, that it is to be ignored, or what its waits are.
type Override struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	// Topic is set in place of Group for a topic that is ignored.
	Topic string `json:"topic,omitempty"`
	// Period is how often the job runs; 0 for a group that is ignored.
	Period time.Duration `json:"period,omitempty"`
	// By is who said so, and ByID their id in Slack.
	By   string    `json:"by"`
	ByID string    `json:"by_id,omitempty"`
	At   time.Time `json:"at"`
	// Retired says that the group is ignored only until it reads again.
	Retired bool `json:"retired,omitempty"`
	// Until is when the group is watched again; zero for a job.
	Until time.Time `json:"until,omitzero"`

	// Answer is about the waits that began at Waits. A group may have any number of answers beside its one job or ignore.
	Answer WaitAnswer  `json:"answer,omitempty"`
	Waits  []time.Time `json:"waits,omitempty"`
}

// WaitAnswer is what somebody says of a group's wait.
type WaitAnswer string

// The answers.
const (
	ExpectedAtThisHour WaitAnswer = "this-hour"
	ExpectedAtAnyHour  WaitAnswer = "any-hour"
	// NotExpected keeps such waits from becoming a habit.
	NotExpected WaitAnswer = "outage"
	// ExpectedEnd lets any group with the same [StemOf] stop for good, while another one reads its topics.
	ExpectedEnd WaitAnswer = "end"
)

// IsJob reports whether the group was said to be a job.
func (o Override) IsJob() bool { return o.Period > 0 }

// Ignores reports whether the group is ignored at a moment.
func (o Override) Ignores(now time.Time) bool { return now.Before(o.Until) }

// madeUp matches what a deploy makes up in an id: a UUID, a Kubernetes pod's suffix (which has no vowels), a word that is a
// hash or mixes letters and digits at random, and any number.
var madeUp = regexp.MustCompile(`[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}|` +
	`(-[2-9b-df-hj-np-tv-xz]{8,10})?-[2-9b-df-hj-np-tv-xz]{5}$|` +
	`\b[0-9a-f]{7,}\b|\b[a-z]*([0-9]+[a-z]+){2,}[0-9]*\b|[0-9]+`)

// StemOf returns a group's id with a star for each number or hash: checkout-r* for checkout-r146.
func StemOf(id string) string {
	// A regular expression sees no word's end at an underscore.
	words := strings.Split(id, "_")
	for i, word := range words {
		words[i] = madeUp.ReplaceAllString(word, "*")
	}
	return strings.Join(words, "_")
}
