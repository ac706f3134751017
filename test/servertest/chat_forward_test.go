package servertest_test

import (
	"net/url"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

// attachment is a forwarded message or a link's preview, as Slack describes it.
type attachment struct {
	IsShare  bool           `json:"is_share,omitempty"`
	AuthorID string         `json:"author_id,omitempty"`
	Text     string         `json:"text,omitempty"`
	Files    []attachedFile `json:"files,omitempty"`
}

type attachedFile struct {
	Name string `json:"name"`
	URL  string `json:"url_private_download"`
}

// postLog has a colleague post a log file, and returns that file as a forward describes it.
func postLog(t *testing.T, double *slackdouble.Server, content string) []attachedFile {
	t.Helper()

	ts, err := double.Attach(slackdouble.DefaultUser, slackdouble.DefaultChannel, "", "", slackdouble.File{Name: "app.log", Content: []byte(content)})
	if err != nil {
		t.Fatal(err)
	}

	address, err := url.Parse(double.APIURL())
	if err != nil {
		t.Fatal(err)
	}

	file := double.Thread(slackdouble.DefaultChannel, ts)[0].Files[0]
	address.Path = "/files/" + file.ID

	return []attachedFile{{Name: file.Name, URL: address.String()}}
}

func TestAForwardIsReadAsALog(t *testing.T) {
	const (
		conversation = "D0ANNA0001"
		verdict      = "Group payments lost a consumer: it exceeded"
		unreadable   = "I find no log lines in this message"
		botUser      = "U0BOT00001"
		unknown      = "1 line read; I know no cause in them"
	)

	cases := map[string]struct {
		comment, text, file, author string
		isPreview                   bool
		want                        []string
	}{
		"a line":              {text: pollLine, want: []string{verdict}},
		"a file":              {file: pollLine, want: []string{verdict}},
		"a remark":            {comment: "from Ben", text: pollLine, want: []string{verdict}},
		"a question":          {comment: "what should I do?", text: pollLine, want: []string{verdict}},
		"a command beside":    {comment: "status", text: pollLine, want: []string{"I am up", verdict}},
		"a line beside":       {comment: pollLine, text: "it happened again", want: []string{verdict}},
		"a command inside":    {text: "mute orders for 2h", want: []string{unknown}},
		"a question inside":   {text: "group orders", want: []string{unknown}},
		"nothing":             {want: []string{unreadable}},
		"nothing, but asked":  {comment: "is this urgent?", want: []string{unreadable}},
		"nothing, and a fear": {comment: "is the cluster down?", want: []string{unreadable}},
		"the bot's own words": {text: pollLine, author: botUser, want: []string{unreadable}},
		"a link's preview":    {comment: "status", text: pollLine, file: pollLine, isPreview: true, want: []string{"I am up"}},
	}

	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{
			{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: conversation, Direct: true},
		}})
		r.Oracle.Set(diagnose.Quiet, diagnose.Confirmed)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)

		for eventType, channel := range map[string]string{"app_mention": slackdouble.DefaultChannel, "message": conversation} {
			for name, c := range cases {
				forward := attachment{IsShare: !c.isPreview, Text: c.text, AuthorID: c.author}
				if c.file != "" {
					forward.Files = postLog(t, r.Double, c.file)
				}

				ts, err := r.Double.Write(slackdouble.DefaultUser, channel, "", c.comment)
				if err != nil {
					t.Fatal(err)
				}

				r.Double.Event(map[string]any{
					"type": eventType, "channel_type": "im", "channel": channel, "ts": ts, "user": slackdouble.DefaultUser,
					"text": c.comment, "attachments": []attachment{forward},
				})
				bottest.Pass(time.Minute)

				answers := r.Double.Thread(channel, ts)[1:]
				if len(answers) != len(c.want) {
					t.Errorf("%s, %s: %d answers, want %d", eventType, name, len(answers), len(c.want))
					continue
				}

				for i, want := range c.want {
					if shown := answers[i].Text + answers[i].Terminal(); !strings.Contains(shown, want) {
						t.Errorf("%s, %s: answer %d lacks %q: %s", eventType, name, i, want, shown)
					}
				}
			}
		}
	})
}

func TestTheBotsOwnCardIsNoLog(t *testing.T) {
	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewReal(t)
		r.Up()
		defer r.Close()

		r.Post(bottest.Webhook(bottest.Burst("3")))
		bottest.Pass(10 * time.Second)

		card := r.Double.Messages(slackdouble.DefaultChannel)[0]
		if _, err := r.Double.Shortcut(slackdouble.DefaultUser, card.Channel, card.TS, "Diagnose these logs"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(10 * time.Second)

		thread := r.Double.Thread(card.Channel, card.TS)
		if answer := thread[len(thread)-1].Text; !strings.Contains(answer, "I find no log lines in this message") {
			t.Error(answer)
		}
	})
}
