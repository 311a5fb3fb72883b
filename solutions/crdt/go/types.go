package main

import (
	"sort"

	"dlab"
)

// elements returns the keys in ascending order, so that a seed repeats its run.
func elements[V any](set map[int64]V) []int64 {
	list := make([]int64, 0, len(set))
	for element := range set {
		list = append(list, element)
	}
	sort.Slice(list, func(i, j int) bool { return list[i] < list[j] })
	return list
}

// growOnlySet is the G-Set (section 3.3.1).
type growOnlySet map[int64]bool

func (s growOnlySet) serve(n *node) {
	n.On("add", func(m dlab.Message) {
		var body struct{ Element int64 }
		if !n.decode(m, "element:int delta?:int", &body) {
			return
		}
		if !s[body.Element] {
			n.publish(operation{Number: body.Element})
		}
		n.Reply(m, dlab.Body{"type": "add_ok"})
	})
}

func (s growOnlySet) apply(op operation) { s[op.Number] = true }
func (s growOnlySet) value() any         { return elements(s) }

// counter serves as both G-Counter and PN-Counter, because additions commute whatever their signs (section 3.1.1).
type counter struct{ sum int64 }

func (c *counter) serve(n *node) {
	n.On("add", func(m dlab.Message) {
		var body struct{ Delta int64 }
		if n.decode(m, "delta:int element?:int", &body) {
			n.publish(operation{Number: body.Delta})
			n.Reply(m, dlab.Body{"type": "add_ok"})
		}
	})
}

func (c *counter) apply(op operation) { c.sum += op.Number }
func (c *counter) value() any         { return c.sum }

// register keeps the write with the highest Lamport timestamp (section 3.2.1). It never reads the wall clock.
type register struct {
	written opID
	number  *int64 // nil before the first write
}

func (r *register) serve(n *node) {
	n.On("write", func(m dlab.Message) {
		var body struct{ Value int64 }
		if n.decode(m, "value:int", &body) {
			n.publish(operation{Number: body.Value})
			n.Reply(m, dlab.Body{"type": "write_ok"})
		}
	})
}

func (r *register) apply(op operation) {
	if op.ID.after(r.written) {
		r.written, r.number = op.ID, &op.Number
	}
}

func (r *register) value() any { return r.number }

// observedRemoveSet is the OR-Set (section 3.3.5). It maps each element to the adds that no remove has cancelled.
// A remove is never delivered before the adds that it cancels, so it leaves no tombstone.
type observedRemoveSet map[int64][]opID

func (s observedRemoveSet) serve(n *node) {
	n.On("add", func(m dlab.Message) {
		var body struct{ Element int64 }
		if n.decode(m, "element:int delta?:int", &body) {
			n.publish(operation{Number: body.Element})
			n.Reply(m, dlab.Body{"type": "add_ok"})
		}
	})
	n.On("remove", func(m dlab.Message) {
		var body struct{ Element int64 }
		if !n.decode(m, "element:int", &body) {
			return
		}
		if adds := s[body.Element]; len(adds) > 0 {
			n.publish(operation{Number: body.Element, Cancels: adds})
		}
		n.Reply(m, dlab.Body{"type": "remove_ok"})
	})
}

// apply keeps only each node's latest add of an element. A remove that has seen that add has seen the earlier ones.
func (s observedRemoveSet) apply(op operation) {
	isAdd := len(op.Cancels) == 0
	var adds []opID
	for _, id := range s[op.Number] {
		if superseded := isAdd && id.Node == op.ID.Node; !superseded && !op.cancels(id) {
			adds = append(adds, id)
		}
	}
	if isAdd {
		adds = append(adds, op.ID)
	}
	if s[op.Number] = adds; len(adds) == 0 {
		delete(s, op.Number)
	}
}

func (s observedRemoveSet) value() any { return elements(s) }

func (op operation) cancels(id opID) bool {
	for _, cancelled := range op.Cancels {
		if cancelled == id {
			return true
		}
	}
	return false
}
