package bot

import (
	"regexp"
	"strings"
)

var groupIn = regexp.MustCompile(`group g\d+`)

// told are the channel's messages and what replies say is over.
func (r *rig) told() string {
	var b strings.Builder
	r.slack.set(func(s *tinySlack) {
		for _, m := range s.messages {
			b.WriteString(m.post.Message.Text + "\n")
			for _, d := range m.post.Message.Details {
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
