package loki

import (
	"bytes"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/source"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

// Source names Loki in a reading.
const Source = "loki: query_range"

// maxPods bounds the lost members' pods whose logs one diagnosis reads.
const maxPods = 5

// Result is what the lines said, and how reading them went.
type Result struct {
	Reading diagnose.Reading
	Text    diagnose.LogText
}

// Loss says when a group lost a member. Pod and Namespace are empty if its pod isn't known.
type Loss struct {
	At             time.Time
	Pod, Namespace string
}

// page is Loki's answer to one query.
type page struct {
	query   string
	entries []entry
	// isWhole says that the entries are a stretch of their streams without a hole. isCut says that there are more.
	isWhole, isCut bool
	// failure has no status if the query was answered.
	failure diagnose.Reading
}

// fetch holds what the queries of one diagnosis share.
type fetch struct {
	*Client
	from, to time.Time
	values   map[string]string
	losses   func() []Loss
}

// Read asks all queries beside each other, and recognises their lines. awaitLosses returns the lost members, the
// latest first. Only queries that need them wait for them.
func (l *Client) Read(ctx context.Context, q diagnose.Request, awaitLosses func(context.Context) []Loss, now func() time.Time) Result {
	start := now()

	// A slow query must leave time to recognise the lines of the others.
	asking := ctx
	if deadline, hasDeadline := ctx.Deadline(); hasDeadline {
		var cancel context.CancelFunc
		asking, cancel = context.WithTimeout(ctx, time.Until(deadline)*3/4)
		defer cancel()
	}

	f := fetch{
		Client: l, from: q.At.Add(-q.Window - logMargin), to: q.At, values: placeholderValues(q),
		losses: sync.OnceValue(func() []Loss { return awaitLosses(asking) }),
	}

	answers := mapInParallel(l.cfg.Queries, func(template string) []page { return f.ask(asking, template) })
	pages := slices.Concat(answers...)
	if len(pages) == 0 {
		return Result{Reading: failure(diagnose.StatusSkipped, "no log query fits this question: each needs a value that it does not name", "")}
	}

	for i := range pages {
		pages[i].entries = slices.DeleteFunc(pages[i].entries, f.isOfNamesake)
	}

	text, err := recognise(ctx, pages, logs.Options{Now: q.At, Group: q.Target.Group, Fetched: true})

	reading := judgeAnswers(answers, text)
	if err != nil {
		reading = explainError(err)
	}

	reading.Source, reading.AsOf, reading.DurationMS = Source, q.At, now().Sub(start).Milliseconds()
	return Result{Reading: reading, Text: text}
}

// isOfNamesake reports whether a line's pod only has the name of a lost member's pod, in another namespace. A finding
// names its pod without the namespace, so the line would count as the member's own.
func (f fetch) isOfNamesake(line entry) bool {
	if line.namespace == "" {
		return false
	}

	hasName := func(loss Loss) bool { return loss.Pod == line.origin }
	isItsPod := func(loss Loss) bool { return hasName(loss) && loss.Namespace == line.namespace }

	return slices.ContainsFunc(f.losses(), hasName) && !slices.ContainsFunc(f.losses(), isItsPod)
}

// TryQueries runs each query over the span of a usual diagnosis, with a made-up name for each placeholder. Such a name
// finds no lines in any case, so the selector is also compared with the labels that Loki has.
func (l *Client) TryQueries(ctx context.Context, now time.Time, labels []string) []diagnose.Reading {
	values := map[string]string{}
	for _, name := range placeholders {
		values[name] = "kafka-oncall-check"
	}

	return mapInParallel(l.cfg.Queries, func(template string) diagnose.Reading {
		query, _ := bind(template, values)
		if _, err := l.query(ctx, query, now.Add(-2*logMargin), now, newestFirst); err != nil {
			return explainError(err)
		}

		for _, label := range listRequiredLabels(query) {
			if !slices.Contains(labels, label) {
				hint := fmt.Sprintf(`correct the name, or if it is structured metadata, filter after the selector: {…} | %s="…"`, label)
				return failure(diagnose.StatusEmpty, "Loki has no label "+label, hint)
			}
		}

		return diagnose.Reading{Status: diagnose.StatusOK}
	})
}

func mapInParallel[In, Out any](inputs []In, convert func(In) Out) []Out {
	results := make([]Out, len(inputs))

	var running source.Group
	for i, input := range inputs {
		running.Go(func() { results[i] = convert(input) })
	}

	running.Wait()
	return results
}

// ask returns the answers to one configured query. There are none if the question lacks one of its values.
func (f fetch) ask(ctx context.Context, template string) []page {
	if strings.Contains(template, "{{member_") {
		return f.askForMembers(ctx, template)
	}

	query, isBound := bind(template, f.values)
	if !isBound {
		return nil
	}

	newest := f.readSpan(ctx, query, f.from, f.to, newestFirst)
	if !newest.isCut || len(f.losses()) == 0 {
		return []page{newest}
	}

	// In a busy log, the newest lines may all be from after the eviction.
	lostAt := f.losses()[0].At
	if newest.entries[0].at.Before(lostAt.Add(-time.Minute)) {
		return []page{newest}
	}

	newest.isWhole = false
	return []page{newest, f.readAround(ctx, query, lostAt)}
}

// askForMembers runs a query for each pod that lost a member, around the pod's last loss.
func (f fetch) askForMembers(ctx context.Context, template string) []page {
	var queries []string
	lostAt := map[string]time.Time{}

	for _, loss := range f.losses() {
		values := maps.Clone(f.values)
		values[memberPod], values[memberNamespace] = loss.Pod, loss.Namespace

		if query, isBound := bind(template, values); isBound && len(queries) < maxPods && !slices.Contains(queries, query) {
			queries = append(queries, query)
			lostAt[query] = loss.At
		}
	}

	mayHaveLoss := len(f.losses()) > 0 || ctx.Err() != nil
	if mayHaveLoss && !slices.ContainsFunc(f.losses(), func(loss Loss) bool { return loss.Pod != "" }) {
		const hint = "{{member_pod}} needs a Prometheus that scrapes kube-state-metrics"

		return []page{{failure: failure(diagnose.StatusSkipped, "no lost member's pod is known", hint)}}
	}

	return mapInParallel(queries, func(query string) page { return f.readAround(ctx, query, lostAt[query]) })
}

// readAround reads outwards from a moment, so that the limit on lines cuts off only what is far from that moment.
func (f fetch) readAround(ctx context.Context, query string, at time.Time) page {
	before := f.readSpan(ctx, query, f.from, at, newestFirst)
	if before.failure.Status != "" || !at.Before(f.to) {
		return before
	}

	after := f.readSpan(ctx, query, at, f.to, oldestFirst)
	after.entries = slices.Concat(before.entries, after.entries)
	after.isCut = after.isCut || before.isCut

	return after
}

func (f fetch) readSpan(ctx context.Context, query string, from, to time.Time, order direction) page {
	entries, err := f.query(ctx, query, from, to, order)
	if err != nil {
		return page{failure: explainError(err)}
	}

	return page{query: query, entries: entries, isWhole: wholeLogQuery.MatchString(query), isCut: len(entries) >= f.cfg.MaxLines}
}

// recognise reads the lines of each container or host as one log. A line that several queries found counts once.
func recognise(ctx context.Context, pages []page, options logs.Options) (diagnose.LogText, error) {
	byLog := map[string][]entry{}
	isWhole := map[entry]bool{}
	queries := map[entry]string{}

	for _, p := range pages {
		for _, line := range p.entries {
			if _, isKnown := isWhole[line]; !isKnown {
				byLog[line.nameLog()] = append(byLog[line.nameLog()], line)
				queries[line] = p.query
			}

			isWhole[line] = isWhole[line] || p.isWhole
		}
	}

	reader := logs.NewReader(options)
	var wholeLogs []string

	// numbered has the entry of each line that the reader counts. One entry may hold a whole stack trace.
	var numbered []entry

	for _, name := range slices.Sorted(maps.Keys(byLog)) {
		lines := byLog[name]
		slices.SortStableFunc(lines, func(a, b entry) int { return a.at.Compare(b.at) })

		if name != "" && !slices.ContainsFunc(lines, func(line entry) bool { return !isWhole[line] }) {
			wholeLogs = append(wholeLogs, name)
		}

		// The collector's stamp counts where the line has none of its own.
		var log strings.Builder
		for _, line := range lines {
			stamped := line.at.Format(time.RFC3339Nano) + " " + strings.TrimRight(line.text, "\r\n") + "\n"
			log.WriteString(stamped)

			count := bytes.Count(textfile.Decode([]byte(stamped)), []byte("\n"))
			numbered = append(numbered, slices.Repeat([]entry{line}, count)...)
		}

		if err := ctx.Err(); err != nil {
			return diagnose.LogText{}, err // nobody waits any more
		}
		if err := reader.AddFrom(name, strings.NewReader(log.String())); err != nil {
			return diagnose.LogText{}, err
		}
	}

	// A filter's holes would read as silences of the process.
	text := reader.Text()
	text.Outline = slices.DeleteFunc(text.Outline, func(e diagnose.LogFinding) bool { return !slices.Contains(wholeLogs, e.Origin) })

	for i, finding := range text.Findings {
		line := numbered[min(int(finding.Line), len(numbered))-1]
		text.Findings[i].Place = diagnose.LogPlace{Input: line.origin, Query: queries[line], At: line.at}
	}

	for _, findings := range [][]diagnose.LogFinding{text.Findings, text.Outline} {
		for i, finding := range findings {
			lines := byLog[finding.Origin]
			findings[i].OriginIsPod = finding.OriginIsPod || (len(lines) > 0 && lines[0].namespace != "")
			findings[i].Origin, _, _ = strings.Cut(finding.Origin, containerMark) // the rules know a member by its pod
		}
	}

	return text, nil
}

// isEmptyLog reports whether a query found no line although it filters none. Its labels are then probably wrong.
func (p page) isEmptyLog() bool { return p.isWhole && len(p.entries) == 0 }

// judgeAnswers says how reading went. answers has the pages of each configured query.
func judgeAnswers(answers [][]page, text diagnose.LogText) diagnose.Reading {
	emptyLog := slices.IndexFunc(answers, func(pages []page) bool { return slices.ContainsFunc(pages, page.isEmptyLog) })

	pages := slices.Concat(answers...)
	failed := slices.DeleteFunc(slices.Clone(pages), func(p page) bool { return p.failure.Status == "" })

	switch {
	case len(failed) == len(pages) && text.Lines == 0:
		return failed[0].failure
	case len(failed) > 0: // the others' lines still count
		first := failed[0].failure
		return failure(diagnose.StatusPartial, fmt.Sprintf("%d of %d queries failed: %s", len(failed), len(pages), first.Error), first.Hint)
	case emptyLog >= 0:
		status := diagnose.StatusPartial
		if text.Lines == 0 {
			status = diagnose.StatusEmpty
		}

		const hint = "kafka-oncall check compares its selector with Loki's labels"
		return failure(status, fmt.Sprintf("Loki has no lines for loki.queries[%d]", emptyLog), hint)
	case text.Lines == 0:
		return failure(diagnose.StatusEmpty, "", "the queries match no line; check loki.queries")
	case text.Dropped > 0 || slices.ContainsFunc(pages, func(p page) bool { return p.isCut }):
		return failure(diagnose.StatusPartial, "there are more lines than were read", "")
	}

	return diagnose.Reading{Status: diagnose.StatusOK}
}
