package playbooks

import (
	"cmp"
	"maps"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// exampleClient stands in for the client of an incident, so that a runbook has a library's words and diffs with values.
type exampleClient struct {
	book *playbook
	// chosen is the library that the reader asked for, if any. library is the one whose words are used.
	chosen, library diagnose.Library
	// facts are the playbook's example, and what follows from the library.
	facts values
}

func (b *playbook) newExampleClient(chosen diagnose.Library) exampleClient {
	client := exampleClient{book: b, chosen: chosen, library: chosen, facts: b.exampleFacts()}
	if len(b.Branches) > 0 {
		client.library = cmp.Or(chosen, diagnose.LibraryJava)
	}

	if client.library != "" {
		maps.Copy(client.facts, listLibraryFacts(client.library))
	}

	return client
}

func listLibraryFacts(library diagnose.Library) values {
	facts := values{"library": literal(string(library))}
	facts.addLibrary()

	return facts
}

// wordStep returns a step in the client's words, with its diff filled. fits is false if the chosen library rules it out.
func (c exampleClient) wordStep(st step) (def StepDef, fits bool) {
	def = *st.def

	if c.chosen != "" {
		facts := c.book.withConditions(c.facts)
		isForLibrary := c.goesByLibraryAlone(def.When)
		isExcepted := c.goesByLibraryAlone(def.Unless) && isMet(st.unless, facts)

		if isExcepted || (isForLibrary && !isMet(st.when, facts)) {
			return StepDef{}, false
		}
		if isForLibrary {
			def.If = always
		}
	}

	if own := st.variant(c.library); own != nil {
		def = def.withVariant(*own.def)
	}

	for _, text := range []*string{&def.If, &def.Title, &def.Tells, &def.Text, &def.General.Title, &def.General.Text} {
		*text = c.word(*text)
	}

	def = c.addOtherProtocols(def, st)
	def.Title = c.putValues(def.Title, richtext.Plain, c.facts)
	def.Avoid = c.wordAvoid(def.Avoid)
	def.Diff = c.fillDiff(st)

	if def.Asks != nil {
		asks := *def.Asks
		asks.Question = c.word(asks.Question)
		def.Asks = &asks
	}

	return def, true
}

// addOtherProtocols adds what a KIP-848 group does instead, since a runbook doesn't know its reader's protocol.
func (c exampleClient) addOtherProtocols(def StepDef, st step) StepDef {
	remark := st.describeProtocolCaveat(c.facts)

	hasOwnAction := def.KIP848 != nil && def.KIP848.Title != ""
	if remark == "" && hasOwnAction && clients.ProfileOf(c.library).MayUseKIP848() {
		facts := values{"library": literal(string(c.library)), "protocol": literal(string(protocolConsumer))}
		facts.addLibrary()
		remark = "In a KIP-848 group, " + say.Lower(generaliseTitle(c.putValues(def.KIP848.Title, richtext.Plain, facts))) + "."
	}

	def.Tells = strings.TrimSpace(def.Tells + " " + remark)
	if def.General.Text != "" && remark != "" {
		def.General.Text += " " + remark
	}

	return def
}

// goesByLibraryAlone reports whether there is a condition, and the library decides it.
func (c exampleClient) goesByLibraryAlone(condition string) bool {
	names := identifiers(cmp.Or(c.book.Conditions[condition], condition))
	needsIncident := func(name string) bool { return name != "library" && name != "heartbeats" }

	return len(names) > 0 && !slices.ContainsFunc(names, needsIncident)
}

// withVariant is to a step's file what [step.in] is to the compiled step.
func (s StepDef) withVariant(own Variant) StepDef {
	if own.Title != "" {
		s.Title = own.Title
		s.General.Title = ""
		s.Tells = ""
	}
	if own.Text != "" {
		s.Text = own.Text
		s.General.Text = ""
	}

	s.Tells = cmp.Or(own.Tells, s.Tells)
	s.Avoid = cmp.Or(own.Avoid, s.Avoid)
	s.Command = own.Command

	return s
}

// fillDiff returns a step's diff as a card would have it. It is empty where the example lacks a value.
func (c exampleClient) fillDiff(st step) string {
	if len(st.diff) == 0 && st.variant(c.library) == nil {
		return ""
	}

	facts := maps.Clone(c.facts)
	worded := st.in(c.library, protocolClassic)

	for _, calculation := range worded.compute {
		if _, isGiven := facts[calculation.def.Name]; !isGiven {
			_, _ = calculation.evaluate(facts) // the diff may not need this value
		}
	}

	worded.compute = nil
	worded, facts = worded.completeLongerTimeout(facts)
	filled, _ := worded.diff.fill(facts)

	return filled
}

func (c exampleClient) wordAvoid(avoid *Avoid) *Avoid {
	if avoid == nil {
		return nil
	}

	return &Avoid{Text: c.word(avoid.Text), Why: c.word(avoid.Why)}
}

// word puts the library's names and the example's values into a text, and leaves its markup and other placeholders.
func (c exampleClient) word(text string) string {
	if c.chosen != "" && !strings.Contains(text, "Java") && !webAddress.MatchString(text) {
		names := wordingOf(c.library).terms
		text = term.ReplaceAllStringFunc(text, func(name string) string { return cmp.Or(names[name], name) })
	}

	text = codeSpan.ReplaceAllStringFunc(text, func(code string) string { return c.putValues(code, richtext.Code, c.facts) })

	// In a sentence, a made-up number would read as a measurement.
	words := maps.Clone(c.facts)
	maps.DeleteFunc(words, func(name string, fact value) bool {
		return c.book.Runbook.Example[name] != "" && !fact.Unit.IsText()
	})

	return c.putValues(text, richtext.Plain, words)
}

func (c exampleClient) putValues(text string, style richtext.Style, facts values) string {
	return anyValue.ReplaceAllStringFunc(text, func(placeholder string) string {
		name := nameValue(placeholder)
		example, isKnown := facts[name]

		// "The consumer" reads better than a made-up name.
		_, isMadeUp := c.book.Runbook.Example[name]
		hasGeneralWords := nouns[name] != "" || inTitles[name] != "" || name == "on_host"

		if !isKnown || (isMadeUp && hasGeneralWords) {
			return placeholder
		}

		return strings.ReplaceAll(example.Span(style, false).Text, "{", "{{")
	})
}

// describeMismatch warns where the chosen library can't have the playbook's cause.
func (c exampleClient) describeMismatch() richtext.Rich {
	profile := clients.ProfileOf(c.chosen)
	isPollTimeout := c.book.Class == diagnose.PollInterval || c.book.Class == diagnose.PollIntervalStatic

	if !isPollTimeout || profile.MayHavePollTimer() {
		return nil
	}

	return readProse("**" + profile.Name + " has no poll timeout,** so see `rebalance-timeout` and `session-timeout` instead.")
}
