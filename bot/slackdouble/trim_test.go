package slackdouble

import (
	"testing"
	"time"
)

func TestADayLeavesLittleBehind(t *testing.T) {
	const limit = 20
	now := time.Unix(1796004963, 0)
	d, err := New(Options{MaxMessages: limit, Now: func() time.Time { return now }})
	if err != nil {
		t.Fatal(err)
	}

	post := func(threadTS string) string {
		answer := d.postMessage(&call{args: map[string]string{"channel": DefaultChannel, "text": "news", "thread_ts": threadTS}})
		if answer["ok"] != true {
			t.Fatalf("at %s: %v", now, answer)
		}
		return answer["ts"].(string)
	}

	edited, repliedTo, idle := post(""), post(""), post("")
	for range 24 * 60 {
		now = now.Add(time.Minute)
		post("")
		post(repliedTo)
		d.update(&call{args: map[string]string{"channel": DefaultChannel, "ts": edited, "text": "card"}})
		d.DeleteMessage(DefaultChannel, post(""))
		d.Command(DefaultUser, DefaultChannel, "/kafka-diagnose")
		d.link("slack.double", responseLink{})
	}

	ch := d.channels[DefaultChannel]
	for name, kept := range map[string]struct{ got, most int }{
		"messages":         {len(ch.messages), limit},
		"deleted messages": {len(ch.deleted), 0},
		"journal entries":  {len(d.journal), 0},
		"audit remarks":    {len(d.audit), 0},
		"deliveries":       {len(d.sock.pending), 0},
		"triggers":         {len(d.triggers), 1},
		"response URLs":    {len(d.links), 31},
	} {
		if kept.got > kept.most {
			t.Errorf("%d %s are kept, want at most %d", kept.got, name, kept.most)
		}
	}

	if ch.visible(edited, "") == nil || ch.visible(idle, "") != nil {
		t.Error("the card that is still edited should stay, and the idle one go")
	}
}

func TestLargeFilesCountAsManyMessages(t *testing.T) {
	d, err := New(Options{MaxMessages: 20})
	if err != nil {
		t.Fatal(err)
	}

	for range 10 {
		d.Attach(DefaultUser, DefaultChannel, "", "", File{Content: make([]byte, 4*bytesPerMessage)})
	}

	if kept := len(d.Messages(DefaultChannel)); kept != 4 {
		t.Errorf("%d files are kept, want 4", kept)
	}
}
