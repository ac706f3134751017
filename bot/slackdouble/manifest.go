package slackdouble

import (
	"fmt"
	"slices"

	"github.com/goccy/go-yaml"
)

// app is what the manifest grants.
type app struct {
	scopes   []string
	commands []string
	events   []string
	socket   bool
	clicks   bool
	// shortcuts are those of messages, by callback id, with their names.
	shortcuts map[string]string
}

// defaultApp is what the bot needs, for a double without a manifest.
func defaultApp() app {
	return app{
		scopes: []string{
			"app_mentions:read", "channels:history", "channels:join", "channels:read", "chat:write", "commands", "files:read", "files:write", "groups:history",
			"groups:read", "im:history", "usergroups:read", "users:read",
		},
		commands: []string{"/kafka-diagnose"},
		events:   []string{"app_mention", "message.im"},
		socket:   true, clicks: true,
		shortcuts: map[string]string{"diagnose_logs": "Diagnose these logs"},
	}
}

// manifest is the part of an app manifest that the double heeds.
type manifest struct {
	Features struct {
		Commands []struct {
			Command string `yaml:"command"`
		} `yaml:"slash_commands"`
		Shortcuts []struct {
			Name     string `yaml:"name"`
			Type     string `yaml:"type"`
			Callback string `yaml:"callback_id"`
		} `yaml:"shortcuts"`
	} `yaml:"features"`
	OAuth struct {
		Scopes struct {
			Bot []string `yaml:"bot"`
		} `yaml:"scopes"`
	} `yaml:"oauth_config"`
	Settings struct {
		Socket        bool `yaml:"socket_mode_enabled"`
		Interactivity struct {
			Enabled bool `yaml:"is_enabled"`
		} `yaml:"interactivity"`
		Events struct {
			Bot []string `yaml:"bot_events"`
		} `yaml:"event_subscriptions"`
	} `yaml:"settings"`
}

// maxShortcutName bounds the name in the message's menu.
const maxShortcutName = 24

func parseApp(data []byte) (app, error) {
	if len(data) == 0 {
		return defaultApp(), nil
	}
	var m manifest
	if err := yaml.Unmarshal(data, &m); err != nil {
		return app{}, fmt.Errorf("slackdouble: reading the manifest: %w", err)
	}
	a := app{
		scopes: m.OAuth.Scopes.Bot, events: m.Settings.Events.Bot,
		socket: m.Settings.Socket, clicks: m.Settings.Interactivity.Enabled, shortcuts: map[string]string{},
	}
	for _, s := range m.Features.Shortcuts {
		if len(s.Name) > maxShortcutName {
			return app{}, fmt.Errorf("slackdouble: the shortcut's name %q is longer than %d characters", s.Name, maxShortcutName)
		}
		if s.Type == "message" {
			a.shortcuts[s.Callback] = s.Name
		}
	}
	for _, c := range m.Features.Commands {
		a.commands = append(a.commands, c.Command)
	}
	return a, nil
}

func (a app) has(scope string) bool { return scope == "" || slices.Contains(a.scopes, scope) }
