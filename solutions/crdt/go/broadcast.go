package main

import "dlab"

const (
	pushMs     = 100
	batchBytes = 30000 // of operations in one message; a line has at most 60,000
)

// size is an upper bound on the operation's length in JSON.
func (op operation) size() int { return 160 + len(op.Word) + 50*len(op.Cancels) }

// progress holds, for each node, the time of its latest operation that has been delivered somewhere.
type progress map[string]int64

func (p progress) includes(id opID) bool { return id.Time <= p[id.Node] }

// peer is what we know about another node.
type peer struct {
	delivered progress
	next      int // it has delivered our log up to here
}

// broadcast delivers every operation to every node, exactly once and in causal order.
//
// The log is in the order of delivery, which is a causal order. A batch is the start of the log, without the
// operations that its receiver has acknowledged. So each operation's predecessors are either at the receiver or
// earlier in the same batch, and the receiver never has to hold an operation back.
type broadcast struct {
	sdk       *dlab.Node
	deliver   func(operation)
	log       []operation
	delivered progress
	time      int64 // the Lamport clock
	peers     map[string]*peer
	pushing   bool // the timer is set
}

func newBroadcast(sdk *dlab.Node, deliver func(operation)) *broadcast {
	b := &broadcast{sdk: sdk, deliver: deliver, delivered: progress{}, peers: map[string]*peer{}}
	sdk.On("init", func(dlab.Message) {
		for _, id := range sdk.IDs {
			if id != sdk.ID {
				b.peers[id] = &peer{delivered: progress{}}
			}
		}
	})
	sdk.On("push", b.onPush)
	sdk.On("push_ok", b.onPushOK)
	return b
}

// publish gives an operation its ID, and delivers it here before it returns.
func (b *broadcast) publish(op operation) {
	op.ID = opID{b.time + 1, b.sdk.ID}
	b.accept(op)
}

func (b *broadcast) accept(op operation) {
	if b.delivered.includes(op.ID) {
		return
	}
	b.delivered[op.ID.Node] = op.ID.Time
	if op.ID.Time > b.time {
		b.time = op.ID.Time
	}
	b.log = append(b.log, op)
	b.deliver(op)
	b.pushLater()
}

func (b *broadcast) pushLater() {
	if !b.pushing {
		b.pushing = true
		b.sdk.Timer("push", pushMs, b.push)
	}
}

// push sends a batch to each peer that is behind, and repeats that until there is none.
func (b *broadcast) push() {
	b.pushing = false
	for _, id := range b.sdk.IDs {
		if p := b.peers[id]; p != nil {
			if batch := b.batchFor(p); len(batch) > 0 {
				b.sdk.Send(id, dlab.Body{"type": "push", "operations": batch})
				b.pushLater()
			}
		}
	}
}

func (b *broadcast) batchFor(p *peer) (batch []operation) {
	for p.next < len(b.log) && p.delivered.includes(b.log[p.next].ID) {
		p.next++
	}
	size := 0
	for _, op := range b.log[p.next:] {
		if p.delivered.includes(op.ID) {
			continue
		}
		if size += op.size(); size > batchBytes && len(batch) > 0 {
			break
		}
		batch = append(batch, op)
	}
	return batch
}

func (b *broadcast) onPush(m dlab.Message) {
	var body struct{ Operations []operation }
	if b.peers[m.Src] == nil || m.Decode(&body) != nil {
		return
	}
	for _, op := range body.Operations {
		b.accept(op)
	}
	b.sdk.Send(m.Src, dlab.Body{"type": "push_ok", "delivered": b.delivered})
}

func (b *broadcast) onPushOK(m dlab.Message) {
	var body struct{ Delivered progress }
	p := b.peers[m.Src]
	if p == nil || m.Decode(&body) != nil {
		return
	}
	for id, time := range body.Delivered {
		if time > p.delivered[id] {
			p.delivered[id] = time
		}
	}
}
