package playbooks

import (
	"slices"

	"github.com/kafka-oncall/kafka-oncall/diagnose"
	"github.com/kafka-oncall/kafka-oncall/internal/say"
	"github.com/kafka-oncall/kafka-oncall/internal/strictyaml"
)

// A file with `extends` holds changes to a playbook. They are merged as YAML, so the result is an ordinary whole file.

// extensionKeys has the keys that such a file may hold.
type extensionKeys struct {
	Playbook `yaml:",inline"`
	Extends  diagnose.Class `yaml:"extends"`
	Teams    []string       `yaml:"teams"`
	Steps    []stepKeys     `yaml:"steps"`
	Branches []branchKeys   `yaml:"branches"`
}

type stepKeys struct {
	StepDef `yaml:",inline"`
	Before  string `yaml:"before"`
	Drop    bool   `yaml:"drop"`
}

type branchKeys struct {
	BranchDef `yaml:",inline"`
	Steps     []stepKeys `yaml:"steps"`
	Before    string     `yaml:"before"`
	Drop      bool       `yaml:"drop"`
}

// mergedByKey are the blocks of which an extension may change a part. It replaces any other value whole.
var mergedByKey = []string{"conditions", "runbook", "example", "same_as", "verify", "asks"}

// variantTexts are the keys of a step that a library's variant may hide.
var variantTexts = []string{"title", "tells", "text", "command", "diff", "avoid"}

// defaultVerify serves a user's new step, where neither it nor its playbook says how to verify it.
const defaultVerify = "verify: {read: The next diagnosis., shows: The cause is gone., wait: 10m}"

// merger applies an extension to a playbook's values.
type merger struct {
	book *strictyaml.Node
	// byUser says that the extension is a user's file.
	byUser bool
	// original is set where the extension was written for another playbook, whose twin this one is.
	original *strictyaml.Node
	problems Problems
}

func (m *merger) mergeFile(changes *strictyaml.Node) {
	// A new sign or fix holds for every library, so no inherited variant may hide it.
	for _, variant := range m.book.Get("runbook").Get("libraries").Items() {
		for _, key := range []string{"sign", "fix"} {
			if changes.Get("runbook").Get(key) != nil {
				variant.Delete(key)
			}
		}
	}

	for _, entry := range changes.Children {
		switch entry.Key {
		case "extends", "teams", "steps", "branches":
		case "class", "meaning", "impact":
			if m.original == nil {
				m.book.Set(entry)
			}
		case "symptoms":
			if m.original == nil {
				m.addSymptoms(entry)
			}
		default:
			mergeEntry(m.book, entry)
		}
	}

	// These go in the file's order, because `before` may name a step that it has just added.
	for _, entry := range changes.Children {
		switch entry.Key {
		case "steps":
			m.mergeSteps(m.findHomeOfNewSteps(changes), entry)
		case "branches":
			for _, change := range m.listIdentified(entry) {
				m.mergeBranch(change)
			}
		}
	}

	if changes.Get("runbook").Get("order") == nil {
		m.pruneOrder()
	}
}

// lastBranchOfPaths has the playbooks in which a user's new step comes last, with the branch in which all their paths end.
var lastBranchOfPaths = map[diagnose.Class]string{
	diagnose.LagStableGroup: "capacity",
	diagnose.EpochMismatch:  "recurring",
}

// findHomeOfNewSteps returns where a file's new steps go if they name no place: the top level, or the playbook's branch in
// lastBranchOfPaths.
func (m *merger) findHomeOfNewSteps(changes *strictyaml.Node) *strictyaml.Node {
	lastID, isListed := lastBranchOfPaths[diagnose.Class(changes.Get("extends").Text())]
	if last, exists := branchItems.findIn(m.book, lastID); isListed && exists {
		return last.node
	}

	return m.book
}

// pruneOrder takes the dropped steps out of the runbook's order.
func (m *merger) pruneOrder() {
	isDropped := func(id *strictyaml.Node) bool {
		_, exists := stepItems.findIn(m.book, id.Text())
		return !exists
	}

	if order := m.book.Get("runbook").Get("order"); order != nil {
		order.Children = slices.DeleteFunc(order.Children, isDropped)
	}
}

func mergeEntry(block, entry *strictyaml.Node) {
	old := block.Get(entry.Key)
	if !slices.Contains(mergedByKey, entry.Key) || !old.IsMap() || !entry.IsMap() {
		block.Set(entry)
		return
	}

	for _, part := range entry.Children {
		mergeEntry(old, part)
	}
}

func (m *merger) addSymptoms(added *strictyaml.Node) {
	symptoms := m.book.Get("symptoms")
	if symptoms.IsNull() {
		m.book.Set(added)
		return
	}

	for _, terms := range added.Children {
		list := symptoms.EnsureList(terms.Key)
		list.Children = append(list.Children, terms.Children...)
	}
}

// listIdentified returns the steps or branches of a list that have an id of their own, and reports the others.
func (m *merger) listIdentified(list *strictyaml.Node) (identified []*strictyaml.Node) {
	seen := map[string]bool{}

	for _, item := range list.Items() {
		switch id := item.Get("id").Text(); {
		case id == "":
			m.problems = append(m.problems, item.Problem("needs an id: a new one adds it, and a known one changes it"))
		case seen[id]:
			m.problems = append(m.problems, item.Get("id").Problem("the id %q appears twice", id))
		default:
			seen[id] = true
			identified = append(identified, item)
		}
	}

	return identified
}

func (m *merger) mergeBranch(change *strictyaml.Node) {
	branch := m.place(change, m.book, branchItems)
	if branch == nil {
		return
	}

	for _, entry := range listChangedKeys(change) {
		branch.Set(entry)
	}

	m.mergeSteps(branch, change.Get("steps"))
}

// mergeSteps applies the changes that stand under the `steps` of a file or a branch.
func (m *merger) mergeSteps(parent, changes *strictyaml.Node) {
	for _, change := range m.listIdentified(changes) {
		merged := m.place(change, parent, stepItems)
		if merged == nil {
			continue
		}

		if m.byUser {
			m.inheritVerify(merged, change)
			overrideVariants(merged, change)
		}

		for _, entry := range listChangedKeys(change) {
			mergeEntry(merged, entry)
		}
	}
}

func listChangedKeys(change *strictyaml.Node) []*strictyaml.Node {
	keys := change.Clone()
	keys.Delete("id", "before", "drop", "steps")

	return keys.Children
}

// inheritVerify lets a user's step leave out `verify`, or give only a part of it.
func (m *merger) inheritVerify(merged, change *strictyaml.Node) {
	ofFile := m.book.Get("verify")

	switch {
	case merged.Get("verify") != nil, merged.Get("uses") != nil:
	case ofFile == nil:
		doc, _ := strictyaml.Open("", []byte(defaultVerify)) // a constant
		values, _ := doc.Tree()
		values.PassTo(change)
		merged.Set(values.Get("verify"))
	case change.Get("verify") != nil:
		merged.Set(ofFile)
	}
}

// overrideVariants makes a user's words hold for every library and in the runbook, where inherited ones would hide them.
func overrideVariants(merged, change *strictyaml.Node) {
	variants := slices.Clone(merged.Get("libraries").Items())

	// With a title of its own, a KIP-848 group's step is another action.
	if kip848 := merged.Get("kip848"); kip848.IsMap() && kip848.Get("title") == nil {
		variants = append(variants, kip848)
	}

	for _, entry := range change.Children {
		if !slices.Contains(variantTexts, entry.Key) {
			continue
		}

		merged.Get("general").Delete(entry.Key)
		if entry.Key == "tells" { // the general text stands for both tells and text
			merged.Get("general").Delete("text")
		}

		for _, variant := range variants {
			if variant.IsMap() {
				variant.Set(entry)
			}
		}
	}
}

// itemKind is what has an id in a playbook: a step or a branch.
type itemKind struct {
	noun string
	// listKey is the key of its lists, and neededKey one that a new item can't lack.
	listKey, neededKey string
}

var (
	stepItems   = itemKind{noun: "step", listKey: "steps", neededKey: "title"}
	branchItems = itemKind{noun: "branch", listKey: "branches", neededKey: "steps"}
)

// listedItem is a step or a branch with the list that holds it.
type listedItem struct {
	id         string
	node, list *strictyaml.Node
}

func (k itemKind) listIn(book *strictyaml.Node) (items []listedItem) {
	for _, parent := range append([]*strictyaml.Node{book}, book.Get("branches").Items()...) {
		list := parent.Get(k.listKey)
		for _, node := range list.Items() {
			items = append(items, listedItem{id: node.Get("id").Text(), node: node, list: list})
		}
	}

	return items
}

// findIn returns the item with an id, or else the one that had it in an earlier release.
func (k itemKind) findIn(book *strictyaml.Node, id string) (found listedItem, ok bool) {
	isID := func(former *strictyaml.Node) bool { return former.Text() == id }

	for _, item := range k.listIn(book) {
		if item.id == id {
			return item, true
		}
		if slices.ContainsFunc(item.node.Get("was").Items(), isID) {
			found = item
		}
	}

	return found, found.node != nil
}

func (item listedItem) remove() {
	if item.list != nil {
		item.list.Children = slices.DeleteFunc(item.list.Children, func(node *strictyaml.Node) bool { return node == item.node })
	}
}

// place adds, moves or drops the item that a change names. It returns the item, or nil if there is none to change.
func (m *merger) place(change, parent *strictyaml.Node, kind itemKind) *strictyaml.Node {
	id := change.Get("id")
	item, isKnown := kind.findIn(m.book, id.Text())
	_, isInOriginal := kind.findIn(m.original, id.Text())
	isDropped := change.Get("drop").Text() == "true"

	switch {
	case isKnown && isDropped:
		item.remove()
		return nil
	case isKnown:
	case isDropped || isInOriginal:
		m.reportUnknown(id, kind, "to drop")
		return nil
	case change.Get(kind.neededKey) == nil:
		m.reportUnknown(id, kind, "to change, and a new one needs `"+kind.neededKey+"`")
		return nil
	default:
		item.node = change.Clone()
		item.node.Children = []*strictyaml.Node{id.Clone()}
	}

	before := change.Get("before")
	if before.IsNull() {
		if !isKnown {
			list := parent.EnsureList(kind.listKey)
			list.Children = append(list.Children, item.node)
		}

		return item.node
	}

	next, found := kind.findIn(m.book, before.Text())
	if !found {
		m.reportUnknown(before, kind, "to put it before")
		return nil
	}

	if next.node != item.node {
		item.remove()
		next.list.Children = slices.Insert(next.list.Children, slices.Index(next.list.Children, next.node), item.node)
	}

	return item.node
}

// reportUnknown reports an id that the playbook lacks. A twin may lack any, and then goes without that change.
func (m *merger) reportUnknown(id *strictyaml.Node, kind itemKind, purpose string) {
	if m.original != nil {
		return
	}

	var known []string
	for _, item := range kind.listIn(m.book) {
		known = append(known, item.id)
	}

	hint := say.DidYouMean(id.Text(), known)
	if hint == "" {
		hint = "; `playbooks show " + m.book.Get("class").Text() + " -o yaml` has the ids"
	}

	m.problems = append(m.problems, id.Problem("there is no %s %q %s%s", kind.noun, id.Text(), purpose, hint))
}
