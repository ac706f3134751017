package offsets

import (
	"slices"
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Stats counts what a decoder was given.
type Stats struct {
	Records, Commits, Groups, KIP848, Skipped, Malformed int
	// Dropped counts records of groups above the decoder's limit.
	Dropped int
}

// Decoder collects the records of one partition. It is not safe for concurrent
// use.
type Decoder struct {
	only   map[string]bool
	groups map[string]*groupLog
	names  map[[16]byte]string
	oldest time.Time
	stats  Stats
	follow bool
	// commitsOf are the groups whose commits are kept; nil = all.
	commitsOf map[string]bool
	// last is the group of the record before: a request commits many partitions in a row.
	last selection
	// aborted are the records of aborted transactions.
	aborted []abortedBatch
}

// selection is what a decoder keeps of one group. log is nil where it keeps nothing.
type selection struct {
	name    string
	log     *groupLog
	commits bool
}

type groupLog struct {
	kip848   bool
	classic  []loggedRecord
	consumer consumerLog
	// adopted is a record from before a part of the log that wasn't read; nil without one.
	adopted *loggedRecord
	// records is the membership over time, of both protocols; stale says that
	// it lacks what was added last.
	records []loggedRecord
	stale   bool
	// recordsFrom is the moment from whose baseline on records has those of KIP-848. recordsCut says that they didn't all fit.
	recordsFrom time.Time
	recordsCut  bool
	// classicFloor is the offset before which classic records were dropped for lack of room; 0 if none was.
	classicFloor int64
	commits      commitLog
	// added counts the membership records ever added, and addedBytes estimates their memory.
	added, addedBytes int
	// thinnedAtBytes is addedBytes when the limits were last applied.
	thinnedAtBytes int
	// lastAt is the time of the newest record of any kind.
	lastAt time.Time
}

type loggedRecord struct {
	offset int64
	diagnose.GroupRecord
}

// NewDecoder returns a decoder for the named groups, or for every group of the
// partition (the scan of a coordinator) when none is named.
func NewDecoder(groups ...string) *Decoder {
	d := &Decoder{groups: map[string]*groupLog{}}
	if len(groups) > 0 {
		d.only = map[string]bool{}
		for _, g := range groups {
			d.only[g] = true
		}
	}

	return d
}

// NameTopics tells the names of topic ids. Records of KIP-848 groups hold ids
// only; a topic that is not named here appears by its id, and its commits are
// nobody's. It may be called again when topics were created.
func (d *Decoder) NameTopics(names map[[16]byte]string) { d.names = names }

// KeepCommitsOf skips the commits of all other groups by their key. Their membership is
// still decoded. It must be called before the first Add.
func (d *Decoder) KeepCommitsOf(groups ...string) {
	d.commitsOf = map[string]bool{}
	for _, g := range groups {
		d.commitsOf[g] = true
	}
}

// Add takes one record and says what it was, also for groups that were not
// asked for. Records of one piece must come in log order. It keeps no reference to
// the key or the value.
func (d *Decoder) Add(r Record) Kind {
	d.stats.Records++
	r.At = r.At.Add(-r.Ahead)
	if d.oldest.IsZero() || r.At.Before(d.oldest) {
		d.oldest = r.At.UTC()
	}

	kind := d.add(r)
	switch kind {
	case KindCommit:
		d.stats.Commits++
	case KindGroup:
		d.stats.Groups++
	case KindKIP848:
		d.stats.KIP848++
	case KindMalformed:
		d.stats.Malformed++
	case KindSkipped:
		d.stats.Skipped++
	}

	return kind
}

func (d *Decoder) add(r Record) Kind {
	_, kind := keyKind(r.Key)
	if kind == KindSkipped || kind == KindMalformed {
		return kind
	}

	group, ok := keyGroup(r.Key)
	if !ok || len(r.Value) > maxValueBytes {
		return KindMalformed
	}

	if d.last.log == nil || d.last.name != string(group) {
		if d.only != nil && !d.only[string(group)] {
			return kind
		}
		name := string(group)
		d.last = selection{name: name, log: d.group(name), commits: d.commitsOf == nil || d.commitsOf[name]}
	}

	g := d.last.log
	if g == nil {
		d.stats.Dropped++
		return kind
	}

	if kind != KindCommit {
		g.added++
		g.addedBytes = g.addedBytes + entryBytes + 2*len(r.Value)

		if g.addedBytes-g.thinnedAtBytes > thinAfterBytes || len(g.classic) > 2*maxRecords {
			g.thin()
		}
	}

	if (kind != KindCommit || d.last.commits) && r.At.After(g.lastAt) {
		g.lastAt = r.At
	}

	switch {
	case kind == KindKIP848:
		return g.addConsumer(r)
	case kind == KindGroup:
		return g.addRecord(r)
	case d.last.commits:
		return g.commits.decode(r, r.Key[keyHeader+len(group):])
	}

	return kind
}

func (d *Decoder) group(name string) *groupLog {
	if g := d.groups[name]; g != nil {
		return g
	}
	if len(d.groups) >= maxGroups {
		return nil
	}

	g := &groupLog{}
	d.groups[name] = g

	return g
}

func (g *groupLog) addRecord(r Record) Kind {
	rec, err := decodeGroup(r)
	if err != nil {
		return KindMalformed
	}

	if r.Offset < g.classicFloor { // it would leave a hole
		return KindGroup
	}

	if n := len(g.classic); n > 0 {
		shareMemory(rec.Members, g.classic[n-1].Members)
	}

	g.classic = append(g.classic, loggedRecord{r.Offset, rec})
	g.stale = true

	return KindGroup
}

// Groups returns the names of the groups that have a record here, sorted.
func (d *Decoder) Groups() []string {
	out := make([]string, 0, len(d.groups))
	for name := range d.groups {
		out = append(out, name)
	}
	sort.Strings(out)
	return out
}

// Has reports whether a group has a record of any kind here.
func (d *Decoder) Has(group string) bool { return d.groups[group] != nil }

// KIP848 reports whether the group has records of the KIP-848 protocol, decoded
// or not.
func (d *Decoder) KIP848(group string) bool {
	g := d.groups[group]
	return g != nil && g.kip848
}

// Undecoded counts the KIP-848 records of a group that say who is a member and
// could not be decoded, and returns the reason of the first: a value version of
// the future, or damage.
func (d *Decoder) Undecoded(group string) (int, error) {
	g := d.groups[group]
	if g == nil {
		return 0, nil
	}
	return g.consumer.unread, g.consumer.first
}

// UnknownLost counts the KIP-848 members that were lost after windowStart and
// whose own record (key 5) was not read. It is written when a member joins and
// so may lie far before the group's last epoch; without it neither the client
// nor its timeouts are known. A classic record always holds them.
func (d *Decoder) UnknownLost(group string, windowStart time.Time) int {
	g := d.groups[group]
	if g == nil {
		return 0
	}
	return g.consumer.unknownLost(windowStart)
}

// entryBytes is roughly the memory of a group, a partition or a record, apart from its content.
const entryBytes = 150

// Size estimates the decoder's memory in bytes.
func (d *Decoder) Size() int {
	n := 0
	for _, g := range d.groups {
		n += (len(g.classic) + len(g.consumer.changes)) * g.addedBytes / max(1, g.added)
		n += entryBytes * (3 + len(g.commits.partitions))
		for _, ch := range g.commits.chunks {
			n += cap(ch.packed)
		}
	}

	return n
}

// Forget drops what no window from a moment on needs: earlier commits and classic membership
// records except the last few, and groups that were deleted by then.
func (d *Decoder) Forget(before time.Time) {
	aborted := d.abortedFilter()
	for name, g := range d.groups {
		g.commits.forget(before, aborted)
		g.sort(d.names, before)
		switch kept := g.fromBaseline(before); {
		case len(kept) > 0 && kept[len(kept)-1].Tombstone && g.lastAt.Before(before) && !g.lastAt.After(kept[len(kept)-1].At):
			delete(d.groups, name)
			d.last = selection{}
		case len(kept) < len(g.records) && !g.kip848:
			g.classic = slices.Clone(kept)
			g.adopted = nil
			g.records = nil
			g.stale = true
		}
	}

	d.aborted = slices.DeleteFunc(d.aborted, func(b abortedBatch) bool { return b.at.Before(before) })
}

// Stats returns what was added so far.
func (d *Decoder) Stats() Stats { return d.stats }

// Baseline reports whether the membership at windowStart is known: a
// membership record from before it (of a KIP-848 group: an epoch), or the
// group's beginning.
func (d *Decoder) Baseline(group string, windowStart time.Time) bool {
	g := d.groups[group]
	if g == nil {
		return false
	}

	// A reader asks after each piece, and a big group's records are costly to work out.
	if g.kip848 && len(g.classic) == 0 && !g.consumer.reachesBack(windowStart) {
		return false
	}

	g.sort(d.names, windowStart)
	if len(g.records) == 0 {
		return false
	}

	first := g.records[0]
	if first.Protocol != "" {
		begun := g.consumer.changes[0].at
		return g.consumer.reachesBack(windowStart) && (!first.At.After(windowStart) || !first.At.After(begun))
	}

	return !first.At.After(windowStart) || (first.Generation <= 1 && !first.Tombstone)
}

// IsCut reports whether a group has more membership records since windowStart than are kept. Older pieces of the log
// then bring no baseline.
func (d *Decoder) IsCut(group string, windowStart time.Time) bool {
	g := d.groups[group]
	if g == nil || d.Baseline(group, windowStart) {
		return false
	}

	return g.recordsCut || g.classicFloor > 0 || g.consumer.floor > 0
}

// LastCommit returns the time of a group's newest commit, zero without one.
func (d *Decoder) LastCommit(group string) time.Time {
	g := d.groups[group]
	if g == nil || len(g.commits.chunks) == 0 {
		return time.Time{}
	}

	return time.UnixMilli(g.commits.chunks[len(g.commits.chunks)-1].lastMS).UTC()
}

// History returns what is known of one group: the membership records from the
// last one before windowStart on, oldest first, and the commits that date
// them. The caller fills in the Reading and OffsetsPartition (-1 here).
func (d *Decoder) History(group string, windowStart time.Time) diagnose.GroupHistory {
	h := diagnose.GroupHistory{OffsetsPartition: -1, From: d.oldest}
	g := d.groups[group]
	if g == nil {
		return h
	}

	h.Baseline = d.Baseline(group, windowStart)
	h.Records = d.Membership(group, windowStart)
	h.RecordsCut = d.IsCut(group, windowStart)
	h.Commits, h.Summary = g.sumUpCommits(d.names, windowStart)

	return h
}

// Membership returns the Records of [Decoder.History] without the cost of its commits.
func (d *Decoder) Membership(group string, windowStart time.Time) []diagnose.GroupRecord {
	g := d.groups[group]
	if g == nil {
		return nil
	}

	g.sort(d.names, windowStart)
	var out []diagnose.GroupRecord
	for _, r := range g.fromBaseline(windowStart) {
		out = append(out, r.GroupRecord)
	}

	return out
}

// Changed lists the groups with a membership record after a moment, sorted.
func (d *Decoder) Changed(since time.Time) []string {
	var out []string
	for name, g := range d.groups {
		g.sort(d.names, since)
		if len(g.records) > 0 && g.records[len(g.records)-1].At.After(since) {
			out = append(out, name)
		}
	}

	sort.Strings(out)
	return out
}

// recordsBeforeWindow are the baseline, and the two records that show what came before it.
const recordsBeforeWindow = 3

// fromBaseline leaves out the records that are older than those.
func (g *groupLog) fromBaseline(windowStart time.Time) []loggedRecord {
	n := sort.Search(len(g.records), func(i int) bool { return g.records[i].At.After(windowStart) })
	return g.records[max(0, n-recordsBeforeWindow):]
}

// sort puts everything in log order, drops what was added twice and brings the
// records up to date, from the baseline of a moment on.
func (g *groupLog) sort(names map[[16]byte]string, from time.Time) {
	// One question asks about several moments that lie close together.
	const lead = time.Minute

	lacksOlder := g.kip848 && from.Before(g.recordsFrom)
	if !g.stale && !lacksOlder {
		return
	}

	g.thinClassic()
	g.recordsFrom = from.Add(-lead)
	g.records, g.recordsCut = g.consumer.records(names, g.recordsFrom)

	// Classic records from before a conversion must not hide that later ones are missing.
	classic := g.classic
	if len(g.records) > 0 && (g.recordsCut || g.consumer.floor > 0) {
		classic = classic[sort.Search(len(classic), func(i int) bool { return classic[i].offset > g.records[0].offset }):]
	}

	g.records = converted(g.prependAdopted(inOrder(append(g.records, classic...))))
	g.stale = false
}

func inOrder(rs []loggedRecord) []loggedRecord {
	sort.SliceStable(rs, func(i, j int) bool { return rs[i].offset < rs[j].offset })
	return uniq(rs, func(r loggedRecord) int64 { return r.offset })
}

// converted leaves out the end of a group that goes on at the same moment under
// the other protocol.
func converted(rs []loggedRecord) []loggedRecord {
	goesOn := func(i, j int) bool {
		return j >= 0 && j < len(rs) && rs[j].At.Equal(rs[i].At) && rs[j].Protocol != rs[i].Protocol && !rs[j].Tombstone
	}
	var out []loggedRecord

	for i, r := range rs {
		if !r.Tombstone || (!goesOn(i, i-1) && !goesOn(i, i+1)) {
			out = append(out, r)
		}
	}

	return out
}

func uniq[T any](in []T, offset func(T) int64) []T {
	out := in[:0]
	for i, x := range in {
		if i == 0 || offset(x) != offset(in[i-1]) {
			out = append(out, x)
		}
	}
	return out
}
