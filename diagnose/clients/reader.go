package clients

import (
	"regexp"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
)

// sign is one way to recognise a kind, by one of client, group and shows. A pattern's capture is the reader's name.
type sign struct {
	// sure is false for a convention, which other software may follow too.
	sure bool
	// client must match every member: a console consumer that visits a service's group doesn't make it its own.
	client, group *regexp.Regexp
	// anyClient says that one member is enough, and that the newest gives the name.
	anyClient bool
	shows     func(*diagnose.Group) bool
}

// RecognizeReader tells the software behind a group. What the configuration states wins.
func RecognizeReader(g *diagnose.Group) diagnose.Reader {
	if g.Kind == diagnose.ReaderConsumer || g.ProtocolType == "connect" { // workers read nothing in their own group
		return diagnose.Reader{}
	}
	if ReaderProfileOf(g.Kind).Standby && hasMembers(g) { // it has been failed over to
		return diagnose.Reader{}
	}

	reader := matchSigns(g)
	if outlivesItsMembers(g, ReaderProfileOf(reader.Kind)) { // they say nothing of who commits now
		return matchSigns(&diagnose.Group{ID: g.ID, Kind: g.Kind, Progress: g.Progress, Schedule: g.Schedule})
	}

	return reader
}

// matchSigns returns the first kind whose sign a group shows.
func matchSigns(g *diagnose.Group) diagnose.Reader {
	for _, sure := range [...]bool{true, false} {
		for _, k := range table {
			for _, s := range k.signs {
				if s.sure != sure || (g.Kind != "" && g.Kind != k.ID) {
					continue
				}
				if name, found := s.match(g); found {
					return diagnose.Reader{Kind: k.ID, Name: name, Sure: sure || g.Kind != "", OwnProtocol: hasStreamsProtocol(g)}
				}
			}
		}
	}

	return diagnose.Reader{Kind: g.Kind, Sure: g.Kind != ""}
}

// RecognizeReaderByClient tells the software behind one client id, which is all that a log shows.
func RecognizeReaderByClient(id string) diagnose.Reader {
	for _, kind := range table {
		for _, s := range kind.signs {
			if s.client == nil {
				continue
			}
			if name, found := capture(s.client, id); found {
				return diagnose.Reader{Kind: kind.ID, Name: name, Sure: s.sure}
			}
		}
	}

	return diagnose.Reader{}
}

// FindSinkTask returns the number of the connector's task that a client id belongs to.
func FindSinkTask(clientID string) (task string, found bool) {
	match := sinkClientID.FindStringSubmatch(clientID)
	if match == nil {
		return "", false
	}

	return match[2], true
}

// ProfileReader returns the row of the software behind a group.
func ProfileReader(g *diagnose.Group) ReaderProfile { return ReaderProfileOf(RecognizeReader(g).Kind) }

func (s sign) match(g *diagnose.Group) (name string, found bool) {
	switch {
	case s.shows != nil:
		return "", s.shows(g)
	case s.group != nil:
		return capture(s.group, g.ID)
	}

	last := ""
	for m := range diagnose.AllMembers(g) {
		id := m.ClientID
		if found && id == last {
			continue
		}

		if own, matches := capture(s.client, id); matches {
			name = own
			found = true
			last = id
		} else if !s.anyClient {
			return "", false
		}
	}

	return name, found
}

func capture(pattern *regexp.Regexp, s string) (name string, found bool) {
	m := pattern.FindStringSubmatch(s)
	if len(m) > 1 {
		name = m[1]
	}
	return name, m != nil
}

func hasStreamsProtocol(g *diagnose.Group) bool { return g.Protocol == "streams" }

// hasStreamsAssignor looks for the name of StreamsPartitionAssignor.
func hasStreamsAssignor(g *diagnose.Group) bool { return diagnose.HasUsedAssignor(g, "stream") }

// hasNeverJoined relies on the protocol type, which a group gets from its first member and keeps.
func hasNeverJoined(g *diagnose.Group) bool {
	for range diagnose.AllMembers(g) {
		return false
	}
	return g.ProtocolType == "" && (g.Protocol == "" || g.Protocol == "classic") && len(g.Progress.Partitions) > 0
}

func hasMembers(g *diagnose.Group) bool {
	last, _ := diagnose.LastSnapshot(g)
	return len(last.Members) > 0
}

// outlivesItsMembers says that commits have gone on since the last member left, as when a job has taken over a
// service's group, or a standby is synced again after a drill.
// A few commits may be resets by a tool, so until there are more, such a reader is mistaken for a plain consumer.
func outlivesItsMembers(g *diagnose.Group, members ReaderProfile) bool {
	const moreThanResets = 5

	// An evicted consumer works on until its batch ends, and an empty group accepts its commits.
	const restOfBatch = 10 * time.Minute

	last, recorded := diagnose.LastRecord(g)
	if !recorded || len(last.Members) > 0 || hasMembers(g) || !g.History.OK() {
		return false
	}

	isPastBatch := members.ByHand || diagnose.CountMostCommitsAfter(g, last.At.Add(restOfBatch)) > 0

	return isPastBatch && diagnose.CountMostCommitsAfter(g, last.At) >= moreThanResets
}

// commitsWithoutJoining wants a pace: offsets that a tool has set have none.
func commitsWithoutJoining(g *diagnose.Group) bool {
	return hasNeverJoined(g) && (g.Schedule.CommitPauseSeconds > 0 || g.Schedule.CommitsRegularly ||
		slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool { return p.PauseSeconds > 0 }))
}

func commitsToMirroredTopics(g *diagnose.Group) bool {
	topics := g.Progress.Topics
	return hasNeverJoined(g) && len(topics) > 0 && !slices.ContainsFunc(topics, func(t diagnose.TopicProgress) bool { return !t.Mirrored })
}

// fellSilentWithRemoteTopics finds records that stopped coming when the commits did. A job's failure doesn't stop its input,
// unless the job that writes it fails too, so the cluster must show a mirror.
func fellSilentWithRemoteTopics(g *diagnose.Group) bool {
	return g.Progress.BesideMirror && commitsWithoutJoining(g) && !slices.ContainsFunc(g.Progress.Partitions, func(p diagnose.PartitionProgress) bool {
		i := slices.IndexFunc(p.Ends, func(e diagnose.Sample) bool { return int64(e.V) == p.End })
		if i < 0 || i == len(p.Ends)-1 || len(ListCheckpointTopics(p.Topic)) == 0 || p.Waiting() <= 1 { // one may be a transaction's marker
			return true
		}
		return p.Ends[i].T.Sub(p.Still) > time.Minute+2*time.Duration(p.PauseSeconds)*time.Second
	})
}

func readsRetryTopics(g *diagnose.Group) bool {
	parts := g.Progress.Partitions
	return len(parts) > 0 && !slices.ContainsFunc(parts, func(p diagnose.PartitionProgress) bool { return !IsRetryTopic(p.Topic) })
}
