package lost

import (
	"cmp"
	"math"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// The defaults of most libraries, and of a KIP-848 group.
const (
	DefaultSession   = 45 * time.Second
	DefaultPollLimit = 5 * time.Minute

	classicHeartbeat = 3 * time.Second
)

// sessionSetting is a KIP-848 group's own setting. The broker's default has "group." before it.
const sessionSetting = "consumer.session.timeout.ms"

// Timer is one of a member's timeouts.
type Timer struct {
	time.Duration
	// Known is false for a default that is only assumed. Such a timer excludes nothing, and no card shows it.
	Known bool
	// HasChanged says that the group has another value today.
	HasChanged bool
}

// known returns the timer's length, or 0 if that is only assumed.
func (t Timer) known() time.Duration {
	if !t.Known {
		return 0
	}

	return t.Duration
}

// Library is a member's client library.
type Library struct {
	Name diagnose.Library
	// IsGuessed says that only the encoding of its subscription points to it, which an unknown library may share.
	IsGuessed bool
	// Possible are the libraries that it may be, if nothing shows which.
	Possible []diagnose.Library
}

// readTimers takes each timeout from the best source that has it: the group's records, the consumer's log, the bot's
// configuration, and last the library's default.
func (g *Group) readTimers(f *Features) {
	logged := g.indexLog().describeClient(f.Member.ClientID)

	f.Static, f.Worker = f.Member.InstanceID != "", g.ProtocolType == "connect"
	f.KIP848 = f.KIP848 || (!g.IsClassic() && f.Member.SessionTimeoutMS == 0)
	if !f.isFromLogOnly() {
		f.Protocol = cmp.Or(when(!f.KIP848 && !g.IsClassic(), "classic"), g.Protocol)
	}
	f.Library = g.findLibrary(f.Member, logged.libraries)

	profile := f.profile()
	f.OnLatePoll = profile.OnPollTimeout(clients.Membership{Static: f.Static, KIP848: f.KIP848})
	switch {
	case f.Worker: // it polls nothing in its own group
		f.OnLatePoll = clients.PollTimerNone
	case f.Static && f.OnLatePoll == clients.PollTimerUnknown, g.reader.LeavesSilently:
		f.OnLatePoll = clients.PollTimerSilent
	}

	if f.KIP848 {
		f.Session = g.findKIP848Session(f.Out.To)
	} else {
		usual := cmp.Or(profile.DefaultSession(f.Member.ClientID), DefaultSession)
		f.Session = pickTimer(usual, int64(f.Member.SessionTimeoutMS), logged.settings.SessionTimeoutMS, int64(g.SessionTimeoutMS))
	}

	f.Rebalance = pickTimer(cmp.Or(profile.Defaults.Rebalance, DefaultPollLimit), int64(f.Member.RebalanceTimeoutMS))
	if f.OnLatePoll == clients.PollTimerNone {
		return
	}

	// Most libraries send their poll limit as their rebalance timeout. aiokafka sends its session timeout.
	var recorded int64
	if profile.MaySendPollLimit() && (profile.IsKnown() || f.Rebalance != f.Session) {
		recorded = int64(f.Member.RebalanceTimeoutMS)
	}
	f.Poll = pickTimer(DefaultPollLimit, recorded, logged.settings.MaxPollIntervalMS, int64(g.MaxPollIntervalMS))
}

// pickTimer returns the first of some milliseconds that is set, or else assumes a default.
func pickTimer(usual time.Duration, milliseconds ...int64) Timer {
	if ms := cmp.Or(milliseconds...); ms > 0 && ms <= math.MaxInt32 {
		return Timer{Duration: time.Duration(ms) * time.Millisecond, Known: true}
	}

	return Timer{Duration: usual}
}

func millis(ms int32) time.Duration { return time.Duration(max(0, ms)) * time.Millisecond }

// SessionOfGroup returns today's session timeout of a KIP-848 group, which its clients don't set.
func (g *Group) SessionOfGroup() Timer {
	return pickTimer(DefaultSession, g.readGroupSetting(sessionSetting), int64(g.SessionTimeoutMS))
}

// findKIP848Session returns the session timeout that applied at a drop. The playbook has people raise it afterwards.
func (g *Group) findKIP848Session(dropped time.Time) Timer {
	if changes := g.cluster.Evidence.Changes; changes != nil {
		for _, change := range changes.List {
			isOwn := change.Aspect == diagnose.AspectGroupSettings && change.Of.Name == g.ID && change.Key == sessionSetting
			if isOwn && change.To.After(dropped) {
				before := pickTimer(DefaultSession, parseMillis(change.Before), g.readBrokerSetting("group."+sessionSetting))
				before.HasChanged = true

				return before
			}
		}
	}

	return g.SessionOfGroup()
}

// readGroupSetting returns the milliseconds that a KIP-848 group or its coordinator has set, 0 if neither was read.
func (g *Group) readGroupSetting(name string) int64 {
	return cmp.Or(parseMillis(g.Settings[name].Value), g.readBrokerSetting("group."+name))
}

func (g *Group) readBrokerSetting(name string) int64 {
	if broker := g.Broker(); broker != nil {
		return parseMillis(broker.Settings[name].Value)
	}

	return 0
}

func parseMillis(value string) int64 {
	ms, _ := strconv.ParseInt(value, 10, 32) // a setting that wasn't read is 0
	return max(0, ms)
}

// longestSession is the longest session timeout that the broker and every client take, rounded down to 5 s.
func (l *Loss) longestSession() time.Duration {
	name, usual := "group.max.session.timeout.ms", 30*time.Minute
	if l.KIP848 {
		name, usual = "group.consumer.max.session.timeout.ms", time.Minute
	}

	limit := min(pickTimer(usual, l.group.readBrokerSetting(name)).Duration, clients.ProfileOf("").Constraints.MaxSession)
	return cmp.Or(limit.Truncate(5*time.Second), limit)
}

// longestHeartbeat is the configured interval of a KIP-848 group. A classic client doesn't tell Kafka its own, for which
// KIP-62 recommends a third of the session at most.
func (l *Loss) longestHeartbeat() time.Duration {
	configured := pickTimer(0, l.group.readGroupSetting("consumer.heartbeat.interval.ms")).Duration

	switch {
	case l.KIP848 && configured > 0 && configured < l.Session.Duration:
		return configured
	case !l.KIP848 && l.Session.Duration > classicHeartbeat:
		return max(classicHeartbeat, l.Session.Duration/3)
	default:
		return l.Session.Duration / 3
	}
}

// findLibrary goes by the member's names, its assignor, its metrics and its log, and else by its subscription.
func (g *Group) findLibrary(member diagnose.RecordMember, logged []diagnose.Library) Library {
	assignor := diagnose.LastAssignor(g.Group)
	witnesses := g.cluster.LibraryShown(g.Group, member.ID, member.ClientID)

	hasMetrics := slices.ContainsFunc(g.cluster.Evidence.Clients, func(c diagnose.Client) bool { return c.ClientID == member.ClientID })
	if hasMetrics || (member.InstanceID != "" && member.ClientID == "consumer-"+g.ID+"-"+member.InstanceID) {
		witnesses = append(witnesses, diagnose.Witness{Library: diagnose.LibraryJava})
	}
	if library := clients.RecognizeAssignor(assignor); library != "" {
		witnesses = append(witnesses, diagnose.Witness{Library: library})
	}
	if len(logged) == 1 {
		witnesses = append(witnesses, diagnose.Witness{Library: logged[0]})
	}

	if len(witnesses) > 0 {
		name, _ := diagnose.Agreed(witnesses)
		return Library{Name: name}
	}

	possible := clients.RecognizeSubscription(member.Subscription, assignor)
	switch len(possible) {
	case 0:
		return Library{Possible: logged}
	case 1:
		return Library{Name: possible[0], IsGuessed: true, Possible: possible}
	default:
		return Library{Possible: possible}
	}
}

// DescribeMember returns what kind of member a present one is: its library, its protocol and its timers.
func (g *Group) DescribeMember(member diagnose.RecordMember) Features {
	var features Features
	features.Member = g.CompleteMember(member, nil)
	features.Out.To = g.cluster.At()
	g.readTimers(&features)

	return features
}

// LibraryOfAll returns the library of the present members, which is zero if they differ.
func (g *Group) LibraryOfAll() (common Library) {
	for i, member := range g.Present().Members {
		library := g.findLibrary(g.CompleteMember(member, nil), nil)
		if i > 0 && (library.Name != common.Name || !slices.Equal(library.Possible, common.Possible)) {
			return Library{}
		}
		common = library
	}

	return common
}
