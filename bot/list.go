package bot

import (
	"context"
	"fmt"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// listed bounds the list of incidents.
const listed = 20

// listMessage lists the incidents that may be asked about in a channel.
func (b *batch) listMessage(channel string) playbooks.Message {
	var lines []playbooks.Rich
	n := 0
	for _, st := range b.s.index.All() {
		if st.Phase == incident.Resolved || st.Hidden || !b.s.cfg.spokenOf(st.Cluster, channel) {
			continue
		}
		if n++; n <= listed {
			lines = append(lines, b.listLine(st))
		}
	}
	if n == 0 {
		return playbooks.Message{Text: "No open incident.", Summary: playbooks.T("No open incident.")}
	}
	title := fmt.Sprintf("Open incidents: %d", n)
	if n > listed {
		lines = append(lines, playbooks.T(fmt.Sprintf("+%d more", n-listed)))
	}
	return playbooks.Message{Text: title, Title: playbooks.Rich{{Text: title, Style: playbooks.Bold}}, Details: []playbooks.Detail{{Title: "Oldest first", Lines: lines}}}
}

func (b *batch) listLine(st incident.State) playbooks.Rich {
	what := "looking"
	if st.Diagnosis != nil {
		what = st.Diagnosis.Primary().Headline + ", " + string(st.Diagnosis.Primary().Confidence)
	}
	target, _ := st.Target()
	where := st.Cluster + " · " + targetName(target)
	if st.Gathers() {
		what, where = b.s.gathered(st).Title.String(), "no threads of their own"
	}
	r := playbooks.Rich{{Text: what, Style: playbooks.Bold}, {Text: fmt.Sprintf(" · %s · %s since ", where, phaseWords(st.Phase))},
		{Text: st.Since.UTC().Format("15:04 UTC"), Time: st.Since}}
	th, ok, err := b.s.store.Thread(context.Background(), st.ID)
	if err == nil && ok {
		if link := b.s.permalink(th.Channel, th.RootTS); link != "" {
			r = append(r, playbooks.Span{Text: " "}, playbooks.Span{Text: "thread", URL: link})
		}
	}
	return r
}

func phaseWords(p incident.Phase) string { return strings.ReplaceAll(string(p), "_", " ") }
