package slack

import (
	"encoding/json"
	"errors"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// seen is a message whose table and chart say what its lines say.
func history() richtext.Message {
	two, limit := 2.0, 10.0
	return richtext.Message{Text: "Why", Details: []richtext.Detail{
		{
			Title: "Records behind:", Text: richtext.T("5 at first, 20 at the end."),
			Chart: &diagnose.Chart{Title: "Records behind", Unit: "records", Step: 1, Values: []float64{5, 10, 20}, Limit: &limit},
		},
		{
			Title: "Partitions", Lines: []richtext.Rich{richtext.T("pay-0: 2 records behind")},
			Table: &richtext.Table{Columns: []string{"Partition", "Waiting"}, Rows: [][]richtext.Cell{{{Text: "pay-0"}, {Text: "2", Number: &two}}}},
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
			mustSend(t, s, Post{Channel: channel, Message: history(), IncidentID: "i", Seq: seq})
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

func TestAnswersFallBackStepByStep(t *testing.T) {
	const native, lines, plain = "data_visualization context data_table", "section section", ""

	for name, c := range map[string]struct {
		fault    slackdouble.Fault
		want     []string // this answer, and the next
		late     time.Duration
		degraded float64
	}{
		"charts refused":     {slackdouble.Fault{Word: "invalid_blocks"}, []string{lines, lines}, time.Second, 1},
		"charts get a 500":   {slackdouble.Fault{Status: 500}, []string{lines, lines}, time.Second, 1},
		"all blocks refused": {slackdouble.Fault{Word: "invalid_blocks", Times: 2}, []string{plain, native}, 2 * time.Second, 1},
		"all blocks get 500": {slackdouble.Fault{Status: 500, Times: 2}, []string{plain, native}, 6 * time.Second, 1},
		"a bad gateway":      {slackdouble.Fault{Status: 502}, []string{native, native}, 5 * time.Second, 0},
	} {
		synctest.Test(t, func(t *testing.T) {
			r := newRig(t, slackdouble.Options{})
			commands := &inbox{}
			_, stop := r.listen(t, commands)
			defer stop()

			c.fault.Method = "response_url"
			r.Inject(c.fault)

			responder := NewResponder(r.cfg, r.log, nil)
			late := respondUntilTaken(t, responder, r.ask(t, commands))
			respondUntilTaken(t, responder, r.ask(t, commands))

			var got []string
			for _, answer := range r.PrivateTo(anna, channel) {
				if len(answer.Blocks) == 0 {
					got = append(got, plain)
				} else {
					got = append(got, kinds(answer))
				}
			}

			degraded := testutil.ToFloat64(responder.metrics.degraded)
			if !slices.Equal(got, c.want) || late != c.late || degraded != c.degraded {
				t.Errorf("%s: answered as %q, %s late, with %v counted", name, got, late, degraded)
			}
		})
	}
}

// respondUntilTaken retries as the outbox does, and returns how long it was asked to wait.
func respondUntilTaken(t *testing.T, responder *Responder, url string) (waited time.Duration) {
	t.Helper()

	for {
		err := responder.Respond(t.Context(), url, history(), ResponseOptions{})
		if err == nil {
			return waited
		}

		retry, canRetry := errors.AsType[*RetryError](err)
		if !canRetry {
			t.Fatal(err)
		}

		time.Sleep(retry.After)
		waited += retry.After
	}
}

func TestChartLabelsItsStepsAndLeavesARestartToTheCaption(t *testing.T) {
	for seconds, want := range map[int]string{
		30: `"series":[{"name":"errors","data":[{"label":"1:00","value":0},{"label":"0:30","value":16},{"label":"0:00","value":3}]}]`,
		60: `"series":[{"name":"errors","data":[{"label":"2","value":0},{"label":"1","value":16},{"label":"0","value":3}]}]`,
		0:  `"value":3}]},{"name":"change","data":[{"label":"2","value":0},{"label":"1","value":2},{"label":"0","value":0}]}]`,
	} {
		history := diagnose.Chart{Unit: "errors", Step: 1, StepSeconds: seconds, Values: []float64{0, 16, 3}, Restart: new(0), Change: new(1)}

		body, err := json.Marshal(chart(&history))
		if err != nil || !strings.Contains(string(body), want) {
			t.Errorf("steps of %d s: %s, %v", seconds, body, err)
		}
	}
}
