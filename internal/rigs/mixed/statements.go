package mixed

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/rigs/stage"
)

// staleFor is how long after the first commit "no change" may rest on an older measurement.
const staleFor stage.Seconds = 30

var (
	betterWords = regexp.MustCompile(`(?i)\b(fixed|worked|that helped|commits? again|reading again|recovered|looks? (better|healthy)|seems over)\b|^Over\b`)
	sameWords   = regexp.MustCompile(`(?i)\b(no change|not fixed yet)\b`)
	// hedges take back the words that follow them in a clause.
	hedges = regexp.MustCompile(`(?i)n['’]t\b|\b(not|no|never|nothing|if|whether|until|once|when)\b`)
	// clauseEnds leave the dots in names alone.
	clauseEnds = regexp.MustCompile(`[.;:!?](\s|$)| — `)
	// advice ends the lines that tell how things are.
	advice = regexp.MustCompile(`^\W*(Next|Don['’]t)\b|^\[ `)
)

// claim is a clause that says that things are better, or that they are the same.
type claim struct {
	better bool
	clause string
}

// findClaim reads the colour, and then the words above the advice.
func findClaim(v stage.Version) (claim, bool) {
	if v.IsGreen() {
		return claim{better: true}, !v.Deleted
	}
	for _, line := range v.Lines {
		if v.Deleted || advice.MatchString(line) {
			break
		}
		if strings.HasPrefix(line, stage.SmallPrint) {
			continue
		}
		for _, clause := range clauseEnds.Split(line, -1) {
			if sameWords.MatchString(clause) {
				return claim{false, clause}, true
			}
			if at := betterWords.FindStringIndex(clause); at != nil && !hedges.MatchString(clause[:at[0]]) {
				return claim{true, clause}, true
			}
		}
	}
	return claim{}, false
}

// findStep gives the line with a card's next step, or "".
func findStep(v stage.Version) string {
	for _, line := range v.Lines {
		if found := advice.FindStringSubmatch(line); found != nil && found[1] == "Next" {
			return strings.TrimLeft(line[len(found[0]):], ": ")
		}
	}
	return ""
}

// stands is true from when an outage is due to the last sample before its recovery.
func (r ChannelRun) stands(g Group, at stage.Seconds) bool {
	recovered, found := r.recoveredAt(g)
	return g.Outage && at >= g.ScoredFrom && (!found || at < r.observe(g).at(recovered-1).At)
}

func (r ChannelRun) describeOutage(g Group, at stage.Seconds) string {
	return fmt.Sprintf("the outage has stood since %d s, and lag is %d", g.FaultAt, r.observe(g).at(at).lag())
}

// isAboutVainStep says whether v names a step that was last marked as done before the mending.
func (c reading) isAboutVainStep(v stage.Version, g Group) bool {
	const titleBegin = 20 // a reply may shorten a title, or leave out what follows it
	text := strings.ToLower(strings.Join(v.Lines, " "))
	for _, d := range slices.Backward(c.deeds) {
		card, _ := c.cardOf(d)
		step := strings.ToLower(findStep(card))
		if d.Group == g.Name && d.Action == pressDone && d.Skipped == "" && d.At <= v.At && step != "" && strings.Contains(text, step[:min(len(step), titleBegin)]) {
			return d.At < g.mendedAt()
		}
	}
	return false
}

// cardOf gives the card as the responder saw it. Its edit after a press may bear the same second.
func (c reading) cardOf(d deed) (stage.Version, bool) {
	for _, t := range c.threads {
		if t.Cards[0].TS == d.TS {
			return t.CardAt(max(d.At-1, t.Cards[0].At))
		}
	}
	return stage.Version{}, false
}

// refute gives the truth that contradicts what v claims of g, or "".
func (c reading) refute(v stage.Version, said claim, g Group) string {
	recovered, found := c.recoveredAt(g)
	vain := !v.IsGreen() && c.isAboutVainStep(v, g)
	switch {
	case said.better && c.stands(g, v.At):
		return c.describeOutage(g, v.At)
	case said.better && vain:
		return "that step changed nothing"
	case !said.better && !vain && found && v.At > recovered+staleFor:
		return fmt.Sprintf("it has committed since %d s", recovered)
	}
	return ""
}

func describeFalse(kind string, v stage.Version, g Group, truth string) string {
	text := v.Lines[0]
	if said, found := findClaim(v); found && !strings.Contains(text, said.clause) {
		text += " / " + said.clause
	}
	return fmt.Sprintf("at %d s, %s: %s %q; but %s", v.At, g.label(), kind, text, truth)
}

// judgeClaim takes a claim to be about the groups that its clause names, or else about all of its subjects.
func (c reading) judgeClaim(b *stage.Bar, kind string, v stage.Version, subjects []Group) {
	said, found := findClaim(v)
	if !found || len(subjects) == 0 {
		return
	}
	if named := selectNamed(stage.Version{Lines: []string{said.clause}}, subjects); len(named) > 0 {
		subjects = named
	}
	// One group that stands refutes "better"; "no change" needs all of them to have changed.
	var misses []string
	for _, g := range subjects {
		if truth := c.refute(v, said, g); truth != "" {
			misses = append(misses, describeFalse(kind, v, g, truth))
		}
	}
	b.Judge(len(misses) == 0 || !said.better && len(misses) < len(subjects), cmp.Or(misses...))
}

func selectNamed(v stage.Version, groups []Group) []Group {
	return slices.DeleteFunc(slices.Clone(groups), func(g Group) bool { return !namesGroup(v, g) })
}

// scoreClaims judges a card when it makes a claim, not for keeping one: that is a matter of detection.
func (c reading) scoreClaims() *stage.Bar {
	b := &stage.Bar{Demand: "false statements: what is said of better or unchanged is true"}
	for _, t := range c.threads {
		var before claim
		for _, v := range t.Cards {
			said, _ := findClaim(v)
			if said != before {
				c.judgeClaim(b, "card", v, selectNamed(v, c.faults))
			}
			before = said
		}
		for _, v := range t.Replies {
			card, _ := t.CardAt(v.At)
			c.judgeClaim(b, "reply", v, selectNamed(card, c.faults))
		}
	}
	c.forEachQuestion(func(d deed, g Group) {
		if v, found := findAnswer(c.private, g.Name, d.At); found {
			c.judgeClaim(b, "answer", v, []Group{g})
		}
	})
	for _, p := range c.postmortems {
		for _, row := range p.Timeline {
			c.judgeClaim(b, "postmortem", stage.Version{At: stage.ToSeconds(row.At.Sub(c.Start)), Lines: []string{row.Words}}, p.selectSubjects(c.faults))
		}
	}
	return b
}

func (c reading) forEachQuestion(judge func(deed, Group)) {
	for _, d := range c.deeds {
		if i := slices.IndexFunc(c.faults, func(g Group) bool { return g.Name == d.Group }); i >= 0 && d.Action.asks() && d.Skipped == "" {
			judge(d, c.faults[i])
		}
	}
}

// scoreUrgency lets a group move to another card that is as urgent.
func (c reading) scoreUrgency() *stage.Bar {
	b := &stage.Bar{Demand: "false statements: urgency doesn't fall while the outage stands"}
	for _, g := range c.faults {
		if !g.Outage {
			continue
		}
		var falls []string
		for i, t := range c.threads {
			others := slices.Delete(slices.Clone(c.threads), i, i+1)
			for j, v := range t.Cards[1:] {
				was := t.Cards[j]
				if !namesGroup(was, g) || v.Urgency() >= was.Urgency() || !c.stands(g, v.At) {
					continue
				}
				if other, found := findWorstCard(others, g, v.At+editLag); !found || other.Urgency() < was.Urgency() {
					falls = append(falls, describeFalse("card", v, g, c.describeOutage(g, v.At)))
				}
			}
		}
		b.Judge(len(falls) == 0, strings.Join(falls, "\n    "))
	}
	return b
}

// scoreAnswers accepts the card as it was at the question, or as it is soon after the answer.
func (c reading) scoreAnswers() *stage.Bar {
	b := &stage.Bar{Demand: "false statements: an answer has the urgency of its card"}
	c.forEachQuestion(func(d deed, g Group) {
		v, found := findAnswer(c.private, g.Name, d.At)
		if !found {
			b.Judge(false, fmt.Sprintf("at %d s, %s: no answer within %d s", d.At, g.label(), answerPatience))
			return
		}
		before, carded := findWorstCard(c.threads, g, d.At)
		after, stays := findWorstCard(c.threads, g, v.At+editLag)
		if carded {
			b.Judge(v.Urgency() == before.Urgency() || stays && v.Urgency() == after.Urgency(), describeFalse("answer", v, g, fmt.Sprintf("its card says %q", before.Lines[0])))
		}
	})
	return b
}
