package playbooks

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/readers"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/subjects"
	"github.com/kafka-oncall/kafka-oncall/internal/timeline"
)

// Course is what a card knows of an incident over time, which no single diagnosis tells.
type Course struct {
	// Ailed says that trouble was measured. Stopped is when the group stopped consuming, and
	// Recovered when the trouble was over; each is zero otherwise.
	Ailed              bool
	Stopped, Recovered time.Time
	// OwnSince is when the trouble of its group began, on a card whose other groups have recovered.
	OwnSince time.Time
	// Resumed is when it was seen to read again.
	Resumed time.Time
	// Halted is when it last stopped, until progress is measured. Moving says that it has read a little since, or in other partitions.
	Halted time.Time
	Moving bool
	// PeakLag is the highest lag that any check found. The finding has only that of its own.
	PeakLag int64
	// Backlog is the lag that a group was still working off at the latest check.
	Backlog int64
	// Missing is how many consumers fewer it had at that check than when it began to hang.
	Missing int
	// StillHangs says that the group is healthy, but for a consumer that was evicted at its poll limit and stays away.
	StillHangs bool
	// Lag is the group's at the latest check; 0 may mean that it wasn't read.
	Lag int64
	// Wait is the age of its oldest unread record, and Members counts its consumers. Measured says that all of this was read.
	Wait     time.Duration
	Members  int
	Measured bool
	// Partial says that some of its partitions couldn't be read, and Looped that it kept losing consumers.
	Partial, Looped bool
	// Well says that the latest check found all its subjects healthy, Blind that it could measure nothing.
	Well, Blind bool
	// Kept says that of the diagnosis only the cause is current. Sign tells the present then.
	Kept bool
	Sign diagnose.Sign
	// CatchUpBy is when it will be known whether a group that reads again catches up; zero once that is known.
	CatchUpBy time.Time
	// Outlasted says that other trouble has outlasted the cause, and has its own steps.
	Outlasted bool
	// Relapsed says that it has stopped again since its cause was found, and was healthy in between.
	Relapsed bool
	// Restarted says that the consumers are no longer those of that diagnosis.
	Restarted bool
	// AckedUntil is how long after the recovery a relapse keeps the acknowledgement; zero without one.
	AckedUntil time.Time
	// Flapping says that it keeps coming back.
	Flapping bool
	// Retired says that it ended because the group is abandoned or deleted. RetiredBy silenced
	// it until the group has members again.
	Retired   bool
	RetiredBy string
	// Excused says that it ended because the group's pauses are allowed.
	Excused bool
	// NewLevel says that it ended because a topic's writes have stayed low for hours.
	NewLevel bool
	// Closure is set where somebody closed the card.
	Closure Closure
	// Empty says that the group has no members, MayBeJob that nobody is mentioned because it may be a job.
	Empty, MayBeJob bool
	// BehindBrokers says that an outage of brokers, which has its own thread, hides how the group is doing.
	BehindBrokers bool
	// BrokersReturned says that this outage is over, and that the group has time to reconnect.
	BrokersReturned bool
	// BrokersBack of Brokers have been restarted in a rolling restart, and BrokersOffline are away now.
	BrokersBack, Brokers int
	BrokersOffline       []int32
	// BrokerFindings say how each broker's fetch session cache was doing at the latest check, one for each.
	BrokerFindings []diagnose.Finding
	// UnexplainedAlerts names each firing alert that nothing explains, but for those that the headline is about.
	UnexplainedAlerts []string
	// Lead is the group that Sign is about. The cause on its card may be a broker's.
	Lead string
	// Groups stopped together, and have Shared in common.
	Groups []StoppedGroup
	Shared Shared
	Fix    Fix
	// Losses are those of the leading group.
	Losses Losses
	// LastMeasured is what the last check found that could measure the leading group.
	LastMeasured Figures
	// Unconfirmed says that it was last measured healthy, and that it is too early to tell whether it still is.
	Unconfirmed bool
	// Company is what went with its trouble.
	Company Company
}

// Figures are what one check has measured of a group.
type Figures struct {
	At      time.Time
	Members int
	Lag     int64
}

// StoppedGroup is one group of a common outage.
type StoppedGroup struct {
	Name         string
	Since        time.Time
	Well, Urgent bool
	// Resumed is when it was seen to read again.
	Resumed time.Time
	// Unsettled says that it is not measured to be stopped any more, nor yet to be well.
	Unsettled bool
	// Class is that of its own verdict.
	Class diagnose.Class
	// Reader is its software, where that is known to be no plain consumer.
	Reader diagnose.ReaderKind
	// Together says that it has several consumers and that all of them hang, which takes another first step than one that does.
	Together bool
	// Trigger stands for the timer that evicted its members, if one did.
	Trigger diagnose.Class
	// FollowUp says that it had an eviction whose cause outlasts the recovery.
	FollowUp bool
	// AfterLikeChange says that it stopped right after a change of the kind that came before the leading group did.
	AfterLikeChange bool
}

// Shared is what all groups of a common outage have in common; "" where they don't.
type Shared struct{ Topic, Host, Client, Coordinator string }

// Fix is an advised setting that was read to have changed, or the end of a loop of evictions.
type Fix struct {
	Setting, Was, Now string
	Mended            time.Time
	// Before and After are observations. Confirmed says that the fault has stayed away.
	Before, After string
	Confirmed     bool
}

func (f Fix) wasMade() bool { return f.Setting != "" || !f.Mended.IsZero() }

// isStopped reports whether the latest check found that the group consumes nothing.
func (c Course) isStopped() bool {
	return c.Sign.State == diagnose.Unwell && (c.Sign.Kind == diagnose.SignStalled || c.Sign.Kind == diagnose.SignUnread)
}

// restsSinceHalt reports whether the group has read no more than a record a partition since it stopped.
func (c Course) restsSinceHalt() bool { return !c.Halted.IsZero() && !c.Moving }

// greySymbol marks what is neither a problem nor known to be healthy.
const greySymbol = "⚫"

// tellCourse rewrites the headline and summary of a card where its course says more than its diagnosis.
func tellCourse(m *Message, v View, f diagnose.Finding) {
	c, who := v.Course, nameWho(v, f)
	urgency := chooseMark(v, f)
	over := !c.Recovered.IsZero()

	switch {
	case c.Closure.As != "":
		tellClosure(m, v, who)
		return
	case c.Fix.Confirmed:
		m.Title, m.Summary = makeTitle(mark{urgency.symbol, ""}, "Fixed: "+describeFixed(c, f)), describeFix(c.Fix)
		listGroups(m, c)
	case c.Retired:
		head, words := describeRetired(c, who)
		m.Title, m.Summary = makeTitle(urgency, head), T(words)
	case len(c.Groups) > 0:
		tellCommonOutage(m, v, urgency)
	case c.Brokers > 0 && Urgency(f) != diagnose.ActNow:
		tellRollingRestart(m, v)
	case over && !c.Stopped.IsZero() && !f.Class.Is(diagnose.Lags):
		m.Title = makeTitle(urgency, who+" "+cmp.Or(readers.Of(f.Reader.Kind).Resumed, "is reading again"))
		m.Summary = describeAftermath(v, describePast(f))
	case over && (f.Past == "" || subjects.Parse(f.Subject).Kind == subjects.Group):
		m.Title, m.Summary = makeTitle(urgency, who+" has recovered"), describeAftermath(v, describePast(f))
	case over:
		m.Summary = describeAftermath(v, "It has recovered.")
	case c.Kept:
		tellKeptCause(m, v, urgency, who)
	}

	switch {
	case c.Blind:
		m.Summary = describeBlind(v)
	case c.BrokersReturned:
		m.Summary = T("The brokers are back from an outage. I give it a few minutes to reconnect before I check it again.")
	case c.BehindBrokers:
		m.Summary = T("Trouble with the brokers, or with my way to them, hides how it is doing. That has a thread of its own.")
	case c.MayBeJob:
		m.Summary = joinSentences(m.Summary, T(mayBeJobNote))
	case awaitsEviction(v, f) && findLoopEnd(f.Dropout()).After(v.LastLook):
		m.Summary = joinSentences(m.Summary, T(describeLoopEnd(f.Dropout())))
	case c.Flapping:
		m.Summary = joinSentences(T(fmt.Sprintf("It is flapping: %d times so far. This stays open until it has been healthy for an hour.", v.Occurrence)), m.Summary)
	}

	if !over && !c.Well && !c.Retired {
		m.Summary = joinSentences(m.Summary, c.Company.describeRebalances())
	}
	if over || c.Kept {
		m.Also = nil
	}
}

// describeBlind gives the last figures with their time.
func describeBlind(v View) Rich {
	last := v.Course.LastMeasured
	if last.At.IsZero() {
		return T("I can't see how it is doing now, so this is what I saw at " + say.Clock(v.latest().At) + ".")
	}
	return T(unseenNow + " At " + say.Clock(last.At) + " it had " + Count(last.Members, "consumer") + ", and lag was " + say.Count(last.Lag) + ".")
}

// awaitsEviction reports whether somebody has done a step against a loop, and only time can show that it helped.
func awaitsEviction(v View, f diagnose.Finding) bool {
	return len(v.StepsDone) > 0 && readsBetweenEvictions(v.Course, f)
}

// readsBetweenEvictions reports whether a group in a loop is reading now.
func readsBetweenEvictions(c Course, f diagnose.Finding) bool {
	return f.Dropout().Period > 0 && c.Ailed && c.Recovered.IsZero() && !c.Kept && c.Halted.IsZero() && len(c.Groups) == 0
}

// findLoopEnd returns when a loop will have ended. The minute is for the check that notices.
func findLoopEnd(last diagnose.Dropout) time.Time { return last.At.Add(last.Period*3/2 + time.Minute) }

func describeLoopEnd(last diagnose.Dropout) string {
	return "If no consumer is evicted by about " + say.Clock(findLoopEnd(last)) + ", that is over."
}

func describePast(f diagnose.Finding) string {
	if !f.Class.Decides() {
		return "I never saw the cause."
	}
	return "Earlier, " + asSentence(namePast(f))
}

// namePast is the headline in the past tense, for the middle of a sentence.
func namePast(f diagnose.Finding) string {
	f.Headline = cmp.Or(f.Past, f.Headline)
	return headlineInSentence(f)
}

// describeAftermath follows what happened with what it cost, and with whether anything is left to do.
func describeAftermath(v View, happened string) Rich {
	harm := v.Course.harmOf(primary(v))
	words := joinSentences(markTerms(happened), harm.worst())
	if fix := v.Course.Fix; fix.Setting != "" {
		words = joinSentences(words, markTerms(describeChange(fix)))
	}

	if n := v.Course.Backlog; n > 0 {
		words = joinSentences(words, T("At my last check it was still catching up on "+say.Plural(n, "record", "records")+"."))
	}
	if n := v.Course.Missing; n > 0 {
		words = joinSentences(words, T("It has "+Count(n, "consumer")+" fewer than before: in working hours, restart any that still hangs."))
	}
	if v.hasFiringAlert() {
		words = joinSentences(words, T(alertStillFires))
	}

	if !needsFollowUp(v) && harm.Lost == "" {
		words = joinSentences(words, T("Nothing to do now."))
	}

	return words
}

// tellKeptCause writes the card of a cause that an earlier diagnosis found. A group's headline
// tells the present, unless the cause is an eviction whose steps still apply.
func tellKeptCause(m *Message, v View, urgency mark, who string) {
	c, f := v.Course, primary(v)
	head, words := cmp.Or(f.Past, f.Headline), describePresent(v)
	if (!c.Well && f.Family != diagnose.FamilyEvictionTrigger) || c.Outlasted {
		head = f.Headline
		if state := describeSign(c.Sign); state != "" && (!c.Fix.wasMade() || c.isStopped() || c.Outlasted) {
			if c.Lead != "" && f.Subject != "group "+c.Lead {
				who = "Group " + Clean(c.Lead, maxName)
			}
			if c.Sign.Kind == diagnose.SignBehind && f.Class == diagnose.LagStableGroup {
				state = "is still behind"
			}

			head, words = who+" "+state, markTerms("Lag is "+c.describeLag()+". "+describePast(f))
			if c.Sign.Kind == diagnose.SignBehind && (c.Sign.PerMinute > 0 || (c.Sign.Urgency != diagnose.CanWait && c.Lag >= c.PeakLag*4/5)) && f.Class.Is(diagnose.Lags) && !c.Outlasted {
				head, words = f.Headline, T("Lag is "+c.describeLag()+".") // rates swing with each burst
			}
		} else if f.Subject == "group "+c.Lead { // its headline tells the present of its own time
			head, words = who+" "+describeUnconfirmed(c), joinSentences(words, markTerms(describePast(f)))
		}

		if c.Relapsed && describeSign(c.Sign) != "" {
			words = joinSentences(words, T("It was reading in between, so I can't tell whether that is the cause again."))
		} else if f.Class == diagnose.SlowBatch {
			words = joinSentences(words, T("I can't tell a slow batch from a hang."))
		}
	}

	if other, found := f.Fact("look_alike"); found && !c.Well && !c.Relapsed {
		words = joinSentences(words, T("I can't tell that cause from "+Clean(other.Text, maxLine)+"."))
	}

	// An eviction that nobody has acted on may be the first of a loop, so its trigger keeps the headline.
	if c.Well && !c.Flapping && f.Subject == "group "+c.Lead && (f.Family != diagnose.FamilyEvictionTrigger || len(v.StepsDone) > 0) {
		head, words = who+" looks healthy again", joinSentences(words, markTerms(describePast(f)))
		if c.Sign.Kind == diagnose.SignBehind {
			head = who + " is catching up"
		}

		if v.hasFiringAlert() {
			words = joinSentences(words, T(alertStillFires))
		}
	}

	if c.Restarted && len(m.Next) > 0 && len(f.Scope.Members) > 0 {
		words = joinSentences(words, T(c.describeTurnover()))
	}

	m.Title = makeTitle(urgency, head)
	m.Summary = words
}

// describeUnconfirmed continues the name of a group of which no sign tells, and which isn't measured to be healthy either.
func describeUnconfirmed(c Course) string {
	if c.Unconfirmed {
		return "looked healthy at my last full check"
	}
	return "isn't confirmed healthy yet"
}

// describeTurnover says what has become of the consumers that the kept step is about.
func (c Course) describeTurnover() string {
	if c.Empty {
		return "The consumer has left the group since."
	}
	return "Its consumers have changed since: do the step on the one that runs now."
}

// describeLag gives the latest lag with its age, and says so where reading again hasn't brought it down.
func (c Course) describeLag() string {
	lag := say.Count(max(c.Lag, c.Sign.Lag()))
	if c.Partial {
		lag = "at least " + lag
	}

	if c.Wait > 0 {
		lag += " (oldest record: " + say.Span(c.Wait) + ")"
	}

	return lag
}

// describeMeasured is the sentence on a group of which no sign tells.
func (c Course) describeMeasured() Rich {
	switch {
	case c.Measured:
		return T("It has " + Count(c.Members, "consumer") + " now, and lag is " + c.describeLag() + ".")
	case c.Lag > 0:
		return T("Lag is at least " + say.Count(c.Lag) + ".")
	}
	return nil
}

// describeSign continues a group's name with how it is doing; it is empty for other signs than those of lag and rebalances.
func describeSign(s diagnose.Sign) string {
	if s.Partial && s.Kind == diagnose.SignUnread {
		return "has no consumer for " + say.Plural(s.Count, "partition", "partitions")
	}
	if s.Partial && s.Kind == diagnose.SignStalled {
		return "has committed nothing on " + say.Plural(s.Count, "partition", "partitions") + " since " + say.Clock(s.Since)
	}

	return map[diagnose.SignKind]string{
		diagnose.SignUnread:  "has no consumers",
		diagnose.SignStalled: "has committed nothing since " + say.Clock(s.Since),
		diagnose.SignBehind:  "commits again, but is still behind",
		diagnose.SignChurn:   "keeps rebalancing",
	}[s.Kind]
}

// wentOnWithoutMember says that others took over from a member that hadn't returned. A group
// that lost its last member is only well again once one is back.
func wentOnWithoutMember(f diagnose.Finding) bool {
	_, away := f.Fact("away_seconds")
	others, _ := f.Fact("members")
	before, isKnown := f.Fact("baseline_members")
	return away && others.Number > 0 && (!isKnown || others.Number < before.Number)
}

// describePresent says how it stands under a cause that an earlier diagnosis found.
func describePresent(v View) Rich {
	switch c := v.Course; {
	case c.restsSinceHalt() && describeSign(c.Sign) == "":
		return joinSentences(T("I haven't seen it resume reading since it stopped at "+say.Clock(c.Halted)+"."), c.describeMeasured())
	case c.StillHangs:
		return T("The others read on, but the evicted consumer isn't back, so it may still hang. " +
			"This card stays open until it is back or replaced.")
	case c.Fix.wasMade() && !c.isStopped():
		return markTerms(describeChange(c.Fix) + " I'm checking whether the problem stays away.")
	case c.Well && wentOnWithoutMember(primary(v)) && c.Sign.Kind != diagnose.SignBehind:
		return T("The group keeps up, but the lost consumer may still be down or hung. I'm checking that the group stays healthy.")
	case c.Well && c.Sign.Kind == diagnose.SignBehind && c.Wait >= timeline.OutageWait:
		until := "once no unread record is 5 minutes old."
		if c.Looped {
			until = "if it goes on catching up."
		}
		return T(describeImprovement(c) + " This card turns green " + until)
	case c.Well:
		return T(describeImprovement(c) + " This card turns green if it stays healthy.")
	case describeSign(c.Sign) != "":
		return T("The group " + describeSign(c.Sign) + "; lag is " + c.describeLag() + ".")
	case primary(v).Class.Is(diagnose.FullCache) && len(c.BrokersOffline) > 0:
		return T(say.Upper(c.describeOffline()) + ". I can't judge the cache until all brokers lead their partitions again.")
	}

	return joinSentences(v.Course.describeMeasured(), T("I can't confirm yet that it has recovered."))
}

func describeImprovement(c Course) string {
	// The peak includes a sign's records, which may be of a topic that the group's lag leaves out.
	lag := max(c.Lag, c.Sign.Lag())
	if c.Lag > 0 && lag < c.PeakLag && !c.Partial {
		return "Lag is down from " + say.Count(c.PeakLag) + " to " + say.Count(lag) + "."
	}

	if c.Sign.Kind == diagnose.SignBehind {
		return "Lag is " + c.describeLag() + "."
	}

	return "I measure no trouble now."
}

func describeFixed(c Course, f diagnose.Finding) string {
	if len(c.Groups) > 0 {
		return listNames(c.listGroupNames(), groupsInHeadline) + " no longer lose consumers"
	}
	if subjects.Parse(f.Subject).Kind == subjects.Group {
		return Clean(f.Subject, maxLine) + " no longer loses consumers"
	}
	if f.Class == diagnose.CacheThrash {
		return "the fetch session cache no longer thrashes"
	}

	return "the fetch session cache has room for its clients"
}

func describeChange(f Fix) string {
	if f.Setting == "" {
		return "I have seen no eviction since " + say.Clock(f.Mended) + "."
	}
	return f.Setting + " is now " + Clean(f.Now, maxName) + " (was " + Clean(f.Was, maxName) + ")."
}

// describeFix reports the change and the result. That the one caused the other is for the reader to conclude.
func describeFix(f Fix) Rich {
	words := describeChange(f)
	if f.Setting != "" && f.After != "" {
		words += " " + say.Upper(asSentence(f.After))
	}
	return markTerms(Clean(words, maxSummary))
}

// FixedReply says that the advised change was made, and that the trouble has stayed away since.
func FixedReply(v View) Message {
	return finishReply(Message{Title: bold("Fixed: " + describeFixed(v.Course, primary(v))), Summary: describeFix(v.Course.Fix)}, v)
}

// Marked is a headline with its urgency.
func Marked(u diagnose.Urgency, headline string) Rich {
	return makeTitle(cmp.Or(marks[u], marks[diagnose.UrgencyUnknown]), headline)
}
