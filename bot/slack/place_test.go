package slack

import "testing"

func TestPlaceTravelsWithTheURL(t *testing.T) {
	for name, c := range map[string]struct {
		payload string
		want    place
	}{
		"a root without replies":     {`"container":{"message_ts":"1.1"},"message":{"ts":"1.1"}`, place{}},
		"a root in the channel":      {`"container":{"message_ts":"1.1"},"message":{"ts":"1.1","thread_ts":"1.1"}`, place{}},
		"a root, perhaps opened":     {`"container":{"message_ts":"1.1","thread_ts":"1.1"},"message":{"ts":"1.1","thread_ts":"1.1"}`, place{"1.1", true}},
		"a reply":                    {`"container":{"message_ts":"2.2","thread_ts":"1.1"},"message":{"ts":"2.2","thread_ts":"1.1"}`, place{"1.1", false}},
		"a reply in the channel too": {`"container":{"message_ts":"2.2"},"message":{"ts":"2.2","thread_ts":"1.1","subtype":"thread_broadcast"}`, place{"1.1", true}},
		"a private reply":            {`"container":{"message_ts":"2.2","thread_ts":"1.1"}`, place{"1.1", false}},
		"a shortcut on a reply":      {`"message":{"ts":"2.2","thread_ts":"1.1"}`, place{"1.1", false}},
	} {
		const url = "https://hooks.slack.com/actions/T1/2/x"
		p, err := decodeInteraction([]byte("{" + c.payload + "}"))
		if gotURL, got := cutPlace(findPlace(p).appendTo(url)); err != nil || gotURL != url || got != c.want {
			t.Errorf("%s: %s, %+v, %v; want %+v", name, gotURL, got, err, c.want)
		}
	}
}

func TestAClickNamesOnlyAThreadThatItSurelyCameFrom(t *testing.T) {
	for at, want := range map[place]string{{}: "", {thread: "1.1"}: "1.1", {thread: "1.1", channelToo: true}: ""} {
		click := Click{ResponseURL: at.appendTo("url")}
		if got := click.ThreadTS(); got != want {
			t.Errorf("a click at %+v is in thread %q, want %q", at, got, want)
		}
	}
}
