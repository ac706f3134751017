package playbooks

import (
	"cmp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// maxCandidates bounds the causes whose fixes an undecided answer gives.
const maxCandidates = 3

// causeSummary says how to tell a cause from others with the same error, and what cures it.
type causeSummary struct{ sign, fix richtext.Rich }

// Summarise says in a few lines how to tell a cause from others with the same error, and its main fix. ok is false
// unless its playbook has `runbook.sign` and `runbook.fix`. library may be empty.
func (s *Set) Summarise(c diagnose.Class, library diagnose.Library) (summary richtext.Detail, ok bool) {
	book := s.byClass.get(c)
	if book == nil || !book.hasSummary() {
		return richtext.Detail{}, false
	}

	client := book.newExampleClient(library)
	summary.Title = wording.NameClass(c) + " (" + string(c) + ")"

	if mismatch := client.describeMismatch(); len(mismatch) > 0 {
		summary.Lines = []richtext.Rich{mismatch}
		return summary, true
	}

	cause := client.summariseCause("")
	summary.Lines = []richtext.Rich{slices.Concat(richtext.T("Sign: "), cause.sign), slices.Concat(richtext.T("Fix: "), cause.fix)}

	return summary, true
}

func (b *playbook) hasSummary() bool { return b.Runbook.Sign != "" && b.Runbook.Fix != "" }

// summariseCause words the playbook's sign and fix for the client, in a group whose protocol may be unknown.
func (c exampleClient) summariseCause(protocol groupProtocol) causeSummary {
	sign := c.book.Runbook.Sign
	fix := c.book.Runbook.Fix

	for _, own := range c.book.Runbook.Libraries {
		if slices.Contains(own.For, c.chosen) {
			sign = cmp.Or(own.Sign, sign)
			fix = cmp.Or(own.Fix, fix)
		}
	}

	fix = c.fitSessionToProtocol(fix, protocol)

	return causeSummary{sign: readProse(generaliseText(c.word(sign))), fix: readProse(generaliseText(c.word(fix)))}
}

// fitSessionToProtocol names the group's session setting in a fix, since a KIP-848 client that has its own doesn't start.
func (c exampleClient) fitSessionToProtocol(fix string, protocol groupProtocol) string {
	ofClient := "`" + string(clients.SessionTimeout) + "`"
	nameOfGroup := func(p groupProtocol) string { return "the group's `" + p.nameSetting(clients.SessionTimeout) + "`" }

	switch {
	case protocol.hasGroupSettings():
		return strings.ReplaceAll(fix, ofClient, nameOfGroup(protocol))
	case protocol == "" && clients.ProfileOf(c.chosen).MayUseKIP848():
		return strings.Replace(fix, ofClient, ofClient+" (under KIP-848, "+nameOfGroup(protocolConsumer)+")", 1)
	default:
		return fix
	}
}

// summariseCandidates gives the sign and the fix of an undecided finding's likeliest causes, each in one line. Where the
// question about the log covers the likeliest ones, it gives a further cause.
func (s *Set) summariseCandidates(v wording.View) richtext.Detail {
	facts := factsOf(*v.Diagnosis)

	// With an answer the cause is known, and the steps are its own. Only a gap has further causes, in a rebalance.
	answer := readLogAnswer(facts, v.Diagnosis.Primary(), v.Situation.Answers)
	if answer.sign != signUnknown && answer.sign != signGap {
		return richtext.Detail{}
	}

	// The question about the log has the signs of these causes, and leads to their fixes.
	asksAboutLog := answer.sign == signGap || slices.ContainsFunc(v.Steps, func(st richtext.Step) bool { return st.ID == logQuestionID })
	isAskedAbout := func(class diagnose.Class) bool {
		return class.Trigger() == diagnose.PollInterval || class == diagnose.SessionTimeout || class == diagnose.ProcessGone
	}

	title := "Likeliest causes: fix only the one that you can confirm"
	room := maxCandidates

	if asksAboutLog {
		title = "If nothing above fits"
		room = 1
	}

	var lines []richtext.Rich
	for rank, client := range s.listCandidates(v.Diagnosis.Primary(), facts) {
		class := client.book.Class
		isDenied := class.Trigger() == diagnose.PollInterval && answer.deniesPollTimeout

		// Beside the question, even a cause that the measurements make unlikely would read as the likeliest one.
		isUnranked := answer.sign == signGap || v.Diagnosis.Primary().Basis == diagnose.BasisLogs
		isRare := rank > 1 && (!isUnranked || class == diagnose.RollingDeploy)

		if isDenied || (asksAboutLog && (isAskedAbout(class) || isRare)) {
			continue
		}

		cause := client.summariseCause(facts.protocol())
		name := richtext.InBold(wording.NameClass(class) + ".")
		sign := richtext.FirstSentence(cause.sign) // a further one is about the broker's log
		fix := richtext.JoinSentences(richtext.InBold("Fix:"), cause.fix)

		lines = append(lines, slices.Concat(name, richtext.T(" "), sign, richtext.T(" "), fix))
	}

	return richtext.Detail{Title: title, Lines: richtext.First(room, lines)}
}

// listCandidates returns the client as the playbook of each cause sees it, the likeliest first.
// It returns none where there is nothing to choose from: a fix that stood alone would read as the diagnosis.
func (s *Set) listCandidates(finding diagnose.Finding, facts values) []exampleClient {
	// Without evidence, the alternatives are only what couldn't be ruled out.
	sawTrouble := facts["blind"].Text != "yes" && !facts.has("absent")
	if finding.Class != diagnose.Undecided || !sawTrouble {
		return nil
	}

	var candidates []exampleClient
	for _, alternative := range finding.Alternatives {
		book := s.byClass.get(alternative.Class)
		if book == nil || !book.hasSummary() {
			continue
		}

		client := book.newExampleClient(libraryOf(facts))
		hasSameSign := func(listed exampleClient) bool { return listed.book.Runbook.Sign == book.Runbook.Sign }

		if len(client.describeMismatch()) == 0 && !slices.ContainsFunc(candidates, hasSameSign) {
			candidates = append(candidates, client)
		}
	}

	if len(candidates) < 2 {
		return nil
	}

	return candidates
}
