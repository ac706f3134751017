package slackdouble

import (
	"encoding/json"
	"strings"
	"testing"
	"testing/synctest"
	"time"
)

const modalView = `{"type":"modal","callback_id":"c","private_metadata":"p","title":{"type":"plain_text","text":"Form"},"submit":{"type":"plain_text","text":"Send"},
"blocks":[{"type":"section","text":{"type":"mrkdwn","text":"*read*"}},
{"type":"input","block_id":"how","label":{"type":"plain_text","text":"How long?"},"element":{"type":"static_select","action_id":"how",
 "options":[{"text":{"type":"plain_text","text":"An hour"},"value":"1h"},{"text":{"type":"plain_text","text":"A day"},"value":"1d"}],
 "initial_option":{"text":{"type":"plain_text","text":"An hour"},"value":"1h"}}},
{"type":"input","block_id":"why","label":{"type":"plain_text","text":"Why?"},"element":{"type":"plain_text_input","action_id":"why","max_length":10}}]}`

func TestModalLimits(t *testing.T) {
	lim := DefaultLimits()
	for name, change := range map[string]func(v object, n int){
		"title":            func(v object, n int) { v["title"] = object{"type": "plain_text", "text": strings.Repeat("x", n)} },
		"submit":           func(v object, n int) { v["submit"] = object{"type": "plain_text", "text": strings.Repeat("x", n)} },
		"private_metadata": func(v object, n int) { v["private_metadata"] = strings.Repeat("x", n) },
		"callback_id":      func(v object, n int) { v["callback_id"] = strings.Repeat("x", n) },
		"blocks": func(v object, n int) {
			all := []any{}
			for range n {
				all = append(all, object{"type": "divider"})
			}
			v["blocks"] = all
		},
	} {
		most := map[string]int{"title": lim.ModalTitle, "submit": lim.ModalTitle, "private_metadata": lim.PrivateState, "callback_id": lim.CallbackID, "blocks": lim.ModalBlocks}[name]
		for n, ok := range map[int]bool{most: true, most + 1: false} {
			var v object
			if err := json.Unmarshal([]byte(modalView), &v); err != nil {
				t.Fatal(err)
			}
			change(v, n)
			if errs := checkView(v, lim); (len(errs) == 0) != ok {
				t.Errorf("%s of %d: %q", name, n, errs)
			}
		}
	}
	for name, change := range map[string][2]string{
		"no button to send it":     {`"submit":{"type":"plain_text","text":"Send"},`, ""},
		"a choice that is none":    {`"text":"An hour"},"value":"1h"}}`, `"text":"an hour"},"value":"1h"}}`},
		"an unknown key":           {`"callback_id"`, `"callback"`},
		"a text that is too long":  {`"max_length":10`, `"max_length":3001`},
		"a message, and no modal":  {`"type":"modal"`, `"type":"message"`},
		"the same block_id twice":  {`"block_id":"why"`, `"block_id":"how"`},
		"a button among the input": {`"type":"plain_text_input"`, `"type":"button"`},
	} {
		var v object
		if err := json.Unmarshal([]byte(strings.Replace(modalView, change[0], change[1], 1)), &v); err != nil {
			t.Fatal(err)
		}
		if len(checkView(v, lim)) == 0 {
			t.Errorf("%s was accepted", name)
		}
	}
	if checkBlocks([]object{{"type": "input"}}, lim) == nil {
		t.Error("a message may hold an input")
	}
}

func TestTriggersOpenOnceAndSoon(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		p := newPeer(t, Options{})
		trigger := func() string {
			p.mu.Lock()
			defer p.mu.Unlock()
			return p.trigger(DefaultUser)
		}
		open := func(id string) any { return p.call("views.open", "trigger_id", id, "view", modalView)["error"] }
		first, late := trigger(), trigger()
		if got := open(first); got != nil || p.Modal(DefaultUser) == nil {
			t.Fatalf("not opened: %v", got)
		}
		time.Sleep(3*time.Second + time.Millisecond)
		for id, want := range map[string]string{first: "exchanged_trigger_id", late: "expired_trigger_id", "x": "invalid_trigger_id"} {
			if got := open(id); got != want {
				t.Errorf("%s: %v, want %s", id, got, want)
			}
		}
		for _, bad := range []map[string]string{nil, {"Why?": "eleven char"}, {"Why?": "so", "How long?": "2h"}, {"Who?": "me"}} {
			if _, err := p.Submit(DefaultUser, bad); err == nil {
				t.Errorf("%v was sent", bad)
			}
		}
		if _, err := p.Submit(DefaultUser, map[string]string{"Why?": "so", "How long?": "A day"}); err != nil || p.Modal(DefaultUser) != nil {
			t.Errorf("not sent: %v", err)
		}
	})
}
