package wording

// Bounds of texts from outside, in characters, beside those of package richtext.
const (
	maxSummary = 500
	// maxHeadline bounds a headline that a sentence quotes; [makeTitle] fits that of a title.
	maxHeadline = 120
	maxLabel    = 20
	maxInline   = 60
)
