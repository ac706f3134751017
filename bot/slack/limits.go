package slack

// What Slack accepts in one message. Lengths are counted here in UTF-16 units
// unless said otherwise: Slack does not say what it counts, and that is never
// less than code points.
const (
	// MaxBlocks is the number of blocks of a message.
	MaxBlocks = 50
	// MaxHeader is a header block's plain text.
	MaxHeader = 150
	// MaxSection is a section's text, and that of any text object.
	MaxSection = 3000
	// MaxContextElements and MaxActionElements are elements of one block.
	MaxContextElements = 10
	MaxActionElements  = 25
	// MaxButtonText, MaxButtonValue, MaxActionID and MaxAccessibilityLabel
	// belong to a button.
	MaxButtonText         = 75
	MaxButtonValue        = 2000
	MaxActionID           = 255
	MaxAccessibilityLabel = 75
	// MaxURL is Slack's bound for a button's url; longer links become text.
	MaxURL = 3000
	// MaxText is the text beside the blocks in bytes, after escaping. chat.update
	// refuses more than 4,000 bytes (msg_too_long), seen by others; documented
	// is only the cut of a post at 40,000 characters.
	MaxText = 3800
	// MaxTotal is all text of all blocks together. Slack's own limit is not
	// documented; failures were seen from 11,341 characters on
	// (msg_blocks_too_long).
	MaxTotal = 10000
)

// What Slack shows of buttons: it folds the rest of a row away, and may cut a label.
const shownInRow, shownOfLabel = 5, 30

// Bounds of our own, so that the card fits one phone screen. What is never
// dropped adds up to less than MaxTotal, so there is always room for it:
// notice, title, subject, summary, what to do, buttons, footers.
const (
	maxNotice     = 1000
	maxTitle      = MaxHeader
	maxSubject    = 300
	maxSummary    = 900
	maxNext       = 900
	maxCommand    = 800
	maxAdvice     = 400
	maxFooter     = 250
	maxFooters    = 6 // a card's three lines, and three remarks on its delivery
	maxButtons    = MaxActionElements
	maxButtonText = 3200
	maxDetail     = 120
	maxLine       = 900
	// chartRoom is put aside for the labels of a chart.
	chartRoom = 300
	// omission is the room for one remark on what was left out, omissions for
	// all of them.
	omission  = 60
	omissions = 400
)
