//go:build long || postgres

package service

import (
	"strings"
	"time"

	"github.com/kafka-oncall/kafka-oncall/bot/slackdouble"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// continueAnswered shows that the No to "Are the extra writes intended?" still picks the step, until it is taken back.
func (u *upgrade) continueAnswered() {
	const stepAfterNo = "stop the extra writes"

	time.Sleep(10 * time.Minute)
	u.expectTimelines(1)
	u.expectOneThread()

	card := u.listMessages()[0]
	u.expect(card.Edits > 0, "today's code to have written the card")
	u.expect(u.names(card, slackdouble.DefaultUser), "the card to say who answered")
	u.expect(u.cardSays(stepAfterNo), "the step that follows from the answer")
	u.expect(!u.cardOffers(string(richtext.ActionNo)), "no question that has its answer")

	u.press(string(richtext.ActionWithdraw))
	time.Sleep(time.Minute)
	u.expect(u.cardOffers(string(richtext.ActionNo)), "the question again after Undo answer")
	u.expect(!u.cardSays(stepAfterNo), "no step that rests on the withdrawn answer")
}

// cardSays looks for words on the first card, wherever its lines break.
func (u *upgrade) cardSays(words string) bool {
	unwrapped := strings.Join(strings.Fields(u.listMessages()[0].Terminal()), " ")
	return strings.Contains(unwrapped, words)
}
