package wording

import "github.com/kafka-oncall/kafka-oncall/playbooks/internal/richtext"

// The parts of a message, under the names that package playbooks has for them too.
//
//nolint:revive // Each is documented in richtext.
type (
	Button   = richtext.Button
	Cell     = richtext.Cell
	Detail   = richtext.Detail
	Message  = richtext.Message
	Rich     = richtext.Rich
	Safety   = richtext.Safety
	Span     = richtext.Span
	Step     = richtext.Step
	StepView = richtext.StepView
	Table    = richtext.Table
)

// The actions, styles and safety levels.
const (
	ActionAcknowledge = richtext.ActionAcknowledge
	ActionDone        = richtext.ActionDone
	ActionJob         = richtext.ActionJob
	ActionLookAgain   = richtext.ActionLookAgain
	ActionMore        = richtext.ActionMore
	ActionNo          = richtext.ActionNo
	ActionRelease     = richtext.ActionRelease
	ActionShare       = richtext.ActionShare
	ActionYes         = richtext.ActionYes
	Bold              = richtext.Bold
	ChangeBroker      = richtext.ChangeBroker
	ChangeClient      = richtext.ChangeClient
	Code              = richtext.Code
	Look              = richtext.Look
	Plain             = richtext.Plain
	Restart           = richtext.Restart
)

// Clean is [richtext.Clean].
func Clean(s string, n int) string { return richtext.Clean(s, n) }

// Count is [richtext.Count].
func Count(n int, noun string) string { return richtext.Count(n, noun) }

// Somebody is [richtext.Somebody].
func Somebody(name, id string) Span { return richtext.Somebody(name, id) }

// T is [richtext.T].
func T(text string) Rich { return richtext.T(text) }
