package main

import (
	"context"
	"encoding/json"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// verdictChange is a verdict that this version would not give any more. Its JSON form is
// that of `replay --stored -o json`.
type verdictChange struct {
	Incident string       `json:"incident"`
	At       time.Time    `json:"at"`
	Was      briefVerdict `json:"was"`
	Now      briefVerdict `json:"now"`
}

type briefVerdict struct {
	Class      diagnose.Class      `json:"class"`
	Confidence diagnose.Confidence `json:"confidence"`
	Subject    string              `json:"subject"`
	Headline   string              `json:"headline"`
}

func brief(d diagnose.Diagnosis) briefVerdict {
	f := d.Primary()
	return briefVerdict{f.Class, f.Confidence, f.Subject, f.Headline}
}

// same leaves the words out: they may be better now.
func (v briefVerdict) same(w briefVerdict) bool {
	v.Headline, w.Headline = "", ""
	return v == w
}

// replayStored judges what the bot's own verdicts rested on.
func (a *app) replayStored(ctx context.Context, f incidentFlags, output string, verbose bool) error {
	if output != outputText && output != outputJSON {
		return usage("-o %s: wants text or json", output)
	}

	limits, set, err := a.judging(f.config)
	if err != nil {
		return err
	}

	return a.withStoreBy(ctx, f, store.OpenBeforeUpgrade, func(s *store.Store) error {
		ids, incidents, err := turns(ctx, s)
		if err != nil {
			return err
		}

		changed := 0
		failures := 0
		for _, id := range ids {
			x, fresh, err := rejudge(ctx, s, id, limits)
			if err != nil {
				failures++
				_, _ = fmt.Fprintf(a.stderr, "kafka-oncall: evidence %s: %v\n", richtext.Clean(id, 200), err)
				continue
			}

			if x.Was.same(x.Now) {
				continue
			}

			changed++
			if err := a.printChange(x, output); err != nil {
				return err
			}

			if verbose && output == outputText {
				if err := a.writeCard(fresh, cardOf(fresh, set, false), false); err != nil {
					return err
				}
			}
		}

		if output == outputText {
			p := &render.Printer{Out: a.stdout}
			p.Line("%s of %s replayed: %s.", say.Plural(len(ids), "diagnosis", "diagnoses"), say.Plural(incidents, "incident", "incidents"), changes(changed))
			if p.Err != nil {
				return p.Err
			}
		}

		switch {
		case failures > 0:
			return &exitError{code: exitFailed}
		case changed > 0:
			return &exitError{code: exitFound}
		}

		return nil
	})
}

func changes(n int) string {
	if n == 0 {
		return "none changes"
	}
	return say.Plural(n, "changes", "change")
}

// turns finds the diagnoses that changed the verdict on an incident, or were the first:
// those between them only repeat it.
func turns(ctx context.Context, s *store.Store) (ids []string, incidents int, err error) {
	var before briefVerdict
	incident := ""
	err = s.EachDiagnosis(ctx, time.Time{}, func(e store.Evidence) error {
		var d diagnose.Diagnosis
		if err := json.Unmarshal(e.Diagnosis, &d); err != nil {
			return fmt.Errorf("a diagnosis of %s: %w", e.Incident, err)
		}

		v := brief(d)
		if e.Incident != incident || !v.same(before) {
			ids = append(ids, e.ID)
		}

		if e.Incident != incident {
			incidents++
		}

		incident = e.Incident
		before = v

		return nil
	})

	return ids, incidents, err
}

// rejudge says what became of one verdict.
func rejudge(ctx context.Context, s *store.Store, id string, l diagnose.Limits) (x verdictChange, now diagnose.Diagnosis, err error) {
	kept, ok, err := s.Evidence(ctx, id)
	if err != nil || !ok { // the bot has removed it meanwhile
		return x, now, err
	}

	var was diagnose.Diagnosis
	if err := json.Unmarshal(kept.Diagnosis, &was); err != nil {
		return x, now, err
	}

	e, err := evidencefile.Decode(kept.Body)
	if err != nil {
		return x, now, err
	}

	now = rules.Classify(e, l)
	return verdictChange{Incident: kept.Incident, At: kept.Taken, Was: brief(was), Now: brief(now)}, now, nil
}

func (a *app) printChange(x verdictChange, output string) error {
	if output == outputJSON {
		return json.NewEncoder(a.stdout).Encode(x)
	}

	p := &render.Printer{Out: a.stdout}
	p.Line("%s  %s", x.At.In(a.now().Location()).Format("2006-01-02 15:04"), richtext.Clean(x.Incident, 100))
	for _, v := range []struct {
		when string
		briefVerdict
	}{{"was", x.Was}, {"now", x.Now}} {
		p.Line("  %s  %s (%s, %s, about %s)", v.when, richtext.Clean(v.Headline, 300), v.Class, v.Confidence, richtext.Clean(v.Subject, 300))
	}

	p.Line("")
	return p.Err
}
