// Package lost says why a consumer group lost members.
//
// Kafka rarely says why a consumer is out of its group, so the work has four steps. Each reads only the result of the
// one before:
//
//  1. A [Departure] says who went, and between which two moments (departure.go).
//  2. [Features] are what was measured of it (features.go). One file for each source fills them in.
//  3. The first [Row] of the table that holds names the cause (table.go).
//  4. The [Verdict] picks the loss that a card tells of (verdict.go).
//
// A source measures, and never names a cause. A row compares features, and never reads evidence. Nothing changes a
// loss once its row is chosen: where other losses matter, repeats.go measures that as a feature first.
//
// A miss is mended by a better measurement, or by one row. A row must serve more than one recorded incident.
package lost
