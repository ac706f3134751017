package intent

import (
	"regexp"
	"slices"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
)

var (
	// logShape is what only programs write: a stamp, a level, a client's prefix, an exception with its message,
	// a stack trace.
	logShape = regexp.MustCompile(`\d\d[-/]\d\d[ T]\d\d:\d\d:\d\d|\d\d:\d\d:\d\d[.,]\d{3}|\b(WARN|ERROR|INFO|FATAL|DEBUG)\b[\]:]? +\S+ \S+ \S|\blevel"?[=:]|%\d\||` +
		`\[(Consumer|Producer|GroupCoordinator|ReplicaFetcher)\b|\w(Exception|Error): (\w+ \w|['"{\[])|` +
		`Traceback \(most recent call last\)|\bat [\w.$]+\(\w+\.\w+:\d+\)|(?m:^panic: )|Exception in thread "|\wError\{|\[(warn|error|info)\]`)
	codeFence   = regexp.MustCompile("\n?```\n?")
	sinceStamp  = regexp.MustCompile(`\b(since|from)[ =]\d{4}-\d\d-\d\d`)
	groupInLine = regexp.MustCompile(`(?i)\b(?:group[._ ]?id|consumer_?group|group)["']?(?:[=:] ?| )["']?([^\s,;:"'\])]+)`)
	// personsWords is how a sentence of a person begins or ends.
	personsWords = regexp.MustCompile(`(?i)^(why|what|which|who|how|is|are|was|did|has|does|can|should|we|i|getting|seeing|any)\b|\?$`)
)

// ReadLog recognises pasted log lines.
func ReadLog(text string, o logs.Options) diagnose.LogText {
	// A code block's fence is no line for the person who counts them.
	lines := strings.TrimLeft(codeFence.ReplaceAllString(text, "\n"), " \n")
	found, _ := logs.Read(strings.NewReader(lines), o) // a string can't fail to be read

	return found
}

// readPasted reports whether the text is log lines, and finds what they are about.
func (r *reader) readPasted(text string) bool {
	log := ReadLog(text, logs.Options{Now: r.Now})
	if !r.isPastedLog(text, log) {
		return false
	}

	r.Pasted = true

	fits := r.findPastedTargets(text, log)
	r.Fits = distinct(r.preferHome(fits))
	if len(r.Fits) > 1 {
		r.Others = r.Fits
		r.Fits = nil
	}

	r.takePastedError(log)
	return true
}

// isPastedLog reports whether a program wrote the text. log is what the reader of logs made of it.
func (r *reader) isPastedLog(text string, log diagnose.LogText) bool {
	const sentence = 6 // words: fewer are a term with a name

	switch {
	case logShape.MatchString(sinceStamp.ReplaceAllString(text, "")):
		return true
	case log.Recognised == 0, len(r.words) < sentence, personsWords.MatchString(text):
		return false
	default:
		return !r.namesTerm() || strings.Contains(text, ":")
	}
}

// findPastedTargets returns what log lines are about: their group, else their topic, else their broker.
// Only whole names count in them.
func (r *reader) findPastedTargets(text string, log diagnose.LogText) []diagnose.Target {
	var groups, topics []string
	var brokers []diagnose.Target

	for _, line := range log.Findings {
		groups = append(groups, line.Group)
		topics = append(topics, line.Topic, partitionName.ReplaceAllString(line.Topic, "$1"))
		if line.Node != nil {
			brokers = append(brokers, r.findBroker(*line.Node)...)
		}
	}

	loggedGroups := slices.DeleteFunc(slices.Clone(groups), func(group string) bool { return group == "" })
	for _, match := range groupInLine.FindAllStringSubmatch(text, maxWords) {
		groups = append(groups, strings.TrimSuffix(match[1], "."))
	}

	if fits := r.findExactly(groups, nil); fits != nil {
		return fits
	}

	// The lines are of a group that no cluster has. With only one cluster, the diagnosis says so.
	if len(loggedGroups) > 0 {
		if clusters := r.listClusters(); len(clusters) == 1 {
			return []diagnose.Target{{Cluster: clusters[0].Cluster, Group: loggedGroups[0]}}
		}
		return nil
	}

	var rareWords []string
	for _, w := range r.words {
		if !isCommon(w.low) {
			rareWords = append(rareWords, w.text, partitionName.ReplaceAllString(w.text, "$1"))
		}
	}

	if fits := r.findExactly(nil, topics); fits != nil {
		return fits
	}
	if fits := r.findExactly(rareWords, nil); fits != nil {
		return fits
	}
	if fits := r.findExactly(nil, rareWords); fits != nil {
		return fits
	}

	return brokers
}

// takePastedError finds the error of pasted lines. The brokers count it, so lines that name nothing ask about the
// whole cluster.
func (r *reader) takePastedError(log diagnose.LogText) {
	group := ""
	if r.Named() {
		group = r.Fits[0].Group
	}

	r.ErrorName = FindLoggedError(log, group)

	if log.Recognised == 0 { // an application's own wording
		r.ErrorName = r.tryTerms().ErrorName
	}

	if clusters := r.listClusters(); r.ErrorName != "" && len(r.Fits) == 0 && len(clusters) == 1 {
		r.Fits = clusters
	}
	if r.ErrorName.IsAboutFetchSessions() {
		r.noteWhereAndWhen(log)
	}
}

// tryTerms returns the terms among the words, and takes none of them.
func (r *reader) tryTerms() Intent {
	trial := reader{Known: r.Known, words: slices.Clone(r.words)}
	trial.takeTerms()
	return trial.Intent
}

// namesTerm reports whether the words hold an error code or a setting, which the reader of logs recognises too.
func (r *reader) namesTerm() bool {
	return r.tryTerms().Term != "" && len(r.words) < 12
}

func (r *reader) findExactly(groups, topics []string) (fits []diagnose.Target) {
	for _, c := range r.Clusters {
		for _, g := range groups {
			if slices.Contains(c.Groups, g) {
				fits = append(fits, diagnose.Target{Cluster: c.Name, Group: g})
			}
		}

		for _, t := range topics {
			if _, has := c.Topics[t]; has {
				fits = append(fits, diagnose.Target{Cluster: c.Name, Topic: t})
			}
		}
	}

	return fits
}
