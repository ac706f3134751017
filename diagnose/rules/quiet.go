package rules

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/internal/health"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/basics"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/groups"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/progress"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules/sessions"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

func quietRule() diagnose.Rule {
	return diagnose.Rule{
		Class: diagnose.Quiet,
		Needs: []diagnose.Need{diagnose.NeedBrokerMetrics, diagnose.NeedSlots},
		Conditions: []string{
			"every rule of the question's subjects answered, and none holds",
			"what was needed was read, and it is fresh",
			"it was watched for long enough: fetch sessions for three waves of eviction (6 min) of the same broker process, else it is provisional",
			"no error, eviction or loss is left unexplained",
		},
		Corroboration: []string{
			"what was asked about is known from before: a group that began in the window and that nobody had looked at is new, or its state was lost",
		},
		Source: "docs/adr/0002: unknown is a status; a gap is never health",
		Provides: []diagnose.FactSpec{
			{Name: "window_seconds", Unit: diagnose.UnitSeconds, Meaning: "the span that was checked"},
		},
	}
}

// quiet answers Yes when every rule answered No for what was asked, so that
// everything needed was read and is normal. It is never the answer to sources
// that were blind.
func quiet(f *groups.Membership, t tally) diagnose.Outcome {
	missing, born, stop := quietGaps(f, t)
	if stop != nil {
		return *stop
	}
	looked := basicsLooked(f)
	o := diagnose.Outcome{Answer: diagnose.Yes, Subject: f.TargetSubject(), Headline: "No problem found" + inWhat(f), Missing: facts.Unique(missing), Facts: []diagnose.Fact{diagnose.FactSeconds("window_seconds", f.Window())}}
	var watched []string
	nobody, shortest := "", f.Window()
	for _, b := range f.BrokersAsked() {
		if _, stop := b.Unreadable(); !stop {
			shortest = min(shortest, b.Watched(b.Counter(diagnose.SignalErrors70)))
			o.Citations = append(o.Citations, sessions.Normal(b)...)
			watched = []string{"fetch sessions"}
			waitFor(&o, f, b.Facts.CacheWindow()-b.Watched(b.Counter(diagnose.SignalErrors70)))
		}
	}
	for _, g := range f.GroupsAsked() {
		if f.SideShow(facts.OfGroup(g.ID)) {
			continue
		}
		_, cites := groupNormal(f, g)
		o.Citations = append(o.Citations, cites...)
		if nobody = nobodyWords(f, g); nobody == "" && f.Evidence.Survey.Groups == 0 {
			watched = append(watched, "consumers")
		}
	}
	if len(watched) == 0 && nobody == "" {
		return diagnose.Outcome{Answer: diagnose.Unknown}
	}
	for _, b := range born {
		shortest = min(shortest, f.At().Sub(b.at))
	}
	o.Summary = normalWords(looked, facts.Unique(watched), max(time.Minute, shortest.Round(time.Minute)), nobody)
	if h := f.HealthOf(f.TargetSubject()); h.Healthy() && len(h.Signs) > 0 {
		w := health.Describe(h.Subject, h.Signs[0], f.At())
		o.Headline, o.Summary = w.Headline, w.Detail
	}
	for _, b := range born {
		b.qualify(&o, f.MeasuredHealthy(facts.OfGroup(b.group)))
	}
	if onlyBrokers(f) {
		o.Urgency = diagnose.UrgencyUnknown
		o.Summary += " Ask about a group by name."
	}
	o.Summary += halfMoved(f)
	if name, rests, left := progress.Resting(f.Facts); name != "" && len(f.HealthOf(o.Subject).Signs) == 0 {
		o.Provisional, o.NextLookSeconds = true, max(30, int(left.Seconds())+1)
		o.Summary += fmt.Sprintf(" %s hasn't moved for %s, though.", name, say.Span(rests))
		o.Decides = "whether " + name + " moves"
	}
	if n := readAtTimes(f); n > 0 {
		o.Summary += " " + say.Plural(n, "group has", "groups have") + " no consumer: jobs that run at times, or retired."
	}
	return o
}

// quietGaps lists what a quiet answer lacks, and groups whose past is not known. stop is
// the answer where too little was read to call anything quiet.
func quietGaps(f *groups.Membership, t tally) (missing []string, born []unseenStart, stop *diagnose.Outcome) {
	if len(t) == 0 {
		return nil, nil, &diagnose.Outcome{Answer: diagnose.Unknown}
	}
	for _, v := range t {
		if v.Answer != diagnose.Unknown {
			continue
		}
		if f.Evidence.Survey.Groups > 0 && f.SubjectGroup(v.Subject) != nil {
			continue // the list of groups says how it is
		}
		if b, ok := newOrLost(f, v); ok {
			born = append(born, b)
			continue
		}
		if e, _ := diagnose.Lookup(v.rule.Class); e.Family == diagnose.FamilyBasics && v.rule.Class != diagnose.GroupWithoutMembers || f.MeasuredHealthy(v.Subject) {
			missing = append(missing, v.Because)
			continue
		}
		if !f.SideShow(v.Subject) {
			return nil, nil, &diagnose.Outcome{Answer: diagnose.Unknown}
		}
		missing = append(missing, v.Subject+" was not looked at")
	}
	for _, g := range f.GroupsAsked() {
		if s := f.Stability(g); g.Protocol != "share" && !f.MeasuredHealthy(facts.OfGroup(g.ID)) && !s.Known && !s.Changed && !f.SideShow(facts.OfGroup(g.ID)) {
			return nil, nil, &diagnose.Outcome{Answer: diagnose.Unknown, Subject: facts.OfGroup(g.ID), Blind: []diagnose.Need{diagnose.NeedWatcher, diagnose.NeedOffsets}, Because: s.How}
		}
	}
	for _, b := range f.BrokersAsked() {
		missing = append(missing, sessions.QuietMissing(b)...)
	}
	for _, g := range f.GroupsAsked() {
		if b := f.Broker(g.Coordinator); g.Protocol != "share" && !f.SideShow(facts.OfGroup(g.ID)) && !f.Foreign() && !sessions.CallsVisible(b) && !f.MeasuredHealthy(facts.OfGroup(g.ID)) {
			o := groups.StrayUnseen("its coordinator")
			o.Subject = facts.OfGroup(g.ID)
			return nil, nil, &o
		}
	}
	if r := f.Evidence.TargetReading; r.Status == diagnose.StatusPartial {
		missing = append(missing, r.Error)
	}
	looked := basicsLooked(f)
	if r := f.Evidence.Basics.Partitions.Reading; r.Known() != diagnose.StatusSkipped && len(looked) == 0 {
		return nil, nil, &diagnose.Outcome{Answer: diagnose.Unknown, Subject: basics.SubjectCluster(f.Facts), Blind: []diagnose.Need{diagnose.NeedAdmin}, Because: "brokers and partitions could not be looked at"}
	}
	if r := f.Evidence.Basics.UnreadReading; r.Known() != diagnose.StatusSkipped && !r.Usable() {
		missing = append(missing, "whether somebody reads every group")
	}
	if len(looked) == 0 {
		missing = append(missing, "brokers, partitions and disks were not looked at")
	}
	return missing, born, nil
}

// halfMoved says which consumers keep a group from the new protocol. It works like this for
// years, so nobody notices that the move was never finished.
func halfMoved(f *groups.Membership) string {
	g := f.Group(f.Evidence.Target.Group)
	if g == nil {
		return ""
	}
	st, _ := facts.State(g)
	var old []string
	for _, m := range st.Members {
		if m.OldProtocol {
			old = append(old, m.ClientID)
		}
	}
	if len(old) == 0 || len(old) == len(st.Members) {
		return ""
	}
	return " Its move to the new group protocol isn't finished: " + say.Some(facts.Unique(old), len(old)) + " still " + say.Fitting(len(old), "uses", "use") + " the old one."
}

// readAtTimes counts the groups without members that are no reason to worry, for a
// question about the whole cluster.
func readAtTimes(f *groups.Membership) int {
	if t := f.Evidence.Target; t.Group != "" || t.Topic != "" || t.Broker != nil {
		return 0
	}
	n := f.Evidence.Basics.UnreadMore
	for _, u := range f.Evidence.Basics.Unread {
		if !u.Assigns {
			n++
		}
	}
	return n
}

// waitFor makes a claim of health provisional until it has been watched for long
// enough.
func waitFor(o *diagnose.Outcome, f *groups.Membership, left time.Duration) {
	if left < time.Minute { // the samples' edges
		return
	}
	o.Provisional = true
	o.NextLookSeconds = max(o.NextLookSeconds, int(left/time.Second))
	o.Decides = "whether it stays so until " + say.Clock(f.At().Add(time.Duration(o.NextLookSeconds)*time.Second))
}

// basicsLooked names the basics that were read for this answer.
func basicsLooked(f *groups.Membership) []string {
	var out []string
	// Topics that the bot may not see are left out without a word.
	if p := f.Evidence.Basics.Partitions; p.Known() != diagnose.StatusSkipped && p.Usable() && p.Total > 0 {
		out = append(out, "brokers", "partitions")
	}
	if f.Evidence.Basics.DisksReading.Known() != diagnose.StatusSkipped && f.Evidence.Basics.DisksReading.Usable() {
		out = append(out, "disks")
	}
	return out
}

// inWhat ends a headline with what was asked about.
func inWhat(f *groups.Membership) string {
	switch t := f.Evidence.Target; {
	case t.Group != "":
		return " in " + t.Group
	case t.Broker != nil:
		return fmt.Sprintf(" on broker %d", *t.Broker)
	case t.Topic != "":
		return " in " + t.Topic
	case onlyBrokers(f):
		return " in the brokers"
	default:
		return ""
	}
}

// onlyBrokers says that the question is about the whole cluster and that no group stood
// out: then none was looked into, and one that reads nothing can be among them.
func onlyBrokers(f *groups.Membership) bool {
	t := f.Evidence.Target
	return t.Group == "" && t.Topic == "" && t.Broker == nil && len(f.GroupsAsked()) == 0 && f.Evidence.Survey.Groups == 0
}

// normalWords says what was looked at, and for how long. The basics are as they are
// now; what was watched has a past. nobody is what there is to say of a group without consumers.
func normalWords(looked, watched []string, window time.Duration, nobody string) string {
	var parts []string
	if len(looked) > 0 {
		parts = append(parts, say.Upper(say.List(looked))+" look normal.")
	}
	if len(watched) > 0 {
		parts = append(parts, say.Upper(say.List(watched))+" were normal for "+say.Ago(window)+".")
	}
	if nobody != "" {
		parts = append(parts, nobody)
	}
	return strings.Join(parts, " ")
}

// nobodyWords says why it is fine that the group that was asked about has no consumers. It is
// empty where it has some.
func nobodyWords(f *groups.Membership, g *diagnose.Group) string {
	st, ok := facts.State(g)
	if !ok || len(st.Members) > 0 || g.ID != f.Evidence.Target.Group {
		return ""
	}
	if n := len(g.Lag); n > 0 && g.Lag[n-1].Total > 0 {
		return "Its readers assign their partitions themselves, so it has no members."
	}
	return "It has no consumers, and nothing waits."
}

// unseenStart is a group that began within the window and that nobody knew before.
type unseenStart struct {
	group string
	at    time.Time
}

// newOrLost recognises the one thing that may be unknown about a group of which all
// else was read and is normal: whether it is new, or began anew because its state was
// lost. Both look alike from then on.
func newOrLost(f *groups.Membership, v verdict) (unseenStart, bool) {
	if v.rule.Class != diagnose.GroupMetadataLost {
		return unseenStart{}, false
	}
	g := f.SubjectGroup(v.Subject)
	if g == nil {
		return unseenStart{}, false
	}
	s := f.Story(g)
	if s == nil || len(s.Invisible()) > 0 {
		return unseenStart{}, false
	}
	at, ok := s.UnseenBirth()
	return unseenStart{group: g.ID, at: at}, ok
}

// qualify takes the certainty from a quiet answer.
func (b unseenStart) qualify(o *diagnose.Outcome, healthy bool) {
	// A group that lost its offsets looks just like a new one, so the card says so.
	if !healthy {
		o.Headline, o.Urgency = b.group+" looks fine, if it is new", diagnose.UrgencyUnknown
	}
	o.Summary += " Kafka knows it since " + say.Clock(b.at) + ". If it is older, it lost its offsets then."
	o.Missing = append(o.Missing, fmt.Sprintf("what group %s was before %s: the offsets topic holds nothing older", b.group, say.Clock(b.at)))
	if len(o.Alternatives) > 0 {
		return
	}
	o.Alternatives = []diagnose.Alternative{{Class: diagnose.GroupMetadataLost, Because: fmt.Sprintf("the first record of group %s is from %s, and nobody had looked before: it is new, or its state was lost", b.group, say.Clock(b.at))}}
	o.Decides = fmt.Sprintf("whether group %s is older than %s; if it is, its state was lost, and its committed offsets usually with it", b.group, say.Clock(b.at))
}

// maxSaid bounds the subjects that a quiet answer describes.
const maxSaid = 3

func quietWords(said []string) string {
	more := len(said) - maxSaid
	s := strings.Join(said[:min(len(said), maxSaid)], " ")
	if more > 0 {
		s += fmt.Sprintf(" And %s alike.", say.Count(more))
	}
	return s
}

// groupNormal describes a group that has nothing wrong.
func groupNormal(f *groups.Membership, g *diagnose.Group) (string, []diagnose.Citation) {
	words, cites := citeGroup(g)
	if s := f.Stability(g); s.Known && !s.Changed && len(cites) > 0 {
		words += fmt.Sprintf(", nobody came or went in %s", say.Span(f.Window()))
		cites = slices.Insert(cites, 1, s.By)
	}
	return words + ".", cites
}
