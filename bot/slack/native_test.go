package slack

import (
	"context"
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/rigs/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// seen is a message whose table and chart say what its lines say.
func course() playbooks.Message {
	two, limit := 2.0, 10.0
	return playbooks.Message{Text: "Why", Details: []playbooks.Detail{
		{
			Title: "Records behind:", Text: playbooks.T("5 at first, 20 at the end."),
			Chart: &diagnose.Chart{Title: "Records behind", Unit: "records", Step: 1, Values: []float64{5, 10, 20}, Limit: &limit},
		},
		{
			Title: "Partitions", Lines: []playbooks.Rich{playbooks.T("pay-0: 2 records behind")},
			Table: &playbooks.Table{Columns: []string{"Partition", "Waiting"}, Rows: [][]playbooks.Cell{{{Text: "pay-0"}, {Text: "2", Number: &two}}}},
		},
	}}
}

func kinds(m *slackdouble.Message) string {
	var out []string
	for _, b := range m.Blocks {
		kind, _ := b["type"].(string)
		out = append(out, kind)
	}
	return strings.Join(out, " ")
}

// A workspace that refuses tables and charts gets lines, and isn't asked again for a day.
func TestTablesAndChartsFallBackToLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		s := r.sender()
		send := func(seq int64) string {
			t.Helper()
			mustSend(t, s, Post{Channel: channel, Message: course(), IncidentID: "i", Seq: seq})
			time.Sleep(time.Second)
			all := r.Messages(channel)
			m := all[len(all)-1]
			if got := m.Terminal(); !strings.Contains(got, "20 at the end") || !strings.Contains(got, "pay-0") {
				t.Errorf("message %d says\n%s", seq, got)
			}
			return kinds(m)
		}
		const native, text = "data_visualization context data_table", "section section"
		got := []string{send(1)}
		r.Inject(slackdouble.Fault{Method: "chat.postMessage", Word: "invalid_blocks"})
		got = append(got, send(2), send(3))
		time.Sleep(nativesAgain)
		got = append(got, send(4))
		if want := []string{native, text, text, native}; !slices.Equal(got, want) {
			t.Errorf("sent as %q, want %q", got, want)
		}
		r.clean(t)
	})
}

func TestAnswersFallBackToLines(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t, slackdouble.Options{})
		b := &inbox{}
		_, stop := r.listen(t, b)
		url := r.ask(t, b)
		r.Inject(slackdouble.Fault{Method: "response_url", Word: "invalid_blocks"})
		answer, again := NewResponder(r.cfg, r.log, nil), &RetryError{}
		if err := answer.Respond(context.Background(), url, course(), ResponseOptions{}); !errors.As(err, &again) {
			t.Fatalf("refused: %v, want to be asked again", err)
		}
		time.Sleep(again.After)
		if err := answer.Respond(context.Background(), url, course(), ResponseOptions{}); err != nil {
			t.Fatal(err)
		}
		if got := r.PrivateTo(anna, channel); len(got) != 1 || kinds(got[0]) != "section section" {
			t.Errorf("answered with %+v", got)
		}
		_ = stop()
	})
}

func TestChartMarksARestartBelowItsBurst(t *testing.T) {
	body, err := json.Marshal(chart(&diagnose.Chart{Title: "Errors", Unit: "errors", Step: 1, Values: []float64{0, 0, 20, 3}, Restart: new(2)}))
	want := `"name":"broker restart","data":[{"label":"3","value":0},{"label":"2","value":0},{"label":"1","value":5},{"label":"0","value":0}]`
	if err != nil || !strings.Contains(string(body), want) {
		t.Errorf("%s, %v", body, err)
	}
}
