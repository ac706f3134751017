package slackdouble

import (
	"encoding/json"
	"io"
	"net/http"
	"strconv"
)

// upload is a file between its three steps: an address, the bytes, a place.
type upload struct {
	File
	length int
	there  bool
}

func (d *Double) uploadURL(c *call) object {
	length, err := strconv.Atoi(c.args["length"])
	if err != nil || length <= 0 || c.args["filename"] == "" {
		return fail("invalid_arguments")
	}
	id := d.id("F")
	d.uploads[id] = &upload{File: File{ID: id, Name: c.args["filename"]}, length: length}
	return object{"ok": true, "upload_url": "http://" + c.host + "/upload/" + id, "file_id": id}
}

// serveUpload takes the bytes, raw or as a form, and exactly as many as were announced.
func (d *Double) serveUpload(w http.ResponseWriter, r *http.Request) {
	var in io.Reader = http.MaxBytesReader(w, r.Body, 64<<20)
	if parts, err := r.MultipartReader(); err == nil {
		part, err := parts.NextPart()
		if err != nil {
			http.Error(w, "no file", http.StatusBadRequest)
			return
		}
		in = part
	}
	body, err := io.ReadAll(in)
	d.mu.Lock()
	defer d.mu.Unlock()
	u := d.uploads[r.PathValue("id")]
	if err != nil || u == nil || u.there || len(body) != u.length {
		http.Error(w, "not the file that was announced", http.StatusBadRequest)
		return
	}
	u.Content, u.there = body, true
	_, _ = io.WriteString(w, "OK - "+strconv.Itoa(len(body)))
}

// completeUpload shares files, once, as one message.
func (d *Double) completeUpload(c *call) object {
	var files []struct{ ID, Title string }
	if json.Unmarshal([]byte(c.args["files"]), &files) != nil || len(files) == 0 || c.args["initial_comment"] != "" && c.args["blocks"] != "" {
		return fail("invalid_arguments")
	}
	m := &Message{User: botUser, Bot: true, ThreadTS: c.args["thread_ts"]}
	var answer []any
	for _, f := range files {
		u := d.uploads[f.ID]
		if u == nil || !u.there {
			return fail("file_not_found")
		}
		m.Files = append(m.Files, u.File)
		answer = append(answer, object{"id": f.ID, "title": f.Title})
	}
	if ref := c.args["channel_id"]; ref != "" {
		ch := d.channels[ref] // an id, never a name
		if ch == nil {
			return fail("invalid_channel")
		}
		if ch.BotAbsent || ch.Archived {
			return fail("posting_to_channel_denied")
		}
		if parent := ch.visible(m.ThreadTS, ""); m.ThreadTS != "" && (parent == nil || parent.ThreadTS != "") {
			d.violation("%s: thread_ts is not a thread's first message", c.method)
		}
		m.Channel, m.Text = ch.ID, c.args["initial_comment"]
		d.add(ch, m)
	}
	for _, f := range files {
		delete(d.uploads, f.ID)
	}
	return object{"ok": true, "files": answer}
}
