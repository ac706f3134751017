package ledger

import (
	"regexp"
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

// generatedSuffix matches the end of a name that a deploy makes up: a UUID, a Kubernetes pod's suffix
// (which has no vowels), anything with a digit, a hash.
var generatedSuffix = regexp.MustCompile(`[-_.][0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}$|` +
	`(-[2-9b-df-hj-np-tv-xz]{8,10})?-[2-9b-df-hj-np-tv-xz]{5}$|` +
	`[-_.][0-9a-z]*[0-9][0-9a-z]*$|` +
	`[-_.][a-f]{8,}$`)

// StemOf returns a group's id without the number or hash at its end: checkout for checkout-r146.
func StemOf(id string) string { return generatedSuffix.ReplaceAllString(id, "") }
