package slackdouble

import (
	"html/template"
	"net/http"
	"time"
)

// Live is the part of a [Front] for a real cluster. Its reader is alone with the bot, so every message is a mention.
type Live struct {
	// Check finds out what the bot can see. It is called each time the page is loaded.
	Check func() Checks
}

// Checks are what the bot could and couldn't see at one time.
type Checks struct {
	At      time.Time
	Results []Check
}

// Check is one thing that the bot can or can't see.
type Check struct {
	About, What        string
	IsWarning, IsFault bool
	// Fix says what to do, and Run has the lines to type or paste.
	Fix string
	Run []string
}

func (l *Live) serveChecks(w http.ResponseWriter, _ *http.Request) { show(w, checkList, l.Check()) }

var checkList = template.Must(template.New("checks").Parse(`{{range .Results}}<section><p>
{{- if .IsFault}}` + circle("red") + `{{else if .IsWarning}}` + circle("yellow") + `{{else}}` + circle("green") + `{{end}}
<b>{{.About}}:</b> {{.What}}</p>
{{- if or .Fix .Run}}<details><summary>What to do</summary><p>{{.Fix}}</p>
{{- with .Run}}<pre>{{range .}}{{.}}
{{end}}</pre>{{end}}</details>{{end}}</section>{{end}}
<p>Checked at <time datetime="{{.At.UTC.Format "2006-01-02T15:04:05Z"}}"></time>. Reload the page to check again.</p>`))
