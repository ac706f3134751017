package text

import (
	"cmp"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/clients"
)

// findLibrary returns the client that wrote these lines; empty if they don't tell, or are of several.
func (c Scope) findLibrary() (found diagnose.Library) {
	for _, i := range c.at {
		library := findLineLibrary(c.S.All[i])
		if found = cmp.Or(found, library); library != "" && library != found {
			return ""
		}
	}
	return found
}

func findLineLibrary(line diagnose.LogFinding) diagnose.Library {
	if line.By == "broker" {
		return ""
	}

	return cmp.Or(line.Marks.Family, line.Library(""))
}

// namedSetting is a whole dotted name, or a choice of two, with a word before it that takes the place of an article.
var namedSetting = regexp.MustCompile(`(\b(?:[Tt]he|its|their|wrong) )?([a-z]+(?:\.[a-z]+)+(?: or (?:ssl|queue)(?:\.[a-z]+)+)?)`)

// rewordSettings fits the settings in a text of the tables to a client. It must not be given words from a log.
func rewordSettings(text string, library diagnose.Library) string {
	words := clients.ProfileOf(library).Words

	return namedSetting.ReplaceAllStringFunc(text, func(match string) string {
		article := namedSetting.FindStringSubmatch(match)[1]
		setting := clients.Term(strings.TrimPrefix(match, article))

		name, isName := words.NameInErrorAdvice(setting)
		if !isName {
			article = cmp.Or(article, "the ")
		}

		return article + name
	})
}
