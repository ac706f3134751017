package slack

import "strings"

// ShortcutLogs is the callback id of the entry "Diagnose these logs" in a message's menu.
const ShortcutLogs = "diagnose_logs"

// Shortcut is an entry of a message's menu that somebody chose.
type Shortcut struct {
	ID        string `json:"id"`
	Name      string `json:"name"`
	ChannelID string `json:"channel_id"`
	// ThreadTS is the thread that the message is in, or would begin.
	ThreadTS    string `json:"thread_ts"`
	Text        string `json:"text"`
	Files       []File `json:"files,omitempty"`
	UserID      string `json:"user_id"`
	UserName    string `json:"user_name,omitempty"`
	ResponseURL string `json:"response_url,omitempty"`
}

// Bounds of a message that is read. Slack's own are 40,000 characters and 10 files.
const (
	maxShortcutText = 200_000
	maxFiles        = 10
)

func decodeShortcut(p interaction) (Shortcut, bool) {
	s := Shortcut{
		ID: strings.Join([]string{"shortcut", p.Channel.ID, p.Message.TS, p.ActionTS, p.User.ID, p.CallbackID}, ":"), Name: p.CallbackID,
		ChannelID: p.Channel.ID, ThreadTS: p.Message.ThreadTS, Text: clip(gatherText(p.Message), maxShortcutText),
		UserID: p.User.ID, UserName: clip(sanitize(p.User.Name), 80), ResponseURL: p.ResponseURL,
	}

	if s.ThreadTS == "" {
		s.ThreadTS = p.Message.TS
	}

	s.Files = gatherFiles(p.Message)
	return s, s.Name == ShortcutLogs && s.UserID != "" && s.ThreadTS != ""
}
