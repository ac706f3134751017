package intent

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// maxNameWords is how many words one name may be typed as.
const maxNameWords = 6

// name is a group or a topic.
type name struct {
	spelling
	target diagnose.Target
}

func (n name) text() string { return n.target.Group + n.target.Topic }

func (r *reader) indexNames() {
	for _, c := range r.Clusters {
		for _, g := range c.Groups {
			r.names = append(r.names, name{spell(g), diagnose.Target{Cluster: c.Name, Group: g}})
		}

		for t := range c.Topics {
			r.names = append(r.names, name{spell(t), diagnose.Target{Cluster: c.Name, Topic: t}})
		}

		for source, t := range c.Sources {
			if _, isTopic := c.Topics[source]; !isTopic && !slices.Contains(c.Groups, source) {
				r.names = append(r.names, name{spell(source), diagnose.Target{Cluster: c.Name, Topic: t}})
			}
		}
	}

	// An incident's group may be gone from Kafka, or Kafka may be down.
	if r.Incident != nil {
		for _, target := range r.Incident.Subjects {
			isListed := slices.ContainsFunc(r.names, func(n name) bool { return n.target == target })
			if own := (name{spell(target.Group + target.Topic), target}); own.text() != "" && !isListed {
				r.names = append(r.names, own)
			}
		}
	}
}

// grade is how well typed words fit a name, the best first.
type grade int

const (
	whole grade = iota
	// inflected is the singular for a plural, or the reverse.
	inflected
	partial
	begun
	misspelt
	misspeltPart
	// similar is enough to suggest a name, not to answer about it.
	similar
	unlike
)

func gradeOf(typed, n spelling) grade {
	const distinct = 5 // letters that a word inside another needs
	switch {
	case typed.flat == n.flat:
		return whole
	case samePart(typed.flat, n.flat):
		return inflected
	case covers(n.parts, typed.parts, samePart):
		return partial
	case covers(n.parts, typed.parts, beginsPart), len(typed.flat) >= distinct && digits(typed.flat) == "" && strings.Contains(n.flat, typed.flat):
		return begun
	case len(typed.parts) == len(n.parts) && covers(n.parts, typed.parts, isMisspelt), len(typed.parts) != len(n.parts) && isMisspelt(typed.flat, n.flat):
		return misspelt
	case covers(n.parts, typed.parts, isMisspelt):
		return misspeltPart
	case slices.ContainsFunc(typed.parts, func(p string) bool { return len(p) > 2 && slices.Contains(n.parts, p) && !isCommon(p) }):
		return similar
	}

	return unlike
}

func samePart(typed, part string) bool {
	return strings.TrimSuffix(typed, "s") == strings.TrimSuffix(part, "s")
}

func beginsPart(typed, part string) bool {
	return typed == part || (len(typed) > 2 && digits(typed) == "" && strings.HasPrefix(part, strings.TrimSuffix(typed, "s")))
}

// covers reports whether each typed part fits another of a name's parts, in any order.
func covers(parts, typed []string, fits func(typed, part string) bool) bool {
	if len(typed) > len(parts) {
		return false
	}

	left := slices.Clone(parts)
	for _, t := range typed {
		i := slices.IndexFunc(left, func(p string) bool { return fits(t, p) })
		if i < 0 {
			return false
		}
		left = slices.Delete(left, i, i+1)
	}

	return true
}

// isWhole reports whether all of a name was typed, rightly or not.
func (g grade) isWhole() bool { return g == whole || g == inflected || g == misspelt }

// mention is some words with the names that fit them best.
type mention struct {
	at, words int
	typed     string
	fits      []diagnose.Target
	grade     grade
	// common says that the words are everyday ones too.
	common bool
	// isPartition says that a partition's number follows a topic's name, and isInstance that a pod's suffix follows a group's.
	isPartition, isInstance bool
}

// match finds the best names for n words from i on. A keyword beside them picks the kind, if any of that kind fits.
func (r *reader) match(i, n int, typed string, worst grade) mention {
	m, s, kind := mention{at: i, words: n, typed: typed, grade: unlike}, spell(typed), r.kindBeside(i, n)
	var best []name
	ofKind := false

	for _, c := range r.names {
		if worst == whole && c.flat != s.flat {
			continue
		}

		g := gradeOf(s, c.spelling)
		wanted := c.target.Kind() == kind && g < similar
		if g > worst || (ofKind && !wanted) || (g > m.grade && wanted == ofKind) {
			continue
		}

		if g < m.grade || wanted != ofKind {
			best = nil
			m.grade = g
			ofKind = wanted
		}

		best = append(best, c)
	}

	for k, w := range r.words { // other words may tell payments-worker-eu from payments-api-us
		if m.grade != whole && (k == i+n || !isCommon(w.low)) {
			best = prefer(best, func(c name) bool { return slices.Contains(c.parts, w.flat) })
		}
	}

	for _, c := range best {
		hasExactTwin := func(o name) bool { return o.text() == typed && o.target.Kind() == c.target.Kind() }
		if m.grade != whole || c.text() == typed || !slices.ContainsFunc(best, hasExactTwin) {
			m.fits = append(m.fits, c.target)
		}
	}

	slices.SortFunc(m.fits, func(a, b diagnose.Target) int {
		return cmp.Or(cmp.Compare(a.Topic, b.Topic), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Cluster, b.Cluster))
	})

	return m
}

// keywordBefore is the kind in "group X", "topic called X".
func (r *reader) keywordBefore(i int) diagnose.SubjectKind {
	if before := r.at(r.skipArticles(i)); !before.ends && before.role != nameWord {
		return keywordKinds[before.flat]
	}
	return ""
}

// kindBeside also knows "X topic", "the X service" and "consumer X".
func (r *reader) kindBeside(i, n int) diagnose.SubjectKind {
	if kind := r.keywordBefore(i); kind != "" {
		return kind
	}

	switch after := r.at(i + n); {
	case r.at(i + n - 1).ends:
	case keywordKinds[after.flat] != "":
		return keywordKinds[after.flat]
	case slices.Contains(applicationWords, after.low):
		return diagnose.SubjectGroup
	}

	if r.at(i-1).low == "consumer" {
		return diagnose.SubjectGroup
	}

	return ""
}

// skipArticles returns the position of the word before i that is no article.
func (r *reader) skipArticles(i int) int {
	for i--; slices.Contains(articles, r.at(i).low); {
		i--
	}
	return i
}

// add leaves everyday words to the sentence too.
func (r *reader) add(m mention) {
	if !m.common {
		r.take(m.at, m.words, nameWord)
	}
	r.mentions = append(r.mentions, m)
}

// takeWholeNames takes the names that were typed as n words and can't be anything else.
func (r *reader) takeWholeNames(n int) {
	for i := range r.words {
		typed, ok := r.phrase(i, n)
		if !ok || (n == 1 && !r.words[i].isDistinctive()) {
			continue
		}

		// "Group payments" may mean payments-processor, although a topic has that very name.
		kind := r.keywordBefore(i)
		isOfKind := func(t diagnose.Target) bool {
			return kind == "" || kind == diagnose.SubjectCluster || kind == t.Kind() || n > 1
		}

		if m := r.match(i, n, typed, whole); slices.ContainsFunc(m.fits, isOfKind) {
			m.common = n > 1 && !slices.ContainsFunc(r.words[i:i+n], func(w word) bool { return !isCommon(w.low) })
			r.add(m)
		}
	}
}

// takeNames matches the words that are left: together first, then one by one.
func (r *reader) takeNames() {
	for n := 3; n > 1; n-- {
		for i := range r.words {
			typed, ok := r.phrase(i, n)
			if !ok || slices.ContainsFunc(r.words[i:i+n], func(w word) bool { return isCommon(w.low) }) {
				continue
			}

			if m := r.match(i, n, typed, misspeltPart); len(m.fits) > 0 {
				r.add(m)
			}
		}
	}

	for i, w := range r.words {
		if w.role == free && !r.takePartition(i) {
			r.takeName(i)
		}
	}
}

func (r *reader) takeName(i int) {
	w := r.words[i]
	common := isCommon(w.low) && !w.quoted
	isEveryday := common || (question.IsInPhrase(w.low) && !w.quoted)
	worst := misspeltPart

	switch {
	case isEveryday && r.couldBeName(i), !common && len(r.words) == 1 && isEveryday && r.Incident == nil:
		worst = partial
	case isEveryday, !w.isDistinctive() && r.at(i-1).low == "what": // "in what order?"
		worst = whole
	case !w.isDistinctive() && !r.expectsName(i, 1) && len(w.flat) < 6: // short words are near too many others
		worst = partial
	}

	m := r.match(i, 1, w.text, worst)
	if core := trimPadding(w.parts); len(m.fits) == 0 && core != "" && !isPhrase(w) {
		m = r.match(i, 1, core, misspelt)
		m.typed, m.grade, m.fits = w.text, max(m.grade, partial), prefer(m.fits, isGroup)
		m.isInstance = slices.ContainsFunc(w.parts, generated.MatchString)
	}

	if len(m.fits) > 0 {
		m.common = common && (r.keywordBefore(i) == "" || r.keywordBefore(i) == diagnose.SubjectCluster)
		r.add(m)
	}
}

// couldBeName reports whether an everyday word stands where nothing but a name does: "is
// reporting stuck", "the delivery service", "group sync".
func (r *reader) couldBeName(i int) bool {
	low := r.words[i].low
	if isNeverName(low) {
		return false
	}

	if kind := r.kindBeside(i, 1); kind == diagnose.SubjectGroup || kind == diagnose.SubjectTopic {
		return true
	}

	// It stands between a verb and a group's trouble: "is X stuck".
	before := r.at(r.skipArticles(i))
	after := r.at(i + 1)
	if slices.Contains(verbsOfState, before.low) && hasCue(after.low, groupCues) {
		return true
	}

	if !hasCue(low, likelyNames) || !r.expectsName(i, 1) {
		return false
	}

	// As the last word, one of the vocabulary keeps its everyday meaning if it stands alone or after "the".
	isLast := after.low == ""
	isAloneOrAfterThe := len(r.words) <= 1 || r.at(i-1).low == "the"
	isEveryday := isLast && isAloneOrAfterThe && slices.Contains(likelyNames, low) && !strings.HasSuffix(low, "ing")

	return !isEveryday
}

// isNeverName reports whether an everyday word is too short for a name, or has a meaning of its own in a question.
func isNeverName(low string) bool {
	switch {
	case len(low) < 4, low == "data":
		return true
	case hasCue(low, groupCues), hasCue(low, storageCues):
		return true
	}

	reserved := slices.Concat(keywords, applicationWords, leadIns)
	return slices.ContainsFunc(reserved, func(keyword string) bool { return samePart(low, keyword) })
}

// isPhrase reports whether a word such as under-replicated is made of the words of phrases.
func isPhrase(w word) bool {
	return !w.quoted && !slices.ContainsFunc(w.parts, func(part string) bool { return !question.IsInPhrase(part) && !isCommon(part) })
}

func isGroup(t diagnose.Target) bool { return t.Group != "" }

// generated is the first part of what Kubernetes or a client appends to a name. A version is none.
var generated = regexp.MustCompile(`^(\d+|[0-9a-z]{3,}\d[0-9a-z]*|\d[0-9a-z]{3,})$`)

// trimPadding finds "orders" in orders-service, consumer-orders-1 and orders-7d9f8b-x2k4j. It is
// empty where nothing was trimmed, or nothing of a name is left.
func trimPadding(parts []string) string {
	core := slices.Clone(parts)
	if i := slices.IndexFunc(core, generated.MatchString); i > 0 {
		core = core[:i]
	}

	core = slices.DeleteFunc(core, func(p string) bool { return slices.Contains(applicationWords, p) })
	if len(core) == len(parts) || !slices.ContainsFunc(core, func(p string) bool { return !isCommon(p) }) {
		return ""
	}

	return strings.Join(core, "-")
}

func hasCue(low string, cues []string) bool {
	return slices.ContainsFunc(cues, func(cue string) bool { return strings.HasPrefix(low, cue) })
}

// hasGroupCue reports whether a text speaks of a group's trouble, such as lag.
func hasGroupCue(text string) bool {
	return slices.ContainsFunc(strings.Fields(text), func(word string) bool { return hasCue(word, groupCues) })
}

// expectsName reports whether the sentence has a name at a position: "is X stuck", "lag of X",
// "X keeps rebalancing", but not "kafka is X".
func (r *reader) expectsName(i, n int) bool {
	k := r.skipArticles(i)
	before := r.at(k)
	after := r.at(i + n)

	switch {
	case r.kindBeside(i, n) != "", r.at(i).quoted, slices.Contains(leadIns, before.low), before.low == "broker" && after.low == "":
		return true
	case before.low == "to" && (hasCue(r.at(k-1).low, topicCues) || strings.HasPrefix(r.at(k-1).low, "happen")):
		return true
	case slices.Contains(verbsOfState, before.low) && r.opensClause(k):
		return true
	case after.role == nameWord || (r.at(i+n-1).ends && after.role == free && after.low != "" && k < 0):
		return false // "yikes, it's down"
	case hasCue(before.low, groupCues) && r.opensClause(k), before.low == "status", before.low == "health":
		return true
	}

	return r.opensClause(k+1) || slices.Contains(verbsOfState, after.low) || hasCue(after.low, groupCues)
}

// opensClause reports whether no subject stands before a position.
func (r *reader) opensClause(i int) bool {
	before := r.at(i - 1)
	if i <= 0 || before.ends {
		return true
	}

	switch before.role {
	case spanWord, clusterWord, termWord, verbWord, summaryWord:
		return true
	default:
		return slices.Contains(questions, before.low) || slices.Contains(courtesies, before.low)
	}
}
