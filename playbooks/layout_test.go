package playbooks

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

func TestLayout(t *testing.T) {
	d := diagnosisOf(t, "removed-by-admin/all")
	v := wording.View{Diagnosis: &d, Target: diagnose.Target{Cluster: "prod"}, Alerts: []wording.AlertLine{{Name: "https://evil.example", Severity: "warning"}}}
	lay := func(text string) []richtext.Rich {
		l, err := ParseLayout(text)
		if err != nil {
			t.Fatal(err)
		}
		return l.Lay(wording.Card(v), v).Own
	}
	got := lay("{urgency} **{headline}**\n\n{cluster}: {alert}\nNext: {next}\nOurs: https://wiki.example/{class}/{alert} or ask\nAlways there")
	var text []string
	for _, r := range got {
		text = append(text, r.String())
	}
	want := "🟡 Can wait Group orders lost 2 consumers: somebody removed them\n\nprod: https://evil.example\n" +
		"Ours: https://wiki.example/removed-by-admin/https:%2F%2Fevil.example or ask\nAlways there"
	if s := strings.Join(text, "\n"); s != want {
		t.Errorf("got\n%s\nwant\n%s", s, want)
	}
	if s := got[0][2]; s.Style != richtext.Bold {
		t.Errorf("the headline isn't bold: %+v", got[0])
	}
	for _, line := range got {
		for _, s := range line {
			if strings.HasPrefix(s.URL, "https://evil") {
				t.Errorf("an alert's words became a link: %+v", s)
			}
		}
	}
	for bad, says := range map[string]string{
		"{headlin}": "there is no {headlin}", "a\n**b": "line 2", strings.Repeat("x\n", 21): "room for 20",
	} {
		if _, err := ParseLayout(bad); err == nil || !strings.Contains(err.Error(), says) {
			t.Errorf("%.20q: %v, want %q", bad, err, says)
		}
	}
	if l, err := ParseLayout(" \n"); l != nil || err != nil {
		t.Errorf("no text is %v, %v", l, err)
	}
}
