package slack

import (
	"encoding/json"
	"fmt"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

func TestCommandsFillAMessageAndComeBackAsPressed(t *testing.T) {
	list := []richtext.Button{{Action: richtext.ActionJob, Label: "It's a job", Value: "j"}, {Action: richtext.ActionPostmortem, Label: "Postmortem", Value: "p"}}
	for i := range MaxActionElements {
		label := fmt.Sprintf("Stop ignoring prod.payments.settlement.v%d", i)
		list = append(list, richtext.Button{Action: richtext.ActionCommand, Label: label, Describe: label, Value: fmt.Sprintf("undo.%025d", i)})
	}
	shown := buttons(list)
	if len(shown) != MaxActionElements {
		t.Fatalf("%d buttons, want %d", len(shown), MaxActionElements)
	}
	ids := map[string]bool{}
	for i, b := range shown {
		var p interaction
		if err := json.Unmarshal(fmt.Appendf(nil, `{"user":{"id":"U1"},"actions":[{"action_id":%q,"value":%q}]}`, b.ActionID, b.Value), &p); err != nil {
			t.Fatal(err)
		}
		c, ok := decodeClick(p)
		if !ok || c.Action != list[i].Action || c.Value != list[i].Value || ids[b.ActionID] {
			t.Errorf("button %d (%s) came back as %+v", i, b.ActionID, c)
		}
		ids[b.ActionID] = true
	}
}
