package strictyaml

import (
	"regexp"
	"strings"

	"github.com/goccy/go-yaml/ast"
)

// nameAsComment is a value or an item of a list that is written as #name.
var nameAsComment = regexp.MustCompile(`^[^#]*[:-][ \t]+(#[\pL\d][\pL\d._-]*)`)

// ListSlips returns the mistakes with which the document still decodes.
func (d *Document) ListSlips() []Problem {
	if d == nil {
		return nil
	}
	return d.slips
}

// checkChannelName notes a Slack channel that was given by its name, which YAML takes for a comment. Other keys
// aren't checked, because people write "retention: #30d" to get the default.
func (c *checker) checkChannelName(value *ast.NullNode, path string) {
	key := path[strings.LastIndexByte(path, '.')+1:]
	problem := c.doc.at(value, path, "")
	if !strings.Contains(key, "channel") || problem.Line < 1 || problem.Line > len(c.lines) {
		return
	}

	match := nameAsComment.FindStringSubmatch(c.lines[problem.Line-1])
	if match == nil {
		return
	}

	problem.Column = len(match[0]) - len(match[1]) + 1
	problem.Message = "# begins a comment, so " + match[1] + " is no value: write the channel's id, such as C0123ABCD. " +
		"Slack shows it at the bottom of the channel's details"
	c.doc.slips = append(c.doc.slips, problem)
}
