package incident

import "time"

// Policy holds the times and choices that govern an incident's life.
type Policy struct {
	// CheckTimes are the times of the checks, counted from the start of an occurrence. After the last of them, Every is the
	// time between two checks while the incident fires.
	CheckTimes []time.Duration `yaml:"looks"`
	Every      time.Duration   `yaml:"every"`
	// MinGap is the least time between two checks that no person asked for.
	MinGap time.Duration `yaml:"min_gap"`
	// Confirm is how long after an incident's end the checks go on, to confirm a provisional verdict. A restart burst,
	// for example, is confirmed only after two periods of 120 s without errors and a scrape, at most 15 min after the
	// broker's start.
	Confirm time.Duration `yaml:"confirm"`
	// Reopen is how long a resolved incident may come back in its thread.
	Reopen time.Duration `yaml:"reopen"`
	// News is how long an alert may fire without being sent again; it must be
	// above Alertmanager's repeat_interval (4 h by default).
	News time.Duration `yaml:"news"`
	// Ask is how often the sender is asked whether it mutes an alert. With 0, it is asked only when News is overdue.
	// The caller sets it.
	Ask time.Duration `yaml:"-"`
	// Join is how long after its start, or its last verdict, an incident takes in alerts on other subjects that its
	// cause explains.
	Join time.Duration `yaml:"join"`
	// Call says that people are mentioned for what can't wait. CallAgain is how often that is repeated until somebody
	// acknowledges it, 0 for never. The caller sets both.
	Call      bool          `yaml:"-"`
	CallAgain time.Duration `yaml:"-"`
	// Paging says which incidents get pages. The caller sets it.
	Paging Paging `yaml:"-"`
	// FirstStart is when the bot first ran with its database, zero if an earlier release did. The caller sets it.
	FirstStart time.Time `yaml:"-"`
	// BroadcastRefired also shows the reply about a relapse in the channel.
	BroadcastRefired bool `yaml:"broadcast_refired"`
}

// DefaultPolicy returns the timing of an incident when the configuration sets none. For example, the bot diagnoses a
// firing incident again 1, 3, 5 and 15 minutes after its start and then every 15 minutes, and trouble that returns
// within 12 hours reopens the same Slack thread.
func DefaultPolicy() Policy {
	return Policy{
		CheckTimes: []time.Duration{time.Minute, 3 * time.Minute, 5 * time.Minute, 15 * time.Minute},
		Every:      15 * time.Minute,
		MinGap:     10 * time.Second,
		Confirm:    20 * time.Minute,
		Reopen:     12 * time.Hour,
		News:       4*time.Hour + 30*time.Minute,
		Join:       15 * time.Minute,
	}
}

// nextCheck returns when the bot should next check Kafka for an incident whose present trouble began at since. By
// default the checks come 1, 3, 5 and 15 min after that start, and then at a fixed interval. A check that would come
// sooner than [Policy.MinGap] from now is skipped.
func (p Policy) nextCheck(since, now time.Time) time.Time {
	for _, d := range p.CheckTimes {
		if at := since.Add(d); at.Sub(now) >= p.MinGap {
			return at
		}
	}
	return now.Add(max(p.Every, p.MinGap, time.Second))
}
