package slack

import (
	"context"
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
)

func TestReach(t *testing.T) {
	channels := []slackdouble.Channel{
		{ID: channel, Name: "in"}, {ID: "C0OUT", Name: "out", BotAbsent: true}, {ID: "C0OLD", Name: "old", Archived: true},
		{ID: "C0PRIVATE", Name: "secret", Private: true}, {ID: "C0HIDDEN", Name: "hidden", Private: true, BotAbsent: true},
	}
	for _, tc := range []struct {
		name, channel, revoke string
		want                  error
		says                  string
	}{
		{name: "in it", channel: channel},
		{name: "public, joined now", channel: "C0OUT"},
		{name: "public, may not join", channel: "C0OUT", revoke: "channels:join", want: ErrChannel, says: "I'm not in #out (C0OUT). Type `/invite @kafka-oncall` there"},
		{name: "private, in it", channel: "C0PRIVATE"},
		{name: "private, not invited", channel: "C0HIDDEN", want: ErrChannel, says: "/invite @kafka-oncall"},
		{name: "unknown", channel: "C0NOWHERE", want: ErrChannel, says: "id is wrong"},
		{name: "archived", channel: "C0OLD", want: ErrChannel, says: "#old (C0OLD) is archived"},
		{name: "may not ask", channel: channel, revoke: "channels:read", want: ErrAuth, says: "channels:read"},
		{name: "may not ask for private ones", channel: "C0PRIVATE", revoke: "groups:read", want: ErrAuth, says: "groups:read"},
	} {
		t.Run(tc.name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t, slackdouble.Options{Channels: channels})
				r.Revoke(tc.revoke)
				err := r.sender().Reach(context.Background(), tc.channel)
				if !errors.Is(err, tc.want) || err != nil && !strings.Contains(err.Error(), tc.says) {
					t.Errorf("Reach = %v, want %v that says %q", err, tc.want, tc.says)
				}
				r.clean(t)
			})
		})
	}
	t.Run("no answer", func(t *testing.T) {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, slackdouble.Options{})
			r.Inject(slackdouble.Fault{Method: methodInfo, RetryAfter: time.Minute})
			var retry *RetryError
			if err := r.sender().Reach(context.Background(), channel); !errors.As(err, &retry) {
				t.Errorf("Reach = %v, want a RetryError", err)
			}
			r.clean(t)
		})
	})
}
