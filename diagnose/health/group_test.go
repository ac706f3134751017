package health

import (
	"fmt"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

var askedAt = time.Date(2026, 12, 21, 8, 0, 0, 0, time.UTC)

func ago(seconds int) time.Time { return askedAt.Add(-time.Duration(seconds) * time.Second) }

// flowing is a partition of member m that gets in records a second and commits out.
func flowing(lag, in, out int64) diagnose.PartitionProgress {
	const end = 10_000_000
	p := diagnose.PartitionProgress{Owner: "m", End: end, Committed: end - lag, Still: ago(2), CommitAt: ago(2), PauseSeconds: 5}
	p.Topic = "t"
	for _, s := range []int64{600, 130} {
		p.Ends = append(p.Ends, diagnose.Sample{T: ago(int(s)), V: float64(p.End - in*s)})
		p.Commits = append(p.Commits, diagnose.Sample{T: ago(int(s)), V: float64(min(p.Committed-out*s, p.End-in*s))})
	}
	if in > 0 {
		p.Oldest = ago(int(lag / in))
	}
	return p
}

// stopped gets a record a second, and kept up until some seconds ago.
func stopped(seconds int) diagnose.PartitionProgress {
	p := flowing(int64(seconds), 1, 0)
	p.Still, p.CommitAt = ago(seconds), ago(seconds)
	for i := range p.Commits {
		p.Commits[i].V = min(p.Commits[i].V, p.Ends[i].V)
	}
	return p
}

type partition = diagnose.PartitionProgress

func edited(p partition, edit func(*partition)) partition {
	edit(&p)
	return p
}

// groupOf builds a group whose one member comes and goes at the given ages.
func groupOf(changes []int, parts ...partition) diagnose.Group {
	read := diagnose.Reading{Status: diagnose.StatusOK}
	g := diagnose.Group{Reading: read, ID: "g", ProtocolType: "consumer", LagReading: read, Lag: []diagnose.LagPoint{{At: askedAt}}}
	g.History, g.Progress = diagnose.GroupHistory{Reading: read, Baseline: true}, diagnose.Progress{Reading: read, Since: ago(960)}
	held := []diagnose.TopicPartition{{Topic: "t"}}
	for i, age := range changes {
		r := diagnose.GroupRecord{At: ago(age), Generation: int32(10 + i)}
		if i%2 == 0 {
			r.Members = []diagnose.RecordMember{{ID: "m", Partitions: held}}
		}
		g.History.Records = append(g.History.Records, r)
	}
	g.Snapshots = []diagnose.GroupSnapshot{{At: askedAt, State: "Stable", Members: []diagnose.Member{{ID: "m", Partitions: held}}}}
	for i, p := range parts {
		if p.Partition = int32(i); len(changes)%2 == 0 {
			p.Owner, g.Snapshots[0] = "", diagnose.GroupSnapshot{At: askedAt, State: "Empty"}
		}
		g.Progress.Partitions = append(g.Progress.Partitions, p)
	}
	return g
}

func TestGroup(t *testing.T) {
	const day = 86400
	service, job := []int{30 * day}, []int{1420, 1400, 820, 800, 220, 200}
	limited := func(g diagnose.Group, seconds int) diagnose.Group { g.MaxLagSeconds = seconds; return g }
	ranOnce := func(in int64) diagnose.Group {
		g := groupOf([]int{310, 300}, edited(flowing(300, in, 0), func(p *partition) { p.Still, p.CommitAt = ago(300), ago(300) }))
		g.History.Records[0].Generation = 1
		return g
	}
	idle := func(lag int64, producers *int, lastWrite int) diagnose.Group {
		return groupOf(service, edited(flowing(lag, 0, 0), func(p *partition) {
			p.Still, p.CommitAt, p.Oldest, p.Stable, p.TransactionalProducers = ago(900), ago(900), ago(lastWrite), p.End, producers
		}))
	}
	visitor := groupOf([]int{390, 300}, stopped(300))
	visitor.Schedule.Brief = true
	console := groupOf([]int{660, 300}, stopped(300))
	console.History.Records[0].Members[0].ClientID = "console-consumer"
	expiring := groupOf(job, stopped(200))
	expiring.Progress.Topics = []diagnose.TopicProgress{{Topic: "t", RetentionMS: 300_000}}
	timedOut := groupOf(job, stopped(200))
	timedOut.History = diagnose.GroupHistory{Reading: diagnose.Reading{Status: diagnose.StatusTimeout}}
	standalone := groupOf(nil, edited(stopped(900), func(p *partition) { p.PauseSeconds = 0 }))
	standalone.ProtocolType = ""
	forbidden := groupOf(service, flowing(5, 1, 1))
	forbidden.LagReading.Status = diagnose.StatusForbidden
	unowned := edited(stopped(900), func(p *partition) { p.Topic, p.Owner = "old", "" })
	dropped := groupOf(service, flowing(3, 1, 1), unowned)
	oldVersion := diagnose.GroupRecord{At: ago(31 * day), Generation: 9, Members: []diagnose.RecordMember{{ID: "old", Partitions: []diagnose.TopicPartition{{Topic: "old"}}}}}
	dropped.History.Records = append([]diagnose.GroupRecord{oldVersion}, dropped.History.Records...)
	lockedOut := groupOf([]int{895}, flowing(3, 1, 1), unowned)
	lockedOut.History.Records[0].Generation = 1
	lagTimedOut := groupOf(service)
	lagTimedOut.LagReading.Status = diagnose.StatusTimeout
	cutShort := func(by int64) diagnose.Group {
		p := stopped(400)
		g := groupOf(service, p)
		g.History.Status, g.History.Commits = diagnose.StatusPartial, []diagnose.Commit{{At: p.CommitAt, TopicPartition: p.TopicPartition, Offset: p.Committed + by}}
		return g
	}
	silent := groupOf(service, edited(stopped(day), func(p *partition) { p.Committed, p.Commits, p.Still = -1, nil, time.Time{} }))
	silent.Progress.Topics = []diagnose.TopicProgress{{Topic: "t", RetentionMS: 1000 * day}}
	quiet := func(others ...partition) diagnose.Group {
		p := edited(stopped(200), func(p *partition) { p.Still, p.PauseSeconds = ago(500), 600 })
		g := groupOf(service, append([]partition{p}, others...)...)
		g.History.Commits = []diagnose.Commit{
			{At: ago(1100), TopicPartition: p.TopicPartition, Offset: p.Committed - 1}, {At: p.Still, TopicPartition: p.TopicPartition, Offset: p.Committed},
		}
		return g
	}
	shared := func(togetherFor int) diagnose.Group {
		g := groupOf([]int{900}, flowing(3, 1, 1), unowned)
		m := g.History.Records[0].Members[0]
		g.History.Records = append([]diagnose.GroupRecord{{At: ago(900 + togetherFor), Generation: 9, Members: []diagnose.RecordMember{oldVersion.Members[0], m}}}, g.History.Records...)
		g.Snapshots[0].Members = append(g.Snapshots[0].Members, diagnose.Member{ID: "new"})
		return g
	}
	for _, c := range []struct {
		name  string
		group diagnose.Group
		alert string
		want  string
	}{
		{"keeps up", groupOf(service, flowing(5000, 1000, 1000)), "", "well nothing-to-do"},
		{"schedule not read in time", timedOut, "", "unknown unknown unread"},
		{"schedule not read in time, past its limit", limited(timedOut, 60), "", "unwell act-now unread"},
		{"commits without joining, and stopped", standalone, "", "unknown unknown unread"},
		{"lag not readable", forbidden, "", "unknown unknown"},
		{"one partition stuck", groupOf(service, stopped(400), flowing(3, 1, 1)), "", "unwell act-now stalled"},
		{"a marker for each producer", idle(12, new(12), 895), "", "well nothing-to-do"},
		{"markers and an aborted record", idle(3, new(2), 895), "", "unknown unknown stalled"},
		{"markers, if any producer is transactional", idle(2, nil, 895), "", "unknown unknown stalled"},
		{"too many for markers", idle(40, new(2), 895), "", "unwell act-now stalled"},
		{"no producer is transactional", idle(2, new(0), 895), "", "unwell act-now stalled"},
		{"records that came after the last commit", idle(2, new(2), 700), "", "unwell act-now stalled"},
		{"stuck for a moment", groupOf(service, stopped(90)), "", "unknown unknown stalled"},
		{"about to stall, not slow", groupOf(service, stopped(117)), "", "unknown unknown stalled"},
		{"rare commits", groupOf(service, edited(stopped(400), func(p *partition) { p.PauseSeconds = 600 })), "", "well nothing-to-do"},
		{"transaction marker", groupOf(service, edited(flowing(1, 0, 0), func(p *partition) { p.Still = ago(900) })), "", "well nothing-to-do"},
		{"old topic", dropped, "", "well nothing-to-do"},
		{"a topic that no member was seen to give up", groupOf(service, flowing(3, 1, 1), unowned), "", "unknown unknown unread"},
		{"nobody has missed it for days", groupOf(service, flowing(3, 1, 1), edited(unowned, func(p *partition) { p.Oldest = ago(2 * day) })), "", "well nothing-to-do"},
		{"its reader is locked out", lockedOut, "", "unwell act-now unread"},
		{"offsets not read in time", lagTimedOut, "", "unknown unknown timed-out"},
		{"newest commits not read in time", cutShort(-50), "", "unknown unknown timed-out"},
		{"only older commits not read in time", cutShort(0), "", "unwell act-now stalled"},
		{"a new partition stays unassigned", groupOf(service, flowing(3, 1, 1), edited(stopped(400), func(p *partition) { p.Owner, p.Committed = "", -1 })), "", "unwell act-now unread"},
		{"one backlog ends, the next is read", groupOf(service, flowing(9000, 1, 30), edited(flowing(9, 1, 1), func(p *partition) { p.Commits = nil }), stopped(400)), "", "recovering nothing-to-do behind"},
		{"too slow", groupOf(service, flowing(1000, 6, 4)), "", "unwell today behind"},
		{"30 hours behind", groupOf(service, flowing(30*3600*4, 4, 4)), "", "unwell act-now behind"},
		{"steady delay", groupOf(service, flowing(1200, 4, 4)), "", "unknown unknown behind"},
		{"steady delay, with an alert on lag", groupOf(service, flowing(1200, 4, 4)), "kafka_consumergroup_lag > 100", "unwell can-wait behind"},
		{"steady delay after keeping up", groupOf(service, edited(flowing(1200, 4, 4), func(p *partition) { p.Commits[0].V = p.Ends[0].V })), "", "unwell can-wait behind"},
		{"never commits", silent, "", "unknown unknown stalled"},
		{"never commits, past its limit", limited(silent, 600), "", "unwell act-now stalled"},
		{"a quiet partition rests", quiet(), "", "unknown unknown stalled"},
		{"a quiet partition rests, and another is read", quiet(flowing(0, 0, 0)), "", "unwell act-now stalled"},
		{"a service that shared the group id left, and the other grew", shared(900), "", "unwell act-now unread"},
		{"a deploy swaps the topic, member by member", shared(30), "", "well nothing-to-do"},
		{"delay within its limit", limited(groupOf(service, flowing(1200, 4, 4)), 600), "", "well nothing-to-do"},
		{"catching up, a partition at a time", groupOf(service, flowing(9000, 1, 30), stopped(400)), "", "recovering nothing-to-do behind"},
		{"catching up past its limit", limited(groupOf(service, flowing(9000, 1, 30)), 120), "", "unwell today behind"},
		{"timestamps show no arrival", groupOf(service, flowing(1000, 0, 4)), "", "unknown unknown behind"},
		{"a second read shows arrival", groupOf(service, edited(flowing(1000, 0, 4), func(p *partition) {
			p.Misdated, p.Recheck = true, diagnose.Recheck{AfterMS: 3000, Written: 18}
		})), "", "unwell today behind"},
		{"between runs", groupOf(job, stopped(200)), "", "well nothing-to-do between-runs"},
		{"between runs, and a member left", groupOf(job, stopped(200)), "kafka_oncall_group_member_lost_total > 0", "well nothing-to-do between-runs"},
		{"between runs, with an alert on lag", groupOf(job, stopped(200)), "kafka_consumergroup_lag > 100", "unwell today unread"},
		{"between runs, past its limit", limited(groupOf(job, stopped(200)), 60), "", "unwell act-now unread"},
		{"between runs, and retention is short", expiring, "", "unwell act-now expiring"},
		{"runs that read nothing", groupOf(job, stopped(900)), "", "unwell act-now unread"},
		{"missed its run", groupOf([]int{2020, 2000, 1420, 1400}, stopped(1400)), "", "unwell act-now unread"},
		{"has just left", groupOf([]int{day, 30}, stopped(30)), "", "unknown unknown unread"},
		{"ran once, and records wait on a topic that is idle now", ranOnce(0), "", "unknown unknown unread"},
		{"ran once, and records keep coming", ranOnce(1), "", "unknown unknown unread"},
		{"a console consumer read for 6 minutes", console, "", "unknown unknown unread"},
		{"somebody read for 90 s", visitor, "", "unknown unknown unread"},
		{"a job's next run begins", groupOf(append(job, 2), stopped(200)), "", "well nothing-to-do"},
		{"a job's next run begins after one that failed", groupOf(append(job, 2), stopped(900)), "", "unwell act-now stalled"},
		{"a slow batch takes over a minute", groupOf(service, edited(flowing(2000, 10, 4), func(p *partition) { p.Still = ago(70) }), stopped(200)), "", "unwell today behind"},
		{"died on Friday", groupOf([]int{30 * day, 3 * day}, stopped(3*day)), "", "unwell act-now unread"},
		{"abandoned", groupOf([]int{30 * day, 6 * day}, stopped(6*day)), "", "well nothing-to-do abandoned"},
		{"skipped", groupOf(service, edited(flowing(3, 1, 1), func(p *partition) { p.Jump = diagnose.OffsetJump{At: ago(60), From: 10, To: 900} })), "", "unwell today skipped"},
		{"stale commit", groupOf(service, edited(flowing(3, 100, 100), func(p *partition) { p.Jump = diagnose.OffsetJump{At: ago(60), From: 900, To: 400} })), "", "well nothing-to-do"},
	} {
		t.Run(c.name, func(t *testing.T) {
			e := diagnose.Evidence{At: askedAt, WindowSeconds: 600, Target: diagnose.Target{Group: "g"}}
			if c.alert != "" {
				e.Trigger = &diagnose.Trigger{Expression: c.alert}
			}
			h := Group(&facts.Facts{Evidence: &e}, &c.group)
			got := fmt.Sprint(h.State, " ", h.Urgency)
			if len(h.Signs) > 0 {
				got += " " + string(h.Signs[0].Kind)
			}
			if got != c.want {
				t.Errorf("%s, want %s: %+v", got, c.want, h.Signs)
			}
		})
	}
}

func TestATrialRunBeforeTheWindowWakesNobody(t *testing.T) {
	g := groupOf([]int{2010, 2000}, stopped(2000))
	g.History.Records = []diagnose.GroupRecord{{At: ago(2000), Generation: 2}}
	for joined, want := range map[int]diagnose.Urgency{2010: diagnose.UrgencyUnknown, 9000: diagnose.ActNow} {
		e := diagnose.Evidence{At: askedAt, WindowSeconds: 600}
		e.Basics.Unread = []diagnose.UnreadGroup{{Group: "g", Joined: ago(joined), Left: ago(2000)}}
		if h := Group(&facts.Facts{Evidence: &e}, &g); h.Urgency != want {
			t.Errorf("joined %d s ago: %s, want %s", joined, h.Urgency, want)
		}
	}
}

func TestAReaderThatNeverJoinsIsNotWellWhileItMayHaveStalled(t *testing.T) {
	for rested, want := range map[int]diagnose.Urgency{20: diagnose.NothingToDo, 80: diagnose.UrgencyUnknown, 230: diagnose.Today} {
		g := groupOf(nil, stopped(rested), flowing(3, 1, 1))
		g.ProtocolType = ""
		if h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g); h.Urgency != want {
			t.Errorf("no commit for %d s: %s, want %s", rested, h.Urgency, want)
		}
	}
}

func TestAPartlyReadGroupIsNotWell(t *testing.T) {
	const ok, partial = diagnose.StatusOK, diagnose.StatusPartial
	for _, c := range []struct {
		lag, progress diagnose.Status
		want          diagnose.Urgency
	}{{ok, ok, diagnose.NothingToDo}, {partial, ok, diagnose.UrgencyUnknown}, {ok, partial, diagnose.UrgencyUnknown}} {
		g := groupOf([]int{9000}, flowing(3, 1, 1))
		g.LagReading.Status, g.Progress.Status = c.lag, c.progress
		if h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g); h.Urgency != c.want {
			t.Errorf("lag %s, progress %s: %s, want %s", c.lag, c.progress, h.Urgency, c.want)
		}
	}
}

// The watcher has only the group's total over time, and a dropped topic's lag is part of that.
func TestADroppedTopicIsNoBacklogInTheTotal(t *testing.T) {
	g := groupOf([]int{900}, flowing(3, 1, 1), edited(stopped(600), func(p *partition) { p.Topic, p.Owner = "old", "" }))
	g.Progress.Since, g.Lag = time.Time{}, nil
	for age := int64(600); age >= 0; age -= 30 {
		g.Lag = append(g.Lag, diagnose.LagPoint{At: ago(int(age)), Total: 603 - age, EndTotal: 10_603 - 2*age, CommittedTotal: 10_000 - age})
	}
	g.Progress.Partitions[1].Oldest = time.Time{} // nor does it date records
	if h := Group(&facts.Facts{Evidence: &diagnose.Evidence{At: askedAt, WindowSeconds: 600}}, &g); h.State != diagnose.Healthy {
		t.Errorf("%+v", h)
	}
}

// librdkafka works off one partition at a time. In a young group only the commits show that it has a backlog there.
func TestAYoungGroupsPartitionsWaitTheirTurn(t *testing.T) {
	for lag, stalled := range map[int64]bool{534: false, 90: true} {
		read := edited(flowing(lag, 20, 20), func(p *partition) { p.Commits, p.Oldest = nil, ago(4) })
		g := groupOf([]int{125}, read, edited(stopped(400), func(p *partition) { p.Committed, p.Commits = -1, nil }))
		g.History.Commits = []diagnose.Commit{
			{At: ago(7), TopicPartition: read.TopicPartition, Offset: read.Committed - 99}, {At: ago(2), TopicPartition: read.TopicPartition, Offset: read.Committed},
		}
		if got := timeline.Build(&g, askedAt).Partitions[1].Stalled(); got != stalled {
			t.Errorf("beside a lag of %d, stalled: %v", lag, got)
		}
	}
}

func TestAGroupThatMissesCommitsDoesNotKeepUp(t *testing.T) {
	for rested, want := range map[int]bool{4: false, 30: true} {
		if g := groupOf([]int{900}, stopped(rested), flowing(3, 1, 1)); timeline.Build(&g, askedAt).CommitsAsUsual() == want {
			t.Errorf("no commit for %d s: want %v", rested, want)
		}
	}
}

func TestStallIsPartialWhileTheGroupConsumesElsewhere(t *testing.T) {
	ownedBy := func(owner string, p partition) partition { p.Owner = owner; return p }
	idle := edited(flowing(0, 0, 0), func(p *partition) { p.Still, p.CommitAt = ago(900), ago(900) })
	for name, c := range map[string]struct {
		other partition
		want  bool
	}{
		"another consumer reads":            {ownedBy("n", flowing(3, 1, 1)), true},
		"another consumer has no records":   {ownedBy("n", idle), true},
		"its consumer reads another":        {flowing(3, 1, 1), true},
		"the same, known only from samples": {edited(flowing(3, 1, 1), func(p *partition) { p.Still = time.Time{} }), true},
		"another consumer has hung since":   {ownedBy("n", stopped(70)), false},
		"its consumer's other one is idle":  {idle, false},
		"an idle one has no owner":          {ownedBy("", idle), false},
	} {
		g := groupOf([]int{86400}, stopped(300), c.other)
		e := diagnose.Evidence{At: askedAt, Groups: []diagnose.Group{g}}
		if s, _ := Group(facts.New(&e, diagnose.DefaultLimits()), &g).Sign(diagnose.SignStalled); s.State != diagnose.Unhealthy || s.Partial != c.want {
			t.Errorf("%s: %+v", name, s)
		}
	}
}
