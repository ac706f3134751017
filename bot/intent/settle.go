package intent

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// maxSuggested bounds the names that are offered for an unknown one.
const maxSuggested = 5

// settle decides what the question is about.
func (r *reader) settle() {
	slices.SortFunc(r.mentions, func(a, b mention) int { return a.at - b.at })
	meant := r.weighMentions()
	unknown := r.findUnknown()

	if unknown >= 0 && len(meant) > 0 {
		switch first := meant[0]; {
		case first.common || (!first.grade.isWhole() && (!r.expectsName(first.at, first.words) || unknown < first.at-1)):
			meant = nil
		case r.keywordBefore(unknown) == "" && (unknown > first.at || r.at(unknown).ends || r.at(unknown+1).role == nameWord):
			unknown = -1 // a remark beside the name
		case r.keywordBefore(unknown) == "" && !r.at(unknown).isDistinctive() && !slices.ContainsFunc(r.words[unknown+1:max(unknown+1, first.at)], word.endsVerbPhrase):
			unknown = -1 // a verb: "delete the group orders"
		}
	}

	named := slices.Clone(meant)
	if unknown >= 0 {
		named = append(named, mention{at: unknown, words: r.measureUnknown(unknown), grade: unlike})
	}

	r.Reading = r.readQuestions(named)
	if r.staysInThread(named) {
		meant = slices.DeleteFunc(meant, r.isOfOtherSubject)
		unknown = -1
		r.Reading = r.readQuestions(meant)
	}

	r.Fits = r.listClusters()
	if len(meant) > 0 {
		r.choose(meant)
	}
	if unknown >= 0 {
		r.settleUnknown(unknown)
	}

	r.IsOfThread = r.Thread != nil && r.Unknown == "" && r.Refused == "" && r.Fits[0].Cluster == r.Thread.Cluster &&
		(!r.Named() || slices.ContainsFunc(r.Fits, r.Incident.has))
	if r.IsOfThread && r.Named() {
		r.Fits = prefer(prefer(r.Fits, r.Incident.has), func(t diagnose.Target) bool { return Label(t) == Label(*r.Thread) })[:1]
	}

	r.narrowQuestions()
}

// staysInThread reports whether words in a thread are about its incident, although they name something else. That holds
// for a remark, and where a word that only may be a name leads to no question.
func (r *reader) staysInThread(named []mention) bool {
	const shortestRemark = 5

	if r.Incident == nil || !slices.ContainsFunc(named, r.isOfOtherSubject) {
		return false
	}

	isCertain := func(m mention) bool { return (m.grade == whole && !m.common) || r.keywordBefore(m.at) != "" }
	isDone := slices.ContainsFunc(r.Sure, func(q question.Question) bool { return q.Kind == question.Did })

	// "Check billing since 13:30" is one clause, and "we deployed billing at 13:30, might be related" is two.
	isOneClause := !r.TellsMore && !slices.ContainsFunc(r.words[:len(r.words)-1], func(w word) bool { return w.ends })
	asksForDiagnosis := isOneClause && (r.has(spanWord) || r.has(termWord))

	switch {
	case isDone, !r.IsAsked && len(r.words) >= shortestRemark && !asksForDiagnosis:
		return true
	case slices.ContainsFunc(named, isCertain), len(r.words) == 1 && !named[0].common:
		return false
	}

	return !r.IsAsked || len(r.Sure) == 0
}

// measureUnknown counts the words of an unknown name.
func (r *reader) measureUnknown(i int) int {
	k := i + 1
	for r.at(k).low != "" && r.at(k).role == free && !r.at(k-1).ends && !isCommon(r.at(k).low) && !question.IsInPhrase(r.at(k).low) {
		k++
	}

	return k - i
}

// narrowQuestions gives the questions what the words say beyond their subject: a partition, a group's topic, or which
// group of a card is meant.
func (r *reader) narrowQuestions() {
	partition := r.findPartition()

	topic := ""
	if i := slices.IndexFunc(r.Others, func(t diagnose.Target) bool { return t.Topic != "" }); i >= 0 && len(r.mentions) > 1 {
		topic = r.Others[i].Topic
	}

	// "What is the retention?" in a group's thread is about the topic that it reads.
	asksOfTopic := len(r.Sure) == 1 && r.Sure[0].Kind == question.Value && !isConsumerSetting(r.Sure[0].Remedy.Setting)
	if asksOfTopic && r.IsOfThread && !r.Named() && r.Thread.Group != "" {
		r.Fits = prefer(r.Incident.Subjects, func(t diagnose.Target) bool { return t.Topic != "" })
	}

	for i, q := range r.Sure {
		if q.Kind.IsLookup() || q.Kind == question.Lag {
			r.Sure[i].Partition = partition
			r.Sure[i].Topic = topic
		}
		if r.IsOfThread && r.Named() {
			r.Sure[i].About = diagnose.ParseSubject(Label(r.Fits[0]))
		}
	}
}

// keepTypedName takes "group NAME" as it stands where the cluster has only other names for it: a group that is gone must
// not be answered with the topic of the same name, nor with the past of a group whose name is like it.
func (r *reader) keepTypedName() {
	if len(r.mentions) != 1 || !r.Named() || r.Fits[0].Broker != nil {
		return
	}

	kind := r.keywordBefore(r.mentions[0].at)
	isOfOtherKind := kind != r.Fits[0].Kind()
	asksOfPast := r.Verb == History || r.Verb == Postmortem

	if (kind == diagnose.SubjectGroup || kind == diagnose.SubjectTopic) && (isOfOtherKind || (asksOfPast && r.Loose)) {
		asked := diagnose.Target{Cluster: r.Fits[0].Cluster, Group: r.Typed}
		if kind == diagnose.SubjectTopic {
			asked = diagnose.Target{Cluster: asked.Cluster, Topic: r.Typed}
		}

		r.Others = r.Fits
		r.Fits = []diagnose.Target{asked}
	}
}

// endsVerbPhrase reports whether a word can't stand between a verb and the name that is its object.
func (w word) endsVerbPhrase() bool {
	return !slices.Contains(articles, w.low) && keywordKinds[w.flat] == "" && !slices.Contains(applicationWords, w.low)
}

// weighMentions drops the mentions that are probably just words of the sentence.
func (r *reader) weighMentions() []mention {
	all := slices.DeleteFunc(slices.Clone(r.mentions), func(m mention) bool { return m.common && !r.standsAsName(m) })
	all = prefer(all, func(m mention) bool { return !m.common })
	all = prefer(all, func(m mention) bool { return m.grade == whole || r.expectsName(m.at, m.words) })

	if !slices.ContainsFunc(all, func(m mention) bool { return m.grade == whole && m.fits[0].Broker == nil }) {
		return all
	}

	return slices.DeleteFunc(all, func(m mention) bool {
		listed := slices.Contains([]string{"and", "or", "vs"}, r.at(m.at-1).low) || r.at(m.at+m.words).low == "and"
		return m.grade != whole && !listed && r.kindBeside(m.at, m.words) == ""
	})
}

// standsAsName reports whether an everyday word is meant as the name that it also is: in "is
// status lagging", not in "is there any lag".
func (r *reader) standsAsName(m mention) bool {
	before := r.at(r.skipArticles(m.at))
	after := r.at(m.at + m.words)
	switch {
	case before.low == "" && (after.low == "" || after.role == spanWord):
		return true
	case r.kindBeside(m.at, m.words) == diagnose.SubjectCluster, before.role == clusterWord && after.low == "":
		return false
	case hasCue(r.at(m.at).low, groupCues):
		return slices.Contains([]string{"with", "about", "of"}, before.low) || (slices.Contains(verbsOfState, before.low) && hasCue(after.low, groupCues))
	case r.kindBeside(m.at, m.words) != "":
		return true
	}

	return r.expectsName(m.at, m.words) && ((before.low != "" && before.low != "whats") || slices.Contains(verbsOfState, after.low) || hasCue(after.low, groupCues))
}

// choose answers about the group where several kinds were named, since its answer covers its
// topics and brokers. Several of one kind are a choice.
func (r *reader) choose(meant []mention) {
	var named, twins []diagnose.Target
	for _, m := range meant {
		fits := r.preferHome(m.fits)
		cued := r.preferCued(m, fits)
		named = append(named, cued...)
		twins = append(twins, fits...)

		if r.Typed == "" || (isGroup(cued[0]) && !slices.ContainsFunc(named[:len(named)-len(cued)], isGroup)) {
			r.Typed, r.Loose = m.typed, !m.grade.isWhole() || m.common
		}
	}

	r.Fits = distinct(named)
	if len(meant) > 1 {
		lead := prefer(r.Fits, isGroup)[0].Kind()
		r.Fits = prefer(r.Fits, func(t diagnose.Target) bool { return t.Kind() == lead })
	}

	r.Others = distinct(slices.Concat(r.Fits, twins))[len(r.Fits):]
	r.notePartition()
}

// preferCued tells a group from a topic by the rest of the sentence.
func (r *reader) preferCued(m mention, fits []diagnose.Target) []diagnose.Target {
	says := func(cues []string) bool {
		return slices.ContainsFunc(r.words, func(w word) bool { return w.role == free && hasCue(w.parts[len(w.parts)-1], cues) })
	}
	isTopic := func(t diagnose.Target) bool { return t.Topic != "" }

	// A lookup knows what it is about. But a partition has one holder in each group that reads its topic.
	if len(r.Sure) > 0 && len(r.Sure[0].Kind.Subjects()) > 0 {
		q := r.Sure[0]
		likeliest := q.Kind.Subjects()[0]
		if q.Kind == question.Holder || (q.Kind == question.Value && !isConsumerSetting(q.Remedy.Setting)) {
			likeliest = diagnose.SubjectTopic
		}

		return prefer(fits, func(t diagnose.Target) bool { return t.Kind() == likeliest })
	}

	asksOfTrouble := r.has(summaryWord) || slices.ContainsFunc(r.Sure, func(q question.Question) bool {
		return q.Kind != question.Status && q.Kind != question.Fixed
	})

	switch {
	case len(r.Sure) > 0 && r.Sure[0].Kind == question.Writes, says(topicCues) || partitionNumber.MatchString(r.said()) || readersOf.MatchString(r.at(m.at-2).low+" "+r.at(m.at-1).low):
		return prefer(fits, isTopic)
	case says(groupCues) || r.Term != "":
		return prefer(fits, isGroup)
	case says(storageCues) && !asksOfTrouble:
		return prefer(fits, isTopic)
	case asksOfTrouble:
		return prefer(fits, isGroup)
	}

	return fits
}

func isConsumerSetting(key string) bool {
	return key == diagnose.AnyTimeout || strings.Contains(kafkaconfig.KeysTSV, "\nconsumer\t"+key+"\t")
}

var readersOf = regexp.MustCompile(`^(consumers|groups) (of|on|for)$|\b(reads?|reading|consumes?|consuming|uses)( from| the)?$`)

func distinct(all []diagnose.Target) (out []diagnose.Target) {
	seen := map[string]bool{}
	for _, t := range all {
		if key := t.Cluster + " " + Label(t); !seen[key] {
			seen[key], out = true, append(out, t)
		}
	}
	return out
}

// findUnknown returns the position of a word that is meant as a name and fits none, or -1.
func (r *reader) findUnknown() int {
	var found []int
	for i, w := range r.words {
		english := !slices.ContainsFunc(w.parts, func(p string) bool { return !isCommon(p) }) || isCommon(w.flat)
		last := w.parts[len(w.parts)-1]
		padded := len(w.parts) > 1 && (slices.Contains(applicationWords, last) || (r.keywordBefore(i) != "" && !hasCue(last, slices.Concat(groupCues, storageCues))))

		switch mentioned := slices.ContainsFunc(r.mentions, func(m mention) bool { return m.at == i }); {
		case w.role != free || mentioned, len(r.mentions) > 0 && partitionNumber.FindString(w.low) == w.low:
		case !w.isDistinctive() && slices.Contains([]string{"how", "what", "which"}, r.at(i-1).low): // "how warm is broker 2?"
		case w.quoted, hasCue(w.low, likelyNames) && r.couldBeName(i) && hasCue(r.at(i+1).low, slices.Concat(groupCues, applicationWords)):
			found = append(found, i)
		case isCommon(w.low), question.IsInPhrase(w.low) && r.keywordBefore(i) == "", isPhrase(w) && !padded && r.keywordBefore(i) == "", english && !padded, unicode.IsDigit(rune(w.flat[0])) && r.keywordBefore(i) == "":
		case w.isDistinctive() || r.expectsName(i, 1):
			found = append(found, i)
		}
	}

	found = prefer(found, func(i int) bool { return r.keywordBefore(i) != "" })
	found = prefer(found, func(i int) bool { return r.expectsName(i, 1) })
	if found = prefer(found, func(i int) bool { return r.words[i].isDistinctive() }); len(found) == 0 {
		return -1
	}

	return found[0]
}

// settleUnknown leaves a name to Kafka where the person said what it is, or where no names
// were read: an ACL may hide it, or it may be gone.
func (r *reader) settleUnknown(i int) {
	typed, kind := r.words[i].text, r.keywordBefore(i)
	if !r.Named() && len(r.Fits) == 1 {
		unread := slices.ContainsFunc(r.Clusters, func(c Cluster) bool { return c.Name == r.Fits[0].Cluster && c.Topics == nil })
		switch {
		case kind == diagnose.SubjectTopic || (unread && r.kindBeside(i, 1) == diagnose.SubjectTopic):
			r.Fits[0].Topic = typed
		case kind == diagnose.SubjectGroup || unread:
			r.Fits[0].Group = typed
		}

		if r.Named() {
			r.Typed = typed
			r.Guessed = kind == ""
			return
		}
	}

	r.Unknown, _ = r.phrase(i, r.measureUnknown(i))

	near := r.preferHome(r.match(i, 1, typed, similar).fits)
	r.Others = append(r.Others, near[:min(maxSuggested, len(near))]...)
}
