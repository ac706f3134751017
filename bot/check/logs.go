package check

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/bot/intent"
	"github.com/kafka-oncall/kafka-oncall/bot/slack"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// The limits on one message's log: the size of its files together, and the size of each once it is unzipped.
const (
	MaxLogBytes    = 20 << 20
	maxLogUnzipped = 100 << 20
)

// shownError is a reason that may be shown to people.
type shownError string

func (e shownError) Error() string { return string(e) }

// Safe marks the text as fit to be shown.
func (e shownError) Safe() string { return string(e) }

// readLogs makes evidence of a message's files, and of what its text says.
func (s *Scheduler) readLogs(ctx context.Context, message slack.Shortcut, pasted diagnose.LogText) (diagnose.Evidence, error) {
	now := s.Now()
	if message.Text != "" { // an earlier release stored the job
		pasted = intent.ReadLog(message.Text, logs.Options{Now: now})
	}

	reader := logs.NewReader(logs.Options{Now: now})
	bytesLeft := int64(MaxLogBytes)
	binaryName := ""
	origins := nameOrigins(message.Files)

	for i, file := range message.Files {
		bytesLeft -= file.Size
		if bytesLeft < 0 {
			return diagnose.Evidence{}, shownError(fmt.Sprintf(
				"That is too much for me: I read %d MB at once. kafka-oncall diagnose --logs reads more, on your own machine.",
				MaxLogBytes>>20))
		}

		isText, err := s.readFile(ctx, reader, file, origins[i])
		if err != nil {
			return diagnose.Evidence{}, err
		}

		if !isText {
			binaryName = file.Name
		}
	}

	text := logs.Join(pasted, reader.Text())
	switch {
	case binaryName != "" && text.Recognised == 0:
		name := richtext.Clean(binaryName, 80)
		return diagnose.Evidence{}, shownError(name + " is no text. I read log lines, as they are or as .gz.")
	case text.Lines == 0 && len(message.Files) > 0:
		return diagnose.Evidence{}, shownError(richtext.Clean(message.Files[0].Name, 80) + " is empty.")
	case text.Lines == 0:
		return diagnose.Evidence{}, shownError("I find no log lines in this message.")
	}

	evidence := logs.Evidence(text, now)
	evidence.Logs.Source = "log text: a message in Slack"

	return evidence, nil
}

// nameOrigins gives each of several files a path of its own, since the logs of two pods often have the same name.
func nameOrigins(files []slack.File) []string {
	if len(files) == 1 {
		return []string{""}
	}

	origins := make([]string, len(files))
	seen := map[string]int{}
	for i, file := range files {
		origins[i] = fmt.Sprintf("%d/%s", seen[file.Name], file.Name)
		seen[file.Name]++
	}

	return origins
}

// readFile adds an attached file to the reader, and reports whether the file begins like text.
func (s *Scheduler) readFile(ctx context.Context, reader *logs.Reader, file slack.File, origin string) (isText bool, err error) {
	if s.Files == nil {
		return false, shownError("I can't read files here. Paste the lines instead.")
	}

	content, err := s.Files.Fetch(ctx, file)
	if errors.Is(err, slack.ErrFile) {
		s.Log.Warn("a file was not read", "error", err)
		return false, shownError("Slack doesn't let me read this file. Invite me to the channel, or paste the lines.")
	}
	if err != nil {
		return false, err
	}
	defer content.Close()

	text, err := logs.Unzipped(io.LimitReader(content, MaxLogBytes), maxLogUnzipped)
	if err != nil {
		return false, shownError("This file is broken: it can't be unzipped.")
	}

	head, _ := text.Peek(512)
	isText = strings.HasPrefix(http.DetectContentType(head), "text/")

	err = reader.AddFrom(origin, text)
	if errors.Is(err, logs.ErrTooLarge) {
		return false, shownError(fmt.Sprintf(
			"This file unpacks to too much: I read up to %d MB. kafka-oncall diagnose --logs reads more, on your own machine.",
			maxLogUnzipped>>20))
	}
	if err != nil {
		return false, fmt.Errorf("reading a file as a log: %w", err)
	}

	return isText, nil
}

// weighLog classifies evidence with an offered log, and says what that does to the diagnosis without it. A log that
// would calm the diagnosis is left out.
func (s *Scheduler) weighLog(
	evidence diagnose.Evidence, without diagnose.Diagnosis, log OfferedLog,
) (diagnose.Evidence, diagnose.Diagnosis, logs.Effect) {
	withLog := logs.AttachGiven(evidence, log.Lines)
	diagnosis := s.Classify(withLog, s.Limits)
	effect := logs.CompareFindings(without.Primary(), diagnosis.Primary())

	if effect == logs.Calms {
		return evidence, without, effect
	}

	diagnosis.Chart = without.Chart
	return withLog, diagnosis, effect
}
