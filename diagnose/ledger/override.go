package ledger

import "time"

// Override is what somebody has said of a group: that it is a job, or that it is to be ignored.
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
}

// IsJob reports whether the group was said to be a job.
func (o Override) IsJob() bool { return o.Period > 0 }

// Ignores reports whether the group is ignored at a moment.
func (o Override) Ignores(now time.Time) bool { return now.Before(o.Until) }
