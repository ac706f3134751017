package logs

import (
	"bytes"
	"cmp"
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// A row of a CSV export is read as the line that its program wrote, behind the collector's time. So no other column,
// and no order of columns, changes what it means.

const (
	// maxHeaderLine is the last line that may be a table's header. A title may stand above it.
	maxHeaderLine = 5
	// maxRowLines bounds the lines of one row, whose cell may hold a stack trace.
	maxRowLines = 2000
	separators  = ",;\t"
)

// The names of columns, as normalizeColumn writes them, the most fitting first.
var (
	messageColumns = []string{
		"message", "line", "log", "msg", "raw", "textpayload", "jsonpayloadmessage", "logmessage", "logentry", "content",
		"body", "text",
	}
	levelColumns  = []string{"level", "loglevel", "severity", "severitytext", "levelname", "lvl", "status"}
	originColumns = []string{
		"pod", "podname", "containerid", "logstream", "logstreamname", "instance", "instanceid", "hostname", "host", "computer",
		"agenthostname",
	}
	stackColumns = []string{"stacktrace", "exception", "throwable", "excinfo", "stack"}
	// fieldColumns hold what a structured logger keeps out of the message, by the key that the patterns know.
	fieldColumns = []struct {
		key   string
		names []string
	}{
		{"groupId", []string{"groupid", "consumergroup", "group"}},
		{"clientId", []string{"clientid"}},
		{"memberId", []string{"memberid"}},
		{"error", []string{"error", "err", "errormessage"}},
	}

	timeColumn = regexp.MustCompile(`^(?:ts(?:ns|ms)?|(?:date|time).*|.*(?:time|timestamp))$`)
	// columnName is compiled on first use, because each repeat copies the table of all letters.
	columnName = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`^[\pL@_][\pL\d @_.:/()\[\]-]{0,100}$`) })
	// columnPrefix is where log stores keep a field, such as kubernetes.pod_name or resource.labels.pod_name.
	columnPrefix = regexp.MustCompile(`^(?:(?:_source|fields|attributes|resource|labels|kubernetes|k8s|kube)[._])+`)
)

// csvTable is a CSV input whose header was seen.
type csvTable struct {
	separator byte
	// columns are the normalized names; nil while there is no table.
	columns []string
	// row holds the lines of a row whose last cell is still open, the first of which has the number rowStart.
	row      []byte
	rowStart int64
}

// splitCells takes a row apart. isOpen says that it ends inside quotes. Unlike encoding/csv it takes any text.
func splitCells(row string, separator byte) (cells []string, isOpen bool) {
	var cell strings.Builder
	for i := 0; i < len(row); i++ {
		switch c := row[i]; {
		case isOpen && strings.HasPrefix(row[i:], `""`):
			cell.WriteByte('"')
			i++
		case c == '"' && (isOpen || cell.Len() == 0):
			isOpen = !isOpen
		case c == separator && !isOpen:
			cells = append(cells, cell.String())
			cell.Reset()
		default:
			cell.WriteByte(c)
		}
	}

	return append(cells, cell.String()), isOpen
}

func normalizeColumn(name string) string {
	name = columnPrefix.ReplaceAllString(strings.ToLower(strings.TrimSpace(name)), "")
	return strings.Map(func(r rune) rune {
		if strings.ContainsRune("@_.- ", r) {
			return -1
		}
		return r
	}, name)
}

// parseHeader returns the table that a line is the header of, or the zero value.
func parseHeader(line []byte) csvTable {
	const maxHeader = 16 << 10
	if len(line) > maxHeader || hasClock(line) {
		return csvTable{}
	}

	isNoName := func(cell string) bool { return cell != "" && !columnName().MatchString(cell) }
	isMessage := func(column string) bool { return slices.Contains(messageColumns, column) }

	for _, separator := range []byte(separators) {
		cells, _ := splitCells(string(line), separator)
		var columns []string
		for i, cell := range cells {
			cells[i] = strings.TrimSpace(cell)
			columns = append(columns, normalizeColumn(cell))
		}

		if len(columns) > 1 && slices.ContainsFunc(columns, isMessage) && !slices.ContainsFunc(cells, isNoName) {
			return csvTable{separator: separator, columns: columns}
		}
	}

	return csvTable{}
}

// takeTableLine takes in a line if it belongs to a table. position counts the lines of the input.
func (r *Reader) takeTableLine(line []byte, position int64) bool {
	t := &r.csv
	if t.columns == nil {
		if position <= maxHeaderLine {
			*t = parseHeader(line)
		}
		return t.columns != nil
	}

	var isOpen bool
	if len(t.row) == 0 {
		t.rowStart = r.lines
		_, isOpen = splitCells(string(line), t.separator)
	} else {
		isOpen = bytes.Count(line, []byte{'"'})%2 == 0
	}

	t.row = append(t.row, line...)

	if !isOpen || len(t.row) >= r.o.MaxLine || r.lines-t.rowStart >= maxRowLines {
		r.finishRow()
	}

	return true
}

// finishRow reads the row that is held. One that doesn't fit the header is read as plain lines.
func (r *Reader) finishRow() {
	t := &r.csv
	text := t.row
	t.row = t.row[:0]

	if len(text) == 0 {
		return
	}

	cells, _ := splitCells(strings.TrimRight(string(text), "\r\n"), t.separator)
	if len(cells) == len(t.columns) && t.findCell(cells, messageColumns) != "" {
		r.release()
		r.readRow(cells, r.table.matcher.any(text))
		return
	}

	number := t.rowStart
	for line := range bytes.Lines(text) {
		r.line(line, number)
		number++
	}
}

// readRow reads a row as the lines of its message. Its time and origin are looked for only if it may be recognised.
func (r *Reader) readRow(cells []string, mayBeRecognised bool) {
	t := &r.csv
	message := strings.ReplaceAll(t.findCell(cells, messageColumns), "\u00a0", " ")
	line, rest, _ := strings.Cut(message, "\n")

	collected := ""
	if mayBeRecognised {
		collected = r.formatRowTime(cells)
		r.origins.row = r.findRowOrigin(cells, line)
	}

	r.whole([]byte(collected+t.restoreLine(cells, line)), t.rowStart)
	for below := range strings.Lines(rest + "\n" + t.findCell(cells, stackColumns)) {
		if below = strings.TrimRight(below, "\r\n"); below != "" {
			r.whole([]byte(below), t.rowStart)
		}
	}

	r.origins.row = ""
}

// findCell returns the first cell that isn't empty among the columns with these names.
func (t *csvTable) findCell(cells, names []string) string {
	for _, name := range names {
		i := slices.Index(t.columns, name)
		if i < 0 {
			continue
		}

		if cell := strings.TrimSpace(cells[i]); cell != "" && cell != "-" { // Kibana's empty cell
			return cell
		}
	}

	return ""
}

// restoreLine puts back the level and the fields that a collector has moved from a line into columns.
func (t *csvTable) restoreLine(cells []string, line string) string {
	if strings.HasPrefix(line, "{") || isThrown(line) || isFrame(line) {
		return line
	}

	level := normalizeLevel(t.findCell(cells, levelColumns))
	if levelOf(line) == "" && levels.MatchString(level) {
		line = level + " " + line
	}

	for _, field := range fieldColumns {
		if value := t.findCell(cells, field.names); value != "" {
			line += " " + field.key + "=" + strings.Join(strings.Fields(value), " ")
		}
	}

	return line
}

// formatRowTime writes the most complete time of a row as the prefix of a line, or nothing.
func (r *Reader) formatRowTime(cells []string) string {
	var texts []string
	for i, column := range r.csv.columns {
		if timeColumn.MatchString(column) {
			texts = append(texts, strings.TrimSpace(cells[i]))
		}
	}

	texts = append(texts, strings.Join(texts, " ")) // the date may have a column of its own

	var best stamp
	for _, text := range texts {
		found := r.clock.read(text, len(text))
		if best.rank() < found.rank() {
			best = found
		}
	}

	switch {
	case best.IsZero():
		return ""
	case best.isExact():
		return best.Format(time.RFC3339Nano) + " "
	case best.hasDate:
		return best.Format("2006-01-02 15:04:05.000 ")
	}

	return strings.TrimSpace(texts[len(texts)-1]) + " "
}

func (r *Reader) findRowOrigin(cells []string, line string) string {
	var labelled string
	for _, cell := range cells {
		if strings.HasPrefix(cell, "{") {
			labelled = cmp.Or(labelled, r.origins.findNamed(cell))
		}
	}

	column := bounded(cleaned([]byte(r.csv.findCell(cells, originColumns))))
	return cmp.Or(r.origins.findInLine(line), labelled, column)
}

// unwrapCells reads a row without a header in which a cell holds JSON: either the record, or labels beside it.
func (c *clockOf) unwrapCells(row string, depth int) record {
	separator := byte(',')
	if before, _, _ := strings.Cut(row, `"{""`); strings.HasSuffix(before, ";") || strings.Contains(row, `}";`) {
		separator = ';'
	}

	cells, _ := splitCells(row, separator)

	var inner record
	var plain []string
	for _, cell := range cells {
		object := strings.Index(cell, `{"`)
		if object < 0 || !strings.HasSuffix(cell, "}") {
			plain = append(plain, cell)
			continue
		}

		// A cell that has words before its object is a line, whatever the object holds.
		if found := c.unwrap(cell, depth+1); !inner.hasMessage {
			inner = found
			inner.hasMessage = found.hasMessage || object > 0
		}
	}

	rest := strings.Join(plain, ",")
	switch {
	case inner.hasMessage:
		inner.at = c.complete(inner.at, c.read(rest, len(rest)))
		return inner
	case slices.ContainsFunc(plain, isSentence):
		return record{text: rest}
	}

	inner.text = strings.TrimSpace(rest + " " + inner.text)
	return inner
}

// isSentence tells a message from a name or a date.
func isSentence(cell string) bool {
	const maxDateWords = 5
	return len(strings.Fields(cell)) > maxDateWords
}
