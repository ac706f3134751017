package strictyaml

import (
	"strings"
	"testing"
)

// A mistake is reported in its own line, not where the parser gave up, and with what to do.
func TestMistakeHasItsLineAndARemedy(t *testing.T) {
	const star, quote = "put a pattern in quotes", "put the whole value in single quotes"
	for _, c := range []struct {
		item string
		line int
		want string
	}{
		{"url: *.parked", 3, star},
		{"url: *", 3, star},
		{"url: *a b", 3, star},
		{"{url: *-dlt, wait: 1s}", 3, star},
		{"url: *later", 3, star},
		{"url: [a-z]*", 3, quote},
		{"url: {eu,us}-mail", 3, quote},
		{`url: {app="k"} |= "x"`, 3, quote},
		{"url: @here", 3, quote},
		{"url: note: this", 3, quote},
		{"url: 'it's'", 3, quote},
		{"url: [a-z]", 3, "in quotes if it begins with ["},
		{`url: "k-(\d+)"`, 3, "use single quotes"},
		{`url: "mail`, 3, "close it"},
		{"url: 'mail", 3, "close it"},
		{"url: [a, b", 3, "this [ is never closed"},
		{"{url: a", 3, "this { is never closed"},
		{`{url: "a" wait: 1s}`, 3, "a comma is missing"},
		{`url: "a", "b"`, 3, "a comma is outside of brackets"},
		{"url: a\n```", 4, "left from a chat"},
		{"url: a\n     wait: 1s", 4, "line them up"},
		{"url: a\n   wait: 1s", 4, "indent it like"},
		{"url: a\n    wait:1s", 4, "a space after the colon"},
		{"url: a\n    wait: *name", 4, "*name brings line 1 here: wants a duration"},
	} {
		var v outer
		_, ps := Decode("f", []byte("name: &name x\nlist:\n  - "+c.item+"\n  - url: &later \"z\"\non: true\n"), &v)
		if len(ps) != 1 || ps[0].Line != c.line || !strings.Contains(ps[0].Message, c.want) {
			t.Errorf("%q: %v, want line %d: %s", c.item, ps, c.line, c.want)
		}
	}
}

func TestAliasOfAnAnchorIsRead(t *testing.T) {
	var v outer
	if _, ps := Decode("f", []byte("name: &-dlt x\nlist: [{url: *-dlt}]\n"), &v); len(ps) > 0 || v.List[0].URL != "x" {
		t.Errorf("%+v %v", v, ps)
	}
}
