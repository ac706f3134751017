package offsets

import "slices"

// AdoptBaseline takes a classic group's last membership record from a decoder of an earlier part of the
// log, so that what lies between them need not be read. The caller must know that the group had the same
// members where this decoder's part begins. The record counts only while the next one, if there is
// any, is of the next generation.
func (d *Decoder) AdoptBaseline(group string, earlier *Decoder) {
	g := d.groups[group]
	from := earlier.groups[group]
	if g == nil || from == nil || g.kip848 || from.kip848 || len(from.classic) == 0 {
		return
	}

	from.sort(earlier.names, from.recordsFrom)
	g.adopted = new(from.classic[len(from.classic)-1])
	g.stale = true
}

// HasAdopted reports whether the group's oldest membership record is the one that [Decoder.AdoptBaseline] took.
func (d *Decoder) HasAdopted(group string) bool {
	g := d.groups[group]
	if g == nil || g.adopted == nil {
		return false
	}
	g.sort(d.names, g.recordsFrom)
	return len(g.records) > 0 && g.records[0].offset == g.adopted.offset
}

func (g *groupLog) prependAdopted(read []loggedRecord) []loggedRecord {
	if g.adopted == nil || (len(read) > 0 && (g.kip848 || read[0].offset <= g.adopted.offset || read[0].Generation != g.adopted.Generation+1)) {
		return read
	}
	return slices.Insert(read, 0, *g.adopted)
}
