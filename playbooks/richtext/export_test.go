package richtext

// MarkTimes is for the external tests.
var MarkTimes = markTimes
