package offsets

import (
	"sort"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// Limits of one decoder. A busy group commits every 5 s for every partition:
// an hour of 100 partitions is 72,000 commits, of which a verdict needs the
// last ones before each membership change and the rhythm of each member.
const (
	maxGroups = 5000
	// maxRecords is the number of membership records kept per group, and
	// maxMembers bounds the sum of members over them.
	maxRecords = 200
	maxMembers = 20000
	// maxChanges is the number of KIP-848 records kept per group to work out its
	// membership, maxHeld bounds the sum of partitions in them. One member that
	// comes or goes costs about two records a member.
	maxChanges = 20000
	maxHeld    = 400000
	// maxCommits is the number of requests that History returns per group. The last
	// commits before changes are kept beyond it, up to twice as many.
	maxCommits = 400
	// lastPerChange is how many commits per partition are kept before each
	// membership change: the last one dates it, the others give the pace.
	lastPerChange = 4
	// batchWindow joins commits of one request: one member commits all its
	// partitions at once.
	batchWindow = 100 * time.Millisecond
)

// newest keeps the newest membership records within the limits.
func newest(rs []loggedRecord) []loggedRecord {
	from := len(rs)
	members := 0
	for from > 0 && len(rs)-from < maxRecords {
		members += len(rs[from-1].Members)
		if members > maxMembers && len(rs)-from >= 2 {
			break
		}
		from--
	}

	return append([]loggedRecord(nil), rs[from:]...)
}

// selectCommits returns the commits that matter: first those that date a change, then,
// newest first, one per member and request, since that shows the rhythm.
func (g *groupLog) selectCommits() []diagnose.Commit {
	var kept []commit
	for c := range g.commits.backward(g.commits.chunks) {
		if kept = append(kept, c); len(kept) > maxCommits {
			kept = g.addRhythm(g.selectBeforeChanges())
			break
		}
	}

	sort.Slice(kept, func(i, j int) bool { return kept[i].record < kept[j].record })
	var out []diagnose.Commit
	for _, c := range uniq(kept, func(c commit) int64 { return c.record }) {
		out = append(out, diagnose.Commit{At: c.at(), TopicPartition: g.commits.partitions[c.partition].TopicPartition, Offset: c.offset})
	}

	return out
}

// selectBeforeChanges picks each partition's last commit, also before the newest record, and, newest change first, the last
// commits on the partitions of every member that a membership record dropped.
func (g *groupLog) selectBeforeChanges() []commit {
	var latest, dating []commit
	left := make([]int, len(g.commits.partitions))
	seen := make([]bool, len(g.commits.partitions))
	rec := len(g.records)
	room := maxCommits

	for c := range g.commits.backward(g.commits.chunks) {
		for rec > 0 && g.records[rec-1].offset > c.record {
			if rec == len(g.records) && len(seen) <= maxCommits {
				clear(seen)
				room += len(seen)
			}

			rec--
			dropped := g.dropped(rec)
			for i, p := range g.commits.partitions {
				if dropped[p.TopicPartition] {
					left[i] = lastPerChange
				}
			}
		}

		switch {
		case left[c.partition] > 0 && len(dating) < 2*maxCommits:
			dating = append(dating, c)
			left[c.partition]--
		case !seen[c.partition] && len(latest) < room:
			latest = append(latest, c)
		}

		seen[c.partition] = true
	}

	return append(latest, dating...)
}

// dropped returns the partitions of the members that record i no longer lists.
func (g *groupLog) dropped(i int) map[diagnose.TopicPartition]bool {
	out := map[diagnose.TopicPartition]bool{}
	if i <= 0 || i >= len(g.records) {
		return out
	}

	still := map[string]bool{}
	for _, m := range g.records[i].Members {
		still[m.ID] = true
	}

	for _, m := range g.records[i-1].Members {
		for _, tp := range m.Partitions {
			if !still[m.ID] {
				out[tp] = true
			}
		}
	}

	return out
}

// addRhythm adds one commit per member and request, of the newest requests.
func (g *groupLog) addRhythm(kept []commit) []commit {
	type request struct {
		owner string
		at    int64
	}

	seen := map[request]bool{}
	rec := len(g.records) - 1
	owners := g.owners(rec)

	for c := range g.commits.backward(g.commits.chunks) {
		for rec >= 0 && g.records[rec].offset > c.record {
			rec--
			owners = g.owners(rec)
		}

		r := request{owners[g.commits.partitions[c.partition].TopicPartition], c.ms / batchWindow.Milliseconds()}
		if !seen[r] {
			seen[r], kept = true, append(kept, c)
		}

		if len(seen) == maxCommits {
			break
		}
	}

	return kept
}

// owners maps partitions to members after the i-th record.
func (g *groupLog) owners(i int) map[diagnose.TopicPartition]string {
	out := map[diagnose.TopicPartition]string{}
	if i < 0 {
		return out
	}

	for _, m := range g.records[i].Members {
		for _, tp := range m.Partitions {
			out[tp] = m.ID
		}
	}

	return out
}
