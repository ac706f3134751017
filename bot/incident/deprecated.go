package incident

// Book is the former name of [Index].
//
// Deprecated: use [Index].
type Book = Index

// NewBook returns an empty index.
//
// Deprecated: use [NewIndex].
func NewBook(p Policy) *Index { return NewIndex(p) }
