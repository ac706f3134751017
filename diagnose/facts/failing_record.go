package facts

import (
	"cmp"
	"fmt"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// minMalformed is how often a log must blame a record's content before a step may skip it. A consumer that has logged
// the error once may have gone on, and stopped for another reason.
const minMalformed = 2

// maxErrorAge is how far from now an error may be stamped: a day, and the offset of a zone. An older one may be about
// another cluster, or about a topic that was created anew.
const maxErrorAge = 24*time.Hour + logs.MaxZoneOffset

// FailingRecord is a record that a group hasn't committed yet, and that an error in a log names. Its zero value stands
// for none.
type FailingRecord struct {
	diagnose.LogRecord
	// Kind is that of the error, and Citation points to it.
	Kind     diagnose.LogKind
	Citation diagnose.Citation
	// isAtCommitted says that it is the very record at the group's committed offset, so that a skip drops no other.
	isAtCommitted bool
}

// FindFailingRecord returns the first uncommitted record of a group's partition that an error in a log names.
func (f *Facts) FindFailingRecord(group string, partition diagnose.PartitionProgress) (first FailingRecord, found bool) {
	if !f.Evidence.Logs.Usable() {
		return FailingRecord{}, false
	}

	for i, line := range f.Evidence.LogText.Findings {
		isOthers := line.Group != "" && line.Group != group
		if isOthers || !line.MayBeWithin(f.Evidence.At.Add(-maxErrorAge), f.Evidence.At.Add(maxErrorAge)) {
			continue
		}

		for _, record := range line.Records {
			isUncommitted := record.Offset >= max(partition.Committed, partition.Start) && record.Offset < partition.End
			if !record.IsIn(partition.Name()) || !isUncommitted {
				continue
			}

			record.Partition = partition.Name()
			if !found || compareFailing(record, first.LogRecord) < 0 {
				first = FailingRecord{LogRecord: record, Kind: line.Kind, Citation: f.citeFailure(i, record)}
				found = true
			}
		}
	}

	// Commits that go back, as in a loop, leave open where the consumer stands.
	wasRewound := partition.Jump.To < partition.Jump.From
	first.isAtCommitted = found && first.Offset == partition.Committed && partition.OffsetInLog() && !wasRewound

	return first, found
}

// compareFailing puts the lower offset first, and then the error that says more about it.
func compareFailing(a, b diagnose.LogRecord) int {
	return cmp.Or(cmp.Compare(a.Offset, b.Offset), cmp.Compare(b.Malformed, a.Malformed), cmp.Compare(b.Count, a.Count))
}

func (f *Facts) citeFailure(index int, record diagnose.LogRecord) diagnose.Citation {
	what := say.Plural(record.Count, "error", "errors")
	if record.Malformed > 0 {
		what = say.Plural(record.Malformed, "deserialization error", "deserialization errors")
	}

	return CiteLog(f.Evidence, index, fmt.Sprintf("the log has %s at offset %d of %s", what, record.Offset, record.Partition))
}

// IsSkippable reports whether a step may skip the record: the log repeatedly blames its content, and it stands at the
// committed offset. Brokers show neither why a consumer stops nor what it has processed, so nothing else is proof.
func (r FailingRecord) IsSkippable() bool { return r.isAtCommitted && r.Malformed >= minMalformed }

// ListFacts returns the facts that [FailingRecordSpecs] declares.
func (r FailingRecord) ListFacts() []diagnose.Fact {
	list := []diagnose.Fact{diagnose.FactYes("skippable", r.IsSkippable())}

	if r.Count > 0 {
		list = append(list, diagnose.FactCount("logged_offset", float64(r.Offset)))
	}
	if r.IsSkippable() {
		list = append(list, diagnose.FactCount("malformed_count", float64(r.Malformed)))
	}

	return list
}

// FailingRecordSpecs declares what a playbook learns about the record that a stuck partition may fail on.
func FailingRecordSpecs() []diagnose.FactSpec {
	return []diagnose.FactSpec{
		{Name: "logged_offset", Unit: diagnose.UnitCount, Meaning: "the first unread offset of that partition that an error in a log names", Optional: true},
		{Name: "skippable", Unit: diagnose.UnitText, Meaning: "yes when a log repeatedly blames the content of the record at the committed offset"},
		{Name: "malformed_count", Unit: diagnose.UnitCount, Meaning: "how often the log does that, if the record is skippable", Optional: true},
	}
}
