package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/givenlog"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
)

// Bounds of the log that one message holds: its files together, and what one may unfold to.
const (
	MaxLogBytes    = 20 << 20
	maxLogUnzipped = 100 << 20
)

// shownError is a reason that may be shown to people.
type shownError string

func (e shownError) Error() string { return string(e) }

// Safe marks the text as fit to be shown.
func (e shownError) Safe() string { return string(e) }

// readLogs makes evidence of a message's text and files.
func (s *Scheduler) readLogs(ctx context.Context, c slack.Shortcut) (diagnose.Evidence, error) {
	now := s.Now()
	r := logs.NewReader(logs.Options{Now: now})
	const pasted = "```" // around what people paste

	if err := r.Add(strings.NewReader(strings.ReplaceAll(c.Text, pasted, "\n"))); err != nil {
		return diagnose.Evidence{}, fmt.Errorf("reading a message as a log: %w", err)
	}

	left := int64(MaxLogBytes)
	binary := ""
	origins := nameOrigins(c.Files)

	for i, f := range c.Files {
		if left -= f.Size; left < 0 {
			return diagnose.Evidence{}, shownError(fmt.Sprintf("That is too much for me: I read %d MB at once. kafka-oncall diagnose --logs reads more, on your own machine.", MaxLogBytes>>20))
		}

		isText, err := s.readFile(ctx, r, f, origins[i])
		if err != nil {
			return diagnose.Evidence{}, err
		}

		if !isText {
			binary = f.Name
		}
	}

	text := r.Text()
	switch {
	case binary != "" && text.Recognised == 0:
		return diagnose.Evidence{}, shownError(playbooks.Clean(binary, 80) + " is no text. I read log lines, as they are or as .gz.")
	case text.Lines == 0 && len(c.Files) > 0:
		return diagnose.Evidence{}, shownError(playbooks.Clean(c.Files[0].Name, 80) + " is empty.")
	case text.Lines == 0:
		return diagnose.Evidence{}, shownError("There is no text in this message.")
	}

	e := logs.Evidence(text, now)
	e.Logs.Source = "log text: a message in Slack"

	return e, nil
}

// nameOrigins gives each of several files a path of its own, since the logs of two pods often have the same name.
func nameOrigins(files []slack.File) []string {
	if len(files) == 1 {
		return []string{""}
	}

	origins := make([]string, len(files))
	seen := map[string]int{}
	for i, f := range files {
		origins[i] = fmt.Sprintf("%d/%s", seen[f.Name], f.Name)
		seen[f.Name]++
	}

	return origins
}

// readFile also says whether the file begins like text.
func (s *Scheduler) readFile(ctx context.Context, r *logs.Reader, f slack.File, origin string) (isText bool, err error) {
	if s.Files == nil {
		return false, shownError("I can't read files here. Paste the lines instead.")
	}

	in, err := s.Files.Fetch(ctx, f)
	if errors.Is(err, slack.ErrFile) {
		s.Log.Warn("a file was not read", "error", err)
		return false, shownError("Slack doesn't let me read this file. Invite me to the channel, or paste the lines.")
	}

	if err != nil {
		return false, err
	}
	defer in.Close()

	text, err := logs.Unzipped(io.LimitReader(in, MaxLogBytes), maxLogUnzipped)
	if err != nil {
		return false, shownError("This file is broken: it can't be unzipped.")
	}

	head, _ := text.Peek(512)
	isText = strings.HasPrefix(http.DetectContentType(head), "text/")
	if err := r.AddFrom(origin, text); errors.Is(err, logs.ErrTooLarge) {
		return false, shownError(fmt.Sprintf("This file unpacks to too much: I read up to %d MB. kafka-oncall diagnose --logs reads more, on your own machine.", maxLogUnzipped>>20))
	} else if err != nil {
		return false, fmt.Errorf("reading a file as a log: %w", err)
	}

	return isText, nil
}

// weighLog classifies evidence with an offered log, and says what that does to the diagnosis without it.
func (s *Scheduler) weighLog(e diagnose.Evidence, without diagnose.Diagnosis, log OfferedLog) (diagnose.Evidence, diagnose.Diagnosis, givenlog.Effect) {
	if s.Diagnoser != nil {
		return e, without, givenlog.None
	}

	with := givenlog.Attach(e, log.Lines)
	d := s.Classify(with, s.Limits)
	effect := givenlog.Compare(without.Primary(), d.Primary())

	if effect == givenlog.Calms {
		return e, without, effect
	}

	d.Chart = without.Chart
	return with, d, effect
}
