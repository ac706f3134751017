package slack

import (
	"context"
	"time"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/internal/calls"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// FieldErrors say what is wrong in a form, by the names of its fields.
type FieldErrors map[string]string

// FormChecker is what a [Handler] may also be. A form in which it finds errors stays open with them, and is not submitted.
type FormChecker interface {
	CheckForm(ctx context.Context, s Submission) FieldErrors
}

// formCheckWait leaves most of Slack's three seconds to the deliveries that wait behind a form.
const formCheckWait = time.Second

// maxFieldError bounds the text beside a field.
const maxFieldError = 500

// findFormErrors returns the acknowledgement that keeps a form open, nil for any other delivery.
func (s *intake) findFormErrors(ctx context.Context, e envelope) *slackapi.ViewSubmissionResponse {
	checker, checks := s.handler.(FormChecker)
	if !checks || e.Type != typeInteractive {
		return nil
	}

	p, err := decodeInteraction(e.Payload)
	if err != nil || p.Type != slackapi.InteractionTypeViewSubmission {
		return nil
	}

	form, ok := decodeSubmission(p)
	if !ok {
		return nil
	}

	ctx, cancel := context.WithTimeout(ctx, formCheckWait)
	defer cancel()

	var found FieldErrors
	calls.Safely(s.log, "checking a form", func() { found = checker.CheckForm(ctx, form) })
	if len(found) == 0 {
		return nil
	}

	shown := map[string]string{}
	for field, text := range found {
		shown[field] = richtext.Clean(text, maxFieldError)
	}

	return slackapi.NewErrorsViewSubmissionResponse(shown)
}
