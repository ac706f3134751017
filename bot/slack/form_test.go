package slack

import (
	"errors"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// aForm is as long and as hostile as one can be.
func aForm() Form {
	long := strings.Repeat("<!channel> *x* ", 400)
	f := Form{Name: "silence", State: strings.Repeat("s", MaxFormState), Title: long, Submit: long, Text: []richtext.Rich{richtext.T(long), {}}}
	choice := Field{Name: "how", Label: long, Hint: long}
	for range 120 {
		choice.Options = append(choice.Options, Option{Value: "v" + strings.Repeat("x", len(choice.Options)), Label: long})
	}
	f.Fields = []Field{choice, {Name: "why", Label: "Why?", Optional: true, Most: 3000}}
	return f
}

func TestFormOpensAndComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		s := r.sender()
		posted := mustSend(t, s, cardPost(1))
		trigger := func() string {
			click, err := r.Click(anna, channel, posted.TS, "Acknowledge")
			if err != nil {
				t.Fatal(err)
			}
			acked(t, click)
			synctest.Wait()
			all := b.clicked()
			return all[len(all)-1].Trigger
		}
		if err := s.Open(t.Context(), trigger(), aForm()); err != nil {
			t.Fatal(err)
		}
		v, err := r.Submit(anna, map[string]string{"Why?": "  so\nit is "})
		if err != nil {
			t.Fatal(err)
		}
		acked(t, v)
		acked(t, r.Redeliver(v))
		synctest.Wait()
		if len(b.forms) != 1 {
			t.Fatalf("%d forms came back", len(b.forms))
		}
		got := b.forms[0]
		if got.Form != "silence" || len(got.State) != MaxFormState || got.Values["why"] != "so\nit is" || got.Values["how"] != "v" || got.UserName != "anna" {
			t.Errorf("came back: %+v", got)
		}
		late := trigger()
		time.Sleep(4 * time.Second)
		if err := s.Open(t.Context(), late, aForm()); err == nil {
			t.Error("a form opened after four seconds")
		}
		large := aForm()
		large.State += "s"
		if err := s.Open(t.Context(), trigger(), large); !errors.Is(err, ErrRefused) {
			t.Errorf("too much state: %v", err)
		}
		if err := stop(); err != nil {
			t.Error(err)
		}
		r.clean(t)
	})
}
