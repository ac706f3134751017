package bot

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/incident"
	"github.com/kafka-oncall/kafka-oncall/bot/store"
	"github.com/kafka-oncall/kafka-oncall/diagnose/ledger"
)

// lessonTaker is what a Collector may also be: it judges groups by what people have said of them.
type lessonTaker interface {
	SetLessons(all []ledger.Lesson)
	// IsConfigured reports whether the configuration has a rule for a group. That wins over a lesson.
	IsConfigured(cluster, group string) bool
}

// topicRuler is what a Collector may also be: it knows whether the configuration has a rule for a topic.
type topicRuler interface {
	IsTopicConfigured(cluster, topic string) bool
}

// jobKept is how long a job's lesson outlives its group. Kafka deletes an empty group after a week, and the next run
// brings it back.
const jobKept = 30 * 24 * time.Hour

// groupRef names a group in its cluster, or else a topic.
type groupRef struct {
	Cluster string `json:"cluster"`
	Group   string `json:"group"`
	Topic   string `json:"topic,omitempty"`
}

func (g groupRef) subject() incident.Subject {
	if g.Topic != "" {
		return incident.Subject{Kind: incident.SubjectTopic, Name: g.Topic}
	}
	return incident.Subject{Kind: incident.SubjectGroup, Name: g.Group}
}

// describe is for [findNamed].
func (g groupRef) describe() (cluster string, names []string) {
	return g.Cluster, []string{g.subject().Name}
}

// configKey is where the configuration has rules for it.
func (g groupRef) configKey() string { return "clusters[]." + string(g.subject().Kind) + "s" }

// lesson is a lesson with the row that holds it.
type lesson struct {
	ledger.Lesson
	row store.Lesson
}

func (l lesson) ref() groupRef { return groupRef{l.Cluster, l.Group, l.Topic} }

// logAttrs say who taught what, and until when.
func (l lesson) logAttrs() []any {
	sub := l.ref().subject()
	attrs := []any{"cluster", l.Cluster, string(sub.Kind), sub.Name, "by", l.By}
	if l.IsJob() {
		return append(attrs, "lesson", "job", "period", l.Period.String())
	}
	return append(attrs, "lesson", "ignore", "until", l.Until)
}

func (s *Server) isConfigured(g groupRef) bool {
	if g.Topic != "" {
		ruler, ok := s.deps.Collector.(topicRuler)
		return ok && ruler.IsTopicConfigured(g.Cluster, g.Topic)
	}
	taker, ok := s.deps.Collector.(lessonTaker)
	return ok && taker.IsConfigured(g.Cluster, g.Group)
}

// readLessons returns the lessons that hold, and those that have expired.
func (s *Server) readLessons(ctx context.Context) (holding, expired []lesson, err error) {
	rows, err := s.store.Lessons(ctx)
	for _, row := range rows {
		l := lesson{row: row}
		if json.Unmarshal(row.Body, &l.Lesson) == nil && row.Expires.After(s.deps.Now()) {
			holding = append(holding, l)
		} else {
			expired = append(expired, l)
		}
	}
	return holding, expired, err
}

// applyLessons hands the stored lessons and plans to the Collector.
func (s *Server) applyLessons(ctx context.Context) {
	s.applying.Lock() // an older reading must not be handed over last
	defer s.applying.Unlock()
	s.applyPlans(ctx)
	taker, ok := s.deps.Collector.(lessonTaker)
	if !ok {
		return
	}
	holding, _, err := s.readLessons(ctx)
	if err != nil {
		s.metrics.storeError(err)
		s.deps.Log.Warn("the overrides for groups could not be read; those read before still hold", "error", err)
		return
	}
	all := make([]ledger.Lesson, len(holding))
	for i, l := range holding {
		all[i] = l.Lesson
	}
	taker.SetLessons(all)
}

// followLessons runs on every replica: one that stands by serves the metrics of the shipped rules, too.
func (s *Server) followLessons(ctx context.Context) {
	every := time.Minute
	if s.shared() {
		every = 5 * time.Second
	}
	for s.sleep(ctx, every, nil); !s.stopping(ctx); s.sleep(ctx, every, nil) {
		s.applyLessons(ctx)
	}
}

// tidyLessons removes the lessons that have expired, and renews those of jobs whose groups exist.
func (s *Server) tidyLessons(ctx context.Context) error {
	holding, expired, err := s.readLessons(ctx)
	if err != nil {
		return err
	}
	renewed := s.deps.Now().Add(jobKept)
	groups := map[string][]string{}
	jobs := slices.DeleteFunc(holding, func(l lesson) bool {
		if !l.IsJob() || renewed.Sub(l.row.Expires) < 24*time.Hour {
			return true
		}
		if _, listed := groups[l.Cluster]; !listed {
			groups[l.Cluster] = s.listGroupNames(ctx, l.Cluster)
		}
		return !slices.Contains(groups[l.Cluster], l.Group)
	})
	if len(jobs)+len(expired) == 0 {
		return nil
	}
	err = s.store.Update(ctx, "renewing and removing overrides", func(tx *store.Tx) error {
		for _, l := range jobs {
			if err := tx.RenewLesson(ctx, l.row, renewed); err != nil {
				return err
			}
		}
		for _, l := range expired {
			if err := tx.DropLesson(ctx, l.row); err != nil {
				return err
			}
		}
		return nil
	})
	if err != nil {
		return err
	}
	for _, l := range expired {
		s.deps.Log.Info("lesson expired", l.logAttrs()...)
	}
	return nil
}

func (s *Server) listGroupNames(ctx context.Context, cluster string) []string {
	lister, ok := s.deps.Collector.(nameLister)
	if !ok {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, namesWait)
	defer cancel()
	return lister.Names(ctx, cluster).Groups
}

// readLessons returns the lessons that hold, as the batch left them.
func (b *batch) readLessons(ctx context.Context) (map[groupRef]lesson, error) {
	holding, _, err := b.s.readLessons(ctx)
	if err != nil {
		b.s.deps.Log.Error("the overrides for groups could not be read", "error", err)
		return nil, err
	}
	all := map[groupRef]lesson{}
	for _, l := range holding {
		all[l.ref()] = l
	}
	for g, l := range b.lessons {
		if all[g] = l; l.At.IsZero() {
			delete(all, g)
		}
	}
	return all, nil
}

// teach stores a lesson in place of the group's last, and closes the group's cards.
func (b *batch) teach(taught ledger.Lesson) error {
	body, err := json.Marshal(taught)
	if err != nil {
		return fmt.Errorf("encoding the override for %s: %w", lesson{Lesson: taught}.ref().subject(), err)
	}
	// Quoted, as a group id may hold bytes that PostgreSQL's text can't.
	l := lesson{taught, store.Lesson{Cluster: taught.Cluster, Group: strconv.Quote(taught.Group), Expires: taught.Until, Body: body}}
	d := incident.Dismissal{Reason: incident.AsIgnored, By: l.By, ByID: l.ByID, Group: l.Group, Topic: l.Topic, Period: l.Period, Retired: l.Retired, Until: l.Until}
	if l.Topic != "" {
		l.row.Group = "topic " + strconv.Quote(l.Topic) // no group's key begins so
	}
	if l.IsJob() {
		l.row.Expires, d.Reason = l.At.Add(jobKept), incident.AsJob
	}
	b.lessons[l.ref()] = l
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.SaveLesson(ctx, l.row) })
	b.announceLesson(func() { b.s.deps.Log.Info("lesson taught", l.logAttrs()...) })
	for _, st := range b.s.index.All() {
		switch {
		case hasEnded(st):
		case slices.Contains(b.s.listGroups(st), l.ref()):
			b.step(st, incident.Dismissed{Dismissal: d})
		case slices.Contains(b.s.listTopics(st), l.ref()):
			b.dismissTopic(st, d)
		}
	}
	return nil
}

// undoLesson removes a lesson, and takes back what it did to cards.
func (b *batch) undoLesson(l lesson, by string) {
	b.lessons[l.ref()] = lesson{}
	b.inTransaction(func(ctx context.Context, tx *store.Tx) error { return tx.DropLesson(ctx, l.row) })
	b.announceLesson(func() { b.s.deps.Log.Info("lesson undone", append(l.logAttrs(), "undone_by", by)...) })
	for _, st := range b.s.index.All() {
		if st.Dismissal != nil && b.s.refOfDismissal(st) == l.ref() {
			b.step(st, incident.Unmuted{By: by})
		}
	}
}

// announceLesson tells the Collector and the log of a change, once it is committed.
func (b *batch) announceLesson(log func()) {
	b.afterCommit(func() {
		b.s.applyLessons(b.s.ops)
		log()
	})
}

// refIn names a group in an incident's cluster.
func (s *Server) refIn(st incident.State, group string) groupRef {
	return groupRef{Cluster: s.cfg().nameCluster(st.Cluster), Group: group}
}

// refOfDismissal names the group or topic for which a card was closed.
func (s *Server) refOfDismissal(st incident.State) groupRef {
	ref := s.refIn(st, st.Dismissal.Group)
	ref.Topic = st.Dismissal.Topic
	return ref
}

// listGroups lists the groups that a card is about. Those that a broker's trouble only affects are not among them.
func (s *Server) listGroups(st incident.State) (groups []groupRef) {
	for _, sub := range listOwnSubjects(st) {
		if sub.Kind == incident.SubjectGroup {
			groups = append(groups, s.refIn(st, sub.Name))
		}
	}
	return groups
}

// listOwnSubjects lists what a card is about, the leading group first.
func listOwnSubjects(st incident.State) (subjects []incident.Subject) {
	add := func(sub incident.Subject) {
		if !slices.Contains(subjects, sub) {
			subjects = append(subjects, sub)
		}
	}
	if st.Lead.Kind == incident.SubjectGroup {
		add(st.Lead)
		for _, x := range st.Standings {
			if x.Course.Ailed {
				add(x.Subject)
			}
		}
	}
	for _, sub := range st.Subjects {
		add(sub)
	}
	return subjects
}
