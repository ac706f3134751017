package richtext

import "strings"

// This file writes texts as Markdown, in which nothing from outside becomes markup.

// Markdown writes a text with its styles and links.
func Markdown(r Rich) string {
	var b strings.Builder
	for _, s := range r {
		text := escapes.Replace(s.Text)
		switch s.Style {
		case Code:
			text = codeSpan(s.Text)
		case Bold:
			text = "**" + text + "**"
		case Plain:
		}

		if strings.HasPrefix(s.URL, "https://") || strings.HasPrefix(s.URL, "http://") {
			text = "[" + text + "](" + escapeURL(s.URL) + ")"
		}

		b.WriteString(text)
	}

	return b.String()
}

var escapes = strings.NewReplacer(
	`\`, `\\`, "`", "\\`", "*", `\*`, "_", `\_`, "[", `\[`, "]", `\]`, "<", "&lt;", ">", "&gt;", "|", `\|`, "#", `\#`, "~", `\~`, "@", "&#64;",
)

// MarkdownCodeBlock fences a text with more backticks than it has in a row.
func MarkdownCodeBlock(s string) string {
	fence := "```"
	for strings.Contains(s, fence) {
		fence += "`"
	}
	return fence + "\n" + s + "\n" + fence
}

// codeSpan fences a text with more backticks than it has in a row.
func codeSpan(s string) string {
	fence := "`"
	for strings.Contains(s, fence) {
		fence += "`"
	}

	if len(fence) > 1 {
		return fence + " " + s + " " + fence
	}

	return fence + s + fence
}

func escapeURL(s string) string {
	return strings.NewReplacer("(", "%28", ")", "%29", " ", "%20", "<", "%3C", ">", "%3E").Replace(Clean(s, 4000))
}
