package slack

import (
	"context"
	"fmt"
	"strings"
	"unicode/utf8"

	slackapi "github.com/slack-go/slack"

	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Form is a window with a few lines to read and a few fields to fill in.
type Form struct {
	// Name says what is asked; it comes back with the answer, as does State.
	Name  string
	State string
	Title string
	// Submit is the label of the button.
	Submit string
	Text   []richtext.Rich
	Fields []Field
}

// Field is a choice where it has options, and free text where it has none.
type Field struct {
	Name, Label string
	// Hint stands below in small print.
	Hint     string
	Options  []Option
	Optional bool
	// Most is how many characters free text may have.
	Most int
	// Initial is the free text that it begins with. OneLine makes it a line high.
	Initial string
	OneLine bool
}

// Option is one of a choice; the first one is chosen at first.
type Option struct{ Value, Label string }

// Submission is a form that somebody filled in.
type Submission struct {
	ID       string            `json:"id"`
	Form     string            `json:"form"`
	State    string            `json:"state"`
	Values   map[string]string `json:"values"`
	UserID   string            `json:"user_id"`
	UserName string            `json:"user_name,omitempty"`
}

// Bounds of a form.
const (
	maxFormTitle  = 24
	maxFormOption = 75
	maxOptions    = 100
	maxChoice     = 150
	// MaxFormState bounds what a form carries along.
	MaxFormState = 3000
	maxFormText  = 3000
)

const methodOpenView = "views.open"

// Open shows a form to whoever did what trigger stands for. Slack gives three
// seconds for that, so it isn't tried again.
func (s *Sender) Open(ctx context.Context, trigger string, f Form) error {
	if len(f.State) > MaxFormState {
		return fmt.Errorf("opening a form in Slack: it carries %d characters, allowed are %d: %w", len(f.State), MaxFormState, ErrRefused)
	}
	return s.call(ctx, methodOpenView, "opening a form in Slack", func() error {
		_, err := s.api.get().OpenViewContext(ctx, trigger, modal(f))
		return err
	})
}

func modal(f Form) slackapi.ModalViewRequest {
	v := slackapi.ModalViewRequest{
		Type: slackapi.VTModal, CallbackID: f.Name, PrivateMetadata: f.State,
		Title: label(f.Title, maxFormTitle), Submit: label(f.Submit, maxFormTitle), Close: label("Cancel", maxFormTitle),
	}

	for _, line := range f.Text {
		if text := rich(line, maxFormText); text != "" {
			v.Blocks.BlockSet = append(v.Blocks.BlockSet, section(text))
		}
	}

	for _, field := range f.Fields {
		v.Blocks.BlockSet = append(v.Blocks.BlockSet, input(field))
	}

	return v
}

func label(text string, most int) *slackapi.TextBlockObject {
	no := false
	return &slackapi.TextBlockObject{Type: slackapi.PlainTextType, Text: plain(richtext.T(text), most), Emoji: &no}
}

func input(f Field) *slackapi.InputBlock {
	var hint *slackapi.TextBlockObject
	if f.Hint != "" {
		hint = label(f.Hint, maxFormText/2)
	}

	var element slackapi.BlockElement
	if len(f.Options) == 0 {
		text := slackapi.NewPlainTextInputBlockElement(nil, f.Name)
		text.Multiline = !f.OneLine
		text.MaxLength = f.Most
		text.InitialValue = f.Initial
		element = text
	} else {
		var options []*slackapi.OptionBlockObject
		for _, o := range f.Options[:min(len(f.Options), maxOptions)] {
			if o.Value != "" && len(o.Value) <= maxChoice && opaque.MatchString(o.Value) {
				options = append(options, slackapi.NewOptionBlockObject(o.Value, label(o.Label, maxFormOption), nil))
			}
		}

		choice := slackapi.NewOptionsSelectBlockElement(slackapi.OptTypeStatic, nil, f.Name, options...)
		if len(options) > 0 && !f.Optional {
			choice.InitialOption = options[0]
		}

		element = choice
	}

	b := slackapi.NewInputBlock(f.Name, label(f.Label, MaxButtonText), hint, element)
	b.Optional = f.Optional

	return b
}

// decodeSubmission reads a form that was sent; its view's id is used once.
func decodeSubmission(p interaction) (Submission, bool) {
	s := Submission{
		ID: "form:" + p.View.ID, Form: p.View.CallbackID, State: p.View.PrivateMetadata, Values: map[string]string{},
		UserID: p.User.ID, UserName: clip(sanitize(p.User.Name), 80),
	}

	if p.View.ID == "" || s.UserID == "" || p.View.State == nil {
		return s, false
	}

	for _, fields := range p.View.State.Values {
		for name, a := range fields {
			v := a.Value
			if a.SelectedOption.Value != "" {
				v = a.SelectedOption.Value
			}

			if utf8.RuneCountInString(v) > maxFormText {
				return s, false
			}

			s.Values[name] = strings.TrimSpace(strings.ToValidUTF8(v, "\uFFFD"))
		}
	}

	return s, true
}
