package slack

import (
	"context"
	"errors"
	"net/http"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// answerLayout is how much of an answer's form is sent. The steps down are those of [Sender.Send], but each takes a try of its
// own, because a response URL works only once a second.
type answerLayout int

const (
	fullLayout answerLayout = iota
	withoutNatives
	plainText
)

func (l answerLayout) render(m richtext.Message) rendered {
	switch l {
	case plainText:
		return rendered{text: textOnly(m)}
	case withoutNatives:
		return render(inText(m))
	default:
		return render(m)
	}
}

// blockTries is how often a message that fails is tried with all its blocks. A response URL has only five uses.
const blockTries = 2

// simplifyAfter picks the layout for the try after a failure. If that may help, the error that it returns asks for that
// try soon.
func (u *responseURL) simplifyAfter(err error, m richtext.Message, thread string) error {
	cause := err
	retry, canRetry := errors.AsType[*RetryError](err)
	isAmbiguous := canRetry && retry.Ambiguous
	if isAmbiguous {
		cause = retry.Err
		u.failures++
	}

	// Slack has been seen to answer blocks that it won't take with status 500.
	mayBeRefusal := errors.Is(err, ErrRefused) || errors.Is(err, statusError(http.StatusInternalServerError))

	switch {
	case mayBeRefusal && hasNatives(m) && u.layout == fullLayout:
		u.layout = withoutNatives
	case refusedBlocks(err) && thread == "" && u.layout != plainText: // after a thread, the channel is tried first
		u.layout = plainText
	case u.failures >= blockTries:
		u.layout = plainText
		return err
	default:
		return err
	}

	return &RetryError{After: responseEvery, Ambiguous: isAmbiguous, Err: cause}
}

// noteTaken counts an answer that got through only in a simpler layout, and remembers if tables and charts were why.
func (r *Responder) noteTaken(ctx context.Context, url *responseURL, m richtext.Message) {
	switch {
	case url.layout == withoutNatives && hasNatives(m):
		r.natives.refused()
		r.metrics.degraded.Inc()
		r.log.WarnContext(ctx, "slack refused a table or a chart in an answer; answers have text in their place for a day")
	case url.layout == plainText:
		r.metrics.degraded.Inc()
		r.log.WarnContext(ctx, "slack did not take the blocks of an answer; it was sent as text")
	}

	url.layout = fullLayout
	url.failures = 0
}
