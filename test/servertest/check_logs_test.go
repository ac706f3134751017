package servertest_test

import (
	"bytes"
	"compress/gzip"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/check"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

const pollLine = "2031-03-01 10:00:01,120 WARN [Consumer clientId=pay-1, groupId=payments] consumer poll timeout has expired. " +
	"This means the time between subsequent calls to poll() was longer than the configured max.poll.interval.ms\n"

func zipped(t *testing.T, text string) []byte {
	t.Helper()
	var b bytes.Buffer
	z := gzip.NewWriter(&b)
	if _, err := z.Write([]byte(text)); err != nil {
		t.Fatal(err)
	}
	if err := z.Close(); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func TestLogsOfAMessage(t *testing.T) {
	const verdict = "Group payments lost a consumer: it exceeded"
	elsewhere := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { t.Error("a file outside Slack was fetched") }))
	defer elsewhere.Close()
	picture := []slackdouble.File{{Name: "shot.png", Content: []byte("\x89PNG\r\n\x1a\n\x00\x00")}}
	for _, c := range []struct {
		name, text, want string
		files            []slackdouble.File
		absent           bool
	}{
		{name: "its text", text: "help!\n```" + pollLine + "```", want: verdict},
		{name: "a file", text: "help!", files: []slackdouble.File{{Name: "a.log", Content: []byte(pollLine)}}, want: verdict},
		{name: "a compressed file", files: []slackdouble.File{{Name: "a.log.gz", Content: zipped(t, pollLine)}}, want: verdict},
		{name: "the bot isn't there", text: pollLine, absent: true, want: verdict},
		{name: "the bot isn't there and a file", files: []slackdouble.File{{Name: "a.log", Content: []byte(pollLine)}}, absent: true, want: "I couldn't look into"},
		{name: "a file elsewhere", files: []slackdouble.File{{Name: "a.log", URL: elsewhere.URL + "/a.log"}}, want: "I couldn't look into"},
		{name: "a picture", files: picture, want: "I couldn't look into this question. shot.png is no text."},
		{name: "a picture beside the lines", text: pollLine, files: picture, want: verdict},
		{name: "a large file", files: []slackdouble.File{{Name: "a.log", Content: make([]byte, check.MaxLogBytes+1)}}, want: "I couldn't look into"},
	} {
		t.Run(c.name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{
					{ID: slackdouble.DefaultChannel, Name: "talk", BotAbsent: c.absent}, {ID: "C0ALERTS2", Name: "alerts"},
				}})
				r.Config.Channel = "C0ALERTS2" // which the bot would join
				r.Up()
				defer r.Close()
				bottest.Pass(time.Second)
				ts, err := r.Double.Attach(slackdouble.DefaultUser, slackdouble.DefaultChannel, "", c.text, c.files...)
				if err != nil {
					t.Fatal(err)
				}
				if _, err := r.Double.Shortcut(slackdouble.DefaultUser, slackdouble.DefaultChannel, ts, "Diagnose these logs"); err != nil {
					t.Fatal(err)
				}
				bottest.Pass(20 * time.Second)
				answers := r.Double.Thread(slackdouble.DefaultChannel, ts)[1:]
				if c.absent {
					answers = r.Double.PrivateTo(slackdouble.DefaultUser, slackdouble.DefaultChannel)
				}
				if len(answers) == 0 || !strings.Contains(answers[len(answers)-1].Text, c.want) {
					t.Fatalf("%d answers: %+v; log:\n%s", len(answers), answers, r.Log)
				}
				if joined := r.Double.Calls("conversations.join", ""); joined > 0 {
					t.Error("the bot joined the channel")
				}
				for _, a := range answers {
					t.Log(a.Terminal())
				}
			})
		})
	}
}

func TestFilesOfAMention(t *testing.T) {
	const verdict = "Group payments lost a consumer: it exceeded"
	log := slackdouble.File{Name: "app.log", Content: []byte(pollLine)}
	redirected := func(times int) []slackdouble.File {
		return []slackdouble.File{{Name: "app.log", Content: log.Content, Redirects: times}}
	}

	for name, c := range map[string]struct {
		text  string
		files []slackdouble.File
		want  []string
	}{
		"no words":          {"", redirected(0), []string{verdict}},
		"a request":         {"diagnose these logs", redirected(0), []string{verdict}},
		"an error in words": {"why UNKNOWN_MEMBER_ID here?", redirected(0), []string{verdict}},
		"a command beside":  {"status", redirected(0), []string{"I am up", verdict}},
		"two pods":          {"", []slackdouble.File{log, log}, []string{"lost 2 consumers"}},
		"lines and a file":  {"```" + pollLine + "```", []slackdouble.File{{Name: "b.log", Content: []byte("fine")}}, []string{verdict}},
		"three redirects":   {"", redirected(3), []string{verdict}},
		"four redirects":    {"", redirected(4), []string{"Slack doesn't let me read this file"}},
		"an empty file":     {"", []slackdouble.File{{Name: "app.log"}}, []string{"app.log is empty"}},
		"a picture":         {"see this", []slackdouble.File{{Name: "a.png", Content: []byte("\x89PNG\r\n\x1a\n\x00")}}, []string{"a.png is no text"}},
	} {
		t.Run(name, func(t *testing.T) {
			bottest.InFakeTime(t, func(t *testing.T) {
				r := bottest.NewRealWith(t, slackdouble.Options{})
				r.Up()
				defer r.Close()
				bottest.Pass(time.Second)

				thread, err := r.Double.Attach(slackdouble.DefaultUser, slackdouble.DefaultChannel, "", "it is slow")
				if err != nil {
					t.Fatal(err)
				}
				if _, err := r.Double.MentionWithFiles(slackdouble.DefaultUser, slackdouble.DefaultChannel, thread, c.text, c.files...); err != nil {
					t.Fatal(err)
				}
				bottest.Pass(20 * time.Second)

				answers := r.Double.Thread(slackdouble.DefaultChannel, thread)[2:]
				if len(answers) != len(c.want) {
					t.Fatalf("%d answers, want %d: %+v", len(answers), len(c.want), answers)
				}
				for i, want := range c.want {
					if shown := answers[i].Text + answers[i].Terminal(); !strings.Contains(shown, want) {
						t.Errorf("answer %d lacks %q: %s", i, want, shown)
					}
				}
			})
		})
	}
}
