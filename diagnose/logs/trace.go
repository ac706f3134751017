package logs

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// candidate is a line that becomes a finding unless the rest of its record says more.
type candidate struct {
	hit
	finding diagnose.LogFinding
	// text is what the patterns saw, shown the line as it was written.
	text, shown string
	// reason is the one that the line gives, in its own words.
	reason string
}

// trace is a record and its stack trace, as far as they were read.
type trace struct {
	// events are about groups and fetch sessions.
	events []*candidate
	// reason is the deepest known error, ended says that it stopped something, unknown is an error without a pattern.
	reason, ended, unknown *candidate
	// root is the last exception: the first that happened. rootLine is its number.
	root     string
	rootLine int64
	level    string
	// thrower is the function in which root was thrown, the runtime's own left out.
	thrower string
	// records are the Kafka records that its errors name, and inDeserializer says that one error is a deserializer's.
	records        []diagnose.LogRecord
	inDeserializer bool
}

var (
	// thrown finds an exception with its package, behind whatever a collector put before it.
	thrown      = regexp.MustCompile(`(?:^|[\s|:,"])(?:[\w$]+[.$])+\w*(?:Exception|Error)(?::|"?$| \()|^\w+(?:Exception|Error): |Caused by: `)
	stackFrame  = regexp.MustCompile(`(?:^|\s)at [\w.$/<>@-]+ ?\([^()]*\)(?: ~?\[[^\]]*\])?"?$|^File ".*", line \d|^raise |(?:^|: |#\d+ |from )/\S+\.rb:\d+:in .*'$`)
	javaFrame   = regexp.MustCompile(`(?:^|\s)at (?:[\w.@-]*/+)*((?:[\w$]+\.)*[A-Z][\w$]*\.[\w$<>]+)\(`)
	pythonFrame = regexp.MustCompile(`(\w+[/\\]\w+\.py)", line (\d+)`)
	runtimeCode = regexp.MustCompile(`^(?:javax?|jdk|sun|scala|kotlin|System)\.`)
)

// maxHead is how far into a line its prefix, stamp and level may reach.
const maxHead = 240

// isThrown says that a line is an exception of a stack trace, and no record of its own.
func isThrown(text string) bool {
	if !strings.Contains(text, "Exception") && !strings.Contains(text, "Error") && !strings.Contains(text, "Caused by") {
		return false
	}
	at := thrown.FindStringIndex(text[:min(len(text), maxHead)])
	return at != nil && levelOf(text[:at[0]]) == "" && !strings.Contains(text[:at[0]], "clientId=")
}

// isFrame says that a line names only code, whose names may look like errors.
func isFrame(text string) bool {
	return len(text) < maxWrapped && !strings.Contains(text, "Exception: ") && strings.Count(text, " ") < 16 && stackFrame.MatchString(text)
}

// hasHead says that a line has the level of a record, or begins with a stamp that no stack frame follows.
func hasHead(raw []byte) bool {
	if hasLevel(raw) {
		return true
	}
	if len(raw) == 0 {
		return false
	}

	beginsWithStamp := !isLetter(raw[0]) && raw[0] != '.' && begins(raw)
	if !beginsWithStamp {
		return false
	}

	hasFrame := bytes.Contains(raw, []byte("at ")) || bytes.Contains(raw, []byte("... "))
	return !hasFrame
}

func hasLevel(raw []byte) bool {
	for i, c := range raw[:min(len(raw), maxHead)] {
		if c >= 'D' && c <= 'W' && (i == 0 || raw[i-1] != '_') && level(raw[i:]) {
			return true
		}
	}
	return false
}

func (t *trace) isOpen() bool {
	return t.root != "" || len(t.events) > 0 || cmp.Or(t.reason, t.ended, t.unknown) != nil
}

// noteFrame looks for the thrower: Java names it below the exception, Python above.
func (r *Reader) noteFrame(line []byte) {
	line = line[:min(len(line), maxWrapped)]
	if r.pythonThrower != "" && hasLevel(line) {
		r.pythonThrower = "" // the traceback was cut off
	}

	if bytes.Contains(line, []byte(`.py", line `)) {
		if m := pythonFrame.FindSubmatch(line); m != nil {
			r.pythonThrower = string(bytes.Join(m[1:], []byte(":")))
		}
	} else if r.trace.root != "" && r.trace.thrower == "" {
		if m := javaFrame.FindSubmatch(line); m != nil && !runtimeCode.Match(m[1]) {
			r.trace.thrower = string(m[1])
		}
	}
}

// add takes in a line of the record.
func (t *trace) add(c *candidate) {
	t.noteRecords(c)

	switch {
	case c.pattern == nil:
		t.unknown = cmp.Or(t.unknown, c)
	case !c.isError():
		for _, e := range t.events {
			if e.kind == c.kind {
				return
			}
		}

		t.events = append(t.events, c)
	case c.cause.Ends:
		t.ended = cmp.Or(t.ended, c)
	case t.reason == nil || c.overrules(t.reason):
		t.reason = c
	}
}

// overrules says that a deeper exception decides: it does unless it is the vaguer of the two.
func (c *candidate) overrules(above *candidate) bool {
	wrapped := above.cause.Weak && above.cause.Class == diagnose.ApplicationError // frameworks wrap whatever fails below them
	return c.cause.Rank <= above.cause.Rank || wrapped || (!c.cause.Weak && !c.cause.Transient && c.cause.Class != above.cause.Class)
}

// followRoot lets the deepest exception correct a line that was taken for its usual cause.
func (t *trace) followRoot() {
	if t.root == "" {
		return
	}

	if c := t.reason; c != nil && c.text != t.root && !c.cause.FitsRoot(t.root) {
		general := *c.pattern
		general.id, general.cause = "", FindCause(diagnose.LogFinding{Kind: c.kind})
		c.pattern = &general
		c.finding.Cause = ""
	}

	// A commit that fails with an exception of another kind says nothing about membership.
	isCommit := len(t.events) == 1 && (t.events[0].kind == diagnose.LogCommitFailed || t.events[0].kind == diagnose.LogAutoCommitFailed)
	if isCommit && t.unknown != nil && t.unknown.text == t.root && t.unknown.finding.Line > t.events[0].finding.Line && !isThrown(t.events[0].text) {
		t.events = nil
	}
}

// pointToRoot moves an error's place to the exception by which the finding is named.
func (t *trace) pointToRoot(c *candidate) *candidate {
	if t.root != "" {
		c.finding.Place.Line += t.rootLine - c.finding.Line
	}
	return c
}

// closeTrace counts the record that has just ended.
func (r *Reader) closeTrace() {
	t := r.trace
	r.trace = trace{}
	t.followRoot()
	t.assignRecords()

	for _, e := range t.events {
		if (t.reason == nil || !e.yieldsTo(t.reason.pattern)) && !e.yieldsTo(t.events[len(t.events)-1].pattern) {
			r.keep(e, "")
			if timeout := r.idleLeave.findPollTimeout(e); timeout != nil {
				r.keep(timeout, "")
			}
		}
	}

	if t.ended != nil {
		r.keep(t.pointToRoot(t.ended), t.root)

		// The lines of a stack trace have only a collector's stamp, which may be in another zone.
		if cause := cmp.Or(t.reason, t.unknown); cause != nil && !t.ended.finding.First.IsZero() {
			cause.finding.First = t.ended.finding.First
			cause.finding.Last = t.ended.finding.Last
		}
	}

	switch {
	case t.reason != nil:
		t.reason.finding.Fatal, t.reason.finding.Source = t.ended != nil, bounded(t.thrower)
		if !strings.Contains(t.root, ": ") || (t.reason.cause.Headline != "" && !t.reason.cause.Weak && !t.reason.cause.Symptom && t.reason.cause.Class != diagnose.ApplicationError) {
			t.root = "" // the line that was recognised says more
		}
		r.keep(t.pointToRoot(t.reason), t.root)
	case t.unknown != nil && (t.ended == nil || t.root != "") && len(t.events) == 0:
		t.unknown.finding.Fatal = t.ended != nil || t.unknown.finding.Level == levelFatal || crash.MatchString(cut(t.unknown.text, maxHead))
		t.unknown.finding.Source = bounded(t.thrower)
		r.keep(t.pointToRoot(t.unknown), t.root)
	}
}

// keep counts a finding. root, if there is one, is the exception that says more than the finding's own line.
func (r *Reader) keep(c *candidate, root string) {
	f := c.finding
	if r.outside(f.First) {
		return
	}

	isError := c.pattern == nil || c.isError()
	wording := c.reason
	if root != "" && root != c.text {
		wording = messageOf(root, 0)
	} else if isError {
		wording = messageOf(c.text, c.end)
	}

	into := &r.others
	if c.pattern != nil {
		r.found++
		r.groups.count(f.Group)
		into = &r.kept
	} else if wording == "" {
		return
	}

	// librdkafka words a poll timeout alike when it happens, and when the next poll returns it. Only the latter shows
	// that the late work has ended, so it is counted apart.
	countedAs := wording
	if f.Kind == diagnose.LogPollTimeout && clients.IsPollError(c.shown) {
		countedAs += string(diagnose.LogByPollingThread)
	}

	if earliest := into.add(f, countedAs, 1); earliest != nil {
		c.complete(earliest, wording, root)
	}

	r.keepOtherMembers(c)
}

// complete adds the fields that only a finding's earliest line gives, since they cost too much to read in every line.
func (c *candidate) complete(f *diagnose.LogFinding, wording, root string) {
	line := cut(c.shown, maxMarked)

	f.Pattern = c.spell(c.text)
	f.Exception = cmp.Or(findException(root), findException(c.text))
	setMarks(f, line, wording)

	switch {
	case c.pattern == nil:
		f.Cause = FindTheme(UnknownError{Line: line, Message: wording, Thrower: f.Source})
	case c.isError():
		f.Topic = first(topicForms, c.text)
	}
}

// keepOtherMembers counts a line that lists several members for each one after the first.
func (r *Reader) keepOtherMembers(c *candidate) {
	if c.pattern == nil || c.re == nil || c.re.SubexpIndex("others") < 0 {
		return
	}

	m := c.re.FindStringSubmatch(c.text)
	if m == nil {
		return
	}

	f := c.finding
	c.complete(&f, c.reason, "")

	for _, id := range strings.Split(m[c.re.SubexpIndex("others")], ",") {
		if f.Member = bounded(strings.TrimSpace(id)); strings.Contains(f.Member, "-") {
			r.kept.add(f, c.reason, 0)
		}
	}
}
