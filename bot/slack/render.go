package slack

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// rendered is a message as Slack takes it: the text that notifications and
// screen readers use, already escaped, and the blocks.
type rendered struct {
	text   string
	blocks []slackapi.Block
}

// render turns a neutral message into Block Kit. It is pure, and whatever the
// message holds the result is inside every limit and inert. The order is that
// of reading on a phone: headline, context, what it means, the one next step,
// what not to do, buttons, small print. Details come after the step; if they are too much they are
// dropped from the end, and the message says so. Headline, step and buttons
// are never dropped.
func render(m richtext.Message) rendered {
	text := messageText(m)
	if len(m.Own) > 0 {
		m.Title = nil
		m.Subject = nil
		m.Summary = nil
		m.Before = nil
		m.Also = nil
		m.Next = nil
		m.Avoid = nil
	}

	l := newLayout(m, MaxTotal-omissions-size(text))
	l.own(m.Own)
	l.header(m.Title)

	if m.ButtonsFirst {
		l.actions(m.Buttons)
		m.Buttons = nil
	}

	l.small(rich(m.Subject, maxSubject))
	l.section(joinLines(joinLines(writeMentions(m.Calls), rich(m.Summary, maxSummary)), rich(m.Also, maxSubject)))
	l.section(rich(m.Unexplained, maxSubject))
	l.section(rich(m.Before, maxSummary))

	for _, text := range nextTexts(m) {
		l.add(section(text))
	}

	l.details(m.Details)
	l.actions(m.Buttons)
	l.footer(m.Footer)

	if len(l.blocks) == 0 {
		l.section(text)
	}

	return rendered{text: text, blocks: l.blocks}
}

// messageText is the required text. A message without one still says something.
func messageText(m richtext.Message) string {
	text := sanitize(m.Text)
	if text == "" {
		text = sanitize(m.Title.String())
	}

	if text == "" {
		text = "kafka-oncall has an update"
	}

	var b strings.Builder
	for _, s := range richtext.Parted(cut(text, maxNotice, byteCost)) {
		if s.Time.IsZero() {
			b.WriteString(escape(s.Text))
		} else {
			b.WriteString(moment(s, maxNotice))
		}
	}

	// Notifications are made of the text. The mentions come last, so that they begin with the verdict.
	if who := writeMentions(m.Calls); who != "" {
		b.WriteString(" " + who)
	}

	return b.String()
}

// textOnly is the message as text alone, for the case that Slack refuses the
// blocks: an alert in poor dress is better than none.
func textOnly(m richtext.Message) string {
	parts := []string{writeMentions(m.Calls), bold(plain(m.Title, maxTitle)), rich(m.Subject, maxSubject), rich(m.Summary, maxSummary)}
	parts = append(parts, nextTexts(m)...)
	text := ""
	used := 0

	for _, part := range parts {
		if used += len(part) + 1; used > MaxText {
			break
		}
		text = joinLines(text, part)
	}

	if text == "" {
		return messageText(m)
	}

	return text
}

// layout collects blocks and keeps account of the room left for text.
type layout struct {
	blocks []slackapi.Block
	// room is what may still be filled; what is never dropped and comes late
	// (step, buttons, footer) is put aside from the start.
	room int
	// late counts the blocks that come after the details: buttons and footer.
	late int
}

func newLayout(m richtext.Message, room int) *layout {
	for _, text := range nextTexts(m) {
		room -= size(text)
	}
	for _, b := range buttons(m.Buttons) {
		room -= buttonSize(b)
	}
	return &layout{room: room - size(footerText(m.Footer)), late: max(1, len(listRows(m.Buttons))) + 1}
}

func (l *layout) header(title richtext.Rich) {
	if text := plain(title, maxTitle); text != "" {
		no := false
		l.add(slackapi.NewHeaderBlock(&slackapi.TextBlockObject{Type: slackapi.PlainTextType, Text: text, Emoji: &no}))
		l.room -= size(text)
	}
}

func (l *layout) section(text string) {
	if text == "" {
		return
	}
	l.add(section(text))
	l.room -= size(text)
}

// own sets the lines of somebody's own layout; an empty one begins a new paragraph.
func (l *layout) own(lines []richtext.Rich) {
	text := ""
	for _, line := range lines {
		room := min(maxSummary, l.room-size(text)-omission)
		if room < omission {
			break
		}

		next := rich(line, room)
		if next == "" || size(text)+size(next) >= MaxSection {
			l.section(text)
			text = ""
		}

		text = joinLines(text, next)
	}

	l.section(text)
}

// small sets a line in small print.
func (l *layout) small(text string) {
	if text != "" {
		l.add(slackapi.NewContextBlock("", mrkdwn(text)))
		l.room -= size(text)
	}
}

func (l *layout) add(b slackapi.Block) { l.blocks = append(l.blocks, b) }

// bullets sets lines as a list within limit; left is how many did not fit.
func bullets(lines []richtext.Rich, perLine, limit int) (text string, left int) {
	var b strings.Builder
	used := 0
	for i, line := range lines {
		item := listItem(line, perLine)
		if item == "" {
			continue
		}

		if _, isDiff := line.Diff(); !isDiff { // a diff belongs to the item above it
			item = "• " + item
		}

		item += "\n"
		if used+size(item)+omission > limit {
			return strings.TrimSpace(b.String()), len(lines) - i
		}

		used += size(item)
		b.WriteString(item)
	}

	return strings.TrimSpace(b.String()), 0
}

// nextTexts set the one thing to do, what to copy for it, and what not to do.
func nextTexts(m richtext.Message) []string {
	var out []string
	next := rich(m.Next, maxNext)
	if next != "" {
		next = "*Next:* " + next
	}

	for _, text := range []string{next, snippets(m), listOutcomes(m.Outcomes), italic(avoid(m.Avoid))} {
		if text != "" {
			out = append(out, text)
		}
	}

	return out
}

// listOutcomes sets each answer to the step's question in a line of its own, with half the room of a step.
func listOutcomes(outcomes []richtext.Rich) string {
	const mostAnswers = 4

	var text string
	for _, outcome := range outcomes[:min(len(outcomes), mostAnswers)] {
		text = joinLines(text, "• "+rich(outcome, maxNext/2))
	}

	return text
}

// details sets the titled lists until the room is used up.
func (l *layout) details(details []richtext.Detail) {
	for i, d := range details {
		if l.full() {
			l.section(fmt.Sprintf("_… %s left out, too long for Slack_", richtext.Count(len(details)-i, "more list")))
			return
		}

		if d.Table != nil && len(d.Table.Rows) > 0 && len(d.Table.Columns) > 0 {
			l.table(d)
			continue
		}

		if d.Chart != nil && len(d.Chart.Values) > 0 {
			l.add(chart(d.Chart)) // it has the title
			l.room -= chartRoom
			l.small(rich(d.Text, min(maxLine, l.room/2)))
			continue
		}

		title := bold(cut(oneLine(d.Title), maxDetail, cost))
		if len(d.Text) > 0 {
			title += " " + rich(d.Text, min(maxLine, l.room/2))
		}

		l.detail(title, d.Lines)
	}
}

// table sets a list as a table, which has its title.
func (l *layout) table(d richtext.Detail) {
	b, used, left := table(d.Title, d.Table, l.room)
	if left < len(d.Table.Rows) { // Slack wants a row below the header
		l.add(b)
		l.room -= used
	}

	if left > 0 {
		l.section(fmt.Sprintf("_… %s left out, too long for Slack_", richtext.Count(left, "more line")))
	}
}

// full says that no further list is to be begun: there is hardly room for text,
// or only blocks enough to say what is left out.
func (l *layout) full() bool {
	return l.room < 4*omission || len(l.blocks) >= MaxBlocks-l.late-2
}

// detail sets one list, over several sections if need be, and says how many
// lines it had no room for.
func (l *layout) detail(heading string, lines []richtext.Rich) {
	for {
		text, left := bullets(lines, maxLine, min(MaxSection, l.room)-size(heading))
		if (left == len(lines) && left > 0) || (left > 0 && l.full()) {
			more := fmt.Sprintf("_… %s left out, too long for Slack_", richtext.Count(left, "more line"))
			l.section(joinLines(heading, text, more))
			return
		}

		l.section(joinLines(heading, text))
		if left == 0 {
			return
		}

		heading = ""
		lines = lines[len(lines)-left:]
	}
}

func (l *layout) footer(lines []richtext.Rich) {
	if text := footerText(lines); text != "" {
		l.add(slackapi.NewContextBlock("", mrkdwn(text)))
	}
}

// footerText shares the footer's room among the lines that there are.
func footerText(lines []richtext.Rich) string {
	var parts []string
	lines = lines[:min(len(lines), maxFooters)]
	for _, line := range lines {
		if text := rich(line, maxFooter*maxFooters/len(lines)); text != "" {
			parts = append(parts, text)
		}
	}

	return strings.Join(parts, " · ")
}

// actions sets the buttons in rows that Slack shows whole.
func (l *layout) actions(list []richtext.Button) {
	for _, row := range listRows(list) {
		l.add(slackapi.NewActionBlock("", row...))
	}
}

func listRows(list []richtext.Button) (rows [][]slackapi.BlockElement) {
	for _, e := range buttons(list) {
		action, _, _ := strings.Cut(e.ActionID, numbered)
		beginsRow := slices.ContainsFunc(list, func(b richtext.Button) bool { return b.NewRow && string(b.Action) == action && b.Value == e.Value })
		if n := len(rows); n == 0 || beginsRow || len(rows[n-1]) == shownInRow {
			rows = append(rows, nil)
		}

		rows[len(rows)-1] = append(rows[len(rows)-1], e)
	}

	return rows
}

// tellApart shortens the common beginning of labels that Slack would cut to the same words.
func tellApart(list []richtext.Button) []richtext.Button {
	const kept = 10 // characters on both sides of the gap
	out := slices.Clone(list)
	for i, b := range list {
		label := []rune(b.Label)
		common := 0
		for _, other := range list {
			if other.Label != b.Label {
				common = max(common, countCommonStart(label, []rune(other.Label)))
			}
		}

		if common >= shownOfLabel-1 {
			out[i].Label = string(label[:kept]) + "…" + string(label[common-kept:])
		}
	}

	return out
}

func countCommonStart(a, b []rune) (n int) {
	for n < min(len(a), len(b)) && a[n] == b[n] {
		n++
	}
	return n
}

// opaque is what action names and button values look like: ids, no text.
var opaque = regexp.MustCompile(`^[A-Za-z0-9._:=+/@-]*$`)

// repeatableActions may stand in one message several times.
var repeatableActions = []richtext.Action{richtext.ActionChoose, richtext.ActionChoice, richtext.ActionCommand, richtext.ActionWait}

// numbered parts an action that stands there several times from its number.
const numbered = ":"

// buttons sets the buttons that Slack can hold: each action once, but for choices and commands, at most one
// primary, and none whose name or value would have to be cut or escaped,
// because a changed id names something else.
func buttons(list []richtext.Button) []*slackapi.ButtonBlockElement {
	var out []*slackapi.ButtonBlockElement
	seen := map[string]bool{}
	primary := false
	total := 0

	for _, b := range tellApart(list) {
		id := string(b.Action)
		if slices.Contains(repeatableActions, b.Action) {
			id += numbered + strconv.Itoa(len(out))
		}

		if id == "" || seen[id] {
			continue
		}

		isTooLong := len(id) > MaxActionID || len(b.Value) > MaxButtonValue
		if isTooLong || !opaque.MatchString(id) || !opaque.MatchString(b.Value) {
			continue
		}

		e := button(id, b)
		if total += buttonSize(e); total > maxButtonText || len(out) == maxButtons {
			break
		}

		seen[id] = true
		if b.Primary && !primary {
			e.Style = slackapi.StylePrimary
			primary = true
		}

		out = append(out, e)
	}

	return out
}

func button(id string, b richtext.Button) *slackapi.ButtonBlockElement {
	label := plain(richtext.T(b.Label), MaxButtonText)
	if label == "" {
		label = plain(richtext.T(strings.ReplaceAll(id, "_", " ")), MaxButtonText)
	}

	no := false
	e := slackapi.NewButtonBlockElement(id, b.Value, &slackapi.TextBlockObject{Type: slackapi.PlainTextType, Text: label, Emoji: &no})
	e.AccessibilityLabel = plain(richtext.T(b.Describe), MaxAccessibilityLabel)

	return e
}

// buttonSize is the text of a button as counted against MaxTotal.
func buttonSize(e *slackapi.ButtonBlockElement) int {
	return size(e.Text.Text) + size(e.Value) + size(e.ActionID) + size(e.AccessibilityLabel)
}
