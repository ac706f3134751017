package slackdouble

import (
	"net/http"
	"net/url"
)

// seat is who is at the page, and in which channel. It is in the address, so that each tab can be somebody else.
type seat struct{ user, channel string }

// findSeat falls back on the first person, and on the first channel that is open to them.
func (d *Double) findSeat(r *http.Request) seat {
	d.mu.Lock()
	defer d.mu.Unlock()
	query, at := r.URL.Query(), seat{user: d.opts.Users[0].ID}
	if u, known := d.users[query.Get("user")]; known {
		at.user = u.ID
	}
	for _, c := range d.opts.Channels {
		if d.channels[c.ID].isOpenTo(at.user) && (at.channel == "" || c.ID == query.Get("channel")) {
			at.channel = c.ID
		}
	}
	return at
}

// listSeats links to the channels and people to choose from. A workspace with one channel needs no menu.
func (d *Double) listSeats(at seat) (channels, people []Link) {
	if len(d.opts.Channels) == 1 {
		return nil, nil
	}
	link := func(text string, to seat) Link {
		return Link{Text: text, URL: "?" + url.Values{"user": {to.user}, "channel": {to.channel}}.Encode(), Here: to == at}
	}
	d.mu.Lock()
	defer d.mu.Unlock()
	for _, c := range d.opts.Channels {
		if d.channels[c.ID].isOpenTo(at.user) {
			channels = append(channels, link("# "+c.Name, seat{at.user, c.ID}))
		}
	}
	for _, u := range d.opts.Users {
		people = append(people, link(u.Name, seat{u.ID, at.channel}))
	}
	return channels, people
}
