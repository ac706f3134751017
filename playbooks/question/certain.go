package question

import (
	"slices"
	"strings"
)

// A phrase can match a sentence that asks something else. These checks look at the words that it left.

var (
	// frameWords make a question of a phrase, and can't turn its sense.
	frameWords = listWords(`i we it its this that the a an any my our there they them all still really now yet just also too go back to being get getting please
		data record message event consumer pod group broker named_group named_topic named_broker named_instance`)
	// auxiliaries open a question that yes or no answers.
	auxiliaries = listWords(`is are am was were do does did can could may should shall has have will would`)
	// plainWords say nothing of their own in a thread: they are grammar, or name the incident and how it stands.
	plainWords = listWords(`im ive me us you youre your their those these thats theres he she one ones both mine ours thing stuff something anything everything anyone anybody someone somebody
		how what whats when why which who whos where hows be been had having got gonna going want need must might cant wont dont doesnt didnt isnt arent no not nothing
		of in on at for with about from by up out off as if so than then here again already anyway instead first maybe though tho even ever once very much many some
		actually exactly currently right today tonight soon quickly manually whole kind like think know see seem look say tell show give let mean sure idea way hell wtf
		ok okay fine good bad better worse over down stuck broken broke fixed work worked working help happen happened happening
		lagging stalled hung hanging dead failing slow gone roughly expect behind big far catch catches moving make take try else since until recent
		incident issue problem alert lag kafka cluster topic partition offset service app application second minute min hour time`)
)

func listWords(text string) []string {
	words := strings.Fields(text)
	for _, w := range words {
		vocabulary[w] = true
	}
	return words
}

func isAmong(w string, words ...[]string) bool {
	return slices.ContainsFunc(words, func(list []string) bool {
		return slices.Contains(list, w) || slices.Contains(list, strings.TrimSuffix(w, "s")) || slices.Contains(list, w+"s")
	})
}

// listPatterns lists the patterns in whose words a question can be put.
func (q Question) listPatterns(text string) []pattern {
	var own, possible []pattern
	for _, p := range slices.Concat(clearPhrases, firstVague, lastVague) {
		if p.kind == q.Kind {
			own = append(own, p.pattern)
		}
	}

	if q.Kind == Subject {
		own = append(own, namesOther)
	}

	if slices.Contains([]Kind{Suspect, Meaning}, q.Kind) {
		for _, s := range suspects {
			possible = append(possible, s.pattern)
		}
		possible = append(possible, asksOfPast)
	}

	if slices.Contains([]Kind{Should, Value, Did, DoIt}, q.Kind) {
		for _, r := range remedies {
			possible = append(possible, r.pattern)
		}

		for _, s := range settings {
			possible = append(possible, s.pattern)
		}

		possible = append(possible, raises, lowers, changes, proposes, asksWhat)
	}

	return append(own, slices.DeleteFunc(possible, func(p pattern) bool { return !p().MatchString(text) })...)
}

// has reports whether a word is one of a pattern's. Numbers and identifiers are details of any.
func (p pattern) has(w string) bool {
	return strings.ContainsAny(w, "._0123456789") || isAmong(w, letters.FindAllString(p().String(), -1)) || p().MatchString(w)
}

// accountFor reports whether questions leave no word of a clause unexplained.
func accountFor(qs []Question, text string) bool {
	var own []pattern
	for _, q := range qs {
		own = append(own, q.listPatterns(text)...)
	}
	return !slices.ContainsFunc(strings.Fields(text), func(w string) bool {
		return !isAmong(w, frameWords, auxiliaries, plainWords) && !slices.ContainsFunc(own, func(p pattern) bool { return p.has(w) })
	})
}

// listAkin lists the questions whose phrases share a telling word with a clause.
func (c clause) listAkin() (akin []Question) {
	const telling = 2 // a word of more phrases says little
	for _, w := range c.words {
		if isAmong(w, frameWords, auxiliaries, plainWords) {
			continue
		}

		var found []Question
		for _, p := range clearPhrases {
			if p.pattern.has(w) || p.pattern.has(strings.TrimSuffix(w, "ed")) {
				found = append(found, Question{Kind: p.kind, About: c.about})
			}
		}

		if len(found) <= telling {
			akin = append(akin, found...)
		}
	}

	return akin
}

// isWhole reports whether a clause is nothing but one phrase, put as a question. Only then is it
// certain what "yes" would mean: "is it dangerous to sleep?" holds "sleep", and asks the opposite.
func (c clause) isWhole(text string, phrase []string) bool {
	words := strings.Fields(text)
	opened := len(words) > 0 && slices.Contains(auxiliaries, words[0])
	if opened {
		words = words[1:]
	}
	return (opened || c.asked) && !slices.ContainsFunc(words, func(w string) bool { return !isAmong(w, phrase, frameWords) })
}

// listMatched lists the words that a pattern matches literally, without those in its gaps.
func (p pattern) listMatched(text string) []string {
	return slices.DeleteFunc(strings.Fields(p().FindString(text)), func(w string) bool { return !p.has(w) })
}
