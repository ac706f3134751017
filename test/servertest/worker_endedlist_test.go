package servertest_test

import (
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

var groupIn = regexp.MustCompile(`group g\d+`)

// told are the channel's messages and what replies say is over.
func told(r *bottest.Rig) string {
	var b strings.Builder
	r.Slack.Set(func(s *bottest.TinySlack) {
		for _, m := range s.Messages {
			b.WriteString(m.Post.Message.Text + "\n")
			for _, d := range m.Post.Message.Details {
				if d.Title == "" {
					for _, l := range d.Lines {
						b.WriteString("over: " + l.String() + "\n")
					}
				}
			}
		}
	})
	return b.String()
}
