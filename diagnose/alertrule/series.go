package alertrule

import (
	"regexp"
	"strings"
)

// series is a selector of an expression, with what surrounds it.
type series struct {
	// name includes the matchers that some exporters keep part of an MBean's name in.
	name string
	// program is what the matchers call the scraped process.
	program string
	// absent and counted say that only its presence is asked for.
	absent, counted bool
	// comparison is the next one in the expression; number is its right side, if a literal.
	comparison string
	number     string
}

const quoted = `"(?:[^"\\]|\\.)*"|'[^']*'`

var (
	// token matches what names no series (first, so that it is skipped), a comparison, a
	// call, or a selector.
	token = regexp.MustCompile(quoted + `|#.*|\[[^\]]*\]|\d[\w.]*|(?:on|ignoring|by|without|group_left|group_right)\s*\([^)]*\)|(?:and|or|bool|offset)\b` +
		`|(?P<comparison>[<>]=?|[=!]=)\s*(?P<number>[\d.]*)` +
		`|(?P<call>\w+)\s*(?:(?:by|without)\s*\([^)]*\)\s*)?\(` +
		`|(?P<name>[a-zA-Z_:][\w:]*)?\{(?P<matchers>(?:` + quoted + `|[^}])*)\}|(?P<bare>[a-zA-Z_:][\w:]*)`)
	matcher = regexp.MustCompile(`(\w+)\s*=~?\s*(` + quoted + `)`)
)

// scanSeries lists the selectors up to the first "unless", after which come exceptions.
func scanSeries(expression string) []series {
	var out []series
	call := ""
	compared := 0

	for _, at := range token.FindAllStringSubmatchIndex(expression, -1) {
		part := func(template string) string { return string(token.ExpandString(nil, template, expression, at)) }
		switch {
		case part("$bare$call") == "unless":
			return out
		case part("$call") != "":
			call = part("$call")
		case part("$comparison") != "":
			for ; compared < len(out); compared++ {
				out[compared].comparison, out[compared].number = part("$comparison"), part("$number")
			}
		case part("$name$bare$matchers") != "":
			unfiltered := strings.HasPrefix(strings.TrimSpace(expression[at[1]:]), ")")
			s := series{name: part("$name$bare"), absent: strings.HasPrefix(call, "absent") && (unfiltered || call != "absent"), counted: call == "count" && unfiltered}
			s.readMatchers(part("$matchers"))
			out = append(out, s)
			call = ""
		}
	}

	return out
}

func (s *series) readMatchers(text string) {
	for _, m := range matcher.FindAllStringSubmatch(text, -1) {
		switch m[1] {
		case "__name__", "name", "error", "sign", "reason":
			s.name += " " + m[2]
		case "job", "container", "pod", "kubernetes_pod_name", "app", "service", "statefulset", "deployment":
			if !strings.Contains(m[2], "|") { // one of several says nothing
				s.program += " " + m[2]
			}
		}
	}
}
