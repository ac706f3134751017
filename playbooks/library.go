package playbooks

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// Playbooks name client settings and callbacks as Java's client does. Where the
// library of the client is known, the texts say them in its own words: a wording
// replaces the names, and a step may have texts of its own for a library in which
// the thing is different (see [Variant]). The names come from package clients.

// libraryWording is what one library calls things.
type libraryWording struct {
	// terms are the names of Java's settings and callbacks in this library; what is
	// not in it has the same name or none.
	terms map[string]string
	// before and after stand around a value in milliseconds that is given to a
	// setting, for libraries that do not write name=value.
	before, after string
	// always says that it holds for a text that speaks of Java as well.
	always bool
}

// ownRebalanceTimeout stands in a playbook for the setting of those libraries whose rebalance timeout isn't their
// poll limit.
const ownRebalanceTimeout = "rebalance.timeout.ms"

// wordingOf returns how to say Java's names for a library.
func wordingOf(lib diagnose.Library) libraryWording {
	profile := clients.ProfileOf(lib)
	words := libraryWording{terms: map[string]string{}, before: profile.Words.Before, after: profile.Words.After}

	for term, own := range profile.Words.Terms {
		words.terms[string(term)] = own
	}

	// A playbook may mean a producer's request timeout, which is another setting in some libraries.
	delete(words.terms, string(clients.RequestTimeout))

	if !profile.MaySendPollLimit() {
		words.terms[ownRebalanceTimeout] = profile.Words.RebalanceTimeout
	}

	return words
}

// term is a word that may be a name of Java's.
var term = regexp.MustCompile(`[A-Za-z]+(?:\.[A-Za-z]+)*`)

// in says a template in the words of a library. Values are put in later, so that
// nothing from outside is ever taken for a name.
func (w libraryWording) in(t template) template {
	if len(w.terms) == 0 || (t.saysJava() && !w.always) {
		return t
	}

	var out template
	for i, s := range t {
		if s.name != "" {
			out = append(out, s)
			continue
		}

		text := s.text
		given := ""
		if i+1 < len(t) && t[i+1].name != "" {
			text, given = w.assigned(text)
		}

		s.text = term.ReplaceAllStringFunc(text, func(word string) string {
			if own, ok := w.terms[word]; ok {
				return own
			}
			return word
		}) + given

		out = append(out, s)
		if given != "" && w.after != "" {
			out = append(out, t[i+1], segment{text: w.after, style: s.style})
			return append(out, w.in(t[i+2:])...)
		}
	}

	return out
}

// saysJava says that a text names its names as Java's.
func (t template) saysJava() bool {
	for _, s := range t {
		if s.name == "" && strings.Contains(s.text, "Java") {
			return true
		}
	}
	return false
}

// assigned takes the = of a setting that a value follows off the end of a text, and
// returns what this library writes there instead.
func (w libraryWording) assigned(text string) (rest, given string) {
	name, ok := strings.CutSuffix(text, "=")
	if !ok || w.before == "" {
		return text, ""
	}

	words := term.FindAllString(name, -1)
	if len(words) == 0 || !strings.HasSuffix(name, words[len(words)-1]) || w.terms[words[len(words)-1]] == "" {
		return text, ""
	}

	return name, w.before
}

// in is a step in the words of a library and a protocol: a variant of its own where it
// has one, and their names.
func (st step) in(lib diagnose.Library, protocol groupProtocol) step {
	if v := st.variant(lib); v != nil {
		if v.def.Title != "" {
			st.tells = nil // what it says of another title
		}
		if v.def.Tells != "" {
			st.tells = v.tells
		}

		st.title = v.title
		st.text = v.text
		st.command = v.command
		st.diff = v.diff
		st.avoid = v.avoid
		st.why = v.why
		st.happened = v.happened
		st.warnsOf = v.warnsOf
	}

	if protocol.hasGroupSettings() {
		st = st.said(protocolConsumer.wording()).inGroup()
	}
	if protocol == protocolStreams {
		st = st.said(protocol.wording())
	}

	return st.said(wordingOf(lib))
}

// inGroup puts what a step says of KIP-848 groups over what it says of the library.
func (st step) inGroup() step {
	v := st.kip848
	if v == nil {
		return st
	}

	st.command = v.command
	st.diff = v.diff

	if v.def.Safety != "" {
		st.safety = v.def.Safety
	}

	if v.def.Title != "" {
		st.title = v.title
		st.tells = nil
	}

	if v.def.Tells != "" {
		st.tells = v.tells
	}
	if v.def.Text != "" {
		st.text = v.text
	}

	if v.def.Avoid != nil {
		st.avoid = v.avoid
		st.why = v.why
		st.happened = v.happened
		st.warnsOf = v.warnsOf
	}

	return st
}

// said is the step in one wording.
func (st step) said(w libraryWording) step {
	for _, t := range []*template{&st.title, &st.tells, &st.text, &st.command, &st.avoid, &st.why, &st.read, &st.shows} {
		*t = w.in(*t)
	}

	for _, t := range []*template{&st.asks.text, &st.asks.yes, &st.asks.no} {
		*t = w.in(*t)
	}

	st.diff = st.diff.said(w)

	st.compute = append([]computed(nil), st.compute...)
	for i := range st.compute {
		st.compute[i].show, st.compute[i].otherwise = w.in(st.compute[i].show), w.in(st.compute[i].otherwise)
	}

	return st
}

// libraryOf is the library of the client that a diagnosis is about, as far as the rules or a
// default client id tell.
func libraryOf(v values) diagnose.Library {
	return cmp.Or(diagnose.Library(v["library"].Text), diagnose.ClientIDLibrary(v["client"].Original, v["group"].Original))
}
