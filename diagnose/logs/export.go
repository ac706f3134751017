package logs

import (
	"bytes"
	"cmp"
	"regexp"
	"strings"
)

// maxNesting bounds the depth of JSON. Exports of log stores have fewer than ten levels.
const maxNesting = 100

// isTooDeep says that a line holds JSON with more than maxNesting levels.
func isTooDeep(line []byte) bool {
	if len(line) <= maxNesting || bytes.Count(line, []byte{'{'})+bytes.Count(line, []byte{'['}) <= maxNesting {
		return false
	}

	depth := 0
	inString := false
	escaped := false

	for _, c := range line[max(0, bytes.Index(line, []byte(`{"`))):] {
		switch {
		case inString:
			inString = escaped || c != '"'
			escaped = !escaped && c == '\\'
		case c == '"':
			inString = true
		case c == '{' || c == '[':
			if depth++; depth > maxNesting {
				return bytes.Contains(line, []byte(`":`))
			}
		case c == '}' || c == ']':
			depth = max(0, depth-1)
		}
	}

	return false
}

// export splits a JSON document into the elements of its arrays, as Elasticsearch, CloudWatch
// and Loki export records. Unlike json.Decoder it holds one element at most, and gives the
// text back where a paste stops being JSON.
type export struct {
	text []byte
	// open holds the positions in text of the brackets that aren't closed yet.
	open              []int
	inString, escaped bool
	// cut says that the present element is too long. skipped counts brackets beyond a limit.
	cut, deep bool
	skipped   int
	// stamp is the time of the present row of CloudWatch Logs Insights, whose cells are elements.
	stamp string
}

var insightsCell = regexp.MustCompile(`^\{"field": ?"@(timestamp|message)",\s*"value":`)

var exportStart = regexp.MustCompile(`^\s*(?:[\[{]\s*$|\[[\s\[]*\{\s*(?:"|$)|\[[\s\[]*"|\{\s*".*":\s*\[\s*(?:[\[{]|$))`)

// startsExport says that a line opens a document with several records, or over several lines.
func startsExport(line []byte) bool {
	line = bytes.TrimSpace(line)
	if len(line) == 0 || (line[0] != '[' && line[0] != '{') || shaped(line, "[0") {
		return false
	}
	hasArray := bytes.Contains(line, []byte(`":[`)) || bytes.Contains(line, []byte(`": [`))
	return (line[0] == '[' || len(line) == 1 || hasArray) && exportStart.Match(line)
}

// splitExport reads a piece of a document. It returns what is to be read as plain text.
func (r *Reader) splitExport(piece []byte) []byte {
	x := &r.export
	for i, c := range piece {
		switch {
		case x.inString && c != '\n':
			x.inString = x.escaped || c != '"'
			x.escaped = !x.escaped && c == '\\'
			x.write(c, r.o.MaxLine)

			if !x.inString && len(x.open) == 1 && x.text[0] == '[' {
				r.emitElement(1)
			}
		case x.inString, strings.IndexByte("\"{}[]:, \t\n0123456789+-.Etruefalsn", c) < 0:
			rest := append(bytes.Clone(x.text), piece[i:]...)
			*x = export{}
			return rest
		case c == '{' || c == '[':
			x.openBracket(c, r.o.MaxLine)
		case c == '}' || c == ']':
			if r.closeBracket(c); len(x.open) == 0 {
				return bytes.TrimLeft(piece[i+1:], ", \t\n")
			}
		case c <= ' ' || c == ',':
			if n := len(x.text); n > 0 && strings.IndexByte("[{, ", x.text[n-1]) < 0 {
				x.write(max(c, ' '), r.o.MaxLine)
			} else if c == ',' && n > 0 && x.text[n-1] == ' ' {
				x.text[n-1] = c
			}
		default:
			x.inString = c == '"'
			x.write(c, r.o.MaxLine)
		}
	}

	return nil
}

func (x *export) write(c byte, limit int) {
	if x.cut = x.cut || len(x.text) >= limit; !x.cut {
		x.text = append(x.text, c)
	}
}

func (x *export) openBracket(c byte, limit int) {
	x.write(c, limit)
	if x.deep = x.deep || len(x.open) == maxNesting; x.cut || len(x.open) == maxNesting {
		x.skipped++
		return
	}
	x.open = append(x.open, len(x.text)-1)
}

func (r *Reader) closeBracket(c byte) {
	x := &r.export
	x.text = bytes.TrimRight(x.text, ", ")
	x.write(c, r.o.MaxLine)

	if x.skipped > 0 {
		x.skipped--
		return
	}

	n := len(x.open) - 1
	from := x.open[n]
	x.open = x.open[:n]

	if n == 0 || x.text[x.open[n-1]] == '[' {
		r.emitElement(from)
	}
}

// emitElement reads the end of the held text as a record, and drops it.
func (r *Reader) emitElement(from int) {
	x := &r.export
	if x.cut {
		r.gaps.LongLines++
	}

	if x.deep {
		r.gaps.DeepJSON = true
	}

	element := x.text[from:]
	if len(element) > 0 && element[0] == '"' {
		element = []byte(`{"message":` + string(element) + "}")
	} else if stamp, line, ok := bytes.Cut(element, []byte(",")); ok && shaped(stamp, `["0000000000`) { // Loki
		element = []byte(`{"ts":` + string(stamp[1:]) + `,"message":` + strings.TrimSuffix(string(line), "]") + "}")
	} else if m := insightsCell.FindSubmatch(element); m != nil {
		value := strings.TrimSuffix(string(element[len(m[0]):]), "}")
		if string(m[1]) == "timestamp" {
			x.stamp = value
		}
		element = []byte(`{"ts":` + cmp.Or(x.stamp, `""`) + `,"message":` + value + "}")
	}

	r.origins.row = r.origins.findStreamOrigin(x.text[:from])
	r.whole(element, r.lines)
	r.origins.row = ""

	x.text = x.text[:from]
	x.cut = false
	x.deep = false
}
