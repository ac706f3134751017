package intent

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"
	"sync"

	"github.com/twmb/franz-go/pkg/kerr"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// listErrors lists the errors of Kafka's protocol.
func listErrors() (all []*kerr.Error) {
	for code := range int16(256) {
		if e := kerr.TypedErrorForCode(code - 1); e != nil && e.Code == code-1 {
			all = append(all, e)
		}
	}
	return all
}

// kafkaTerms are error codes and settings, by each flat spelling that people and clients use.
var kafkaTerms = sync.OnceValue(func() map[string]string {
	terms := map[string]string{}
	for line := range strings.Lines(kafkaconfig.KeysTSV) {
		if columns := strings.Split(line, "\t"); len(columns) > 1 {
			flat := spell(columns[1]).flat
			terms[flat], terms[strings.TrimSuffix(flat, "ms")] = columns[1], columns[1]
		}
	}

	for _, e := range listErrors() {
		flat := strings.TrimSuffix(strings.TrimSuffix(spell(e.Message).flat, "exception"), "error")
		for _, s := range []string{flat, flat + "exception", flat + "error", "err" + flat} {
			terms[s] = e.Message
		}
	}

	return terms
})

var (
	errorKeyword = regexp.MustCompile(`^(error|err|errorcode|code|errno)$`)
	exception    = regexp.MustCompile(`[A-Z]\w+(Exception|Error)$`)
	// termShape is how error codes and settings are written.
	termShape = regexp.MustCompile(`^([A-Z]+(_[A-Z]+)+|[a-z]+(\.[a-z]+){2,})$`)
)

// takeTerms takes error codes, exceptions, settings and alert names. The longest is explained.
func (r *reader) takeTerms() {
	for n := maxNameWords; n > 0; n-- {
		for i := range r.words {
			typed, ok := r.phrase(i, n)
			if !ok || (r.keywordBefore(i) != "" && n == 1) {
				continue
			}

			if term := r.findTerm(i, n, typed); term != "" {
				r.take(i, n, termWord)
				r.noteErrorName(term)
				if r.Term == "" {
					r.Term = term
				}
			}
		}
	}
}

func (r *reader) findTerm(i, n int, typed string) string {
	s := spell(typed)
	w := r.words[i]
	if code, ok := parseNumber(typed); ok && errorKeyword.MatchString(r.at(i-1).flat) {
		if k := slices.IndexFunc(listErrors(), func(e *kerr.Error) bool { return int32(e.Code) == code }); k >= 0 {
			return listErrors()[k].Message
		}
	}

	if thrown := exception.FindString(typed); n == 1 && thrown != "" {
		s = spell(thrown)
		typed = thrown
	}

	term := kafkaTerms()[s.flat]
	isCode := term != "" && term == strings.ToUpper(term)
	switch k := slices.IndexFunc(r.Terms, func(t string) bool { return n == 1 && spell(t).flat == s.flat }); {
	case keywordKinds[s.flat] != "" || brokerKeyword.MatchString(s.flat):
		return ""
	case isCode && (n > 1 || len(s.flat) > 12), term != "" && (n > 2 || (n == 1 && len(s.parts) > 1 && !strings.Contains(typed, "-"))), term == "acks":
		return term
	case k >= 0:
		return r.Terms[k]
	case n == 1 && exception.MatchString(typed):
		return typed
	case n > 1 || !termShape.MatchString(typed) || r.match(i, 1, w.text, misspeltPart).grade != unlike:
		return ""
	}

	for _, flat := range slices.Sorted(maps.Keys(kafkaTerms())) {
		if isMisspelt(s.flat, flat) || strings.HasPrefix(flat, s.flat) {
			return kafkaTerms()[flat]
		}
	}

	return ""
}

var (
	asksPlaybook = regexp.MustCompile(`\b(playbooks?|runbooks?)\b`)
	asksMeaning  = regexp.MustCompile(`^(explain|what is|whats|what does|how (do i|do we|to) (fix|handle)|what to do about)( an?| the)? (.+?)( mean)?$`)
)

// takeClass reports whether a playbook is asked for, and finds its class.
func (r *reader) takeClass() bool {
	said := r.said()
	typed := said
	worst := whole

	// In a thread, "what is the session timeout?" asks about that incident's.
	if m := asksMeaning.FindStringSubmatch(said); m != nil && (r.Incident == nil || m[len(m)-3] != " the") {
		typed = m[len(m)-2]
	} else if strings.Contains(said, " ") || !strings.Contains(said, "-") {
		typed = ""
	}

	explicit := asksPlaybook.MatchString(said)
	if explicit {
		words := slices.DeleteFunc(strings.Fields(asksPlaybook.ReplaceAllString(said, "")), func(w string) bool {
			return slices.Contains(leadIns, w) || slices.Contains(articles, w) || slices.Contains(verbsOfState, w) || slices.Contains([]string{"me", "there", "what", "give"}, w)
		})
		typed = strings.Join(words, " ")
		worst = misspeltPart
	}

	if r.takeCauseName(cmp.Or(typed, said)) {
		return true
	}

	var found []diagnose.Class
	for _, e := range diagnose.Catalogue() {
		if s := spell(typed); s.flat != "" {
			g := min(gradeOf(s, spell(string(e.Class))), gradeOf(s, spell(e.Headline)))
			if g < worst {
				found = nil
				worst = g
			}

			if g == worst {
				found = append(found, e.Class)
			}
		}
	}

	if len(found) > 0 && (explicit || (len(r.mentions) == 0 && r.Term == "" && typed != "under-replicated")) {
		r.Verb = Playbook
		r.Class = found[0]
	} else if explicit && len(r.mentions) == 0 && (typed == "" || (r.Term == "" && r.match(0, 1, typed, whole).grade != whole)) {
		r.Verb = Playbook
		r.Typed = typed
	}

	return r.Verb == Playbook
}
