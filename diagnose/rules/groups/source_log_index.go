package groups

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// logIndex finds a log's findings by the ids that they name, so that the whole log needn't be searched for each loss.
// It holds ascending indexes into LogText.Findings.
type logIndex struct {
	all []int
	// byClient has the findings that name no client under "".
	byClient, byMember map[string][]int
}

func indexLog(findings []diagnose.LogFinding) logIndex {
	index := logIndex{byClient: map[string][]int{}, byMember: map[string][]int{}}

	for i, line := range findings {
		index.all = append(index.all, i)

		clientID := clientIDOfLine(line)
		index.byClient[clientID] = append(index.byClient[clientID], i)

		if lineNamesMemberID(line) {
			index.byMember[line.Member] = append(index.byMember[line.Member], i)
		}
	}

	return index
}

// listCandidateLines returns the indexes of the log's findings in their order, except those that are clearly another
// client's. The caller decides which of them are about the loss.
func (l *loss) listCandidateLines() []int {
	findings := l.history.facts.Evidence.LogText.Findings
	if len(findings) == 0 {
		return nil
	}

	index := l.history.cache.logIndex.get(func() logIndex { return indexLog(findings) })
	if l.member.ClientID == "" {
		return index.all
	}

	candidates := slices.Concat(index.byClient[""], index.byClient[l.member.ClientID], index.byMember[l.member.ID], l.logLines)
	slices.Sort(candidates)

	return slices.Compact(candidates)
}
