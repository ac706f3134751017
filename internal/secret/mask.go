package secret

import (
	"regexp"
	"slices"
	"strings"
)

// MaskSetting hides the passwords and tokens in the value of a broker's or topic's setting. In doubt it hides too
// much, such as the rest of the value.
func MaskSetting(value string) string {
	value = maskPrivateKeys(value)
	value = maskForms(value, keyForms, settingForms)
	value = bearer.ReplaceAllString(value, "$1 "+mask)
	value = maskLogins(value)
	value = maskTokens(value)
	return maskValues(value, isLogLabel)
}

// Mask hides the passwords, tokens and record values in what a person typed or pasted. Sentences and links stay
// readable, and so does what tells the cause in a log. Masking a text twice changes nothing more.
func Mask(text string) string {
	text = maskPrivateKeys(text)
	text = maskRecords(text)
	return typedLine.ReplaceAllStringFunc(text, maskTypedLine)
}

// typedLine also ends at the fence of a code block, behind which the author's own words go on.
var typedLine = regexp.MustCompile("(?:[^`\r\n]|``?[^`\r\n])+")

func maskTypedLine(line string) string {
	line = maskForms(line, keyForms, errorForms, typedForms)
	line = bearer.ReplaceAllStringFunc(line, func(found string) string {
		words := strings.Fields(found)
		if plainWord.MatchString(words[1]) {
			return found // "basic authentication"
		}
		return words[0] + " " + mask
	})

	line = maskLogins(line)
	line = maskTokens(line)

	return maskValues(line, func(pair keyValue) bool { return isLogLabel(pair) || isSentence(pair) })
}

// IsMasked reports whether something in a text has been hidden.
func IsMasked(text string) bool { return strings.Contains(text, mask) }

// maskTokens hides the secrets that show by their own form.
func maskTokens(text string) string { return knownTokens.ReplaceAllString(text, mask) }

func maskPrivateKeys(text string) string {
	if !strings.Contains(text, "-----BEGIN") {
		return text
	}
	return privateKey.ReplaceAllString(text, "$1"+mask+"$2")
}

func maskForms(line string, tables ...[]form) string {
	lower := strings.ToLower(line)
	for _, table := range tables {
		for _, f := range table {
			if strings.Contains(lower, f.hint) {
				line = f.pattern.ReplaceAllString(line, f.kept)
			}
		}
	}

	return line
}

// maskLogins hides the user and password of database addresses such as user:pw@tcp(host). It looks at each byte once.
func maskLogins(line string) string {
	const longestLogin = 200

	if !strings.Contains(line, "@") {
		return line
	}

	var out strings.Builder
	var written, seen int
	for _, source := range dataSource.FindAllStringIndex(line, -1) {
		from := max(seen, source[0]-longestLogin)
		from += strings.LastIndexByte(line[from:source[0]], ' ') + 1
		seen = source[1]

		if at := login.FindStringIndex(line[from:source[0]]); at != nil {
			out.WriteString(line[written : from+at[0]])
			out.WriteString(mask)
			written = source[0]
		}
	}

	return out.String() + line[written:]
}

// keyValue is a key that names a secret, with its separator, and the value and the rest of the line behind it.
type keyValue struct{ key, value, rest string }

// maskValues hides the values of keys that name a secret.
func maskValues(line string, isHarmless func(keyValue) bool) string {
	var out strings.Builder
	written := 0
	for _, at := range secretValue.FindAllStringSubmatchIndex(line, -1) {
		if isHarmless(keyValue{key: line[at[2]:at[3]], value: line[at[4]:at[5]], rest: line[at[5]:]}) {
			continue
		}

		out.WriteString(line[written:at[4]])
		out.WriteString(mask)
		written = at[5]
	}

	return out.String() + line[written:]
}

// isLogLabel knows "apiKey=FETCH" and "AuthorizationException: Not authorized".
func isLogLabel(pair keyValue) bool {
	if strings.HasPrefix(strings.ToLower(pair.key), "apikey") && apiName.MatchString(pair.value) {
		return true
	}
	return strings.HasSuffix(pair.key, "Exception: ") && !strings.ContainsAny(pair.value, "=:")
}

// isSentence knows "token-service: restarted it". A password may be any word, so behind that key only the words count
// that begin a sentence.
func isSentence(pair keyValue) bool {
	key, isProse := strings.CutSuffix(strings.ToLower(pair.key), ": ")
	if !isProse || !plainWord.MatchString(pair.value) || !nextWord.MatchString(pair.rest) {
		return false
	}

	if passwordKey.MatchString(key) {
		return slices.Contains(sentenceOpeners, strings.ToLower(pair.value))
	}

	return true
}

var (
	plainWord   = regexp.MustCompile(`^[A-Za-z][a-z'’-]{0,19}\.?$`)
	nextWord    = regexp.MustCompile(`^,? +\w`)
	passwordKey = regexp.MustCompile(`(?:password|passwd|passphrase|pwd)\W*$`)

	sentenceOpeners = []string{
		"a", "all", "he", "i", "it", "it's", "no", "not", "now", "please", "see", "she", "still", "that", "the", "they", "this", "we",
	}
)
