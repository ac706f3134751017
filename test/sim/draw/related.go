package draw

import (
	"cmp"
	"math"
	"slices"
	"time"
)

// The groups that [Scenario.WithRelatedGroups] adds.
const (
	readersOfOneTopic    = 3
	usersOfOneDependency = 3
	flappingGroups       = 2

	// MostGroups is the size of a scenario with related groups.
	MostGroups = GroupsPerSeed + readersOfOneTopic + usersOfOneDependency + flappingGroups
)

// WithRelatedGroups returns the scenario with further groups, whose troubles are related: some read one topic, some call
// one dependency, and some have the same fault again and again. The other groups stay as they are.
func (s Scenario) WithRelatedGroups() Scenario {
	d := newDice(s.Seed, math.MaxUint64-2)

	s.Groups = slices.Clone(s.Groups)
	s.Groups = append(s.Groups, drawReadersOfOneTopic(d, GroupsPerSeed)...)
	s.Groups = append(s.Groups, drawUsersOfOneDependency(d, GroupsPerSeed+readersOfOneTopic)...)

	for number := MostGroups - flappingGroups; number < MostGroups; number++ {
		s.Groups = append(s.Groups, drawFlappingGroup(d, number))
	}

	return s
}

// drawService draws a group that always has members and records, with its harmless events and without a fault.
func drawService(d dice, number int) Group {
	for {
		if g := drawGroup(d, number); !g.IsJob && g.Traffic.Shape != Sparse {
			g.Events = slices.DeleteFunc(g.Events, func(e Event) bool { return e.Kind.IsFault() })
			return g
		}
	}
}

func (g *Group) addEvents(events ...Event) {
	g.Events = append(slices.Clip(g.Events), events...)
	slices.SortStableFunc(g.Events, func(a, b Event) int { return cmp.Compare(a.At, b.At) })
}

// drawFaultOf draws one of some kinds of fault, at a time for faults.
func drawFaultOf(d dice, g Group, kinds ...Kind) Event {
	for {
		if fault := drawFault(d, g); slices.Contains(kinds, fault.Kind) {
			fault.At = d.duration(firstFault, lastFault)
			return fault
		}
	}
}

// drawReadersOfOneTopic gives the topic a fault that hits all its readers: more writes, or a bad record. In half of the
// seeds, one reader has a fault of its own too.
func drawReadersOfOneTopic(d dice, number int) []Group {
	first := drawService(d, number)
	shared := drawFaultOf(d, first, WritesRise, CrashLoop, PartitionBlocked)

	readers := []Group{first}
	for len(readers) < readersOfOneTopic {
		readers = append(readers, drawFurtherReader(d, first, number+len(readers)))
	}
	for i := range readers {
		readers[i].addEvents(shared)
	}

	producers := readers[0]
	for i := range readers[1:] {
		readers[1+i].FirstReader = &producers
	}

	if unlucky := &readers[d.IntN(len(readers))]; d.chance(0.5) {
		unlucky.addEvents(drawFaultOf(d, *unlucky, AllDead, OneHung, Freezes))
	}

	return readers
}

// drawFurtherReader draws a group with the first reader's capacity, and with a client and deploys of its own.
func drawFurtherReader(d dice, first Group, number int) Group {
	g := drawService(d, number)
	g.Topic, g.Shares, g.ReplicationFactor, g.Traffic = first.Topic, first.Shares, first.ReplicationFactor, first.Traffic
	g.Members, g.Work, g.Batch = first.Members, first.Work, first.Batch

	// A backlog is the topic's, and takes its quarter of an hour for every reader.
	g.Events = nil
	for quarter, event := range first.Events {
		own := drawHarmlessIn(d, g, quarter)
		for own.Kind == Backlog {
			own = drawHarmlessIn(d, g, quarter)
		}

		if event.Kind != Backlog {
			event = own
		}
		g.Events = append(g.Events, event)
	}

	return g
}

// drawUsersOfOneDependency has a database keep all its users waiting, once for a moment and once for minutes.
func drawUsersOfOneDependency(d dice, number int) (users []Group) {
	quarter := d.IntN(int(Watched / quarterHour))
	hiccup := Event{Kind: Hiccup, Lasts: d.duration(10*time.Second, 90*time.Second)}
	hiccup.At = drawStartIn(d, quarter, hiccup.Lasts)
	outage := Event{Kind: DependencyDown, At: d.duration(firstFault, lastFault), Lasts: d.duration(6*time.Minute, quarterHour)}

	for len(users) < usersOfOneDependency {
		g := drawService(d, number+len(users))
		g.Events[quarter] = hiccup
		g.addEvents(outage)

		users = append(users, g)
	}

	return users
}

// drawFlappingGroup repeats one fault three to five times. Some rounds are too short for an outage, and some pauses too
// short for a card to turn green.
func drawFlappingGroup(d dice, number int) Group {
	g := drawService(d, number)

	fault := Event{Kind: DependencyDown}
	if d.chance(2.0 / 3) {
		fault = drawFaultOf(d, g, AllDead, PartitionBlocked, CrashLoop)
	}

	fault.At = d.duration(firstFault, firstFault+5*time.Minute)
	for range 3 + d.IntN(3) {
		if fault.Lasts = d.duration(3*time.Minute, 7*time.Minute); fault.End() > End-settling {
			break
		}

		g.addEvents(fault)
		fault.At = fault.End() + d.duration(2*time.Minute, 10*time.Minute)
	}

	return g
}
