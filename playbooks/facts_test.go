package playbooks

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
)

// readElsewhere are the facts that neither a playbook nor this package's code reads.
var readElsewhere = map[string]string{
	"held":                       "the abort step",
	"unread":                     "the step that deletes offsets",
	"offsets":                    "its way back",
	"first_joined_at":            "the trouble's onset",
	"sync_due_at":                "the incident, whose recovery waits for it",
	"certain":                    "the order of findings",
	"after_recovery":             "the same",
	"produce_before_per_second":  "the next check (see [diagnose.Finding.EarlierRates])",
	"consume_before_per_second":  "the same",
	"connections":                "the sums of shared/slots.yaml",
	"new_connections_per_second": "the same",
}

// readOwnCode returns the package's source, in which typed facts and cards name the facts that they read.
func readOwnCode(t *testing.T) string {
	t.Helper()

	var paths []string
	for _, pattern := range []string{"*.go", "wording/*.go", "richtext/*.go"} {
		found, err := filepath.Glob(pattern)
		if err != nil || len(found) == 0 {
			t.Fatalf("no source matches %s: %v", pattern, err)
		}

		paths = append(paths, found...)
	}

	var code strings.Builder
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}

		if !strings.HasSuffix(path, "_test.go") {
			code.Write(source)
		}
	}

	return code.String()
}

// A fact is there for a step to say or to ask about. One that no playbook reads, of all
// the classes that provide it, is work for nothing.
func TestFactsAreRead(t *testing.T) {
	set, provided, read := defaultSet(t), map[string]string{}, map[string]bool{}
	for _, r := range rules.Rules() {
		book := set.byClass.get(r.Class)
		own := book.names()
		for _, f := range r.Provides {
			provided[f.Name] = string(r.Class)
			read[f.Name] = read[f.Name] || own[f.Name] || f.Name == book.DecideBy || readElsewhere[f.Name] != ""
		}
	}

	code := readOwnCode(t)
	for name, class := range provided {
		if !read[name] && !strings.Contains(code, strconv.Quote(name)) {
			t.Errorf("no playbook reads the fact %s, of %s for one", name, class)
		}
	}
}

// names are all facts that a playbook reads.
func (b *playbook) names() map[string]bool {
	out := map[string]bool{}
	add := func(names []string) {
		for _, name := range names {
			out[name] = true
		}
	}
	for _, c := range b.Conditions {
		add(identifiers(c))
	}
	for _, st := range b.steps {
		add(identifiers(st.def.When))
		add(identifiers(st.def.Unless))
		add(st.tells.names())
		if asks := st.def.Asks; asks != nil {
			add(identifiers(asks.YesWhen))
			add(identifiers(asks.NoWhen))
		}
		for _, figure := range findHazard(b.Class, st.def.Command).figures {
			t, _ := parseTemplate(figure)
			add(t.names())
		}
		if st.def.Verify != nil {
			add(identifiers(st.def.Verify.Condition))
		}
		for _, x := range st.texts() {
			add(x.template.names())
		}
		for _, v := range st.allVariants() {
			for _, x := range v.texts() {
				add(x.template.names())
			}
		}
		for _, c := range st.compute {
			add(identifiers(c.def.When))
			add(identifiers(c.def.Expr))
			add(append(c.show.names(), c.otherwise.names()...))
		}
	}
	return out
}
