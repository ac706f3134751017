package incident

// Book is the former name of [Index].
//
// Deprecated: use [Index].
type Book = Index

// NewBook returns an empty index.
//
// Deprecated: use [NewIndex].
func NewBook(p Policy) *Index { return NewIndex(p) }

// Still reports whether the incident is resolved, but a check since then has found its cause again.
//
// Deprecated: an incident stays open while its trouble lasts; see [State.IsAiling].
func (s State) Still() bool {
	return s.isOver() && !s.Over && s.hasCause() && s.Diagnosis.At.After(s.Ended)
}
