package slackdouble

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode/utf8"
)

// trigger lets the app open one modal for the person who did something.
type trigger struct {
	user string
	born time.Time
	used bool
}

// trigger makes one; d.mu is held.
func (d *Double) trigger(user string) string {
	id := d.id("trigger")
	d.triggers[id] = &trigger{user: user, born: d.opts.Now()}
	return id
}

// Modal is a form that somebody sees.
type Modal struct {
	ID, User string
	Title    string
	Submit   string
	Inputs   []Input
	view     object
}

// Input is a field of a modal.
type Input struct {
	BlockID, ActionID, Label, Hint string
	Optional, Multiline            bool
	// Error is what the app has found wrong with its last answer.
	Error string
	// Value is what stands in it at first. Options are there for a choice, as
	// value and label.
	Value     string
	Options   [][2]string
	MaxLength int
}

func (d *Double) openView(c *call) object {
	t := d.triggers[c.args["trigger_id"]]
	switch {
	case t == nil:
		return fail("invalid_trigger_id")
	case t.used:
		return fail("exchanged_trigger_id")
	case d.opts.Now().Sub(t.born) > d.lim.TriggerLife:
		return fail("expired_trigger_id")
	}
	var view object
	if json.Unmarshal([]byte(c.args["view"]), &view) != nil {
		return failWith("invalid_arguments", "[ERROR] view is no object")
	}
	if errs := checkView(view, d.lim); len(errs) > 0 {
		return failWith("invalid_arguments", errs...)
	}
	t.used = true
	m := &Modal{ID: d.id("V"), User: t.user, Title: textOf(view["title"]), Submit: textOf(view["submit"]), Inputs: inputs(view), view: view}
	d.modals[t.user] = m
	d.note(Entry{Kind: Opened, User: t.user, Detail: m.Title})
	return object{"ok": true, "view": d.viewWire(m, nil)}
}

// checkView says what Slack would refuse about a modal.
func checkView(view object, lim Limits) []string {
	c := &blockCheck{lim: lim, blockIDs: map[string]bool{}, modal: true}
	c.keys("/view", view, "title blocks", "submit close callback_id private_metadata clear_on_close notify_on_close external_id")
	if view["type"] != "modal" {
		c.fail("/view/type", "must be modal")
	}
	for _, k := range []string{"title", "submit", "close"} {
		if v, there := view[k]; there {
			c.text("/view/"+k, v, "plain_text", 1, lim.ModalTitle)
		}
	}
	if v, there := view["callback_id"]; there {
		c.str("/view/callback_id", v, 1, lim.CallbackID)
	}
	if v, there := view["private_metadata"]; there {
		c.str("/view/private_metadata", v, 0, lim.PrivateState)
	}
	for i, b := range c.list("/view/blocks", view["blocks"], 1, lim.ModalBlocks) {
		if o, ok := b.(object); ok {
			c.block(fmt.Sprintf("/view/blocks/%d", i), o)
		} else {
			c.fail(fmt.Sprintf("/view/blocks/%d", i), "must be an object")
		}
	}
	if _, there := view["submit"]; !there && c.inputs > 0 {
		c.fail("/view/submit", "required where there are inputs")
	}
	return c.errs
}

// input checks an input block, which messages can't hold.
func (c *blockCheck) input(path string, b object) {
	if !c.modal {
		c.fail(path+"/type", "unsupported type: input")
		return
	}
	c.inputs++
	if !c.keys(path, b, "label element", "hint optional dispatch_action block_id") {
		return
	}
	c.text(path+"/label", b["label"], "plain_text", 1, c.lim.InputLabel)
	if hint, there := b["hint"]; there {
		c.text(path+"/hint", hint, "plain_text", 1, c.lim.InputLabel)
	}
	c.element(path+"/element", b["element"], "plain_text_input static_select checkboxes radio_buttons")
}

func (c *blockCheck) textInput(path string, o object) {
	c.keys(path, o, "", "action_id placeholder initial_value multiline min_length max_length dispatch_action_config focus_on_load")
	if p, there := o["placeholder"]; there {
		c.text(path+"/placeholder", p, "plain_text", 1, c.lim.Placeholder)
	}
	if most, there := o["max_length"].(float64); there && (most < 1 || int(most) > c.lim.InputText) {
		c.fail(path+"/max_length", "must be 1 to %d", c.lim.InputText)
	}
}

// initial must be one of the options, to the letter.
func (c *blockCheck) initial(path string, v, options any) {
	list, _ := options.([]any)
	same := func(o any) bool {
		a, _ := json.Marshal(o)
		b, _ := json.Marshal(v)
		return string(a) == string(b)
	}
	if v != nil && !slices.ContainsFunc(list, same) {
		c.fail(path, "is none of the options")
	}
}

func inputs(view object) []Input {
	var out []Input
	blocks, _ := view["blocks"].([]any)
	for _, b := range blocks {
		o, _ := b.(object)
		e, _ := o["element"].(object)
		if o["type"] != "input" || e == nil {
			continue
		}
		in := Input{Label: textOf(o["label"]), Hint: textOf(o["hint"])}
		in.BlockID, _ = o["block_id"].(string)
		in.ActionID, _ = e["action_id"].(string)
		in.Optional, _ = o["optional"].(bool)
		in.Multiline, _ = e["multiline"].(bool)
		in.Value, _ = e["initial_value"].(string)
		if most, ok := e["max_length"].(float64); ok {
			in.MaxLength = int(most)
		}
		options, _ := e["options"].([]any)
		for _, x := range options {
			opt, _ := x.(object)
			value, _ := opt["value"].(string)
			in.Options = append(in.Options, [2]string{value, textOf(opt["text"])})
		}
		if first, ok := e["initial_option"].(object); ok {
			in.Value, _ = first["value"].(string)
		}
		out = append(out, in)
	}
	return out
}

// Modal is what somebody has open, nil without one.
func (d *Double) Modal(user string) *Modal {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.modals[user]
}

// Text is all that a modal says above its fields.
func (m *Modal) Text() string {
	var out []string
	blocks, _ := m.view["blocks"].([]any)
	for _, b := range blocks {
		if o, _ := b.(object); o["type"] != "input" {
			out = append(out, blockLines(o)...)
		}
	}
	return strings.Join(out, "\n")
}

// Dismiss closes a modal without an answer.
func (d *Double) Dismiss(user string) {
	d.mu.Lock()
	defer d.mu.Unlock()
	delete(d.modals, user)
}

// Submit fills in the open modal: values by the label of their field, choices by
// their label or value. What isn't named stays as it is.
func (d *Double) Submit(user string, values map[string]string) (*Delivery, error) {
	d.mu.Lock()
	m := d.modals[user]
	if m == nil {
		d.mu.Unlock()
		return nil, fmt.Errorf("slackdouble: %s has no modal open", user)
	}
	state := object{}
	for label := range values {
		if !slices.ContainsFunc(m.Inputs, func(in Input) bool { return in.Label == label }) {
			d.mu.Unlock()
			return nil, fmt.Errorf("slackdouble: the modal has no field %q", label)
		}
	}
	filled := *m
	filled.Inputs = slices.Clone(m.Inputs)
	for i, in := range m.Inputs {
		given, there := values[in.Label]
		if !there {
			given = in.Value
		}
		answer, err := in.answer(given)
		if err != nil {
			d.mu.Unlock()
			return nil, fmt.Errorf("slackdouble: %s: %w", in.Label, err)
		}
		state[in.BlockID] = object{in.ActionID: answer}
		filled.Inputs[i].Value = given
	}
	delete(d.modals, user)
	u := d.users[user]
	d.note(Entry{Kind: Submitted, User: user, Detail: m.Title})
	payload := object{
		"type": "view_submission", "team": object{"id": teamID, "domain": "double"}, "api_app_id": appID, "token": "fixed",
		"user":       object{"id": u.ID, "username": u.Name, "name": u.Name, "team_id": u.team()},
		"trigger_id": d.trigger(user), "view": d.viewWire(m, state), "response_urls": []any{},
		"is_enterprise_install": false, "enterprise": nil,
	}
	d.mu.Unlock()
	v := newDelivery("interactive", "answer to "+m.Title, func(*link) object { return payload })
	v.form = &filled
	d.dispatch(v)
	return v, nil
}

// answer is a field's part of the state.
func (in Input) answer(given string) (object, error) {
	if len(in.Options) > 0 {
		for _, o := range in.Options {
			if given == o[0] || given == o[1] {
				return object{"type": "static_select", "selected_option": object{"text": object{"type": "plain_text", "text": o[1], "emoji": true}, "value": o[0]}}, nil
			}
		}
		if given == "" && in.Optional {
			return object{"type": "static_select", "selected_option": nil}, nil
		}
		return nil, fmt.Errorf("there is no %q to choose", given)
	}
	switch n := utf8.RuneCountInString(given); {
	case given == "" && !in.Optional:
		return nil, fmt.Errorf("has to be filled in")
	case in.MaxLength > 0 && n > in.MaxLength:
		return nil, fmt.Errorf("takes %d characters", in.MaxLength)
	case given == "":
		return object{"type": "plain_text_input", "value": nil}, nil
	}
	return object{"type": "plain_text_input", "value": given}, nil
}

// viewWire is a view as Slack shows it to apps.
func (d *Double) viewWire(m *Modal, state object) object {
	o := object{
		"id": m.ID, "team_id": teamID, "app_id": appID, "bot_id": botID, "root_view_id": m.ID, "previous_view_id": nil,
		"hash": "1.double", "state": object{"values": state}, "private_metadata": "", "callback_id": "", "external_id": "",
		"clear_on_close": false, "notify_on_close": false, "close": nil, "submit": nil,
	}
	if state == nil {
		o["state"] = object{"values": object{}}
	}
	for k, v := range m.view {
		o[k] = v
	}
	return o
}
