package slackdouble

import (
	"embed"
	"encoding/json"
	"errors"
	"fmt"
	"html/template"
	"io/fs"
	"mime"
	"net"
	"net/http"
	"strings"

	"github.com/gorilla/websocket"
)

//go:embed page
var pageFiles embed.FS

// Front is what a page says beside the channel; the zero value says nothing.
type Front struct {
	// Purpose says what the page is for.
	Purpose string
	// Menu leads to other pages of the same kind.
	Menu []Link
	// Intro stands above the messages, and Alert names the one that led to the first.
	Intro, Alert string
	// DoneHint follows Intro while a card has the button Done.
	DoneHint string
	// Restart, if set, gets a button that takes the place of DoneHint. The page is loaded again afterwards.
	Restart func()
	// OpensThread shows the first thread beside the channel at once, where there is room.
	OpensThread bool
	// Commands are offered below the channel, Mentions of the bot below the thread: a click sends one.
	Commands, Mentions []string
	// Live is set if the page shows a real cluster, and no demo.
	Live *Live
}

// Link leads to another page.
type Link struct {
	Text, URL string
	// Note stands below the text, where there is room.
	Note string
	// Here says that it leads to this very page.
	Here bool
}

// Page is a web page that shows channels, threads and private answers as they
// change, with buttons that work and a box for commands. It is meant for one
// person on this machine: it answers only requests to a loopback host.
func (d *Double) Page(front Front) http.Handler {
	mux := http.NewServeMux()
	mux.HandleFunc("GET /{$}", func(w http.ResponseWriter, r *http.Request) {
		channels, people := d.listSeats(d.findSeat(r))
		show(w, index, struct {
			Front
			Channels, People []Link
		}{front, channels, people})
	})
	files, err := fs.Sub(pageFiles, "page")
	if err != nil {
		panic(err) // the files are in the program
	}
	for _, name := range []string{"page.css", "page.js", "icon.svg"} {
		mux.Handle("GET /"+name, http.FileServerFS(files))
	}
	mux.HandleFunc("GET /fragment", d.serveFragment)
	mux.HandleFunc("GET /form", d.serveForm)
	mux.HandleFunc("GET /events", d.serveEvents)
	mux.HandleFunc("GET /download/{id}", d.serveDownload)
	mux.HandleFunc("POST /do", func(w http.ResponseWriter, r *http.Request) { d.serveDo(w, r, front) })
	if front.Live != nil {
		mux.HandleFunc("GET /checks", front.Live.serveChecks)
	}
	return guard(mux)
}

// guard keeps other sites from reading the page or pressing its buttons: no
// foreign host name or origin, no foreign script, and a header that forms cannot send.
func guard(next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !loopback(r.Host) {
			http.Error(w, "only for this machine", http.StatusForbidden)
			return
		}
		mayBeForm := r.Method == http.MethodPost && r.Header.Get("X-Slack-Double") == ""
		if mayBeForm || isFromOtherOrigin(r) {
			http.Error(w, "only from the page itself", http.StatusForbidden)
			return
		}
		w.Header().Set("Content-Security-Policy", "default-src 'self'; frame-ancestors 'none'")
		w.Header().Set("X-Content-Type-Options", "nosniff")
		w.Header().Set("Referrer-Policy", "same-origin") // the address may hold a secret
		w.Header().Set("Cache-Control", "no-store")
		next.ServeHTTP(w, r)
	})
}

// isFromOtherOrigin reports whether another page has made the request. One may still link to this page, as
// a terminal in a browser does.
func isFromOtherOrigin(r *http.Request) bool {
	if origin := r.Header.Get("Origin"); origin != "" {
		return origin != "http://"+r.Host
	}

	site := r.Header.Get("Sec-Fetch-Site")
	followsLink := r.Header.Get("Sec-Fetch-Dest") == "document"
	return (site == "cross-site" || site == "same-site") && !followsLink
}

func loopback(host string) bool {
	name, _, err := net.SplitHostPort(host)
	if err != nil {
		name = host
	}
	ip := net.ParseIP(strings.Trim(name, "[]"))
	return name == "localhost" || (ip != nil && ip.IsLoopback())
}

// serveEvents tells the page that something changed. It uses a WebSocket because a browser allows only six HTTP
// connections to a host, and a stream of events would hold one for each tab.
func (d *Double) serveEvents(w http.ResponseWriter, r *http.Request) {
	socket, err := (&websocket.Upgrader{}).Upgrade(w, r, nil)
	if err != nil {
		return // Upgrade has answered
	}
	defer func() { _ = socket.Close() }()

	closed := make(chan struct{})
	go func() {
		defer close(closed)
		_, _, _ = socket.NextReader() // the page sends nothing, so this returns when its tab closes
	}()

	for {
		changed := d.Changed()
		if socket.WriteMessage(websocket.TextMessage, []byte("changed")) != nil {
			return
		}

		select {
		case <-changed:
		case <-closed:
			return
		case <-d.stopped:
			return
		}
	}
}

// serveDo does what a person does: a command, a mention, a click, a form, a shortcut.
func (d *Double) serveDo(w http.ResponseWriter, r *http.Request, front Front) {
	var do struct {
		Kind, Channel, TS, Text, Button string
		Values                          map[string]string
	}
	err := json.NewDecoder(http.MaxBytesReader(w, r.Body, maxPasteMB<<20)).Decode(&do)
	if _, isTooLarge := errors.AsType[*http.MaxBytesError](err); isTooLarge {
		http.Error(w, fmt.Sprintf("That is over %d MB. Paste only the lines around the incident.", maxPasteMB), http.StatusRequestEntityTooLarge)
		return
	}
	if err != nil {
		http.Error(w, "not understood", http.StatusBadRequest)
		return
	}
	user := d.findSeat(r).user
	var v *Delivery
	switch {
	case do.Kind == "click":
		v, err = d.Click(user, do.Channel, do.TS, do.Button)
	case do.Kind == "submit":
		v, err = d.Submit(user, do.Values)
	case do.Kind == "dismiss":
		d.Dismiss(user)
	case do.Kind == "shortcut":
		v, err = d.Shortcut(user, do.Channel, do.TS, do.Button)
	case do.Kind == "restart" && front.Restart != nil:
		front.Restart()
	default:
		v, err = d.sendTyped(seat{user, do.Channel}, do.TS, do.Text, front)
		if v == nil && err == nil {
			_, _ = fmt.Fprint(w, notForBot)
		}
	}
	if err != nil {
		http.Error(w, strings.TrimPrefix(err.Error(), "slackdouble: "), http.StatusConflict)
		return
	}
	if v == nil {
		return
	}
	select {
	case <-v.Done():
	case <-r.Context().Done():
		return
	}
	if what, _ := v.Outcome(); what != "acknowledged" {
		http.Error(w, "the app did not answer: "+what, http.StatusGatewayTimeout)
	}
}

func (d *Double) serveFragment(w http.ResponseWriter, r *http.Request) {
	show(w, fragment, d.pageView(d.findSeat(r), r.FormValue("thread")))
}

// serveForm gives the form that the person has open, or nothing.
func (d *Double) serveForm(w http.ResponseWriter, r *http.Request) {
	if m := d.Modal(d.findSeat(r).user); m != nil {
		show(w, form, struct {
			*Modal
			Body template.HTML
		}{m, m.body()})
	}
}

// serveDownload gives a message's file, which the browser must save and never show.
func (d *Double) serveDownload(w http.ResponseWriter, r *http.Request) {
	file, found := d.findFile(r.PathValue("id"))
	if !found {
		http.NotFound(w, r)
		return
	}

	w.Header().Set("Content-Type", "application/octet-stream")
	w.Header().Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": file.Name}))
	_, _ = w.Write(file.Content)
}

func show(w http.ResponseWriter, t *template.Template, what any) {
	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	if err := t.Execute(w, what); err != nil {
		http.Error(w, "could not be shown", http.StatusInternalServerError)
	}
}

var index = template.Must(template.ParseFS(pageFiles, "page/index.html"))

// form is a modal; the page asks for it apart, so that news don't empty its fields.
var form = template.Must(template.New("form").Parse(`<form data-id="{{.ID}}"><header><h2 id="title">{{.Title}}</h2><button type="button" class="close" data-dismiss aria-label="Close">×</button></header>
<div class="fields">{{.Body}}
{{- range .Inputs}}<label>{{.Label}}{{if .Optional}} <span>(optional)</span>{{end}}
{{- if .Options}}<select name="{{.Label}}">{{$value := .Value}}{{range .Options}}<option value="{{index . 0}}"{{if eq $value (index . 0)}} selected{{end}}>{{index . 1}}</option>{{end}}</select>
{{- else}}<textarea name="{{.Label}}" rows="{{if .Multiline}}5{{else}}2{{end}}"{{if not .Optional}} required{{end}}>{{.Value}}</textarea>{{end}}
{{- if .Error}}<p class="problem">{{.Error}}</p>{{end}}
{{- if .Hint}}<span>{{.Hint}}</span>{{end}}</label>{{end}}<p class="problem" role="alert"></p></div>
<div class="actions"><button type="button" data-dismiss>{{if .Submit}}Cancel{{else}}Close{{end}}</button>{{if .Submit}}<button class="primary">{{.Submit}}</button>{{end}}</div></form>`))

// fragment is the part of the page that changes: the channel, and the thread beside it.
var fragment = template.Must(template.New("fragment").Parse(`
{{- define "message"}}<article class="message{{if .Private}} private{{end}}" id="{{.ID}}">
{{- if .Bot}}<img class="avatar" src="icon.svg" alt="">{{else}}<span class="avatar" aria-hidden="true">{{.Initial}}</span>{{end}}<div>
<p class="who"><b>{{.Name}}</b>{{if .Bot}} <span class="app">APP</span>{{end}} <time datetime="{{.At}}"></time>{{if .Edited}} <span class="edited">(edited)</span>{{end}}{{if .Broadcast}} <span class="edited">also sent to the channel</span>{{end}}</p>
{{if .Private}}<p class="only">Only visible to you</p>{{end}}{{.HTML}}
{{- $m := .}}{{range .Shortcuts}}<button class="shortcut" data-shortcut="{{.}}" data-channel="{{$m.Channel}}" data-ts="{{$m.TS}}">{{.}}</button>{{end}}
{{- if and .Replies (not .Side)}}<button class="folded" data-thread="{{.TS}}"><img class="avatar" src="icon.svg" alt="">{{template "replies" .}} <span>Last reply at <time datetime="{{.Last}}"></time></span></button>{{end}}</div></article>{{end}}
{{- define "replies"}}{{.Replies}} {{if eq .Replies 1}}reply{{else}}replies{{end}}{{end}}
<div id="shown" data-channel="{{.Channel}}" data-name="{{.Name}}">
{{- range .Messages}}{{template "message" .}}{{else}}<p class="nothing">No messages yet.</p>{{end}}</div>
<div id="side">{{range $i, $m := .Thread}}{{template "message" .}}
{{- if and (eq $i 0) $m.Replies}}<p class="count" id="count">{{template "replies" $m}}</p>{{end}}{{end}}</div>`))
