package slackdouble

import (
	"cmp"
	"fmt"
	"maps"
	"net/http"
	"slices"
	"strconv"
)

// File is something attached to a message.
type File struct {
	ID, Name string
	Content  []byte
	// URL replaces the file's own address, for what a hostile message may hold.
	URL string
	// Redirects is how often a download is redirected before it gets the content, as on Enterprise Grid.
	Redirects int
}

// Attach writes a message with files; it returns its ts.
func (d *Double) Attach(user, channel, threadTS, text string, files ...File) (string, error) {
	d.mu.Lock()
	defer d.mu.Unlock()
	u, ch, err := d.who(user, channel)
	if err != nil {
		return "", err
	}
	m := &Message{Channel: ch.ID, User: u.ID, Text: escapeTyped(text), ThreadTS: threadTS, Files: d.nameFiles(files)}
	d.add(ch, m)
	return m.TS, nil
}

// nameFiles returns the files with ids.
func (d *Double) nameFiles(files []File) []File {
	files = slices.Clone(files)
	for i := range files {
		files[i].ID = d.id("F")
	}
	return files
}

// Shortcut uses a shortcut of the app on a message, by the name in its menu.
func (d *Double) Shortcut(user, channel, ts, name string) (*Delivery, error) {
	d.mu.Lock()
	u, ch, err := d.who(user, channel)
	if err != nil {
		d.mu.Unlock()
		return nil, err
	}
	callback := ""
	for id, n := range d.app.shortcuts {
		if n == name {
			callback = id
		}
	}
	m := ch.visible(ts, "")
	if callback == "" || m == nil || !d.app.clicks || !d.app.has("commands") {
		d.mu.Unlock()
		return nil, fmt.Errorf("slackdouble: message %s has no shortcut %q", ts, name)
	}
	d.note(Entry{Kind: Clicked, User: u.ID, Detail: name, Message: m})
	trigger, at, shown := d.trigger(u.ID), d.clock.next(d.opts.Stamp()), m.clone()
	d.mu.Unlock()
	v := newDelivery("interactive", "shortcut "+name, func(l *link) object {
		return object{
			"type": "message_action", "callback_id": callback, "trigger_id": trigger, "message_ts": shown.TS, "action_ts": at, "token": "fixed",
			"team": object{"id": teamID, "domain": "double"}, "channel": object{"id": ch.ID, "name": ch.Name},
			"user":         object{"id": u.ID, "name": u.Name, "team_id": u.team()},
			"message":      withFiles(shown, l.host),
			"response_url": d.link(l.host, responseLink{channel: ch.ID, user: u.ID}), "is_enterprise_install": false, "enterprise": nil,
		}
	})
	d.dispatch(v)
	return v, nil
}

func withFiles(m *Message, host string) object {
	o := m.wire(true)
	if len(m.Files) > 0 {
		o["files"] = describeFiles(m.Files, host)
	}
	return o
}

// addEventFiles returns an event with the files of its message, whose addresses depend on the connection.
func addEventFiles(event object, files []File, host string) object {
	inner, ok := event["event"].(object)
	if !ok || len(files) == 0 {
		return event
	}

	inner = maps.Clone(inner)
	inner["files"] = describeFiles(files, host)

	event = maps.Clone(event)
	event["event"] = inner
	return event
}

func describeFiles(attached []File, host string) []any {
	var files []any
	for _, f := range attached {
		at := cmp.Or(f.URL, "http://"+host+"/files/"+f.ID)
		files = append(files, object{
			"id": f.ID, "name": f.Name, "title": f.Name, "mimetype": "text/plain", "filetype": "text", "mode": "snippet",
			"size": len(f.Content), "url_private": at, "url_private_download": at, "is_external": false,
		})
	}
	return files
}

// serveFile gives a file to the bot. Whoever shows no good token is sent to a page
// to log in, as Slack does.
func (d *Double) serveFile(w http.ResponseWriter, r *http.Request) {
	d.mu.Lock()
	mayRead := r.Header.Get("Authorization") == "Bearer "+d.opts.BotToken && d.app.has("files:read")
	d.mu.Unlock()
	if !mayRead {
		http.Redirect(w, r, "/login", http.StatusFound)
		return
	}

	file, found := d.findFile(r.PathValue("id"))
	if !found {
		http.NotFound(w, r)
		return
	}
	file.serve(w, r)
}

// findFile looks in the channels that the bot is in.
func (d *Double) findFile(id string) (File, bool) {
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, ch := range d.channels {
		for _, m := range ch.messages {
			for _, f := range m.Files {
				if f.ID == id && !ch.BotAbsent {
					return f, true
				}
			}
		}
	}
	return File{}, false
}

func (f File) serve(w http.ResponseWriter, r *http.Request) {
	if done, _ := strconv.Atoi(r.URL.Query().Get("redirects")); done < f.Redirects {
		http.Redirect(w, r, fmt.Sprintf("/files/%s?redirects=%d", f.ID, done+1), http.StatusFound)
		return
	}

	w.Header().Set("Content-Type", "text/plain")
	_, _ = w.Write(f.Content)
}
