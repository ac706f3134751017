package slackdouble

import (
	"cmp"
	"fmt"
	"html"
	"html/template"
	"maps"
	"regexp"
	"slices"
	"strings"
	"time"
)

// What the template shows.
type (
	pageView struct {
		Channel, Name string
		Messages      []pageMessage
		// Thread is the one at the side, with its parent.
		Thread []pageMessage
	}
	pageMessage struct {
		ID, Name, Initial, At           string
		Bot, Private, Broadcast, Edited bool
		HTML                            template.HTML
		Channel, TS                     string
		// Shortcuts are in the menu of what people wrote.
		Shortcuts []string
		// Replies are folded, but at the side; Last is the time of the last.
		Replies int
		Last    string
		Side    bool
	}
)

// pageView shows a channel as one person sees it, and the thread of a parent beside it.
func (d *Double) pageView(at seat, thread string) pageView {
	d.mu.Lock()
	defer d.mu.Unlock()
	ch := d.channels[at.channel]
	if ch == nil {
		return pageView{}
	}
	v := pageView{Channel: ch.ID, Name: ch.Name}
	replies := map[string][]*Message{}
	for _, m := range ch.messages {
		if m.ThreadTS != "" && m.OnlyFor == "" {
			replies[m.ThreadTS] = append(replies[m.ThreadTS], m)
		}
	}
	for _, m := range ch.messages {
		if m.OnlyFor != "" && m.OnlyFor != at.user {
			continue
		}
		isInChannel := m.ThreadTS == "" || m.Broadcast
		isAtSide := thread != "" && (m.TS == thread || m.ThreadTS == thread)
		if !isInChannel && !isAtSide {
			continue
		}

		p := d.pageMessage(m)
		if all := replies[m.TS]; len(all) > 0 {
			p.Replies, p.Last = len(all), all[len(all)-1].at().Format(time.RFC3339)
		}
		if isInChannel {
			v.Messages = append(v.Messages, p)
		}
		if isAtSide {
			p.ID, p.Side = "side-"+p.ID, true
			v.Thread = append(v.Thread, p)
		}
	}
	return v
}

func (d *Double) pageMessage(m *Message) pageMessage {
	p := pageMessage{
		ID: "m" + strings.ReplaceAll(m.TS, ".", "-"), Name: botName, At: m.at().Format(time.RFC3339), Bot: m.Bot, Private: m.OnlyFor != "",
		Broadcast: m.Broadcast, Edited: m.Edits > 0, HTML: d.named(messageHTML(m)), Channel: m.Channel, TS: m.TS,
	}
	if u, known := d.users[m.User]; known && !m.Bot {
		p.Name, p.Initial = u.Name, strings.ToUpper(string([]rune(u.Name)[0]))
		p.Shortcuts = slices.Sorted(maps.Values(d.app.shortcuts))
	}
	return p
}

// named shows people by their names.
func (d *Double) named(page template.HTML) template.HTML {
	for _, u := range d.users {
		page = template.HTML(strings.ReplaceAll(string(page), "@"+u.ID, "@"+html.EscapeString(u.Name))) //nolint:gosec // the name is escaped
	}
	return page
}

// at is the time in a ts.
func (m *Message) at() time.Time {
	var sec int64
	_, _ = fmt.Sscanf(m.TS, "%d.", &sec)
	return time.Unix(sec, 0).UTC()
}

// circles has the style sheet draw the coloured circles, which a machine without an emoji font would show as empty boxes.
var circles = strings.NewReplacer(
	"🔴", circle("red"), "🟠", circle("orange"), "🟡", circle("yellow"), "🟢", circle("green"), "⚪", circle("white"), "⚫", circle("black"),
)

// betweenTags leaves out attributes, where a circle in a group's name would end the tag.
var betweenTags = regexp.MustCompile(`>[^<]+`)

func circle(colour string) string {
	return `<span class="circle ` + colour + `" role="img" aria-label="` + colour + `"></span>`
}

// messageHTML renders a message; all text is escaped here.
func messageHTML(m *Message) template.HTML {
	var b strings.Builder
	if len(m.Blocks) == 0 {
		b.WriteString("<p>" + mrkdwnHTML(m.Text) + "</p>")
	}
	for _, block := range m.Blocks {
		blockHTML(&b, m, block)
	}
	for _, f := range m.Files {
		fmt.Fprintf(&b, `<p class="context">File: <a href="download/%s" download>%s</a></p>`, html.EscapeString(f.ID), html.EscapeString(f.Name))
	}
	return template.HTML(betweenTags.ReplaceAllStringFunc(b.String(), circles.Replace)) //nolint:gosec // every part is escaped by mrkdwnHTML and html.EscapeString
}

func blockHTML(b *strings.Builder, m *Message, block object) {
	switch block["type"] {
	case "header":
		b.WriteString("<h3>" + html.EscapeString(textOf(block["text"])) + "</h3>")
	case "section":
		b.WriteString("<p>" + objectHTML(block["text"]) + "</p>")
	case "context":
		elements, _ := block["elements"].([]any)
		b.WriteString(`<p class="context">`)
		for _, e := range elements {
			b.WriteString(objectHTML(e) + " ")
		}
		b.WriteString("</p>")
	case "divider":
		b.WriteString("<hr>")
	case "data_table":
		tableHTML(b, block)
	case "data_visualization":
		chartHTML(b, block)
	case "actions":
		actionsHTML(b, m, block)
	default:
		b.WriteString("<p>" + html.EscapeString(strings.Join(blockLines(block), " ")) + "</p>")
	}
}

// body is what a modal says above its fields.
func (m *Modal) body() template.HTML {
	var b strings.Builder
	blocks, _ := m.view["blocks"].([]any)
	for _, block := range blocks {
		if o, _ := block.(object); o["type"] != "input" {
			blockHTML(&b, &Message{}, o)
		}
	}
	return template.HTML(b.String()) //nolint:gosec // blockHTML escapes every part
}

func objectHTML(v any) string {
	o, _ := v.(object)
	s, _ := o["text"].(string)
	if o["type"] == "mrkdwn" {
		return mrkdwnHTML(s)
	}
	return html.EscapeString(s)
}

func mrkdwnHTML(s string) string {
	var b strings.Builder
	for _, r := range parseMrkdwn(s) {
		b.WriteString(r.html())
	}
	return b.String()
}

// permalink is the double's link to a message: its channel, the two parts of its ts, and the ts of its thread.
var permalink = regexp.MustCompile(`^https://double\.slack\.com/archives/(\w+)/p(\d+)(\d{6})(?:\?thread_ts=([\d.]+))?`)

// endOfKey finds the last word of a setting's key, as in max.poll.records=10 or KAFKA_NODE_ID=1.
var endOfKey = regexp.MustCompile(`([._])([A-Za-z]+=)`)

func (r run) html() string {
	text := html.EscapeString(r.text)
	if r.pre || r.code {
		// A narrow screen would otherwise break a setting within its value, where 10000 reads as 10.
		text = endOfKey.ReplaceAllString(text, "$1<wbr>$2")
	}

	switch {
	case r.pre:
		return "<pre>" + text + "</pre>"
	case !r.at.IsZero():
		text = fmt.Sprintf(`<time datetime="%s" data-form="%s">%s</time>`, r.at.Format(time.RFC3339), html.EscapeString(r.dateForm), text)
	default:
		text = strings.ReplaceAll(text, "\n", "<br>")
	}
	if r.code {
		text = "<code>" + text + "</code>"
	}
	if at := permalink.FindStringSubmatch(r.url); at != nil { // that host is made up
		text = fmt.Sprintf(`<button class="permalink" data-thread="%s" data-channel="%s">%s</button>`, cmp.Or(at[4], at[2]+"."+at[3]), at[1], text)
	} else if r.url != "" {
		text = fmt.Sprintf(`<a href="%s" rel="noreferrer" target="_blank">%s</a>`, html.EscapeString(r.url), text)
	}
	if r.bold {
		text = "<b>" + text + "</b>"
	}
	if r.italic {
		text = "<i>" + text + "</i>"
	}
	return text
}

// What Slack's web client was seen to show: five buttons of a row, and 30 characters of a label.
const shownInRow, shownOfLabel = 5, 30

func actionsHTML(b *strings.Builder, m *Message, block object) {
	all := (&Message{Blocks: []object{block}}).Buttons()
	b.WriteString(`<div class="actions">`)
	for i, btn := range all {
		if i == shownInRow {
			fmt.Fprintf(b, `<details><summary>+ %d more</summary>`, len(all)-shownInRow)
		}
		label := btn.Label
		if r := []rune(label); len(r) > shownOfLabel {
			label = string(r[:shownOfLabel-1]) + "…"
		}
		fmt.Fprintf(b, `<button class="%s" data-channel="%s" data-ts="%s" data-action="%s">%s</button>`,
			html.EscapeString(btn.Style), html.EscapeString(m.Channel), html.EscapeString(m.TS), html.EscapeString(btn.ActionID), html.EscapeString(label))
	}
	if len(all) > shownInRow {
		b.WriteString("</details>")
	}
	b.WriteString("</div>")
}
