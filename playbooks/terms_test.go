package playbooks

import (
	"regexp"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// paraphrases are what nobody searches for, by the term to use instead.
var paraphrases = map[string]string{
	"replica, ISR": `copies|copy (short|less)|good copy`, "lag": `records? (that )?waits?[.,;]|\d records? waits?`, "ACL": `rights`,
	"rejects requests": `refuses? calls|calls? (were )?refused`, "max.poll.interval.ms": `poll limit|one batch took`,
	"evict, fence": `thrown? out|(throw|push)(ing)? each other out`, "coordinator": `the group's broker`, "offline": `is away`,
	"stuck": `(stands?|stood|standing) still`, "fix": `mend(s|ed|ing)?`,
	"the error's code": `\d (session|epoch) errors?|\d refusals?`, "rejected": `(was|were|are) refused`,
}

func TestCardsUseKafkasTerms(t *testing.T) {
	set, lines := defaultSet(t), map[string]string{}
	add := func(where, text string) {
		for line := range strings.Lines(text) {
			line = strings.ReplaceAll(line, "refused a session", "") // the fetch itself is answered
			lines[strings.ToLower(line)] = where
		}
	}
	for _, p := range set.List() {
		add(string(p.Class), p.Meaning+" "+p.Impact)
		for _, s := range p.Steps {
			add(string(p.Class), stripPlaceholders(s.Title+" "+s.Words()+" "+avoidText(s.Avoid)))
			for _, v := range s.Variants() {
				add(string(p.Class), v.Words())
			}
		}
	}
	for name, d := range corpus(t) {
		if f := d.Primary(); f.Headline != "" {
			add(name, f.Headline+". "+f.Summary)
			for _, c := range richtext.First(wording.MaxReasons, f.Citations) {
				if f.Basis != diagnose.BasisLogs { // those quote other people's words
					add(name, c.Value)
				}
			}
		}
	}
	for term, pattern := range paraphrases {
		paraphrase := regexp.MustCompile(`\b(` + pattern + `)(\W|$)`)
		for line, where := range lines {
			if paraphrase.MatchString(line) {
				t.Errorf("%s: say %q in: %s", where, term, line)
			}
		}
	}
}

func TestEveryDontHasItsReason(t *testing.T) {
	set := defaultSet(t)
	for name, d := range corpus(t) {
		if dont := wording.Card(set.Fill(wording.View{Diagnosis: &d}, nil)).Avoid.String(); dont != "" && !strings.Contains(dont, ": ") {
			t.Errorf("%s: %s", name, dont)
		}
	}
}

func TestStepsNameTheLibrarysLogLine(t *testing.T) {
	for lib, want := range map[diagnose.Library]string{diagnose.LibraryJava: "session timed out", diagnose.LibraryLibrdkafka: "SESSTMOUT"} {
		s := requireStep(t, withLibrary(pausesAgainAndAgain(), lib), "read-the-client-log")
		if !strings.Contains(s.Title, want) {
			t.Errorf("%s: %+v", lib, s)
		}
	}
}

func TestFirstStepFitsTheConsumer(t *testing.T) {
	hung := diag(diagnose.PollInterval, diagnose.Likely, "group mail", txt("who", "rdkafka"), txt("host", "10.0.0.7"),
		txt("member", "rdkafka-1a2b3c4d-5e6f-4a7b-8c9d-0e1f2a3b4c5d"), diagnose.FactCount("members", 0), num("away_seconds", diagnose.UnitSeconds, 400),
		txt("batches", "small"), secondsFact("poll_limit_seconds", 300))
	hung.Findings[0].Urgency = diagnose.ActNow
	several := diag(diagnose.PollInterval, diagnose.Likely, "group mail", hung.Findings[0].Facts...)
	several.Findings[0].Urgency, several.Findings[0].Scope.Members = diagnose.ActNow, []diagnose.ScopeMember{
		{Name: "rdkafka", Host: "10.0.0.7"}, {Name: "rdkafka", ID: "rdkafka-99887766-5544", Host: "10.0.0.7"}, {Name: "rdkafka", Host: "10.0.0.8"},
	}
	sink := diag(diagnose.GroupWithoutMembers, diagnose.Confirmed, "group connect-s3")
	sink.Findings[0].Reader = diagnose.Reader{Kind: diagnose.ReaderSink, Name: "s3"}
	for want, d := range map[string]diagnose.Diagnosis{
		"rdkafka-1a2b3c4d on 10.0.0.7, then":                   hung,
		"Repeat for rdkafka-99887766 and rdkafka on 10.0.0.8.": several,
		"Kafka Connect":               sink,
		"the service behind group s3": diag(diagnose.GroupWithoutMembers, diagnose.Confirmed, "group s3"),
	} {
		if s, ok := defaultSet(t).Next(d, nil); !ok || !strings.Contains(s.Title+s.View.Note.String(), want) {
			t.Errorf("%+v, want %q", s, want)
		}
	}
}
