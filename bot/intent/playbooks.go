package intent

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
	"github.com/kafka-oncall/kafka-oncall/diagnose/logs"
	"github.com/kafka-oncall/kafka-oncall/playbooks"
	"github.com/kafka-oncall/kafka-oncall/playbooks/richtext"
)

// Found is where the words that somebody sees lead.
type Found struct {
	// Term is the error, alert, setting or name in its usual spelling. It is empty for a class's
	// code, and for words that aren't known.
	Term string `json:"term,omitempty"`
	// Classes have playbooks that list it, the main causes first.
	Classes []diagnose.Class `json:"classes,omitempty"`
	// Meaning is what a log line says. Term is then only the known part of that line.
	Meaning string `json:"meaning,omitempty"`
}

// ownAlerts are the shipped alerts about the bot. No playbook lists them, since they say nothing of Kafka.
var ownAlerts = []string{
	"KafkaOncallDown", "KafkaOncallGroupsUnseen", "KafkaOncallThreadsUndelivered", "KafkaOncallChannelClosed",
	"KafkaOncallReplicaDown", "KafkaOncallNoLeader", "KafkaOncallCannotStore", "KafkaOncallSeesNothing",
	"KafkaOncallReloadFailed", "KafkaOncallPagesUndelivered", "KafkaOncallAlertmanagerErrors", "KafkaOncallOutageUnpaged",
}

const ownAlertsPage = "https://github.com/kafka-oncall/kafka-oncall/blob/main/docs/classes/the-bot-itself.md"

// springPrefix stands before a consumer's setting in Spring Boot's properties.
var springPrefix = regexp.MustCompile(`(?i)^spring[._]kafka[._](consumer[._])?(properties[._\[])?`)

// FindPlaybooks finds playbooks by a class's code or headline, or by what they list: a name, an error,
// an alert, a log line or a setting. Case and punctuation don't count.
func FindPlaybooks(typed string, set *playbooks.Set) Found {
	line := strings.Trim(typed, " `\n")
	typed = strings.Trim(typed, " `'\"“”?.")
	code := diagnose.Class(strings.ToLower(typed))
	if _, ok := set.Show(code); ok {
		return Found{Classes: []diagnose.Class{code}}
	}

	typed = cmp.Or(nameErrorNumber(typed), typed)
	if thrown := exception.FindString(typed); thrown != "" && !strings.Contains(typed, " ") {
		typed = thrown // without its package
	}

	flat := spell(springPrefix.ReplaceAllString(typed, "")).flat
	if flat == "" {
		return Found{}
	}

	if i := slices.IndexFunc(ownAlerts, func(alert string) bool { return spell(alert).flat == flat }); i >= 0 {
		return Found{Term: ownAlerts[i]}
	}

	if flat == spell(kafkaconfig.InventedKey).flat {
		return findMentions(kafkaconfig.InventedKey, Found{Term: kafkaconfig.InventedKey}, set)
	}

	found := Found{Term: kafkaTerms()[flat]}
	isTyped := func(term string) bool {
		own := spell(term).flat
		return samePart(own, flat) || (found.Term != "" && kafkaTerms()[own] == found.Term)
	}

	var titled, listing []diagnose.Class
	for _, p := range listMainFirst(set) {
		terms := slices.Concat(p.Symptoms.Names, p.Symptoms.Errors, p.Symptoms.Alerts, p.Symptoms.Logs, p.Settings())
		entry, _ := diagnose.Lookup(p.Class)
		i := slices.IndexFunc(terms, isTyped)

		if i >= 0 {
			found.Term = cmp.Or(found.Term, terms[i])
		}

		if spell(string(p.Class)).flat == flat || spell(entry.Headline).flat == flat {
			titled = append(titled, p.Class)
		} else if i >= 0 {
			listing = append(listing, p.Class)
		}
	}

	if len(titled) > 0 && !isErrorCode(found.Term) && strings.Contains(typed, " ") { // "session timeout" is the cause, not its setting
		return Found{Classes: titled}
	}

	found.Classes = slices.Concat(titled, listing)
	if row := logs.FindCauseByCode(found.Term); row != nil && len(found.Classes) == 0 && row.Class.Decides() && row.Class != "" {
		found.Classes = []diagnose.Class{row.Class}
	}

	if len(found.Classes) == 0 {
		found = findMentions(cmp.Or(found.Term, typed), found, set)
	}
	if len(found.Classes) == 0 && found.Term == "" {
		found = findNear(typed, set)
	}
	if len(found.Classes) == 0 && found.Term == "" {
		found = findByLogLine(line, set)
	}

	found.Classes = putUsualCauseFirst(found, set)

	return found
}

var errorNumber = regexp.MustCompile(`(?i)^(?:error)?[ _]?(?:code)?[ =:]*(\d+)$`)

// nameErrorNumber returns the name of "error 70", or of a bare number. It is empty for other words.
func nameErrorNumber(typed string) string {
	match := errorNumber.FindStringSubmatch(typed)
	if match == nil {
		return ""
	}

	for _, known := range listErrors() {
		if strconv.Itoa(int(known.Code)) == match[1] {
			return known.Message
		}
	}

	return ""
}

// maxNear is the most playbooks that words may lead to. Words that more of them have say nothing.
const maxNear = 12

// findNear takes a misspelt or unfinished error code for the whole one, and another's name for an alert for the metric in
// it. Other words are looked for in what the playbooks mean.
func findNear(typed string, set *playbooks.Set) Found {
	flat := spell(typed).flat
	for _, term := range ListTerms(set) {
		own := spell(term).flat
		isNear := strings.Contains(typed, "_") && isErrorCode(term) && (isMisspelt(flat, own) || (strings.HasPrefix(own, flat) && 2*len(flat) > len(own)))
		if isNear || "kafka"+own == flat {
			return FindPlaybooks(term, set)
		}
	}

	phrase := " " + strings.Join(spell(typed).parts, " ") + " "
	found := Found{Term: strings.ToLower(typed)}
	for _, p := range listMainFirst(set) {
		entry, _ := diagnose.Lookup(p.Class)
		if strings.Contains(" "+strings.Join(spell(entry.Headline+" "+entry.Meaning+" "+p.Meaning).parts, " ")+" ", phrase) {
			found.Classes = append(found.Classes, p.Class)
		}
	}

	if len(found.Classes) == 0 || len(found.Classes) > maxNear {
		return Found{}
	}

	return found
}

// Introduce says how a term relates to the one playbook that it leads to. It is empty where the cause itself was named.
func (f Found) Introduce(set *playbooks.Set) richtext.Rich {
	p, _ := set.Show(f.Classes[0])
	if f.Term == "" || slices.Contains(p.Symptoms.Names, f.Term) {
		return nil
	}

	if f.Meaning != "" {
		return richtext.T(f.Meaning)
	}

	caveat := richtext.T("One runbook has it. That doesn't make it your cause: a diagnosis tells.")
	if meaning := DescribeTerm(f.Term); len(meaning) > 0 && (!kafkaconfig.HasKey(f.Term) || kafkaconfig.Meaning(f.Term) != "") {
		return slices.Concat(meaning, richtext.T(" "), caveat)
	}

	return caveat
}

func isErrorCode(term string) bool { return term != "" && term == strings.ToUpper(term) }

// findMentions looks for a setting that playbooks only name in passing, or warn of.
func findMentions(setting string, found Found, set *playbooks.Set) Found {
	if isErrorCode(setting) || !strings.Contains(setting, ".") || strings.Contains(setting, " ") {
		return found
	}

	for _, p := range listMainFirst(set) {
		if strings.Contains(string(set.Source(p.Class)), "`"+setting+"`") {
			found.Term = setting
			found.Classes = append(found.Classes, p.Class)
		}
	}

	return found
}

// listMainFirst lists the playbooks: first those that people know by a name.
func listMainFirst(set *playbooks.Set) []playbooks.Playbook {
	all := set.List()
	slices.SortStableFunc(all, func(a, b playbooks.Playbook) int {
		return min(1, len(b.Symptoms.Names)) - min(1, len(a.Symptoms.Names))
	})
	return all
}

// ListMainCauses returns the names by which people know the main causes, each with its playbooks.
func ListMainCauses(set *playbooks.Set) (main []Found) {
	for _, p := range set.List() {
		if len(p.Symptoms.Names) == 0 {
			continue
		}

		name := p.Symptoms.Names[0]
		if i := slices.IndexFunc(main, func(f Found) bool { return f.Term == name }); i >= 0 {
			main[i].Classes = append(main[i].Classes, p.Class)
		} else {
			main = append(main, Found{Term: name, Classes: []diagnose.Class{p.Class}})
		}
	}

	return main
}

var namesPlaybook = regexp.MustCompile(`(?is)^\s*(?:play|run)books?\s+(?:for\s+|of\s+)?(.+)$`)

// readPlaybook reads "playbook" and something that a playbook lists. It comes before all else, since
// an alert's name or a log line would be taken for a group or for pasted text.
func (r *reader) readPlaybook(text string) bool {
	m := namesPlaybook.FindStringSubmatch(text)
	if m == nil || r.Playbooks == nil {
		return false
	}

	found := FindPlaybooks(m[1], r.Playbooks)
	if found.Term == "" && len(found.Classes) == 0 {
		return false
	}

	if found.Meaning != "" || r.isPastedLog(m[1], ReadLog(m[1], logs.Options{})) {
		r.OfLine = &found
	}

	return r.takeFound(found)
}

// takeCauseName reads the name of a main cause, such as "restart burst".
func (r *reader) takeCauseName(typed string) bool {
	if r.Playbooks == nil || len(r.mentions) > 0 || r.Term != "" {
		return false
	}

	for _, p := range r.Playbooks.List() {
		if slices.ContainsFunc(p.Symptoms.Names, func(name string) bool { return samePart(spell(name).flat, spell(typed).flat) }) {
			return r.takeFound(FindPlaybooks(typed, r.Playbooks))
		}
	}

	return false
}

func (r *reader) takeFound(found Found) bool {
	if r.Verb, r.Term = Playbook, found.Term; found.Term == "" {
		r.Class = found.Classes[0]
	}
	return true
}
