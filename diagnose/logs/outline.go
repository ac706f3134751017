package logs

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// maxOutlined bounds the outline's entries of each kind, and the inputs that it follows. The latest entries are kept.
const maxOutlined = 64

// outline collects [diagnose.LogText.Outline].
type outline struct {
	entries map[diagnose.LogKind][]*diagnose.LogFinding
	inputs  map[string]*coverage
	listing listing
}

func (o *outline) add(entry *diagnose.LogFinding) {
	if o.entries == nil {
		o.entries = map[diagnose.LogKind][]*diagnose.LogFinding{}
	}

	kept := o.entries[entry.Kind]
	kept = append(kept, entry)

	if len(kept) > maxOutlined {
		oldest := slices.MinFunc(kept, func(a, b *diagnose.LogFinding) int { return a.First.Compare(b.First) })
		kept = slices.DeleteFunc(kept, func(other *diagnose.LogFinding) bool { return other == oldest })
	}

	o.entries[entry.Kind] = kept
}

// coverageOf returns what is known of an input. Beyond the limit that is always nothing.
func (o *outline) coverageOf(input string) *coverage {
	if known := o.inputs[input]; known != nil {
		return known
	}
	if o.inputs == nil {
		o.inputs = map[string]*coverage{}
	}

	added := &coverage{}
	if len(o.inputs) < maxOutlined {
		o.inputs[input] = added
	}

	return added
}

// list returns the entries. Those before the time range stay, because the settings of an earlier start still hold.
func (o *outline) list(options Options) []diagnose.LogFinding {
	var all []diagnose.LogFinding
	for _, kind := range slices.Sorted(maps.Keys(o.entries)) {
		for _, entry := range o.entries[kind] {
			all = append(all, *entry)
		}
	}

	for _, input := range slices.Sorted(maps.Keys(o.inputs)) {
		if covered := o.inputs[input]; covered.isUnfiltered() {
			span := diagnose.LogFinding{Kind: diagnose.LogUnfiltered, Count: 1, Origin: input, First: covered.first, Last: covered.last}
			if span.First.Before(options.From) {
				span.First = options.From
			}

			all = append(all, span)
		}
	}

	return slices.DeleteFunc(all, func(entry diagnose.LogFinding) bool {
		return !options.To.IsZero() && entry.First.After(options.To)
	})
}

// startWords are what each library writes once, when a consumer is made. subscribeWords may come again later.
var (
	startWords = []string{
		"Initializing new client",                 // Sarama
		"entering loop for consumer group",        // kafka-go
		"beginning to manage the group lifecycle", // franz-go
		"[Consumer] Starting",                     // kafkajs
	}
	subscribeWords = []string{"Subscribed to topic(s)", "Subscribed to pattern", "Updating subscribed topics to"}
)

// deathWords are how runtimes and supervisors say that a process has died. An exception in another thread than the main
// one doesn't end it.
var deathWords = []string{
	`Exception in thread "main"`, "java.lang.OutOfMemoryError", "Application run failed", "Unhandled exception. ",
	"A fatal error has been detected by the Java", "JavaScript heap out of memory", "fatal error: runtime:",
	"fatal error: concurrent map", "Fatal Python error", "Segmentation fault", "Main process exited, code=",
}

var deathForms = regexp.MustCompile(`(?:^|[\dZ|\]] )panic: |exited with (?:code|status) [1-9]`)

// ownMemberForms find the member id that a consumer logs for itself, as in "joined; group: mail, member_id: kgo-1f".
// The pods of one application often share a client id, and then the member id shows which consumer wrote the log.
var ownMemberForms = forms(
	"consumergroup/session/", `consumergroup/session/(\S+)/\d+ `, // Sarama
	"member_id", `\bjoined\b.*\bmember_id[=:] ?"?([^\s",;]+)`, // franz-go and kafka-python
)

// listOutlineWords returns the words that let the outline's lines through the matcher.
func listOutlineWords() []string {
	words := slices.Concat(startWords, subscribeWords, deathWords)
	for i := range words {
		words[i] = strings.ToLower(words[i])
	}
	return words
}

func containsAny(text string, words []string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(text, word) })
}

// outlineRecord notes a record that starts or ends a consumer. best and ended are the patterns that fit it.
func (r *Reader) outlineRecord(rec record, best, ended hit) {
	isOfKind := func(h hit, kind diagnose.LogKind) bool { return h.pattern != nil && h.kind == kind }
	hasDeathForm := containsAny(rec.text, []string{"panic: ", "exited with"}) && deathForms.MatchString(rec.text)
	wasKilled := isOfKind(best, diagnose.LogProcessKilled) && !strings.Contains(rec.text, "-XX:") // a JVM's options name the error too

	switch {
	case wasKilled || hasDeathForm || containsAny(rec.text, deathWords):
		death := r.describeEntry(diagnose.LogConsumerEnded, rec)
		death.Fatal = true
		r.outline.add(death)
	case isOfKind(best, diagnose.LogEnded) || isOfKind(ended, diagnose.LogEnded):
		r.outline.add(r.describeEntry(diagnose.LogConsumerEnded, rec))
	case containsAny(rec.text, startWords), containsAny(rec.text, subscribeWords) && !r.hasJustUnsubscribed():
		r.outline.add(r.describeEntry(diagnose.LogConsumerStarted, rec))
		r.outline.coverageOf(r.origins.input).noteJoinStep(diagnose.LogConsumerStarted)
	}
}

// hasJustUnsubscribed reports whether a subscription only renews one, as Kafka Streams does after an eviction.
func (r *Reader) hasJustUnsubscribed() bool {
	const maxLinesBetween = 20

	return r.idleLeave.unsubscribed > 0 && r.number-r.idleLeave.unsubscribed <= maxLinesBetween
}

// outlineTraceback notes a Python traceback that nothing caught: only that begins at the program's top level, and has no
// logger's error above it.
func (r *Reader) outlineTraceback(raw []byte) {
	const linesBelowRecord = 2 // "Traceback (most recent call last):" stands between

	isLogged := r.number-r.headLine <= linesBelowRecord && weighLevel(normalizeLevel(levelOf(string(r.head[:r.headLen])))) > 0
	if isLogged {
		return
	}

	death := r.describeEntry(diagnose.LogConsumerEnded, r.peekRecord(raw))
	death.Fatal = true
	r.outline.add(death)
}

// describeEntry reads who a record is about, and its time. One without a stamp gets that of the record before it.
func (r *Reader) describeEntry(kind diagnose.LogKind, rec record) *diagnose.LogFinding {
	at := r.peekTime(rec)
	if at.IsZero() {
		at = cmp.Or(r.peekTime(record{text: cleaned(r.head[:r.headLen])}), r.lastAt)
	}

	entry := &diagnose.LogFinding{Kind: kind, Count: 1, Line: r.number, Origin: rec.origin, First: at, Last: at}
	if strings.Contains(rec.text, "groupId=") {
		entry.Group = first(ownForms.group, rec.text)
		entry.Client = first(ownForms.client, rec.text)
	}

	return entry
}

// peekRecord and peekTime use a copy of the clock, so that the outline has no effect on the times of findings.
func (r *Reader) peekRecord(raw []byte) record {
	clock := r.clock
	text := cleaned(raw)

	rec := clock.unwrap(text, 0)
	rec.origin = r.origins.find(text)

	return rec
}

func (r *Reader) peekTime(rec record) time.Time {
	clock := r.clock
	return clock.timeRecord(rec, maxHead)
}

// outlineLine takes in any line, known or not.
func (r *Reader) outlineLine(raw []byte) {
	r.outlineSettings(raw)

	if hasText(raw, ", in <module>") {
		r.outlineTraceback(raw)
	}

	if slices.ContainsFunc(ownMemberForms, func(f form) bool { return hasText(raw, f.word) }) {
		r.outlineMemberID(r.peekRecord(raw))
	}

	second, isStamped := readSecondOfDay(raw)
	if !isStamped {
		return
	}

	covered := r.outline.coverageOf(r.origins.input)
	if covered.stamped == 0 {
		covered.extendTo(r.peekTime(r.peekRecord(raw)))
	}

	covered.noteStamp(second)
}

func (r *Reader) outlineMemberID(rec record) {
	memberID := first(ownMemberForms, rec.text)
	if !madeMemberID.MatchString(memberID) { // an application may have members that join, too
		return
	}

	entry := r.describeEntry(diagnose.LogOwnMemberID, rec)
	entry.Member = memberID
	r.outline.add(entry)
}

// outlineFinding takes in a known line, and keeps the silence that ended just before it.
func (r *Reader) outlineFinding(line diagnose.LogFinding) {
	covered := r.outline.coverageOf(r.origins.input)
	covered.noteFinding(line)

	if covered.silence == 0 || line.First.IsZero() || line.By == broker {
		return
	}

	end := line.First.Add(-covered.sinceSilence)
	r.outline.add(&diagnose.LogFinding{
		Kind: diagnose.LogSilence, Count: 1, Line: line.Line, Origin: line.Origin, First: end.Add(-covered.silence), Last: end,
	})
	covered.silence = 0
}
