package lost

import (
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/facts"
	"github.com/kafka-oncall/kafka-oncall/diagnose/timeline"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
)

// StateLoss is when a coordinator forgot a group that had members, so that its generation starts over.
type StateLoss struct {
	timeline.Span
	// Members is how many the group had before.
	Members int
	// IsUnlisted says that no member has joined it again, and HadEpoch that it was a KIP-848 group.
	IsUnlisted, HadEpoch bool
	// ByErrorsOnly says that only a rise of GROUP_ID_NOT_FOUND shows it.
	ByErrorsOnly bool

	Citation diagnose.Citation
}

// findStateLoss returns the latest loss of the group's state in the window, or nil.
func (g *Group) findStateLoss() (latest *StateLoss) {
	for _, loss := range slices.Concat(g.listFalls(), g.findRecreation(), g.findVanishing(), g.findGroupNotFound()) {
		isInWindow := loss.To.After(g.cluster.From()) && !loss.To.After(g.now())
		if isInWindow && (latest == nil || loss.To.After(latest.To)) {
			latest = &loss
		}
	}

	return latest
}

// listFalls finds generations and epochs that fell. Two coordinators' clocks can put records in the wrong order, so a
// small fall counts only if requests were rejected too.
func (g *Group) listFalls() (losses []StateLoss) {
	add := func(fall timeline.Step, span timeline.Span, now, before string, hadEpoch bool) {
		words := fmt.Sprintf("%s at %s after %s with %s", now, say.Clock(span.To), before, say.Plural(len(fall.Before.IDs), "member", "members"))
		losses = append(losses, StateLoss{
			Span: span, Members: len(fall.Before.IDs), HadEpoch: hadEpoch, Citation: facts.Cite(fall.After.Path, words, fall.After.Reading),
		})
	}
	wereRejected := func() bool { return g.CountLostStateErrors(g.cluster.From()).N > 0 }

	for _, fall := range g.Membership.ListGenerationFalls() {
		before, now := fall.Before.Generation, fall.After.Generation
		if now < before && now <= firstGenerations && (before-now > 1 || wereRejected()) {
			span := timeline.Span{From: fall.Before.At(), To: fall.After.At()}
			add(fall, span, fmt.Sprint("generation ", now), fmt.Sprint("generation ", before), false)
		}
	}

	for _, fall := range g.Membership.ListEpochFalls() {
		before, now := fall.Before.Epoch, fall.After.Epoch
		span := timeline.Span{From: fall.Before.Until, To: fall.After.From}

		switch {
		case now < 0 && len(fall.After.Members) == 0 && wereRejected():
			add(fall, span, string(fall.After.State)+" without members", fmt.Sprint("epoch ", before), true)
		case now >= 0 && (2*now <= before || wereRejected()):
			add(fall, span, fmt.Sprint("epoch ", now), fmt.Sprint("epoch ", before), true)
		}
	}

	return losses
}

// findRecreation finds a first generation that follows a snapshot with members. An empty group may have been deleted on
// purpose, and a static member's restart rewrites the record of its generation.
func (g *Group) findRecreation() []StateLoss {
	first := g.Membership.ListingOf(0)
	if !g.HasRecords() || first.Generation > firstGenerations || first.Tombstone {
		return nil
	}

	before, found := g.Membership.FindSettledSnapshot(first.At().Add(-2 * slack))
	if !found || before.State == diagnose.GroupEmpty || first.From.Before(before.Until) {
		return nil
	}
	if first.Generation > 1 && (slices.ContainsFunc(before.IDs, first.Has) || g.CountLostStateErrors(before.Until).N == 0) {
		return nil
	}

	words := fmt.Sprintf("its history starts over with generation %d at %s; before, it was Stable with %s",
		first.Generation, say.Clock(first.At()), say.Plural(len(before.IDs), "member", "members"))

	return []StateLoss{{
		Span: timeline.Span{From: before.Until, To: first.At()}, Members: len(before.IDs), Citation: facts.Cite(first.Path, words, first.Reading),
	}}
}

// findVanishing finds a group that no broker lists, although it just had members. A deleted one leaves a tombstone.
func (g *Group) findVanishing() []StateLoss {
	last, _ := diagnose.LastSnapshot(g.Group)
	if !diagnose.IsUnlisted(g.Group) || g.History.Status != diagnose.StatusEmpty || len(last.Members) == 0 {
		return nil
	}

	words := fmt.Sprintf("no broker lists the group at %s, and it was %s with %s at %s",
		say.Clock(g.AsOf), last.State, say.Plural(len(last.Members), "member", "members"), say.Clock(facts.Until(last)))

	return []StateLoss{{
		Span: timeline.Span{From: facts.Until(last), To: g.AsOf}, Members: len(last.Members), HadEpoch: last.Epoch > 0, IsUnlisted: true,
		Citation: facts.Cite(diagnose.PathOfGroup(g.ID, "status"), words, g.Reading),
	}}
}

// findGroupNotFound tells an old group from a new one by the errors that its members get from Kafka 4.0 on.
func (g *Group) findGroupNotFound() []StateLoss {
	created, isUnseen := g.FindUnseenCreation()
	if !isUnseen || g.Broker() == nil {
		return nil
	}

	span := timeline.Span{From: created.Add(-GroupLoadTime), To: created}
	for _, signal := range []diagnose.Signal{diagnose.SignalCommit69, diagnose.SignalGroupBeat69} {
		if n := g.Broker().Counter(signal).Increase(span.From, created.Add(2*g.Broker().Scrapes.Every)); n > 0 {
			last, _ := diagnose.LastRecord(g.Group)
			words := fmt.Sprintf("%s with GROUP_ID_NOT_FOUND right before the group's first record, of %s",
				say.Plural(n, "request was rejected", "requests were rejected"), say.Clock(created))

			return []StateLoss{{Span: span, Members: len(last.Members), ByErrorsOnly: true, Citation: g.Broker().Cite(signal, words)}}
		}
	}

	return nil
}

// FindUnseenCreation reports whether the group was created in the window with nobody watching before. It may then be an
// old one that lost its state, unless it began at offset 0.
func (g *Group) FindUnseenCreation() (at time.Time, isUnseen bool) {
	if !g.HasRecords() || g.commits.BeginAtZero() {
		return at, false
	}

	first, _ := g.Membership.FindOpeningRecord()
	at = first.At()

	createsGroup := !first.Tombstone && first.Generation <= firstGenerations && (len(first.Members) > 0 || first.Generation <= 0)
	wasSeenBefore := g.cluster.WatchedSince(at) || g.Listings[0].Until.Before(at.Add(-2*slack))

	return at, createsGroup && at.After(g.cluster.From()) && !at.After(g.now()) && !wasSeenBefore
}

// LostStateErrors are the requests that a coordinator rejected because it lacked a group's state: with ILLEGAL_GENERATION
// up to 3.9, and with GROUP_ID_NOT_FOUND from 4.0 on.
type LostStateErrors struct {
	N float64
	// AreVisible says that such errors would have been seen.
	AreVisible bool
	Citation   diagnose.Citation
}

// CountLostStateErrors counts those errors since a moment.
func (g *Group) CountLostStateErrors(since time.Time) (rejected LostStateErrors) {
	broker := g.Broker()
	if broker == nil {
		return rejected
	}

	for _, signal := range diagnose.LostStateSignals {
		counter := broker.Counter(signal)
		rejected.AreVisible = rejected.AreVisible || (counter.Known && !counter.Since.After(since))

		if n := counter.Increase(since, counter.Last); n > 0 {
			words := fmt.Sprintf("%s at broker %d since %s", say.Plural(n, "request rejected", "requests rejected"), broker.ID, say.Clock(since))
			rejected.N += n
			rejected.Citation = broker.Cite(signal, words)
		}
	}

	return rejected
}
