package facts

import (
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
)

// Facts is what follows from the evidence and is shared by several rules:
// counters over the window, restarts, capacities, membership changes. It is
// computed once per Classify. Rules read it and never change it.
type Facts struct {
	Evidence *diagnose.Evidence
	Limits   diagnose.Limits
	Brokers  []*Broker
	// Past is what the rules about brokers know of the groups' members; whoever works
	// those out fills it in.
	Past []GroupPast
	// LosingOwners has, by group id, the partitions that stand at one record while one owner after the other is lost.
	LosingOwners map[string][]diagnose.TopicPartition
	// Health is what was measured before any rule ran, worst first.
	Health []diagnose.Health
	// GroupErrors has, by group id, the broker's error that fits an unhealthy group best.
	GroupErrors map[string]GroupError

	alertMeasure func() alertrule.Measure
	timelines
}

// timelines is embedded without its name, which is internal.
type timelines = timeline.Cache

// AlertMeasure is [diagnose.Evidence.AlertMeasure], worked out once for facts from [New]: rules ask for
// each broker and group, and an answer takes dozens of patterns.
func (f *Facts) AlertMeasure() alertrule.Measure {
	if f.alertMeasure == nil {
		return f.Evidence.AlertMeasure()
	}
	return f.alertMeasure()
}

// HealthOf returns the health of a subject; unknown for one that was not measured.
func (f *Facts) HealthOf(subject string) diagnose.Health {
	if i := slices.IndexFunc(f.Health, func(h diagnose.Health) bool { return h.Subject == subject }); i >= 0 {
		return f.Health[i]
	}
	return diagnose.Health{Subject: subject, State: diagnose.HealthUnknown, Urgency: diagnose.UrgencyUnknown}
}

// MeasuredHealthy says that a group was measured whole, and needs nobody.
func (f *Facts) MeasuredHealthy(subject string) bool {
	return f.MeasuredWhole(subject) && f.HealthOf(subject).Healthy()
}

// MeasuredWhole says that a group's own commits and membership were read for the whole
// window. What its broker counts beyond them is about somebody else.
func (f *Facts) MeasuredWhole(subject string) bool {
	g := f.SubjectGroup(subject)
	if g == nil || !g.Progress.OK() || !g.History.Usable() || g.Progress.Since.After(f.From()) {
		return false
	}
	// A group that has only just begun to commit has shown no pace yet.
	return slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return len(p.Commits) > 0 })
}

// New works the facts out. e must be sorted (see [Evidence.Sorted]).
func New(e *diagnose.Evidence, l diagnose.Limits) *Facts {
	f := &Facts{Evidence: e, Limits: l, alertMeasure: sync.OnceValue(e.AlertMeasure), timelines: timeline.NewCache(e.Basics.Returns)}
	for i := range e.Brokers {
		f.Brokers = append(f.Brokers, NewBroker(f, &e.Brokers[i]))
	}
	return f
}

// At is the moment that is judged.
func (f *Facts) At() time.Time { return f.Evidence.At }

// Window is the span that is judged, as asked for. Group rules use it.
func (f *Facts) Window() time.Duration {
	return time.Duration(f.Evidence.WindowSeconds) * time.Second
}

// From is where the window begins.
func (f *Facts) From() time.Time { return f.Evidence.At.Add(-f.Window()) }

// CacheWindow is the window of the fetch-session rules: never below the
// minimum, since evictions come in waves with silence between.
func (f *Facts) CacheWindow() time.Duration {
	return max(f.Window(), time.Duration(f.Limits.MinWindowSeconds)*time.Second)
}

// CacheFrom is where the window of the fetch-session rules begins.
func (f *Facts) CacheFrom() time.Time { return f.Evidence.At.Add(-f.CacheWindow()) }

// PollGap is the gap between polls of a slow healthy consumer.
func (f *Facts) PollGap() time.Duration { return time.Duration(f.Limits.PollGapSeconds) * time.Second }

// Grace is how long after a start errors may belong to the restart.
func (f *Facts) Grace() time.Duration {
	return time.Duration(f.Limits.RestartGraceSeconds) * time.Second
}

// Wave is the period of cache eviction; never 0, so that limits that were not
// validated cannot stop a diagnosis.
func (f *Facts) Wave() time.Duration {
	return time.Duration(max(1, f.Limits.WaveSeconds)) * time.Second
}

// BrokersAsked returns the brokers the question is about: the target broker, none for a question about a group,
// else all in the evidence. An error about fetch sessions asks about the leaders of its group or topic instead.
func (f *Facts) BrokersAsked() []*Broker {
	switch {
	case f.Evidence.Target.Broker != nil:
		if b := f.Broker(*f.Evidence.Target.Broker); b != nil {
			return []*Broker{b}
		}
		return nil
	case f.Evidence.ErrorName.IsAboutFetchSessions():
		return f.listFetchedBrokers()
	case f.Evidence.Target.Group != "":
		return nil
	default:
		return f.Brokers
	}
}

// listFetchedBrokers returns the leaders of the target's partitions, and all brokers where those aren't known.
func (f *Facts) listFetchedBrokers() []*Broker {
	var leaders []*Broker
	for _, broker := range f.Brokers {
		if f.Evidence.FetchedFrom[broker.ID] > 0 {
			leaders = append(leaders, broker)
		}
	}

	if len(leaders) == 0 {
		return f.Brokers
	}

	return leaders
}

// GroupsAsked returns the groups the question is about: the target group, else all
// in the evidence (the collector puts there what the question needs; groups
// that only explain a broker's demand are left out when a broker is asked
// about: those with another coordinator).
func (f *Facts) GroupsAsked() []*diagnose.Group {
	var out []*diagnose.Group
	for i := range f.Evidence.Groups {
		g := &f.Evidence.Groups[i]
		switch {
		case f.Evidence.Target.Group != "" && g.ID != f.Evidence.Target.Group:
		case f.Evidence.Target.Group == "" && f.Evidence.Target.Broker != nil && !tellsOfBroker(g, *f.Evidence.Target.Broker):
		default:
			out = append(out, g)
		}
	}

	return out
}

// tellsOfBroker reports whether a broker coordinates a group that is more than a closed console consumer.
func tellsOfBroker(group *diagnose.Group, broker int32) bool {
	state, isDescribed := diagnose.LatestState(group)
	isClosedConsole := isDescribed && len(state.Members) == 0 && clients.ProfileReader(group).ByHand

	return group.Coordinator == broker && !isClosedConsole
}

// EachBroker asks a judge about every broker in scope. A question about brokers
// that could not be read at all is answered Unknown, not passed over.
func (f *Facts) EachBroker(judge func(b *Broker) diagnose.Outcome) []diagnose.Outcome {
	return f.judgeBrokers((*Broker).Unreadable, judge)
}

// EachCache is [Facts.EachBroker] for a judge that can do without the broker's request errors.
func (f *Facts) EachCache(judge func(b *Broker) diagnose.Outcome) []diagnose.Outcome {
	return f.judgeBrokers((*Broker).CacheUnreadable, judge)
}

func (f *Facts) judgeBrokers(unreadable func(*Broker) (diagnose.Outcome, bool), judge func(*Broker) diagnose.Outcome) []diagnose.Outcome {
	var out []diagnose.Outcome
	for _, b := range f.BrokersAsked() {
		o, stop := unreadable(b)
		if !stop {
			o = judge(b)
		}

		o.Subject = b.Subject()
		out = append(out, o)
	}

	if len(out) == 0 && f.Evidence.Target.Group == "" && f.Evidence.Target.Topic == "" {
		out = append(out, diagnose.Outcome{
			Answer: diagnose.Unknown, Subject: f.TargetSubject(), Blind: []diagnose.Need{diagnose.NeedBrokerMetrics},
			Because: "no metrics of this broker could be read",
		})
	}

	return out
}

// Broker returns the facts of a broker, nil if it is not in the evidence.
func (f *Facts) Broker(id int32) *Broker {
	for _, b := range f.Brokers {
		if b.ID == id {
			return b
		}
	}
	return nil
}

// Group returns a group of the evidence by id, nil if it is not there.
func (f *Facts) Group(id string) *diagnose.Group {
	for i := range f.Evidence.Groups {
		if f.Evidence.Groups[i].ID == id {
			return &f.Evidence.Groups[i]
		}
	}
	return nil
}

// OfGroup is a group as the subject of an outcome.
func OfGroup(id string) string { return "group " + id }

// OfBroker is a broker as the subject of an outcome.
func OfBroker(id int32) string { return fmt.Sprintf("broker %d", id) }

// Cite builds a citation from a path, the words for what stands there, and the
// reading it comes from.
func Cite(path, value string, r diagnose.Reading) diagnose.Citation {
	return diagnose.Citation{Path: path, Value: value, Source: r.Source, Link: r.Link}
}

// Restated marks a citation that the headline and summary tell already.
func Restated(c diagnose.Citation) diagnose.Citation {
	c.Restated = true
	return c
}

// Until is the last moment for which the snapshot is known to hold.
func Until(s diagnose.GroupSnapshot) time.Time { return timeline.Later(s.At, s.Until) }

// GroupPast is all that the rules about brokers know of a group's members. The rules
// about groups work it out; nothing else ties the two.
type GroupPast struct {
	Group       string
	Coordinator int32
	// Kept says that the group had members when its coordinator started last, and has
	// them all still; stormed that it rebalanced right after that start.
	Kept, Stormed bool
	// Last is the member that was lost last, nil when none was.
	Last *LastMember
	// Silent counts the members that stopped committing well before they went, the last of
	// them by SilentAt. A consumer that is closed commits until it leaves.
	Silent   int
	SilentAt time.Time
	// IsOver says that all its losses came before its last recovery, and that it is still healthy.
	IsOver bool
	// HadTrouble says that an incident of the group goes on, or that it had an eviction in the last hour.
	HadTrouble bool
	// OpenUntil is when it will be known whether a member that has just gone was restarted. It is zero without one.
	OpenUntil time.Time
	// Pattern is what keeps happening to its members. It has happened PatternCount times since PatternSince. All three
	// are zero once that is over.
	Pattern      diagnose.ChurnPattern
	PatternSince time.Time
	PatternCount int
}

// LastMember is who went last, when at the latest, and how, in words.
type LastMember struct {
	Host, Client, How string
	At                time.Time
}

// OutOfScope says that a group is in the evidence only because it explains a
// broker's demand: its history was not asked for, and the question is about a
// broker.
func (f *Facts) OutOfScope(subject string) bool {
	g := f.SubjectGroup(subject)
	return g != nil && f.Evidence.Target.Broker != nil && g.History.Known() == diagnose.StatusSkipped
}

// Unique sorts the words and drops doubles.
func Unique(in []string) []string {
	slices.Sort(in)
	return slices.Compact(in)
}

// AfterStart is how long after its coordinator's start a group's rebalances
// belong to that: members come back one by one.
const AfterStart = 3 * time.Minute

// AlertDelay is how long after an event an alert about it may begin: a scrape and
// the evaluation of its rule.
const AlertDelay = time.Minute

// TargetSubject names what was asked about.
func (f *Facts) TargetSubject() string {
	t := f.Evidence.Target
	switch {
	case t.Group != "":
		return OfGroup(t.Group)
	case t.Broker != nil:
		return OfBroker(*t.Broker)
	case t.Topic != "":
		return "topic " + t.Topic
	case t.Cluster != "":
		return "cluster " + t.Cluster
	default:
		return "cluster"
	}
}

// NeedReading finds the reading behind a need of a subject: the first that
// stands in the way, else the one that holds the section.
func (f *Facts) NeedReading(n diagnose.Need, subject string) diagnose.Reading {
	if b := f.SubjectBroker(subject); b != nil {
		if r, ok := b.needReading(n); ok {
			return r
		}
	}

	if g := f.SubjectGroup(subject); g != nil {
		if r, ok := groupNeedReading(f, g, n); ok {
			return r
		}
	}

	switch n {
	case diagnose.NeedBrokerMetrics:
		return FirstUnusable(f.Evidence.Metrics.Reading, f.Evidence.Cluster.Reading)
	case diagnose.NeedAdmin, diagnose.NeedSlots, diagnose.NeedDemand:
		return FirstUnusable(f.Evidence.Cluster.Reading, f.readGroupList())
	case diagnose.NeedWatcher:
		return f.Evidence.Watcher.Reading
	case diagnose.NeedClientMetrics:
		return f.Evidence.ClientsReading
	case diagnose.NeedLogs:
		return f.Evidence.Logs
	case diagnose.NeedPods:
		return f.Evidence.Pods
	case diagnose.NeedConnect:
		return f.Evidence.Connect.Reading
	default:
		return f.Evidence.GroupsReading
	}
}

// readGroupList returns the reading of the list of groups. Kafka leaves out what a client may not describe, so an empty
// list beside no topics and a refusal on the cluster is a refusal too.
func (f *Facts) readGroupList() diagnose.Reading {
	list := f.Evidence.GroupsReading
	basics := &f.Evidence.Basics

	seesNothing := list.Status == diagnose.StatusEmpty && basics.Partitions.Total == 0
	if seesNothing && basics.DisksReading.Status == diagnose.StatusForbidden {
		list.Status = diagnose.StatusForbidden
		list.Hint = "the ACLs that kafka-oncall check prints"
	}

	return list
}

// groupNeedReading finds the readings that a group has of its own.
func groupNeedReading(f *Facts, g *diagnose.Group, n diagnose.Need) (diagnose.Reading, bool) {
	switch n {
	case diagnose.NeedAdmin:
		return FirstUnusable(f.Evidence.Cluster.Reading, f.Evidence.GroupsReading, g.Reading), true
	case diagnose.NeedOffsets:
		return g.History.Reading, true
	case diagnose.NeedLag:
		return g.LagReading, true
	case diagnose.NeedBrokerMetrics:
		if g.Locks != nil {
			return g.Locks.Reading, true
		}
		return diagnose.Reading{}, false
	default:
		return diagnose.Reading{}, false
	}
}

// FirstUnusable returns the first reading that cannot be used, else the last.
func FirstUnusable(rs ...diagnose.Reading) diagnose.Reading {
	for _, r := range rs {
		if !r.Usable() {
			return r
		}
	}
	return rs[len(rs)-1]
}

// SubjectBroker is the broker that a subject names, nil if it names none.
func (f *Facts) SubjectBroker(subject string) *Broker {
	for _, b := range f.Brokers {
		if OfBroker(b.ID) == subject {
			return b
		}
	}
	return nil
}

// SubjectGroup is the group that a subject names, nil if it names none.
func (f *Facts) SubjectGroup(subject string) *diagnose.Group {
	for i := range f.Evidence.Groups {
		if OfGroup(f.Evidence.Groups[i].ID) == subject {
			return &f.Evidence.Groups[i]
		}
	}
	return nil
}
