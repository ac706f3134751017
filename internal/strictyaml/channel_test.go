package strictyaml

import (
	"strings"
	"testing"
)

func TestChannelNameIsNoComment(t *testing.T) {
	type team struct {
		Name     string   `yaml:"name"`
		Channel  string   `yaml:"channel"`
		Channels []string `yaml:"channels"`
	}
	const fine = 0

	for text, line := range map[string]int{
		"teams:\n  - channel: #pay-alerts\n    name: pay\n":        2,
		"teams:\r\n  - name: pay\r\n    channel: #pay # ours\r\n":  3,
		"teams:\n  - channels: #pay\n":                             2,
		"teams:\n  - channels:\n      - C1\n      - #pay\n":        4,
		"teams:\n  - channels:\n      - #pay\n      - C1\n":        3,
		"teams:\n  - channel: C1 #pay-alerts\n":                    fine,
		"teams:\n  - channel: # later: #pay\n":                     fine,
		"teams:\n  - channel: null #pay\n":                         fine,
		"teams:\n  - channel:\n    #pay\n    name: #taken out\n":   fine,
		"teams:\n  - channels: #ours\n      - C1\n    name: pay\n": fine,
	} {
		var file struct {
			Teams []team `yaml:"teams"`
		}
		doc, refusals := Decode("config.yaml", []byte(text), &file)
		if len(refusals) > 0 {
			t.Errorf("%q no longer loads: %v", text, refusals)
		}

		problems := doc.ListSlips()
		if line == fine {
			if len(problems) > 0 {
				t.Errorf("%q: %v", text, problems)
			}
			continue
		}
		if len(problems) != 1 || problems[0].Line != line || !strings.Contains(problems[0].Message, "begins a comment, so #pay") {
			t.Errorf("%q: %v, want a problem at line %d", text, problems, line)
		}
	}
}
