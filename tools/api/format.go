package main

import (
	"fmt"
	"go/types"
	"iter"
	"slices"
	"strings"
)

// formatter spells the types in one line of a list. It leaves out the names of parameters, which no caller depends on.
type formatter struct {
	*describer
	// line is the name that the line describes.
	line string
	// hidden counts the types without a public name that this line is the first to reach.
	hidden int
}

func (d *describer) at(line string) *formatter { return &formatter{describer: d, line: line} }

var channelKeywords = map[types.ChanDir]string{types.SendRecv: "chan", types.SendOnly: "chan<-", types.RecvOnly: "<-chan"}

func (f *formatter) format(t types.Type) string {
	switch t := types.Unalias(t).(type) {
	case *types.Basic:
		return types.Typ[t.Kind()].String() // byte is uint8
	case *types.Named:
		return f.nameType(t.Origin()) + enclose("[", formatEach(t.TypeArgs().Types(), f.format), "]")
	case *types.TypeParam:
		return fmt.Sprintf("$%d", t.Index())
	case *types.Pointer:
		return "*" + f.format(t.Elem())
	case *types.Slice:
		return "[]" + f.format(t.Elem())
	case *types.Array:
		return fmt.Sprintf("[%d]%s", t.Len(), f.format(t.Elem()))
	case *types.Map:
		return fmt.Sprintf("map[%s]%s", f.format(t.Key()), f.format(t.Elem()))
	case *types.Chan:
		return channelKeywords[t.Dir()] + " " + f.format(t.Elem())
	case *types.Signature:
		return f.formatSignature(t)
	case *types.Struct:
		return f.formatStruct(t)
	case *types.Interface:
		return f.formatInterface(t)
	case *types.Union:
		return f.formatUnion(t)
	default:
		return t.String()
	}
}

// nameType calls a type without a public name after the first line that reaches it, as in <bot.Config.Limits>.
func (f *formatter) nameType(named *types.Named) string {
	declared := named.Obj()
	switch {
	case declared.Pkg() == nil:
		return declared.Name()
	case !f.own[declared.Pkg()]:
		return declared.Pkg().Path() + "." + declared.Name()
	}

	if f.names[named] == "" {
		f.offerName("<"+f.line+strings.Repeat("'", f.hidden)+">", named)
		f.hidden++
	}
	return f.names[named]
}

func (f *formatter) formatSignature(signature *types.Signature) string {
	formatVariable := func(v *types.Var) string { return f.format(v.Type()) }

	parameters := formatEach(signature.Params().Variables(), formatVariable)
	if signature.Variadic() {
		last := len(parameters) - 1
		parameters[last] = "..." + strings.TrimPrefix(parameters[last], "[]")
	}
	heading := "func" + f.formatTypeParameters(signature.TypeParams()) + "(" + strings.Join(parameters, ", ") + ")"

	results := formatEach(signature.Results().Variables(), formatVariable)
	if len(results) == 1 {
		return heading + " " + results[0]
	}
	return heading + enclose(" (", results, ")")
}

func (f *formatter) formatTypeParameters(parameters *types.TypeParamList) string {
	formatConstraint := func(parameter *types.TypeParam) string { return f.format(parameter.Constraint()) }
	return enclose("[", formatEach(parameters.TypeParams(), formatConstraint), "]")
}

// formatStruct is for a struct without a name, which any change makes another type.
func (f *formatter) formatStruct(structure *types.Struct) string {
	var fields []string
	for i := range structure.NumFields() {
		field := structure.Field(i)
		text := field.Name() + " " + f.format(field.Type())

		if field.Embedded() {
			text = "embedded " + text
		}
		if tag := structure.Tag(i); tag != "" {
			text += fmt.Sprintf(" %#q", tag)
		}
		fields = append(fields, text)
	}
	return "struct{" + strings.Join(fields, "; ") + "}"
}

func (f *formatter) formatInterface(contract *types.Interface) string {
	methods := formatEach(contract.Methods(), func(method *types.Func) string {
		return method.Name() + " " + f.format(method.Type())
	})
	return "interface{" + strings.Join(methods, "; ") + "}" + f.formatTypeSet(contract)
}

// formatTypeSet is empty but for a constraint, such as ~int | ~int64.
func (f *formatter) formatTypeSet(contract *types.Interface) string {
	if contract.IsMethodSet() {
		return ""
	}
	return enclose(" of (", formatEach(contract.EmbeddedTypes(), f.format), ")")
}

func (f *formatter) formatUnion(union *types.Union) string {
	terms := formatEach(union.Terms(), func(term *types.Term) string {
		if term.Tilde() {
			return "~" + f.format(term.Type())
		}
		return f.format(term.Type())
	})

	slices.Sort(terms)
	return strings.Join(terms, " | ")
}

func formatEach[T any](items iter.Seq[T], format func(T) string) []string {
	var texts []string
	for item := range items {
		texts = append(texts, format(item))
	}
	return texts
}

// enclose leaves out the brackets of an empty list.
func enclose(opening string, texts []string, closing string) string {
	if len(texts) == 0 {
		return ""
	}
	return opening + strings.Join(texts, ", ") + closing
}
