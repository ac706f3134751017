package logs

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// Options bound a reading. The zero value is usable.
type Options struct {
	// Now completes stamps that lack a day.
	Now time.Time
	// From and To leave out lines stamped before or after them, and lines without a
	// stamp; zero for no bound.
	From, To time.Time
	// MaxLine is how much of a line is looked at, 1 MiB by default; the rest of
	// a longer line is skipped, and counted as a gap.
	MaxLine int
	// MaxFindings bounds the findings, 500 by default. Beyond it the oldest of the
	// most numerous kinds give way, and their lines are counted as dropped. Fetch session
	// errors go into one further finding for each broker and error instead.
	MaxFindings int
	// Group has as many findings of its own, however many groups are named before
	// it; "" for none.
	Group string
	// Fetched says that the inputs are the pods or hosts of a log store, and may be of unrelated applications. A line's
	// origin is then the name of its input, and no line gets its group from another input.
	Fetched bool
}

func (o Options) withDefaults() Options {
	if o.MaxLine <= 0 {
		o.MaxLine = 1 << 20
	}
	if o.MaxFindings <= 0 {
		o.MaxFindings = 500
	}
	return o
}

// Read recognises lines until the end of r. What was found before an error
// comes back with it.
func Read(r io.Reader, o Options) (diagnose.LogText, error) {
	rd := NewReader(o)
	err := rd.Add(r)
	return rd.Text(), err
}

// known is the compiled table, built once: it is a constant in all but name.
var known = sync.OnceValue(compile)

type compiled struct {
	patterns []pattern
	matcher  *matcher
}

func compile() compiled {
	c := compiled{patterns: append(table(), causePatterns()...)}
	words := make([]string, len(c.patterns))
	for i, p := range c.patterns {
		words[i] = p.word
		c.patterns[i].index, c.patterns[i].cause = i, FindCause(diagnose.LogFinding{Kind: p.kind, Cause: p.id})
	}

	words = slices.Concat(words, troubleWords, listOutlineWords())
	c.matcher = newMatcher(words)

	return c
}

// Reader recognises lines of several inputs that belong together.
type Reader struct {
	o     Options
	table compiled
	clock clockOf
	kept  keeper
	// others are errors that no pattern knows.
	others keeper
	lines  int64
	// input names the present one of several inputs, and linesBefore counts the lines of those before it.
	input       string
	linesBefore int64
	// number is that of the line that is read, held what may go on.
	number int64
	held   held
	bytes  int64
	found  int64
	// left is what From and To left out.
	left Left
	// ends is where the words of the present text end, kept for its memory.
	ends map[int]int
	// lastAt is the time of the last finding.
	lastAt time.Time
	// lastOrigin is that of the last record that had a known word.
	lastOrigin string
	// head is the beginning of the last line that may carry a stamp and was not
	// recognised: a stack trace below it has its time.
	head     [maxHead]byte
	headLen  int
	headLine int64
	openFor  string
	// pythonThrower is the last frame of a traceback whose exception is still to come.
	pythonThrower string
	groups        groups
	idleLeave     idleLeave
	settings      settings
	outline       outline
	trace         trace
	export        export
	csv           csvTable
	origins       origins
	gaps          diagnose.LogGaps
}

// NewReader returns a reader with nothing read.
func NewReader(o Options) *Reader {
	o = o.withDefaults()

	return &Reader{
		o: o, table: known(), clock: clockOf{now: o.Now},
		origins: origins{trustsInput: o.Fetched, files: map[string]int{}, isPod: map[string]bool{}},
		kept:    keeper{most: o.MaxFindings, group: o.Group}, others: keeper{most: maxOthers}, ends: map[int]int{},
	}
}

// sniffedLines is how many lines tell a binary file from text.
const sniffedLines = 5

// Add reads one input to its end. One that ends early, as a truncated gzip file does, is
// read as far as it goes and noted as a gap.
func (r *Reader) Add(in io.Reader) error { return r.AddFrom("", in) }

// AddFrom is [Reader.Add] for one of several inputs that different processes may have written. The name is that of its
// file or pod. Files whose names differ only as rotated files do count as one.
func (r *Reader) AddFrom(name string, in io.Reader) error {
	r.origins.input = r.origins.nameInput(name)
	r.input = r.origins.nameFile(name)
	r.linesBefore = r.lines
	r.csv = csvTable{}

	if r.o.Fetched {
		r.closeTrace()
		clear(r.groups.of)
	}

	b := bufio.NewReaderSize(textfile.NewReader(counted{in, &r.bytes}), 16<<10)
	isBinary := false
	found := r.found
	var line []byte
	var err error

	for err == nil {
		line, err = r.readLine(b, line[:0])
		if r.lines-r.linesBefore <= sniffedLines && bytes.IndexByte(line, 0) >= 0 {
			isBinary = true
		}

		if len(line) > 0 && !r.takeTableLine(line, r.lines-r.linesBefore) {
			r.line(line, r.lines)
		}
	}

	r.finishRow()
	r.release()
	if len(r.export.open) > 0 {
		r.emitElement(0)
		r.export = export{}
		r.gaps.Truncated = true
	}

	if isBinary {
		if r.closeTrace(); r.found == found {
			r.gaps.NotText++
		}
	}

	if errors.Is(err, io.ErrUnexpectedEOF) {
		r.gaps.Truncated = true
	} else if !errors.Is(err, io.EOF) {
		return fmt.Errorf("read log text, line %d: %w", r.lines+1, err)
	}

	return nil
}

// readLine appends the next line, up to its limit. What belongs to a JSON export is read at
// once instead, so that such a line may have any length.
func (r *Reader) readLine(b *bufio.Reader, line []byte) ([]byte, error) {
	for first, cut := true, false; ; first = false {
		piece, err := b.ReadSlice('\n')
		if first && len(piece) > 0 {
			r.lines++
		}

		if len(line) == 0 {
			piece = bytes.TrimLeft(piece, "\x00") // logrotate's copytruncate leaves a hole
		}

		if len(r.export.open) > 0 || (first && len(r.csv.row) == 0 && startsExport(piece)) {
			r.release()
			piece = r.splitExport(piece)
		}

		room := r.o.MaxLine - len(line)
		if !cut && len(bytes.TrimSuffix(piece, []byte{'\n'})) > room {
			cut = true
			r.gaps.LongLines++
		}

		line = append(line, piece[:min(len(piece), room)]...)
		if !errors.Is(err, bufio.ErrBufferFull) {
			return line, err
		}
	}
}

// Text is what was found so far.
func (r *Reader) Text() diagnose.LogText {
	r.closeTrace()
	t := diagnose.LogText{Lines: r.lines, Bytes: r.bytes, Recognised: r.found, Groups: int64(len(r.groups.named)), Gaps: r.gaps}
	t.Gaps.Unstamped = r.left.Unstamped
	t.Gaps.AmbiguousDate = r.clock.guessed
	t.Gaps.DayFirst = r.clock.guessedDayFirst

	numbers := wordings{}
	recognised := r.kept.list(numbers)
	roomLeft := max(0, r.o.MaxFindings-len(recognised))
	t.Findings = slices.Concat(recognised, r.others.pickWorst(min(keptOthers, roomLeft), numbers))
	t.Dropped = r.kept.dropped
	t.Outline = r.outline.list(r.o)

	r.origins.markPods(t.Findings)
	r.origins.markPods(t.Outline)

	if r.o.From.IsZero() && r.o.To.IsZero() {
		r.clock.endToday(t.Findings, t.Outline)
	}

	setSpan(&t)

	t.Fetched = r.o.Fetched
	if !t.Fetched {
		r.groups.only(t.Findings)
	}

	e := diagnose.Evidence{LogText: t}.Sorted()

	return e.LogText
}

// openMember is the first half of a two-line record of brod.
var openMember = regexp.MustCompile(`Group member \(([^,)]+),.*\):\s*$`)

// line takes a line in. It is read when the next one shows where its record ends.
func (r *Reader) line(raw []byte, number int64) {
	raw = bytes.TrimSuffix(raw, []byte{'\n'})
	if noBreak := []byte("\u00a0"); bytes.Contains(raw, noBreak) { // from a web page or a mail
		raw = bytes.ReplaceAll(raw, noBreak, []byte{' '})
	}

	if len(raw) > maxWrapped {
		r.release()
		r.whole(raw, number)
		return
	}

	if !r.held.continuedBy(raw) {
		r.release()
	}

	r.held.add(raw, number)
}

// whole reads one record, whose first line has that number.
func (r *Reader) whole(raw []byte, number int64) {
	r.number = number
	defer r.remember(raw)

	r.gaps.DeepJSON = r.gaps.DeepJSON || isTooDeep(raw)
	r.noteFrame(raw)
	r.origins.noteHeading(raw)
	r.settings.note(raw)
	r.outlineLine(raw)
	r.idleLeave.noteUnsubscribe(raw, number)

	if bytes.Contains(raw, []byte("groupId=")) {
		r.groups.hear(r.clock.unwrap(cleaned(raw), 0).text, r.number)
	}

	if !r.table.matcher.any(raw) {
		r.clock.followHours(raw)
		if r.trace.isOpen() && hasHead(raw) {
			r.closeTrace()
		}

		if bytes.Contains(raw, []byte("Group member (")) {
			if m := openMember.FindStringSubmatch(cleaned(raw)); m != nil {
				r.openFor = bounded(m[1])
			}
		}

		return
	}

	text := cleaned(raw)
	rec := r.clock.unwrap(text, 0)
	rec.origin = r.origins.find(text)

	// One pod's exception isn't the stack trace of another pod's error.
	if areDifferentNames(rec.origin, r.lastOrigin) {
		r.closeTrace()
	}

	r.lastOrigin = rec.origin
	r.record(rec, text)

	for _, s := range rec.stack {
		line := []byte(s)
		r.noteFrame(line)
		if !frame(line) {
			r.record(record{text: s, at: rec.at, level: rec.level, origin: rec.origin, head: rec.text}, s)
		}
	}
}

// remember keeps the head of a line that may have a stamp.
func (r *Reader) remember(raw []byte) {
	if (len(raw) > 0 && (isDigit(raw[0]) || raw[0] == '[')) || hasClock(raw) {
		r.headLen = copy(r.head[:], raw)
		r.headLine = r.number
	}
}

// before is the moment of the record that a line without a stamp goes on with.
func (r *Reader) before() time.Time {
	if at := r.clock.read(cleaned(r.head[:r.headLen]), len(r.head)).Time; !at.IsZero() {
		return at
	}
	return r.lastAt
}

// record recognises one text, as a new record or as part of the stack trace of the one before.
func (r *Reader) record(rec record, shown string) {
	if isFrame(rec.text) {
		return
	}

	rec.text = nameCodes(rec.text)
	best, ended := r.match(rec.text)
	r.outlineRecord(rec, best, ended)

	isKnown := best.pattern != nil
	isException := isThrown(rec.text) || (r.pythonThrower != "" && strings.Contains(rec.text, "Error: "))

	level := normalizeLevel(cmp.Or(rec.level, levelOf(rec.text)))
	if level == "" && !isException && unlogged.MatchString(rec.text) {
		level = levelError
	}

	isUnknownError := !isKnown && (isException || looksLikeError(rec.text, level))
	continuesTrace := r.continuesTrace(rec, isException)

	// Below an error, a line without a level is the rest of its message.
	standsAlone := isKnown || isException || level != ""
	isNewError := isUnknownError && weighLevel(r.trace.level) == 0
	if !continuesTrace && (standsAlone || isNewError) {
		r.closeTrace()
		r.trace.level = level
	}

	if isException {
		r.trace.root = rec.text
		r.trace.rootLine = r.number
		r.trace.thrower = r.pythonThrower
		r.pythonThrower = ""
		level = cmp.Or(r.trace.level, level, r.findLevelAbove())
	}

	if !isKnown && !isUnknownError {
		return
	}

	found := r.describe(best, rec, continuesTrace || isException)
	found.shown = shown
	found.finding.Level = level
	r.trace.add(&found)

	if isKnown {
		r.outlineFinding(found.finding)
	}

	// The same text may also say that something has ended.
	if ended.pattern != nil {
		end := found
		end.hit = ended
		end.finding.Kind = ended.kind
		end.finding.Cause = ended.id
		r.trace.add(&end)
	}
}

// looksLikeError reports whether a text that no pattern knows is an error, by its level or by its words.
func looksLikeError(text, level string) bool {
	return (weighLevel(level) > 0 && !isRoutine(text)) || reportsFailure(text, level)
}

// continuesTrace reports whether a text belongs to the stack trace that is being read.
func (r *Reader) continuesTrace(rec record, isException bool) bool {
	if rec.head != "" {
		return true
	}
	if !isException || rec.level != "" {
		return false
	}

	// A trace has one exception of its own; a second one is what grep left of another record.
	return r.trace.root == "" || strings.Contains(rec.text, "Caused by: ")
}

// findLevelAbove is the level of an exception: that of the line above, if that has one.
func (r *Reader) findLevelAbove() string {
	const maxDistance = 2 // a blank line may stand between
	r.trace.level = levelError
	if r.number-r.headLine <= maxDistance {
		r.trace.level = cmp.Or(normalizeLevel(levelOf(cleaned(r.head[:r.headLen]))), levelError)
	}
	return r.trace.level
}

// describe reads who a line is about, and its time.
func (r *Reader) describe(h hit, rec record, goesOn bool) candidate {
	f := diagnose.LogFinding{Kind: diagnose.LogOtherError, Count: 1, Line: r.number, Origin: rec.origin}
	f.Place = diagnose.LogPlace{Input: r.input, Line: r.number - r.linesBefore}
	f.First = r.clock.timeRecord(rec, cmp.Or(h.end, maxHead))

	// java.util.logging and Kibana's table put the stamp on a line of its own.
	if f.First.IsZero() && (goesOn || (r.headLine == r.number-1 && !hasLevel(r.head[:r.headLen]))) {
		f.First = r.before()
	}

	f.Last = f.First
	r.lastAt = f.First

	var reason string
	if h.pattern != nil {
		f.Kind = h.kind
		f.Cause = h.id
		f.By = h.by
		reason = r.fill(&f, h.pattern, rec.text)
		r.settings.explain(&f)
	}

	if f.By == brod && f.Group == "" {
		f.Group = r.openFor
	}
	if f.Group == "" && needsGroup(f) {
		f.Group = r.groupOf(f, rec, goesOn)
	}

	return candidate{hit: h, finding: f, text: rec.text, reason: reason}
}

// groupOf is the group that the lines before name for the client or thread of a
// line that names none. A stack trace is of its record's thread.
func (r *Reader) groupOf(f diagnose.LogFinding, rec record, goesOn bool) string {
	if f.Client != "" {
		return r.groups.of["client "+f.Client]
	}

	thread := threadOf(rec.text)
	line := r.number
	switch {
	case rec.head != "":
		thread = threadOf(rec.head)
	case goesOn && thread == "":
		thread = threadOf(cleaned(r.head[:r.headLen]))
		line = r.headLine
	}

	if line > 0 && r.groups.line == line {
		return r.groups.last
	}

	return r.groups.of["thread "+thread]
}

// Left is what [Options.From] and [Options.To] left out of recognised lines.
type Left struct {
	// Lines were stamped outside, Unstamped have no time at all.
	Lines, Unstamped int64
	// First and Last bound the stamps outside.
	First, Last time.Time
}

// Left says what the bounds of time left out.
func (r *Reader) Left() Left {
	r.closeTrace()
	return r.left
}

// outside notes a line that the bounds of time leave out.
func (r *Reader) outside(at time.Time) bool {
	switch {
	case r.o.From.IsZero() && r.o.To.IsZero():
		return false
	case at.IsZero():
		r.left.Unstamped++
		return true
	case !at.Before(r.o.From) && (r.o.To.IsZero() || !at.After(r.o.To)):
		return false
	}

	r.left.Lines++
	if r.left.First.IsZero() || at.Before(r.left.First) {
		r.left.First = at
	}

	if at.After(r.left.Last) {
		r.left.Last = at
	}

	return true
}

// maxOthers bounds the kinds of unknown errors that are counted, keptOthers those that are
// told.
const maxOthers, keptOthers = 200, 5

// maxMarked is how far into a line its logger and thread are looked for, maxMessage the usual length of a message, and
// maxReason bounds the reason that a line gives. All are bytes.
const maxMarked, maxMessage, maxReason = 280, 160, 2000
