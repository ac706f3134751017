package rules

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/health"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// mayBeBackOff ends the summary of a wait on a retry topic whose delay is unknown.
const mayBeBackOff = " This may be a retry's back-off: without a max_lag, I don't know its delay."

// nameReaders gives each finding about a group the software behind it, and calls it that where it is sure.
func nameReaders(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for i := range found {
		c := &found[i]
		g := f.SubjectGroup(c.Subject)
		if g == nil {
			nameWriter(f, c)
			continue
		}

		c.Reader = recogniseReader(f, g)
		if _, blocked := c.Fact("sync_blocked"); blocked { // only this finding is a standby's: its members' own topics are not
			c.Reader = diagnose.Reader{Kind: diagnose.ReaderMirror}
		}

		if c.Class == diagnose.LagStableGroup && slices.ContainsFunc(f.HealthOf(c.Subject).Signs, func(s diagnose.Sign) bool { return health.MayWaitForHiddenDelay(f, g, s) }) {
			c.Summary += mayBeBackOff
		}

		kind := clients.ReaderProfileOf(c.Reader.Kind)
		switch {
		case kind.Noun == "", c.Class == diagnose.StreamsNotReady: // that class says it already
		case c.Reader.Sure:
			from := say.Upper(c.Subject)
			to := say.Upper(kind.Noun) + " " + cmp.Or(c.Reader.Name, g.ID)
			c.Headline, c.Past = replacePrefix(c.Headline, from, to), replacePrefix(c.Past, from, to)
		case c.Class != diagnose.Quiet && c.Class != diagnose.ConnectTaskFailed:
			c.Summary += " It looks like " + kind.LooksLike + "."
			if kind.ID == diagnose.ReaderJob && g.Progress.BesideMirror {
				c.Summary += " It may also be a standby: MirrorMaker keeps checkpoints in this cluster."
			}
		}

		if kind.LeavesSilently && (c.Class == diagnose.ProcessGone || c.Class == diagnose.ProcessReplaced) {
			c.Summary += " It closes without a LeaveGroup, so any shutdown looks the same."
		}
	}

	return found
}

// describeKind says what a group is, as surely as that is known.
func describeKind(r diagnose.Reader) string {
	if r.Sure {
		return "it is " + clients.ReaderProfileOf(r.Kind).LooksLike
	}
	return "it looks like " + clients.ReaderProfileOf(r.Kind).LooksLike
}

// nameWriter gives a finding the software that should be writing: a source connector, or the mirror behind a silent topic.
func nameWriter(f *facts.Facts, c *diagnose.Finding) {
	for _, x := range f.Evidence.Connect.Failed {
		if x.Type == diagnose.SourceConnector && c.Subject == diagnose.ConnectorSubject(x.Name) {
			c.Reader = diagnose.Reader{Kind: diagnose.ReaderSource, Name: x.Name, Sure: true}
		}
	}

	writes := f.Evidence.Basics.Activity.Writes
	for _, x := range f.Evidence.Connect.Paused {
		silences := x.UsesTopic && c.Class == diagnose.TopicSilent && !writes.Rejected
		if silences {
			c.Summary = "Connector " + x.Name + ", which writes it, is paused."
			for i := range c.Citations {
				c.Citations[i].Restated = false
			}
		} else if x.UsesTopic && c.Subject == f.TargetSubject() {
			c.Summary = strings.TrimSpace("Connector " + x.Name + ", which writes it, is paused. " + c.Summary)
		}

		if silences || (x.Type == diagnose.SourceConnector && c.Subject == diagnose.ConnectorSubject(x.Name)) {
			c.Reader = diagnose.Reader{Kind: diagnose.ReaderSource, Name: x.Name, Sure: true}
			return
		}
	}

	if c.Class != diagnose.TopicSilent || writes.Rejected || writes.Last.IsZero() {
		return
	}

	for _, g := range f.GroupsAsked() {
		if r := clients.RecognizeReader(g); clients.ReaderProfileOf(r.Kind).Standby {
			c.Reader = r
			c.Summary = "The last write was at " + say.Clock(writes.Last) + ". Group " + g.ID + " looks like " + clients.ReaderProfileOf(r.Kind).LooksLike + ", so the mirror may have stopped."
			return
		}
	}
}

// recogniseReader takes Connect's word for a group that is only named like a connector's.
func recogniseReader(f *facts.Facts, g *diagnose.Group) diagnose.Reader {
	r := clients.RecognizeReader(g)
	r.Sure = r.Sure || (r.Kind != "" && slices.ContainsFunc(f.Evidence.Connect.Paused, func(c diagnose.PausedConnector) bool { return c.Group == g.ID }))
	return r
}

// isSilentRestart reports whether a finding is the deploy of software that sends no LeaveGroup.
func isSilentRestart(finding diagnose.Finding) bool {
	return finding.Class == diagnose.ProcessReplaced && finding.Urgency == diagnose.NothingToDo
}

func replacePrefix(s, from, to string) string {
	if rest, found := strings.CutPrefix(s, from); found {
		return to + rest
	}
	return s
}

// calmStandbys lets a standby's trouble wait for working hours: its records are read on the source cluster.
func calmStandbys(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	for i, c := range found {
		if g := f.SubjectGroup(c.Subject); g != nil && c.Urgency == diagnose.ActNow && clients.ProfileReader(g).Standby {
			found[i].Urgency = diagnose.Today
		}
	}
	return found
}

// asksForAbsentMembers says that a need is the membership history of a reader that never joins. Its lack is no gap.
func asksForAbsentMembers(f *facts.Facts, subject string, need diagnose.Need) bool {
	group := f.SubjectGroup(subject)
	needsHistory := need == diagnose.NeedOffsets || need == diagnose.NeedWatcher
	if group == nil || !needsHistory {
		return false
	}

	hasNoHistory := group.History.Status == diagnose.StatusEmpty
	return hasNoHistory && !group.Progress.Since.IsZero() && clients.ProfileReader(group).NeverJoins
}

// dropPaused drops the causes that rules see in a paused connector's lag.
func dropPaused(f *facts.Facts, found []diagnose.Finding) []diagnose.Finding {
	return slices.DeleteFunc(found, func(c diagnose.Finding) bool {
		h := f.HealthOf(c.Subject)
		if _, paused := h.Sign(diagnose.SignPaused); !paused || c.Class == diagnose.ConnectTaskFailed {
			return false
		}

		signs := findRule(c.Class).Signs
		remains := slices.ContainsFunc(h.Signs, func(s diagnose.Sign) bool { return slices.Contains(signs, s.Kind) })

		return !remains && (!c.Class.Decides() || slices.ContainsFunc(signs, health.FollowsFromPause))
	})
}

// describeForReader rewords a sign that means something else for the software behind its group.
func describeForReader(f *facts.Facts, s diagnose.Sign, w health.Words, o *diagnose.Outcome) {
	g := f.SubjectGroup(o.Subject)
	if g == nil {
		return
	}

	switch kind := clients.ProfileReader(g); {
	case s.Kind == diagnose.SignPaused, s.Kind == diagnose.SignDiverted:
		o.Summary, o.Scope, o.Citations = w.Detail, diagnose.Scope{}, citeGroup(f, g)
	case s.Kind == diagnose.SignUnread && kind.NeverJoins && !s.Since.IsZero():
		o.Headline, o.Summary = say.Upper(o.Subject)+" "+kind.Stopped, "Its last commit was at "+say.Clock(s.Since)+". "+w.Detail
	case health.MayWaitForHiddenDelay(f, g, s):
		o.Summary = w.Detail + mayBeBackOff
	}
}
