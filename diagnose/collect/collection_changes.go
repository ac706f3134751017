package collect

import (
	"context"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/changelog"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/readkafka"
	"github.com/kafka-oncall/kafka-oncall/diagnose/collect/watch"
)

const (
	// changesMargin is how far before the window the evidence has changes: lag may grow for an hour before it is trouble.
	changesMargin = 2 * time.Hour
	// maxEvidenceChanges bounds them.
	maxEvidenceChanges = 300
	// rereadPause is the age from which a diagnosis reads something again.
	rereadPause = 10 * time.Second
)

// openChangeLog is nil without a server, and on a replica that stands by.
func (c *collection) openChangeLog() *watch.ChangeLogReader {
	if w := c.r.watcher; w != nil && w.ChangeLog().IsOpen() {
		return w.ChangeLogReader()
	}
	return nil
}

// beginRereading brings the change log up to date on the target. The background may be minutes behind.
func (c *collection) beginRereading(ctx context.Context) section[struct{}] {
	r := c.openChangeLog()
	s := c.sweep.Sweep
	if r == nil || s == nil || c.q.past {
		return never(struct{}{})
	}

	r.NoteSweep(s, false) // here, as the collection goes on to change the sweep
	if !r.HasTopology() {
		return never(struct{}{})
	}

	subject := changelog.SubjectOf(c.q.Target)
	settings := map[diagnose.Aspect][]diagnose.Entity{}
	add := func(a diagnose.Aspect, of diagnose.Entity) {
		if len(settings[a]) < watch.ConfigsChunk && r.ChangeLog.IsDue(a, of, c.now(), rereadPause) {
			settings[a] = append(settings[a], of)
		}
	}

	switch subject.Kind {
	case diagnose.EntityTopic:
		add(diagnose.AspectTopicSettings, subject)
	case diagnose.EntityBroker:
		add(diagnose.AspectBrokerSettings, subject)
	case diagnose.EntityGroup:
		add(diagnose.AspectGroupSettings, subject)
		if g := s.Groups[subject.Name]; g != nil {
			for _, topic := range g.ListNeededTopics() {
				add(diagnose.AspectTopicSettings, changelog.Topic(topic))
			}
		}
	default:
	}

	return begin(c.r, "journal", func(readkafka.Failure) struct{} { return struct{}{} }, func() struct{} {
		ctx, cancel := context.WithTimeout(ctx, c.r.cfg.Budget/5)
		defer cancel()
		r.Reread(ctx, settings, rereadPause)
		return struct{}{}
	})
}

// addChanges puts into the evidence what the change log has on the target, and into the change log what only the evidence shows.
func (c *collection) addChanges(e *diagnose.Evidence) {
	subject := changelog.SubjectOf(e.Target)
	from := c.q.sp.From.Add(-changesMargin)
	around := changelog.Surround(e, subject)
	dated, compared := changelog.FindDated(e, subject, from)
	j := changelog.New()

	if r := c.openChangeLog(); r != nil {
		j, compared = r.ChangeLog, append(compared, r.ChangeLog.Coverage(around, c.now())...)
	} else {
		members, history := changelog.FindMembers(e, subject)
		uncompared := slices.DeleteFunc(changelog.Uncompared(around, readkafka.ReadingSkipped("only a working server keeps earlier readings")), func(x diagnose.Comparison) bool {
			return len(history) > 0 && x.Aspect == diagnose.AspectGroups
		})
		dated, compared = append(dated, members...), slices.Concat(compared, history, uncompared)
	}

	j.Add(e.At, dated...)

	// The cause may turn out to be a broker, and a broker's trouble may be about any topic.
	list := j.List(from, e.At, func(x diagnose.Change) bool {
		if c.q.past && x.To.After(e.At) {
			return false
		}
		return x.Of.Kind == diagnose.EntityBroker || changelog.Touches(x, around) != diagnose.No ||
			(subject.Kind == diagnose.EntityBroker && x.Of.Kind == diagnose.EntityTopic && x.Aspect != diagnose.AspectACLs)
	})

	e.Changes = new(changelog.Bound(diagnose.Changes{From: from, List: list, Compared: compared}, maxEvidenceChanges))
}
