// vector: a vector clock, and a replicated value that keeps concurrent writes as siblings.
//
// It follows Friedemann Mattern, "Virtual Time and Global States of Distributed Systems" (1989).
//
//   - The clock (clock.go) reserves its own counter in blocks, so most local events need no disk write. After a crash
//     it skips the rest of the block. The clock condition allows such gaps.
//   - The store (store.go) keeps one version vector for the whole replica, and not one for each value. It sends its
//     state to each peer until that peer has it, so an idle cluster sends nothing.
package main

import "dlab"

const errMalformed = 12

// vector has a counter for each node. A missing entry is 0.
type vector map[string]int64

// covers reports whether no entry of w is larger than that of v.
func (v vector) covers(w vector) bool {
	for id, count := range w {
		if count > v[id] {
			return false
		}
	}
	for id, count := range v {
		if count < w[id] { // a negative entry that w lacks
			return false
		}
	}
	return true
}

// merge raises each entry to at least that of w.
func (v vector) merge(w vector) {
	for id, count := range w {
		if count > v[id] {
			v[id] = count
		}
	}
}

// compare says how a relates to b.
func compare(a, b vector) string {
	switch before, after := b.covers(a), a.covers(b); {
	case before && after:
		return "equal"
	case before:
		return "before"
	case after:
		return "after"
	default:
		return "concurrent"
	}
}

type node struct{ *dlab.Node }

func (n node) isNode(name string) bool {
	for _, id := range n.IDs {
		if id == name {
			return true
		}
	}
	return false
}

// decode reads a message into body. It returns false if the message is malformed, and rejects it.
func (n node) decode(m dlab.Message, fields string, body any) bool {
	return !n.RejectMalformed(m, fields) && m.Decode(body) == nil
}

func (n node) onCompare(m dlab.Message) {
	var body struct{ A, B vector }
	if n.decode(m, "a:{int} b:{int}", &body) {
		n.Reply(m, dlab.Body{"type": "compare_ok", "order": compare(body.A, body.B)})
	}
}

func main() {
	n := node{dlab.New()}
	n.On("compare", n.onCompare)
	serveClock(n)
	serveStore(n)
	n.Run()
}
