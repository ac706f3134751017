package main

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/config"
	"github.com/kafka-oncall/kafka-oncall/cmd/kafka-oncall/render"
	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/diagnose/rules"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// offline says that no live source was named.
func (f diagnoseFlags) offline() bool {
	namesKafka := f.config != "" || f.cluster != "" || f.given()
	namesPrometheus := f.prometheus != "" || f.selector != ""
	namesConnect := f.connect != ""

	return !namesKafka && !namesPrometheus && !namesConnect
}

// diagnoseLogs judges log text alone.
func (a *app) diagnoseLogs(f diagnoseFlags, r diagnose.Request) error {
	if f.topic != "" {
		return usage("--topic %s: a log can't be diagnosed by topic; ask about a --group or a --broker, or add --config or --bootstrap", f.topic)
	}
	if f.errorName != "" {
		return usage("--error looks for the error in a cluster: add --config or --bootstrap-server, or leave it out")
	}

	o := logs.Options{Now: a.now(), To: r.At, Group: f.group}
	if r.Window > 0 {
		o.From = cmp.Or(r.At, a.now()).Add(-r.Window)
	}

	text, left, err := a.readLogs(f.logs, o)
	if err != nil {
		return err
	}

	set, err := config.LoadPlaybooks("")
	if err != nil {
		return asUsage(err)
	}

	write, err := a.writer(f.output, f.verbose, set)
	if err != nil {
		return err
	}

	if text.Lines == 0 {
		return failed("the log is empty: nothing to diagnose")
	}
	if err := answerable(r.Target, text, left, o); err != nil {
		return err
	}

	e := logs.Evidence(text, a.now())
	e.Target, e.Logs.Source = r.Target, logSource(f.logs)
	if f.record != "" {
		if err := saveEvidence(f.record, e); err != nil {
			return failed("%w", err)
		}
	}

	d := rules.Classify(e, diagnose.DefaultLimits())
	if err := write(d); err != nil {
		return failed("%w", err)
	}

	if code := exitCode(d); code != exitQuiet {
		return &exitError{code: code}
	}

	return nil
}

// answerable refuses a question that the log says nothing about: an answer about
// something else would read as if it were the one asked for.
func answerable(q diagnose.Target, text diagnose.LogText, left logs.Left, o logs.Options) error {
	if text.Recognised == 0 && left.Lines+left.Unstamped > 0 {
		return usage("%s", allOutside(left, o))
	}

	groups := map[string]bool{}
	nodes := map[string]bool{}
	for _, f := range text.Findings {
		if f.Group != "" {
			groups[f.Group] = true
		}
		if f.Node != nil {
			nodes[strconv.Itoa(int(*f.Node))] = true
		}
	}

	switch {
	case q.Group != "" && text.Groups > int64(len(groups)) && !groups[q.Group]:
		return usage("--group %s: the log says nothing about it; it names %d groups", richtext.Clean(q.Group, 249), text.Groups)
	case q.Group != "" && len(groups) > 0 && !groups[q.Group]:
		return usage("--group %s: the log says nothing about it; it names %s", richtext.Clean(q.Group, 249), some(groups))
	case q.Broker != nil && len(nodes) == 0:
		return usage("--broker %d: no line of the log names a broker; leave the flag out", *q.Broker)
	case q.Broker != nil && !nodes[strconv.Itoa(int(*q.Broker))]:
		return usage("--broker %d: the log says nothing about it; it names broker %s", *q.Broker, some(nodes))
	default:
		return nil
	}
}

// allOutside says why no recognised line lies within the span that was asked for.
func allOutside(left logs.Left, o logs.Options) string {
	const form = "2006-01-02 15:04:05"
	if left.Lines == 0 {
		return "--since and --at: the lines of this log carry no times; leave the flags out"
	}

	span := "after " + o.From.UTC().Format(form)
	if !o.To.IsZero() {
		span = "before " + o.To.UTC().Format(form)
		if !o.From.IsZero() {
			span = "from " + o.From.UTC().Format(form) + " to " + o.To.UTC().Format(form)
		}
	}

	return fmt.Sprintf("no line that says something lies %s; those of this log go from %s to %s (UTC)", span, left.First.Format(form), left.Last.Format(form))
}

// some lists a few of the names.
func some(names map[string]bool) string {
	all := slices.Sorted(maps.Keys(names))
	const most = 5
	for i := range all {
		all[i] = richtext.Clean(all[i], 80)
	}

	if len(all) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(all[:most], ", "), len(all)-most)
	}

	return strings.Join(all, ", ")
}

// readLogs recognises the lines of all files together, and says what the bounds of
// time left out.
func (a *app) readLogs(files []string, o logs.Options) (diagnose.LogText, logs.Left, error) {
	r := logs.NewReader(o)
	stdin := 0
	binary := ""

	for _, name := range files {
		if name == "-" {
			if stdin++; stdin > 1 {
				return diagnose.LogText{}, logs.Left{}, usage("--logs -: standard input can be read once only")
			}
		}

		origin := ""
		if len(files) > 1 {
			origin = name
		}

		isText, err := a.readLog(r, name, origin)
		if err != nil {
			return diagnose.LogText{}, logs.Left{}, failed("--logs %s: %s", richtext.Clean(name, 200), say.FileError(err))
		}

		if !isText {
			binary = name
		}
	}

	text := r.Text()
	left := r.Left()
	if binary != "" && text.Recognised+left.Lines+left.Unstamped == 0 {
		return text, left, usage("--logs %s: this is no text; name a file of log lines, plain or as .gz", richtext.Clean(binary, 200))
	}

	return text, left, nil
}

// readLog also says whether the file begins like text. That alone refuses nothing: a
// log that was cut while it was written begins with zero bytes.
func (a *app) readLog(r *logs.Reader, name, origin string) (isText bool, err error) {
	in := a.stdin
	size := int64(0)
	if name != "-" {
		f, err := os.Open(name)
		if err != nil {
			return false, err
		}
		defer f.Close()

		if info, err := f.Stat(); err == nil && info.IsDir() {
			return false, fmt.Errorf("is a folder; name a file")
		} else if err == nil {
			size = info.Size()
		}

		in = f
	}

	if render.IsTerminal(a.stderr) {
		progress := &logProgress{in: in, out: a.stderr, name: logSource([]string{name}), size: size}
		defer progress.clear()
		in = progress
	}

	b, err := logs.Unzipped(in, maxUnzippedLog)
	if err != nil {
		return false, err
	}

	head, _ := b.Peek(512)
	isText = strings.HasPrefix(http.DetectContentType(head), "text/")
	if err = r.AddFrom(origin, b); errors.Is(err, logs.ErrTooLarge) {
		err = fmt.Errorf("%w; to read it anyway, pipe zcat into --logs -", err)
	}

	return isText, err
}

// logProgress shows how much of a long input was read, on a line that it overwrites.
type logProgress struct {
	in                io.Reader
	out               io.Writer
	name              string
	size, read, shown int64
}

func (p *logProgress) Read(b []byte) (int, error) {
	const every = 4e6
	n, err := p.in.Read(b)
	if p.read += int64(n); p.read-p.shown >= every {
		total := ""
		if p.shown = p.read; p.size > 0 {
			total = fmt.Sprintf(" of %d", p.size/1e6)
		}
		_, _ = fmt.Fprintf(p.out, "\rreading %s, %d%s MB", p.name, p.read/1e6, total)
	}

	return n, err
}

func (p *logProgress) clear() {
	if p.shown > 0 {
		_, _ = io.WriteString(p.out, "\r\x1b[K")
	}
}

// maxUnzippedLog bounds what a compressed log may unfold to.
const maxUnzippedLog = 4 << 30

// logSource says in evidence where the text came from, without paths.
func logSource(files []string) string {
	var names []string
	for _, f := range files[:min(len(files), 5)] {
		if f == "-" {
			names = append(names, "standard input")
			continue
		}
		names = append(names, richtext.Clean(f[strings.LastIndexByte(f, '/')+1:], 80))
	}

	if more := len(files) - len(names); more > 0 {
		names = append(names, fmt.Sprintf("%d more", more))
	}

	return "log text: " + strings.Join(names, ", ")
}
