package logs

import (
	"cmp"
	"regexp"
	"slices"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// This file has the table of errors that mean something by themselves in a log: how
// each is recognised, what it means, and what to check first.

// Cause is a row of the table.
type Cause struct {
	// ID is stored in evidence files, so it never changes. A row without one describes its whole Kind.
	ID   string
	Kind diagnose.LogKind
	// Class is empty where the rules weigh the Kind together with other lines.
	Class diagnose.Class
	// Suggests is the class that such a row's Codes point to without other lines.
	Suggests diagnose.Class
	Urgency  diagnose.Urgency
	// Transient errors also come with every restart or rebalance, and clients retry them.
	Transient bool
	// Weak errors accompany many causes, and are the answer only where nothing else is.
	Weak bool
	// Stalls marks errors that keep a client from working for as long as they go on.
	Stalls bool
	// AtStart marks lines that a healthy start writes too.
	AtStart bool
	// Ends marks lines that say that something stopped, and leave the reason to the stack trace.
	Ends bool
	// Symptom marks lines that show an effect. They are named by the deepest exception below them, since only it can say why.
	Symptom bool
	// Guess marks rows whose Class is only the usual cause of their lines. Their findings stay open.
	Guess bool
	// Root, if set, must match the deepest exception below a line. Otherwise the line is only of its Kind.
	Root *regexp.Regexp
	// Aftermath says in what state an Ends row leaves its client. It is added to the error that caused the end.
	Aftermath string
	// Headline may hold {topic} or {broker}. Without one, the headline is the exception's class or the known words.
	Headline string
	Means    string
	// Check completes "Check …". It is the first step, unless Playbook says that the class has one for this row.
	Check        string
	Playbook     bool
	Alternatives []diagnose.Alternative
	// Settings names those that Check speaks of, by the program that wrote the line.
	Settings map[string]string
	// Codes are protocol errors. Each is recognised by its name, exception and standard message.
	Codes []string
	// Lines are texts in lower case, each optionally followed by " ~ " or " !~ " and a regular
	// expression that the line must or must not match.
	Lines []string
	// About is a regular expression, without case, for the words of errors that no line fits.
	About string
	// Names is like About, for loggers and packages.
	Names string
	// Suspect completes "My guess from its wording: …" in rows with About or Names.
	Suspect string
	// Doing completes "while …" in rows whose About finds an activity, not a cause.
	Doing string
	// Rank is the row's position.
	Rank int
}

// CauseFact is the fact that marks a finding whose first step is its row's Check.
const CauseFact = "logged_error"

// The IDs of the rows for requests that time out while a healthy broker may hold them back.
const (
	JoinTimeout  = "join-timeout"
	SyncTimeout  = "sync-timeout"
	FetchTimeout = "fetch-timeout"
)

// WaitsForGroup reports whether a row is for a request whose answer depends on the group's other members.
func WaitsForGroup(id string) bool { return id == JoinTimeout || id == SyncTimeout }

// CausePause is the longest time between two lines of trouble that goes on: a little more than
// the default max.poll.interval.ms.
const CausePause = 6 * time.Minute

var load = sync.OnceValues(func() ([]*Cause, map[string]*Cause) {
	// A cause stands before its effects, a special case before the general one.
	table := slices.Concat(setupRows, loginRows, clientRows, requestRows, refusalRows, endRows, symptomRows, themeRows, harmlessRows)
	byName := map[string]*Cause{}
	for i, c := range table {
		c.Rank = i
		c.Kind = cmp.Or(c.Kind, diagnose.LogKnownError)
		if c.Class != "" {
			byName[c.Name()] = c
		}
	}

	return table, byName
})

// Name is the row's ID, else its Kind.
func (c *Cause) Name() string { return cmp.Or(c.ID, string(c.Kind)) }

// FitsRoot reports whether the deepest exception of a stack trace agrees with the row.
func (c *Cause) FitsRoot(exception string) bool {
	return c.Root == nil || c.Root.MatchString(exception)
}

// ListCauses lists the rows in their order. Callers must not change them.
func ListCauses() []*Cause {
	all, _ := load()
	return all
}

// FindCauseByCode returns the row that explains a protocol error, or nil.
func FindCauseByCode(code string) *Cause {
	for _, c := range ListCauses() {
		if slices.Contains(c.Codes, code) && c.Means != "" {
			return c
		}
	}
	return nil
}

// FindCause returns the row that explains a finding, or nil.
func FindCause(f diagnose.LogFinding) *Cause {
	_, byName := load()
	return cmp.Or(byName[f.Cause], byName[string(f.Kind)])
}
