package question

import (
	"regexp"
	"slices"
	"strings"
)

// A phrase can match a sentence that asks something else, so each other word of it must be one that can't turn its
// sense. A word that is missing here costs an answer, and one that is wrongly here may give a wrong one. So these lists
// have no verb of action, and nothing that can be measured or set.

const (
	// frameWords make a question of a phrase, and leave its yes or no as it is.
	frameWords = `i we it its this that the a an any my our there they them all still really now yet just also too go back to being get getting please
		data record message event consumer pod group broker named_group named_topic named_broker`
	// auxiliaries open a question that yes or no answers.
	auxiliaries = `is are am was were do does did can could may should shall has have will would`

	// lookingWords ask for a diagnosis of what they stand beside, as a bare name does.
	lookingWords = `check diagnose diagnosis investigate debug inspect describe show look take see analyze analyse examine scan triage troubleshoot test
		give me us you your at into on of for in about with up how hows what whats doing going status state health report overview detail info
		kafka cluster topic partition service app application job connector thing everything anything something hey hi hello yo morning quick
		id name named called right current currently today tonight here and vs both recent lately wtf system`

	// symptomWords say how something is doing. They ask for a diagnosis, and may stand beside any other question.
	symptomWords = `good fine great well alright ok okay bad worse worst better normal usual unusual weird strange odd funny wrong sick happy unhappy
		stable unstable healthy unhealthy alive dead die dying death break broke broken borked kaput bust hosed toast fire burn melt mess haywire wonky
		flaky dodgy sluggish degrade down fail failure error err exception problem issue trouble incident outage alert alarm paged warning critical fault
		lag lagged laggy behind slow slowly stall stuck hang hung freeze froze frozen block jam wedge idle silent quiet delay wait pending backlog
		backed pile grow grew rise rising climb spike jump drop fall fell catch caught progress keep kept stop leave left join rejoin kick evict eviction
		evicted expire fence crash loop flap bounce rebalance rebalancing storm churn timeout timed heartbeat poll late commit consume consuming
		process move work running reading flow offline online unreachable misbehave struggle suffer complain affect offender missed`

	// plainWords say nothing of their own.
	plainWords = `im ive youre their those these thats theres he she one ones mine ours stuff anyone anybody someone somebody everyone everywhere anywhere
		when why which who whos whose where wheres be been had having got gonna want need must might cant cannot wont dont doesnt didnt isnt arent
		wasnt werent havent hasnt couldnt shouldnt no not nothing nobody yes yeah from by out off as if so than then again already anyway instead first
		maybe though tho even ever once very much many some each every either other another else more most only such same quite pretty kinda bit lot
		actually exactly soon quickly manually whole entire overall total like think know seem say said tell told let mean sure idea way hell wonder
		over fixed help happen gone roughly expect big huge massive horrible far make try since until after before during while because due whether
		offset minute min hour time moment day night last past latest ago never always often sometimes sudden suddenly constantly repeatedly
		member client instance node host use using real true possible probably likely definitely specific main actual basically apparently
		find found understand explain confirm case kind sort point thanks sorry oh ah uh um hmm ugh argh omg lol ffs damn yikes oops
		bot own itself two three couple few several between across among within under without around long present enough related`
)

var (
	frame     = strings.Fields(frameWords)
	auxiliary = strings.Fields(auxiliaries)

	looking  = makeSet(frameWords, auxiliaries, lookingWords)
	symptoms = makeSet(symptomWords)
	plain    = makeSet(frameWords, auxiliaries, lookingWords, symptomWords, plainWords)

	// phraseWords has every word of the table of phrases.
	phraseWords = map[string]bool{}

	adjective = regexp.MustCompile(`^[a-z]{3,}(ous|ible|ful|ish|ally|ously|ingly|edly)$`)
)

// slang is replaced before any phrase is matched.
var slang = map[string]string{
	"u": "you", "r": "are", "y": "why", "ur": "your", "rn": "now", "atm": "now", "pls": "please", "plz": "please", "b4": "before", "any1": "anyone",
	"shud": "should", "shld": "should", "shd": "should", "wat": "what", "wut": "what", "wht": "what", "wats": "whats", "hw": "how", "cn": "can", "teh": "the", //nolint:misspell // it is a typo to correct
	"msg": "message", "msgs": "messages", "smth": "something", "sth": "something", "tmrw": "tomorrow", "tmr": "tomorrow", "nxt": "next", "cmd": "command",
	"n": "and", "2x": "twice", "b": "be", "bc": "because", "cuz": "because", "svc": "service", "wanna": "want to", "gotta": "have to", "abt": "about",
	"cg": "group", "grp": "group", "groupid": "group", "consumergroup": "group", "gimme": "give me", "h": "help",
}

func makeSet(lists ...string) map[string]bool {
	set := map[string]bool{}
	for _, word := range strings.Fields(strings.Join(lists, " ")) {
		set[word] = true
	}
	return set
}

// IsPlain reports whether a word in lower case is a number, or everyday English that says nothing of what is asked.
func IsPlain(word string) bool {
	isNumber := strings.Trim(word, "0123456789.,:%km") == ""
	return isNumber || IsInflected(word, plain) || adjective.MatchString(word) || slang[word] != ""
}

// IsInPhrase reports whether a phrase has a word.
func IsInPhrase(word string) bool {
	isWholePhrase := func(p *pattern) bool { return p.regexp().FindString(word) == word }
	return phraseWords[word] || (word != "" && !strings.Contains(word, ".") && slices.ContainsFunc(patterns, isWholePhrase))
}

// ListWords lists the words that a typo may have meant.
func ListWords() (words []string) {
	for _, set := range []map[string]bool{plain, phraseWords} {
		for word := range set {
			words = append(words, word)
		}
	}

	slices.Sort(words)
	return slices.Compact(words)
}

// IsInflected reports whether a word is one of some stems, in any inflection.
func IsInflected(word string, stems map[string]bool) bool {
	for _, suffix := range []string{"s", "es", "ed", "d", "ing", "ly", "y"} {
		stem, ok := strings.CutSuffix(word, suffix)
		if !ok || len(stem) <= 2 || (suffix == "d" && !strings.HasSuffix(stem, "e")) {
			continue
		}

		last := len(stem) - 1
		switch {
		case stems[stem]:
			return true
		case suffix == "ing" && stems[stem+"e"]: // consuming
			return true
		case stem[last] == stem[last-1] && stems[stem[:last]]: // lagging
			return true
		}
	}

	return stems[word]
}

// isAmong reports whether one of some lists has a word, in the singular or the plural.
func isAmong(word string, lists ...[]string) bool {
	return slices.ContainsFunc(lists, func(list []string) bool {
		return slices.Contains(list, word) || slices.Contains(list, strings.TrimSuffix(word, "s")) || slices.Contains(list, word+"s")
	})
}
