package groups

import (
	"iter"
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// logIndex finds a log's findings by the ids that they name, so that the whole log needn't be searched for each loss.
// Its maps hold ascending indexes into LogText.Findings.
type logIndex struct {
	// byClient has the findings that name no client under "".
	byClient, byMember map[string][]int
}

func indexLog(findings []diagnose.LogFinding) logIndex {
	index := logIndex{byClient: map[string][]int{}, byMember: map[string][]int{}}

	for i, line := range findings {
		clientID := clientIDOfLine(line)
		index.byClient[clientID] = append(index.byClient[clientID], i)

		if lineNamesMemberID(line) {
			index.byMember[line.Member] = append(index.byMember[line.Member], i)
		}
	}

	return index
}

// candidateLines yields the log's findings in their order, each with its index, except those that are clearly another
// client's. The caller decides which of them are about the loss.
func (l *loss) candidateLines() iter.Seq2[int, diagnose.LogFinding] {
	findings := l.history.facts.Evidence.LogText.Findings
	if l.member.ClientID == "" {
		return slices.All(findings)
	}

	index := l.history.cache.logIndex.get(func() logIndex { return indexLog(findings) })
	candidates := slices.Concat(index.byClient[""], index.byClient[l.member.ClientID], index.byMember[l.member.ID], l.logLines)
	slices.Sort(candidates)
	candidates = slices.Compact(candidates)

	return func(yield func(int, diagnose.LogFinding) bool) {
		for _, i := range candidates {
			if !yield(i, findings[i]) {
				return
			}
		}
	}
}
