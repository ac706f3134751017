package servertest_test

import (
	"strings"
	"testing"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/routing"
	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/test/testkit/bottest"
)

func TestADirectMessageIsAnswered(t *testing.T) {
	const conversation = "D0ANNA0001"

	pollTimeout := slackdouble.File{
		Name:    "consumer.log",
		Content: []byte("WARN [Consumer clientId=c1, groupId=billing] consumer poll timeout has expired.\n"),
	}

	bottest.InFakeTime(t, func(t *testing.T) {
		r := bottest.NewRealWith(t, slackdouble.Options{Channels: []slackdouble.Channel{
			{ID: slackdouble.DefaultChannel, Name: "kafka-alerts"}, {ID: conversation, Direct: true},
		}})
		r.Config.Clusters = []routing.Cluster{{Name: "kafka-prod"}, {Name: "kafka-hr", Channels: []string{"C9"}}}
		r.Oracle.Set(diagnose.Quiet, diagnose.Confirmed)
		r.Up()
		defer r.Close()
		bottest.Pass(time.Second)

		for _, c := range []struct {
			text  string
			files []slackdouble.File
			want  string
		}{
			{text: "help", want: "What I can do"},
			{text: "group orders", want: "No problem found"},
			{text: "@kafka-oncall list", want: "No open incident"},
			{text: "cluster kafka-hr", want: "in its own channel only"},
			{files: []slackdouble.File{pollTimeout}, want: "max.poll.interval.ms"},
		} {
			if _, err := r.Double.WriteDirect(slackdouble.DefaultUser, conversation, "", c.text, c.files...); err != nil {
				t.Fatal(err)
			}
			bottest.Pass(time.Minute)

			written := r.Double.Messages(conversation)
			thread := r.Double.Thread(conversation, written[len(written)-1].TS)
			if len(thread) != 2 || !strings.Contains(thread[1].Terminal(), c.want) {
				t.Errorf("%q has %d answers, and the thread ends with\n%s", c.text, len(thread)-1, thread[len(thread)-1].Terminal())
			}
		}

		if _, err := r.Double.WriteDirect(slackdouble.DefaultUser, conversation, "", ":+1:"); err != nil {
			t.Fatal(err)
		}
		bottest.Pass(time.Minute)

		written := r.Double.Messages(conversation)
		if thread := r.Double.Thread(conversation, written[len(written)-1].TS); len(thread) > 1 {
			t.Errorf("a thumbs-up is answered with\n%s", thread[1].Terminal())
		}

		if posted := r.Double.Messages(slackdouble.DefaultChannel); len(posted) > 0 {
			t.Errorf("the channel got %q", posted[0].Text)
		}
	})
}
