package groups

import "slices"

// A member can be lost in a dozen ways, and most of them look alike from the broker.
// This table tells them apart. A row is one observation about one loss, with what it
// says of the classes; the rows have no order. To see why a verdict is what it is, read
// the rows that matched (`kafka-oncall replay -v`). To change it, change a row.

var clueTable = slices.Concat(departureClues, timingClues, sampleClues, rebalanceClues, logClues, peopleClues)
