package progress

import (
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// SiblingFacts declares what [CompareSiblings] adds to a finding.
func SiblingFacts() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "shared", Unit: diagnose.UnitText, Meaning: "where other partitions keep up, what only the suffering ones share: member, host, client, topic, leader, writes or nothing", Optional: true},
		{Name: "suffering", Unit: diagnose.UnitText, Meaning: "those partitions, at most three by name", Optional: true},
		{Name: "sibling", Unit: diagnose.UnitText, Meaning: "a partition that keeps up", Optional: true},
		{Name: "suspect", Unit: diagnose.UnitText, Meaning: "the member, host, client id, topic or broker that they share, in words", Optional: true},
	}
}

// tellSlow rewords a finding about lag. What it says of the consumers as a whole isn't true of those that keep up.
func (s siblings) tellSlow(c *diagnose.Finding, shared trait) {
	if shared == sharesWrites {
		c.Summary = say.Join(c.Summary, "Only "+namePartitions(s.suffering)+say.Fitting(len(s.suffering), " lags; it gets", " lag; they get")+" the most records.")
	} else {
		who := "Group " + s.g.ID
		if c.Class.Decides() {
			c.Headline, c.Past = who+" is falling behind on "+s.countSuffering(), who+" fell behind on "+s.countSuffering()
		}

		c.Summary = "Only " + namePartitions(s.suffering) + say.Fitting(len(s.suffering), " lags. ", " lag. ") +
			s.describeShared(shared)
		c.Citations = slices.Insert(c.Citations, 0, s.citeRow(s.suffering[0], describeRates(s.suffering[0])), s.citeSibling())
	}

	c.Scope = s.newScope(s.suffering)
	s.addFacts(c, shared)
}

// tellStopped adds to a finding about a stall. A cause names its partitions and their consumer by itself.
func (s siblings) tellStopped(c *diagnose.Finding) {
	shared := s.findShared()
	if !c.Class.Decides() {
		if len(s.st.Members) == 0 {
			who, since := "Group "+s.g.ID, say.Clock(s.suffering[0].stands)
			c.Headline, c.Past = who+" commits nothing on "+s.countSuffering(), who+" committed nothing on "+s.countSuffering()
			c.Summary = namePartitions(s.suffering) + say.Fitting(len(s.suffering), " has", " have") + " had no commit since " + since + "; others keep up."
		}

		c.Scope, c.Citations = s.newScope(s.suffering), append(c.Citations, s.citeSibling())
	}

	isTold := len(s.suffering) == 1 || (shared == sharesMember && !s.areSetApartBy(sharesLeader)) || (shared == sharesNothing && c.Class == diagnose.SlowBatch)
	switch words := s.describeShared(shared); {
	case isTold:
	case c.Class.Decides() && (shared == sharesNothing || shared == sharesTopic): // its step stays, so the card's room goes to the cause
		c.Citations = append(c.Citations, facts.Cite(diagnose.PathOfGroup(s.g.ID, "progress.partitions"), say.Lower(strings.TrimSuffix(words, ".")), s.g.Progress.Reading))
	default:
		c.Summary += " " + words
	}

	s.addFacts(c, shared)
}

// countSuffering writes "2 of 6 partitions".
func (s siblings) countSuffering() string {
	return fmt.Sprintf("%s of %s partitions", say.Count(countPartitions(s.suffering)), say.Count(timeline.Of(s.f, s.g).CountPartitions()))
}

// describeShared says what sets the suffering partitions apart.
func (s siblings) describeShared(shared trait) string {
	n, suspect := len(s.suffering), s.nameSuspect(shared)
	them := say.Fitting(n, "it", "them")
	leader := s.nameSuspect(sharesLeader)

	switch {
	case shared == sharesLeader:
		return say.Upper(suspect) + " leads them, and no partition that keeps up."
	case shared == sharesTopic:
		return "Only " + suspect + " is affected."
	case shared != sharesNothing && n > 1 && s.areSetApartBy(sharesLeader):
		return "They share " + suspect + " and their leader, " + leader + "; none that keeps up does."
	case shared == sharesMember:
		return say.Upper(suspect) + " has " + them + ", and the other consumers keep up."
	case shared != sharesNothing:
		return "Their consumers share " + suspect + ", and none that keeps up does."
	case n > 1 && len(s.st.Members) == 0:
		return "No leader sets them apart."
	case n > 1:
		return "No leader, consumer or host sets them apart."
	case s.areSetApartBy(sharesLeader):
		return "Its leader, " + leader + ", leads none that keeps up."
	}

	return "No leader or consumer sets it apart."
}

// nameSuspect words the suffering partitions' value of a trait, "" for one that has none.
func (s siblings) nameSuspect(of trait) string {
	if of == sharesMember {
		return "consumer " + s.describeMember(s.findMember(s.suffering[0].Owner))
	}
	if value := s.readTrait(s.suffering[0], of); value != "" {
		return map[trait]string{sharesTopic: "topic ", sharesHost: "host ", sharesClient: "client id ", sharesLeader: "broker "}[of] + value
	}
	return ""
}

// pickSibling returns the partition that keeps up and is most like the worst one.
func (s siblings) pickSibling() row {
	worst := s.suffering[0]
	likeness := func(r row) (n int) {
		for _, of := range []trait{sharesTopic, sharesMember} {
			if n *= 2; s.readTrait(r, of) == s.readTrait(worst, of) {
				n++
			}
		}

		return n
	}

	return slices.MaxFunc(s.fine, func(a, b row) int { return likeness(a) - likeness(b) })
}

func (s siblings) citeSibling() diagnose.Citation {
	r := s.pickSibling()
	return s.citeRow(r, "keeps up, at "+say.Count(r.out)+" records a minute")
}

func (s siblings) addFacts(c *diagnose.Finding, shared trait) {
	c.Facts = append(c.Facts, diagnose.FactText("shared", string(shared)), diagnose.FactText("suffering", namePartitions(s.suffering)),
		diagnose.FactText("sibling", s.pickSibling().Name()))
	if suspect := s.nameSuspect(shared); suspect != "" {
		c.Facts = append(c.Facts, diagnose.FactText("suspect", suspect))
	}
}
