package readkafka

import (
	"strings"
	"testing"
	"unicode/utf8"
)

// A continued line loses its indentation, so nothing is left between the options.
func TestJAASOptionsNeedNoBlank(t *testing.T) {
	for _, options := range []string{`username="a"password="b";`, `username='a'password=b;`, `username="a"/* c */password="b";`} {
		if _, got, err := parseJAAS("M required " + options); err != nil || got["username"] != "a" || got["password"] != "b" {
			t.Errorf("%s: %v, %v", options, got, err)
		}
	}
}

// No text panics, and a password that is quoted as Kafka wants it comes back unchanged.
func FuzzParseJAAS(f *testing.F) {
	f.Add(`M required /* c */ a='\101' b=c; // d`)
	f.Add(`a"; b="\`)
	f.Fuzz(func(t *testing.T, text string) {
		_, _, _ = parseJAAS(text)
		quoted := strings.NewReplacer(`\`, `\\`, `"`, `\"`, "\n", `\n`).Replace(text)
		_, got, err := parseJAAS(`M required password="` + quoted + `";`)
		if utf8.ValidString(text) && (err != nil || len(got) != 1 || got["password"] != text) {
			t.Fatalf("%q, %v", got, err)
		}
	})
}
