package main

import (
	"go/types"
	"maps"
	"regexp"
	"slices"
	"strings"
)

// describer writes a module's list. It names a type by how users reach it, never by where it is declared.
type describer struct {
	module
	released list
	entries  list

	names map[*types.Named]string
	// reached has the keys of names, in the order in which they got them.
	reached []*types.Named
}

// describeModule lists the whole API, or with a release's list only the names in that. The walk then takes the same
// way as it did in the release, so no addition changes what a type is called.
func describeModule(mod module, released list) list {
	d := &describer{module: mod, released: released, entries: list{}, names: map[*types.Named]string{}}
	objects := d.findExported()
	names := slices.Sorted(maps.Keys(objects))

	// A type goes by an alias only if it has no public name of its own.
	for _, byAlias := range []bool{false, true} {
		for _, name := range names {
			if declared, isType := objects[name].(*types.TypeName); isType && d.isAlias(name, declared) == byAlias {
				d.offerName(name, declared.Type())
			}
		}
	}

	for _, name := range names {
		d.describeObject(name, objects[name])
	}

	// Members lead to further types, so this list grows meanwhile.
	for i := 0; i < len(d.reached); i++ {
		d.describeType(d.reached[i])
	}

	for _, named := range d.reached {
		if isSealed(named) {
			d.describeImplementations(named)
		}
	}
	return d.entries
}

func (d *describer) wants(name string) bool { return d.released == nil || d.released.has(name) }

func (d *describer) findExported() map[string]types.Object {
	objects := map[string]types.Object{}

	for path, pkg := range d.public {
		for _, identifier := range pkg.Scope().Names() {
			object := pkg.Scope().Lookup(identifier)
			if name := path + "." + identifier; object.Exported() && d.wants(name) {
				objects[name] = object
				d.entries[path] = "package " + pkg.Name()
			}
		}
	}
	return objects
}

// isAlias goes by the release, since a name and its alias may swap roles.
func (d *describer) isAlias(name string, declared *types.TypeName) bool {
	if d.released != nil {
		return strings.HasPrefix(d.released[name], aliasOf)
	}
	return declared.IsAlias()
}

// offerName names one of the module's defined types, unless it has a name.
func (d *describer) offerName(name string, t types.Type) {
	named := findDefinition(t)
	if named == nil || !d.own[named.Obj().Pkg()] || d.names[named] != "" {
		return
	}

	d.names[named] = name
	d.reached = append(d.reached, named)
}

// findDefinition returns the defined type that t is another name for. It is nil for []T or Set[int].
func findDefinition(t types.Type) *types.Named {
	named, isNamed := types.Unalias(t).(*types.Named)
	if !isNamed {
		return nil
	}

	// A generic alias must hand its parameters on as they are.
	for i := range named.TypeArgs().Len() {
		argument, isParameter := named.TypeArgs().At(i).(*types.TypeParam)
		if !isParameter || argument.Index() != i {
			return nil
		}

		if !types.Identical(argument.Constraint(), named.TypeParams().At(i).Constraint()) {
			return nil
		}
	}
	return named.Origin()
}

func (d *describer) describeObject(name string, object types.Object) {
	switch object := object.(type) {
	case *types.Const:
		d.entries[name] = "const " + d.at(name).format(object.Type()) + " = " + object.Val().ExactString()
	case *types.Var:
		d.entries[name] = "var " + d.at(name).format(object.Type())
	case *types.Func:
		d.entries[name] = d.at(name).format(object.Type())
	case *types.TypeName:
		if d.names[findDefinition(object.Type())] != name {
			d.entries[name] = aliasOf + d.at(name).format(object.Type())
		}
	}
}

func (d *describer) describeType(named *types.Named) {
	name := d.names[named]
	here := d.at(name)
	heading := "type" + here.formatTypeParameters(named.TypeParams()) + " "

	switch underlying := named.Underlying().(type) {
	case *types.Struct:
		d.entries[name] = restrict(!types.Comparable(named), incomparable) + heading + "struct"
		d.describeFields(named)
	case *types.Interface:
		d.entries[name] = restrict(isSealed(named), sealed) + heading + "interface" + here.formatTypeSet(underlying)
	default:
		d.entries[name] = heading + here.format(underlying)
	}

	d.describeMethods(named)
}

func restrict(applies bool, restriction string) string {
	if applies {
		return restriction
	}
	return ""
}

func (d *describer) describeFields(named *types.Named) {
	tags := map[*types.Var]string{}
	collectFields(named, tags)
	byName := func(a, b *types.Var) int { return strings.Compare(a.Name(), b.Name()) }

	for _, field := range slices.SortedFunc(maps.Keys(tags), byName) {
		name := d.names[named] + "." + field.Name()
		if !field.Exported() || !d.wants(name) {
			continue
		}

		selected, path, _ := types.LookupFieldOrMethod(named, true, nil, field.Name())
		if selected != field { // another member hides it
			continue
		}

		d.entries[name] = restrict(len(path) > 1, promoted) + "field " + d.at(name).format(field.Type())
		d.describeTag(name, tags[field])
	}
}

var tagPair = regexp.MustCompile(`([^\s:"]+):("(?:[^"\\]|\\.)*")`)

func (d *describer) describeTag(field, tag string) {
	for _, pair := range tagPair.FindAllStringSubmatch(tag, -1) {
		key, value := pair[1], pair[2]
		if key == "jsonschema" { // a description, whose wording may change
			continue
		}

		before, after, mayBeAbsent := strings.Cut(value, ",omitempty")
		d.entries[field+" tag "+key] = restrict(mayBeAbsent, omitEmpty) + before + after
	}
}

// collectFields adds the fields of a struct and of all that it embeds, with their tags.
func collectFields(t types.Type, tags map[*types.Var]string) {
	if reference, isPointer := t.Underlying().(*types.Pointer); isPointer {
		t = reference.Elem()
	}
	structure, isStruct := t.Underlying().(*types.Struct)
	if !isStruct {
		return
	}

	for i := range structure.NumFields() {
		field := structure.Field(i)
		_, isKnown := tags[field]
		tags[field] = structure.Tag(i)

		if field.Embedded() && !isKnown {
			collectFields(field.Type(), tags)
		}
	}
}

func (d *describer) describeMethods(named *types.Named) {
	owner := d.names[named]
	ofValues := types.NewMethodSet(named)
	methods := ofValues
	if !types.IsInterface(named) {
		methods = types.NewMethodSet(types.NewPointer(named))
	}
	usersImplement := types.IsInterface(named) && d.released.has(owner) && !strings.HasPrefix(d.released[owner], sealed)

	for selection := range methods.Methods() {
		method := selection.Obj()
		if !method.Exported() {
			continue
		}

		name := owner + "." + method.Name()
		if d.wants(name) {
			needsPointer := ofValues.Lookup(nil, method.Name()) == nil
			d.entries[name] = restrict(needsPointer, pointer) + "method " + d.at(name).format(method.Type())
		} else if usersImplement {
			d.entries[name] = requiredMethod
		}
	}
}

func isSealed(named *types.Named) bool {
	contract, isInterface := named.Underlying().(*types.Interface)
	isPrivate := func(method *types.Func) bool { return !method.Exported() }

	return isInterface && slices.ContainsFunc(slices.Collect(contract.Methods()), isPrivate)
}

// describeImplementations is for sealed interfaces, whose private methods have no lines.
func (d *describer) describeImplementations(contract *types.Named) {
	for _, named := range d.reached {
		isGeneric := named.TypeParams().Len()+contract.TypeParams().Len() > 0
		if named == contract || isGeneric {
			continue
		}

		byValue := types.AssignableTo(named, contract)
		if byValue || types.AssignableTo(types.NewPointer(named), contract) {
			d.entries[d.names[named]+" as "+d.names[contract]] = restrict(!byValue, pointer) + "implementation"
		}
	}
}
