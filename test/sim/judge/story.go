package judge

import (
	"cmp"
	"fmt"
	"slices"
	"time"

	"github.com/kafka-oncall/kafka-oncall/test/sim/draw"
	"github.com/kafka-oncall/kafka-oncall/test/sim/truth"
)

const (
	// answerDelay is how long the bot may take to see a change of the groups or the leaders.
	answerDelay = 20 * time.Second
	// cardDelay is how long a card may lag behind its alert, or behind the evidence.
	cardDelay = 2 * time.Minute
	// The cards are graded every cardSample, and held to the bars without exceptions every cardGlance.
	cardSample = 3 * time.Minute
	cardGlance = 15 * time.Second
)

// Firing is a span in which the bot knew an alert to fire.
type Firing struct {
	truth.Span
	Name string
	// Broker and Group are zero for an alert that names none.
	Broker int32
	Group  string
}

// StoryRecord is what was said in a story.
type StoryRecord struct {
	Transcript []Message
	// Askers has the user who typed each of the story's questions.
	Askers []string
	Alerts []Firing
	// Diagnoses are in order of time.
	Diagnoses []truth.Diagnosis
}

// StoryVerdict is the score of a story, and each answer beside the truth.
type StoryVerdict struct {
	Verdict
	Story truth.Story
	// notes are the lines of [StoryVerdict.Tell].
	notes []note
}

// JudgeStory scores the answers and the cards of a story about fetch session caches.
func JudgeStory(story truth.Story, record StoryRecord) StoryVerdict {
	h := &storyHearing{
		Story: story, threads: readThreads(truth.Run{}, record.Transcript),
		conditions: map[cacheMoment]condition{}, verdict: Verdict{Seed: story.Seed, Stories: 1},
	}

	for i, q := range story.Questions {
		h.checkQuestion(q, findAnswer(record.Transcript, record.Askers[i]))
	}
	h.checkCards(record.Alerts)
	for _, t := range h.threads {
		h.checkFixed(t)
	}
	h.checkFound(record)

	h.noteHistory(record.Alerts)
	slices.SortStableFunc(h.verdict.Checks, func(a, b Check) int { return cmp.Compare(a.At, b.At) })
	slices.SortStableFunc(h.notes, func(a, b note) int { return cmp.Compare(a.at, b.at) })
	return StoryVerdict{Verdict: h.verdict, Story: story, notes: h.notes}
}

// silence stands for an answer or a card that never came.
var silence = card{Message: Message{Lines: []string{"(nothing)"}}, colour: noCard}

func findAnswer(transcript []Message, asker string) card {
	for _, m := range transcript {
		if m.OnlyFor == asker && !m.PromisesAnswer() {
			return readCard(m, nil)
		}
	}
	return silence
}

// findSubject returns the broker that a question or an alert names, or those of its group, or else all.
func (h *storyHearing) findSubject(broker int32, group string) []int32 {
	if broker > 0 {
		return []int32{broker}
	}
	for _, g := range h.Groups {
		if g.Name == group && g.Broker > 0 {
			return []int32{g.Broker}
		}
	}
	return listBrokers()
}

func (h *storyHearing) checkQuestion(q draw.Question, answer card) {
	s := h.findSituation(q.Way, h.findSubject(q.Broker, q.Group), q.At, answerDelay)
	h.score(s, answer, "/kafka-diagnose "+q.Text())
	h.checkThrashing(s, answer)
	h.checkBurst(s, answer)
}

// checkCards takes the channel's cards together as the answer to the alerts.
func (h *storyHearing) checkCards(alerts []Firing) {
	for at := draw.StoryLeadIn; at < draw.StoryEnd; at += cardGlance {
		subject := h.listAlerted(alerts, at)
		if len(subject) == 0 {
			continue
		}

		s := h.findSituation(h.Alert, subject, at, cardDelay)
		shown := h.listCardsAt(at)
		answer := h.chooseCard(shown, s)
		if at%cardSample == 0 {
			h.score(s, answer, "card")
		}

		h.checkThrashing(s, answer)
		for _, c := range shown {
			h.checkBurst(s, c)
		}
	}
}

// listAlerted returns the brokers that a card is due for. A cache that is too small needs its card even after its alert has ended.
func (h *storyHearing) listAlerted(alerts []Firing, at time.Duration) []int32 {
	return slices.DeleteFunc(listBrokers(), func(broker int32) bool {
		since := at - h.Caches[broker].MeasureRun(at, truth.CacheSecond.IsTooSmall)

		return !slices.ContainsFunc(alerts, func(a Firing) bool {
			return slices.Contains(h.findSubject(a.Broker, a.Group), broker) && a.From+cardDelay <= at && a.To >= since
		})
	})
}

func (h *storyHearing) listCardsAt(at time.Duration) (shown []card) {
	for _, t := range h.threads {
		for _, c := range t.cards {
			if c.At <= at && at < c.until && !c.isList() {
				shown = append(shown, c)
			}
		}
	}
	return shown
}

// chooseCard returns the best card. But where no cache has trouble, one that wrongly raises an alarm outweighs it.
func (h *storyHearing) chooseCard(shown []card, s situation) card {
	if len(shown) == 0 {
		return silence
	}

	for _, c := range shown {
		isFalseAlarm := s.condition <= burst && c.colour != green && h.gradeAnswer(c, s).mark == markWrong
		if isFalseAlarm && overlap(c.findAbout(s.subject), s.subject) {
			return c
		}
	}
	return slices.MinFunc(shown, func(a, b card) int {
		return cmp.Or(
			cmp.Compare(h.gradeAnswer(a, s).mark, h.gradeAnswer(b, s).mark),
			cmp.Compare(b.colour, a.colour),
			cmp.Compare(b.At, a.At),
		)
	})
}

func (h *storyHearing) score(s situation, answer card, source string) {
	if s.condition == open {
		h.noteAnswer(s, answer, source, "not scored")
		return
	}

	j := h.gradeAnswer(answer, s)
	if answer.colour == noCard {
		j = unsureAs("no answer")
	}

	// Without RequestMetrics, nothing shows whether a cache with room has errors.
	if h.LacksRequestMetrics && s.condition <= burst && j == unsureAs(noCause) {
		h.noteAnswer(s, answer, source, "not scored")
		return
	}
	h.noteAnswer(s, answer, source, [...]string{"right", "CAN'T TELL: ", "WRONG: "}[j.mark]+j.reason)

	check := h.newCheck(s, answer, j.reason)
	h.add(check, RightAnswers, j.mark != markRight)
	h.add(check, UnsureAnswers, j.mark == markUnsure)
	h.add(check, WrongAnswers, j.mark == markWrong)
}

func (h *storyHearing) newCheck(s situation, answer card, reason string) Check {
	return Check{
		At: s.at, Way: s.way, Kind: fmt.Sprintf("%s, %s", s.condition, reason),
		Detail: fmt.Sprintf("%s | %s", h.describeSituation(s), describeAnswer(answer)),
	}
}

func (h *storyHearing) add(c Check, bar Bar, failed bool) {
	c.Bar = bar
	c.Failed = failed
	h.verdict.Checks = append(h.verdict.Checks, c)
}

// addBreach counts each version of a card once, however long it stands.
func (h *storyHearing) addBreach(bar Bar, s situation, answer card, reason string) {
	key := breach{bar, answer.ID, answer.At}
	if slices.Contains(h.breaches, key) {
		return
	}
	h.breaches = append(h.breaches, key)

	h.add(h.newCheck(s, answer, reason), bar, true)
	h.noteAnswer(s, answer, string(s.way), fmt.Sprintf("BREAKS A BAR, %s: %s", bar.describeFailure(), reason))
}

// breach is a version of a message that has broken a bar.
type breach struct {
	bar     Bar
	message string
	version time.Duration
}

func (h *storyHearing) checkThrashing(s situation, answer card) {
	switch {
	case !h.isPastThirdWave(s):
	case answer.colour == green:
		h.addBreach(ThrashingDropped, s, answer, "green")
	case !h.isDemandHidden(s) && !h.raisesSlotsEnough(answer, s):
		h.addBreach(ThrashingDropped, s, answer, "without its step")
	}
}

// checkBurst needs no decided condition: more slots never help a cache that has had room all along.
func (h *storyHearing) checkBurst(s situation, answer card) {
	about := answer.findAbout(s.subject)
	hasRoom := !h.had(about, s.at, draw.StoryEnd, func(s truth.CacheSecond) bool {
		return isTight(s) || isTroubled(s) || s.HasLeak || s.HasShortLived
	})

	if hasRoom && h.had(about, s.at, lately, lacksLeaders) && raisesSlots.MatchString(answer.step) {
		h.addBreach(BurstsEnlarged, s, answer, "told to enlarge it")
	}
}

// checkFixed takes for a card's brokers all that its headlines have named.
func (h *storyHearing) checkFixed(t *thread) {
	var headlines string
	for _, c := range t.cards {
		headlines += c.Lines[0] + "\n"
		if !saysFixed.MatchString(c.Lines[0]) {
			continue
		}

		brokers := findBrokers(headlines)
		if len(brokers) == 0 {
			brokers = listBrokers()
		}
		tooSmall := slices.DeleteFunc(brokers, func(id int32) bool {
			return h.Caches[id].MeasureRun(c.At, truth.CacheSecond.IsTooSmall) <= answerDelay
		})
		if len(tooSmall) > 0 {
			s := situation{at: c.At, way: h.Alert, affected: tooSmall, condition: h.findCondition(tooSmall[0], c.At)}
			h.addBreach(FixedTooSoon, s, c, "the demand exceeds the capacity")
		}
	}
}
