package playbooks

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/expr-lang/expr"
	"github.com/expr-lang/expr/ast"
	"github.com/expr-lang/expr/vm"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/diagnose/kafkaconfig"
)

// hasPatch lets has(x) name a fact without quotes.
type hasPatch struct{}

// Visit turns the argument of has() into the fact's name.
func (hasPatch) Visit(n *ast.Node) {
	if c, ok := hasCall(*n); ok {
		ast.Patch(&c.Arguments[0], &ast.StringNode{Value: c.Arguments[0].(*ast.IdentifierNode).Value})
	}
}

// factPatch reads facts through a function, which ends the expression where one is
// missing: the language itself would go on with nothing, and nothing != "yes" is true.
type factPatch struct{}

// Visit turns the name of a fact into the call that reads it.
func (factPatch) Visit(n *ast.Node) {
	if id, ok := (*n).(*ast.IdentifierNode); ok && !functions[id.Value] {
		ast.Patch(n, &ast.CallNode{Callee: &ast.IdentifierNode{Value: "fact"}, Arguments: []ast.Node{&ast.StringNode{Value: id.Value}}})
	}
}

// functions are what expressions may call beside the language's own.
var functions = func() map[string]bool {
	names := map[string]bool{"has": true, "holds": true, "ruled_out": true, "can_tell": true}
	for name := range kafkaconfig.SizingFunctions() {
		names[name] = true
	}
	return names
}()

func hasCall(n ast.Node) (*ast.CallNode, bool) {
	c, ok := n.(*ast.CallNode)
	if !ok || len(c.Arguments) != 1 {
		return nil, false
	}

	if callee, ok := c.Callee.(*ast.IdentifierNode); !ok || callee.Value != "has" {
		return nil, false
	}

	_, ok = c.Arguments[0].(*ast.IdentifierNode)
	return c, ok
}

// arithmetic is what expressions may call beside the formulas of sizing. Functions
// that go through lists have no bound of time, and one in another stops the bot.
var arithmetic = []string{"abs", "ceil", "floor", "max", "min", "round"}

// expressionKey identifies a compiled expression.
type expressionKey struct {
	source      string
	isCondition bool
}

// compiled has every expression that has compiled, by its expressionKey. Each team's playbook repeats those of the
// playbook that it extends, and a program never changes.
var compiled sync.Map

// program compiles an expression for running. Names are checked by Lint, which
// knows the rules' facts.
func program(src string) (*vm.Program, error) { return compileOnce(expressionKey{source: src}) }

// compileCondition is [program] for an expression that must be true or false.
func compileCondition(src string) (*vm.Program, error) {
	return compileOnce(expressionKey{source: src, isCondition: true})
}

func compileOnce(key expressionKey) (*vm.Program, error) {
	if strings.TrimSpace(key.source) == "" {
		return nil, nil
	}
	if known, isKnown := compiled.Load(key); isKnown {
		return known.(*vm.Program), nil
	}

	opts := []expr.Option{expr.AllowUndefinedVariables(), expr.Patch(hasPatch{}), expr.Patch(factPatch{}), expr.MaxNodes(400)}
	if key.isCondition {
		opts = append(opts, expr.AsBool())
	}

	p, err := expr.Compile(key.source, opts...)
	if err != nil {
		return nil, fmt.Errorf("the expression does not compile: %s", firstLine(err))
	}

	var calls builtins
	tree := p.Node()
	ast.Walk(&tree, &calls)

	for _, name := range calls {
		if !slices.Contains(arithmetic, name) {
			return nil, fmt.Errorf("the expression may not call %s; of the language's own functions there are %s", name, strings.Join(arithmetic, ", "))
		}
	}

	compiled.Store(key, p)
	return p, nil
}

// builtins are the language's own functions that an expression calls.
type builtins []string

// Visit notes them.
func (b *builtins) Visit(n *ast.Node) {
	if c, ok := (*n).(*ast.BuiltinNode); ok {
		*b = append(*b, c.Name)
	}
}

func firstLine(err error) string {
	s, _, _ := strings.Cut(err.Error(), "\n")
	return s
}

// holds says that a condition is known to be true; one that isn't there always is.
func holds(p *vm.Program, env map[string]any) bool {
	if p == nil {
		return true
	}
	out, err := expr.Run(p, env)
	return err == nil && out == true
}

func numeric(p *vm.Program, env map[string]any) (float64, error) {
	out, err := expr.Run(p, env)
	if err != nil {
		return 0, fmt.Errorf("the value cannot be worked out: %s", firstLine(err))
	}

	var n float64
	switch x := out.(type) {
	case float64:
		n = x
	case int:
		n = float64(x)
	default:
		return 0, fmt.Errorf("the value is %T, not a number", out)
	}

	if math.IsNaN(n) || math.IsInf(n, 0) {
		return 0, fmt.Errorf("the value is not a finite number")
	}

	return n, nil
}

// rounding is a direction and a multiple; the zero value does not round.
type rounding struct {
	direction string
	multiple  float64
}

func parseRounding(s string) (rounding, error) {
	if s == "" {
		return rounding{}, nil
	}

	dir, mult, ok := strings.Cut(s, " ")
	m := 1.0
	if ok {
		var err error
		if m, err = strconv.ParseFloat(mult, 64); err != nil || m <= 0 {
			return rounding{}, fmt.Errorf("round wants a multiple above 0, for example %q", "up 8")
		}
	}

	switch dir {
	case "up", "down", "nearest":
		return rounding{direction: dir, multiple: m}, nil
	}

	return rounding{}, fmt.Errorf("round wants up, down or nearest, and a multiple, for example %q", "up 8")
}

func (r rounding) apply(n float64) float64 {
	q := n / r.multiple
	switch r.direction {
	case "up":
		return math.Ceil(q-1e-9)*r.multiple + 0 // never −0
	case "down":
		return math.Floor(q+1e-9) * r.multiple
	case "nearest":
		return math.Round(q) * r.multiple
	default:
		return n
	}
}

// compileStep makes a step ready; report takes each mistake with its field
// below the step, for example ".when".
func compileStep(d *StepDef, report func(field string, err error)) step {
	s := step{def: d, safety: d.Safety}
	var err error
	try := func(field string) {
		if err != nil {
			report(field, err)
		}
		err = nil
	}

	text := func(field, src string) template {
		t, perr := parse(src, field != ".command")
		err = perr
		try(field)
		return t
	}

	s.when, err = compileCondition(d.When)
	try(".when")
	s.unless, err = compileCondition(d.Unless)
	try(".unless")
	s.asks = compileQuestion(d.Asks, report)
	s.does, err = parseRemedies(d.Remedy)
	try(".remedy")
	s.title, s.tells = text(".title", d.Title), text(".tells", d.Tells)
	s.text, s.command = text(".text", d.Text), text(".command", d.Command)

	s.diff, err = parseDiff(d.Diff)
	try(".diff")
	if d.Command == "" {
		s.command = s.diff.joinAddedSettings()
	}

	if d.Avoid != nil {
		s.avoid, s.why = text(".avoid.text", d.Avoid.Text), text(".avoid.why", d.Avoid.Why)
		s.happened = d.Avoid.Happened
		s.warnsOf, err = parseRemedies(d.Avoid.Remedy)
		try(".avoid.remedy")
	}

	if d.Verify != nil {
		s.read, s.shows = text(".verify.read", d.Verify.Read), text(".verify.shows", d.Verify.Shows)
		s.verify, err = compileCondition(d.Verify.Condition)
		try(".verify.condition")
	}

	for i := range d.Libraries {
		s.variants = append(s.variants, s.compileVariant(&d.Libraries[i], func(f string, e error) {
			report(fmt.Sprintf(".libraries[%d]%s", i, f), e)
		}))

		if len(d.Libraries[i].For) == 0 {
			report(fmt.Sprintf(".libraries[%d].for", i), fmt.Errorf("name the libraries that these texts are for"))
		}
		if d.Libraries[i].Safety != "" {
			report(fmt.Sprintf(".libraries[%d].safety", i), fmt.Errorf("is that of the step, whatever the library"))
		}
	}

	if d.KIP848 != nil {
		v := s.compileVariant(d.KIP848, func(f string, e error) { report(".kip848"+f, e) })
		if len(d.KIP848.For) > 0 {
			report(".kip848.for", fmt.Errorf("these texts are for every library"))
		}
		s.kip848 = &v
	}

	for i := range d.Compute {
		s.compute = append(s.compute, compileCompute(&d.Compute[i], func(f string, e error) {
			report(fmt.Sprintf(".compute[%d]%s", i, f), e)
		}))
	}

	return s
}

// compileVariant makes the texts for some libraries, or for KIP-848, ready; what they leave out is the
// step's own.
func (st step) compileVariant(d *Variant, report func(string, error)) variant {
	v := variant{def: d, title: st.title, text: st.text, avoid: st.avoid, why: st.why, happened: st.happened, warnsOf: st.warnsOf}
	text := func(field, src string, into *template) {
		t, err := parse(src, field != ".command")
		if err != nil {
			report(field, err)
		}

		if src != "" {
			*into = t
		}
	}

	text(".title", d.Title, &v.title)
	text(".tells", d.Tells, &v.tells)
	text(".text", d.Text, &v.text)
	text(".command", d.Command, &v.command)

	var err error
	v.diff, err = parseDiff(d.Diff)
	if err != nil {
		report(".diff", err)
	}

	// A KIP-848 group has settings of its own, so only a library inherits the diff.
	if d.Diff == "" && len(d.For) > 0 {
		v.diff = st.diff
	}
	if d.Command == "" {
		v.command = v.diff.joinAddedSettings()
	}

	if d.Avoid != nil {
		text(".avoid.text", d.Avoid.Text, &v.avoid)
		text(".avoid.why", d.Avoid.Why, &v.why)
		v.happened = d.Avoid.Happened

		if v.warnsOf, err = parseRemedies(d.Avoid.Remedy); err != nil {
			report(".avoid.remedy", err)
		}
	}

	for _, lib := range d.For {
		if st.variant(lib) != nil {
			report(".for", fmt.Errorf("%s has its texts already", lib))
		}
		if !slices.Contains(diagnose.Libraries(), lib) {
			report(".for", fmt.Errorf("%q is not a library that is known here", lib))
		}
	}

	return v
}

// variant is the texts for a library, nil when it has none of its own.
func (st step) variant(lib diagnose.Library) *variant {
	i := slices.IndexFunc(st.variants, func(v variant) bool { return slices.Contains(v.def.For, lib) })
	if i < 0 {
		return nil
	}
	return &st.variants[i]
}

func compileCompute(d *Compute, report func(string, error)) computed {
	c := computed{def: d}
	var err error
	if c.program, err = program(d.Expr); err != nil {
		report(".expr", err)
	} else if c.program == nil {
		report(".expr", fmt.Errorf("a computed value needs an expression"))
	}

	if c.round, err = parseRounding(d.Round); err != nil {
		report(".round", err)
	}
	if c.when, err = compileCondition(d.When); err != nil {
		report(".when", err)
	}
	if c.show, err = parseTemplate(d.Show); err != nil {
		report(".show", err)
	}

	if c.otherwise, err = parseTemplate(d.Otherwise); err != nil {
		report(".otherwise", err)
	}

	return c
}
