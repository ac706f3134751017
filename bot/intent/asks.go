package intent

import (
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/question"
)

// What the words ask, by the table of phrases, and which verb answers that.

// withoutApostrophes keeps "we're" from reading as the start of a question.
var withoutApostrophes = strings.NewReplacer("we're", "we are", "we’re", "we are", "'", "", "’", "")

// listWords returns the words for the table of phrases. Each name becomes one word, without "the" or "group" around it.
func (r *reader) listWords(named []mention) (words []question.Word) {
	for i := 0; i < len(r.words); i++ {
		w := r.words[i]
		next := question.Word{Text: withoutApostrophes.Replace(w.low), IsPlaced: w.role != free || isPartOfAny(w, named)}

		if k := slices.IndexFunc(named, func(m mention) bool { return m.at == i }); k >= 0 {
			kind := named[k].guessKind()
			words = slices.Clip(trimLeadIn(words, kind))
			if named[k].isPartition {
				words = append(words, question.Word{Text: "partition"})
			}

			i += named[k].words - 1
			i += r.countKeywordsAfter(i)
			next.Text = question.Named(kind)

			if named[k].isInstance {
				next.Text = "pod"
			}
		} else if w.role == clusterWord {
			next.Text = "kafka"
		} else if isCamelCase := len(w.parts) > 1 && w.low == w.flat; isCamelCase && w.role == free {
			next.Text = strings.Join(w.parts, " ")
		}

		next.Ends = r.words[i].ends
		next.Asks = r.words[i].asks
		words = append(words, next)
	}

	return words
}

// isPartOfAny reports whether a word that follows a part of a name is another part of it: "inventory sync".
func isPartOfAny(w word, named []mention) bool {
	return slices.ContainsFunc(named, func(m mention) bool {
		return !m.grade.isWhole() && len(m.fits) > 0 && slices.Contains(spell(m.fits[0].Group+m.fits[0].Topic).parts, w.low)
	})
}

// guessKind returns what a name is, and takes one that fits nothing or several kinds for a group's.
func (m mention) guessKind() diagnose.SubjectKind {
	if len(m.fits) == 0 {
		return diagnose.SubjectGroup
	}
	return prefer(m.fits, isGroup)[0].Kind()
}

// trimLeadIn drops the words before a name that only say what it is: "the consumer group called".
func trimLeadIn(words []question.Word, kind diagnose.SubjectKind) []question.Word {
	for dropped := ""; len(words) > 0; words = words[:len(words)-1] {
		last := words[len(words)-1]
		saysKind := keywordKinds[last.Text] != "" || (kind == diagnose.SubjectBroker && brokerKeyword.MatchString(last.Text))
		beginsConsumerGroup := last.Text == "consumer" && dropped == "group"
		isLeadIn := saysKind || beginsConsumerGroup || slices.Contains(articles, last.Text)

		if last.Ends || !isLeadIn {
			break
		}
		dropped = last.Text
	}

	return words
}

// countKeywordsAfter counts the words after a name that only say what it is.
func (r *reader) countKeywordsAfter(i int) int {
	switch {
	case r.at(i).ends:
	case r.at(i+1).low == "consumer" && r.at(i+2).low == "group":
		return 2
	case r.at(i+1).low == "group", r.at(i+1).low == "topic":
		return 1
	}

	return 0
}

// readQuestions reads the words with some of them taken as names.
func (r *reader) readQuestions(named []mention) question.Reading {
	place := question.Place{InThread: r.Incident != nil && !slices.ContainsFunc(named, r.isOfOtherSubject), About: diagnose.SubjectCluster}

	switch {
	case len(named) > 0:
		place.About = named[0].guessKind()
	case r.Thread != nil:
		place.About = r.Thread.Kind()
	}

	return question.Read(r.listWords(named), place)
}

// isOfOtherSubject reports whether a name is none that the thread's incident is about.
func (r *reader) isOfOtherSubject(m mention) bool {
	return !slices.ContainsFunc(m.fits, r.Incident.has)
}

// adaptQuestions puts the questions that depend on where they are asked, and of what, in the kinds that answer them.
func (r *reader) adaptQuestions() {
	var adapted []question.Question

	for _, q := range r.Sure {
		isUnnamed := !r.Named() && r.Unknown == ""

		switch {
		case q.RestartsKafka() && r.Thread != nil: // the incident's playbook may warn of it, whatever it would break
			if r.namesBrokers() || q.Remedy.Action == diagnose.RemedyRestartController {
				adapted = append(adapted, r.askWhatBreaks(q))
				r.TellsMore = r.TellsMore || !r.IsAsked
			}
			if r.namesBrokers() && r.Thread.Broker != nil && !r.Incident.has(r.Fits[0]) {
				q.Remedy.Action = diagnose.RemedyRestartOtherBrokers
			}
		case q.RestartsKafka():
			q = r.askWhatBreaks(q)
		case r.IsOfThread:
		case q.Kind == question.Lag:
			q.Kind = question.Offsets
		case q.Kind == question.Brokers && !strings.Contains(r.said(), "broker"):
			q.Kind = question.Status
		case q.Kind == question.Else && isUnnamed && len(q.Classes) > 0:
			q.Kind = question.Suspect
		case q.Kind == question.Else && isUnnamed:
			q.Kind = question.Status
		case q.Kind == question.Suspect && slices.Contains(q.Classes, diagnose.RollingDeploy):
			q = question.Question{Kind: question.Changed}
		case q.Kind == question.Status && isUnnamed && r.said() == "status" && !r.has(clusterWord):
			q.Kind = question.BotStatus
		case q.Kind == question.Status && isUnnamed && r.has(summaryWord) && !hasGroupCue(r.said()): // "lag summary" is about now
			q.Kind = question.Before
		}

		if q.Kind == question.Incidents && r.Since > 0 {
			q.Kind = question.Before
		}
		if r.Since > 0 {
			q.From = r.Now.Add(-r.Since).Truncate(time.Minute)
		}

		isRepeat := q.Kind == question.Offsets && slices.ContainsFunc(adapted, func(other question.Question) bool { return other.Kind == q.Kind })
		if !isRepeat {
			adapted = append(adapted, q)
		}
	}

	r.Sure = adapted
}

// namesBrokers reports whether the words name brokers, and of one cluster.
func (in Intent) namesBrokers() bool {
	return in.Named() && !slices.ContainsFunc(in.Fits, func(t diagnose.Target) bool { return t.Broker == nil || t.Cluster != in.Fits[0].Cluster })
}

// askWhatBreaks turns the proposal of a restart into its lookup. Several brokers are judged together, which is the
// worse case.
func (r *reader) askWhatBreaks(proposal question.Question) question.Question {
	q := question.Question{Kind: question.SafeRestart, Remedy: proposal.Remedy, AllAtOnce: proposal.AllAtOnce && !r.Named()}
	if r.namesBrokers() && len(r.Fits) > 1 {
		for _, fit := range r.Fits {
			q.Together = append(q.Together, *fit.Broker)
		}
	}

	// A time beside a restart is when it is planned.
	r.Since = 0
	r.Notes = nil

	return q
}

// withdrawUnanswerable offers the questions that were read, but whose answer would be to another question: a lookup
// tells only of the present, and only of some kinds of subject. And outside a thread, only terms have a meaning.
func (r *reader) withdrawUnanswerable() {
	isAnswerable := func(q question.Question) bool {
		if !q.Kind.IsLookup() {
			return q.Kind != question.Meaning || r.IsOfThread || r.Term != ""
		}

		isOfOtherKind := r.Named() && r.Fits[0].Broker == nil && !slices.Contains(q.Kind.Subjects(), r.Fits[0].Kind())
		return !isOfOtherKind && (r.Past == nil || q.Kind == question.Started)
	}

	if slices.ContainsFunc(r.Sure, func(q question.Question) bool { return !isAnswerable(q) }) {
		r.Nearest = slices.DeleteFunc(r.Sure, func(q question.Question) bool { return q.Kind == question.Meaning })
		r.Sure = nil
		r.doubt()
	}
}

// findVerb returns who answers a question.
func (in Intent) findVerb(q question.Question) Verb {
	asksOfPeriod := in.Past != nil && slices.Contains(answeredByHistory, q.Kind)
	asksForWindow := in.Past == nil && in.Since > 0 && q.Kind == question.Status

	switch {
	case in.onlyAsksOfTerm(q):
		return Explanation
	case q.Kind.IsLookup():
		return Lookup
	case q.Kind == question.Incidents:
		return List
	case q.Kind == question.BotStatus:
		return Status
	case q.Kind == question.Before:
		return History
	case q.Kind == question.Changed && (!in.IsOfThread || in.Past != nil):
		return Changes
	case q.Kind == question.Writes && in.Named():
		return Diagnose
	case in.IsOfThread && !asksOfPeriod && !asksForWindow, in.Thread != nil && q.RestartsKafka():
		return FollowUp
	case q.Kind == question.Help:
		return Help
	case q.Kind == question.Owner:
		return Owner
	}

	return Diagnose
}

// answeredByHistory are the questions that the incidents of a past time answer.
var answeredByHistory = []question.Kind{question.Happened, question.Status, question.Fixed, question.Else, question.Subject}

// onlyAsksOfTerm reports whether a term's explanation answers a question, so that it needs no cluster.
func (in Intent) onlyAsksOfTerm(q question.Question) bool {
	switch {
	case in.Term == "":
		return false
	case q.Kind == question.Meaning:
		return in.IsOfThread || !in.Named()
	case in.IsOfThread, in.Named(), in.Unknown != "", in.ErrorName != "", len(q.Classes) > 0:
		return false
	}

	return !q.Kind.IsLookup() || (q.Kind == question.Value && q.Remedy.Setting != cacheSlots)
}

// cacheSlots is the one setting of the brokers that people look up without naming one.
const cacheSlots = "max.incremental.fetch.session.cache.slots"

// Ask returns the intent that asks one other question about the same subject.
func (in Intent) Ask(q question.Question) Intent {
	in.Reading = question.Reading{Sure: []question.Question{q}, IsAsked: true}
	if q.Kind.IsLookup() {
		in.Past = nil
	}

	in.Doubted = false
	in.Verb = in.findVerb(q)

	return in
}

// Split returns one intent for each answer that the questions need.
func (in Intent) Split() (parts []Intent) {
	for _, q := range in.Sure {
		part := in
		part.Verb = in.findVerb(q)
		part.Sure = nil

		if part.Verb == Lookup {
			part.Fits = in.findLookupTargets(q.Kind)
		}
		if len(q.Together) > 0 {
			part.Fits = []diagnose.Target{{Cluster: in.Fits[0].Cluster}}
		}

		i := slices.IndexFunc(parts, func(other Intent) bool { return other.Verb == part.Verb && other.Named() == part.Named() })
		if i < 0 {
			i = len(parts)
			parts = append(parts, part)
		}

		parts[i].Sure = append(parts[i].Sure, q)
	}

	// The cluster's diagnosis would add other trouble to "why are the disks full?". And a broker's green card would read
	// as a yes to its restart.
	asksOfRestart := slices.ContainsFunc(in.Sure, func(q question.Question) bool { return q.Kind == question.SafeRestart })
	if slices.ContainsFunc(parts, func(part Intent) bool { return part.Verb == Lookup }) && (!in.Named() || asksOfRestart) {
		parts = slices.DeleteFunc(parts, func(part Intent) bool { return part.Verb == Diagnose })
	}

	if len(parts) == 0 {
		return []Intent{in}
	}
	return parts
}

// findLookupTargets returns the named subject if a lookup can be about it, else the thread's, else the cluster.
func (in Intent) findLookupTargets(kind question.Kind) []diagnose.Target {
	canBeAbout := func(target diagnose.Target) bool { return slices.Contains(kind.Subjects(), target.Kind()) }

	asksOfAll := kind == question.Groups || kind == question.Replication || kind == question.SafeRestart

	switch {
	case in.Named() && canBeAbout(in.Fits[0]):
		return in.Fits
	case in.Named():
		return []diagnose.Target{{Cluster: in.Fits[0].Cluster}}
	case in.IsOfThread && canBeAbout(*in.Thread) && !asksOfAll:
		return []diagnose.Target{*in.Thread}
	}

	return in.Fits
}
