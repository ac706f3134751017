package playbooks

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/parser"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// lintConditions checks what the steps ask by name.
func (l *linter) lintConditions() {
	var used []string
	for _, st := range l.playbook.steps {
		sources := []string{
			st.def.When,
			st.def.Unless,
			cmp.Or(st.def.Asks, &QuestionDef{}).When,
			cmp.Or(st.def.Verify, &Check{}).Condition,
		}

		for _, src := range append(sources, whens(st.def.Compute)...) {
			used = append(used, identifiers(src)...)
		}
	}

	for _, name := range slices.Sorted(maps.Keys(l.playbook.Conditions)) {
		at := ".conditions." + name
		if !isName(name) {
			l.add(at, "needs a name of small letters, digits and _")
		}

		if _, taken := l.facts[name]; taken {
			l.warn(at, "needs a name that no fact has: it hides the fact")
		}
		if !slices.Contains(used, name) {
			l.warn(at, "no step asks for it")
		}

		if !l.isConditionOfCommon(name) {
			l.expression(at, l.playbook.Conditions[name], questions(l.factTypes()), expr.AsBool())
		}
	}
}

func whens(cs []Compute) []string {
	var out []string
	for _, c := range cs {
		out = append(out, c.When)
	}
	return out
}

// lintFacts checks every name a step uses: it exists and has the right type.
func (l *linter) lintFacts(at string, st step) {
	env := l.factTypes()
	for name := range l.playbook.conditions {
		env[name] = true
	}

	if v := st.def.Verify; v != nil {
		l.question(at+".verify.condition", v.Condition, questions(maps.Clone(env)))
	}

	for i, c := range st.compute {
		field := fmt.Sprintf("%s.compute[%d]", at, i)
		if !isName(c.def.Name) {
			l.add(field+".name", "a name is small letters, digits and _")
		}

		l.lintValueName(field+".name", c.def.Name, st.compute[:i])
		l.question(field+".when", c.def.When, env)
		l.expression(field+".expr", c.def.Expr, env, expr.AsFloat64())
		l.unit(field, c.def)

		if c.def.When == "" && c.def.Otherwise != "" {
			l.warn(field+".otherwise", "is never shown: say in when what it depends on")
		}

		l.names(field+".otherwise", c.otherwise, env)
		env[c.def.Name] = float64(0)
		l.names(field+".show", c.show, env)
	}

	l.question(at+".when", st.def.When, env)
	l.question(at+".unless", st.def.Unless, env)
	if st.def.Asks != nil {
		l.question(at+".asks.when", st.def.Asks.When, env)
	}

	// Earlier releases didn't check tells, so a mistake there mustn't keep a user's file from loading.
	for _, name := range st.tells.names() {
		if env[name] == nil {
			l.warn(at+".tells", "the class %s has no fact %s, so the step is never offered", l.playbook.Class, name)
		}
	}

	l.arithmetic(at, st)
	for _, x := range st.texts() {
		l.names(at+x.field, x.template, env)
	}

	for i, v := range st.variants {
		for _, x := range v.texts() {
			l.names(fmt.Sprintf("%s.libraries[%d]%s", at, i, x.field), x.template, env)
		}
	}

	if st.kip848 != nil {
		for _, x := range st.kip848.texts() {
			l.names(at+".kip848"+x.field, x.template, env)
		}
	}
}

// lintValueName checks that the name of a computed value is free. A fact of that name may be
// younger than a user's file.
func (l *linter) lintValueName(at, name string, earlier []computed) {
	_, isCondition := l.playbook.Conditions[name]
	if isCondition || functions[name] || slices.ContainsFunc(earlier, func(c computed) bool { return c.def.Name == name }) {
		l.add(at, "the name %s is taken by a condition, a function or an earlier value", name)
	} else if _, isFact := l.facts[name]; isFact {
		l.warn(at, "the name %s is taken by a fact, which it hides", name)
	}
}

// names checks the facts that a text names.
func (l *linter) names(at string, t template, env map[string]any) {
	for _, name := range t.names() {
		switch env[name].(type) {
		case nil:
			l.add(at, "the class %s has no fact %s (write {{ for a brace that is text)", l.playbook.Class, name)
		case bool:
			l.add(at, "%s is a condition, not a value", name)
		}
	}

	for _, name := range t.listDoublyBraced() {
		if env[name] != nil {
			l.warn(at, "%s", describeDoubledBraces(name))
		}
	}
}

// field is a text of a step with its place.
type field struct {
	field    string
	template template
}

func (st step) texts() []field {
	return []field{
		{".title", st.title}, {".text", st.text}, {".command", st.command}, {".diff", st.diff.joinLines()},
		{".avoid.text", st.avoid}, {".avoid.why", st.why}, {".verify.read", st.read}, {".verify.shows", st.shows},
		{".asks.question", st.asks.text}, {".asks.yes", st.asks.yes}, {".asks.no", st.asks.no},
	}
}

// allVariants are those for libraries, and that for KIP-848 groups.
func (st step) allVariants() []variant {
	if st.kip848 == nil {
		return st.variants
	}
	return append(slices.Clone(st.variants), *st.kip848)
}

func (v variant) texts() []field {
	return []field{
		{".title", v.title}, {".tells", v.tells}, {".text", v.text}, {".command", v.command}, {".diff", v.diff.joinLines()},
		{".avoid.text", v.avoid}, {".avoid.why", v.why},
	}
}

// factTypes has a value of the right type for each fact.
func (l *linter) factTypes() map[string]any {
	env := kafkaconfig.SizingFunctions()
	env["has"] = func(string) bool { return true }

	for name, f := range l.facts {
		if unit(f.Unit).IsText() {
			env[name] = ""
		} else {
			env[name] = float64(0)
		}
	}

	return env
}

// questions adds what may be asked about a whole diagnosis.
func questions(env map[string]any) map[string]any {
	for _, f := range []string{"holds", "ruled_out", "can_tell"} {
		env[f] = func(string) bool { return true }
	}
	return env
}

// question checks an expression that a reader has to take in at once: one comparison.
func (l *linter) question(field, src string, env map[string]any) {
	l.expression(field, src, env, expr.AsBool())
	tree, err := parser.Parse(src)
	if err != nil {
		return // reported, or none
	}

	var j joins
	if ast.Walk(&tree.Node, &j); j {
		l.warn(field, "joins several questions: name what they mean together under conditions")
	}
}

// joins says that an expression is made of several.
type joins bool

// Visit looks at one node.
func (j *joins) Visit(n *ast.Node) {
	switch x := (*n).(type) {
	case *ast.ConditionalNode:
		*j = true
	case *ast.BinaryNode:
		*j = *j || joins(slices.Contains([]string{"and", "&&", "or", "||"}, x.Operator))
	}
}

// expression compiles with types and checks the facts and classes that are asked for.
func (l *linter) expression(field, src string, env map[string]any, result expr.Option) {
	if src == "" {
		return
	}

	if _, err := expr.Compile(src, expr.Env(env), expr.Patch(hasPatch{}), expr.MaxNodes(200), result); err != nil {
		l.add(field, "%s", firstLine(err))
		return
	}

	tree, err := parser.Parse(src)
	if err != nil {
		return // reported by Compile
	}

	l.lintComparedAnswers(field, src)
	l.lintPatterns(field, tree)
	var a arguments
	ast.Walk(&tree.Node, &a)

	for _, name := range a.facts {
		if _, ok := env[name]; !ok {
			l.add(field, "the class %s has no fact %s", l.playbook.Class, name)
		}
	}

	for _, class := range a.classes {
		if _, ok := diagnose.Lookup(diagnose.Class(class)); !ok {
			l.add(field, "%q is not a class", class)
		}
	}
}

func (l *linter) unit(field string, c *Compute) {
	known := []diagnose.Unit{diagnose.UnitNone, diagnose.UnitCount, diagnose.UnitSeconds, diagnose.UnitMillis, diagnose.UnitBytes, diagnose.UnitPercent}
	if !slices.Contains(known, c.Unit) {
		l.add(field+".unit", "%q is not a unit: count, s, ms, bytes or percent", c.Unit)
	}
}

// arithmetic checks that a value a person is to use is shown with everything
// it was made from.
func (l *linter) arithmetic(at string, st step) {
	var shown, used []string
	conditional := map[string]bool{}
	for _, c := range st.compute {
		shown = append(append(shown, c.show.names()...), c.otherwise.names()...)
		conditional[c.def.Name] = c.def.When != ""
	}

	for _, t := range []template{st.title, st.text, st.command, st.diff.joinLines()} {
		used = append(used, t.names()...)
	}

	for _, v := range st.allVariants() {
		for _, t := range []template{v.title, v.text, v.command, v.diff.joinLines()} {
			used = append(used, t.names()...)
		}
	}

	askedFor := identifiers(st.def.When)
	for i, c := range st.compute {
		if !slices.Contains(used, c.def.Name) && !slices.Contains(shown, c.def.Name) {
			if slices.Contains(askedFor, c.def.Name) {
				continue
			}
			l.warn(fmt.Sprintf("%s.compute[%d].name", at, i), "the value %s is not used", c.def.Name)
			continue
		}

		if !slices.Contains(shown, c.def.Name) {
			l.warn(fmt.Sprintf("%s.compute[%d].name", at, i), "the value %s is advised without its arithmetic: add show", c.def.Name)
		}

		for _, name := range identifiers(c.def.Expr) {
			// A value with a fallback shows as the value that was made from it.
			if _, named := l.playbook.Conditions[name]; !named && !l.facts[name].Optional && !conditional[name] && !slices.Contains(shown, name) {
				l.warn(fmt.Sprintf("%s.compute[%d].show", at, i), "the arithmetic does not show %s", name)
			}
		}
	}
}

// identifiers lists the facts an expression computes with.
func identifiers(src string) []string {
	tree, err := parser.Parse(src)
	if err != nil {
		return nil
	}
	var n identified
	ast.Walk(&tree.Node, &n)
	return n
}

// identified collects the facts that an expression names.
type identified []string

// Visit looks at one node.
func (ids *identified) Visit(n *ast.Node) {
	if id, ok := (*n).(*ast.IdentifierNode); ok && !functions[id.Value] {
		*ids = append(*ids, id.Value)
	}
}

// arguments collects the facts given to has(), and the classes given to holds() and ruled_out().
type arguments struct{ facts, classes []string }

// Visit looks at one node.
func (a *arguments) Visit(n *ast.Node) {
	if c, ok := hasCall(*n); ok {
		a.facts = append(a.facts, c.Arguments[0].(*ast.IdentifierNode).Value)
		return
	}

	if call, ok := (*n).(*ast.CallNode); ok && len(call.Arguments) == 1 {
		if s, ok := call.Arguments[0].(*ast.StringNode); ok {
			a.classes = append(a.classes, s.Value)
		}
	}
}
