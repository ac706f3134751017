// Package postmortem writes the draft of an incident's postmortem, for the export and for Slack.
package postmortem

import (
	"bytes"
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/card"
	"github.com/kafka-oncall/kafka-oncall/bot/history"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
	"github.com/kafka-oncall/kafka-oncall/playbooks/wording"
)

// Draft begins one in Markdown: what the bot knows, and headings for what only
// people know. What isn't known is said, never guessed.
func Draft(r history.Record, set *playbooks.Set, zone *time.Location) []byte {
	var b bytes.Buffer
	d := draft{out: &b, r: r, zone: zone}
	d.happened()
	d.timeline()
	d.steps(set)
	d.evidence(ListEvidence(r))

	for _, heading := range []string{"What went well", "What went badly", "Follow-ups"} {
		d.line("\n## %s\n", heading)
	}

	return append(bytes.TrimRight(b.Bytes(), "\n"), '\n')
}

type draft struct {
	out  *bytes.Buffer
	r    history.Record
	zone *time.Location
}

func (d draft) line(format string, args ...any) { fmt.Fprintf(d.out, format+"\n", args...) }

// md escapes a text from outside, and writes its times by one clock.
func (d draft) md(s string) string {
	r := richtext.Parted(richtext.Clean(s, 2000))
	for i := range r {
		if !r[i].Time.IsZero() {
			r[i].Text = r[i].In(d.zone)
		}
	}
	return richtext.Markdown(r)
}

func (d draft) clock(t time.Time) string { return t.In(d.zone).Format("2006-01-02 15:04 MST") }

func (d draft) happened() {
	r := d.r
	ended := d.describeMissingEnd()
	if !r.Ended.IsZero() {
		ended = d.clock(r.Ended)
	}

	lasted := say.Ago(r.Lasted())
	if r.Times > 1 {
		lasted += fmt.Sprintf(" in all; it fired %d times", r.Times)
	}

	about := r.Subject
	if r.OtherGroups != "" {
		about += "; on the same card: " + r.OtherGroups
	}

	d.line("# %s\n\n| | |\n|---|---|", d.md(r.Headline))
	for _, row := range [][2]string{
		{"Cluster", d.md(r.Cluster)}, {"About", d.md(about)}, {"Alert", d.md(r.Alert)},
		{"Began", d.clock(r.Began)}, {"Ended", ended}, {"Lasted", lasted},
	} {
		d.line("| %s | %s |", row[0], row[1])
	}

	d.line("\n## What happened\n")
	if x := r.Incident.Diagnosis(); x != nil && x.Primary().Summary != "" {
		whose := ""
		if len(r.Incident.ListStopped()) > 1 {
			whose = ", in " + x.Primary().Subject
		}
		d.line("As of %s%s: %s. %s\n", d.clock(x.At), d.md(whose), d.md(x.Primary().Headline), d.md(x.Primary().Summary))
	}

	if len(r.Occurrences) > 1 {
		d.occurrences()
	} else {
		d.line("Cause: %s.", nameCause(r.Class, r.Confidence))
	}

	d.listCauses()
	d.listGroups()
	for _, c := range r.Incident.Corrections {
		d.line("\n%s: %s", d.md(c.By), d.md(history.Correction(c)))
	}

	for _, n := range r.Incident.Notes {
		if n.Asked { // earlier releases kept the questions that they didn't understand
			continue
		}
		d.line("\n%s, at %s: “%s”", d.md(n.By), d.clock(n.At), d.md(n.Text))
	}

	if l, found := r.Incident.FindDecidingLog(); found {
		d.line("\nThe cause rests on a log that %s gave at %s.", d.md(l.By), d.clock(l.At))
	}

	cost := r.Cost()
	d.line("\n## What it cost\n")
	d.line("- Records late: %s\n- Records read twice: %s\n- Records lost: %s", d.md(cost.Late), d.md(cost.Twice), d.md(cost.Lost))
}

// listCauses tells how the cause changed: the rest of the draft follows the last.
func (d draft) listCauses() {
	causes := d.r.ListCauses()
	if len(causes) < 2 || len(d.r.Incident.ListStopped()) > 1 {
		return
	}

	d.line("\nIt had more than one cause:\n")
	for _, v := range causes {
		headline := cmp.Or(v.Headline, "It shared a card with other groups then")
		d.line("- %s, %s: %s", d.clock(v.At), nameCause(v.Class, v.Confidence), d.md(say.Sentence(headline)))
	}
}

// occurrences tells each by itself: a relapse may be of other groups, and have another cause.
func (d draft) occurrences() {
	d.line("| occurrence | began | ended | groups | diagnosis | cause |\n|---|---|---|---|---|---|")
	for i, o := range d.r.Occurrences {
		ended := d.clock(o.Ended)
		if o.Ended.IsZero() {
			ended = history.NotKnown // earlier releases stored no end while an alert fired on
			if i == len(d.r.Occurrences)-1 {
				ended = d.describeMissingEnd()
			}
		}

		d.line("| %d | %s | %s | %s | %s | %s |", i+1, d.clock(o.Began), ended, d.md(say.List(o.Groups)), d.md(o.Cause.Headline), nameCause(o.Cause.Class, o.Cause.Confidence))
	}
}

// listGroups tells each group of a shared card: the rest of the draft follows the one that led.
func (d draft) listGroups() {
	groups := d.r.Incident.ListStopped()
	if len(groups) < 2 {
		return
	}

	if len(d.r.Occurrences) > 1 {
		d.line("\nThe groups of the last occurrence:")
	}

	d.line("\n| group | stopped | seen reading again | first diagnosis | evicted by |\n|---|---|---|---|---|")
	for _, c := range groups {
		resumed := "not seen"
		if !c.Episode.Stop.Resumed.IsZero() {
			resumed = d.clock(c.Episode.Stop.Resumed)
		}

		d.line("| %s | %s | %s | %s | %s |", d.md(c.Subject.Name), d.clock(c.Episode.Stopped), resumed,
			nameCause(c.ListNamed()[0].Class, ""), timers[c.Episode.Losses.Trigger])
	}
}

var timers = map[diagnose.Class]string{
	diagnose.PollInterval:   "`max.poll.interval.ms`",
	diagnose.SessionTimeout: "`session.timeout.ms`",
	diagnose.JoinSyncRace:   "a stall before SyncGroup",
}

func (d draft) describeMissingEnd() string {
	if d.r.State == history.EndUnknown {
		return history.NotKnown
	}
	return "not yet: " + d.md(d.r.StateWords())
}

func nameCause(class diagnose.Class, confidence diagnose.Confidence) string {
	if class == "" || !class.Decides() {
		return history.NotKnown
	}

	name := say.Cause(class)
	if confidence == "" {
		return name
	}

	return name + " (" + string(confidence) + ")"
}

func (d draft) timeline() {
	d.line("\n## Timeline\n\n| %s | who | what |\n|---|---|---|", d.r.Began.In(d.zone).Format("MST"))
	for _, l := range append(d.listChanges(), d.r.Lines()...) {
		d.line("| %s | %s | %s |", l.At.In(d.zone).Format("2006-01-02 15:04:05"), d.md(l.Who), d.md(l.Words))
	}
}

// ListChanges lists what changed just before an incident began, oldest first. Later diagnoses may know more than the first.
func ListChanges(r history.Record) (all []diagnose.Change) {
	for _, l := range r.ListOwnChecks() {
		began := timeline.EarliestKnown(r.Began, changelog.RecallOnset(&r.Checks[0].Diagnosis, l.Diagnosis))
		all = append(all, wording.JustBefore(l.Diagnosis, began)...)
	}
	slices.SortStableFunc(all, diagnose.Change.Compare)
	return slices.CompactFunc(all, func(a, b diagnose.Change) bool { return a.Compare(b) == 0 })
}

func (d draft) listChanges() (lines []history.Line) {
	for _, c := range ListChanges(d.r) {
		lines = append(lines, history.Line{At: timeline.EarliestKnown(c.To, d.r.Began), Words: "Just before: " + wording.TellChange(c).String() + "."})
	}
	return lines
}

func (d draft) steps(set *playbooks.Set) {
	d.line("\n## Steps\n")
	for i, x := range d.r.Steps() {
		d.line("%d. **%s** %s, %s. %s", i+1, d.md(say.Sentence(x.Title)), d.md(x.By), d.clock(x.At), d.md(history.Outcome(x)))
		if x.Before != "" && x.Wait > 0 {
			d.line("   - Before: %s", d.md(x.Before))
		}

		if after := history.After(x); after != "" {
			d.line("   - After: %s", d.md(after))
		}
	}

	if len(d.r.Steps()) == 0 {
		d.line("Nobody marked a step as done.")
	}

	st := d.r.Incident
	next := card.View(st, set, st.Check.Last).Step // a card that is green no longer shows it
	if next != nil && next.Safety != richtext.Look && st.Lead().Episode.Plan == nil {
		d.line("\nNot done yet: %s", d.md(say.Sentence(next.Title)))
	}
}

func (d draft) evidence(files []Evidence) {
	d.line("\n## What couldn't be seen\n")
	unseen := d.r.Unseen()
	for _, s := range unseen {
		d.line("- %s", d.md(s))
	}

	if len(unseen) == 0 {
		d.line("Nothing that the diagnosis needed.")
	}

	d.line("\n## Evidence\n")
	if len(files) == 0 {
		d.line("None was kept.")
		return
	}

	for _, f := range files {
		d.line("- `%s`: %s, %s", f.Name, d.clock(f.Check.At), d.md(f.Check.Diagnosis.Primary().Headline))
	}

	d.line("\n`kafka-oncall replay %s` reproduces the diagnosis. Names in these files are made up, so that they can be shared.", files[len(files)-1].Name)
}
