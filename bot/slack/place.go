package slack

import (
	"cmp"
	"strings"

	slackapi "github.com/slack-go/slack"
)

// place is where somebody looks for an answer. It travels as the fragment of their response URL,
// so it is stored wherever the URL is, and no HTTP client sends it.
type place struct {
	// thread is empty for the channel.
	thread string
	// channelToo says that their message shows in both, and that Slack doesn't tell which they see.
	channelToo bool
}

// The fragments, which the thread's ts follows.
const (
	inThread           = "thread="
	inThreadAndChannel = "both="
)

// findPlace reads where a button or a shortcut was used.
func findPlace(p interaction) place {
	thread := cmp.Or(p.Container.ThreadTS, p.Message.ThreadTS)
	if thread != cmp.Or(p.Message.TS, p.Container.MessageTS) {
		return place{thread: thread, channelToo: p.Message.Subtype == slackapi.MsgSubTypeThreadBroadcast}
	}
	// A card's message always names its thread. Its container may do so in the channel too, where
	// nothing hints at a private answer in the thread.
	return place{thread: p.Container.ThreadTS, channelToo: true}
}

func (p place) appendTo(url string) string {
	switch {
	case url == "" || p.thread == "":
		return url
	case p.channelToo:
		return url + "#" + inThreadAndChannel + p.thread
	}
	return url + "#" + inThread + p.thread
}

// ThreadTS returns the thread in which the button was pressed, and "" if its message shows in the channel.
func (c Click) ThreadTS() string {
	if _, at := cutPlace(c.ResponseURL); !at.channelToo {
		return at.thread
	}
	return ""
}

// cutPlace undoes appendTo.
func cutPlace(placed string) (url string, p place) {
	url, fragment, _ := strings.Cut(placed, "#")
	if thread, ok := strings.CutPrefix(fragment, inThread); ok {
		return url, place{thread: thread}
	}

	if thread, ok := strings.CutPrefix(fragment, inThreadAndChannel); ok {
		return url, place{thread: thread, channelToo: true}
	}

	return url, place{}
}
