// crdt: six operation-based CRDTs on top of one causal broadcast.
//
// Section numbers refer to Shapiro, Preguiça, Baquero and Zawirski, "A comprehensive study of Convergent and
// Commutative Replicated Data Types" (2011).
//
//   - A node turns each update into an operation, and every node applies every operation exactly once, in causal
//     order (broadcast.go). Concurrent operations commute, so the replicas converge (section 2.2.2).
//   - Causal order keeps the types small (types.go, text.go). A counter is one number, and the OR-Set needs no
//     tombstones.
//   - The price is a log of all operations, which this node never compacts.
package main

import (
	"encoding/json"
	"log"

	"dlab"
)

const errMalformed = 12

// opID identifies an operation by its Lamport timestamp. The zero ID precedes all operations.
type opID struct {
	Time int64  `json:"time"`
	Node string `json:"node"`
}

func (a opID) after(b opID) bool {
	return a.Time > b.Time || a.Time == b.Time && a.Node > b.Node
}

// operation is an update of any of the types. Each uses only some of the fields.
type operation struct {
	ID      opID            `json:"id"`
	Number  int64           `json:"number,omitempty"`  // an element, a delta, or a register's value
	Word    json.RawMessage `json:"word,omitempty"`    // to insert, as the client spelled it
	Parent  *opID           `json:"parent,omitempty"`  // the word before it; nil at the start of the text
	Cancels []opID          `json:"cancels,omitempty"` // the adds or the insert that this operation undoes
}

// A dataType is one replica of a CRDT.
type dataType interface {
	// serve sets the handlers for the type's updates, which call n.publish.
	serve(n *node)
	// apply changes the replica. It has already applied every operation that happened before op.
	apply(op operation)
	// value is the result of a read.
	value() any
}

func newDataType(name string) dataType {
	switch name {
	case "g-set":
		return growOnlySet{}
	case "g-counter", "pn-counter":
		return &counter{}
	case "lww-register":
		return &register{}
	case "or-set":
		return observedRemoveSet{}
	case "rga":
		return &text{}
	}
	log.Fatalf("the config names an unknown crdt: %q", name)
	return nil
}

type node struct {
	*dlab.Node
	*broadcast
}

// decode reads a request into body. It returns false if the request is malformed, and rejects it.
func (n *node) decode(m dlab.Message, fields string, body any) bool {
	return !n.RejectMalformed(m, fields) && m.Decode(body) == nil
}

func main() {
	sdk := dlab.New()
	config := struct{ CRDT string }{"g-set"}
	if len(sdk.Config) > 0 {
		if err := json.Unmarshal(sdk.Config, &config); err != nil {
			log.Fatalf("cannot read the config: %v", err)
		}
	}
	replica := newDataType(config.CRDT)
	n := &node{sdk, newBroadcast(sdk, replica.apply)}
	replica.serve(n)
	n.On("read", func(m dlab.Message) { n.Reply(m, dlab.Body{"type": "read_ok", "value": replica.value()}) })
	n.Run()
}
