package diagnose

import (
	"cmp"
	"time"
)

// CommitSummary sums up all commits that were read, where [GroupHistory.Commits] is only a selection of them.
//
// The selection has each member's last commit, and the commits on both sides of every pause of more than 2 s in which
// nobody committed. Any other commit may be missing from it.
type CommitSummary struct {
	// RecentFrom is the moment after which the selection has a commit of every request.
	RecentFrom time.Time `json:"recent_from,omitzero"`
	// Members are those that committed or left, by id and time. An id that left and came back has one entry for each stay.
	Members []MemberCommits `json:"members,omitempty"`
	// Survivors has one entry for each record of a classic group, oldest first.
	Survivors []SurvivorCommits `json:"survivors,omitempty"`
}

// MemberCommits sums up a member's commit requests, up to its departure or the end of the log.
type MemberCommits struct {
	ID string `json:"id"`
	// Left is when a record dropped it, zero while it is a member.
	Left time.Time `json:"left,omitzero"`
	// Last is its last request, and EarlierByMS dates up to 11 before that, oldest first.
	Last        time.Time `json:"last,omitzero"`
	EarlierByMS []int64   `json:"earlier_by_ms,omitempty"`
	// FirstMove is when it first committed a higher offset than it had before, zero if it never did.
	FirstMove time.Time `json:"first_move,omitzero"`
	// LastMove is when it last committed a new offset, or else when it first committed.
	LastMove time.Time `json:"last_move,omitzero"`
	// Records is how far its last three requests moved its offsets, and GroupRecords how far all offsets moved meanwhile.
	Records      int64 `json:"records,omitempty"`
	GroupRecords int64 `json:"group_records,omitempty"`
	// LeftNothing says that the next owners of its partitions first committed no higher offsets than it had.
	LeftNothing bool `json:"left_nothing,omitempty"`
	// Detailed says that the selection has its last commits to each of its partitions.
	Detailed bool `json:"detailed,omitempty"`
}

// SurvivorCommits sums up the last dozen commit requests of each member that held partitions before a rebalance, and
// stayed through it.
type SurvivorCommits struct {
	// At and Generation are those of the record that ended the rebalance.
	At         time.Time `json:"at"`
	Generation int32     `json:"generation"`
	// Members counts them, and FewestRequests is the lowest number of requests that any of them has.
	Members        int `json:"members"`
	FewestRequests int `json:"fewest_requests"`
	// FirstSilent is the earliest of their last requests, and LastSilent the latest before the join phase ended.
	FirstSilent time.Time `json:"first_silent,omitzero"`
	LastSilent  time.Time `json:"last_silent,omitzero"`
	// IntervalMS is the longest time between two requests of one of them, up to LastSilent.
	IntervalMS int64 `json:"interval_ms,omitempty"`
	// Overdue is when each of them had missed two commits. It leaves out those with fewer than three requests.
	Overdue time.Time `json:"overdue,omitzero"`
	// Pauses are the intervals between two requests of one member that are longer than all later ones, oldest first.
	Pauses []CommitGap `json:"pauses,omitempty"`
}

func sortedCommitSummary(summary *CommitSummary) *CommitSummary {
	if summary == nil {
		return nil
	}

	members := mapped(summary.Members, func(m MemberCommits) MemberCommits {
		m.EarlierByMS = Ordered(m.EarlierByMS, func(a, b int64) int { return cmp.Compare(b, a) })
		return m
	})

	survivors := mapped(summary.Survivors, func(s SurvivorCommits) SurvivorCommits {
		s.Pauses = Ordered(s.Pauses, func(a, b CommitGap) int { return a.From.Compare(b.From) })
		return s
	})

	return &CommitSummary{
		RecentFrom: summary.RecentFrom,
		Members: Ordered(members, func(a, b MemberCommits) int {
			return cmp.Or(cmp.Compare(a.ID, b.ID), a.Last.Compare(b.Last), b.Left.Compare(a.Left))
		}),
		Survivors: Ordered(survivors, func(a, b SurvivorCommits) int {
			return cmp.Or(a.At.Compare(b.At), cmp.Compare(a.Generation, b.Generation))
		}),
	}
}
