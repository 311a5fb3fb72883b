package main

import (
	"encoding/json"

	"dlab"
)

// text is a replicated growable array (Roh, Jeon, Kim and Lee, 2011), kept as a linked list in reading order.
type text struct {
	start word // precedes the first word
}

type word struct {
	id       opID
	spelling json.RawMessage // nil once the word is deleted
	next     *word
}

func (t *text) serve(n *node) {
	n.On("insert", func(m dlab.Message) { t.onInsert(n, m) })
	n.On("delete", func(m dlab.Message) { t.onDelete(n, m) })
}

// edit is the body of an insert or a delete.
type edit struct {
	Index int
	Word  json.RawMessage
}

func decodeEdit(n *node, m dlab.Message, fields string) (body edit, ok bool) {
	if !n.decode(m, fields, &body) {
		return body, false
	}
	if body.Index < 0 {
		n.ReplyError(m, errMalformed, "index must not be negative")
	}
	return body, body.Index >= 0
}

func (t *text) onInsert(n *node, m dlab.Message) {
	body, ok := decodeEdit(n, m, "index:int word:text")
	if !ok {
		return
	}
	before := t.visible()
	if body.Index < len(before) {
		before = before[:body.Index]
	}
	op := operation{Word: body.Word}
	if len(before) > 0 {
		op.Parent = &before[len(before)-1].id
	}
	n.publish(op)
	n.Reply(m, dlab.Body{"type": "insert_ok", "value": t.value()})
}

func (t *text) onDelete(n *node, m dlab.Message) {
	body, ok := decodeEdit(n, m, "index:int")
	if !ok {
		return
	}
	var deleted json.RawMessage // nil becomes null
	if words := t.visible(); body.Index < len(words) {
		deleted = words[body.Index].spelling
		n.publish(operation{Cancels: []opID{words[body.Index].id}})
	}
	n.Reply(m, dlab.Body{"type": "delete_ok", "word": deleted, "value": t.value()})
}

func (t *text) apply(op operation) {
	for _, id := range op.Cancels {
		t.find(id).spelling = nil // it stays as a tombstone, because a concurrent insert may name it as its parent
	}
	if op.Word == nil {
		return
	}
	previous := &t.start
	if op.Parent != nil {
		previous = t.find(*op.Parent)
	}
	// Concurrent inserts with higher IDs go first. The words typed after them have still higher IDs, so this skips
	// whole phrases.
	for previous.next != nil && previous.next.id.after(op.ID) {
		previous = previous.next
	}
	previous.next = &word{op.ID, op.Word, previous.next}
}

// find returns the word with that ID. Causal delivery guarantees that it is there.
func (t *text) find(id opID) *word {
	w := &t.start
	for w.id != id {
		w = w.next
	}
	return w
}

func (t *text) visible() (words []*word) {
	for w := t.start.next; w != nil; w = w.next {
		if w.spelling != nil {
			words = append(words, w)
		}
	}
	return words
}

func (t *text) value() any {
	spellings := []json.RawMessage{}
	for _, w := range t.visible() {
		spellings = append(spellings, w.spelling)
	}
	return spellings
}
