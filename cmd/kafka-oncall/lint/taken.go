package lint

import (
	"fmt"
	"slices"
	"strings"
)

// describeIgnored words a key without effect. Its fix never moves it onto a key that the
// file sets, since that would overwrite a setting that works.
func (c *checker) describeIgnored(s *setting) note {
	n := *s.ignored
	if c.typos++; s.meant == "" || c.typos > maxTypos {
		return n
	}

	moved := &setting{Property: s.Property, name: s.meant, profiles: s.profiles}
	moved.resolve(c.doc.Kind)
	if taken := c.doc.findSetting(moved); taken != nil {
		n.fix = fmt.Sprintf("%s; if code of yours reads it, say --allow '%s'", describeTaken(taken), s.Key)
	} else if i := slices.IndexFunc(c.doc.settings, moved.overrides); i >= 0 {
		n.fix = fmt.Sprintf("%s=…, but only if it is to override %s, which is set already; else delete the line; if code of yours reads it, say --allow '%s'",
			s.spell(s.meant), c.doc.settings[i].Key, s.Key)
	}

	return n
}

// overrides reports whether s would replace a setting that it inherits, from another document or from all clients.
func (s *setting) overrides(base *setting) bool {
	if base.ignored != nil || base.foreign != s.foreign || (len(base.profiles) > 0 && !slices.Equal(base.profiles, s.profiles)) {
		return false
	}
	if s.foreign {
		return squash(base.path) == squash(s.path)
	}
	return base.name == s.name && (base.scope == "" || base.scope == s.scope) && strings.HasPrefix(s.client, base.client)
}

// findSetting returns the line of this document that sets the same as like, in any spelling, or nil.
func (d *Doc) findSetting(like *setting) *setting {
	if like.name == "" && like.path == "" {
		return nil
	}

	path := squash(like.path)
	setsSameKey := func(s *setting) bool {
		if s.foreign {
			return like.foreign && squash(s.path) == path
		}
		return s.name == like.name && s.scope == like.scope && s.client == like.client
	}

	for _, s := range d.settings {
		if s.inherited || s.ignored != nil {
			continue
		}

		inSamePlace := s.Section == like.Section && slices.Equal(s.profiles, like.profiles)
		if inSamePlace && setsSameKey(s) {
			return s
		}
	}

	return nil
}

func describeTaken(s *setting) string {
	return fmt.Sprintf("delete the line: %s is already set in line %d", s.Key, s.Line)
}
