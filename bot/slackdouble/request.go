package slackdouble

import (
	"context"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"
)

// request delivers over HTTP. d.mu is held, and released.
func (d *Double) request(v *Delivery) {
	if v.body == nil {
		v.body = v.payload(&link{host: memAddr{}.String()})
	}
	v.sent = time.Now()
	v.attempts++
	req, err := d.signed(v)
	d.mu.Unlock()
	if err != nil {
		panic(err) // a payload that is no JSON
	}
	go func() {
		ctx, cancel := context.WithTimeout(context.Background(), d.lim.AckWithin)
		defer cancel()
		resp, err := d.opts.Requests.RoundTrip(req.WithContext(ctx))
		d.mu.Lock()
		defer d.mu.Unlock()
		if err != nil {
			d.violation("%s was not acknowledged within %s", v.what, d.lim.AckWithin)
			d.giveUp(v, "operation_timeout")
			return
		}
		_ = resp.Body.Close()
		if resp.StatusCode != http.StatusOK {
			d.giveUp(v, fmt.Sprintf("dispatch_failed: status %d", resp.StatusCode))
			return
		}
		v.acked, v.ack = true, time.Since(v.sent)
		close(v.done)
		d.note(Entry{Kind: Acked, Detail: v.what})
	}()
}

// signed is a delivery as Slack sends it.
func (d *Double) signed(v *Delivery) (*http.Request, error) {
	payload, err := json.Marshal(v.body)
	if err != nil {
		return nil, err
	}
	path, kind, body := "events", "application/json", string(payload)
	switch v.kind {
	case "interactive":
		path, kind, body = "interactivity", "application/x-www-form-urlencoded", url.Values{"payload": {body}}.Encode()
	case "slash_commands":
		form := url.Values{}
		for k, x := range v.body {
			form.Set(k, fmt.Sprint(x))
		}
		path, kind, body = "commands", "application/x-www-form-urlencoded", form.Encode()
	}
	req, err := http.NewRequest(http.MethodPost, "http://bot.example/slack/"+path, strings.NewReader(body)) //nolint:noctx // the caller sets it
	if err != nil {
		return nil, err
	}
	req.Header.Set("Content-Type", kind)
	Sign(req.Header, d.opts.SigningSecret, body, time.Now())
	return req, nil
}

// Sign signs a body as Slack does.
func Sign(h http.Header, secret, body string, at time.Time) {
	stamp := fmt.Sprint(at.Unix())
	mac := hmac.New(sha256.New, []byte(secret))
	_, _ = fmt.Fprintf(mac, "v0:%s:%s", stamp, body)
	h.Set("X-Slack-Request-Timestamp", stamp)
	h.Set("X-Slack-Signature", "v0="+hex.EncodeToString(mac.Sum(nil)))
}
