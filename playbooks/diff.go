package playbooks

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// diff is the change that a step makes to a configuration or to code.
type diff []diffLine

type diffLine struct {
	sign richtext.DiffSign
	// comment begins with its mark, and is no part of what is copied.
	code, comment template
	// isSetting tells name=value, which is said in the client's words, from code, which stays as it is written.
	isSetting bool
}

// noDiff is the diff of a variant that doesn't inherit its step's.
const noDiff = "none"

func parseDiff(source string) (diff, error) {
	source = strings.TrimRight(source, " \n")
	if source == "" || source == noDiff {
		return nil, nil
	}

	var parsed diff
	for i, text := range strings.Split(source, "\n") {
		line, err := parseDiffLine(text)
		if err != nil {
			return nil, fmt.Errorf("line %d of the diff: %w", i+1, err)
		}

		parsed = append(parsed, line)
	}

	return parsed, nil
}

func parseDiffLine(text string) (diffLine, error) {
	sign, hasSign := richtext.FindDiffSign(text)
	if !hasSign {
		return diffLine{}, errors.New(`begin it with "+ ", with "- ", or with two spaces if it doesn't change`)
	}

	code, comment, hasComment := strings.Cut(text[len(sign):], richtext.CommentMark)
	code = strings.TrimRight(code, " ")
	line := diffLine{sign: sign, isSetting: richtext.Assignment.MatchString(code)}

	var err error
	line.code, err = parseCode(code)
	if err == nil && hasComment {
		line.comment, err = parseCode(richtext.CommentMark + comment)
	}

	return line, err
}

// parseCode reads {fact} and {{. Backticks and asterisks belong to the code.
func parseCode(source string) (template, error) {
	var parsed template

	for source != "" {
		next, length := segment{text: source}, len(source)

		switch brace := strings.IndexByte(source, '{'); {
		case strings.HasPrefix(source, "{{"):
			next, length = segment{text: "{"}, len("{{")
		case brace > 0:
			next, length = segment{text: source[:brace]}, brace
		case brace == 0 && !beginsPlaceholder(source):
			next, length = segment{text: "{"}, len("{")
		case brace == 0:
			var err error
			next, length, err = placeholder(source)
			if err != nil {
				return nil, err
			}
		}

		next.style = richtext.Code
		parsed = append(parsed, next)
		source = source[length:]
	}

	return parsed, nil
}

// said returns the diff with its settings in one wording.
func (d diff) said(w libraryWording) diff {
	worded := slices.Clone(d)

	for i, line := range worded {
		if !line.isSetting {
			continue
		}

		worded[i].code = w.in(line.code)

		// The libraries that don't write name=value are those of Go and JavaScript.
		if w.before != "" && len(line.comment) > 0 {
			worded[i].comment = slices.Clone(line.comment)
			worded[i].comment[0].text = strings.Replace(line.comment[0].text, richtext.CommentMark, "  // ", 1)
		}
	}

	return worded
}

// joinAddedSettings returns the settings that the diff adds, one to a line.
func (d diff) joinAddedSettings() template {
	var settings template

	for _, line := range d {
		if line.sign != richtext.LineAdded || !line.isSetting {
			continue
		}

		if len(settings) > 0 {
			settings = append(settings, segment{text: "\n"})
		}

		settings = append(settings, line.code...)
	}

	return settings
}

// joinLines returns all lines as one text, for finding the facts that they name.
func (d diff) joinLines() template {
	var all template
	for _, line := range d {
		all = slices.Concat(all, line.code, line.comment)
	}

	return all
}

// fill puts the values in. It leaves out a removed line or a comment whose fact is missing: a change can be made
// without knowing what it replaces.
func (d diff) fill(facts values) (string, error) {
	var lines []string

	for _, line := range d {
		code, err := line.code.fill(facts)
		if err != nil && line.sign == richtext.LineRemoved {
			continue
		}
		if err != nil {
			return "", err
		}

		comment, _ := line.comment.fill(facts)
		lines = append(lines, string(line.sign)+code.String()+comment.String())
	}

	return strings.Join(lines, "\n"), nil
}

// fillDiff sets a step's diff. It also adds the new settings to the plain titles, which stand alone in replies, in
// the history and in JSON.
func (st step) fillDiff(filled *richtext.Step, facts values) (err error) {
	filled.View.Diff, err = st.diff.fill(facts)
	if err != nil {
		return err
	}

	settings, err := st.diff.joinAddedSettings().fill(facts)
	if err != nil || richtext.ContainsEveryLine(filled.View.Title, settings.String()) {
		return err
	}

	suffix := ": " + strings.ReplaceAll(settings.String(), "\n", " and ")
	filled.Title += suffix
	filled.View.Title += suffix

	return nil
}
