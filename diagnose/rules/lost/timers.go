package lost

import (
	"cmp"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

const (
	defaultSession   = 45 * time.Second
	defaultPollLimit = 5 * time.Minute
)

// Timer is one of a member's timeouts.
type Timer struct {
	time.Duration
	// Known is false for a default that is only assumed. Such a timer excludes nothing.
	Known bool
}

// readTimers takes each timeout from the best source that has it: the group's records, the consumer's log, the bot's
// configuration, and last the library's default.
func (g group) readTimers(f *Features) {
	f.Static, f.KIP848 = f.Member.InstanceID != "", g.isKIP848()
	f.Library = g.findLibrary(f.Member)
	profile := clients.ProfileOf(f.Library)
	f.OnLatePoll = profile.OnPollTimeout(clients.Membership{Static: f.Static, KIP848: f.KIP848})
	switch {
	case g.ProtocolType == "connect": // a worker polls nothing in its own group
		f.OnLatePoll = clients.PollTimerNone
	case f.Static && f.OnLatePoll == clients.PollTimerUnknown, g.reader.LeavesSilently:
		f.OnLatePoll = clients.PollTimerSilent
	}

	var logged diagnose.LogSettings
	for _, line := range g.facts.Evidence.LogText.Outline {
		if line.Settings != nil && g.isAbout(line, f.Member) {
			logged = *line.Settings
		}
	}

	if f.KIP848 {
		f.Session = pickTimer(defaultSession, g.findKIP848Session())
	} else {
		usual := cmp.Or(profile.DefaultSession(f.Member.ClientID), defaultSession)
		f.Session = pickTimer(usual, int64(f.Member.SessionTimeoutMS), logged.SessionTimeoutMS, int64(g.SessionTimeoutMS))
	}

	f.Rebalance = pickTimer(cmp.Or(profile.Defaults.Rebalance, defaultPollLimit), int64(f.Member.RebalanceTimeoutMS))

	if f.OnLatePoll != clients.PollTimerNone {
		var recorded int64
		if profile.MaySendPollLimit() && (profile.IsKnown() || f.Rebalance != f.Session) {
			recorded = int64(f.Member.RebalanceTimeoutMS)
		}
		f.Poll = pickTimer(defaultPollLimit, recorded, logged.MaxPollIntervalMS, int64(g.MaxPollIntervalMS))
	}
}

// pickTimer returns the first of some milliseconds that is set, or else assumes a default.
func pickTimer(usual time.Duration, milliseconds ...int64) Timer {
	if ms := cmp.Or(milliseconds...); ms > 0 {
		return Timer{time.Duration(ms) * time.Millisecond, true}
	}

	return Timer{Duration: usual}
}

// findKIP848Session returns the milliseconds that the group or its coordinator has set, 0 if neither was read.
func (g group) findKIP848Session() int64 {
	setting := g.Settings["consumer.session.timeout.ms"]
	if broker := g.facts.Broker(g.Coordinator); broker != nil && setting.Value == "" {
		setting = broker.Settings["group.consumer.session.timeout.ms"]
	}

	ms, _ := strconv.ParseInt(setting.Value, 10, 64) // a setting that wasn't read is 0
	return ms
}

// findLibrary goes by the member's names, then by its log, and then by the encoding of its subscription.
func (g group) findLibrary(member diagnose.RecordMember) diagnose.Library {
	if library, _ := diagnose.Agreed(g.facts.LibraryShown(g.Group, member.ID, member.ClientID)); library != "" {
		return library
	}

	for _, line := range g.facts.Evidence.LogText.Findings {
		if library := line.Library(member.ClientID); library != "" && g.isAbout(line, member) {
			return library
		}
	}

	for _, record := range slices.Backward(g.History.Records) {
		if libraries := clients.RecognizeSubscription(member.Subscription, record.Assignor); len(libraries) == 1 {
			return libraries[0]
		}
	}

	return ""
}
