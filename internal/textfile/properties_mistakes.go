package textfile

import (
	"fmt"
	"slices"
	"strings"
	"unicode"
)

// isInvisible is what web pages and chats put into copied text, and no reader takes for a blank.
func isInvisible(r rune) bool {
	return r > unicode.MaxASCII && (unicode.IsSpace(r) || unicode.Is(unicode.Cf, r))
}

// CutInvisible returns the first visible stretch of a key.
func CutInvisible(key string) string {
	key = strings.TrimLeftFunc(key, isInvisible)
	if i := strings.IndexFunc(key, isInvisible); i >= 0 {
		return key[:i]
	}
	return key
}

// DescribeInvisible names an invisible character in the key, or at an end of the value.
// It returns "" if there is none.
func (e Property) DescribeInvisible() string {
	text := []rune(e.Key)
	where := "key"
	if value := []rune(strings.Trim(e.Value, " \t")); !slices.ContainsFunc(text, isInvisible) && len(value) > 0 {
		text = []rune{value[0], value[len(value)-1]}
		where = "value"
	}

	i := slices.IndexFunc(text, isInvisible)
	if i < 0 {
		return ""
	}

	return fmt.Sprintf("an invisible character (%U) is part of the %s", text[i], where)
}

// HasBlocks recognises a JAAS or HOCON file, which parses as properties and means something else.
func HasBlocks(entries []Property) bool {
	opens := slices.IndexFunc(entries, func(e Property) bool { return strings.HasSuffix(strings.TrimSpace(e.Key+e.Value), "{") })
	return opens >= 0 && slices.ContainsFunc(entries[opens:], func(e Property) bool { return e.Key == "}" || e.Key == "};" })
}
